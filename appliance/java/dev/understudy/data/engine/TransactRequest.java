package dev.understudy.data.engine;

import dev.understudy.data.engine.Operation.Member;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Executes the operations of one "transact" request (RFC 7047 sections 4.1.3 and 5.2), straight from the text of its parameters, and writes
 * the results. A request that waits is executed again from the start by another object.
 */
public final class TransactRequest {
    /** What a changed row takes beside its values, until its record is written. */
    static final int CHANGED_ROW_BYTES = 300;
    /** How often a text exists at once, in a growing buffer and on its way from there. */
    private static final int TEXT_COPIES = 4;
    /** A part of the results ends with the operation that takes it past this much work, so that other clients get their turn. */
    private static final int PART_LIMIT_STEPS = 1 << 16;
    private static final byte[] UUID = JsonWriter.encodeName("uuid");
    private static final byte[] COUNT = JsonWriter.encodeName("count");

    /** Ends an execution whose "wait" is not satisfied. */
    private static final class Unsatisfied extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final long timeoutMillis;

        Unsatisfied(long timeoutMillis) {
            super("wait", null, false, false);
            this.timeoutMillis = timeoutMillis;
        }
    }

    /** What a name in "uuid-name" or ["named-uuid", NAME] stands for. */
    private static final class Symbol {
        private UuidAtom uuid;
        private boolean created;

        Symbol(UuidAtom uuid) {
            this.uuid = uuid;
        }
    }

    private final Database database;
    private final TransactionContext context;
    private final JsonReader reader;
    private final DatumReader datums;
    private final RowReader rows;
    private final Operation operation;
    private final Transaction transaction;
    private final RowFinder finder;
    private final Effort effort;
    private final JsonWriter results;
    private Map<String, Symbol> symbols;
    /** Null unless the database is a snapshot. */
    private Lookups lookups;
    /** How long the text of a part of the results may be; 0 when they are written in one piece. */
    private int partBytes;
    /** What is written in parts and not yet completely, or null. */
    private SelectResult selection;
    /** How much more memory the execution may take. */
    private long allowedBytes;
    /** The place of the current operation in the request, from 1. */
    private int number;
    /** Null until there is one. */
    private StringBuilder comment;
    private boolean durable;
    /** As in {@link #screen}. */
    private boolean isScreening;

    private TransactRequest(Database database, TransactionContext context, JsonReader reader, JsonWriter results) {
        this.database = database;
        this.context = context;
        this.reader = reader;
        this.results = results;
        this.datums = new DatumReader(reader, name -> symbol(name).uuid, database.interner());
        this.rows = new RowReader(reader, datums);
        this.operation = new Operation(reader);
        this.effort = new Effort(context.effort().steps());
        this.transaction = new Transaction(database, effort);
        this.allowedBytes = context.effort().memoryBytes();
        this.finder = new RowFinder(context.effort().scannedRows(), effort);
    }

    /**
     * Executes a request; called by the writer of the database.
     *
     * @param reader stands at the parameters: an array of the database's name and the operations
     * @param results where the array of results is written; untouched when the outcome is to try again
     */
    public static TransactOutcome execute(Database database, TransactionContext context, JsonReader reader, JsonWriter results) {
        return run(new TransactRequest(database, context, reader, results), results);
    }

    /**
     * Checks the client's rights and locks on a copy that may lag, for a request that another server decides. Changes nothing. The request passes, as
     * {@link TransactOutcome.Committed}, whatever the copy's rows say about its waits, UUIDs, mutations, references and indexes. The operations after such a
     * failure are still checked, because the other server may execute them without knowing the client's rights.
     */
    public static TransactOutcome screen(Database database, TransactionContext context, JsonReader reader, JsonWriter results) {
        TransactRequest request = new TransactRequest(database, context, reader, results);
        request.isScreening = true;
        return run(request, results);
    }

    private static TransactOutcome run(TransactRequest request, JsonWriter results) {
        int resultsStart = results.length();
        try {
            return request.execute();
        } catch (Unsatisfied wait) {
            request.transaction.abort();
            results.truncate(resultsStart);
            return new TransactOutcome.Waiting(wait.timeoutMillis);
        } catch (EffortExceeded e) {
            request.transaction.abort();
            results.truncate(resultsStart);
            return new TransactOutcome.TooLong();
        } catch (RuntimeException | Error fault) {
            request.transaction.abort();
            results.truncate(resultsStart);
            throw fault;
        }
    }

    /**
     * Begins to execute a request that only reads; nothing is written until {@link #writePart}.
     *
     * @param database not changed by anybody until all is written
     * @param lookups for this request and these contents
     * @param reader stands at the parameters
     * @param results where the array of results is written
     */
    public static TransactRequest read(Database database, Lookups lookups, TransactionContext context, JsonReader reader, JsonWriter results) {
        TransactRequest request = new TransactRequest(database, context, reader, results);
        request.lookups = lookups;
        return request;
    }

    /** Continues for a limited amount of work, or until the text has a length, which must be more than it has. Returns whether the results are complete. */
    public boolean writePart(int bytes) {
        partBytes = bytes;
        return (number == 0 ? execute() : goOn()) != null;
    }

    /** The memory that this holds between two parts. */
    public long heldBytes() {
        return selection == null ? 0 : selection.heldBytes();
    }

    private void charge(long bytes) {
        allowedBytes -= bytes;
        if (allowedBytes < 0) {
            throw new EffortExceeded();
        }
    }

    /** Charges the rows that were found. The record repeats the values for each; the request's own size covers the first. */
    private void chargeChanges(int valueBytes) {
        charge((long) finder.count() * CHANGED_ROW_BYTES + Math.max(0L, finder.count() - 1) * valueBytes * TEXT_COPIES);
    }

    private TransactOutcome execute() {
        results.beginArray();
        reader.beginArray();
        reader.nextElement();
        reader.skipValue();
        return goOn();
    }

    /** Returns null when a part is full before the end. */
    private TransactOutcome goOn() {
        if (selection != null && !selection.write(results, partBytes)) {
            return null;
        }
        selection = null;
        long partEndSteps = effort.steps() + PART_LIMIT_STEPS;
        while (reader.nextElement()) {
            number++;
            int resultStart = results.length();
            try {
                operation.read(number);
                execute(operation.kind());
                checkAllowed(operation.kind());
                operation.leave();
            } catch (OvsdbException e) {
                if (isScreening && !isRefusal(e)) {
                    return pass();
                }
                transaction.abort();
                results.truncate(resultStart);
                e.write(results);
                for (int rest = operation.count() - number; rest > 0; rest--) {
                    results.nullValue();
                }
                results.endArray();
                return new TransactOutcome.Failed();
            }
            if (partBytes > 0 && (selection != null || results.length() >= partBytes || effort.steps() > partEndSteps)) {
                return null;
            }
        }
        return isScreening ? pass() : commit();
    }

    /** Whether a screening fails with an error. A restricted client's request must not pass unchecked, since the other server's schema may be newer. */
    private boolean isRefusal(OvsdbException e) {
        return e.tag() == ErrorTag.NOT_OWNER || e.tag() != ErrorTag.ABORTED && (context.readOnly() || context.access() != AccessControl.NONE);
    }

    private TransactOutcome pass() {
        transaction.abort();
        results.endArray();
        return new TransactOutcome.Committed(Changes.NONE, "", false);
    }

    private TransactOutcome commit() {
        try {
            // Collected rows, and those that lose a weak reference, take as much memory as the others.
            transaction.allowRows(allowedBytes / CHANGED_ROW_BYTES);
            Changes changes = transaction.commit();
            results.endArray();
            return new TransactOutcome.Committed(changes, comment == null ? "" : comment.toString(), durable);
        } catch (OvsdbException e) {
            e.write(results);
            results.endArray();
            return new TransactOutcome.Failed();
        }
    }

    private void execute(Operation.Kind kind) {
        switch (kind) {
            case INSERT -> insert();
            case SELECT -> select();
            case UPDATE -> update();
            case MUTATE -> mutate();
            case DELETE -> delete();
            case WAIT -> await();
            case COMMIT -> {
                operation.require(Member.DURABLE, JsonToken.BOOLEAN);
                operation.checkMembers();
                operation.seek(Member.DURABLE);
                durable |= reader.readBoolean();
                writeEmpty();
            }
            case ABORT -> {
                operation.checkMembers();
                throw new OvsdbException(ErrorTag.ABORTED, "aborted by request");
            }
            case COMMENT -> {
                operation.require(Member.COMMENT, JsonToken.STRING);
                operation.checkMembers();
                operation.seek(Member.COMMENT);
                comment = comment == null ? new StringBuilder() : comment;
                comment.append(comment.isEmpty() ? "" : "\n").append(reader.readString());
                writeEmpty();
            }
            case ASSERT -> {
                String lock = operation.findId(Member.LOCK);
                if (lock == null) {
                    operation.require(Member.LOCK, JsonToken.STRING);
                }
                operation.checkMembers();
                if (!context.lockHeld().test(lock)) {
                    throw new OvsdbException(ErrorTag.NOT_OWNER, "Asserted lock " + lock + " not held.");
                }
                writeEmpty();
            }
        }
    }

    /** Comes after the execution, as the peer reports what else is wrong first. */
    private void checkAllowed(Operation.Kind kind) {
        if (kind.modifies && (context.readOnly() || context.reserved())) {
            throw new OvsdbException(ErrorTag.NOT_ALLOWED, context.reserved()
                    ? kind.word + " operation not allowed on table in reserved database " + database.schema().name()
                    : kind.word + " operation not allowed when database server is in read only mode");
        }
    }

    private void writeEmpty() {
        results.beginObject().endObject();
    }

    private void writeCount(int count) {
        results.beginObject().name(COUNT).value(count).endObject();
    }

    private Symbol symbol(String name) {
        if (symbols == null) {
            symbols = new HashMap<>();
        }
        return symbols.computeIfAbsent(name, n -> new Symbol(newUuid()));
    }

    private UuidAtom newUuid() {
        return UuidAtom.of(database.uuids().nextHigh(), database.uuids().nextLow());
    }

    private void insert() {
        Table table = operation.table(database);
        boolean explicit = operation.find(Member.UUID, JsonToken.STRING);
        String name = operation.findId(Member.UUID_NAME);
        operation.require(Member.ROW, JsonToken.OBJECT);
        operation.checkMembers();
        UuidAtom uuid = explicit ? explicitUuid(table) : null;
        if (name != null) {
            Symbol symbol = symbol(name);
            if (symbol.created) {
                operation.seek(Member.UUID_NAME);
                throw OvsdbException.about(ErrorTag.DUPLICATE_UUID_NAME, reader, reader.position(),
                        "This \"uuid-name\" appeared on an earlier \"insert\" operation.");
            }
            symbol.created = true;
            if (uuid != null) {
                symbol.uuid = uuid;
            }
            uuid = symbol.uuid;
        } else if (uuid == null) {
            uuid = newUuid();
        }
        operation.seek(Member.ROW);
        Datum[] columns = table.defaults();
        rows.readRow(table.schema(), columns, null);
        checkDefaults(table, columns);
        charge(CHANGED_ROW_BYTES);
        transaction.insert(table, uuid, columns);
        if (context.access() != AccessControl.NONE) {
            context.access().checkInsert(table.schema(), database.row(table.schema(), uuid));
        }
        results.beginObject().name(UUID);
        DatumWriter.writeUuid(results, uuid.high(), uuid.low());
        results.endObject();
    }

    private UuidAtom explicitUuid(Table table) {
        operation.seek(Member.UUID);
        int start = reader.position();
        UuidAtom uuid = UuidAtom.parse(reader.readString());
        if (uuid == null) {
            throw OvsdbException.syntax(reader, start, "bad uuid");
        }
        if (!transaction.isUnused(table, uuid)) {
            if (isScreening) {
                return newUuid();
            }
            throw OvsdbException.about(ErrorTag.DUPLICATE_UUID, reader, start,
                    "This UUID would duplicate a UUID already present within the \"" + table.schema().name()
                            + "\" table or deleted from this table within the same transaction.");
        }
        return uuid;
    }

    /** Checks what nobody gave; a value that was given was checked when it was read, and may be the default only when that is allowed. */
    private static void checkDefaults(Table table, Datum[] columns) {
        for (int c = 0; c < table.constrainedDefaults().size(); c++) {
            ColumnSchema column = table.constrainedDefaults().get(c);
            if (columns[column.index()] == column.defaultDatum()) {
                column.type().checkAtoms(column.defaultDatum());
            }
        }
    }

    private void select() {
        Table table = operation.table(database);
        operation.require(Member.WHERE, JsonToken.ARRAY);
        boolean hasColumns = operation.find(Member.COLUMNS, JsonToken.ARRAY);
        boolean hasSort = operation.find(Member.SORT, JsonToken.ARRAY);
        operation.checkMembers();
        Condition condition = readCondition(table);
        List<ColumnSchema> columns = hasColumns ? readColumns(table, Member.COLUMNS) : table.schema().allColumns();
        List<ColumnSchema> sort = hasSort ? readColumns(table, Member.SORT) : List.of();
        if (lookups == null) {
            finder.find(table, condition);
        } else {
            lookups.find(number, finder, table, condition);
        }
        if (finder.count() > context.effort().selectedRows()) {
            throw new EffortExceeded();
        }
        List<Row> found = finder.rows(table);
        if (!sort.isEmpty()) {
            found.sort((a, b) -> compare(a, b, sort));
        }
        write(new SelectResult(found, columns));
    }

    private void write(SelectResult selected) {
        if (partBytes > 0) {
            selection = selected.write(results, partBytes) ? null : selected;
            return;
        }
        int from = results.length();
        if (!selected.write(results, (int) Math.min(from + allowedBytes / TEXT_COPIES, Integer.MAX_VALUE))) {
            throw new EffortExceeded();
        }
        charge((long) (results.length() - from) * TEXT_COPIES);
    }

    private static int compare(Row a, Row b, List<ColumnSchema> columns) {
        for (ColumnSchema column : columns) {
            int order = a.compare(column, b);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    private Condition readCondition(Table table) {
        operation.seek(Member.WHERE);
        return Condition.read(reader, table.schema(), datums);
    }

    private List<ColumnSchema> readColumns(Table table, Member member) {
        operation.seek(member);
        return rows.readColumns(table.schema());
    }

    private void update() {
        Table table = operation.table(database);
        operation.require(Member.WHERE, JsonToken.ARRAY);
        operation.require(Member.ROW, JsonToken.OBJECT);
        operation.checkMembers();
        operation.seek(Member.ROW);
        Datum[] values = new Datum[table.schema().columns().size()];
        List<ColumnSchema> columns = new ArrayList<>();
        int from = reader.position();
        rows.readRow(table.schema(), values, columns);
        int valueBytes = reader.position() - from;
        for (ColumnSchema column : columns) {
            if (!column.isMutable()) {
                throw operation.error(ErrorTag.CONSTRAINT_VIOLATION,
                        "Cannot update immutable column " + column.name() + " in table " + table.schema().name() + ".");
            }
        }
        finder.find(table, readCondition(table));
        checkUpdate(table, columns, false);
        chargeChanges(valueBytes);
        if (finder.count() > 1) {
            columns.forEach(column -> Interner.markRepeated(values[column.index()]));
        }
        for (int i = 0; i < finder.count(); i++) {
            modify(table, finder.slot(i), values, columns);
        }
        writeCount(finder.count());
    }

    /** The record also lists the elements that leave a set or a map, which the request does not. */
    private void modify(Table table, int slot, Datum[] contents, List<ColumnSchema> columns) {
        Row before = table.row(slot);
        transaction.revise(table, slot, contents);
        charge(table.row(slot).arrayBytes());
        for (ColumnSchema column : columns) {
            if (column.type().isComposite()) {
                charge(Math.max(0, before.get(column).footprintBytes() - contents[column.index()].footprintBytes()) * TEXT_COPIES);
            }
        }
    }

    private void checkUpdate(Table table, List<ColumnSchema> columns, boolean mutate) {
        if (context.access() != AccessControl.NONE) {
            context.access().checkUpdate(table.schema(), finder.rows(table), columns, mutate);
        }
    }

    private void mutate() {
        Table table = operation.table(database);
        operation.require(Member.WHERE, JsonToken.ARRAY);
        operation.require(Member.MUTATIONS, JsonToken.ARRAY);
        operation.checkMembers();
        operation.seek(Member.MUTATIONS);
        int from = reader.position();
        List<Mutation> mutations = Mutation.readAll(reader, table.schema(), datums);
        int valueBytes = reader.position() - from;
        finder.find(table, readCondition(table));
        if (mutations.isEmpty()) { // It counts, which everybody may.
            writeCount(finder.count());
            return;
        }
        List<ColumnSchema> columns = new ArrayList<>(2);
        for (Mutation mutation : mutations) {
            if (!columns.contains(mutation.column())) {
                columns.add(mutation.column());
            }
        }
        checkUpdate(table, columns, true);
        chargeChanges(valueBytes);
        if (finder.count() > 1) {
            mutations.forEach(mutation -> Interner.markRepeated(mutation.argument()));
        }
        for (int i = 0; i < finder.count(); i++) {
            int slot = finder.slot(i);
            Row before = table.row(slot);
            Datum[] contents = new Datum[table.schema().columns().size()];
            for (Mutation mutation : mutations) {
                int column = mutation.column().index();
                contents[column] = apply(mutation, contents[column] != null ? contents[column] : before.get(column));
            }
            modify(table, slot, contents, columns);
            charge(Footprint.ofUnpackedElements(before, table.row(slot), contents));
        }
        writeCount(finder.count());
    }

    private Datum apply(Mutation mutation, Datum value) {
        effort.spend(1L + mutation.steps(value));
        try {
            return mutation.apply(value);
        } catch (OvsdbException e) {
            if (isScreening) {
                return value;
            }
            throw e;
        }
    }

    private void delete() {
        operation.require(Member.WHERE, JsonToken.ARRAY);
        Table table = operation.table(database);
        operation.checkMembers();
        finder.find(table, readCondition(table));
        if (context.access() != AccessControl.NONE) {
            context.access().checkDelete(table.schema(), finder.rows(table));
        }
        chargeChanges(0);
        for (int i = 0; i < finder.count(); i++) {
            transaction.delete(table, finder.slot(i));
        }
        writeCount(finder.count());
    }

    private void await() {
        long timeoutMillis = operation.find(Member.TIMEOUT, JsonToken.NUMBER) ? readTimeout() : Long.MAX_VALUE;
        operation.require(Member.WHERE, JsonToken.ARRAY);
        boolean hasColumns = operation.find(Member.COLUMNS, JsonToken.ARRAY);
        operation.require(Member.UNTIL, JsonToken.STRING);
        operation.require(Member.ROWS, JsonToken.ARRAY);
        Table table = operation.table(database);
        operation.checkMembers();
        Condition condition = readCondition(table);
        List<ColumnSchema> columns = hasColumns
                ? readColumns(table, Member.COLUMNS)
                : table.schema().allColumns().stream().filter(column -> column != ColumnSchema.VERSION).toList();
        if (timeoutMillis < 0) {
            operation.seek(Member.TIMEOUT);
            throw OvsdbException.syntax(reader, reader.position(), "timeout must be nonnegative");
        }
        boolean untilEqual = readUntil();
        operation.seek(Member.ROWS);
        Set<List<Datum>> expected = rows.readRows(table, columns);
        finder.find(table, condition);
        Set<List<Datum>> actual = new HashSet<>();
        for (int i = 0; i < finder.count() && actual.size() <= expected.size(); i++) {
            List<Datum> values = RowReader.valuesOf(table.row(finder.slot(i)), columns);
            values.forEach(value -> effort.spend(value.size()));
            actual.add(values);
        }
        // A client with a role waits on the copy. Otherwise it could have its request executed later, on rows that its role was not checked against.
        boolean isJudged = !isScreening || timeoutMillis > 0 && context.access() != AccessControl.NONE;
        if (isJudged && actual.equals(expected) != untilEqual) {
            if (context.mayWait(timeoutMillis)) {
                throw new Unsatisfied(timeoutMillis);
            }
            throw new OvsdbException(ErrorTag.TIMED_OUT, timeoutMillis == 0
                    ? "\"where\" clause test failed"
                    : "\"wait\" timed out after " + context.elapsedMillis() + " ms");
        }
        writeEmpty();
    }

    private boolean readUntil() {
        operation.seek(Member.UNTIL);
        int start = reader.position();
        String until = reader.readString();
        if (!until.equals("==") && !until.equals("!=")) {
            throw OvsdbException.syntax(reader, start, "\"until\" must be \"==\" or \"!=\"");
        }
        return until.equals("==");
    }

    private long readTimeout() {
        operation.seek(Member.TIMEOUT);
        if (!reader.readNumber()) {
            throw operation.typeMismatch(Member.TIMEOUT);
        }
        return reader.longValue();
    }
}
