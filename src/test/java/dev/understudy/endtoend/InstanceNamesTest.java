package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands about the instances of a machine: by their names, or about all of them. */
@Tag("long")
class InstanceNamesTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int FAILED = 4;

    @TempDir
    Path directory;

    private Instance instance;

    @BeforeEach
    void start() throws IOException {
        instance = new Instance(directory, "machine");
        instance.configure();
        instance.launch();
        Waiting.until(LIMIT, instance::isUp, instance::toString);
    }

    @AfterEach
    void end() {
        instance.stop();
    }

    private void assertSays(int status, String text, String... command) {
        Program.Outcome result = instance.program("understudy", command).run();
        assertEquals(status, result.status(), result::toString);
        assertTrue((result.out() + result.err()).contains(text), result::toString);
    }

    @Test
    void theOnlyOneIsMeant() {
        assertSays(0, "database D: ok", "status");
        assertSays(0, "database D: ok", "status", "-t", "pair");
        assertSays(0, "pair (Open vSwitch)", "appctl", "-t", "pair", "version");
    }

    @Test
    void pacemakersServersAreFoundOnAHostWithoutInstances() throws IOException {
        Path running = Files.createDirectories(directory.resolve("agents/understudy-nb"));
        Files.createDirectories(directory.resolve("agents/understudy-stopped"));
        Files.writeString(running.resolve("pid"), "1\n");
        Files.createSymbolicLink(running.resolve("control"), Path.of(instance.control()));
        for (String[] command : new String[][] {{"check"}, {"status"}, {"status", "-t", "nb"}}) {
            String report = instance.program("understudy", command).environment("UNDERSTUDY_CONFDIR", directory.resolve("none").toString())
                    .environment("HA_RSCTMP", running.getParent().toString()).output();
            assertTrue(report.contains("D: ok"), report);
        }
    }

    @Test
    void ofSeveralEachHasItsLine() throws IOException {
        Files.writeString(directory.resolve("machine/idle.conf"), "--no-dbs");
        assertSays(0, "idle is not running; start it with: instance.sh idle\npair: ok (D standalone)\n", "status");
        assertSays(FAILED, "pair: ok", "status", "--check");
        assertSays(1, "this host has several instances; name one with -t: idle, pair", "promote");
        assertSays(0, "database D: ok", "status", "D");
        assertSays(0, "D", "verify", "D");
        assertSays(1, "this host has several instances", "status", "Unknown");
        assertSays(1, "idle is not running", "status", "-t", "idle");
        assertSays(1, "this host has no instance idel, only: idle, pair", "status", "-t", "idel");
    }

    @Test
    void theEditedFileOfARunningOneIsChecked() throws IOException {
        instance.configure("-J-Xmx256m");
        assertSays(0, "D: ok", "check");
        instance.configure("-J-Xmx4gb");
        assertSays(3, "pair.conf has changed, and would not work after a restart: Java does not start with -J-Xmx4gb: Invalid maximum heap size", "check");
    }

    @Test
    void whyOneDoesNotRunIsSaid() throws IOException {
        Path machine = directory.resolve("machine");
        Files.writeString(machine.resolve("lost.conf"), "# The defaults.");
        assertSays(1, "lost is not running, and " + machine.resolve("lost.db")
                + " is missing; put it back or, if it is lost, create an empty one with: understudy setup lost --schema=FILE\n",
                "status", "-t", "lost");
        Files.writeString(machine.resolve("lost.db"), "nothing");
        assertEquals(1, instance.program("instance.sh", "lost").run().status());
        assertSays(1, "lost is not running, because its last start failed: failed to open database", "status", "-t", "lost");
    }

    /** Open vSwitch's server for its own database, which hypervisors have, too. */
    @Test
    void anotherServerThanOursIsNotMeant() throws IOException {
        Path machine = directory.resolve("machine");
        String database = machine.resolve("other.db").toString();
        Program.of(ServerKind.PEER.tool(), "create", database, machine.resolve("schema").toString()).output();
        try (Program.Running other = Program.of(ServerKind.PEER.server(), database, "--pidfile=" + machine.resolve("ovsdb-server.pid"), "--no-chdir",
                "--remote=punix:" + machine.resolve("other.sock")).environment("OVS_RUNDIR", machine.toString()).start()) {
            Waiting.until(LIMIT, () -> Files.exists(machine.resolve("other.sock")), other::errSoFar);
            assertSays(0, "database D: ok", "status");
        }
    }
}
