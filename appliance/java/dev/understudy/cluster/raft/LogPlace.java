package dev.understudy.cluster.raft;

import org.apache.ratis.server.protocol.TermIndex;

/** The term and the index of an entry. Ratis' own go through a cache that costs more than it saves. It compares them with any other kind. */
record LogPlace(long getTerm, long getIndex) implements TermIndex {
    @Override
    public boolean equals(Object other) {
        return other instanceof TermIndex that && getTerm == that.getTerm() && getIndex == that.getIndex();
    }

    @Override
    public int hashCode() {
        return Long.hashCode(getTerm) ^ Long.hashCode(getIndex);
    }

    /** Ratis asks during an election, and the method that a record has takes milliseconds to link. */
    @Override
    public String toString() {
        return "(t:" + getTerm + ", i:" + getIndex + ")";
    }
}
