package dev.understudy.raft;

import dev.understudy.rpc.Call;
import java.util.List;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;

/** How Ratis is set for the log of a database. */
final class RatisSettings {
    /** How many entries a server may lack when it gets its voice: each write that needs it waits until it has them. Ratis would let it lack 1000. */
    private static final int JOIN_LACK_LIMIT_ENTRIES = 10;
    /** A member that is alone need not wait for others before it elects itself. */
    private static final int ALONE_MS = 10;
    /** How much of the log goes into one message; more than the longest entry. */
    static final SizeInBytes APPEND_SIZE = SizeInBytes.valueOf("1280KB");
    /** Ratis spends as much on each part as on writing 256 kB of it. */
    private static final SizeInBytes SNAPSHOT_CHUNK_SIZE = SizeInBytes.valueOf("1MB");

    private RatisSettings() {}

    static RaftProperties properties(MemberSettings settings) {
        RaftProperties properties = RatisDefaults.properties();
        RaftConfigKeys.Rpc.setType(properties, new RatisTransport.Type());
        RaftServerConfigKeys.setStorageDir(properties, List.of(settings.directory().toFile()));
        RaftServerConfigKeys.setStagingTimeout(properties, RatisDefaults.ms(Call.SNAPSHOT.silenceLimitMs()));
        RaftServerConfigKeys.setStagingCatchupGap(properties, JOIN_LACK_LIMIT_ENTRIES);
        setTimes(properties, settings.electionTimerMs(), settings.founds());
        setLog(properties);
        return properties;
    }

    /** The leader is heard of every fifth of the election timer, or each second. After two fifths without it the first member may ask to be elected. */
    static void setTimes(RaftProperties properties, long electionTimerMs, boolean alone) {
        long min = electionTimerMs * 2 / 5;
        long max = electionTimerMs * 7 / 10;
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, RatisDefaults.ms(min));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, RatisDefaults.ms(max));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, RatisDefaults.ms(alone ? ALONE_MS : min));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, RatisDefaults.ms(alone ? 2 * ALONE_MS : max));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, RatisDefaults.ms(max));
    }

    private static void setLog(RaftProperties properties) {
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, APPEND_SIZE);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SNAPSHOT_CHUNK_SIZE);
        // MemberResponder takes one message with entries at a time, without a further thread.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    }
}
