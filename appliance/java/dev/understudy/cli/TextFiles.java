package dev.understudy.cli;

import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Small text files of the appliance. A failure is a {@link FatalException} that names the file. */
public final class TextFiles {
    private TextFiles() {}

    /** The lines of a file; none if it does not exist. */
    public static List<String> read(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    /** Creates or overwrites a file. */
    public static void write(Path file, List<String> lines) {
        write(file, lines, StandardOpenOption.TRUNCATE_EXISTING);
    }

    public static void append(Path file, List<String> lines) {
        write(file, lines, StandardOpenOption.APPEND);
    }

    private static void write(Path file, List<String> lines, OpenOption mode) {
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, lines, StandardOpenOption.CREATE, mode);
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    public static void delete(Path... files) {
        for (Path file : files) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw failure(file, e);
            }
        }
    }

    private static FatalException failure(Path file, IOException e) {
        return new FatalException(file + ": " + IoErrors.reason(e), e);
    }
}
