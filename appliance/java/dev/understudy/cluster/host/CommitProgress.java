package dev.understudy.cluster.host;

import dev.understudy.serve.transact.Writer;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** How far this server's copy has come in the log, and whether it leads. {@link ClusterStateMachine} advances it. Used on the database's writer. */
final class CommitProgress {
    static final long NO_TERM = 0;

    /** Actions by the index of the database's history that they wait for. */
    private final TreeMap<Long, List<Runnable>> waiting = new TreeMap<>();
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
        if (index <= committed.index()) {
            action.run();
        } else {
            waiting.computeIfAbsent(index, key -> new ArrayList<>()).add(action);
        }
    }

    /** Runs the actions whose index is committed and shown now. */
    void runDue() {
        Map<Long, List<Runnable>> due = waiting.headMap(committed.index(), true);
        if (!due.isEmpty()) {
            List<Runnable> actions = due.values().stream().flatMap(List::stream).toList();
            due.clear();
            actions.forEach(Writer::guarded);
        }
    }
}
