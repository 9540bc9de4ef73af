package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.AccessControl;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.storage.RowDifference;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The transaction of an undo or a restore. It takes the way of a client's transaction, so a cluster's follower forwards it. See also {@link SourceCommit}. */
final class OperatorTransaction implements PendingTransaction.Client {
    static final int ANSWER_LIMIT_SECONDS = 120;
    /** A guard for a weak reference reads a whole table on the writer. Beyond this, only the last rehearsal finds a new reference. */
    static final long GUARD_LIMIT_ROWS = 500_000;
    /** How often the text exists while its buffer grows, and what a row takes while the transaction is executed. */
    static final int TEXT_COPIES = 3;
    private static final int ROW_BYTES = 300;
    private static final String UNKNOWN = "it is not known whether the change was committed; check with \"understudy log\" on the active server or leader";

    private final ServedDatabase database;
    private final Leader leader;
    private final String origin;
    private final JsonRpcMessage request;
    private final Reservation memory;
    private final int rowCount;
    /** Null if the outcome is unknown. */
    private final CompletableFuture<byte[]> answer = new CompletableFuture<>();
    private volatile boolean isWithdrawn;

    /** The database has refused the transaction, and nothing has changed. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final String tag;

        RefusedException(String tag, String details) {
            super(details.isEmpty() ? tag : tag + ": " + details);
            this.tag = tag;
        }

        static RefusedException outdated() {
            return new RefusedException(ErrorTag.TIMED_OUT.word(), "");
        }

        /** Whether a guard has failed: a row has changed since the plan was made. The end of the reservation counts too. */
        boolean isOutdated() {
            return tag.equals(ErrorTag.TIMED_OUT.word());
        }

        String tag() {
            return tag;
        }

        boolean isReadOnly() {
            return tag.equals(ErrorTag.NOT_ALLOWED.word());
        }
    }

    /** @param guarded the database of the plan, if the transaction is to fail when more than bookkeeping has changed in its way; or null */
    OperatorTransaction(ServedDatabase database, Leader leader, Plan plan, DatabaseSnapshot guarded, String comment, String origin) {
        this.database = database;
        this.leader = leader;
        this.origin = origin;
        this.memory = plan.memory();
        JsonWriter text = new JsonWriter();
        Reservation textMemory = memory.part();
        Runnable charge = () -> textMemory.resize((long) TEXT_COPIES * text.length());
        JsonRpcWriter.beginRequest(text, PendingTransaction.OPERATOR_ID, "transact");
        text.beginArray().value(database.name());
        List<RowDifference> rows = plan.deltas().stream().map(RowDelta::key)
                .map(row -> new RowDifference(row.table(), row.uuid(), plan.now(row), plan.then(row))).toList();
        this.rowCount = rows.size();
        for (RowDifference row : guarded == null ? List.<RowDifference>of() : rows) {
            row.writeGuard(text, plan.bookkeeping().essence(row.table(), row.before()));
            charge.run();
        }
        for (RowDifference row : rows) {
            row.writeOperations(text);
            charge.run();
        }
        for (TableSnapshot table : guarded == null ? List.<TableSnapshot>of() : guarded.tables()) {
            guardWeakReferences(table, plan, text);
            charge.run();
        }
        text.beginObject().name("op").value("comment").name("comment").value(comment).endObject();
        text.beginObject().name("op").value("commit").name("durable").value(true).endObject().endArray();
        JsonRpcWriter.endRequest(text);
        this.request = JsonRpcMessage.parse(text.toByteArray());
        textMemory.resize(text.length());
    }

    /** Fails the transaction if a row of a table has come to refer to a deleted row. */
    private static void guardWeakReferences(TableSnapshot table, Plan plan, JsonWriter text) {
        for (ColumnSchema column : table.schema().columns()) {
            BaseType key = column.type().key();
            if (!key.isWeakReference() || column.type().isMap() || column.isEphemeral() || plan.bookkeeping().isMaintained(table.schema(), column)) {
                continue;
            }
            plan.rows().stream().filter(row -> row.table().name().equals(key.reference().table()) && plan.deletes(row))
                    .limit(GUARD_LIMIT_ROWS / (table.rowCount() + 1)).forEach(row -> {
                        text.beginObject().name("op").value("wait").name("table").value(table.schema().name()).name("timeout").value(0);
                        DatumWriter.write(text.name("where").beginArray().beginArray().value(column.name()).value("includes"), row.uuid());
                        text.endArray().endArray().name("columns").beginArray().value("_uuid").endArray().name("until").value("==");
                        text.name("rows").beginArray().endArray().endObject();
                    });
        }
    }

    /** Executes it on the writer and reverts it, unseen. Returns what it would change, with garbage collection and dropped weak references. */
    Changes rehearse() throws RefusedException {
        try (Reservation trial = memory.part()) {
            trial.grow(request.workBytes() + (long) rowCount * ROW_BYTES);
            // The database may collect many more rows than the plan has.
            return rehearse(EffortLimit.ofMemory(trial.bytes() + trial.roomBytes()));
        }
    }

    private Changes rehearse(EffortLimit effort) throws RefusedException {
        JsonWriter results = new JsonWriter();
        AtomicBoolean isTooLarge = new AtomicBoolean();
        Execution execution = database.model().execution();
        CompletableFuture<Changes> effects = CompletableFuture.supplyAsync(() -> {
            Database contents = execution.transactor().database();
            TransactionContext context = new TransactionContext(false, false, lock -> false, AccessControl.NONE, 0, effort);
            TransactOutcome outcome = TransactRequest.execute(contents, context, request.params(), results);
            isTooLarge.set(outcome instanceof TransactOutcome.TooLong);
            if (!(outcome instanceof TransactOutcome.Committed committed)) {
                return Changes.NONE;
            }
            contents.revert(committed.changes());
            return committed.changes();
        }, execution::executeLong).completeOnTimeout(null, ANSWER_LIMIT_SECONDS, TimeUnit.SECONDS);
        if (effects.join() == null) {
            throw new ArchiveException("nothing was changed: the database does not respond; see \"understudy status\"");
        } else if (isTooLarge.get()) {
            throw memory.refusal(memory.roomBytes() + 1);
        }
        requireSuccess(new JsonReader(results.toByteArray()));
        return effects.join();
    }

    JsonRpcMessage request() {
        return request;
    }

    void commit() throws RefusedException {
        MessageId id = new MessageId(request.text(), request.idFrom(), request.idTo());
        PendingTransaction transaction = new PendingTransaction(this, database, request, id, System.nanoTime());
        database.model().transact(transaction, null);
        byte[] text = leader.await(answer, ANSWER_LIMIT_SECONDS);
        if (text == null) {
            isWithdrawn = true;
            database.model().cancel(transaction, null);
        }
        JsonRpcMessage reply = text == null ? null : JsonRpcMessage.parse(text);
        if (reply != null && !reply.hasResult()) {
            requireNoError(reply.error());
        }
        if (reply == null || !reply.hasResult()) {
            throw new ArchiveException(UNKNOWN);
        }
        requireSuccess(reply.result());
    }

    static void requireSuccess(JsonReader results) throws RefusedException {
        results.beginArray();
        while (results.nextElement()) {
            requireNoError(results);
        }
    }

    static void requireNoError(JsonReader result) throws RefusedException {
        if (result.peek() != JsonToken.OBJECT) {
            result.skipValue();
            return;
        }
        String tag = null;
        String details = "";
        result.beginObject();
        while (result.nextMember()) {
            switch (result.name()) {
                case "error" -> tag = result.readString();
                case "details" -> details = result.readString();
                default -> result.skipValue();
            }
        }
        if (tag != null) {
            throw new RefusedException(tag, details);
        }
    }

    @Override
    public boolean isGone() {
        return isWithdrawn;
    }

    @Override
    public String origin() {
        return origin;
    }

    @Override
    public String description() {
        return "the control socket";
    }

    @Override
    public boolean holdsLock(String lock) {
        return false;
    }

    @Override
    public Principal principal() {
        return Principal.ADMINISTRATOR;
    }

    @Override
    public void answer(PendingTransaction transaction, byte[] text, int from, int to) {
        answer.complete(Arrays.copyOfRange(text, from, to));
    }

    @Override
    public void canceled(PendingTransaction transaction) {
        answer.complete(null);
    }

    @Override
    public void outcomeUnknown(PendingTransaction transaction) {
        answer.complete(null);
    }
}
