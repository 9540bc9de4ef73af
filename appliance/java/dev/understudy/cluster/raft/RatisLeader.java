package dev.understudy.cluster.raft;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;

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
