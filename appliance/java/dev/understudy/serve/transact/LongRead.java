package dev.understudy.serve.transact;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.JsonRpcWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The execution of a transaction that only reads, and much, where it holds up nobody. */
final class LongRead {
    private static final int FIRST_ANSWER_BYTES = 64 << 10;
    private static final Logger LOG = LoggerFactory.getLogger("transaction");

    private final PendingTransaction transaction;
    private final Database origin;
    private final DatabaseSnapshot snapshot;
    private final boolean readOnly;
    private final Execution.Means means;

    /** @param snapshot the contents of the database to be read */
    LongRead(PendingTransaction transaction, Database database, DatabaseSnapshot snapshot, boolean readOnly, Execution.Means means) {
        this.transaction = transaction;
        this.origin = database;
        this.snapshot = snapshot;
        this.readOnly = readOnly;
        this.means = means;
    }

    void start() {
        execute(this::run);
    }

    private void execute(Runnable step) {
        means.readers().execute(() -> {
            long startNs = System.nanoTime();
            step.run();
            TransactionCost.charge(transaction, System.nanoTime() - startNs);
        });
    }

    private void run() {
        Database view = origin.readOnlyView(snapshot);
        JsonWriter text = new JsonWriter(FIRST_ANSWER_BYTES);
        JsonRpcWriter.beginReply(text, transaction.request());
        int resultsFrom = text.length();
        TransactionContext context = transaction.context(view, true, readOnly, means.nowMs(), EffortLimit.UNLIMITED);
        LongAnswer answer = new LongAnswer(TransactRequest.read(view, context, transaction.params(), text), text, this::execute);
        try {
            if (!answer.makePart()) {
                transaction.client().answer(transaction, answer);
                return;
            }
        } catch (RuntimeException | Error bug) {
            text.truncate(resultsFrom);
            writeBug(view, bug, text);
            JsonRpcWriter.endReply(text);
        }
        transaction.client().answer(transaction, text.array(), 0, text.length());
    }

    /** Logs a defect of ours that a transaction met, and writes its results: that error. */
    static void writeBug(Database database, Throwable bug, JsonWriter answer) {
        LOG.error("{}: internal error in a transaction", database.schema().name(), bug);
        answer.beginArray();
        new OvsdbException(ErrorTag.INTERNAL_ERROR, bug.toString()).write(answer);
        answer.endArray();
    }
}
