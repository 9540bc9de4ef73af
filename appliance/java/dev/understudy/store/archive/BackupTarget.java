package dev.understudy.store.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.NavigableMap;

/** The storage of a backup. {@link ArchiveBackup} decides what goes there. */
interface BackupTarget {
    /** Starts an attempt. Returns the earlier backup, or at least its last segment; null if there is none. */
    Archive begin() throws IOException;

    /** Moves the earlier backup to a subdirectory, and returns where that is. */
    BackupPlace setAside(String name) throws IOException;

    /**
     * Whether it has a copy of a file of the archive.
     *
     * @param isVital whether the latest state depends on the file
     */
    boolean has(Path file, boolean isVital) throws IOException;

    /** Copies an intact file, at the latest in {@link #commit}. */
    void add(Path file) throws IOException;

    /** @param open the end of the backup; null if the archive has lost it */
    void commit(OpenSegment.Stored open) throws IOException;

    long copiedBytes();

    /** When each snapshot was copied, by number. */
    NavigableMap<Long, Instant> snapshots() throws IOException;

    /** Removes the files before a snapshot, unless later ones are damaged. Returns that damage. */
    Collection<String> prune(long firstKept, Archive source) throws IOException;
}
