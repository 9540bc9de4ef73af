package dev.understudy.cluster.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** Told what becomes of the log of a cluster, and asked by other members. */
public interface LogListener {
    /**
     * Writes the database with which the cluster begins, as a standalone file.
     *
     * @return false when this member does not have it
     */
    boolean begin(Path file) throws IOException;

    // ---- by one thread at a time, in the order of the log ----

    /**
     * The database is now that of a snapshot, whatever it was before: a standalone file, or the one in the member's own file.
     *
     * @param index the index of the last entry that the file stands for
     */
    void restored(Path file, long term, long index) throws IOException;

    /** Whether a short entry would be taken without waiting. */
    boolean isIdle();

    /** An entry is committed. */
    void committed(long term, long index, byte[] entry);

    /** A term has begun: of what was proposed before, nothing more will be committed. */
    void termBegan(long term, long index);

    /** This member leads from now on, and has heard of everything that was committed before. */
    void leads(long term);

    // ---- by any thread, which must not be kept waiting ----

    /** This member does not lead any more. */
    void leadsNoMore();

    /** Another member leads, or this one is about to. */
    void leaderChanged();

    /** The members are others now; their addresses by id. */
    void membersChanged(SortedMap<String, String> members);

    /** Another member, or a server that wants to be one, says something; returns the answer, which may come later. */
    CompletableFuture<byte[]> asked(byte[] message);

    /** The log of the server at an address contradicts this member's. Only the logs of databases can show that. */
    default void contradictedBy(String address) {}

    /** Ratis has stopped this member because it has no vote, which need not be committed yet. It is to be restarted; nothing has failed. */
    void needsRestart();

    /** The snapshot is to be written again: it is damaged, or the file has entries that were replaced. */
    void needsCompaction();

    /** An invariant of the commit path is violated. This member must neither serve nor return. */
    void violated(String invariant);

    /** This member cannot go on. */
    void failed(String reason);
}
