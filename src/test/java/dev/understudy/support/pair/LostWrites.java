package dev.understudy.support.pair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files in which a server keeps acknowledged writes that a forced promotion has lost. It is degraded until they are gone. */
public final class LostWrites {
    private LostWrites() {
    }

    /** Those in a directory. */
    public static List<Path> in(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().matches(".*-lost(\\.json)?")).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for such a file in a directory, and removes it as an operator would after the review. */
    public static void accept(Path directory) {
        Waiting.until("a file with lost writes is in " + directory, () -> !in(directory).isEmpty());
        remove(directory);
    }

    /** Removes those in a directory, if there are any. */
    public static void remove(Path directory) {
        try {
            for (Path file : in(directory)) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
