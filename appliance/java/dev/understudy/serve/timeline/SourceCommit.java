package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.storage.RowDifference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Commits the transaction of an undo or a restore at a recorder's source. That server takes no reservation, so others may write after the last rehearsal.
 * Further guards cover what such a write could do to the plan's effects.
 *
 * @param effects of the rehearsal
 */
record SourceCommit(Leader leader, Plan plan, DatabaseSnapshot planned, List<RowDelta> effects) {
    private static final String UNKNOWN = "the source did not confirm the change, so it is not known whether it was committed; "
            + "check with \"understudy log\" once the recorder is recording";

    /** @throws OperatorTransaction.RefusedException only if the plan is outdated */
    void commit(JsonRpcMessage request) throws OperatorTransaction.RefusedException {
        try (Reservation memory = plan.memory().part()) {
            requireChosenUuids();
            JsonWriter text = begin();
            guardCollectedRows(text);
            guardWeakTargets(text);
            guardNames(text);
            guardSiblings(text);
            memory.grow((long) OperatorTransaction.TEXT_COPIES * (text.length() + request.text().length));
            JsonReader operations = request.params();
            operations.beginArray();
            operations.nextElement();
            operations.skipValue();
            while (operations.nextElement()) {
                operations.peek();
                int from = operations.position();
                operations.skipValue();
                text.raw(Arrays.copyOfRange(operations.text(), from, operations.position()));
            }
            OperatorTransaction.requireSuccess(send(text, UNKNOWN));
        } catch (OperatorTransaction.RefusedException e) {
            if (e.isOutdated() || e.tag().equals(ErrorTag.DUPLICATE_UUID.word())) {
                throw OperatorTransaction.RefusedException.outdated();
            }
            throw new ArchiveException("nothing was changed: " + (e.isReadOnly() || e.tag().equals(ErrorTag.PERMISSION_ERROR.word())
                    ? "the source does not let this recorder write (" + ClientIdentity.printable(e.getMessage())
                            + "); give --follow a remote and a certificate with write access, restart the recorder, and repeat the command"
                    : "the source refused the transaction: " + ClientIdentity.printable(e.getMessage())), e);
        }
    }

    private JsonWriter begin() {
        return new JsonWriter().beginArray().value(planned.schema().name());
    }

    /** Returns the results. */
    private JsonReader send(JsonWriter params, String unanswered) throws OperatorTransaction.RefusedException {
        CompletableFuture<JsonRpcMessage> call = leader.source().transact(params.endArray().toByteArray());
        JsonRpcMessage reply = leader.await(call.exceptionally(_ -> null), OperatorTransaction.ANSWER_LIMIT_SECONDS);
        call.cancel(false);
        if (reply != null && !reply.hasResult()) {
            OperatorTransaction.requireNoError(reply.error());
        }
        if (reply == null || !reply.hasResult()) {
            throw new ArchiveException(unanswered);
        }
        return reply.result();
    }

    /** Inserts one row in a transaction that aborts. An old server rejects the UUID, and another implementation might ignore it. */
    private void requireChosenUuids() throws OperatorTransaction.RefusedException {
        RowKey row = plan.rows().stream().filter(plan::inserts).findFirst().orElse(null);
        if (row == null) {
            return;
        }
        JsonWriter text = begin();
        new RowDifference(row.table(), row.uuid(), null, plan.then(row)).writeOperations(text);
        guardExistence(text, row);
        text.beginObject().name("op").value("abort").endObject();
        try {
            OperatorTransaction.requireSuccess(send(text, "nothing was changed: the source does not respond; see \"understudy status\""));
        } catch (OperatorTransaction.RefusedException e) {
            if (e.isOutdated() || e.tag().equals(ErrorTag.SYNTAX_ERROR.word()) && e.getMessage().contains("'uuid'")) {
                throw new ArchiveException("nothing was changed: the source cannot insert a row under a given UUID, so deleted rows cannot return; "
                        + "that needs Open vSwitch 2.13 or later. To get the rows as a file, use: understudy restore --output", e);
            } else if (!e.tag().equals(ErrorTag.ABORTED.word())) {
                throw e;
            }
        }
    }

    /** The rows that the database deletes because of the plan must be those that the operator saw. */
    private void guardCollectedRows(JsonWriter text) {
        for (RowDelta row : effects.stream().filter(each -> each.isDelete() && !plan.deletes(each.key())).toList()) {
            new RowDifference(row.table(), row.uuid(), row.removed(), null).writeGuard(text, plan.bookkeeping().essence(row.table(), row.removed()));
        }
    }

    /** The source would silently drop a weak reference to a row that has just been deleted. */
    private void guardWeakTargets(JsonWriter text) {
        effects.stream().flatMap(row -> Reference.all(planned.schema(), row.table(), row.added()).stream()).filter(reference -> !reference.isStrong())
                .map(Reference::target).filter(target -> !plan.inserts(target)).distinct().forEach(target -> guardExistence(text, target));
    }

    private static void guardExistence(JsonWriter text, RowKey row) {
        Datum[] anything = new Datum[row.table().columns().size()];
        new RowDifference(row.table(), row.uuid(), anything, null).writeGuard(text, anything);
    }

    /** Rows such as ACLs must differ from their siblings, so the set that gains one must have no others than the plan knows. */
    private void guardSiblings(JsonWriter text) {
        for (RowDelta row : effects.stream().filter(each -> plan.now(each.key()) != null).toList()) {
            Datum[] sets = new Datum[row.table().columns().size()];
            Reference.all(planned.schema(), row.table(), row.added()).stream()
                    .filter(reference -> reference.owns() && !plan.bookkeeping().keys(reference.target().table(), Bookkeeping.Kind.UNIQUE).isEmpty())
                    .forEach(reference -> sets[reference.column().index()] = plan.now(row.key())[reference.column().index()]);
            if (Arrays.stream(sets).anyMatch(Objects::nonNull)) {
                new RowDifference(row.table(), row.uuid(), sets, null).writeGuard(text, sets);
            }
        }
    }

    /** No other row may have taken a name that returns. The schema has no index for these, so each guard reads its table. */
    private void guardNames(JsonWriter text) {
        for (TableSnapshot table : planned.tables().stream().filter(each -> each.schema().isRoot()).toList()) {
            for (List<ColumnSchema> key : plan.bookkeeping().keys(table.schema(), Bookkeeping.Kind.UNIQUE)) {
                Map<List<Datum>, List<UuidAtom>> holders = new LinkedHashMap<>();
                effects.stream().filter(row -> row.table() == table.schema() && plan.then(row.key()) != null && key.stream().anyMatch(row::concerns))
                        .limit(OperatorTransaction.GUARD_LIMIT_ROWS / (table.rowCount() + 1))
                        .forEach(row -> holders.put(DuplicateCheck.values(key, plan.then(row.key())), new ArrayList<>()));
                if (!holders.isEmpty()) {
                    table.forEach(row -> Optional.ofNullable(holders.get(DuplicateCheck.values(key, row.copyColumns())))
                            .ifPresent(known -> known.add(row.uuid())));
                }
                holders.forEach((values, known) -> guardName(text, table.schema(), key, values, known));
            }
        }
    }

    private static void guardName(JsonWriter text, TableSchema table, List<ColumnSchema> key, List<Datum> values, List<UuidAtom> holders) {
        text.beginObject().name("op").value("wait").name("table").value(table.name()).name("timeout").value(0).name("where").beginArray();
        for (int i = 0; i < key.size(); i++) {
            RowDifference.clause(text, key.get(i), "==", values.get(i));
        }
        holders.forEach(uuid -> RowDifference.clause(text, ColumnSchema.UUID, "!=", uuid));
        text.endArray().name("columns").beginArray().value("_uuid").endArray().name("until").value("==").name("rows").beginArray().endArray().endObject();
    }
}
