package dev.understudy.pair.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.support.Program;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A voter whose directory was restored from a backup undoes no decision. */
@Timeout(120)
@Tag("long")
class RestoredVoterTest {
    @TempDir
    Path directory;

    private static Register register(long version) {
        return new Register(version, Epoch.NONE.next(new ServerId("a")), new TreeSet<>(Set.of(new ServerId("a"))), null);
    }

    private static void awaitVersion(Trio trio, String voter, long version) {
        Waiting.until(voter + " has version " + version, () -> register(version).equals(trio.get(voter).status().registers().get("nb")));
    }

    /** Stops all voters. Only a has version 2, because b is restored to a copy from before it. */
    private void restoreB(Trio trio) throws Exception {
        trio.openAll();
        trio.propose("a", "nb", register(1));
        awaitVersion(trio, "b", 1);
        awaitVersion(trio, "c", 1);
        trio.close("c");
        trio.close("b");
        Program.of("cp", "-a", "b", "backup").in(directory).output();
        trio.open("b");
        trio.propose("a", "nb", register(2));
        trio.close("b");
        trio.close("a");
        Trio.wipe(directory.resolve("b"));
        Files.move(directory.resolve("backup"), directory.resolve("b"));
    }

    @Test
    void itWaitsForTheOnlyHolderOfADecisionAndVotesAgainOnceRefilled() throws Exception {
        try (Trio trio = new Trio(directory)) {
            restoreB(trio);
            trio.open("b");
            trio.open("c");
            Waiting.until("the election waits for a", () -> Stream.of("b", "c")
                    .anyMatch(voter -> String.valueOf(trio.get(voter).voter().member().obstacle()).contains("an election needs all voters")));
            trio.open("a");
            assertEquals(register(2), trio.read("c", "nb"));
            Path log = trio.settings("b").logDirectory();
            Waiting.until("b is proven", () -> Files.readString(log.resolve("birthmark")).equals(new LocalDisk().birthmark(log.resolve("synced"))));
            trio.close("a");
            trio.close("b");
            trio.open("b");
            assertEquals(register(2), trio.read("c", "nb"));
        }
    }

    @Test
    void aVoterWithoutALogCountsAsHavingAnswered() throws Exception {
        try (Trio trio = new Trio(directory)) {
            restoreB(trio);
            Trio.wipe(directory.resolve("c"));
            trio.openAll();
            assertEquals(register(2), trio.read("c", "nb"));
        }
    }
}
