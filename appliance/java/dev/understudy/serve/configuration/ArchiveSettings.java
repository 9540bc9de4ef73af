package dev.understudy.serve.configuration;

import dev.understudy.store.archive.ArchiveLimits;
import java.nio.file.Path;

/**
 * Where and for how long a server archives the transactions of its databases.
 *
 * @param directory holds a directory for each database, by its name; null for a directory beside each database's file
 */
public record ArchiveSettings(Path directory, ArchiveLimits limits, BackupSettings backup) {
    public static final String ENDING = ".archive";

    public ArchiveSettings(Path directory, ArchiveLimits limits) {
        this(directory, limits, BackupSettings.DEFAULT);
    }

    public Path directoryOf(String database, Path file) {
        return (directory == null ? file.resolveSibling(file.getFileName() + ENDING) : directory.resolve(database)).toAbsolutePath();
    }
}
