package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.files;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that come back under their names with an empty disk or an older copy, while they are counted as in sync. */
@Tag("long")
@EmbeddedServers
class LostDiskTest {
    private static final String BOTH_IN_SYNC = "\"in_sync\":[\"a\",\"b\"]";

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

    private static void awaitLog(Member member, String text) {
        Waiting.until(PairStage.LIMIT, () -> member.logText().contains(text), () -> "not in the log: " + text + "\n" + member);
    }

    /** With sync-strict a backup stays in sync while it is away, and the voters would promote it when the active server dies too. */
    @Test
    @EmbeddedServers(false)
    void anEmptyServerIsNotPromotedThoughTheVotersCountItInSync() throws IOException {
        VotingPair pair = stage.votingPair("--commit-policy=sync-strict");
        write(pair, 1, 20);
        Member active = pair.active();
        Member backup = pair.backup();
        backup.kill();
        active.kill();
        for (Path file : files(backup, "ledger.db")) {
            Files.delete(file);
        }
        Contents.create(backup);
        backup.start();
        awaitLog(backup, "not promoted: this server has lost records");
        assertFalse(Contents.LEDGER.isWritable(backup));
        active.start();
        pair.awaitReady();
        assertEquals(numbers(1, 20), serials(active));
        awaitSerials(backup, numbers(1, 20));
        active.kill();
        awaitLog(backup, "active in epoch");
        assertEquals(numbers(1, 20), serials(backup));
    }

    /** Its options say that it is to be active, as they did when the pair was new. */
    @Test
    void anEmptyServerThatIsToBeActiveLeavesItToItsPartnerWhichHasEverything() throws IOException {
        Member a = stage.member(Product.OURS, "a");
        Member b = stage.member(Product.OURS, "b");
        List<String> options = List.of("--server-name=a", "--active", "--sync-from=" + b.remote());
        a.start(options);
        write(a, 1, 1);
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote()));
        write(a, 2, 20);
        awaitSerials(b, numbers(1, 20));
        awaitMemory(b, BOTH_IN_SYNC);
        a.kill();
        for (Path file : files(a, "ledger.db")) {
            Files.delete(file);
        }
        Contents.create(a);
        a.start(options);
        assertFalse(Contents.LEDGER.isWritable(a), a::toString);
        awaitLog(a, "if no server is active, promote b");
        b.control("understudy/promote", "--force", "Ledger");
        write(b, 21, 30);
        awaitSerials(a, numbers(1, 30));
        assertEquals(List.of(), files(a, ".discarded-"));
        assertEquals(List.of(), files(b, ".discarded-"));
    }

    private static String textOf(Member member, String ending) {
        try {
            return Files.readString(files(member, ending).getFirst());
        } catch (IOException beingReplaced) {
            return "";
        }
    }

    /** Neither is told where the other is: one never was, the other remembers it, or would go on without what it has acknowledged since. */
    @Test
    void anActiveServerThatIsRestoredWithItsMemoryAsksWhereItFoundItsPartner() throws IOException {
        Member a = stage.member(Product.OURS, "a");
        Member b = stage.member(Product.OURS, "b");
        startWithTenWrites(a, b);
        awaitMemory(b, a.remote());
        awaitMemory(b, BOTH_IN_SYNC);
        b.control("understudy/promote", "Ledger");
        write(b, 11, 20);
        awaitSerials(a, numbers(1, 20));
        b.stop();
        Path old = Files.createDirectory(directory.resolve("old"));
        copy(files(b, "ledger.db"), old);
        b.start(List.of("--server-name=b"));
        Waiting.until(PairStage.LIMIT, () -> Contents.LEDGER.isWritable(b), b::toString);
        write(b, 21, 30);
        awaitSerials(a, numbers(1, 30));
        awaitBackupInSync(b);
        awaitMemory(a, BOTH_IN_SYNC);
        b.stop();
        try (Stream<Path> files = Files.list(old)) {
            copy(files.toList(), b.database().getParent());
        }
        b.start(List.of("--server-name=b"));
        awaitLog(b, "as if an older copy was restored; promote the server that has them");
        a.control("understudy/promote", "--force", "Ledger");
        awaitSerials(b, numbers(1, 30));
    }

    private static void startWithTenWrites(Member a, Member b) {
        a.start(List.of("--server-name=a"));
        b.start(List.of("--server-name=b", "--sync-from=" + a.remote()));
        write(a, 1, 10);
        awaitSerials(b, numbers(1, 10));
        awaitBackupInSync(a);
    }

    private static void awaitMemory(Member member, String text) {
        Waiting.until(PairStage.LIMIT, () -> textOf(member, ".understudy").contains(text), member::toString);
    }

    private static void awaitBackupInSync(Member active) {
        Waiting.until(PairStage.LIMIT, () -> PairStage.control(active, "understudy/status", "Ledger").contains("1 backup in sync"), active::toString);
    }

    private static void copy(List<Path> files, Path directory) throws IOException {
        for (Path file : files) {
            Files.copy(file, directory.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Whoever restores an old file on the active server has to say that it is to count; what is newer is put aside elsewhere, not lost. */
    @Test
    void anOlderFileCountsOnlyWhenAPersonSaysSo() throws IOException {
        ManualPair pair = stage.pair(Product.OURS);
        Member active = pair.active();
        Member backup = pair.backup();
        write(active, 1, 10);
        Path old = directory.resolve("old.db");
        Files.copy(active.database(), old);
        write(active, 11, 20);
        awaitSerials(backup, numbers(1, 20));
        active.stop();
        Files.copy(old, active.database(), StandardCopyOption.REPLACE_EXISTING);
        active.start();
        awaitLog(active, "it is an older copy or a different database");
        awaitLog(active, "stays a backup although it is configured as active");
        assertFalse(Contents.LEDGER.isWritable(active));
        assertEquals(numbers(1, 20), serials(backup));
        assertThrows(IOException.class, () -> active.control("understudy/promote", "Ledger"));
        active.control("understudy/promote", "--force", "Ledger");
        awaitSerials(backup, numbers(1, 10));
        Waiting.until(PairStage.LIMIT, () -> files(backup, ".discarded-").size() == 1, backup::toString);
        assertEquals(List.of(), files(active, ".discarded-"));
    }
}
