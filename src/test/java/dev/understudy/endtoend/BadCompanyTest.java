package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.files;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.EmbeddedServers;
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
@EmbeddedServers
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

    /** Its partner can report that it replicates before this server is active. */
    private static void awaitWritable(Member member) {
        Waiting.until(PairStage.LIMIT, () -> Contents.LEDGER.isWritable(member), member::toString);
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
        awaitWritable(one);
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
        Waiting.until(PairStage.LIMIT, () -> control(one, "understudy/status").contains("lineage"), () -> control(one, "understudy/status"));
        assertEquals(numbers(1, 10), serials(one));
        assertEquals(numbers(101, 110), serials(other));
        control(one, "understudy/rejoin", "--replace", "Ledger");
        write(other, 111, 120);
        awaitSerials(one, numbers(101, 120));
    }

    private static void assertReplaceIsRefused(Member member, String reason) {
        String error = assertThrows(IOException.class, () -> member.control("understudy/rejoin", "--replace", "Ledger")).getMessage();
        assertTrue(error.contains(reason), error);
    }

    @Test
    void aRefusedReplacementLeavesAStandaloneServerUnchanged() throws IOException {
        Member alone = stage.member(Product.OURS, "a");
        alone.start(List.of());
        write(alone, 1, 10);
        assertReplaceIsRefused(alone, "no source to copy from");
        String status = control(alone, "understudy/status", "--check");
        assertTrue(status.startsWith("ok"), status);
        assertEquals(List.of(), files(alone, ".understudy"));
    }

    /** A running server that was active in a pair until this epoch, and has no source. It has serials 1 to 10. */
    private Member demoted(String name, int epoch) throws IOException {
        Member member = stage.member(Product.OURS, name);
        Member backup = stage.member(Product.OURS, name + "-backup");
        member.start(List.of("--server-name=" + name));
        backup.start(List.of("--sync-from=" + member.remote()));
        write(member, 1, 10);
        awaitSerials(backup, numbers(1, 10));
        backup.stop();
        control(member, "understudy/demote");
        for (int next = 2; next <= epoch; next++) {
            control(member, "understudy/promote", "--force");
            control(member, "understudy/demote");
        }
        return member;
    }

    /** A running server with serials 101 to 110, which trusts its partner because it connects to it. */
    private Member unrelatedPartner(String name, Member partner) throws IOException {
        Member member = stage.member(Product.OURS, name);
        member.start(List.of("--server-name=" + name));
        write(member, 101, 110);
        member.stop();
        member.start(List.of("--server-name=" + name, "--active", "--sync-from=" + partner.remote()));
        awaitTrouble(member, "unrelated history");
        return member;
    }

    private static void follow(Member member, Member source) {
        control(member, "ovsdb-server/set-active-ovsdb-server", source.remote());
        control(member, "ovsdb-server/connect-active-ovsdb-server");
    }

    private static void awaitDialled(Member member, Member source) {
        awaitTrouble(member, source.remote() + " cannot be followed");
    }

    @Test
    void aDemotedServerIsReplacedOnlyAfterItHasASource() throws IOException {
        Member one = demoted("a", 1);
        Member other = unrelatedPartner("b", one);
        assertReplaceIsRefused(one, "no source to copy from");
        follow(one, other);
        awaitDialled(one, other);
        assertEquals(numbers(1, 10), serials(one), "the refused command must not take effect later");
        control(one, "understudy/rejoin", "--replace");
        awaitSerials(one, numbers(101, 110));
    }

    @Test
    void anUnrelatedCopyWithALaterEpochIsReplacedWithoutDeposingItsSource() throws IOException {
        Member one = demoted("a", 2);
        Member other = unrelatedPartner("b", one);
        follow(one, other);
        awaitDialled(one, other);
        assertReplaceIsRefused(one, "move its DATABASE.understudy file away");
        write(other, 111, 120);
        one.stop();
        Files.delete(Path.of(one.database() + ".understudy"));
        one.start(List.of("--server-name=a", "--sync-from=" + other.remote()));
        awaitSerials(one, numbers(101, 120));
        assertEquals(1, files(one, ".replaced-").size());
    }

    @Test
    void aReplacementCountsAPromotionOfItsSourceSinceTheyConnected() throws IOException {
        Member one = demoted("a", 2);
        Member other = demoted("b", 1);
        follow(one, other);
        awaitDialled(one, other);
        control(other, "understudy/promote", "--force");
        write(other, 11, 20);
        Waiting.until("the copy is replaced", () -> one.control("understudy/rejoin", "--replace").contains("following b"));
        awaitSerials(one, numbers(1, 20));
    }

    @Test
    void aReplacementThatWaitsForItsSourceDoesNotDeposeIt() throws IOException {
        Member one = demoted("a", 2);
        Member other = unrelatedPartner("b", one);
        other.stop();
        follow(one, other);
        assertReplaceIsRefused(one, "the request is withdrawn");
        other.start(List.of("--server-name=b", "--active", "--sync-from=" + one.remote()));
        awaitDialled(one, other);
        assertReplaceIsRefused(one, "move its DATABASE.understudy file away");
        write(other, 111, 120);
        assertEquals(numbers(1, 10), serials(one));

        // The operator keeps this copy after all.
        control(one, "understudy/promote", "--force");
        write(one, 11, 20);
        Waiting.until("the other copy is replaced", () -> other.control("understudy/rejoin", "--replace", "Ledger").contains("following a"));
        awaitSerials(other, numbers(1, 20));
    }

    @Test
    @EmbeddedServers(false)
    void anInterruptedReplacementDoesNotContinueFromAnotherServerOrLater() throws IOException {
        Member active = stage.member(Product.OURS, "a");
        Member backup = stage.member(Product.OURS, "b");
        Member stranger = stage.member(Product.OURS, "c");
        active.start(List.of("--server-name=a"));
        stranger.start(List.of("--server-name=c"));
        backup.start(List.of("--server-name=b", "--sync-from=" + active.remote()));
        write(active, 1, 10);
        write(stranger, 101, 110);
        awaitSerials(backup, numbers(1, 10));
        active.pause();
        assertReplaceIsRefused(backup, "; run: understudy status");
        follow(backup, stranger);
        awaitDialled(backup, stranger);
        assertEquals(numbers(1, 10), serials(backup));

        active.resume();
        follow(backup, active);
        write(active, 11, 20);
        awaitSerials(backup, numbers(1, 20));
        assertEquals(List.of(), files(backup, ".replaced-"));
    }

    @Test
    void aFormerActiveServerIsReplacedOverItsPartnersConnection() throws IOException {
        Member one = stage.member(Product.OURS, "a");
        Member other = stage.member(Product.OURS, "b");
        one.start(List.of());
        other.start(List.of("--sync-from=" + one.remote()));
        write(one, 1, 10);
        for (Member member : List.of(other, one)) {
            Waiting.until(PairStage.LIMIT, () -> control(member, "understudy/status", "--check").startsWith("ok"), member::toString);
        }
        control(one, "understudy/switchover");
        control(one, "understudy/rejoin", "--replace");
        write(other, 11, 20);
        awaitSerials(one, numbers(1, 20));
    }

    @Test
    void aBackupThatExcludesTablesIsNotReplaced() throws IOException {
        Member active = stage.member(Product.OURS, "a");
        Member partial = stage.member(Product.OURS, "b");
        active.start(List.of());
        partial.start(List.of("--sync-from=" + active.remote(), "--sync-exclude-tables=Ledger:Entry"));
        assertReplaceIsRefused(partial, "excludes tables");
    }

    @Test
    void aBackupOfOpenVswitchCanBePromotedAfterARefusedReplacement() throws IOException {
        Member source = stage.member(Product.PEER, "a");
        Member mirror = stage.member(Product.OURS, "b");
        source.start(List.of());
        mirror.start(List.of("--sync-from=" + source.remote()));
        write(source, 1, 10);
        awaitSerials(mirror, numbers(1, 10));
        assertReplaceIsRefused(mirror, "row by row");
        control(mirror, "ovsdb-server/disconnect-active-ovsdb-server");
        write(mirror, 11, 20);
        assertEquals(numbers(1, 20), serials(mirror));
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
        awaitWritable(one);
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
        awaitTrouble(active, "does not accept this server's secret");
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
