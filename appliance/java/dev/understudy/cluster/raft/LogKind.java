package dev.understudy.cluster.raft;

import dev.understudy.data.value.UuidAtom;

/** What a replicated log holds. Clusters and voters share the code, but each has its own stored format. */
public enum LogKind {
    /** A clustered database. Members are named by UUIDs, entries are cut into {@link EntryChunks}, and the log always follows a snapshot. */
    DATABASE,
    /** The registers of a group that votes. Members have names, entries are stored whole, and a new log has no snapshot. */
    REGISTERS;

    boolean isMemberId(String text) {
        return this == REGISTERS ? !text.isEmpty() : UuidAtom.parse(text) != null;
    }
}
