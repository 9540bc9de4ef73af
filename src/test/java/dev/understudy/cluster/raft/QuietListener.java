package dev.understudy.cluster.raft;

import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** Listens to a log for somebody who cares only for its contents: it echoes messages, and passes over who leads and who is a member. */
abstract class QuietListener implements LogListener {
    @Override
    public CompletableFuture<byte[]> asked(byte[] message) {
        return CompletableFuture.completedFuture(message);
    }

    @Override
    public boolean isIdle() {
        return true;
    }

    @Override
    public void termBegan(long term, long index) {}

    @Override
    public void leads(long term) {}

    @Override
    public void leadsNoMore() {}

    @Override
    public void leaderChanged() {}

    @Override
    public void membersChanged(SortedMap<String, String> members) {}

    @Override
    public void needsRestart() {}

    @Override
    public void needsCompaction() {}

    @Override
    public void violated(String invariant) {
        failed(invariant);
    }
}
