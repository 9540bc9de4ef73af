package dev.understudy.endtoend.packages;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The installed Debian package serves OVN under systemd. This is the part of {@link PackagesIT} that CI runs. */
@Tag("long")
class InstalledOvnTest {
    @Test
    void ovnBindsPortsThroughARestartAndAKill(@TempDir Path packages) throws IOException {
        BuiltPackages.copyTo(packages);
        BuiltPackages.run(BuiltPackages.SCRIPTS.resolve("ovn.sh"), packages);
    }
}
