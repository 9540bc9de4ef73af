package dev.understudy.endtoend.drill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short part of what {@code make drill} does: what operators do most. Needs root. */
@Tag("long")
class DrillTest {
    @TempDir
    Path directory;

    @Test
    void aPairFromThePackageKeepsEveryWriteThroughRestartsAndDemotions() throws IOException {
        List<Act> acts = List.of(Act.BEGIN_IN_VERSIONS, Act.RESTART_BACKUP, Act.DEMOTE, Act.LEAVE_DEMOTED, Act.STOP_LAST, Act.START_BOTH);
        assertTrue(Drill.play(directory, new Installed(), acts, System.out) > 0);
    }
}
