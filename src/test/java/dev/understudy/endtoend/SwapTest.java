package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The programs of a stopped cluster are swapped between Open vSwitch's and ours, on the same files. */
@Timeout(400)
@Tag("long")
class SwapTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int SERVERS = 3;

    @TempDir
    Path directory;

    /** Three members of one database. */
    private final class Members implements AutoCloseable {
        private final String name;
        private final List<Endpoint.Tcp> clients = Stream.generate(() -> new Endpoint.Tcp(Ports.free())).limit(SERVERS).toList();
        private final Map<Integer, ServerProcess> running = new TreeMap<>();

        Members(String name, Path schema) {
            this.name = name;
            String first = "tcp:127.0.0.1:" + Ports.free();
            Program.of(ServerKind.PEER.tool(), "create-cluster", file(0).toString(), schema.toString(), first).output();
            for (int i = 1; i < SERVERS; i++) {
                Program.of(ServerKind.PEER.tool(), "join-cluster", file(i).toString(), name, "tcp:127.0.0.1:" + Ports.free(), first).output();
            }
            start(ServerKind.PEER, 0, 1, 2);
        }

        Path file(int member) {
            return directory.resolve(name + member + ".db");
        }

        void start(ServerKind kind, int... members) {
            for (int member : members) {
                running.put(member, ServerProcess.plan(kind, directory).name(name + member).database(file(member)).listen(clients.get(member)).start());
            }
            for (ServerProcess server : running.values()) {
                Program.of(ServerKind.PEER.client(), "--timeout=50", "wait", server.remote(), name, "connected").output();
            }
        }

        void stop(int member) {
            running.remove(member).stop();
        }

        String remotes() {
            return clients.stream().map(Endpoint::active).collect(Collectors.joining(","));
        }

        String control(int member, String command) {
            return Program.of(ServerKind.PEER.appctl(), "-t", running.get(member).control().toString(), command, name).output();
        }

        List<String> ids() {
            return running.keySet().stream().map(member -> control(member, "cluster/cid") + control(member, "cluster/sid")).toList();
        }

        String query(int member, String database, String table, String column) {
            return Program.of(ServerKind.PEER.client(), "--no-leader-only", "--format=csv", "--no-headings", "dump", running.get(member).remote(), database,
                    table, column).run().out();
        }

        long index(int member) {
            return Pattern.compile("\\d+").matcher(query(member, "_Server", "Database", "index")).results().mapToLong(found -> Long.parseLong(found.group()))
                    .max().orElse(0);
        }

        void awaitSwitch(int member, String wanted) {
            Waiting.until(LIMIT, () -> query(member, name, "Logical_Switch", "name").contains(wanted), () -> running.get(member).tail());
        }

        /** Adds a switch by any member, as soon as one leads. */
        void add(String logicalSwitch) {
            Program change = Program.of("ovn-nbctl", "--timeout=50", "--db=" + remotes(), "--may-exist", "ls-add", logicalSwitch);
            Waiting.until(LIMIT, () -> change.run().status() == 0, () -> change.run().toString());
        }

        @Override
        public void close() {
            running.values().forEach(ServerProcess::close);
            running.clear();
        }
    }

    @Test
    void ovnKeepsRunningThroughTheSwapAndBack() throws IOException {
        try (Members north = new Members("OVN_Northbound", DatabaseFile.NORTHBOUND); Members south = new Members("OVN_Southbound", DatabaseFile.SOUTHBOUND);
                OvnNetwork network = new OvnNetwork(directory, north.remotes(), south.remotes(), north.remotes(), south.remotes(), List.of());
                Hypervisor hypervisor = new Hypervisor(Files.createDirectory(directory.resolve("hv")), network)) {
            network.build();
            List<String> ids = List.of(north.ids().toString(), south.ids().toString());
            for (ServerKind kind : List.of(ServerKind.OURS, ServerKind.PEER)) {
                long index = north.index(0);
                north.close();
                south.close();
                north.start(kind, 0, 1, 2);
                south.start(kind, 0, 1, 2);
                assertEquals(ids, List.of(north.ids().toString(), south.ids().toString()));
                Waiting.until(LIMIT, () -> north.index(0) >= index, () -> north.index(0) + " after " + index);
                // Each election adds one entry.
                assertTrue(kind == ServerKind.PEER || north.index(0) < index + 20, north.index(0) + " after " + index);
                north.add("after-" + kind);
                String port = kind == ServerKind.OURS ? "ls1-p1" : "ls1-p2";
                hypervisor.plug(port);
                network.north("wait-until", "Logical_Switch_Port", port, "up=true");
                network.check();
                assertTrue(network.south("lflow-list").contains("\"after-" + kind + "\""));
            }
        }
    }

    /** Removes the commit indexes, as if the member had stopped before it heard of any commit. */
    private static void forgetCommits(Path file) throws IOException {
        Files.writeString(file, Files.readString(file).replaceAll("OVSDB CLUSTER .*\n\\{\"commit_index\":\\d+}\n", ""));
    }

    @Test
    void logsOfDifferentLengthsKeepEveryCommittedTransaction() throws IOException {
        try (Members north = new Members("OVN_Northbound", DatabaseFile.NORTHBOUND)) {
            north.add("everywhere");
            north.stop(2);
            north.add("majority");
            north.control(0, "ovsdb-server/compact");
            Path schema = Files.writeString(directory.resolve("next.ovsschema"), Files.readString(DatabaseFile.NORTHBOUND)
                    .replaceFirst("\"version\": \"", "\"version\": \"9").replace("\"ephemeral\": true", "\"ephemeral\": false"));
            Program convert = Program.of(ServerKind.PEER.client(), "--timeout=50", "convert", north.remotes(), schema.toString());
            Waiting.until(LIMIT, () -> convert.run().status() == 0, () -> convert.run().toString());
            north.add("converted");
            north.close();
            // Member 1 has the whole history as entries, and none as committed. It must be elected, since member 0 stays down.
            forgetCommits(north.file(1));
            north.start(ServerKind.OURS, 1, 2);
            north.add("ours");
            north.start(ServerKind.OURS, 0);
            assertAllHave(north, "everywhere", "majority", "converted", "ours");

            // Open vSwitch never runs on the file of member 2, and does not rewrite that of member 1.
            north.close();
            north.start(ServerKind.PEER, 0, 1);
            north.add("theirs");
            north.control(0, "ovsdb-server/compact");
            north.add("last");
            north.close();
            north.start(ServerKind.OURS, 2, 1, 0);
            north.add("again");
            assertAllHave(north, "everywhere", "majority", "converted", "ours", "theirs", "last", "again");
            north.close();
            Program.of(ServerKind.PEER.tool(), "check-cluster", north.file(0).toString(), north.file(1).toString(), north.file(2).toString()).output();
        }
    }

    private static void assertAllHave(Members north, String... switches) {
        for (int member = 0; member < SERVERS; member++) {
            north.awaitSwitch(member, switches[switches.length - 1]);
            assertEquals(Set.of(switches), north.query(member, north.name, "Logical_Switch", "name").lines().skip(1).collect(Collectors.toSet()));
        }
    }
}
