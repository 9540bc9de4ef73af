package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DamagedFileException;
import java.io.IOException;
import java.nio.file.Path;

/** Where a member keeps its state: {@link FileStorage} for a database, {@link DirectoryStorage} for a voter. */
interface MemberStorage {
    /** What the log held when it was opened. {@link MemberLog} takes it over. */
    LogOutline outline();

    LogStore log();

    Votes votes();

    Snapshots snapshots();

    /** Where Ratis has files of its own. It exists at least until {@link #started}. */
    Path ratisDirectory();

    /** Ratis has started, or has failed to. */
    void started();

    /** False while the storage may be an old copy, which lacks votes or entries that the member has promised. See {@link UnprovenVotes}. */
    boolean isProven();

    /** The log holds all that the member may have promised. Waits for the disk. */
    void saveProven();

    /** Whether the storage is still where its name says. Waits for the disk. */
    boolean isInPlace();

    /**
     * Checks a member's state, and mends what a power cut has left.
     *
     * @throws DamagedFileException when something is missing or damaged
     */
    static MemberStorage open(MemberSettings settings, LogListener listener) throws IOException {
        return settings.file() == null ? new DirectoryStorage(settings) : new FileStorage(settings, listener);
    }
}
