package dev.understudy.vote;

import dev.understudy.raft.RatisDefaults;
import dev.understudy.rpc.Credentials;
import dev.understudy.rpc.Grpc;
import dev.understudy.rpc.SecretKeys;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** How Ratis is set for a few small registers that must answer soon, and for years. */
final class VoterProperties {
    /**
     * A voter that hears nothing from the leader asks for an election after a time between these; {@link VotedRegisters#lost} makes it come at once. On a
     * busy machine an election must be over before the next begins. Half of the lesser is the interval of heartbeats.
     */
    private static final int ELECTION_MIN_MS = 600;

    private static final int ELECTION_MAX_MS = 1_500;
    /** A leader that does not reach a majority for so long stops answering that it leads. */
    private static final int STEP_DOWN_MS = 1_500;
    private static final int REQUEST_LIMIT_MS = 1_000;
    private static final int SNAPSHOT_EVERY_COMMANDS = 2_000;
    private static final SizeInBytes SEGMENT_SIZE = SizeInBytes.valueOf("1MB");
    private static final SizeInBytes PREALLOCATED_SIZE = SizeInBytes.valueOf("64KB");
    private static final SizeInBytes BUFFER_SIZE = SizeInBytes.valueOf("256KB");
    private static final SizeInBytes APPEND_SIZE = SizeInBytes.valueOf("128KB");
    private static final SizeInBytes MESSAGE_LIMIT = SizeInBytes.valueOf("2MB");
    private static final int WAITING_COMMANDS_LIMIT = 1_024;
    /**
     * How long the leader waits after each failure to reach another voter, for ever: one that has come back must count at once, since the next may fail soon.
     * Ratis would let it wait 1 s, later 5 s each time.
     */
    private static final String TRY_AGAIN = "100ms," + Integer.MAX_VALUE;

    private VoterProperties() {}

    static RaftProperties properties(VoteSettings settings) {
        RaftProperties properties = RatisDefaults.properties();
        setGrpc(properties);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, RatisDefaults.ms(RegisterQuestions.ANSWER_LIMIT_MS));
        if (settings.electorate().isVoter()) {
            Voter self = settings.electorate().voters().stream().filter(voter -> voter.name().equals(settings.electorate().self())).findFirst()
                    .orElseThrow();
            GrpcConfigKeys.Server.setHost(properties, self.host());
            GrpcConfigKeys.Server.setPort(properties, self.port());
            RaftServerConfigKeys.setStorageDir(properties, List.of(settings.directory().toFile()));
            limitSizes(properties);
            limitTimes(properties);
            keepLogSmall(properties);
        }
        return properties;
    }

    private static void setGrpc(RaftProperties properties) {
        GrpcConfigKeys.setUseEpoll(properties, false);
        GrpcConfigKeys.setMessageSizeMax(properties, MESSAGE_LIMIT);
        GrpcConfigKeys.setFlowControlWindow(properties, MESSAGE_LIMIT);
        GrpcConfigKeys.Server.setWorkerGroupSize(properties, 1);
        GrpcConfigKeys.Server.setBossGroupSize(properties, 1);
        GrpcConfigKeys.Client.setWorkerGroupSize(properties, 1);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, TRY_AGAIN);
    }

    private static void limitSizes(RaftProperties properties) {
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, BUFFER_SIZE);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, APPEND_SIZE);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, PREALLOCATED_SIZE);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT_SIZE);
        RaftServerConfigKeys.Write.setElementLimit(properties, WAITING_COMMANDS_LIMIT);
    }

    private static void limitTimes(RaftProperties properties) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, RatisDefaults.ms(ELECTION_MIN_MS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, RatisDefaults.ms(ELECTION_MAX_MS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, RatisDefaults.ms(ELECTION_MIN_MS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, RatisDefaults.ms(ELECTION_MAX_MS));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, RatisDefaults.ms(REQUEST_LIMIT_MS));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, RatisDefaults.ms(STEP_DOWN_MS));
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    }

    private static void keepLogSmall(RaftProperties properties) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, SNAPSHOT_EVERY_COMMANDS);
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
    }

    /** Who knows the secret of the group has a key that the others believe. */
    static Parameters parameters(VoteSettings settings) {
        Credentials credentials = SecretKeys.of(settings.secret(), "voters");
        Parameters parameters = new Parameters();
        GrpcConfigKeys.TLS.setConf(parameters, Grpc.tls("voters", credentials).setProtocols(List.of("TLSv1.3")).build());
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (server, services) -> server.intercept(new DurableVotes(settings)));
        return parameters;
    }
}
