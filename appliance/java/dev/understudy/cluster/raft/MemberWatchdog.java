package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DiskWatch;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Finds out from outside whether a member lives. After an error Ratis closes one, or lets the thread end that would ask for votes, and tells nobody. It also
 * enforces the timeouts that Ratis may oversleep. Used by one thread, again and again.
 */
final class MemberWatchdog {
    /** How many times in a row the same must be wrong: roles change, and an entry may just have come. */
    private static final int CONFIRMATIONS = 5;

    /** After how many of its longest timeouts Ratis has overslept one. */
    private static final int OVERSLEPT_FACTOR = 2;

    private String trouble;
    private int confirmations;
    /** How many times in a row a timeout was overslept. One time may be a pause of this process. */
    private int oversleeps;
    /** The thread of the role that was found last; or null. Going through all threads takes longer than all else here. */
    private Thread worker;

    /** What is wrong for good with a member that nobody has ended; or null. */
    String trouble(RaftServer server, RaftServer.Division division, LogDelivery delivery) {
        String found = find(server, division, delivery);
        confirmations = Objects.equals(found, trouble) ? confirmations + 1 : 1;
        trouble = found;
        if (found == null || confirmations < CONFIRMATIONS || DiskWatch.waitedMs(null) > 0) {
            return null;
        }
        // A change of role holds the lock until the new role's thread runs, which takes long on a busy host or a slow disk.
        synchronized (division) {
            return find(server, division, delivery);
        }
    }

    /**
     * Ratis finishes a wait that began under a longer election timer, and a leader does not check its majority while a server joins. Does what Ratis should
     * have done by now.
     */
    void enforceTimeouts(Member member) throws IOException {
        RaftServer.Division division = member.division();
        long limitMs = (long) OVERSLEPT_FACTOR * division.properties().maxRpcTimeoutMs();
        long term = division.getInfo().getCurrentTerm();
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        Set<String> heard = new HashSet<>(Set.of(member.settings().self()));
        role.getLeaderInfo().getFollowerInfoList().stream().filter(follower -> follower.getLastRpcElapsedTimeMs() < limitMs)
                .forEach(follower -> heard.add(follower.getId().getId().toStringUtf8()));
        MemberSet members = member.members();
        if (!division.getInfo().getLifeCycleState().isRunning() && members.voters().containsKey(member.settings().self()) && member.hasAllPromises()) {
            member.internals().startVoting();
        }
        boolean isAlone = role.hasLeaderInfo() && role.getRoleElapsedTimeMs() > limitMs && !members.isMajority(heard);
        boolean isLeaderless = role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs() > limitMs
                && members.voters().containsKey(member.settings().self());
        oversleeps = isAlone || isLeaderless ? oversleeps + 1 : 0;
        if (oversleeps > 1 && isAlone) {
            member.stepDown();
        } else if (oversleeps > 1) {
            member.internals().forgetLeader(term);
            member.internals().stand(term, member.elections()::countTimeout);
        }
    }

    boolean isCalm() {
        return trouble == null && oversleeps == 0;
    }

    private String find(RaftServer server, RaftServer.Division division, LogDelivery delivery) {
        DivisionInfo info = division.getInfo();
        LifeCycle.State state = info.getLifeCycleState();
        if (state.isClosingOrClosed() || server.getLifeCycleState().isClosingOrClosed()) {
            return "its Raft service stopped after an error and will restart automatically";
        } else if (state == LifeCycle.State.RUNNING && !isAtWork(division, info)) {
            return info.isLeader() ? "its Raft service is stuck in the leader role and will restart automatically"
                    : "its Raft service is stuck in an election and will restart automatically";
        }
        long passed = info.getLastAppliedIndex();
        long next = delivery.delivered() + 1;
        boolean isMissing = next <= passed || next <= division.getRaftLog().getLastCommittedIndex() && division.getRaftLog().getTermIndex(next) == null;
        return isMissing && division.getStateMachine().getLifeCycleState().isRunning()
                ? "its Raft service cannot find log entry " + next + " and will restart automatically" : null;
    }

    /** Whether the thread is there that each role has. */
    private boolean isAtWork(RaftServer.Division division, DivisionInfo info) {
        String needed = info.isLeader() ? "LeaderStateImpl" : info.isCandidate() ? "LeaderElection" : "FollowerState";
        if (worker != null && worker.isAlive() && worker.getName().contains(needed)) {
            return true;
        }
        Thread[] threads = new Thread[division.getThreadGroup().activeCount() + 1];
        int count = division.getThreadGroup().enumerate(threads);
        worker = Arrays.stream(threads, 0, count).filter(thread -> thread.getName().contains(needed)).findAny().orElse(null);
        return worker != null || count == threads.length;
    }
}
