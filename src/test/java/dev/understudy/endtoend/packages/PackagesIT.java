package dev.understudy.endtoend.packages;

import dev.understudy.support.pair.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each script of {@code src/test/packages} succeeds on a machine of its own, which has the packages that were just built. */
class PackagesIT {
    @TempDir
    static Path packages;

    @BeforeAll
    static void collectThePackages() throws Exception {
        BuiltPackages.copyTo(packages);
        // The release check builds these for the release-*.sh scripts.
        Shell.run("cp", "-r", "target/release", "appliance/package/checksums", packages.toString());
        Files.copy(Path.of("target/release-552e7d89/understudy.deb"), Files.createDirectory(packages.resolve("earlier")).resolve("understudy.deb"));
    }

    static List<Path> scripts() throws Exception {
        try (Stream<Path> scripts = Files.list(BuiltPackages.SCRIPTS)) {
            return scripts.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void succeeds(Path script) {
        BuiltPackages.run(script, packages);
    }
}
