package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster as docs/raft.md sets it up, whose servers are started as the systemd unit does. */
@Tag("long")
class InstanceClusterTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private final List<Member> members = new ArrayList<>();

    /** One host with its server. */
    private final class Member {
        private final Path home;
        private final int address = Ports.free();
        private Program.Running server;

        Member(String name, String... options) throws IOException {
            home = Files.createDirectory(directory.resolve(name));
            setup(options);
            members.add(this);
        }

        private Program program(String... words) {
            Program program = Program.of(words).in(home);
            for (String variable : List.of("UNDERSTUDY_CONFDIR", "OVS_RUNDIR", "OVS_LOGDIR", "OVS_DBDIR")) {
                program.environment(variable, home.toString());
            }
            return program;
        }

        /** Not as root, who would give the files to a user that only the package makes. */
        String setup(String... options) {
            return program("unshare", "--user", launcher("understudy"), "setup", "nb", "--address=127.0.0.1:" + address).with(options).output();
        }

        void start() {
            server = program(launcher("instance.sh"), "nb").start();
        }

        void stop() {
            server.close();
        }

        void write(int serial) {
            String insert = "[\"D\",{\"op\":\"insert\",\"table\":\"T\",\"row\":{\"serial\":" + serial + "}}]";
            Waiting.until(LIMIT, () -> program(ServerKind.PEER.client(), "transact", "unix:" + home.resolve("nb.sock"), insert).run().out().contains("uuid"),
                    this::toString);
        }

        /** The first line of what is printed names the table. */
        void awaitRows(int count) {
            Waiting.until(LIMIT, () -> program(ServerKind.PEER.client(), "--no-headings", "dump", "unix:" + home.resolve("nb.sock"), "D", "T", "serial").run()
                    .out().lines().skip(1).count() == count, this::toString);
        }

        boolean leads() {
            return program(launcher("ovs-appctl"), "-t", "nb", "cluster/status", "D").run().out().contains("Role: leader");
        }

        @Override
        public String toString() {
            return server.errSoFar() + program("tail", "-n", "30", home.resolve("nb.log").toString()).run().out();
        }
    }

    private static String launcher(String name) {
        return Path.of(ServerKind.OURS.server()).resolveSibling(name).toString();
    }

    @BeforeEach
    void begin() throws IOException {
        Path schema = Files.writeString(directory.resolve("schema"),
                "{\"name\":\"D\",\"version\":\"1.0.0\",\"tables\":{\"T\":{\"isRoot\":true,\"columns\":{\"serial\":{\"type\":\"integer\"}}}}}");
        String secret = "--cluster-secret=" + Files.writeString(directory.resolve("secret"), "known to the members alone");
        Member first = new Member("a", "--cluster", "--schema=" + schema, secret);
        assertTrue(Files.readAllLines(first.home.resolve("nb.conf")).contains(secret));
        first.start();
        first.write(1);
        for (String name : List.of("b", "c")) {
            Member next = new Member(name, "--schema=D", "--join=127.0.0.1:" + first.address, secret);
            next.start();
            next.awaitRows(1);
        }
    }

    @AfterEach
    void end() {
        // A clean stop of each member in turn would have the others hold elections.
        members.forEach(member -> member.server.process().destroyForcibly());
        members.forEach(Member::stop);
    }

    private Member awaitLeader() {
        Member[] leader = {null};
        Waiting.until(LIMIT, () -> (leader[0] = members.stream().filter(Member::leads).findFirst().orElse(null)) != null, members::toString);
        return leader[0];
    }

    @Test
    void eachTakesWritesWhoeverIsRestartedOrLost() throws IOException {
        int rows = 1;
        for (Member member : members) {
            member.stop();
            member.start();
            member.write(++rows);
        }
        Member leader = awaitLeader();
        leader.server.process().destroyForcibly();
        for (Member member : members) {
            if (member != leader) {
                member.write(++rows);
                member.awaitRows(rows);
            }
        }
        // It repairs the loss of its file by itself.
        leader.stop();
        Files.delete(leader.home.resolve("nb.db"));
        leader.start();
        leader.awaitRows(rows);
        // Its disk is lost, too.
        leader.stop();
        Program.of("rm", "nb.db", ".nb.db.member").in(leader.home).output();
        Program.Outcome start = leader.program(launcher("instance.sh"), "nb").run();
        assertTrue(start.err().endsWith("nb.db is missing; put it back or, if it is lost, "
                + "rejoin the cluster with: understudy setup nb --schema=DB_NAME --address=THIS_HOST:PORT --join=OTHER_HOST:PORT\n"), start::toString);
        String configuration = Files.readString(leader.home.resolve("nb.conf"));
        leader.setup("--schema=D", "--join=127.0.0.1:" + members.stream().filter(member -> member != leader).findFirst().orElseThrow().address);
        assertEquals(configuration, Files.readString(leader.home.resolve("nb.conf")));
        leader.start();
        leader.awaitRows(rows);
    }
}
