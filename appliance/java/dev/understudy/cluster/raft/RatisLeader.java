package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/** What a leader has Ratis do for each entry, on the thread that needs it. Thread-safe. */
final class RatisLeader {
    private static final int IDLE_LIMIT_SECONDS = 10;

    private final RaftServer.Division division;
    private final RatisInternals internals;
    private final MemberLog log;
    private final LogDelivery delivery;
    private final List<LeaderAppender> appenders = new CopyOnWriteArrayList<>();
    private final Executor writer = new ThreadPoolExecutor(0, 1, IDLE_LIMIT_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("raft-log").factory());

    RatisLeader(RaftServer.Division division, RatisInternals internals, MemberLog log, LogDelivery delivery) {
        this.division = division;
        this.internals = internals;
        this.log = log;
        this.delivery = delivery;
    }

    void add(LeaderAppender appender) {
        appenders.add(appender);
    }

    void remove(LeaderAppender appender) {
        appenders.remove(appender);
    }

    /** Has the appenders look for new entries. */
    void wakeAppenders() {
        for (LeaderAppender appender : appenders) {
            appender.notifyLogAppender();
        }
    }

    /** Ends the join of a server that the log names as a listener. */
    void admitListener(FollowerInfo follower) {
        if (division.getRaftConf().getPeer(follower.getId(), RaftPeerRole.LISTENER) != null) {
            internals.endJoin(follower);
        }
    }

    /** The other members that have the log on their disks up to an entry. */
    Set<String> holders(long index) {
        return appenders.stream().filter(appender -> appender.isRunning() && appender.getFollower().getMatchIndex() >= index)
                .map(appender -> appender.getFollowerId().toString()).collect(Collectors.toSet());
    }

    /**
     * The index after the last entry that a member may be sent. While the members change, a server without a vote in the new list gets only what a majority of
     * that list has. Else it could end up with the longest log: it would refuse its vote to the servers that still count on it, and could not stand itself.
     */
    long sendableEnd(RaftPeerId member) {
        long end = log.getNextIndex();
        RaftConfigurationProto pending = log.pendingMembers();
        if (pending == null || pending.getPeersList().stream().anyMatch(voter -> voter.getId().equals(member.toByteString()))) {
            return end;
        }
        long[] stored = pending.getPeersList().stream().mapToLong(voter -> storedBy(RaftPeerId.valueOf(voter.getId()))).sorted().toArray();
        return Math.max(stored[(stored.length - 1) / 2], log.getLastCommittedIndex()) + 1;
    }

    private long storedBy(RaftPeerId member) {
        return member.equals(division.getId()) ? log.getFlushIndex()
                : appenders.stream().filter(appender -> appender.isRunning() && appender.getFollowerId().equals(member))
                        .mapToLong(appender -> appender.getFollower().getMatchIndex()).max().orElse(RaftLog.INVALID_LOG_INDEX);
    }

    /**
     * Appends a list that differs from the present one only in addresses, which Ratis would take for no change. No other change may be under way.
     *
     * @return its index
     */
    long relist(MemberSet next, long present) throws IOException {
        synchronized (division) {
            RaftConfiguration members = division.getRaftConf();
            if (!division.getInfo().isLeaderReady() || members.getLogEntryIndex() != present || present > log.getLastCommittedIndex()
                    || !members.getPreviousPeers().isEmpty()) {
                throw new IOException("a leader election or another membership change is in progress");
            }
            LogEntryProto entry = LogEntryProto.newBuilder().setTerm(division.getInfo().getCurrentTerm()).setIndex(log.getNextIndex())
                    .setConfigurationEntry(RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(MemberSet.peers(next.voters())))
                            .addAllListeners(ProtoUtils.toRaftPeerProtos(MemberSet.peers(next.listeners())))).build();
            log.appendEntry(entry);
            internals.setMembers(entry);
            wakeAppenders();
            return entry.getIndex();
        }
    }

    /** The first entry of a term is committed; returns whether this member leads from there on. Ratis itself would see only one that changes the members. */
    boolean leadsFrom(LogEntryProto first) {
        internals.checkReady(first);
        DivisionInfo info = division.getInfo();
        return info.isLeader() && info.isLeaderReady() && info.getCurrentTerm() == first.getTerm();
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

    /** Finds out what is committed, and delivers it. */
    void commit() {
        delivery.promise();
        try {
            internals.updateCommit();
        } finally {
            delivery.deliver();
        }
    }
}
