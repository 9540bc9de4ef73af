package dev.understudy.cluster.raft;

import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.TimeDuration;

/**
 * Every private field and method of Ratis that this package uses. Each entry gives the lock that it needs, and how a figure of the cluster benchmark
 * changes without it. The figures of CPU time are means of two rounds, which differ by up to a quarter.
 *
 * <p>"The division's lock" is the monitor of the {@link RaftServer.Division}. Only {@link RatisInternals} uses them.
 */
enum RatisAccess {
    /** Installs {@link MemberLog}; without it a write takes 1.9 times as long. No lock: set before the member starts. */
    LOG("ServerState", "log", MemoizedSupplier.class),
    /** Tells Ratis the members that {@link MemberLog} holds; needed by {@link #LOG}. The division's lock, once the member has started. */
    SET_MEMBERS("ServerState", "setRaftConf", new Class<?>[] {LogEntryProto.class}),
    /** Leads to the holder of {@link #LOG}, {@link #GET_UPDATER} and {@link #SET_LEADER}. No lock. */
    GET_STATE("RaftServerImpl", "getState", new Class<?>[0]),

    /** Lets a follower answer on the thread that has synced the log; without it 14 % more CPU time a write. No lock: set before the member starts. */
    EXECUTOR("RaftServerImpl", "serverExecutor", ExecutorService.class),

    /** Spares the updater a wake-up for each commit; without it 33 % more CPU time a write. No lock: the old signal is given once more afterwards. */
    UPDATER_SIGNAL("StateMachineUpdater", "awaitForSignal", AwaitForSignal.class),
    /** Leads to the holder of {@link #UPDATER_SIGNAL}. No lock. */
    GET_UPDATER("ServerState", "getStateMachineUpdater", new Class<?>[0]),

    /** Commits on the thread that has the answer of a follower, and at all in a cluster of one; without it 24 % more CPU time a write. The division's lock. */
    UPDATE_COMMIT("LeaderStateImpl", "updateCommit", new Class<?>[0]),
    /** Begins a term without rewriting the file of members. No speed: that file would need free space at each election. No lock. */
    CHECK_READY("LeaderStateImpl", "checkReady", new Class<?>[] {LogEntryProto.class}),
    /** Leads to the holder of {@link #UPDATE_COMMIT} and {@link #CHECK_READY}. The lock that those need. */
    GET_LEADER("RoleInfo", "getLeaderState", new Class<?>[0]),
    /** Leads to the holder of {@link #GET_LEADER}. No lock. */
    GET_ROLE("RaftServerImpl", "getRole", new Class<?>[0]),

    /**
     * Has a follower forget a leader whose process has ended, so that it votes at once; without it a failover takes 0.74 s, not 0.13 s. The division's lock.
     */
    SET_LEADER("ServerState", "setLeader", new Class<?>[] {RaftPeerId.class, Object.class}),
    /** Has a follower stand at once, with a pre-vote; shares the gain of {@link #SET_LEADER}. The division's lock. */
    STAND("RaftServerImpl", "changeToCandidate", new Class<?>[] {boolean.class}),

    /** No speed: Ratis ends the join of a voter, but never that of a listener, which then refuses messages and holds up later joins. No lock. */
    CATCH_UP("FollowerInfoImpl", "catchUp", new Class<?>[0]),

    /** No speed: lets an {@link OutsiderVote} enter the candidate's term. The division's lock. */
    ENTER_TERM("RaftServerImpl", "changeToFollowerAndPersistMetadata", new Class<?>[] {long.class, boolean.class, Object.class}),

    /** No speed: keeps Ratis from voting again in that term. The division's lock. */
    GRANT_VOTE("ServerState", "grantVote", new Class<?>[] {RaftPeerId.class}),

    /** No speed: a new voter never stands for election before a leader has ended its join, though it may have the longest log. The division's lock. */
    START_AS_PEER("RaftServerImpl", "startAsPeer", new Class<?>[] {RaftPeerRole.class}),

    /** Stops a thread that would end the lead or the member after a pause of the process, and takes 0.1 % of a core. No lock. */
    PAUSE_MONITOR("RaftServerProxy", "pauseMonitor", JvmPauseMonitor.class),

    /** No speed: {@code cluster/change-election-timer} needs it, since Ratis reads its timeouts only once. No lock. */
    TIMEOUT_MIN("DivisionPropertiesImpl", "rpcTimeoutMin", TimeDuration.class),
    /** As {@link #TIMEOUT_MIN}. */
    TIMEOUT_MAX("DivisionPropertiesImpl", "rpcTimeoutMax", TimeDuration.class);

    /** The version for which the entries and their locks were checked. */
    static final String RATIS_VERSION = "3.3.0";

    private static final String PACKAGE = "org.apache.ratis.server.impl.";

    private final String owner;
    private final String member;
    /** Of a field; null for a method. */
    private final Class<?> type;
    private final Class<?>[] parameters;

    RatisAccess(String owner, String field, Class<?> type) {
        this.owner = owner;
        this.member = field;
        this.type = type;
        this.parameters = null;
    }

    RatisAccess(String owner, String method, Class<?>[] parameters) {
        this.owner = owner;
        this.member = method;
        this.type = null;
        this.parameters = parameters;
    }

    /**
     * Looks all of them up.
     *
     * @param loader finds the classes of Ratis
     * @throws IOException when one does not exist, or has another type
     */
    static Map<RatisAccess, AccessibleObject> resolveAll(ClassLoader loader) throws IOException {
        Map<RatisAccess, AccessibleObject> all = new EnumMap<>(RatisAccess.class);
        for (RatisAccess access : values()) {
            try {
                all.put(access, access.resolve(Class.forName(PACKAGE + access.owner, false, loader)));
            } catch (ReflectiveOperationException | LinkageError e) {
                throw new IOException("the Apache Ratis on the class path is not version " + RATIS_VERSION + ", which this build needs: " + access.owner + "."
                        + access.member + " does not match (reinstall Understudy with its own libraries)", e);
            }
        }
        return all;
    }

    private AccessibleObject resolve(Class<?> holder) throws ReflectiveOperationException {
        AccessibleObject found = type == null ? holder.getDeclaredMethod(member, parameters) : holder.getDeclaredField(member);
        if (found instanceof Field field && field.getType() != type) {
            throw new NoSuchFieldException(member);
        }
        found.setAccessible(true);
        return found;
    }
}
