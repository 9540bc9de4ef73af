package dev.understudy.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import javax.management.ObjectName;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.metrics.LeaderElectionMetrics;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.ForwardingExecutorService;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.JmxRegister;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedConsumer;

/**
 * All that reaches into a member of Ratis where that has no interface. It changes when things happen and on which thread, and never what is decided. The names
 * are those of the version in pom.xml; with another one the tests of clusters fail if they differ.
 */
final class RatisInternals {
    private RatisInternals() {}

    /** Has a member that has not started yet use a log of ours. Ratis opens it when the state machine has found its snapshot. */
    static void useLog(RaftServer.Division division, MemberLog log) {
        Object state = call(division, "getState");
        put(state, "log", JavaUtils.memoize(() -> JavaUtils.callAsUnchecked(() -> {
            SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
            Method setMembers = method("ServerState", "setRaftConf", LogEntryProto.class);
            log.open(snapshot == null ? RaftLog.INVALID_LOG_INDEX : snapshot.getIndex(), entry -> invoke(setMembers, state, entry));
            return log;
        })));
    }

    /** Starts a server without its bean for JMX. Nobody asks that, and the JDK's server of beans takes a tenth of a second to start. */
    static void start(RaftServer server, RaftServer.Division division) throws IOException {
        Object bean = get(division, "jmxAdapter");
        Field name = JavaUtils.callAsUnchecked(() -> field(JmxRegister.class, "registeredName"));
        JavaUtils.runAsUnchecked(() -> name.set(bean, ObjectName.WILDCARD));
        try {
            server.start();
        } finally {
            JavaUtils.runAsUnchecked(() -> name.set(bean, null));
        }
    }

    /** Saves hand-overs between threads for each entry, and a wait that now and then lasts 100 ms. */
    static void shortenPaths(RaftServer.Division division, AwaitForSignal commits) {
        put(division, "serverExecutor", new FollowersExecutor(division.getInfo(), (ExecutorService) get(division, "serverExecutor")));
        Object updater = updater(division);
        AwaitForSignal before = (AwaitForSignal) get(updater, "awaitForSignal");
        put(updater, "awaitForSignal", commits);
        before.signal();
    }

    /** Ends the thread that applies entries, after the one that it is at. */
    static void stopApplying(RaftServer.Division division) {
        call(updater(division), "stop");
    }

    private static Object updater(RaftServer.Division division) {
        return call(call(division, "getState"), "getStateMachineUpdater");
    }

    static Object role(RaftServer.Division division) {
        return call(division, "getRole");
    }

    /** Ratis reads the times by which a member tells that there is no leader only when the member begins. */
    static void setElectionTimer(RaftServer server, RaftServer.Division division, long electionTimerMs) {
        RaftProperties properties = server.getProperties();
        TimeDuration before = division.properties().maxRpcTimeout();
        RatisSettings.setTimes(properties, electionTimerMs, false);
        TimeDuration min = RaftServerConfigKeys.Rpc.timeoutMin(properties);
        TimeDuration max = RaftServerConfigKeys.Rpc.timeoutMax(properties);
        // The least is never more than the most, whoever looks meanwhile.
        boolean isLonger = max.compareTo(before) > 0;
        put(division.properties(), isLonger ? "rpcTimeoutMax" : "rpcTimeoutMin", isLonger ? max : min);
        put(division.properties(), isLonger ? "rpcTimeoutMin" : "rpcTimeoutMax", isLonger ? min : max);
        // When the process stood still for longer than this, others may lead by now.
        TimeDuration pause = RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(properties);
        put(division, "leaderStepDownWaitTime", pause);
        put(get(server, "pauseMonitor"), "handler", (CheckedConsumer<TimeDuration, IOException>) extra ->
                call(server, "handleJvmPause", extra, RaftServerConfigKeys.closeThreshold(properties), pause));
        waitAnew(division);
    }

    /**
     * Ends the waits that began with the times before: that of a leader until it speaks again, and that of a follower until it misses the leader. Roles change
     * with the same lock held.
     */
    private static void waitAnew(RaftServer.Division division) {
        synchronized (division) {
            Object role = role(division);
            if (division.getInfo().isLeader()) {
                call(call(role, "getLeaderStateNonNull"), "notifySenders");
            } else if (division.getInfo().isFollower()) {
                call(role, "shutdownFollowerState");
                call(role, "startFollowerState", division, "another election timer");
            }
        }
    }

    /** Has a follower know of no leader in a term until it hears from one, so that it would vote for another. */
    static void forgetLeader(RaftServer.Division division, long term) {
        synchronized (division) {
            if (isFollower(division.getInfo(), term)) {
                call(call(division, "getState"), "setLeader", null, "its port is closed");
            }
        }
    }

    /** Has a follower that knows of no leader in a term do what it does when its election timer has run out. */
    static void stand(RaftServer.Division division, long term) {
        synchronized (division) {
            if (isFollower(division.getInfo(), term) && division.getInfo().getLeaderId() == null && isIdle(division)) {
                ((LeaderElectionMetrics) call(division, "getLeaderElectionMetrics")).onLeaderElectionTimeout();
                call(division, "changeToCandidate", false);
            }
        }
    }

    private static boolean isFollower(DivisionInfo member, long term) {
        return member.isFollower() && member.getCurrentTerm() == term && member.getLifeCycleState().isRunning();
    }

    /** Whether nothing of the last leader is still being written. */
    private static boolean isIdle(RaftServer.Division division) {
        return division.getInfo().getRoleInfoProto().getFollowerInfo().getOutstandingOp() <= 0;
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static Object get(Object holder, String name) {
        return JavaUtils.callAsUnchecked(() -> field(holder.getClass(), name).get(holder));
    }

    private static void put(Object holder, String name, Object value) {
        JavaUtils.runAsUnchecked(() -> field(holder.getClass(), name).set(holder, value));
    }

    private static Object call(Object holder, String name, Object... arguments) {
        return invoke(method(holder, name, arguments.length), holder, arguments);
    }

    private static Object invoke(Method method, Object holder, Object... arguments) {
        try {
            return method.invoke(holder, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A method of a class that is Ratis' own. */
    static Method method(String type, String name, Class<?>... parameters) {
        Method method = JavaUtils.callAsUnchecked(() -> Class.forName("org.apache.ratis.server.impl." + type).getDeclaredMethod(name, parameters));
        method.setAccessible(true);
        return method;
    }

    private static Method method(Object holder, String name, int parameters) {
        for (Method method : holder.getClass().getDeclaredMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == parameters) {
                method.setAccessible(true);
                return method;
            }
        }
        throw new NoSuchMethodError(name);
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
