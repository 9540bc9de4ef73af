package dev.understudy.raft;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;

/** What is the same wherever Ratis keeps a log, whatever is in it. */
public final class RatisDefaults {
    /** A process may be stopped for so long without its part in the log ending for good. */
    private static final int PAUSE_LIMIT_DAYS = 365;
    private static final int SNAPSHOTS_KEPT = 2;
    private static final int CACHED_SEGMENTS = 2;

    private RatisDefaults() {}

    /** Properties to which the rest is added. */
    public static RaftProperties properties() {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(PAUSE_LIMIT_DAYS, TimeUnit.DAYS));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, CACHED_SEGMENTS);
        // Commit indexes in the log would be synced to the disk like entries; they are found again by asking.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SNAPSHOTS_KEPT);
        return properties;
    }

    public static TimeDuration ms(long ms) {
        return TimeDuration.valueOf(ms, TimeUnit.MILLISECONDS);
    }
}
