package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Debian package's script for a purge, with its paths moved below a temporary directory. */
class PurgeTest {
    @Test
    void aMountPointIsEmptiedAndTheRestIsRemoved(@TempDir Path root) throws IOException {
        String script = Files.readString(Repository.ROOT.resolve("deb/control/postrm")).replaceAll(" /(?=var/|etc/|run/)", " " + root + "/");
        Files.writeString(root.resolve("postrm"), script);
        String left = Program.of("unshare", "--map-root-user", "--mount", "sh", "-ec", """
                mkdir -p var/lib/understudy var/log/understudy etc/tmpfiles.d
                mount -t tmpfs none var/lib/understudy
                mkdir var/lib/understudy/nb.db.archive
                touch var/lib/understudy/nb.db var/lib/understudy/nb.db.archive/1 etc/tmpfiles.d/understudy-nb.conf
                sh postrm purge
                find . -path '*understudy*'
                """).in(root).output();
        assertEquals("./var/lib/understudy\n", left);
    }
}
