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

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.LoopbackHost;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Scripts that take a database for one file copy, move and replace only that, and change the mode of everything beside it. */
@Tag("long")
@EmbeddedServers
class PairFilesTest {
    /** In a user namespace of its own, root is bound by file modes like any other owner. For the tests that start processes. */
    private static final List<String> UNPRIVILEGED = List.of("unshare", "--user");

    @TempDir
    Path directory;

    private PairStage stage;
    private Member a;
    private Member b;

    @BeforeEach
    void prepare(TestInfo test) {
        List<String> prefix = test.getTestMethod().orElseThrow().isAnnotationPresent(EmbeddedServers.class) ? UNPRIVILEGED : List.of();
        stage = new PairStage(directory);
        a = stage.member(Product.OURS, new LoopbackHost(directory, "a", prefix));
        b = stage.member(Product.OURS, new LoopbackHost(directory, "b", prefix));
    }

    @AfterEach
    void end() {
        stage.close();
    }

    private void startWithTenWrites() {
        a.start(List.of("--server-name=a", "--active", "--sync-from=" + b.remote()));
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote()));
        awaitStatus(a, "1 backup in sync");
        write(a, 1, 10);
    }

    private static void awaitStatus(Member member, String text) {
        Waiting.until(PairStage.LIMIT, () -> control(member, "understudy/status").contains(text), () -> control(member, "understudy/status") + member);
    }

    private static void awaitLog(Member member, String text) {
        Waiting.until(PairStage.LIMIT, () -> member.logText().contains(text), () -> "not in the log: " + text + "\n" + member);
    }

    private static void assertDoesNotStart(Member member, String text) {
        // A voter's server answers for a moment before it opens its directory.
        String said = assertThrows(Trouble.class, () -> {
            member.start();
            Waiting.until(PairStage.LIMIT, () -> !member.isRunning(), () -> "it still runs");
            throw new Trouble(member.toString());
        }).getMessage();
        assertTrue(said.contains(text), said);
    }

    private static void chmodEverything(Member member) {
        // The server may rename a temporary file meanwhile.
        Program.of("sh", "-c", "for file in *; do case $file in *.tmp) ;; *) chmod 600 $file || exit ;; esac; done").in(member.host().disk()).output();
    }

    /** Writes ten more rows, and puts a file from before that in the place of the active server's. */
    private void restore(Path old) throws IOException {
        restore(old, () -> { });
    }

    private void restore(Path old, Runnable beforeStart) throws IOException {
        write(a, 11, 20);
        awaitSerials(b, numbers(1, 20));
        awaitStatus(a, "1 backup in sync");
        a.stop();
        Files.copy(old, a.database(), StandardCopyOption.REPLACE_EXISTING);
        beforeStart.run();
        a.start();
        awaitLog(a, "stays a backup although it is configured as active");
        assertFalse(Contents.LEDGER.isWritable(a));
        assertEquals(numbers(1, 20), serials(b));
    }

    @Test
    void aRestoredBackupCountsOnlyWhenItIsForced() throws IOException {
        startWithTenWrites();
        restore(Files.writeString(directory.resolve("backup"), Program.of(ServerKind.PEER.client(), "backup", a.remote()).output()));
        assertThrows(IOException.class, () -> a.control("understudy/promote"));
        a.control("understudy/promote", "--force");
        awaitSerials(b, numbers(1, 10));
        assertEquals(1, files(b, ".replaced-").size());
    }

    @Test
    void anOlderCompactedCopyGivesWayToThePartner() throws IOException {
        startWithTenWrites();
        Path old = Files.copy(a.database(), directory.resolve("old.db"));
        Program.of(ServerKind.PEER.tool(), "compact", old.toString()).output();
        restore(old);
        b.control("understudy/promote", "--force");
        awaitSerials(a, numbers(1, 20));
        assertEquals(numbers(1, 20), serials(b));
    }

    @Test
    void anOlderCopyThatIsCompactedAfterTheShutdownDoesNotPassAsCurrent() throws IOException {
        startWithTenWrites();
        restore(Files.copy(a.database(), directory.resolve("old.db")), () -> Program.of(ServerKind.PEER.tool(), "compact", a.database().toString()).output());
    }

    /** ovn-ctl gives no source to a server that was active last, so only the remembered address joins the two. */
    @Test
    void aPartnerThatWasFoundAtItsRememberedAddressIsDialledAgain() throws IOException {
        a.start(List.of("--server-name=a"));
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote()));
        awaitStatus(a, "1 backup in sync");
        Path facts = b.database().resolveSibling(b.database().getFileName() + ".understudy");
        Waiting.until("b remembers a's address", () -> Files.readString(facts).contains(a.remote()));
        a.control("understudy/switchover");
        awaitStatus(b, "1 backup in sync");
        b.stop();
        b.start(List.of("--server-name=b"));
        awaitStatus(b, "1 backup in sync");
        a.stop();
        Waiting.pause(6_000); // Longer than the search for a partner.
        a.start();
        write(b, 1, 1);
        awaitSerials(a, numbers(1, 1));
    }

    @Test
    @EmbeddedServers(false)
    void anotherDatabaseIsRefusedAndLeftAsItIs() throws IOException {
        startWithTenWrites();
        a.stop();
        Path own = Files.move(a.database(), directory.resolve("own.db"));
        Program.of(ServerKind.PEER.tool(), "create", a.database().toString(), DatabaseFile.NORTHBOUND.toString()).output();
        Program.of(ServerKind.PEER.tool(), "compact", a.database().toString()).output();
        String other = Files.readString(a.database());
        assertDoesNotStart(a, "holds the database OVN_Northbound, but " + a.database() + ".understudy belongs to Ledger");
        assertEquals(other, Files.readString(a.database()));
        Files.move(own, a.database(), StandardCopyOption.REPLACE_EXISTING);
        a.start();
        write(a, 11, 11);
        awaitSerials(b, numbers(1, 11));
    }

    @Test
    void aFormerActiveServerWhoseFileWasMovedAloneStaysABackup() throws IOException {
        startWithTenWrites();
        a.control("understudy/switchover");
        awaitStatus(b, "1 backup in sync");
        a.stop();
        write(b, 11, 20);
        b.stop();
        Files.move(Path.of(a.database() + ".understudy"), directory.resolve("left-behind"));
        a.start();
        awaitLog(a, "stays a backup although it is configured as active: b was promoted");
        assertFalse(Contents.LEDGER.isWritable(a));
        assertThrows(IOException.class, () -> a.control("understudy/promote"));
        b.start();
        awaitSerials(a, numbers(1, 20));
    }

    @Test
    void aCopyOfTheFileAloneIsAStandaloneDatabase() throws IOException {
        startWithTenWrites();
        Member copy = stage.member(Product.OURS, "copy");
        Files.copy(b.database(), copy.database(), StandardCopyOption.REPLACE_EXISTING);
        copy.start(List.of());
        write(copy, 11, 11);
        assertEquals(numbers(1, 11), serials(copy));
        assertEquals("database Ledger: ok, standalone\n", control(copy, "understudy/status"));
    }

    @Test
    @EmbeddedServers(false)
    void aFileThatEndsWithinItsSnapshotIsRepairedOnlyFromAPartner() throws IOException {
        startWithTenWrites();
        b.stop();
        Program.of(ServerKind.OURS.tool(), "compact", b.database().toString()).output();
        String whole = Files.readString(b.database());
        String partial = whole.substring(0, whole.length() - 20);
        Member alone = stage.member(Product.OURS, "alone");
        Files.writeString(alone.database(), partial);
        String refusal = assertThrows(Trouble.class, () -> alone.start(List.of())).getMessage();
        assertTrue(refusal.contains("the file is incomplete"), refusal);
        assertEquals(partial, Files.readString(alone.database()));

        Files.writeString(b.database(), partial);
        b.start();
        awaitSerials(b, numbers(1, 10));
        assertEquals(List.of(partial), files(b, ".damaged-").stream().map(PairStage::textOf).toList());
    }

    @Test
    @EmbeddedServers(false)
    void anUnreadableMemoryIsNotTakenForDamage() throws IOException {
        startWithTenWrites();
        b.stop();
        Program.of("chmod", "0", b.database() + ".understudy").output();
        assertDoesNotStart(b, ".understudy: read error (Permission denied)");
        assertEquals(List.of(), files(b, ".damaged-"));
        chmodEverything(b);
        b.start();
        write(a, 11, 11);
        awaitSerials(b, numbers(1, 11));
    }

    @Test
    @EmbeddedServers(false)
    void votersKeepTheirDirectoriesWhenEverythingGetsMode600() throws IOException {
        try (VotingPair pair = new VotingPair(Contents.LEDGER, List.of(a, b), new LoopbackHost(directory, "w"), List.of())) {
            pair.start();
            pair.awaitSettled();
            write(pair, 1, 10);
            chmodEverything(a);
            chmodEverything(b);
            pair.awaitInSync();
            Member active = pair.active();
            Member backup = pair.backup();
            active.kill();
            pair.takeOver();
            pair.awaitWritable();
            Path votes = active.host().disk().resolve(active.name() + ".vote");
            Program.of("chown", "-R", "65534", votes.toString()).output();
            assertDoesNotStart(active, votes + ": Permission denied");
            Program.of("chown", "-R", "--reference=" + active.database(), votes.toString()).output();
            Program.of("chmod", "-R", "600", votes.toString()).output();
            active.start();
            write(pair, 11, 20);
            awaitSerials(active, numbers(1, 20));
            awaitStatus(active, "Ledger: ok");
            awaitStatus(backup, "Ledger: ok");
            assertFalse(active.logText().contains("joining them as a new voter"), active::toString);
        }
    }
}
