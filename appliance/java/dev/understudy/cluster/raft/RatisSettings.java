package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Call;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** How Ratis is configured. */
final class RatisSettings {
    /** How many entries a server may lack when it gets its voice: each write that needs it waits until it has them. Ratis would let it lack 1000. */
    private static final int JOIN_LACK_LIMIT_ENTRIES = 10;
    /** A member that is alone need not wait for others before it elects itself. */
    private static final int ALONE_MS = 10;
    /** How long a leader that has lost its majority waits before it stands again. */
    private static final int STEP_DOWN_WAIT_MS = 700;
    /** How much of the log goes into one message; more than the longest entry. */
    static final SizeInBytes APPEND_SIZE = SizeInBytes.valueOf("1280KB");

    private RatisSettings() {}

    static RaftProperties properties(MemberSettings settings, Path directory) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new RatisTransport.Type());
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.setStagingTimeout(properties, ms(Call.SNAPSHOT.silenceLimitMs()));
        RaftServerConfigKeys.setStagingCatchupGap(properties, JOIN_LACK_LIMIT_ENTRIES);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, ms(STEP_DOWN_WAIT_MS));
        setTimes(properties, settings.electionTimerMs(), settings.isAlone());
        setLog(properties);
        return properties;
    }

    private static TimeDuration ms(long ms) {
        return TimeDuration.valueOf(ms, TimeUnit.MILLISECONDS);
    }

    /** The leader is heard of every fifth of the election timer, or each second. After two fifths without it the first member may ask to be elected. */
    static void setTimes(RaftProperties properties, long electionTimerMs, boolean alone) {
        long min = electionTimerMs * 2 / 5;
        long max = electionTimerMs * 7 / 10;
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, ms(min));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, ms(max));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, ms(alone ? ALONE_MS : min));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, ms(alone ? 2 * ALONE_MS : max));
    }

    private static void setLog(RaftProperties properties) {
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, APPEND_SIZE);
        // MemberResponder takes one message with entries at a time, without a further thread.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        // Commit indexes in the log would be synced to the disk like entries; they are found again by asking.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    }
}
