package dev.understudy.cluster.raft;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.ForwardingExecutorService;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;

/** Uses the private parts of one member of Ratis that {@link RatisAccess} lists. */
final class RatisInternals {
    private final Map<RatisAccess, AccessibleObject> accesses;
    private final RaftServer.Division division;
    private final Object state;
    private final Object role;
    /** Calls by reflection go through the JVM's native code, which is too slow for each entry. */
    private final MethodHandle getLeader;
    private final MethodHandle updateCommit;

    /** @param accesses from {@link RatisAccess#resolveAll} */
    RatisInternals(Map<RatisAccess, AccessibleObject> accesses, RaftServer.Division division) {
        this.accesses = accesses;
        this.division = division;
        this.state = call(RatisAccess.GET_STATE, division);
        this.role = call(RatisAccess.GET_ROLE, division);
        this.getLeader = handle(RatisAccess.GET_LEADER);
        this.updateCommit = handle(RatisAccess.UPDATE_COMMIT);
    }

    /** Prepares a member that has not started yet. Ratis opens the log when the state machine has found its snapshot. */
    void install(MemberLog log) {
        put(RatisAccess.LOG, state, JavaUtils.memoize(() -> JavaUtils.callAsUnchecked(() -> {
            SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
            log.open(snapshot == null ? RaftLog.INVALID_LOG_INDEX : snapshot.getIndex(), entry -> call(RatisAccess.SET_MEMBERS, state, entry));
            return log;
        })));
        put(RatisAccess.EXECUTOR, division, new FollowersExecutor(division.getInfo(), (ExecutorService) get(RatisAccess.EXECUTOR, division)));
    }

    /** Has the updater of a member that has started wait for another signal. */
    void useSignal(AwaitForSignal commits) {
        Object updater = call(RatisAccess.GET_UPDATER, state);
        AwaitForSignal before = (AwaitForSignal) get(RatisAccess.UPDATER_SIGNAL, updater);
        put(RatisAccess.UPDATER_SIGNAL, updater, commits);
        before.signal();
    }

    void stopPauseMonitor() {
        ((JvmPauseMonitor) get(RatisAccess.PAUSE_MONITOR, division.getRaftServer())).stop();
    }

    /** Null when this member does not lead. */
    private Object leader() {
        return division.getInfo().isLeader() ? ((Optional<?>) invoke(getLeader, role)).orElse(null) : null;
    }

    /** Has a leader find out what is committed. */
    void updateCommit() {
        synchronized (division) {
            Object leader = leader();
            if (leader != null) {
                invoke(updateCommit, leader);
            }
        }
    }

    /** Tells a leader that an entry is applied, which may be the first of its term. */
    void checkReady(LogEntryProto entry) {
        Object leader = leader();
        if (leader != null) {
            call(RatisAccess.CHECK_READY, leader, entry);
        }
    }

    /** Has a leader count a server as a member, and not as one that is joining. */
    void endJoin(FollowerInfo follower) {
        call(RatisAccess.CATCH_UP, follower);
    }

    /** Changes after what silence a follower stands for election. A wait that has begun keeps its length. */
    void setTimeouts(TimeDuration min, TimeDuration max) {
        // The least is never more than the most, whichever thread looks meanwhile.
        boolean isLonger = max.compareTo(division.properties().maxRpcTimeout()) > 0;
        put(isLonger ? RatisAccess.TIMEOUT_MAX : RatisAccess.TIMEOUT_MIN, division.properties(), isLonger ? max : min);
        put(isLonger ? RatisAccess.TIMEOUT_MIN : RatisAccess.TIMEOUT_MAX, division.properties(), isLonger ? min : max);
    }

    /** Has a follower know of no leader in a term until it hears from one, so that it would vote for another. */
    void forgetLeader(long term) {
        synchronized (division) {
            if (isFollower(term)) {
                call(RatisAccess.SET_LEADER, state, null, "the leader is gone");
            }
        }
    }

    /**
     * Has a follower that knows of no leader in a term do what it does when its election timer has run out.
     *
     * @param before run if it does so
     */
    void stand(long term, Runnable before) {
        synchronized (division) {
            // Nothing of the last leader may still be on its way to the disk.
            if (isFollower(term) && division.getInfo().getLeaderId() == null
                    && division.getInfo().getRoleInfoProto().getFollowerInfo().getOutstandingOp() <= 0) {
                before.run();
                call(RatisAccess.STAND, division, false);
            }
        }
    }

    /** Enters a later term with a vote for a candidate. The caller holds the division's lock, and saves the vote. */
    void vote(long term, RaftPeerId candidate) {
        call(RatisAccess.ENTER_TERM, division, term, true, "a vote");
        call(RatisAccess.GRANT_VOTE, state, candidate);
    }

    /** Starts the election timer of a member that Ratis still takes for joining. */
    void startVoting() {
        synchronized (division) {
            if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
                call(RatisAccess.START_AS_PEER, division, RaftPeerRole.FOLLOWER);
            }
        }
    }

    /** Puts a list of members into force that has just been appended. The caller holds the division's lock. */
    void setMembers(LogEntryProto entry) {
        call(RatisAccess.SET_MEMBERS, state, entry);
    }

    private boolean isFollower(long term) {
        DivisionInfo member = division.getInfo();
        return member.isFollower() && member.getCurrentTerm() == term && member.getLifeCycleState().isRunning();
    }

    private Object get(RatisAccess field, Object holder) {
        return JavaUtils.callAsUnchecked(() -> ((Field) accesses.get(field)).get(holder));
    }

    private void put(RatisAccess field, Object holder, Object value) {
        JavaUtils.runAsUnchecked(() -> ((Field) accesses.get(field)).set(holder, value));
    }

    private Object call(RatisAccess method, Object holder, Object... arguments) {
        try {
            return ((Method) accesses.get(method)).invoke(holder, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private MethodHandle handle(RatisAccess method) {
        return JavaUtils.callAsUnchecked(() -> MethodHandles.lookup().unreflect((Method) accesses.get(method))).asType(MethodType.genericMethodType(1));
    }

    private static Object invoke(MethodHandle method, Object holder) {
        try {
            return (Object) method.invokeExact(holder);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** A follower has only its short answers made here, which the thread that has synced the log can do itself. A leader waits here for other members. */
    private static final class FollowersExecutor extends ForwardingExecutorService {
        private final DivisionInfo member;
        private final ExecutorService threads;

        FollowersExecutor(DivisionInfo member, ExecutorService threads) {
            this.member = member;
            this.threads = threads;
        }

        @Override
        protected ExecutorService delegate() {
            return threads;
        }

        @Override
        public void execute(Runnable task) {
            if (member.isLeader()) {
                threads.execute(task);
            } else {
                task.run();
            }
        }
    }
}
