package dev.understudy.store.storage;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.LogWriter;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a file keeps what is written to it. Any thread. */
final class FileHealth {
    private static final Logger LOG = LoggerFactory.getLogger("storage");

    private final String name;
    /** Held by whoever syncs, and by whoever is giving the file another identity. */
    private final ReentrantLock syncing = new ReentrantLock();
    /** Why what was written since the last success may be lost, and so why nothing is promised any more; or null. */
    private volatile OvsdbException syncFailure;
    /** The last write, if it failed; or null. */
    private final AtomicReference<FailedWrite> failedWrite = new AtomicReference<>();

    /** @param lackedBytes how much room it wanted when the disk had less; 0 when it did not fail for lack of room */
    private record FailedWrite(OvsdbException reason, long lackedBytes) {}

    /** @param name what errors call the file */
    FileHealth(String name) {
        this.name = name;
    }

    ReentrantLock syncing() {
        return syncing;
    }

    /** What is wrong now, or null. */
    OvsdbException failure() {
        OvsdbException lasting = syncFailure;
        FailedWrite failed = failedWrite.get();
        return lasting != null ? lasting : failed == null ? null : failed.reason();
    }

    /** Syncs the file that is in use when it is this caller's turn. */
    void sync(LogWriter log) {
        syncing.lock();
        try {
            if (syncFailure != null) {
                throw syncFailure;
            }
            log.file().sync();
        } catch (IOException e) {
            LOG.error("{}", syncFailed(e).getMessage());
            throw syncFailure;
        } finally {
            syncing.unlock();
        }
    }

    OvsdbException syncFailed(IOException e) {
        syncFailure = IoErrors.of(name + ": sync failed", e);
        return syncFailure;
    }

    /**
     * A write has failed.
     *
     * @param bytes how much it was to add
     * @param room how much the disk can take, in bytes
     */
    OvsdbException writeFailed(IOException e, long bytes, long room) {
        OvsdbException reason = IoErrors.of(name + ": write failed", e);
        failedWrite.set(new FailedWrite(reason, room < bytes ? bytes : 0));
        return reason;
    }

    void written() {
        failedWrite.set(null);
    }

    /** Finds out whether a disk that was full has room again, since there may be nobody who tries to write. */
    void look(long room) {
        FailedWrite failed = failedWrite.get();
        if (failed != null && failed.lackedBytes() > 0 && room >= failed.lackedBytes() && failedWrite.compareAndSet(failed, null)) {
            LOG.info("{}: the disk has free space again", name);
        }
    }

    /** Whether nothing is promised any more until the file has been written anew. */
    boolean needsRewriting() {
        return syncFailure != null;
    }

    /** Another file takes the place of this one. */
    void begin() {
        syncFailure = null;
    }
}
