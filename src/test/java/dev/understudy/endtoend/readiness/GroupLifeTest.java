package dev.understudy.endtoend.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.pair.LostWrites;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One pair with a witness and host names goes through each procedure. Every test leaves it healthy for the next. */
@Tag("long")
class GroupLifeTest {
    private static final String[] NAMES = {"a", "b", "w", "w2"};

    @TempDir
    static Path directory;

    private static final List<GroupHost> GROUP = new ArrayList<>();

    private GroupHost active;
    private GroupHost backup;

    /** The hosts boot before the name service, and an editor has put a byte order mark into one secret. */
    @BeforeAll
    static void boot() throws IOException {
        for (String name : List.of("a", "b", "w")) {
            GROUP.add(new GroupHost(directory, name));
        }
        for (GroupHost host : GROUP) {
            host.put("secret", host.name.equals("b") ? "\ufeffthe first secret of this group\r\n" : "the first secret of this group");
            host.put("hosts", host.name.equals("a") ? "" : "127.0.1.1 host-" + host.name);
            host.start(GROUP);
        }
        GROUP.forEach(host -> host.awaitStatus("the host name host-a is unknown"));
        for (GroupHost host : GROUP) {
            host.resolve(NAMES);
        }
    }

    @AfterAll
    static void end() {
        GROUP.forEach(GroupHost::close);
    }

    @BeforeEach
    void awaitReady() {
        GROUP.forEach(host -> host.awaitStatus("survives the loss of any one of a, b, " + GROUP.getLast().name + "\n"));
        active = GROUP.get(GROUP.getFirst().isActive() ? 0 : 1);
        backup = GROUP.get(1 - GROUP.indexOf(active));
    }

    @Test
    void aBackupShowsTheHealthOfTheActiveServerAndOfTheWitness() {
        Waiting.until(GroupHost.LIMIT, () -> backup.control("understudy/site").replaceAll(" +", " ").lines()
                .filter(row -> row.startsWith("D " + active.name + " active ok ") || row.startsWith("D " + GROUP.getLast().name + " witness ok ")).count() == 2,
                () -> backup.control("understudy/site"));
    }

    private void failOver() {
        awaitReady();
        active.kill();
        backup.write(0);
        active.start(GROUP);
    }

    private static void assertOutcome(int status, String text, Program.Outcome outcome) {
        assertEquals(status, outcome.status(), outcome::toString);
        assertTrue((outcome.out() + outcome.err()).contains(text), outcome::toString);
    }

    private static void awaitCheck(GroupHost host) {
        Waiting.until(GroupHost.LIMIT, () -> host.control("understudy/check").startsWith("ok\n"), () -> host.control("understudy/check") + host);
    }

    private static void awaitCheck(GroupHost host, String finding) {
        Waiting.until(GroupHost.LIMIT, () -> host.control("understudy/check").contains(finding), () -> finding + " at " + host);
    }

    @Test
    void aLostNameDegradesAServerWhoseConnectionsStillWork() throws IOException {
        backup.resolve("a", "b");
        backup.awaitStatus("the host name host-" + GROUP.getLast().name + " is unknown");
        assertOutcome(3, "\"failover_ready\":false", backup.understudy("check", "--json"));
        backup.resolve(NAMES);
        awaitCheck(backup);
    }

    @Test
    void theWitnessFailsItsCheckWhileAServerIsDegraded() {
        String remote = "punix:" + backup.home.resolve("missing/sock");
        backup.control("ovsdb-server/add-remote", remote);
        awaitCheck(GROUP.getLast(), "degraded: D is degraded on " + backup.name);
        backup.control("ovsdb-server/remove-remote", remote);
        GROUP.forEach(GroupLifeTest::awaitCheck);
    }

    @Test
    void aWitnessHasProbesAndMetrics() {
        String base = "http://127.0.0.1:" + GROUP.getLast().port;
        Map.of("/readyz", "vote: witness\n", "/status", "\"failover_ready\":true", "/metrics", "understudy_failover_ready{database=\"witness\"} 1")
                .forEach((path, text) -> Waiting.until(path, () -> Program.of("curl", "-fs", "--noproxy", "*", base + path).run().out().contains(text)));
        String metrics = Program.of("curl", "-fs", "--noproxy", "*", base + "/metrics").output();
        assertTrue(metrics.matches("(?s).*\nunderstudy_vote_leader .*\nunderstudy_vote_term .*"), metrics);
    }

    @Test
    void everyStepOfARotationKeepsNewConnectionsWorking() throws IOException {
        String first = Files.readString(active.home.resolve("secret"));
        String second = "the second secret of this group";
        backup.put("secret.accept-new", second);
        assertOutcome(3, "--group-secret is ", backup.understudy("check"));
        for (GroupHost host : GROUP) {
            host.put("secret.accept-new", second);
        }
        GROUP.forEach(GroupLifeTest::awaitCheck);
        for (GroupHost host : List.of(backup, GROUP.getLast(), active)) {
            host.put("secret.accept-old", first);
            Files.move(host.home.resolve("secret.accept-new"), host.home.resolve("secret"), StandardCopyOption.ATOMIC_MOVE);
            if (host.equals(backup)) {
                backup.close();
                backup.start(GROUP);
                backup.awaitStatus("survives");
            }
        }
        GROUP.forEach(GroupLifeTest::awaitCheck);
        for (GroupHost host : GROUP) {
            Files.delete(host.home.resolve("secret.accept-old"));
        }
        GROUP.forEach(GroupLifeTest::awaitCheck);
        backup.put("secret", first);
        awaitCheck(backup, "does not accept this server's secret");
        backup.put("secret", second);
        GROUP.forEach(GroupLifeTest::awaitCheck);
    }

    @Test
    void aWitnessIsReplacedUnderAnotherName() throws IOException {
        GroupHost witness = new GroupHost(directory, "w2");
        GROUP.set(2, witness).kill();
        Files.copy(active.home.resolve("secret"), witness.home.resolve("secret"));
        witness.resolve(NAMES);
        witness.start(GROUP);
        active.awaitStatus("w2 is still a voter, but is not configured as one here");
        Waiting.until(GroupHost.LIMIT, () -> witness.log().contains("removed voter w,"), witness::toString);
        backup.close();
        active.write(1);
        backup.start(GROUP);
        Waiting.until(GroupHost.LIMIT, () -> active.control("understudy/switchover").contains("handed over") || backup.isActive(), active::toString);
        active.close();
        active.start(GROUP);
        failOver();
        assertTrue(backup.has(1));
    }

    @Test
    void aForcedPromotionRecoversFromTwoLostVoters() {
        assertOutcome(2, "the voters can still form a majority", active.understudy("reset-votes"));
        active.write(2);
        List<GroupHost> lost = List.of(backup, GROUP.getLast());
        lost.forEach(GroupHost::kill);
        assertOutcome(2, "the failover register does not answer", active.understudy("promote", "--force"));
        for (GroupHost host : lost) {
            Program.of("sh", "-c", "rm -rf db* .db* *.vote").in(host.home).output();
            host.start(GROUP);
        }
        active.awaitStatus("most voters have lost their votes");
        Waiting.until(GroupHost.LIMIT, () -> active.understudy("promote", "--force").status() == 0, active::toString);
        active.write(3);
        failOver();
        assertTrue(backup.has(2) && backup.has(3));
    }

    @Test
    void anOfflineRestoreEitherRestoresOrFails() throws IOException {
        active.write(4);
        String saved = active.program("ovsdb-client", "backup", "unix:" + active.home.resolve("sock"), "D").output();
        active.write(5);
        GroupHost restored = active;
        restored.close();
        backup.write(6);
        restored.put("db", saved);
        restored.start(GROUP);
        Waiting.until(GroupHost.LIMIT, () -> restored.control("understudy/status").contains("1 backup in sync"), restored::toString);
        LostWrites.remove(restored.home);
        awaitReady();
        assertOutcome(2, "has replaced the restored file", restored.understudy("promote", "--force"));

        restored.kill();
        active.close();
        restored.put("db", saved);
        restored.start(GROUP);
        Waiting.until(GroupHost.LIMIT, () -> restored.control("understudy/promote", "--force").contains("active in epoch"), restored::toString);
        active.start(GROUP);
        LostWrites.accept(active.home);
        awaitReady();
        for (GroupHost server : List.of(active, backup)) {
            assertEquals(List.of(true, false, false), Stream.of(4, 5, 6).map(server::has).toList(), server::toString);
        }
    }
}
