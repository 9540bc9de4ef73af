package dev.understudy.store.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class FilePathsTest {
    @Test
    void aShellReadsAPathAsOneWord() {
        for (String path : List.of("/my data/a.db", "/it's", "/a*", "/$HOME;b", "~", "/a\nb")) {
            assertEquals("[" + path + "]", Program.of("bash", "-c", "printf '[%s]' " + FilePaths.shellWord(Path.of(path))).output());
        }
    }

    @Test
    void anOrdinaryPathGetsNoQuotes() {
        String path = "/var/lib/understudy/ovn_nb.db.damaged-20200101T000000.000Z";
        assertEquals(path, FilePaths.shellWord(Path.of(path)));
    }
}
