package dev.understudy.serve.transact;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.Lookups;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.TextParts;
import dev.understudy.net.wire.JsonRpcWriter;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** The answer to a transaction that only reads. It is executed on a snapshot as the client takes it, so it may be of any length. */
public final class LongAnswer implements TextParts {
    private static final int FIRST_BYTES = 256;
    private static final int KEPT_BYTES = 128 << 10;

    private final PendingTransaction transaction;
    private final DatabaseSnapshot snapshot;
    private final Lookups lookups;
    private final JsonWriter text = new JsonWriter(FIRST_BYTES);
    private final Supplier<TransactRequest> start;
    private TransactRequest request;
    /** Where the text begins that is not handed over yet. The writer needs the character before it. */
    private int partFrom;
    private boolean isHandedOver;
    private boolean isComplete;

    /**
     * Call on the writer, with nothing half done.
     *
     * @param reserved whether the database is one of the server's own
     */
    LongAnswer(PendingTransaction transaction, Database database, DatabaseSnapshot snapshot, boolean reserved, long nowMs) {
        this.transaction = transaction;
        this.snapshot = snapshot;
        this.lookups = new Lookups(database, snapshot, transaction.params());
        this.start = () -> {
            Database view = database.readOnlyView(snapshot);
            TransactionContext context = transaction.context(view, true, reserved, nowMs, EffortLimit.UNLIMITED, transaction.client()::holdsLock);
            return TransactRequest.read(view, lookups, context, transaction.params(), text);
        };
        JsonRpcWriter.beginReply(text, transaction.request());
    }

    public DatabaseSnapshot snapshot() {
        return snapshot;
    }

    @Override
    public ByteBuffer next(int wantedBytes) {
        if (isComplete) {
            return null;
        }
        long startNs = System.nanoTime();
        beginPart(KEPT_BYTES);
        request = request != null ? request : start.get();
        isComplete = request.writePart(Math.max(wantedBytes, text.length() + 1));
        if (isComplete) {
            JsonRpcWriter.endReply(text);
        }
        TransactionCost.logIfSlow(transaction, System.nanoTime() - startNs);
        isHandedOver = isComplete || text.length() >= wantedBytes;
        return ByteBuffer.wrap(text.array(), partFrom, isHandedOver ? text.length() - partFrom : 0);
    }

    private void beginPart(int keptBytes) {
        if (isHandedOver) {
            text.beginPart(keptBytes);
            partFrom = 1;
            isHandedOver = false;
        }
    }

    @Override
    public void rest() {
        beginPart(FIRST_BYTES);
    }

    @Override
    public long heldBytes() {
        return (request == null ? 0 : request.heldBytes()) + lookups.heldBytes() + text.array().length + transaction.request().text().length;
    }

    /** All of it, for a client to which it cannot go in parts. */
    byte[] whole() {
        JsonWriter whole = new JsonWriter();
        for (ByteBuffer part = next(KEPT_BYTES); part != null; part = next(KEPT_BYTES)) {
            whole.append(part.array(), part.position(), part.remaining());
        }
        return whole.toByteArray();
    }
}
