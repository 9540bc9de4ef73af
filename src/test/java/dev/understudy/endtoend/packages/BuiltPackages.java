package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Program;
import dev.understudy.support.pair.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The packages that {@code make packages} left in {@code target}, and the scripts that test them. */
final class BuiltPackages {
    static final Path SCRIPTS = Path.of("src/test/packages").toAbsolutePath();
    /** The environment with which own-machine saves an installation from making its own class archives. */
    static final Map<String, String> SHARED_ARCHIVES = Map.of("ARCHIVES", Path.of("target/shared-archives").toAbsolutePath().toString());

    /** These scripts check the installation itself, so it must make its own class archives. */
    private static final Pattern INSTALLATION_TESTS = Pattern.compile("(debian|hosts|ovn|release-.*|rpm)\\.sh");
    /** Longer than own-machine's limit for a script, so that it can clean up and print the script's output. */
    private static final Duration MACHINE_LIMIT = Duration.ofMinutes(15);

    private BuiltPackages() {
    }

    /** Fills the directory that test machines see as /packages. */
    static void copyTo(Path directory) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x")); // Other users read them, too.
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            List<Path> packages = files.filter(file -> file.toString().matches(".*\\.(deb|rpm)")).toList();
            assertEquals(1, packages.stream().filter(file -> file.toString().endsWith(".deb")).count(),
                    "this test needs one target/*.deb: run 'make packages' first");
            for (Path file : packages) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
        for (Path file : List.of(Path.of("appliance/resources/dev/understudy/sample/theatre.ovsschema"), Path.of("rpm/rpmlint.toml"))) {
            Files.copy(file, directory.resolve(file.getFileName()));
        }
        Shell.run("cp", "-r", SCRIPTS.resolve("lib").toString(), directory.toString());
    }

    /** Runs a script on a fresh machine that sees the directory as /packages. If the script fails, the test fails with its output. */
    static void run(Path script, Path directory) {
        boolean testsInstallation = INSTALLATION_TESTS.matcher(script.getFileName().toString()).matches();
        Program.of(Path.of("src/test/bin/own-machine").toAbsolutePath().toString(), script.toString(), directory.toString())
                .environment("ARCHIVES", testsInstallation ? "" : SHARED_ARCHIVES.get("ARCHIVES")).limit(MACHINE_LIMIT).output();
    }
}
