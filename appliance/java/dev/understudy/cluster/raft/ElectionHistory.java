package dev.understudy.cluster.raft;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetrics;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.LeaderElectionMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * When a member asked to be elected last since its start, why, and when it was elected. Ratis tells only who leads. But a member that asks votes for itself
 * and notes that in a file; and elections for want of a leader are counted. The log has it in the words of Open vSwitch's servers, for which operators and
 * their programs look. Any thread.
 */
final class ElectionHistory {
    /** A time that never was, in ms since 1970. */
    private static final long NEVER = 0;

    private final MetricRegistryInfo counters;
    private final Votes vote;
    /** Silent for voters, whose elections would be taken for those of a cluster. */
    private final Logger log;
    private final AtomicInteger attempts = new AtomicInteger();
    private long startedAtMs = NEVER;
    private long wonAtMs = NEVER;
    private boolean isTransfer;
    /** How many elections had been for want of a leader when the last leader became known. */
    private long timeouts;
    /** When this member heard of a leader last, or was one, or began. */
    private long heardAtMs = System.currentTimeMillis();
    private RaftPeerId leader;
    private long ledTerm;
    /** For which term the log says that this member asked to be elected. */
    private long candidateTerm;
    /** The last term in which the leader asked this member to take over. */
    private long transferTerm;

    ElectionHistory(RaftGroupMemberId member, Votes vote, LogKind kind) {
        this.log = kind == LogKind.DATABASE ? LoggerFactory.getLogger("raft") : NOPLogger.NOP_LOGGER;
        this.counters = new MetricRegistryInfo(member.toString(), RatisMetrics.RATIS_APPLICATION_NAME_METRICS,
                LeaderElectionMetrics.RATIS_LEADER_ELECTION_METRICS, LeaderElectionMetrics.RATIS_LEADER_ELECTION_METRICS_DESC);
        this.vote = vote;
    }

    /** The leader asks this member to take over. It may ask more than once. */
    synchronized void transferReceived(String from, long term) {
        if (term > transferTerm) {
            transferTerm = term;
            log.info("received leadership transfer from {} in term {}", Member.shortName(from), term);
        }
    }

    /** Somebody leads now. */
    synchronized void leaderChanged(RaftPeerId newLeader, RaftServer.Division division) {
        boolean isSelf = newLeader.equals(division.getId());
        long term = division.getInfo().getCurrentTerm();
        look(isSelf);
        if (isSelf) {
            starts(term);
            int members = division.getRaftConf().getCurrentPeers().size();
            log.info("term {}: elected leader by {}+ of {} servers", term, members / 2 + 1, members);
            wonAtMs = System.currentTimeMillis();
        } else if (term != ledTerm || !newLeader.equals(leader)) {
            log.info("server {} is leader for term {}", Member.shortName(newLeader.toString()), term);
        }
        leader = newLeader;
        ledTerm = term;
        timeouts = countTimeouts();
        attempts.set(0);
    }

    /** The member has voted for itself. Returns how often it has done so before, since it last knew a leader. */
    int countAttempt() {
        return attempts.getAndIncrement();
    }

    /** Looks every now and then whether the member asks to be elected, which may last as long as there is no majority. */
    synchronized void look(DivisionInfo member) {
        if (member.isCandidate()) {
            // The first question is whether it would be elected in the next term.
            starts(Math.max(member.getCurrentTerm(), ledTerm + 1));
        } else {
            long silentMs = member.isLeader() ? 0 : member.getRoleInfoProto().getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs();
            heardAtMs = System.currentTimeMillis() - silentMs;
        }
    }

    private void starts(long term) {
        if (term > candidateTerm && countTimeouts() == timeouts) {
            log.info("term {}: starting election", term);
        } else if (term > candidateTerm) {
            log.info("term {}: {} ms timeout expired, starting election", term, Math.max(0, System.currentTimeMillis() - heardAtMs));
        }
        candidateTerm = Math.max(candidateTerm, term);
    }

    private void look(boolean votedForItself) {
        long votedAtMs = votedForItself ? vote.savedAtMs() : NEVER;
        if (votedAtMs > startedAtMs) {
            startedAtMs = votedAtMs;
            isTransfer = countTimeouts() == timeouts;
        }
    }

    /** The member is about to stand for want of a leader, without Ratis' timer. */
    void countTimeout() {
        timeoutCounter().ifPresent(LongCounter::inc);
    }

    private long countTimeouts() {
        return timeoutCounter().map(LongCounter::getCount).orElse(0L);
    }

    private Optional<LongCounter> timeoutCounter() {
        return MetricRegistries.global().get(counters).map(all -> all.counter(LeaderElectionMetrics.LEADER_ELECTION_TIMEOUT_COUNT_METRIC));
    }

    /** @param votedForItself whether the member voted for itself last */
    synchronized MemberStatus.Election last(boolean votedForItself) {
        look(votedForItself);
        long now = System.currentTimeMillis();
        return startedAtMs == NEVER ? null
                : new MemberStatus.Election(Math.max(0, now - startedAtMs), isTransfer, wonAtMs == NEVER ? -1 : Math.max(0, now - wonAtMs));
    }
}
