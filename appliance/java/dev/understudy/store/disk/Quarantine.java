package dev.understudy.store.disk;

import dev.understudy.base.vlog.EventLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Keeps damaged files and directories under another name beside their place, for a person to inspect and remove. */
public final class Quarantine {
    private static final String MARK = ".damaged-";
    /** Part of the name, so that no crash can leave the file without it. */
    private static final String LOST = "-lost";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

    private Quarantine() {}

    /**
     * Renames a file or directory, durably.
     *
     * @param dateMs the time, in ms since 1970
     * @return its new name; null when it does not exist
     */
    public static Path keep(Path damaged, long dateMs) throws IOException {
        return keep(damaged, dateMs, false);
    }

    /** @param isLost whether it holds committed entries that the other servers lack */
    public static Path keep(Path damaged, long dateMs, boolean isLost) throws IOException {
        if (!Files.exists(damaged)) {
            return null;
        }
        Path kept = damaged.resolveSibling(damaged.getFileName() + MARK + TIME.format(Instant.ofEpochMilli(dateMs)) + (isLost ? LOST : ""));
        Disk disk = new LocalDisk();
        disk.rename(damaged, kept);
        disk.syncDirectory(FilePaths.directory(damaged));
        return kept;
    }

    /** Whether a quarantined file may hold acknowledged writes that exist nowhere else. */
    public static boolean isLost(Path kept) {
        return kept.toString().endsWith(LOST);
    }

    /** The quarantined files in a directory whose names begin with a prefix, sorted. Empty when the directory cannot be read. */
    public static List<Path> list(Path directory, String prefix) {
        String[] names = directory.toFile().list((parent, name) -> name.startsWith(prefix) && name.contains(MARK));
        return names == null ? List.of() : Stream.of(names).sorted().map(directory::resolve).toList();
    }

    /**
     * Logs a repair.
     *
     * @param kept where the damaged files are now; null when they were missing
     * @param action what the server does about the damage
     */
    public static void report(String database, String damage, Path kept, String action) {
        LoggerFactory.getLogger("storage").warn("{}: repairing itself: {}; {}{}", database, damage, action,
                kept == null ? "" : "; the damaged data is kept in " + kept);
        EventLog.tell("repair", "database", database, "kept", kept == null ? "" : kept.toString());
    }
}
