package dev.understudy.serve.transact;

import dev.understudy.base.vlog.Coverage;
import dev.understudy.base.vlog.Durations;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.OvsdbException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The transactions of a database that were executed since the journal was written last, and their answers, which wait for that. */
public final class Batch {
    /** When the answers have become this long, the batch ends. */
    private static final int ANSWERS_LIMIT_BYTES = 1 << 20;
    /** What is kept of the buffer for answers after a batch with large ones. */
    private static final int ANSWERS_KEPT_BYTES = 64 << 10;
    private static final int ANSWERS_FIRST_BYTES = 8 << 10;
    /** What an executed transaction takes beside its request and its answer, and each row that it changed. */
    private static final int EXECUTED_BYTES = 256;

    private static final Coverage.Counter COMMITS = Coverage.counter("txn_commit");
    private static final Coverage.Counter TRANSACTIONS = Coverage.counter("txn_answered");

    /** A transaction that was executed: a client's, whose answer is a part of {@link #answers}, or, if null, the server's own; an id if it changed anything. */
    public record Executed(PendingTransaction transaction, TransactOutcome outcome, Journal.Entry entry, int answerFrom, int answerTo) {
        public boolean isChange() {
            return entry != null;
        }

        Changes changes() {
            return ((TransactOutcome.Committed) outcome).changes();
        }
    }

    private final Journal journal;
    private final boolean alwaysDurable;
    private final List<Executed> executed = new ArrayList<>();
    private final List<Runnable> afterwards = new ArrayList<>(0);
    private JsonWriter answers = new JsonWriter(ANSWERS_FIRST_BYTES);

    /** @param alwaysDurable whether every transaction is answered only when it is on stable storage */
    Batch(Journal journal, boolean alwaysDurable) {
        this.journal = journal;
        this.alwaysDurable = alwaysDurable;
    }

    /** An empty one for the same database. */
    Batch another() {
        return new Batch(journal, alwaysDurable);
    }

    /** Where answers are written, one behind the other. */
    public JsonWriter answers() {
        return answers;
    }

    boolean isFull() {
        return answers.length() > ANSWERS_LIMIT_BYTES;
    }

    boolean isEmpty() {
        return executed.isEmpty();
    }

    /** What was executed, in order. */
    public List<Executed> executed() {
        return executed;
    }

    /** The last change, or null when there is none. */
    Executed lastChange() {
        for (Executed one : executed.reversed()) {
            if (one.isChange()) {
                return one;
            }
        }
        return null;
    }

    /** Adds a client's transaction, whose answer reaches from an offset to the end of {@link #answers}; with an entry if it changed anything. */
    void add(PendingTransaction transaction, TransactOutcome outcome, Journal.Entry entry, int answerFrom) {
        if (entry != null) {
            transaction.setFate(PendingTransaction.Fate.CHANGED);
        }
        executed.add(new Executed(transaction, outcome, entry, answerFrom, answers.length()));
    }

    /** Adds a transaction of the server's own, or one that was decided elsewhere. */
    void add(TransactOutcome.Committed outcome, Journal.Entry entry) {
        executed.add(new Executed(null, outcome, entry, 0, 0));
    }

    /** Has something done after the transactions were shown and answered. */
    void afterwards(Runnable action) {
        afterwards.add(action);
    }

    int changedRows() {
        int rows = 0;
        for (Executed one : executed) {
            rows += one.isChange() ? one.changes().rowCount() : 0;
        }
        return rows;
    }

    /** An estimate of the memory that it takes to keep this. */
    long sizeBytes() {
        long bytes = answers.array().length + (long) changedRows() * EXECUTED_BYTES;
        for (Executed one : executed) {
            bytes += EXECUTED_BYTES + (one.transaction() == null ? 0 : one.transaction().request().text().length);
        }
        return bytes;
    }

    /** Shows and answers all transactions, which are in the journal; returns whether they changed anything. */
    boolean publish(CommitListener listener) {
        boolean changed = publish(executed, listener);
        clear();
        return changed;
    }

    /** Shows and answers the transactions up to an index of the journal; returns whether they changed anything. */
    boolean publishUpTo(long index, CommitListener listener) {
        int end = 0;
        for (int i = 0; i < executed.size(); i++) {
            if (executed.get(i).isChange()) {
                if (executed.get(i).entry().index() > index) {
                    break;
                }
                end = i + 1;
            }
        }
        List<Executed> first = executed.subList(0, end);
        boolean changed = publish(first, listener);
        first.clear();
        return changed;
    }

    private boolean publish(List<Executed> all, CommitListener listener) {
        boolean changed = false;
        for (int i = 0; i < all.size(); i++) {
            Executed one = all.get(i);
            if (one.isChange()) {
                COMMITS.increment();
                show(one, listener);
                changed = true;
            }
        }
        Durations replies = listener.timings().reply();
        long nowNs = System.nanoTime();
        List<Consumer<OvsdbException>> afterSync = new ArrayList<>(0);
        for (int i = 0; i < all.size(); i++) {
            Executed one = all.get(i);
            if (one.transaction() != null) {
                TRANSACTIONS.increment();
                answerGuarded(one, replies, nowNs, afterSync);
            }
        }
        if (!afterSync.isEmpty()) {
            journal.whenDurable(failure -> afterSync.forEach(answer -> Writer.guarded(() -> answer.accept(failure))));
        }
        return changed;
    }

    private static void show(Executed one, CommitListener listener) {
        try {
            listener.committed(one.entry(), one.changes());
        } catch (RuntimeException | Error bug) {
            Writer.report(bug);
        }
    }

    private void answerGuarded(Executed one, Durations replies, long nowNs, List<Consumer<OvsdbException>> afterSync) {
        try {
            answer(one, replies, nowNs, afterSync);
        } catch (RuntimeException | Error bug) {
            Writer.report(bug);
        }
    }

    private void answer(Executed one, Durations replies, long nowNs, List<Consumer<OvsdbException>> afterSync) {
        PendingTransaction transaction = one.transaction();
        if (awaitsDisk(one)) {
            byte[] text = Arrays.copyOfRange(answers.array(), one.answerFrom(), one.answerTo());
            afterSync.add(failure -> {
                replies.add(System.nanoTime() - transaction.startNs());
                byte[] answer = failure == null ? text : PendingTransaction.withError(text, failure);
                transaction.client().answer(transaction, answer, 0, answer.length);
            });
        } else {
            replies.add(nowNs - transaction.startNs());
            transaction.client().answer(transaction, answers.array(), one.answerFrom(), one.answerTo());
        }
    }

    /** A write that changed nothing waits too: it may repeat one that is not on disk yet. */
    private boolean awaitsDisk(Executed one) {
        return one.outcome() instanceof TransactOutcome.Committed committed && (alwaysDurable || committed.durable())
                && !journal.isDurable(one.isChange() ? one.entry().index() : Long.MAX_VALUE) && (one.isChange() || alwaysDurable && ordersReads(one));
    }

    /** Has replies to later requests of the clients not wait for the answers, which wait for others. */
    void letOthersPass() {
        for (Executed one : executed) {
            if (one.transaction() != null) {
                one.transaction().letOthersPass();
            }
        }
    }

    /** Takes back what all transactions did and forgets their answers; returns them. */
    List<Executed> undo(Database database) {
        List<Executed> undone = List.copyOf(executed);
        revert(database);
        clear();
        return undone;
    }

    /** Takes back what all transactions did, until {@link #redo}. */
    void revert(Database database) {
        for (Executed one : executed.reversed()) {
            if (one.isChange()) {
                database.revert(one.changes());
            }
        }
    }

    /** Does again what {@link #revert} took back. */
    void redo(Database database) {
        for (Executed one : executed) {
            if (one.isChange()) {
                database.redo(one.changes());
            }
        }
    }

    /** Whether its client's later reads must see the state in which it ran. That also holds for a wait, and for a write that changed nothing. */
    private static boolean ordersReads(Executed one) {
        return one.transaction() != null && (one.isChange() || !OperationSurvey.onlyReads(one.transaction().params()));
    }

    /** Adds the clients that do more here than read. */
    void addWriters(Set<PendingTransaction.Client> clients) {
        for (Executed one : executed) {
            if (ordersReads(one)) {
                clients.add(one.transaction().client());
            }
        }
    }

    /** Takes out the transactions that only read, unless their client has written before. Adds the writers of this batch to the set. */
    List<PendingTransaction> takeReads(Set<PendingTransaction.Client> writers) {
        List<PendingTransaction> reads = new ArrayList<>();
        for (Iterator<Executed> all = executed.iterator(); all.hasNext(); ) {
            Executed one = all.next();
            PendingTransaction transaction = one.transaction();
            if (ordersReads(one)) {
                writers.add(transaction.client());
            } else if (transaction != null && !writers.contains(transaction.client())) {
                reads.add(transaction);
                all.remove();
            }
        }
        return reads;
    }

    /** Does what was to be done afterwards. */
    void runAfterwards() {
        if (!afterwards.isEmpty()) {
            List<Runnable> actions = List.copyOf(afterwards);
            afterwards.clear();
            actions.forEach(Writer::guarded);
        }
    }

    private void clear() {
        executed.clear();
        answers.truncate(0);
    }

    /** Gives back the memory that large answers took; when there are none. */
    void shrink() {
        if (answers.array().length > ANSWERS_KEPT_BYTES) {
            answers = new JsonWriter(ANSWERS_FIRST_BYTES);
        }
    }
}
