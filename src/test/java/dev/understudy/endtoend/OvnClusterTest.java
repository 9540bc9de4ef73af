package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.endtoend.Installation.Way;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** OVN on clusters of three servers for each of its databases, set up by its own script: it follows the leaders, whoever is killed. */
@Tag("long")
class OvnClusterTest {
    private static final int KILLS = 6;
    private static final int SERVERS = 3;
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private final List<Installation> hosts = new ArrayList<>();
    private final List<Program.Running> restarted = new ArrayList<>();

    /** One of OVN's databases, as {@code ovn-ctl} calls it: nb or sb. */
    private final class Ensemble {
        private final String word;
        private final String name;
        private final List<Integer> forMembers = new ArrayList<>();
        private final List<InetSocketAddress> forClients = new ArrayList<>();

        Ensemble(String word, String name) {
            this.word = word;
            this.name = name;
            for (int i = 0; i < SERVERS; i++) {
                forMembers.add(Ports.free());
                forClients.add(new InetSocketAddress("127.0.0.1", Ports.free()));
                start(i);
            }
        }

        void start(int host) {
            String prefix = "--db-" + word + "-";
            List<String> options = new ArrayList<>(List.of(prefix + "cluster-local-addr=127.0.0.1", prefix + "cluster-local-port=" + forMembers.get(host),
                    prefix + "create-insecure-remote=yes", prefix + "addr=127.0.0.1", prefix + "port=" + forClients.get(host).getPort()));
            if (host > 0) {
                options.addAll(List.of(prefix + "cluster-remote-addr=127.0.0.1", prefix + "cluster-remote-port=" + forMembers.getFirst()));
            }
            options.add("start_" + word + "_ovsdb");
            String said = hosts.get(host).ovnCtl(options.toArray(String[]::new));
            assertTrue(!said.contains("fail"), said);
        }

        /** Returns at once. Bypasses ovn-ctl, which starts seven more JVMs; {@link OvnCtlTest} has it restart a killed member. */
        void restart(int host) {
            Installation ovn = hosts.get(host);
            String base = "ovn" + word + "_db";
            restarted.add(ovn.program(ServerKind.OURS.server(), "--pidfile=" + ovn.run().resolve(base + ".pid"),
                    "--unixctl=" + ovn.run().resolve(base + ".ctl"), "--remote=ptcp:" + forClients.get(host).getPort() + ":127.0.0.1",
                    ovn.databases().resolve(base + ".db").toString()).start());
        }

        void awaitConnected() {
            String select = """
                    ["_Server",{"op":"select","table":"Database","where":[["name","==","%s"]],"columns":["connected"]}]""".formatted(name);
            for (String remote : remotes().split(",", -1)) {
                Program query = Program.of(ServerKind.PEER.client(), "query", remote, select);
                Waiting.until(LIMIT, () -> query.run().out().contains("\"connected\":true"),
                        () -> query.run() + restarted.stream().map(Program.Running::errSoFar).collect(Collectors.joining("\n")));
            }
        }

        String remotes() {
            return forClients.stream().map(address -> "tcp:127.0.0.1:" + address.getPort()).collect(Collectors.joining(","));
        }

        private String status(int host) {
            String control = hosts.get(host).run().resolve("ovn" + word + "_db.ctl").toString();
            return hosts.get(host).program("ovn-appctl", "-t", control, "cluster/status", name).run().out();
        }

        int leader() {
            int[] leader = {-1};
            Waiting.until(LIMIT, () -> {
                for (int i = 0; i < SERVERS; i++) {
                    leader[0] = status(i).contains("\nRole: leader\n") ? i : leader[0];
                }
                return leader[0] >= 0;
            }, () -> "nobody leads " + name);
            return leader[0];
        }

        void kill(int host) {
            ProcessHandle server = ProcessHandle.of(hosts.get(host).process("ovn" + word + "_db.pid")).orElseThrow();
            server.destroyForcibly();
            server.onExit().join();
        }
    }

    @AfterEach
    void stop() {
        restarted.forEach(server -> server.process().destroyForcibly());
        restarted.forEach(Program.Running::close);
        hosts.forEach(Installation::close);
    }

    @Test
    void ovnFollowsTheLeadersWhoeverIsKilled() {
        for (int i = 0; i < SERVERS; i++) {
            hosts.add(new Installation(directory.resolve("host" + i), Way.PATH));
        }
        Ensemble north = new Ensemble("nb", "OVN_Northbound");
        Ensemble south = new Ensemble("sb", "OVN_Southbound");
        try (Taps northTaps = Taps.to(north.forClients); Taps southTaps = Taps.to(south.forClients);
                OvnNetwork network = new OvnNetwork(directory, north.remotes(), south.remotes(), northTaps.remotes(), southTaps.remotes(), List.of())) {
            network.build();
            for (int turn = 1; turn <= KILLS; turn++) {
                Ensemble hit = turn % 2 == 0 ? north : south;
                hit.awaitConnected();
                int killed = hit.leader();
                hit.kill(killed);
                // The tool gives up when it finds nobody who leads, and does so for a moment.
                Program change = Program.of("ovn-nbctl", "--timeout=50", "--db=" + north.remotes(), "--wait=sb", "--may-exist", "ls-add", "after" + turn);
                Waiting.until(LIMIT, () -> change.run().status() == 0, () -> change.run().toString());
                hit.restart(killed);
            }
            north.awaitConnected();
            south.awaitConnected();
            north.leader();
            south.leader();
            network.check();
            String switches = network.north("ls-list");
            String flows = network.south("lflow-list");
            for (int turn = 1; turn <= KILLS; turn++) {
                assertTrue(switches.contains("(after" + turn + ")") && flows.contains("\"after" + turn + "\""), "after" + turn + " is missing");
            }
            assertEquals("0 0", northTaps.uncalledForDumps() + " " + southTaps.uncalledForDumps(),
                    () -> "ovn-northd was sent everything again, having asked since " + northTaps.asked() + southTaps.asked());
            assertTrue(northTaps.asked().size() >= KILLS / 2 && southTaps.asked().size() >= KILLS / 2, "ovn-northd has not lost its servers");
        }
    }
}
