package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.files;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that should not be together, or not so: state and log name what is wrong, the data stays as it is, and nobody can write who could not before. */
@Tag("long")
class BadCompanyTest {
    private static final String SECRET = "what all members know and nobody else";

    @TempDir
    Path directory;

    private PairStage stage;

    @BeforeEach
    void prepare() {
        stage = new PairStage(directory);
    }

    @AfterEach
    void end() {
        stage.close();
    }

    private static void awaitTrouble(Member member, String... words) {
        Waiting.until(PairStage.LIMIT, () -> List.of(words).stream().allMatch(member.logText()::contains), () -> String.join(", ", words) + " at " + member);
    }

    private static void awaitFailed(Member member) {
        Waiting.until(PairStage.LIMIT, () -> control(member, "ovsdb-server/sync-status").contains(") failed"), member::toString);
    }

    @Test
    void aStreamThatIsChangedOnItsWay() throws IOException {
        Member active = stage.member(Product.OURS, "a");
        Member backup = stage.member(Product.OURS, "b");
        active.start(List.of());
        try (Tap tap = new Tap(active.address())) {
            backup.start(List.of("--sync-from=" + tap.remote()));
            write(active, 1, 10);
            awaitSerials(backup, numbers(1, 10));
            tap.forge("\"serial\":15", "\"serial\":99");
            write(active, 11, 20);
            awaitFailed(backup);
            awaitTrouble(backup, "failed verification");
            TreeSet<Integer> kept = serials(backup);
            assertTrue(kept.containsAll(numbers(1, 10)) && numbers(1, 14).containsAll(kept), kept::toString);
            assertFalse(Contents.LEDGER.isWritable(backup), "it takes writes");
            assertTrue(control(backup, "understudy/status").contains("broken: "), () -> control(backup, "understudy/status"));
        }
        control(backup, "ovsdb-server/set-active-ovsdb-server", active.remote());
        control(backup, "ovsdb-server/connect-active-ovsdb-server");
        control(backup, "understudy/rejoin", "Ledger");
        awaitSerials(backup, numbers(1, 20));
        assertEquals(List.of(), files(backup, ".discarded-"));
    }

    /** Of two that are told to be active, both empty, one gives way, whoever was there first. */
    @Test
    void twoServersThatAreToBeActive() throws IOException {
        Member one = stage.member(Product.OURS, "a");
        Member other = stage.member(Product.OURS, "b");
        one.launch(List.of("--server-name=a", "--active", "--sync-from=" + other.remote()));
        other.start(List.of("--server-name=b", "--active", "--sync-from=" + one.remote()));
        awaitTrouble(other, "both servers are configured as active");
        Waiting.until(PairStage.LIMIT, () -> control(other, "ovsdb-server/sync-status").contains("replicating"), () -> one + "\n" + other);
        write(one, 1, 10);
        awaitSerials(other, numbers(1, 10));
        assertFalse(Contents.LEDGER.isWritable(other), "both take writes");
    }

    @Test
    void twoServersThatAreActiveEachWithItsOwn() throws IOException {
        Member one = stage.member(Product.OURS, "a");
        Member other = stage.member(Product.OURS, "b");
        one.start(List.of("--server-name=a"));
        other.start(List.of("--server-name=b"));
        write(one, 1, 10);
        write(other, 101, 110);
        one.stop();
        one.start(List.of("--server-name=a", "--active", "--sync-from=" + other.remote()));
        awaitTrouble(one, "lineage");
        String status = control(one, "understudy/status");
        assertTrue(status.contains("lineage"), status);
        assertEquals(numbers(1, 10), serials(one));
        assertEquals(numbers(101, 110), serials(other));
    }

    private List<String> ofGroup(Member member, String secret, Member... all) throws IOException {
        Path file = member.host().runDirectory().resolve("secret");
        Files.writeString(file, secret);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        List<String> members = new ArrayList<>();
        for (Member each : all) {
            members.add(each.name() + "=127.0.0.1:" + each.host().groupPort());
        }
        return List.of("--server-name=" + member.name(), "--group=" + String.join(",", members), "--group-secret=" + file, "--sync-from=group");
    }

    @Test
    void twoMembersThatAreToBeActive() throws IOException {
        Member one = stage.member(Product.OURS, "a");
        Member other = stage.member(Product.OURS, "b");
        for (Member member : List.of(other, one)) {
            List<String> options = new ArrayList<>(ofGroup(member, SECRET, one, other));
            options.add("--active");
            member.start(options);
        }
        awaitTrouble(other, "both servers are configured as active");
        Waiting.until(PairStage.LIMIT, () -> control(other, "ovsdb-server/sync-status").contains("replicating"), () -> one + "\n" + other);
        write(one, 1, 10);
        awaitSerials(other, numbers(1, 10));
        assertFalse(Contents.LEDGER.isWritable(other), "both take writes");
    }

    @Test
    void aMemberThatDoesNotKnowTheSecret() throws IOException {
        Member active = stage.member(Product.OURS, "a");
        Member stranger = stage.member(Product.OURS, "b");
        List<String> options = new ArrayList<>(ofGroup(active, SECRET, active, stranger));
        options.add("--active");
        active.start(options);
        stranger.start(ofGroup(stranger, "what only a stranger believes to know", active, stranger));
        awaitTrouble(active, "does not know the secret");
        awaitTrouble(stranger, "secret");
        write(active, 1, 10);
        assertEquals(new TreeSet<>(), serials(stranger));
        assertFalse(Contents.LEDGER.isWritable(stranger), "it takes writes");
        String status = control(active, "understudy/status");
        assertTrue(status.contains("unseen") || status.contains("suspected"), status);
    }

    @Test
    void aVoteOfTwo() throws IOException {
        Member one = stage.member(Product.OURS, "a");
        Member other = stage.member(Product.OURS, "b");
        byte[] before = Files.readAllBytes(one.database());
        List<String> command = new ArrayList<>(List.of(ServerKind.OURS.server(), one.database().toString(), "--unixctl=" + one.control(), "--failover=vote"));
        command.addAll(ofGroup(one, SECRET, one, other));
        dev.understudy.support.Program.Outcome outcome = dev.understudy.support.Program.of(command).run();
        assertEquals(1, outcome.status(), outcome::toString);
        assertTrue(outcome.err().contains("three") || outcome.err().contains("3"), outcome::toString);
        assertEquals(new String(before), Files.readString(one.database()));
    }
}
