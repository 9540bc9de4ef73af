package dev.understudy.serve.transact;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.serve.role.ClientService;
import dev.understudy.store.record.HistoryEntry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the transactions of one database in batches: all of a batch are executed, then written to the journal in one piece, then shown to monitors
 * and answered, or held until they are committed. When the writing fails, the whole batch is undone, and its transactions are executed and written one
 * by one, so that each is answered with what became of it.
 */
public final class Transactor {
    /** What a transaction may take on an I/O loop. */
    private static final EffortLimit ON_LOOP = new EffortLimit(4096, 1 << 17, 256, 1 << 20);
    /** Waiting transactions are executed again right after a batch that changes their tables. Those of a client with more than this take turns. */
    private static final int PROMPT_WAITS_LIMIT = 64;
    /** Replacing long strings can enlarge rows without adding data. This far beyond the data limit, such a write is refused too. */
    private static final int OVER_LIMIT_PERCENT = 12;
    private static final Logger LOG = LoggerFactory.getLogger("transaction");
    private static final RateLimit FAILED_WRITES = new RateLimit(5, 5);

    private final boolean reserved;
    private final Journal journal;
    private final CommitListener listener;
    private final Execution.Means means;
    private final Consumer<PendingTransaction> retry;

    private final ReleaseGate gate;
    private final ArrayDeque<Runnable> afterBatch = new ArrayDeque<>();
    private final WaitingTransactions waiting;
    private final Admission admission;
    /** Who decides on what may change something, or null when that is decided here. */
    private Execution.Elsewhere elsewhere;
    /** Only the writer sets it. Other threads read its row counts. */
    private volatile Database database;
    private Batch batch;
    /** Told when something is in the journal, before it is released. */
    private Consumer<Batch> written = executed -> { };
    /** The index in the journal of the last change that the database holds and that is not in the batch. */
    private long index;
    /** Whether something is to be done before anything else is executed. */
    private boolean batchIsOver;
    /** Whether something was shown since those who watch were told. */
    private boolean shown;

    /**
     * @param reserved whether the database is one of the server's own, which clients may not change
     * @param alwaysDurable whether every transaction is answered only when it is on stable storage
     * @param elsewhere who gets the transactions that may change something, or null when they are committed here
     * @param retry has a transaction executed again; any thread may call
     */
    Transactor(Database database, Journal journal, CommitListener listener, boolean reserved, boolean alwaysDurable, Execution.Means means,
            Execution.Elsewhere elsewhere, Consumer<PendingTransaction> retry) {
        this.database = database;
        this.journal = journal;
        this.listener = listener;
        this.reserved = reserved;
        this.batch = new Batch(journal, alwaysDurable);
        this.means = means;
        this.gate = new ReleaseGate(means.budget());
        this.admission = new Admission(gate);
        this.elsewhere = elsewhere;
        this.retry = retry;
        this.waiting = new WaitingTransactions(means.timer(), retry);
    }

    public Database database() {
        return database;
    }

    public ReleaseGate gate() {
        return gate;
    }

    WaitingTransactions waiting() {
        return waiting;
    }

    Admission admission() {
        return admission;
    }

    /** Serves clients so from now on. */
    public void serve(ClientService service) {
        admission.serve(service);
    }

    /** Has writers wait, whatever the service, or not any more. */
    public void setPaused(boolean now) {
        admission.setPaused(now);
    }

    /** Whether operations that change something are refused. */
    public boolean refusesWriters() {
        return admission.refusesWriters();
    }

    /** The index in the journal up to which the database holds everything; with nothing half done. */
    public long index() {
        return index;
    }

    /** Whether the batch should end, however much there is to do. */
    boolean isBatchOver() {
        return batch.isFull() || batchIsOver;
    }

    /** Runs something with nothing half done. */
    void afterBatch(Runnable action) {
        afterBatch.add(action);
    }

    /** Runs something with nothing half done, and before anything else. */
    void endBatchWith(Runnable action) {
        afterBatch.add(action);
        batchIsOver = true;
    }

    /** Ends the batch, and starts a read before the actions that wait for that. One of them may be a conversion, which takes the rows away. */
    private void endBatchWithRead(Runnable start) {
        afterBatch.addFirst(start);
        batchIsOver = true;
    }

    /** From now on others decide on what may change something; or this server, if null. With nothing half done. */
    public void decideElsewhere(Execution.Elsewhere others) {
        if (elsewhere != others) {
            elsewhere = others;
            waiting.all().forEach(retry);
        }
    }

    /** Executes a transaction as part of the batch; returns false when that would take too long here. */
    boolean execute(PendingTransaction transaction, boolean mayTakeLong) {
        if (elsewhere != null && elsewhere.takesUnseen(transaction)) {
            forward(transaction, elsewhere);
            return true;
        } else if (admission.defers(transaction)) {
            waiting.remove(transaction);
            transaction.letOthersPass();
            return true;
        } else if (admission.isExpired(transaction, means.clockMs())) {
            afterBatch(() -> transaction.refuse(new OvsdbException(ErrorTag.TIMED_OUT, "the reservation for this change has ended")));
            return true;
        } else if (!gate.isEmpty() && admission.readsPast(transaction, means.nowMs())) {
            endBatchWithRead(() -> read(transaction));
            return true;
        }
        return executeGuarded(transaction, mayTakeLong);
    }

    private boolean executeGuarded(PendingTransaction transaction, boolean mayTakeLong) {
        JsonWriter answers = batch.answers();
        int from = answers.length();
        JsonRpcWriter.beginReply(answers, transaction.request());
        int resultsFrom = answers.length();
        try {
            return execute(transaction, mayTakeLong, from);
        } catch (RuntimeException | Error bug) {
            answers.truncate(resultsFrom);
            LOG.error("{}: internal error in a transaction; please report this bug", database.schema().name(), bug);
            new OvsdbException(ErrorTag.INTERNAL_ERROR, bug.toString()).write(answers.beginArray());
            answers.endArray();
            finish(transaction, new TransactOutcome.Failed(), null, from);
            return true;
        }
    }

    private boolean execute(PendingTransaction transaction, boolean mayTakeLong, int answerFrom) {
        // A short request starts with the small limit on any thread, so that a large read leaves the writer.
        EffortLimit effort = mayTakeLong && transaction.isLong() ? EffortLimit.ofMemory(Math.max(means.budget().freeBytes(), ON_LOOP.memoryBytes())) : ON_LOOP;
        TransactionContext context = context(transaction, effort);
        boolean forwards = elsewhere != null && !OperationSurvey.changesNothing(transaction.params());
        TransactOutcome outcome = forwards ? TransactRequest.screen(database, context, transaction.params(), batch.answers())
                : TransactRequest.execute(database, context, transaction.params(), batch.answers());
        if (refusesAnswer(transaction, outcome, answerFrom)) {
            return true;
        }
        switch (outcome) {
            case TransactOutcome.TooLong() -> {
                batch.answers().truncate(answerFrom);
                transaction.setTakesLong();
                if (OperationSurvey.onlyReads(transaction.params())) {
                    waiting.remove(transaction);
                    // The batch ends here, or the snapshot would have later writes of the same client.
                    endBatchWithRead(() -> readInTurn(transaction));
                } else if (effort == ON_LOOP || means.budget().dropCaches()) {
                    return mayTakeLong && executeGuarded(transaction, true);
                } else {
                    refuseResults(transaction, "the transaction needs more than the " + effort.memoryBytes()
                            + " bytes of memory that are free; change or select fewer rows at a time", answerFrom);
                }
            }
            case TransactOutcome.Waiting(long timeoutMillis) -> {
                batch.answers().truncate(answerFrom);
                waiting.add(transaction, database, timeoutMillis, context.elapsedMillis());
                transaction.setBlocked();
                transaction.letOthersPass();
            }
            case TransactOutcome.Failed() -> {
                transaction.setFate(admission.fateOfFailed(transaction));
                finish(transaction, outcome, null, answerFrom);
            }
            case TransactOutcome.Committed(Changes changes, String comment, boolean durable) -> {
                String excess = elsewhere == null ? excess(transaction, changes) : null;
                if (excess != null) {
                    undo(changes, new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, excess + ", or give the server a larger heap (-Xmx)"));
                    finish(transaction, new TransactOutcome.Failed(), null, answerFrom);
                } else if (!forwards) {
                    String client = journal.namesClients() && !changes.isEmpty() ? transaction.origin() : "";
                    finish(transaction, outcome, changes.isEmpty() ? null : append(changes, comment, client), answerFrom);
                } else {
                    batch.answers().truncate(answerFrom);
                    forward(transaction, elsewhere);
                }
            }
        }
        return true;
    }

    /** The limit that the changes break, with a hint; or null. */
    private String excess(PendingTransaction transaction, Changes changes) {
        MemoryBudget budget = means.budget();
        for (int t = 0; t < changes.tables().size(); t++) {
            TableChanges table = changes.tables().get(t);
            for (int r = 0; r < table.rows().size(); r++) {
                RowChange row = table.rows().get(r);
                long bytes = row.isDelete() ? 0 : row.after().footprintBytes();
                if (bytes > budget.rowLimitBytes() && (row.isInsert() || bytes > row.before().footprintBytes())) {
                    return "row " + row.uuid() + " of table " + table.table().name() + " would exceed " + budget.rowLimitBytes() + " bytes; split it";
                }
            }
        }
        // Records name their clients when there is an archive, which holds the text of all removed values several times.
        if (journal.namesClients() && Footprint.ofRemovedValues(changes) > budget.partBytes()) {
            return "the transaction deletes or overwrites more than the " + budget.partBytes() + " bytes that can be archived at a time; change fewer rows";
        }
        long roomBytes = budget.dataLimitBytes() - budget.bytes(Use.DATA);
        long formBytes = -roomBytes > budget.dataLimitBytes() / 100 * OVER_LIMIT_PERCENT ? Footprint.ofObjectsBesideBases(changes) : 0;
        boolean isFull = (transaction.isLong() || roomBytes < ON_LOOP.memoryBytes())
                && ChangeDigest.of(changes).growthBytes() + formBytes > Math.max(0, roomBytes);
        return isFull ? "the databases would exceed their limit of " + budget.dataLimitBytes() + " bytes of memory; delete rows" : null;
    }

    /** Takes back the transaction that was executed last, and adds an error to its results. */
    private void undo(Changes changes, OvsdbException error) {
        JsonWriter answers = batch.answers();
        database.revert(changes);
        answers.truncate(answers.length() - 1);
        error.write(answers);
        answers.endArray();
    }

    /** Starts a transaction that only reads, beside the writer, on what everybody may see. With nothing half done. */
    private void read(PendingTransaction transaction) {
        transaction.client().answer(transaction, new LongAnswer(transaction, database, releasedContents(), reserved, means.nowMs()));
    }

    /** The same, but when something of its own client is held, as soon as that is released. */
    private void readInTurn(PendingTransaction transaction) {
        if (!gate.isEmpty() && gate.holdsChangesOf(transaction.client())) {
            gate.afterwards(() -> read(transaction));
        } else {
            read(transaction);
        }
    }

    /** Starts the transactions that only read and have waited for too long for what others wrote. With nothing half done. */
    public void startPatientReads() {
        if (gate.isStuck(means.nowMs())) {
            gate.takeReads().forEach(this::read);
        }
    }

    /** Undoes and refuses a transaction whose answer is too long to reach its client. Returns whether it did. */
    private boolean refusesAnswer(PendingTransaction transaction, TransactOutcome outcome, int answerFrom) {
        long limitBytes = transaction.client().answerLimitBytes(transaction);
        boolean isAnswered = outcome instanceof TransactOutcome.Committed || outcome instanceof TransactOutcome.Failed;
        if (!isAnswered || batch.answers().length() - answerFrom <= limitBytes) {
            return false;
        }
        if (outcome instanceof TransactOutcome.Committed committed) {
            database.revert(committed.changes());
        }
        batch.answers().truncate(answerFrom);
        refuseResults(transaction, "the results exceed the " + limitBytes + " bytes that the servers have the memory to forward"
                + "; select in a transaction that does not write, or send it to the active server or leader", answerFrom);
        return true;
    }

    private void refuseResults(PendingTransaction transaction, String reason, int answerFrom) {
        JsonWriter answers = batch.answers();
        JsonRpcWriter.beginReply(answers, transaction.request());
        answers.beginArray();
        new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, reason).write(answers);
        answers.endArray();
        finish(transaction, new TransactOutcome.Failed(), null, answerFrom);
    }

    private TransactionContext context(PendingTransaction transaction, EffortLimit effort) {
        return transaction.context(database, admission.refusesWriters(), reserved, means.nowMs(), effort, lock -> {
            means.writer().noteAssert();
            return transaction.client().holdsLock(lock);
        });
    }

    /** The contents as everybody may see them; with nothing half done. */
    public DatabaseSnapshot releasedContents() {
        return gate.releasedContents(database);
    }

    private void forward(PendingTransaction transaction, Execution.Elsewhere others) {
        waiting.remove(transaction);
        transaction.letOthersPass();
        if (OperationSurvey.mayBlock(transaction.params())) {
            transaction.setBlocked();
        }
        afterBatch.add(() -> others.forward(transaction));
    }

    private void finish(PendingTransaction transaction, TransactOutcome outcome, Journal.Entry entry, int answerFrom) {
        waiting.remove(transaction);
        JsonRpcWriter.endReply(batch.answers());
        batch.add(transaction, outcome, entry, answerFrom);
    }

    /** Appends a transaction to the journal, or undoes it. */
    private Journal.Entry append(Changes changes, String comment, String client) {
        try {
            return journal.append(changes, comment, client);
        } catch (RuntimeException | Error e) {
            database.revert(changes);
            throw e;
        }
    }

    /** Makes a change of the server's own, if it is for this server to make; when it fails the log says so. */
    void change(ServiceModel.Edit edit, String comment) {
        if (admission.admitsOwnChanges()) {
            try {
                Changes changes = edit.commit(database);
                if (!changes.isEmpty()) {
                    batch.add(new TransactOutcome.Committed(changes, comment, false), append(changes, comment, ""));
                }
            } catch (RuntimeException | Error e) {
                LOG.warn("{}: the server's own update, such as of a connection's status, failed and was dropped: {}; if this repeats, report it as a bug",
                        database.schema().name(), e.getMessage());
            }
        }
    }

    /** Makes a change that was decided elsewhere, as part of the batch. */
    void apply(Execution.Foreign change) {
        Execution.Identified done = change.apply(database);
        if (done != null) {
            batch.add(new TransactOutcome.Committed(done.changes(), "", false), done.entry());
        }
    }

    /** Replaces the contents by those up to an index of the journal, of the same schema; with nothing half done or held. The caller tells those who watch. */
    public void replace(Database next, long nextIndex) {
        database = next;
        index = nextIndex;
        gate.pass(nextIndex);
        waiting.all().forEach(retry);
    }

    /** Ends the batch, and does what was to be done then. */
    void endBatch() {
        try {
            finishBatches();
        } finally {
            while (!afterBatch.isEmpty()) {
                Writer.guarded(afterBatch.remove());
            }
            batchIsOver = false;
            batch.shrink();
        }
    }

    /** Ends the batch, and those that come of the transactions that waited for it. */
    private void finishBatches() {
        while (finishBatch()) {
            for (PendingTransaction transaction : waiting.outdate(database.takeChangedTables())) {
                if (waiting.countOf(transaction.client()) > PROMPT_WAITS_LIMIT || transaction.isLong() || !execute(transaction, false)) {
                    retry.accept(transaction);
                }
            }
        }
    }

    /** Writes what the batch changed, shows it and answers, or holds it; returns whether anything changed. */
    private boolean finishBatch() {
        List<Batch.Executed> failed = List.of();
        try {
            journal.flush();
        } catch (RuntimeException | Error e) {
            if (FAILED_WRITES.allows(LOG, Level.ERR)) {
                LOG.error("{}", e.getMessage());
            }
            failed = batch.undo(database);
        }
        boolean changed = settle();
        for (Batch.Executed executed : failed) {
            changed |= repeat(executed);
        }
        tellShown();
        return changed;
    }

    /** Shows and answers what was executed and is in the journal, or holds it; returns whether it changed anything. */
    private boolean settle() {
        if (gate.isOpen() && gate.isEmpty()) {
            boolean changed = batch.publish(listener);
            shown |= changed;
            return changed;
        }
        Batch.Executed last = batch.lastChange();
        if (last != null) {
            index = last.entry().index();
            Writer.guarded(() -> written.accept(batch));
        }
        if (gate.lets(index)) {
            gate.pass(index);
            shown |= batch.publish(listener);
        } else if (!batch.isEmpty()) {
            batch.letOthersPass();
            batch = gate.hold(batch, index, means.nowMs());
        }
        shown |= gate.publish(listener);
        return last != null;
    }

    private void tellShown() {
        if (shown) {
            shown = false;
            Writer.guarded(listener::batchEnded);
        }
    }

    /** Executes and writes one transaction of a batch that could not be written as a whole; returns whether it changed anything. */
    private boolean repeat(Batch.Executed executed) {
        PendingTransaction transaction = executed.transaction();
        if (transaction == null) {
            LOG.warn("{}: cannot write the server's own update, such as of a connection's status, to the database file, so it was dropped; check the disk",
                    database.schema().name());
            return false;
        }
        execute(transaction, true);
        try {
            journal.flush();
        } catch (RuntimeException | Error e) {
            batch.undo(database);
            refuse(transaction, e instanceof OvsdbException error ? error : new OvsdbException(ErrorTag.INTERNAL_ERROR, e.toString()));
        }
        return settle();
    }

    /** Answers with the results of a transaction that is undone, and the error that undid it. */
    private void refuse(PendingTransaction transaction, OvsdbException error) {
        JsonWriter answers = batch.answers();
        JsonRpcWriter.beginReply(answers, transaction.request());
        TransactOutcome outcome = TransactRequest.execute(database, context(transaction, EffortLimit.UNLIMITED), transaction.params(), answers);
        if (outcome instanceof TransactOutcome.Committed committed && !committed.changes().isEmpty()) {
            undo(committed.changes(), error);
        }
        finish(transaction, new TransactOutcome.Failed(), null, 0);
    }

    /**
     * From now on only what is released is shown; all that was executed until now is.
     *
     * @param executedIndex the index in the journal of what was executed last
     * @param wasWritten given a batch when that is in the journal, before it is released
     */
    public void closeGate(long executedIndex, Consumer<Batch> wasWritten) {
        index = executedIndex;
        written = wasWritten;
        gate.close(executedIndex);
    }

    /** Tells of records that the database was brought up to, and shows what is released of them. */
    public void applied(List<HistoryEntry> records) {
        for (HistoryEntry record : records) {
            batch.add(new TransactOutcome.Committed(record.changes(), "", false),
                    new Journal.Entry(record.position().index(), record.position().id(), true, record.provenance()));
        }
        finishBatches();
    }

    /** Shows what has been released. */
    public void publishReleased() {
        shown |= gate.publish(listener);
        tellShown();
    }

    /** Takes back what is not released; returns it, oldest first. The journal keeps it. */
    public List<Batch.Executed> takeBack() {
        List<Batch.Executed> undone = gate.undo(database, listener);
        index = gate.shown();
        return undone;
    }
}
