package dev.understudy.pair.host;

/**
 * Decides when a copy that an I/O error has stopped goes on. An error of the database file ends when the file says so. Nothing reports the end of other errors,
 * such as a full copy that did not fit, so the copy tries again. It backs off exponentially, since each attempt may download the whole database. Thread-safe.
 */
final class CopyRecovery {
    static final int FIRST_RETRY_MS = 1_000;
    static final int RETRY_LIMIT_MS = 60_000;

    /** What is known of the database file. */
    enum FileState {
        SOUND,
        /** Its last write failed, and only another write can show whether the cause is gone. */
        DOUBTFUL,
        /** It waits for free space or for a rewrite. */
        UNWRITABLE
    }

    private boolean isStopped;
    private boolean isOfFile;
    private long retryAtMs;
    private volatile int delayMs = FIRST_RETRY_MS;

    synchronized boolean isPending() {
        return isStopped;
    }

    synchronized void failed(FileState file, long nowMs) {
        isOfFile = file != FileState.SOUND;
        if (!isStopped) {
            isStopped = true;
            retryAtMs = nowMs + delayMs;
            delayMs = Math.min(2 * delayMs, RETRY_LIMIT_MS);
        }
    }

    /** Records were written, which ends the back-off. */
    void succeeded() {
        delayMs = FIRST_RETRY_MS;
    }

    /** Whether the copy should go on now; true once for each stop. */
    synchronized boolean isDue(FileState file, long nowMs) {
        boolean isDue = isStopped && ((isOfFile && file == FileState.SOUND) || (file != FileState.UNWRITABLE && nowMs >= retryAtMs));
        isStopped &= !isDue;
        return isDue;
    }
}
