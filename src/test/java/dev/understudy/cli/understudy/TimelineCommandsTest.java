package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The options of the commands that can read an archive without a server. */
class TimelineCommandsTest {
    @TempDir
    Path directory;

    private Program.Outcome run(String words) {
        return Program.of(Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString()).with(words.split(" ", -1)).in(directory).run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "verify", "restore --to=now --output=out.db"})
    void aTargetBesideAnArchiveOnlyAddsAWarning(String command) {
        Program.Outcome plain = run(command + " --archive=.");
        Program.Outcome targeted = run(command + " --archive=. -t " + directory.resolve("nb.ctl"));
        assertEquals("understudy: warning: -t has no effect with --archive, which reads the archive without contacting a server\n" + plain.err(),
                targeted.err());
        assertEquals(plain.out(), targeted.out());
        assertEquals(plain.status(), targeted.status());
    }
}
