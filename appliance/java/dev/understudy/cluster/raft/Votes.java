package dev.understudy.cluster.raft;

import java.io.IOException;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/** The term that a member has reached, and its vote in that term. Thread-safe; only a save waits for the disk. */
interface Votes {
    /** What was saved last. */
    RaftStorageMetadata get() throws IOException;

    /** The saved term never goes back. Ratis' candidate saves without the division's lock, so an older term can come late; it is skipped. */
    void save(RaftStorageMetadata next) throws IOException;

    /** When the last save was, in ms since 1970; 0 when it was before this member's start. */
    long savedAtMs();
}
