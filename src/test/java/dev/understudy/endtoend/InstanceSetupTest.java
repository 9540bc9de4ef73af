package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.instance.Instances;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.Program.Outcome;
import dev.understudy.support.Removals;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** "understudy setup" makes what was asked for, and says what stands in the way before it makes anything; "understudy remove" takes it away. */
@Tag("long")
class InstanceSetupTest {
    @TempDir
    Path directory;

    private Path schema;

    @BeforeEach
    void write() throws IOException {
        schema = Files.writeString(directory.resolve("d.ovsschema"), "{\"name\":\"D\",\"version\":\"1.0.0\",\"tables\":{}}");
    }

    /** Not as root, who would give the files to a user that only the package makes. */
    private Program understudy(String... words) {
        return here(Program.of("unshare", "--user", Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString()).with(words));
    }

    private Program here(Program program) {
        for (String variable : List.of("UNDERSTUDY_CONFDIR", "OVS_RUNDIR", "OVS_LOGDIR", "OVS_DBDIR", "OVS_PKGDATADIR")) {
            program.environment(variable, directory.toString());
        }
        return program.in(directory);
    }

    private Outcome setup(String name, String... options) {
        return understudy("setup", name, "--schema=" + schema).with(options).run();
    }

    private List<String> options(String name) throws IOException {
        return Files.readAllLines(directory.resolve(name + ".conf")).stream().filter(line -> !line.startsWith("#")).toList();
    }

    private String group() throws IOException {
        Files.writeString(directory.resolve("group.secret"), "known to the members alone");
        return "--group=a=127.0.0.1:%d,b=127.0.0.1:%d,w=127.0.0.1:%d".formatted(Ports.free(), Ports.free(), Ports.free());
    }

    @Test
    void aRecorderGetsItsSourceAndNoDatabase() throws IOException {
        assertTrue(understudy("setup", "copy", "--follow=db1:6641").run().err().contains("give the source's remotes"));
        assertTrue(understudy("setup", "copy", "--follow=ssl:db1:6641").run().err().contains("requires --private-key"));
        understudy("setup", "copy", "--follow=tcp:db1:6641,tcp:db2:6641").output();
        assertEquals(List.of("--archive", "--follow=tcp:db1:6641,tcp:db2:6641"), options("copy"));
        assertTrue(Files.notExists(directory.resolve("copy.db")));

        Files.createFile(directory.resolve("old.db"));
        assertTrue(understudy("setup", "old", "--follow=tcp:db1:6641").run().err().contains("a recorder would replace its rows"));
        Files.createFile(directory.resolve("old.db.source"));
        understudy("setup", "old", "--follow=tcp:db1:6641").output();
    }

    @Test
    void purgingAnInstanceLeavesTheVotesOfAnotherWithTheSameServerName() throws IOException {
        for (String name : List.of("nb", "sb")) {
            setup(name, "--listen=" + Ports.free(), "--server-name=a", group()).expectSuccess();
        }
        List<String> lines = new ArrayList<>(options("sb"));
        assertTrue(lines.removeIf(line -> line.startsWith("--vote-directory=")), lines::toString);
        // As an earlier release has left them.
        Files.write(directory.resolve("sb.conf"), lines);
        Path votes = Files.createDirectory(directory.resolve("a.vote"));
        understudy("remove", "sb", "--purge").output();
        assertTrue(Files.exists(votes));
        understudy("remove", "nb", "--purge").output();
        assertFalse(Files.exists(votes));
    }

    @Test
    void anInstanceIsCheckedBeforeItsFirstStart() throws IOException {
        setup("nb", "--listen=" + Ports.free(), "--server-name=a", group()).expectSuccess();
        String report = understudy("check").output();
        assertTrue(report.startsWith("nb: ok\n") && report.contains("note: b is not running"), report);
        assertFalse(Files.exists(directory.resolve("a.vote")));
        Files.writeString(directory.resolve("group.secret"), "short");
        Outcome outcome = understudy("check", "--json").run();
        assertEquals(4, outcome.status(), outcome::toString);
        assertTrue(Json.parse(outcome.out()).at("/checked/0/findings/0/reason").asText().contains("holds 5 bytes"), outcome::toString);
    }

    @Test
    void aDatabaseKeepsItsNameWhileItIsConvertedForACluster() throws Exception {
        Path database = directory.resolve("nb.db");
        Program.of(ServerKind.PEER.tool(), "create", database.toString(), schema.toString()).output();
        String before = Files.readString(database);
        Files.writeString(directory.resolve("nb.db.tmp"), "left by an interrupted conversion");
        List<String> removed = Removals.during(directory,
                () -> setup("nb", "--listen=" + Ports.free(), "--cluster", "--address=127.0.0.1:" + Ports.free()).expectSuccess());
        assertFalse(removed.contains("nb.db"), removed::toString);
        assertEquals(before, Files.readString(directory.resolve("nb.db.standalone")));
        Program.of(ServerKind.PEER.tool(), "db-is-clustered", database.toString()).output();
    }

    @Test
    void aPortHasOneInstance() throws IOException {
        int port = Ports.free();
        assertEquals(0, setup("one", "--listen=" + port).status());
        Outcome second = setup("two", "--listen=" + port);
        assertTrue(second.err().startsWith("understudy: port " + port + " is assigned to instance one; "), second::toString);
        assertFalse(Files.exists(directory.resolve("two.db")));
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Outcome other = setup("two", "--listen=" + taken.getLocalPort());
            assertEquals(0, other.status(), other::toString);
            assertTrue(other.err().startsWith("port " + taken.getLocalPort() + " is in use ("), other::toString);
        }
    }

    @Test
    void whoIsThereIsAskedUntilTheAnswersWillDo() throws IOException {
        String taken = Integer.toString(Ports.free());
        setup("one", "--listen=" + taken);
        List<String> answers = new ArrayList<>(List.of("a/b", "one", "two", "some", "pair", "/nowhere", "d", taken, "70000"));
        String port = Integer.toString(Ports.free());
        int partner = Ports.free();
        answers.addAll(List.of(port, "", "127.0.0.1:" + partner, "perhaps", "yes"));
        Path input = Files.write(directory.resolve("answers"), answers);
        String command = String.join(" ", understudy("setup").words());
        String said = here(Program.of("script", "-qec", command, "/dev/null")).input(input).output();
        assertTrue(said.contains("'a/b' is not a valid instance name")
                && said.contains("one.conf already exists") && said.contains("'some' is not one of alone, pair")
                && said.contains("'/nowhere': no such file") && said.contains("port " + taken + " is assigned to instance one")
                && said.contains("'70000' is not a port")
                && said.contains("not reachable yet: 127.0.0.1:" + partner + ": Connection refused") && said.contains("answer yes or no"), said);
        assertEquals(List.of("--archive", "--remote=ptcp:" + port, "--server-name=" + Files.readString(Path.of("/proc/sys/kernel/hostname")).strip(),
                "--sync-from=tcp:127.0.0.1:" + partner, "--active", "--pair-model=clustered", "--forward-writes"), options("two"));
    }

    @Test
    void optionsHaveToFitTogether() {
        assertTrue(setup("one", "--witness").err().startsWith("understudy: --schema does not apply to a group's witness"));
        assertTrue(setup("one", "--join=127.0.0.1", "--partner=127.0.0.1").err().startsWith("understudy: --partner does not apply to a Raft cluster"));
        assertTrue(setup("one", "--active", "--listen=" + Ports.free()).err().contains("a pair needs --partner"));
        assertTrue(setup("one", "--partner=127.0.0.1").err().contains("a pair needs --listen"));
        assertFalse(Files.exists(directory.resolve("one.db")) || Files.exists(directory.resolve("one.conf")));
    }

    @Test
    void thoseWhoVoteHaveTheSameList() throws IOException {
        int port = Ports.free();
        String group = "--group=a=127.0.0.1:" + port + ",b=127.0.0.2:7800,w=127.0.0.3:7800";
        Path secret = Files.writeString(directory.resolve("group.secret"), "0123456789abcdef");
        Outcome server = setup("nb", "--listen=" + Ports.free(), "--server-name=a", group, "--group-secret=" + secret);
        assertEquals(0, server.status(), server::toString);
        assertTrue(options("nb").contains("--pair-model=clustered"));
        assertTrue(options("nb").containsAll(List.of("--server-name=a", group, "--group-secret=" + secret, "--sync-from=group", "--failover=vote")));
        Outcome witness = understudy("setup", "w", "--witness", "--server-name=w", group, "--group-secret=" + secret).run();
        assertEquals(0, witness.status(), witness::toString);
        assertEquals(List.of("witness", "--server-name=w", group, "--group-secret=" + secret), options("w"));
        assertTrue(setup("x", "--listen=" + port).err().contains("is assigned to instance nb"), "its port in the group");
    }

    @Test
    void theCommandsForOtherHostsKeepTls() throws IOException {
        Path pem = Files.createFile(directory.resolve("pem"));
        Program tls = understudy("setup", "nb", "--witness", "--server-name=w", group(), "--private-key=" + pem, "--certificate=" + pem, "--ca-cert=" + pem);
        String said = tls.output();
        assertEquals(1, said.lines().filter(line -> line.endsWith(" --private-key=FILE --certificate=FILE --ca-cert=FILE")).count(), said);
        assertTrue(said.contains(" instance.sh nb\n"), said);
    }

    @Test
    void systemdStartsInstancesOfTheDefaultDirectory() {
        assertEquals("systemctl start understudy@nb", new Instances(new DefaultDirectories(Map.of())).startCommand("nb", "start"));
    }

    @Test
    void whatIsRemovedLeavesItsData() throws IOException {
        setup("one");
        setup("two");
        Files.createDirectories(directory.resolve("one.db.raft/x"));
        Files.createFile(directory.resolve("one.db2"));
        Path damaged = Files.createFile(directory.resolve("one.db.damaged-20200101T000000.000Z"));
        Path cut = Files.createFile(directory.resolve("one.db.cut-100"));
        assertTrue(understudy("remove", "on").run().err().contains("there is no instance 'on' on this host; the instances are: one, two"));
        String said = understudy("remove", "one").output();
        assertTrue(said.startsWith("removed one\nkept its data:\n  " + directory.resolve("one.db") + "\n"), said);
        assertFalse(Files.exists(directory.resolve("one.conf")));
        assertTrue(setup("one").out().startsWith("keeping the existing database " + directory.resolve("one.db") + "\n"));
        understudy("remove", "one", "--purge").output();
        assertFalse(Files.exists(directory.resolve("one.db")) || Files.exists(directory.resolve("one.db.raft")));
        assertFalse(Files.exists(damaged) || Files.exists(cut));
        assertTrue(Files.exists(directory.resolve("one.db2")) && Files.exists(directory.resolve("two.db")));
    }

    @Test
    void anInstanceWhoseFileIsNotReadableAsOptionsIsRemovedWithoutItsData() throws IOException {
        Path database = Files.createFile(directory.resolve("one.db"));
        for (String text : List.of("", "--remote='ptcp:6641")) {
            Path file = Files.writeString(directory.resolve("one.conf"), text);
            assertTrue(understudy("remove", "one", "--purge").run().err().contains("cannot tell which data belongs to one: " + file));
            assertTrue(understudy("remove", "one").output().contains("any data was kept"));
            assertTrue(Files.notExists(file) && Files.exists(database));
        }
    }

    @Test
    void anInstanceOfAPrivateDirectoryLeavesTheUnitOfItsNameAlone() throws IOException {
        setup("one");
        assertFalse(Files.readString(directory.resolve("one.conf")).contains("systemctl"));
        String withSystemd = """
                mount -t tmpfs run /run && mkdir -p /run/systemd/system && echo 'touch "$OVS_RUNDIR/called"' > /run/systemctl && chmod +x /run/systemctl
                PATH=/run:$PATH exec "$0" remove one""";
        here(Program.of("unshare", "--mount", "sh", "-ec", withSystemd, Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString())).output();
        assertFalse(Files.exists(directory.resolve("one.conf")));
        assertFalse(Files.exists(directory.resolve("called")), "systemctl was called");
    }

    @Test
    void whatRunsIsRemovedOnlyWhenItMayBeStopped() {
        setup("one");
        try (Program.Running server = here(Program.of(Path.of(ServerKind.OURS.server()).resolveSibling("instance.sh").toString(), "one")).start()) {
            Waiting.until(Duration.ofSeconds(30), () -> Files.exists(directory.resolve("one.sock")), server::errSoFar);
            assertEquals("understudy: one is running; to stop and remove it, run: understudy remove one --stop\n", understudy("remove", "one").run().err());
            assertTrue(server.process().isAlive());
            understudy("remove", "one", "--stop").output();
            assertFalse(server.process().isAlive());
            assertTrue(Files.exists(directory.resolve("one.db")));
        }
    }
}
