package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Call;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * Lengthens a candidate's wait for votes. Ratis waits one election timeout, and each voter syncs before it answers, so with a slower disk no election would
 * ever succeed. The wait doubles with each attempt, and is long at once if the candidate's own disk is slow. The save of its own vote is the last thing that a
 * candidate does before it waits.
 */
record ElectionBackoff(Votes votes, RaftPeerId self, Member member) implements Votes {
    /** A voter may have to sync a new term and then its vote. The shortest timeout is two fifths of the timer, so this many syncs cover both. */
    private static final int TIMER_SYNCS = 6;
    /** Enough to bring the shortest election timer up to the time after which a request for a vote fails. */
    private static final int TIMER_DOUBLINGS_LIMIT = 8;
    /** Long enough for a candidate to send its requests and begin to wait. */
    private static final int LONGER_TIMER_MS = 100;

    @Override
    public RaftStorageMetadata get() throws IOException {
        return votes.get();
    }

    @Override
    public void save(RaftStorageMetadata next) throws IOException {
        long startNs = System.nanoTime();
        votes.save(next);
        if (self.equals(next.getVotedFor())) {
            lengthenTimer(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        }
    }

    /** Only for a moment: Ratis keeps the length of a wait that has begun. */
    private void lengthenTimer(long syncMs) {
        long doubledMs = member.electionTimerMs() << Math.min(member.elections().countAttempt(), TIMER_DOUBLINGS_LIMIT);
        long timerMs = Math.min(Math.max(doubledMs, TIMER_SYNCS * syncMs), 2L * Call.VOTE.silenceLimitMs());
        if (timerMs > member.electionTimerMs()) {
            member.applyTimer(timerMs);
            CompletableFuture.delayedExecutor(LONGER_TIMER_MS, TimeUnit.MILLISECONDS, member.transport().threads()).execute(() -> member.applyTimer(0));
        }
    }

    @Override
    public long savedAtMs() {
        return votes.savedAtMs();
    }
}
