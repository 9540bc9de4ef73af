package dev.understudy.cluster.host;

import dev.understudy.serve.forward.IncomingTransactions;
import dev.understudy.serve.forward.IndexWaits;
import dev.understudy.store.record.Position;

/** How far this server's copy has come in the log, and whether it leads. {@link ClusterStateMachine} advances it. Used on the database's writer. */
final class CommitProgress {
    static final long NO_TERM = IncomingTransactions.NO_TERM;

    private final IndexWaits waits = new IndexWaits(() -> committed().index());
    private Position committed;
    private volatile long term;
    private long leading = NO_TERM;

    /** Up to where everything is committed. */
    Position committed() {
        return committed;
    }

    void setCommitted(Position position) {
        committed = position;
    }

    /** The last term that has begun. Any thread may call. */
    long term() {
        return term;
    }

    void setTerm(long begun) {
        term = begun;
    }

    /** The term in which this server leads, or {@link #NO_TERM}. */
    long leading() {
        return leading;
    }

    boolean leads() {
        return leading != NO_TERM;
    }

    void setLeading(long ledTerm) {
        leading = ledTerm;
    }

    /** Runs an action once the copy has come to an index of the database's history. */
    void whenAt(long index, Runnable action) {
        waits.whenAt(index, action);
    }

    /** Runs the actions whose index is committed and shown now. */
    void runDue() {
        waits.runDue();
    }
}
