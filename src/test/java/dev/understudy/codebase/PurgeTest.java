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
    void dataStaysAndIsNamedAndTheRestIsRemoved(@TempDir Path root) throws IOException {
        String script = Files.readString(Repository.ROOT.resolve("deb/control/postrm")).replaceAll(" /(?=var/|etc/|run/)", " " + root + "/");
        Files.writeString(root.resolve("postrm"), script);
        String left = Program.of("unshare", "--map-root-user", "--mount", "sh", "-ec", """
                mkdir -p var/lib/understudy/nb.db.archive var/log/understudy var/backups/understudy/nb etc/tmpfiles.d etc/understudy/rclone
                mount -t tmpfs none var/log/understudy
                touch var/lib/understudy/nb.db var/lib/understudy/nb.db.archive/1 var/backups/understudy/nb/1 var/log/understudy/nb.log
                touch etc/understudy/nb.conf etc/understudy/rclone/rclone.conf etc/tmpfiles.d/understudy-nb.conf
                sh postrm purge | sed "s,;.*,,; s,$PWD,,"
                find etc var -type f | sort
                """).in(root).output();
        assertEquals("""
                understudy: kept the databases and their archives in /var/lib/understudy
                understudy: kept the backups in /var/backups/understudy
                understudy: kept the passwords of the backups in /etc/understudy/rclone
                etc/understudy/rclone/rclone.conf
                var/backups/understudy/nb/1
                var/lib/understudy/nb.db
                var/lib/understudy/nb.db.archive/1
                """, left);
    }
}
