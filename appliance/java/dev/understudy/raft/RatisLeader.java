package dev.understudy.raft;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.JavaUtils;

/**
 * What a leader has Ratis do for each entry, on the thread that needs it. Ratis' way for clients would also keep the request, its answer and a permit for it,
 * and hand each step to another thread. Like {@link RatisInternals}, this calls methods that have no interface.
 */
final class RatisLeader {
    private static final MethodHandle GET_LEADER = handle("RoleInfo", "getLeaderState");
    private static final MethodHandle IS_HANDING_OVER = handle("RaftServerImpl", "isSteppingDown");
    private static final MethodHandle IS_READY = handle("LeaderStateImpl", "isReady");
    private static final MethodHandle NOTIFY_SENDERS = handle("LeaderStateImpl", "notifySenders");
    private static final MethodHandle COMMIT = handle("LeaderStateImpl", "updateCommit");
    private static final MethodHandle COMMIT_LATER = handle("LeaderStateImpl", "submitUpdateCommitEvent");
    private static final Method CHECK_READY = RatisInternals.method("LeaderStateImpl", "checkReady", LogEntryProto.class);
    private static final int IDLE_LIMIT_SECONDS = 10;

    private final RaftServer.Division division;
    private final Object role;
    private final MemberLog log;
    private final LogDelivery delivery;
    private final Executor writer = new ThreadPoolExecutor(0, 1, IDLE_LIMIT_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("raft-log").factory());
    /** Members of earlier versions want each entry to be a numbered request of some client. */
    private final ByteString client = ClientId.randomId().toByteString();

    RatisLeader(RaftServer.Division division, MemberLog log, LogDelivery delivery) {
        this.division = division;
        this.role = RatisInternals.role(division);
        this.log = log;
        this.delivery = delivery;
    }

    /** In a server, calls by reflection go through the JVM's native code, which is too slow for each entry. */
    private static MethodHandle handle(String type, String name) {
        return JavaUtils.callAsUnchecked(() -> MethodHandles.lookup().unreflect(RatisInternals.method(type, name))).asType(MethodType.genericMethodType(1));
    }

    private static Object call(MethodHandle method, Object holder) {
        try {
            return (Object) method.invokeExact(holder);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Null when this member does not lead. Roles change with the division's lock held. */
    private Object leader() {
        return division.getInfo().isLeader() ? ((Optional<?>) call(GET_LEADER, role)).orElse(null) : null;
    }

    /** Whether another member is about to be asked to take over, once it has the whole log. */
    boolean isHandingOver() {
        return (boolean) call(IS_HANDING_OVER, division);
    }

    /** The first entry of a term is committed; returns whether this member leads from there on. Ratis itself would see only one that changes the members. */
    boolean leadsFrom(LogEntryProto first) {
        Object leader = leader();
        if (leader != null) {
            JavaUtils.callAsUnchecked(() -> CHECK_READY.invoke(leader, first));
        }
        return leader != null && (boolean) call(IS_READY, leader) && division.getInfo().getCurrentTerm() == first.getTerm();
    }

    /** As {@link Member#propose}. */
    boolean propose(ByteString data) {
        Object leader;
        synchronized (division) {
            leader = leader();
            if (leader == null || !(boolean) call(IS_READY, leader) || isHandingOver() || !log.isOpened()) {
                return false;
            }
            long index = log.getNextIndex();
            log.appendEntry(LogEntryProto.newBuilder().setTerm(division.getInfo().getCurrentTerm()).setIndex(index)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(data).setClientId(client).setCallId(index)).build());
        }
        call(NOTIFY_SENDERS, leader);
        return true;
    }

    /** An entry is written by the {@link LeaderAppender} that sends it first. If no other member votes, there may be none. */
    void proposed(LogEntryProto entry) {
        if ((entry.hasConfigurationEntry() ? entry.getConfigurationEntry().getPeersCount() : division.getRaftConf().getCurrentPeers().size()) == 1) {
            writer.execute(() -> {
                if (log.sync(entry.getIndex())) {
                    commit();
                }
            });
        }
    }

    /** Finds out what is committed, and delivers it. Changes of members are left to the leader's own thread: they may end this one. */
    void commit() {
        delivery.promise();
        try {
            synchronized (division) {
                Object leader = leader();
                if (leader != null) {
                    call(mayEndAppenders(division.getRaftConf()) ? COMMIT_LATER : COMMIT, leader);
                }
            }
        } finally {
            delivery.deliver();
        }
    }

    /** Whether the commit of these members is still to come, and may take a member away. */
    private boolean mayEndAppenders(RaftConfiguration members) {
        return members.getLogEntryIndex() > log.getLastCommittedIndex() && (!members.getPreviousPeers().isEmpty() || members.getPeer(division.getId()) == null);
    }
}
