package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code deb/copyright} names the authors and the licence of every library in the packages. */
class CopyrightTest {
    private static final String FILES = "Files: usr/lib/understudy/";

    @Test
    void everyLibraryIsCovered() throws IOException {
        List<PathMatcher> covered = Files.readAllLines(Path.of("deb/copyright")).stream().filter(line -> line.startsWith(FILES))
                .flatMap(line -> Stream.of(line.split(" ")).skip(1)).map(glob -> FileSystems.getDefault().getPathMatcher("glob:" + glob)).toList();
        Path build = Path.of("target");
        try (Stream<Path> files = Files.walk(build.resolve("lib"))) {
            List<Path> shipped = files.filter(Files::isRegularFile).map(file -> Path.of("usr/lib/understudy").resolve(build.relativize(file))).toList();
            assertFalse(shipped.isEmpty());
            assertEquals(List.of(), shipped.stream().filter(file -> covered.stream().noneMatch(glob -> glob.matches(file))).toList());
        }
    }
}
