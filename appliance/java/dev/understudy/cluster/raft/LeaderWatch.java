package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins an election without waiting for the election timer when the leader's process has ended: its connections close, and its host refuses new ones. A member
 * that is wrong about this disturbs nobody, since the others say no in the first phase of the election.
 */
final class LeaderWatch {
    /** How long the other members get to notice the end too. */
    private static final int NOTICE_MS = 10;

    /** Members stand one after the other, so that they do not split the votes. One whose log is too short is not elected. */
    private static final int TURN_MS = 40;
    /** The others may not have noticed yet in the first round. */
    private static final int ROUNDS = 3;
    /** On a busy host the turns overlap and the votes split. Each retry waits twice as many turns, and after the last only the election timer is left. */
    private static final int FIRST_RETRY_TURNS = 5;
    private static final int RETRIES = 5;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Member member;
    private final AtomicBoolean isLooking = new AtomicBoolean();

    LeaderWatch(Member member) {
        this.member = member;
    }

    /** Any thread may call, and waits. */
    void look() {
        if (!isLooking.compareAndSet(false, true)) {
            return;
        }
        try {
            RaftServer.Division division = member.division();
            long term = division.getInfo().getCurrentTerm();
            RaftPeerId leader = division.getInfo().getLeaderId();
            if (leader != null && division.getInfo().isFollower() && member.transport().isRefused(leader)) {
                replace(division, leader, term);
                retrySplitVote(division, term);
            }
        } catch (IOException closing) {
            LOG.debug("stopped checking whether the leader is alive: {}", closing.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            isLooking.set(false);
        }
    }

    private void retrySplitVote(RaftServer.Division division, long lostTerm) throws InterruptedException {
        for (int retry = 0; retry < RETRIES; retry++) {
            int turns = FIRST_RETRY_TURNS << retry;
            for (int turn = ThreadLocalRandom.current().nextInt(turns, 2 * turns); turn > 0; turn--) {
                if (division.getInfo().getLeaderId() != null || !division.getInfo().getLifeCycleState().isRunning()) {
                    return;
                }
                Thread.sleep(TURN_MS);
            }
            long term = division.getInfo().getCurrentTerm();
            if (term > lostTerm) {
                member.internals().stand(term, member.elections()::countTimeout);
            }
        }
    }

    private void replace(RaftServer.Division division, RaftPeerId leader, long term) throws InterruptedException {
        List<RaftPeerId> candidates = division.getRaftConf().getCurrentPeers().stream().map(RaftPeer::getId).filter(id -> !id.equals(leader))
                .sorted(Comparator.comparing(RaftPeerId::toString)).toList();
        member.internals().forgetLeader(term);
        Thread.sleep(NOTICE_MS);
        for (int turn = 0; turn < ROUNDS * candidates.size() && division.getInfo().getCurrentTerm() == term; turn++) {
            if (candidates.get(turn % candidates.size()).equals(division.getId())) {
                member.internals().stand(term, member.elections()::countTimeout);
            }
            Thread.sleep(TURN_MS);
        }
    }
}
