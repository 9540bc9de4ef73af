package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.awaitSerials;
import static dev.understudy.endtoend.PairStage.control;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.LostWrites;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that has discarded acknowledged writes is degraded until a person removes their file, and is a full backup meanwhile. */
@Tag("long")
class LostWritesTest {
    /** More than a compaction keeps of the recent records. */
    private static final int LONG_TEXT_BYTES = 200_000;

    @TempDir
    Path directory;

    private static String status(Member member) {
        return control(member, "understudy/status", "--check");
    }

    private static void awaitStatus(Member member, String text) {
        Waiting.until(PairStage.LIMIT, () -> status(member).contains(text), () -> status(member) + member);
    }

    private static void assertNames(Member member, Path lost) {
        String status = status(member);
        assertTrue(status.startsWith("degraded") && status.contains("saved them in " + lost), status);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteThatAForcedPromotionLosesIsReported(boolean isFullCopy) throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            ManualPair pair = stage.pair(Product.OURS);
            Member old = pair.active();
            Member next = pair.backup();
            next.stop();
            write(old, 77, 77);
            old.stop();
            next.start();
            next.control("understudy/promote", "--force");
            write(next, 1, 1);
            if (isFullCopy) {
                Contents.LEDGER.transact(next, "{'op':'update','table':'Entry','where':[],'row':{'text':'" + "x".repeat(LONG_TEXT_BYTES) + "'}}");
                write(next, 2, 2);
                next.control("ovsdb-server/compact");
            }
            old.start(List.of("--sync-from=" + next.remote()));
            awaitStatus(next, "1 backup in sync");

            Path lost = LostWrites.in(old.database().getParent()).getFirst();
            assertNames(old, lost);
            assertEquals(isFullCopy, lost.toString().contains(".replaced-"));
            assertTrue(Program.of(ServerKind.OURS.tool(), "show-log", "-mm", lost.toString()).output().contains("serial=77"));
            old.kill();
            old.start();
            assertNames(old, lost);
            Files.delete(lost);
            awaitStatus(old, "Ledger: ok");
        }
    }

    @Test
    @Tag("release")
    void itsServerTakesOverInADrainAndInAFailover() throws IOException {
        try (PairStage stage = new PairStage(directory)) {
            VotingPair pair = stage.votingPair("--forward-writes", "--pair-model=clustered");
            for (Member member : List.of(pair.active(), pair.backup())) {
                Files.createFile(Path.of(member.database() + ".replaced-20260101T000000Z-lost"));
                awaitStatus(member, "WRITES_DISCARDED");
            }
            pair.awaitInSync();
            Member drained = pair.active();
            Member other = pair.backup();
            drained.control("understudy/drain");
            awaitStatus(other, "1 backup in sync");
            drained.control("understudy/drain", "--cancel");
            other.kill();
            write(pair, 1, 3);
            awaitSerials(drained, numbers(1, 3));
        }
    }
}
