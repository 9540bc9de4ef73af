package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * Measures how long a candidate takes to save its own vote.
 *
 * @param onOwnVote gets that time in ms, on the candidate's thread and before it asks for the other votes
 */
record TimedVotes(Votes votes, RaftPeerId self, LongConsumer onOwnVote) implements Votes {
    @Override
    public RaftStorageMetadata get() throws IOException {
        return votes.get();
    }

    @Override
    public void save(RaftStorageMetadata next) throws IOException {
        long startNs = System.nanoTime();
        votes.save(next);
        if (self.equals(next.getVotedFor())) {
            onOwnVote.accept(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        }
    }

    @Override
    public long savedAtMs() {
        return votes.savedAtMs();
    }
}
