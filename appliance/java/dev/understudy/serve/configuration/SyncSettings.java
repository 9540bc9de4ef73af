package dev.understudy.serve.configuration;

/**
 * How all databases in files follow another server, as far as that is said for all of them at once.
 *
 * @param source the remote of the other server that was named last, or null
 * @param followed the one that counts: as with the peer, a backup goes to another source only when it is told to connect, or begins anew
 * @param excludedTables tables that are not copied, as an operator gave them
 * @param probeIntervalMs how long the source may be silent before it is probed
 * @param backup whether the databases follow the source now
 * @param replica whether the copies here are only read from and never promoted
 * @param recorder whether they are replicas that follow by a relay's rules ({@code --follow})
 */
public record SyncSettings(String source, String followed, ExcludedTables excludedTables, int probeIntervalMs, boolean backup, boolean replica,
        boolean recorder) {
    /** The probe interval when nothing else is said. */
    public static final int PROBE_INTERVAL_MS = 60_000;
    /**
     * The longest wait between attempts to reach the source when nothing else is said. A server that comes back asks for two seconds whether another one was
     * promoted; that one must have found it by then.
     */
    public static final int MAX_BACKOFF_MS = 1_000;
    /** No other server is known. */
    public static final SyncSettings NONE = new SyncSettings(null, null, ExcludedTables.NONE, PROBE_INTERVAL_MS, false, false, false);

    /** The same with another source, which a backup follows from the next {@link #withBackup} on. */
    public SyncSettings withSource(String newSource) {
        return new SyncSettings(newSource, backup ? followed : newSource, excludedTables, probeIntervalMs, backup, replica, recorder);
    }

    /** The same with other tables excluded; that also is a moment at which the source that was named last counts. */
    public SyncSettings withExcludedTables(ExcludedTables tables) {
        return new SyncSettings(source, source, tables, probeIntervalMs, backup, replica, recorder);
    }

    /** The same with another probe interval. */
    public SyncSettings withProbeInterval(int intervalMs) {
        return new SyncSettings(source, followed, excludedTables, intervalMs, backup, replica, recorder);
    }

    /** The same, following the source or not. */
    public SyncSettings withBackup(boolean isBackup) {
        return new SyncSettings(source, source, excludedTables, probeIntervalMs, isBackup, replica, recorder);
    }

    /** The same, with copies that may be promoted or not. */
    public SyncSettings withReplica(boolean isReplica) {
        return new SyncSettings(source, followed, excludedTables, probeIntervalMs, backup, isReplica, recorder);
    }

    public SyncSettings withRecorder(boolean isRecorder) {
        return new SyncSettings(source, followed, excludedTables, probeIntervalMs, backup, replica, isRecorder);
    }
}
