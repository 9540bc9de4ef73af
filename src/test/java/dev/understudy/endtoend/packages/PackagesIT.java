package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each script of {@code src/test/packages} succeeds on a machine of its own, which has the packages that were just built. */
class PackagesIT {
    private static final Path ROOT = Path.of("").toAbsolutePath();

    @TempDir
    static Path packages;

    @BeforeAll
    static void collectThePackages() throws Exception {
        collectPackages(packages);
    }

    /** Puts there what machines of their own have as /packages. */
    static void collectPackages(Path packages) throws Exception {
        Files.setPosixFilePermissions(packages, PosixFilePermissions.fromString("rwxr-xr-x")); // Other users read them, too.
        try (Stream<Path> built = Files.list(ROOT.resolve("target"))) {
            for (Path file : built.filter(file -> file.toString().matches(".*\\.(deb|rpm)")).toList()) {
                Files.copy(file, packages.resolve(file.getFileName()));
            }
        }
        for (String file : List.of("appliance/resources/dev/understudy/sample/theatre.ovsschema", "rpm/rpmlint.toml")) {
            Files.copy(ROOT.resolve(file), packages.resolve(Path.of(file).getFileName()));
        }
    }

    static List<Path> scripts() throws Exception {
        try (Stream<Path> scripts = Files.list(ROOT.resolve("src/test/packages"))) {
            return scripts.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void succeeds(Path script) throws Exception {
        Path output = packages.resolveSibling(script.getFileName() + ".output");
        Process process = new ProcessBuilder("src/test/bin/own-machine", script.toString(), packages.toString()).redirectErrorStream(true)
                .redirectOutput(output.toFile()).start();
        assertEquals(0, process.waitFor(), () -> read(output));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (java.io.IOException e) {
            return e.toString();
        }
    }
}
