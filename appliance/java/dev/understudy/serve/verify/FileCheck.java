package dev.understudy.serve.verify;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.RowReader;
import dev.understudy.store.record.StoredRecords;
import dev.understudy.store.record.TransactionVisitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Reads a database's file again, and compares one slice of its rows with the memory. Records change rows independently of each other, so a slice needs no
 * other rows, and a check holds no more than one slice. Used by one thread.
 */
final class FileCheck implements TransactionVisitor {
    private static final int SLICE_ROWS = 200_000;
    private static final int INTERNED_VALUES = 1 << 12;
    private static final int MOMENT_LIMIT_MS = 5_000;
    /** After how many rows the pace is asked. */
    private static final int STEP_ROWS = 64;
    static final String SUBJECT = "file";

    private final DatabaseSnapshot memory;
    private final Slice slice;
    private final Pace pace;
    private final RowReader reader;
    private final Map<RowKey, Datum[]> rows = new HashMap<>();
    /** A record may say only at its end whether its changes are differences. */
    private final Map<RowKey, byte[]> changed = new HashMap<>();
    private boolean hasDifferences;
    private TableSchema table;
    private int count;

    /** The rows whose buckets leave a remainder. */
    record Slice(int index, int count) {
        static int count(DatabaseSnapshot contents) {
            return 1 + contents.rowCount() / SLICE_ROWS;
        }

        boolean holds(UuidAtom row) {
            return Buckets.of(row) % count == index;
        }
    }

    private record Moment(DatabaseSnapshot contents, StoredRecords records) {}

    private FileCheck(DatabaseSnapshot memory, Slice slice, Pace pace) {
        this.memory = memory;
        this.slice = slice;
        this.pace = pace;
        this.reader = new RowReader(memory.schema(), new Interner(INTERNED_VALUES));
    }

    /** A difference counts only if it is found twice, since the file may be cut or replaced while it is read. */
    static Check run(ServedDatabase database, Slice slice, Pace pace) {
        Check first = runOnce(database, slice, pace);
        return first.outcome() == Check.Outcome.DIFFERENT ? runOnce(database, slice, pace) : first;
    }

    private static Check runOnce(ServedDatabase database, Slice slice, Pace pace) {
        CompletableFuture<Moment> taken = new CompletableFuture<>();
        database.withMoment(now -> taken.complete(new Moment(now.snapshot(), database.model().stored(now.commit().lastPersistentId()))), null);
        Moment moment = taken.completeOnTimeout(null, MOMENT_LIMIT_MS, TimeUnit.MILLISECONDS).join();
        try {
            FileCheck check = moment == null || moment.records() == null ? null : new FileCheck(moment.contents(), slice, pace);
            if (check == null || !moment.records().read(check, check::endRecord)) {
                return new Check(SUBJECT, Check.Outcome.UNKNOWN, "was not checked, because "
                        + (moment == null ? "the database is busy" : "it is being rewritten or was replaced") + "; try again");
            }
            List<String> different = check.compare();
            return different.isEmpty() ? new Check(SUBJECT, Check.Outcome.SAME, "has the same contents as the memory")
                    : new Check(SUBJECT, Check.Outcome.DIFFERENT, "differs from the memory in " + Check.list(different, false));
        } catch (IOException e) {
            return new Check(SUBJECT, Check.Outcome.UNKNOWN, "cannot be read: " + IoErrors.reason(e));
        } catch (OvsdbException | JsonException e) {
            return new Check(SUBJECT, Check.Outcome.DIFFERENT, "is damaged: " + ClientIdentity.printable(e.getMessage()));
        }
    }

    @Override
    public void differences(boolean differences) {
        hasDifferences = differences;
    }

    @Override
    public void table(String name) {
        table = memory.schema().table(name);
        if (table == null) {
            throw new JsonException("it has rows of an unknown table " + name);
        }
    }

    @Override
    public void row(byte[] text, int from, int to, JsonReader value) {
        if (++count % STEP_ROWS == 0) {
            pace.step();
        }
        UuidAtom uuid = UuidAtom.parse(text, from, to);
        if (uuid == null) {
            throw new JsonException("a row of " + table.name() + " has no valid UUID");
        } else if (!slice.holds(uuid)) {
            value.skipValue();
            return;
        }
        RowKey key = new RowKey(table, uuid);
        if (value.peek() == JsonToken.NULL) {
            value.readNull();
            rows.remove(key);
        } else if (rows.containsKey(key)) {
            int start = value.position();
            value.skipValue();
            changed.put(key, Arrays.copyOfRange(value.text(), start, value.position()));
        } else {
            reader.use(value);
            rows.put(key, reader.readNew(table));
        }
    }

    private void endRecord() {
        changed.forEach((key, text) -> {
            reader.use(new JsonReader(text));
            reader.readChanged(key.table(), rows.get(key), hasDifferences);
        });
        changed.clear();
        hasDifferences = false;
    }

    private List<String> compare() {
        List<String> different = new ArrayList<>();
        Contents.of(memory).forEachRow(any -> true, (schema, row) -> {
            if (slice.holds(row.uuid())) {
                note(RowDelta.between(schema, row.uuid(), rows.remove(new RowKey(schema, row.uuid())), row.copyColumns()), row.copyColumns(), different);
            }
        });
        rows.forEach((key, columns) -> note(new RowDelta(key.table(), key.uuid(), columns, null), columns, different));
        return different;
    }

    /** @param delta from the file to the memory; null if there is none */
    private static void note(RowDelta delta, Datum[] columns, List<String> different) {
        if (delta != null) {
            different.add(Check.describe(delta.table(), delta.uuid(), columns) + (delta.isInsert() ? " only in memory" : delta.isDelete() ? " only in the file"
                    : " column " + delta.table().columns().stream().filter(delta::concerns).map(ColumnSchema::name).collect(Collectors.joining(" and "))));
        }
    }
}
