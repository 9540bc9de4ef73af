package dev.understudy.serve.verify;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.Datum;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import dev.understudy.store.record.StoredRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads a database's file again, and compares its digest with that of the memory. Only the rows of buckets that differ are compared one by one. A check covers
 * a slice of the buckets: all of them, unless {@link FileRows} would have to hold too many rows.
 */
final class FileCheck {
    static final String SUBJECT = "file";

    private static final int MOMENT_LIMIT_MS = 5_000;
    private static final Check SAME = new Check(SUBJECT, Check.Outcome.SAME, "has the same contents as the memory");
    private static final String REWRITTEN = "it is being rewritten or was replaced";

    private final ServedDatabase database;
    private final long limitBytes;
    private final Pace pace;

    /** @param next the bucket at which the next check begins: the first one that is not known to be the same, or {@link Buckets#COUNT} */
    record Result(Check check, int next) {}

    private record Moment(DatabaseSnapshot contents, StoredRecords records) {}

    /** A moment without its snapshot, which would keep the old versions of rows in memory while the file is read. */
    private record Expected(List<Long> sums, FileRows file) {}

    /** The file cannot be compared at present. The message is the reason. */
    private static final class UncheckableException extends Exception {
        private static final long serialVersionUID = 1;

        UncheckableException(String reason) {
            super(reason);
        }
    }

    /** @param limitBytes for the rows that a check holds */
    FileCheck(ServedDatabase database, long limitBytes, Pace pace) {
        this.database = database;
        this.limitBytes = limitBytes;
        this.pace = pace;
    }

    /** Checks the slice that begins at a bucket. A difference counts only if it is found twice, since the file may be cut or replaced while it is read. */
    Result run(int from) {
        Result first = runOnce(from);
        return first.check().outcome() == Check.Outcome.DIFFERENT ? runOnce(from) : first;
    }

    private Result runOnce(int from) {
        try {
            return compareDigests(from);
        } catch (UncheckableException e) {
            return new Result(new Check(SUBJECT, Check.Outcome.UNKNOWN, "was not checked, because " + e.getMessage() + "; try again"), from);
        } catch (IOException e) {
            return new Result(new Check(SUBJECT, Check.Outcome.UNKNOWN, "cannot be read: " + IoErrors.reason(e)), from);
        } catch (OvsdbException | JsonException e) {
            return new Result(new Check(SUBJECT, Check.Outcome.DIFFERENT, "is damaged: " + ClientIdentity.printable(e.getMessage())), from);
        }
    }

    private Moment moment() throws UncheckableException {
        CompletableFuture<Moment> taken = new CompletableFuture<>();
        database.withMoment(now -> taken.complete(new Moment(now.snapshot(), database.model().stored(now.commit().lastPersistentId()))), null);
        Moment moment = taken.completeOnTimeout(null, MOMENT_LIMIT_MS, TimeUnit.MILLISECONDS).join();
        if (moment == null || moment.records() == null) {
            throw new UncheckableException(moment == null ? "the database is busy" : REWRITTEN);
        }
        return moment;
    }

    private FileRows file(Moment moment) {
        return new FileRows(moment.contents().schema(), moment.records(), limitBytes, pace.orUrgent(database::isReleased));
    }

    private Expected expected() throws UncheckableException {
        Moment moment = moment();
        long startBytes = database.history().head().totalBytes();
        // The snapshot keeps the rows in memory that are overwritten meanwhile.
        Pace scan = pace.orUrgent(() -> database.isReleased() || database.history().head().totalBytes() - startBytes > LiveDigest.BACKLOG_LIMIT_BYTES);
        try (SnapshotCharge _ = new SnapshotCharge(database, moment.contents())) {
            return new Expected(Buckets.scan(new PastRows(moment.contents(), List.of(), scan), scan).sums(), file(moment));
        }
    }

    private Result compareDigests(int from) throws IOException, UncheckableException {
        Expected expected = expected();
        BitSet slice = new BitSet();
        slice.set(from, Buckets.COUNT);
        Buckets stored = new Buckets();
        if (!expected.file().read(slice, (key, columns) -> stored.apply(new RowDelta(key.table(), key.uuid(), null, columns)))) {
            throw new UncheckableException(REWRITTEN);
        }
        List<Long> sums = stored.sums();
        int[] different = slice.stream().filter(bucket -> !sums.get(bucket).equals(expected.sums().get(bucket))).toArray();
        return different.length == 0 ? new Result(SAME, slice.length()) : new Result(compareRows(different), different[0]);
    }

    private Check compareRows(int[] different) throws IOException, UncheckableException {
        Moment moment = moment();
        try (SnapshotCharge _ = new SnapshotCharge(database, moment.contents())) {
            return compareRows(different, moment);
        }
    }

    private Check compareRows(int[] different, Moment moment) throws IOException, UncheckableException {
        BitSet buckets = new BitSet();
        IntStream.of(different).limit(Check.NAMED_ROWS).forEach(buckets::set);
        Map<RowKey, Datum[]> rows = new HashMap<>();
        if (!file(moment).read(buckets, rows::put)) {
            throw new UncheckableException(REWRITTEN);
        }
        rows.keySet().removeIf(key -> !buckets.get(Buckets.of(key.uuid())));
        List<String> names = new ArrayList<>();
        Contents.of(moment.contents()).forEachRow(any -> true, (schema, row) -> {
            if (buckets.get(Buckets.of(row.uuid()))) {
                note(RowDelta.between(schema, row.uuid(), rows.remove(new RowKey(schema, row.uuid())), row.copyColumns()), row.copyColumns(), names);
            }
        });
        rows.forEach((key, columns) -> note(new RowDelta(key.table(), key.uuid(), columns, null), columns, names));
        if (names.isEmpty()) {
            throw new UncheckableException(REWRITTEN);
        }
        return new Check(SUBJECT, Check.Outcome.DIFFERENT, "differs from the memory in " + Check.list(names, different.length > buckets.cardinality()));
    }

    /** @param delta from the file to the memory; null if there is none */
    private static void note(RowDelta delta, Datum[] columns, List<String> different) {
        if (delta != null) {
            different.add(Check.describe(delta.table(), delta.uuid(), columns) + (delta.isInsert() ? " only in memory" : delta.isDelete() ? " only in the file"
                    : " column " + delta.table().columns().stream().filter(delta::concerns).map(ColumnSchema::name).collect(Collectors.joining(" and "))));
        }
    }
}
