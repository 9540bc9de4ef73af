package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.RefusedCallException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the leader's log to one member, one message at a time, on a thread of its own. What the messages say, and what their answers commit, Ratis decides.
 */
final class LeaderAppender extends LogAppenderBase {
    private static final int HEARTBEATS_PER_TIMER = 5;

    /** How long the leader says nothing, however long the election timer is: a member that comes back waits for a word. */
    private static final int SILENCE_LIMIT_MS = 1_000;
    /** For how long the news of a commit waits for the next entry, which would carry it for nothing. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** For how long entries gather for a member that the last commit did not need. That doubles, up to the limit, as long as more of them come. */
    private static final long GATHER_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** So long a write waits at most when the member is needed meanwhile. */
    private static final long GATHER_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(16);
    /** How often the appender checks whether it may send entries that {@link RatisLeader#sendableEnd} withholds. */
    private static final long WITHHELD_LOOK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** The pause after a failure doubles from the first value to the second. */
    private static final int RETRY_MS = 100;
    private static final int RETRY_LIMIT_MS = 400;
    /** Each attempt reads and sends the whole snapshot. */
    private static final int SNAPSHOT_RETRY_MS = 1_000;
    private static final int COMPACTION_LOOK_MS = 20;
    private static final int MISMATCH_PAUSE_MS = 10;
    private static final int HEARTBEAT_LOOK_MS = 50;
    private static final Logger RAFT_LOG = LoggerFactory.getLogger("raft");

    private final RatisTransport transport;
    /** Not the timeouts of Ratis, which grow during a transfer. */
    private final LongSupplier electionTimerMs;
    private final RatisLeader leader;
    private final MemberLog log;
    private final CatchUps catchUps;
    private final Proposer proposer;
    private final Obstacles obstacles;
    private final Snapshots snapshots;
    private final Runnable checkSnapshot;
    private final String id;
    /** No client waits for a commit at a voter that follows, so it learns of one with the next heartbeat. */
    private final boolean reportsCommits;
    private final AtomicLong calls = new AtomicLong();
    private volatile Thread thread;
    private volatile boolean isStopped;
    private volatile boolean needsBeats;
    private volatile boolean isGathering;
    private long gatherNs = GATHER_NS;
    private volatile long lingersUntilNs = System.nanoTime();
    /** What was committed when the member was last told. */
    private long told = RaftLog.INVALID_LOG_INDEX;
    /** What it had committed by its last answer. */
    private long followerCommit = RaftLog.INVALID_LOG_INDEX;
    /** Whether its last answer came. If not, it is sent nothing long until one does. */
    private boolean answers = true;
    /** Whether its last answer said that its log does not join what was sent. */
    private boolean isMismatched;

    LeaderAppender(RaftServer.Division division, LeaderState state, FollowerInfo follower, Member member) {
        super(division, state, follower);
        this.electionTimerMs = member::electionTimerMs;
        this.transport = member.transport();
        this.leader = member.asLeader();
        this.log = member.log();
        this.catchUps = member.catchUps();
        this.proposer = member.proposer();
        this.obstacles = member.obstacles();
        this.snapshots = member.snapshots();
        this.checkSnapshot = member::checkSnapshot;
        this.id = follower.getId().toString();
        this.reportsCommits = member.settings().kind() == LogKind.DATABASE;
    }

    @Override
    public long getCallId() {
        return calls.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public long getHeartbeatWaitTimeMs() {
        return Math.min(electionTimerMs.getAsLong() / HEARTBEATS_PER_TIMER, SILENCE_LIMIT_MS) - getFollower().getLastRpcSendTime().elapsedTimeMs();
    }

    /** Ratis' own signal is lost when it comes just before the wait. */
    @Override
    public void notifyLogAppender() {
        if (isGathering ? transport.isHurried(getFollowerId()) : System.nanoTime() - lingersUntilNs >= 0 || hasAppendEntries()) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public boolean isRunning() {
        return !isStopped && super.isRunning();
    }

    /**
     * Ratis would interrupt this thread, which closes any file that it is writing. And a leader that steps down would wait for it, and hold the lock meanwhile
     * for which it may be waiting.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        isStopped = true;
        LockSupport.unpark(thread);
        return CompletableFuture.completedFuture(LifeCycle.State.CLOSING);
    }

    @Override
    public void run() throws InterruptedException {
        if (!isJoining() && getServer().getRaftConf().getPeer(getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) == null) {
            // A leader that is elected during a removal completes it, but keeps the appender; the same id could then never be added. This drops it.
            getLeaderState().restart(this);
            return;
        }
        thread = Thread.currentThread();
        leader.add(this);
        transport.threads().execute(this::beat);
        try {
            serve();
        } finally {
            leader.remove(this);
            obstacles.clear(id);
            catchUps.setBehind(this, false);
        }
    }

    private void serve() throws InterruptedException {
        int retryMs = RETRY_MS;
        while (isRunning()) {
            try {
                step();
            } catch (IOException e) {
                if (answers) {
                    RAFT_LOG.debug("cannot replicate the log to server {}: {}; retrying", getFollowerId(), e.toString());
                }
                noteFailure(e);
                retryMs = answers ? RETRY_MS : Math.min(2 * retryMs, RETRY_LIMIT_MS);
                answers = false;
                catchUps.setBehind(this, false);
                Thread.sleep(retryMs);
            } catch (IllegalStateException e) {
                // Ratis says so when its term is over.
                if (isRunning()) {
                    throw e;
                }
            }
        }
    }

    /** A member that is merely down is no obstacle: the status reports it as silent. */
    private void noteFailure(IOException failure) {
        if (failure instanceof RefusedCallException || isJoining()) {
            obstacles.failed(id, describe("the log", Member.rootMessage(failure)));
        } else {
            obstacles.clear(id);
        }
    }

    private String describe(String what, String reason) {
        return "cannot replicate " + what + " to server " + Member.shortName(id) + " at " + getFollower().getPeer().getAddress() + ": " + reason
                + "; retrying; if this persists, check the logs of both servers";
    }

    /** Ratis gives a join up when the server has not responded for a while, so one that is stuck must not count as responding. */
    private void noteResponse() {
        if (!isJoining() || obstacles.of(id) == null) {
            getFollower().updateLastRpcResponseTime();
        }
    }

    private boolean isJoining() {
        return getLeaderState().isFollowerBootstrapping(getFollower());
    }

    private void step() throws IOException, InterruptedException {
        if (isJoining()) {
            leader.admitListener(getFollower());
        }
        long lingerNs = lingersUntilNs - System.nanoTime();
        if (answers && shouldInstallSnapshot() != null) {
            catchUps.setBehind(this, true);
            awaitCompaction();
            installOrWait();
        } else if (answers && getFollower().getNextIndex() < leader.sendableEnd(getFollowerId())) {
            append(entries());
        } else if (lingerNs > 0) {
            LockSupport.parkNanos(lingerNs);
        } else if (!answers || reportsCommits && log.getLastCommittedIndex() > told || getHeartbeatWaitTimeMs() <= 0) {
            append(List.of());
        } else {
            catchUps.setBehind(this, false);
            LockSupport.parkNanos(hasAppendEntries() ? WITHHELD_LOOK_NS : TimeUnit.MILLISECONDS.toNanos(getHeartbeatWaitTimeMs()));
        }
    }

    /** Only the one that is under way: an operator's may follow each other without end. */
    private void awaitCompaction() throws InterruptedException {
        Future<?> compaction = catchUps.compaction();
        needsBeats = true;
        while (!compaction.isDone() && isRunning()) {
            Thread.sleep(COMPACTION_LOOK_MS);
        }
        needsBeats = false;
    }

    /** As many of those that the member lacks as go into one message. */
    private List<LogEntryProto> entries() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long bytes = 0;
        long end = leader.sendableEnd(getFollowerId());
        for (long index = getFollower().getNextIndex(); index < end; index++) {
            LogEntryProto entry = log.entry(index);
            if (entry == null) {
                throw new IOException("entry " + index + " was removed from the Raft log before it could be sent");
            }
            bytes += entry.getSerializedSize();
            if (bytes > RatisSettings.APPEND_SIZE.getSize() && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        catchUps.setBehind(this, bytes > RatisSettings.APPEND_SIZE.getSize());
        return entries;
    }

    private void append(List<LogEntryProto> entries) throws IOException, InterruptedException {
        long next = getFollower().getNextIndex();
        TermIndex previous = getPrevious(next);
        if (previous == null && !entries.isEmpty() && next > RaftLog.LEAST_VALID_LOG_INDEX) {
            throw new IOException("entry " + (next - 1) + " was removed from the Raft log before it could be sent");
        }
        told = log.getLastCommittedIndex();
        AppendEntriesReplyProto reply = call(() -> send(entries, previous));
        if (reply.getFollowerCommit() >= log.getNextIndex()) {
            throw new RefusedCallException("it has committed entry " + reply.getFollowerCommit() + ", which the leader's log lacks"
                    + ", so one of the two may be running on an old copy of its data");
        }
        followerCommit = reply.getFollowerCommit();
        boolean wasMismatched = isMismatched;
        isMismatched = reply.getResult() == AppendEntriesReplyProto.AppendResult.INCONSISTENCY;
        // Ratis throws if a member that has compacted is sent the first entries of a cluster again.
        long firstNeeded = reply.getFollowerCommit() + 1;
        getFollower().updateNextIndex(firstNeeded);
        if (isMismatched) {
            forgetLostEntries(reply);
            getFollower().setNextIndex(Math.max(firstNeeded,
                    getNextIndexForInconsistency(entries.isEmpty() ? RaftLog.INVALID_LOG_INDEX : next, reply.getNextIndex())));
            if (wasMismatched && !entries.isEmpty() && getFollower().getNextIndex() >= next) {
                obstacles.failed(id, describe("the log", "its log does not match the leader's before entry " + next));
            }
            Thread.sleep(wasMismatched ? MISMATCH_PAUSE_MS : 0);
        } else if (entries.isEmpty()) {
            // Without entries an answer says nothing of the disk, but for what the member has committed.
            matches(Math.min(next - 1, reply.getFollowerCommit()));
        } else {
            appended(entries.getLast());
        }
    }

    /** Ratis never sends an entry again that a member has confirmed, but the member's whole disk may have been reverted since. */
    private void forgetLostEntries(AppendEntriesReplyProto mismatch) {
        long confirmed = getFollower().getMatchIndex();
        if (mismatch.getNextIndex() <= confirmed && mismatch.getFollowerCommit() < confirmed) {
            RAFT_LOG.warn("server {} has lost acknowledged log entries up to index {}; sending them again; check its disk", Member.shortName(id), confirmed);
            // The only way to lower the match index.
            getFollower().setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
        }
    }

    /** The member has the log on its disk, up to an entry. */
    private void appended(LogEntryProto last) {
        boolean mayWait = reportsCommits && last.hasStateMachineLogEntry() && !transport.isHurried(getFollowerId());
        if (mayWait) {
            lingersUntilNs = System.nanoTime() + LINGER_NS;
        }
        isGathering = mayWait && log.getLastCommittedIndex() >= last.getIndex();
        getFollower().updateNextIndex(last.getIndex() + 1);
        matches(last.getIndex());
        if (isGathering) {
            gather();
        } else {
            gatherNs = GATHER_NS;
        }
    }

    private void gather() {
        long untilNs = System.nanoTime() + gatherNs;
        for (long leftNs = gatherNs; leftNs > 0 && isRunning() && !transport.isHurried(getFollowerId()); leftNs = untilNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
        isGathering = false;
        gatherNs = hasAppendEntries() ? Math.min(2 * gatherNs, GATHER_LIMIT_NS) : GATHER_NS;
    }

    private void matches(long index) {
        if (getFollower().updateMatchIndex(index)) {
            obstacles.clear(id);
            if (index > log.getLastCommittedIndex()) {
                leader.commit();
            }
            if (isJoining() || proposer.isHandingOver()) {
                getLeaderState().onFollowerSuccessAppendEntries(getFollower());
            }
        }
    }

    private AppendEntriesReplyProto send(List<LogEntryProto> entries, TermIndex previous) throws IOException {
        // How far each of the others has committed would be half of the message, and nobody reads it.
        AppendEntriesRequestProto request = getLeaderState().newAppendEntriesRequestProto(getFollower(), entries, previous, calls.incrementAndGet())
                .toBuilder().clearCommitInfos().build();
        long last = entries.isEmpty() ? RaftLog.INVALID_LOG_INDEX : entries.getLast().getIndex();
        AppendEntriesReplyProto reply = transport.appendEntries(getFollowerId(), request, () -> log.sync(last));
        return switch (reply.getResult()) {
            case SUCCESS, INCONSISTENCY -> reply;
            case NOT_LEADER, UNRECOGNIZED -> throw refusal(reply.getResult(), reply.getTerm());
        };
    }

    private void installOrWait() throws IOException, InterruptedException {
        try {
            install();
            obstacles.clear(id);
        } catch (RefusedCallException | UncheckedIOException e) {
            obstacles.failed(id, describe("the snapshot", Member.rootMessage(e)));
            needsBeats = true;
            checkSnapshot.run();
            Thread.sleep(SNAPSHOT_RETRY_MS);
            needsBeats = false;
        }
    }

    /** @throws UncheckedIOException when the snapshot cannot be read */
    private void install() throws IOException {
        try (SnapshotParts parts = new SnapshotParts(snapshots)) {
            LogEntryProto members = membersFor(parts);
            while (parts.hasNext()) {
                InstallSnapshotRequestProto part = parts.next(leaderRequest(parts.last()).toBuilder().setLastRaftConfigurationLogEntryProto(members).build());
                InstallSnapshotReplyProto reply = call(() -> transport.installSnapshot(part, followerCommit));
                if (reply.getResult() != InstallSnapshotResult.SUCCESS && reply.getResult() != InstallSnapshotResult.ALREADY_INSTALLED) {
                    throw refusal(reply.getResult(), reply.getTerm());
                }
            }
            getFollower().setSnapshotIndex(parts.last().getIndex());
        }
        getFollower().setAttemptedToInstallSnapshot();
        getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }

    /** See {@link SnapshotMembers}. */
    private LogEntryProto membersFor(SnapshotParts parts) throws IOException {
        // Read before the log, so that it is the list in force if none follows the snapshot.
        LogEntryProto newest = leaderRequest(parts.last()).getLastRaftConfigurationLogEntryProto();
        LogEntryProto inForce = log.membersAfter(parts.last().getIndex()).map(next -> SnapshotMembers.inForce(parts.last(), parts.savedMembers(), next))
                .orElse(newest);
        // A server that joins with the id of a removed member would conclude that it has joined, and then that it was removed. It has no list to revert to.
        boolean isReturning = isJoining() && SnapshotMembers.names(inForce, getFollowerId()) && !SnapshotMembers.names(newest, getFollowerId());
        return isReturning ? newest : inForce;
    }

    /** A request that names this leader, its term and the members. Ratis would name a later term too, in which another server leads. */
    private InstallSnapshotRequestProto leaderRequest(TermIndex last) throws IOException {
        synchronized (getServer()) {
            if (!isRunning()) {
                throw new IOException("this server is no longer the leader");
            }
            return newInstallSnapshotNotificationRequest(last);
        }
    }

    /** This server steps down if the member's term is a later one. */
    private IOException refusal(Object result, long term) {
        onFollowerTerm(term);
        return new IOException(result == AppendEntriesReplyProto.AppendResult.NOT_LEADER || result == InstallSnapshotResult.NOT_LEADER
                ? "it no longer accepts this server as the leader, in election term " + term
                : "the follower rejected the request with " + result + " in term " + term);
    }

    private <T> T call(CheckedSupplier<T, IOException> call) throws IOException {
        if (isStopped) {
            throw new IOException("this server has stopped replicating to that follower");
        }
        getFollower().updateLastRpcSendTime(false);
        needsBeats = true;
        try {
            T reply = call.get();
            noteResponse();
            answers = true;
            return reply;
        } finally {
            needsBeats = false;
        }
    }

    /** Has both sides hear of each other while the appender waits: for a slow network, a slow disk or a compaction. */
    private void beat() {
        while (isRunning()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.max(HEARTBEAT_LOOK_MS, getHeartbeatWaitTimeMs())));
            if (needsBeats && getHeartbeatWaitTimeMs() <= 0) {
                try {
                    getFollower().updateLastRpcSendTime(true);
                    send(List.of(), null);
                    noteResponse();
                } catch (IOException | IllegalStateException e) {
                    RAFT_LOG.debug("server {} did not answer a heartbeat: {}", getFollowerId(), e.toString());
                }
            }
        }
    }
}
