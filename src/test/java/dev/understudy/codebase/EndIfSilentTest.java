package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The gate's watchdog passes on a stage's output and status, and ends a stage that hangs. */
class EndIfSilentTest {
    private static Program.Outcome run(int limitSeconds, String script) {
        return Program.of(Repository.ROOT.resolve("src/test/bin/end-if-silent").toString(), Integer.toString(limitSeconds), "sh", "-c", script).run();
    }

    @Test
    void aCommandKeepsItsOutputAndStatus() {
        Program.Outcome outcome = run(600, "echo one; echo two >&2; printf three; exit 3");
        assertEquals("one\ntwo\nthree", outcome.out());
        assertEquals(3, outcome.status());
    }

    @Test
    void aSilentCommandIsShownAndKilledWithItsChildren() {
        Program.Outcome outcome = run(2, "setsid sleep 600 & echo $!; wait");
        assertEquals(1, outcome.status());
        assertTrue(outcome.out().contains("\\_ sleep 600") && outcome.out().contains("printed nothing for 2 s"), outcome::toString);
        Path child = Path.of("/proc", outcome.out().lines().findFirst().orElseThrow(), "cwd");
        Waiting.until("the child has ended", () -> !Files.exists(child));
    }
}
