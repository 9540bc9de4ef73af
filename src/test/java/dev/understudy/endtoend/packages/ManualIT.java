package dev.understudy.endtoend.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the pages of the manual have their readers type does what they say, on machines with systemd and the package that was just built. */
class ManualIT {
    @TempDir
    Path packages;

    static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("docs"))) {
            return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void doesWhatItSays(Path page) throws Exception {
        BuiltPackages.copyTo(packages);
        try (Readers readers = new Readers(packages, BuiltPackages.SHARED_ARCHIVES)) {
            readers.follow(Page.commands(page));
        }
    }
}
