package dev.understudy.store.storage;

import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files beside a database file that keep what another server did not have ({@link Truncation}) and what a copy took the place of ({@link
 * SnapshotInstallation}). People may want them back, so each stays for some time whatever happens, and the newest stay for good.
 *
 * <p>A file that may hold acknowledged writes that the active server lacks is marked as <em>lost</em>, and only a person removes it. The mark is part of the
 * name, so no crash can leave the file without it.
 */
public final class KeptFiles {
    /** For how long each file stays, however many there are. */
    static final int LEAST_AGE_DAYS = 7;
    /** How many stay that are older. */
    static final int FILES_LIMIT = 10;
    /** How long the files may be together, with one that is older. */
    static final long SIZE_LIMIT_BYTES = 1L << 30;

    /** How many names for a file are tried. */
    static final int NAMES_LIMIT = 1000;

    /** What the names of such files go on with after that of the database file. */
    private static final String DISCARDED = ".discarded-";
    private static final String REPLACED = ".replaced-";
    /** Ends the name of a file with lost writes, before any extension. */
    private static final String LOST = "-lost";
    private static final String EXTENSION = ".json";
    private static final DateTimeFormatter NAME_TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final Logger LOG = LoggerFactory.getLogger("storage");

    /** @param keptMs when it got its name, in ms since 1970 */
    private record Kept(Path path, long keptMs, long bytes) {}

    private KeptFiles() {}

    /**
     * A name for what the file of a database was before something else took its place.
     *
     * @param attempt 1 for the first, and so on while they are taken
     */
    static Path replaced(Path database, long dateMs, int attempt, boolean isLost) {
        return database.resolveSibling(database.getFileName() + REPLACED + NAME_TIME.format(Instant.ofEpochMilli(dateMs)) + ending(attempt, isLost));
    }

    /**
     * A name for records that were removed from the file of a database.
     *
     * @param records identifies them
     * @param attempt as in {@link #replaced}
     */
    static Path discarded(Path database, String records, int attempt, boolean isLost) {
        return database.resolveSibling(database.getFileName() + DISCARDED + records + ending(attempt, isLost) + EXTENSION);
    }

    private static String ending(int attempt, boolean isLost) {
        return (attempt == 1 ? "" : "-" + attempt) + (isLost ? LOST : "");
    }

    /** Whether a kept file may hold acknowledged writes that the active server lacks. */
    public static boolean isLost(Path kept) {
        return kept.toString().endsWith(isReplayable(kept) ? LOST + EXTENSION : LOST);
    }

    /** Whether a kept file is one for {@link DiscardedFile}, rather than a whole database. */
    public static boolean isReplayable(Path kept) {
        return kept.toString().endsWith(EXTENSION);
    }

    /** Makes a durable copy of a file as it is now, while it goes on being written to. */
    static Path copy(LogFile log, Disk disk, long dateMs) throws IOException {
        int attempt = 1;
        while (Files.exists(replaced(log.path(), dateMs, attempt, false)) && attempt < NAMES_LIMIT) {
            attempt++;
        }
        Path target = replaced(log.path(), dateMs, attempt, false);
        try (FileChannel out = disk.open(target, EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))) {
            LogFile.transfer(log.channel(), 0, log.length(), out, 0);
            out.force(true);
        } catch (FileAlreadyExistsException e) {
            throw e; // That file is an earlier copy.
        } catch (IOException e) {
            disk.delete(target);
            throw e;
        }
        disk.syncDirectory(FilePaths.directory(target));
        return target;
    }

    /**
     * Removes those that are old and too many, or too long, and logs each. What cannot be removed stays, and is tried again the next time.
     * Files with lost writes stay, and do not count towards the limits.
     *
     * @param dateMs the present time, in ms since 1970
     */
    static void tidy(Path database, Disk disk, long dateMs) {
        try {
            int files = 0;
            long bytes = 0;
            for (Kept kept : newestFirst(database)) {
                if (isLost(kept.path())) {
                    continue;
                }
                files++;
                bytes += kept.bytes();
                boolean isOld = dateMs - kept.keptMs() > TimeUnit.DAYS.toMillis(LEAST_AGE_DAYS);
                if (isOld && (files > FILES_LIMIT || bytes > SIZE_LIMIT_BYTES)) {
                    disk.delete(kept.path());
                    LOG.info("removed {}, a saved copy of discarded or replaced data: it is over {} days old, and such files exceed the limit of {}",
                            kept.path(), LEAST_AGE_DAYS, files > FILES_LIMIT ? FILES_LIMIT + " files" : (SIZE_LIMIT_BYTES >> 30) + " GiB");
                }
            }
        } catch (IOException e) {
            LOG.warn("{}: cannot remove the expired .discarded-* and .replaced-* files beside it: {}"
                    + "; check the disk and the directory's permissions", database, IoErrors.reason(e));
        }
    }

    /** The files of discarded records, and the replaced files with lost writes, oldest first; none when the directory cannot be read. */
    static List<Path> discarded(Path database) {
        try {
            return newestFirst(database).reversed().stream().map(Kept::path).filter(path -> isReplayable(path) || isLost(path)).toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static List<Kept> newestFirst(Path database) throws IOException {
        List<Kept> all = new ArrayList<>();
        String name = database.getFileName().toString();
        try (Stream<Path> files = Files.list(FilePaths.directory(database))) {
            for (Path path : (Iterable<Path>) files::iterator) {
                String other = path.getFileName().toString();
                if (other.startsWith(name + DISCARDED) || other.startsWith(name + REPLACED)) {
                    describe(path).ifPresent(all::add);
                }
            }
        }
        all.sort(Comparator.comparingLong(Kept::keptMs).reversed());
        return all;
    }

    /** Empty when the file has just been removed, which must not hide the others. */
    private static Optional<Kept> describe(Path path) throws IOException {
        try {
            // The time of the last write is that of the database that the file was.
            FileTime kept = (FileTime) Files.getAttribute(path, "unix:ctime");
            return Optional.of(new Kept(path, kept.toMillis(), Files.size(path)));
        } catch (NoSuchFileException removed) {
            return Optional.empty();
        }
    }
}
