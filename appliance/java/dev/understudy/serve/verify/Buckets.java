package dev.understudy.serve.verify;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowHash;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sums of the hashes of rows, in buckets by their UUIDs. Two servers find the rows in which they differ by comparing only the buckets that differ. */
final class Buckets {
    static final int COUNT = 4096;
    /** After how many rows the pace is asked. */
    private static final int STEP_ROWS = 64;

    private final long[] sums = new long[COUNT];
    private final RowHash hash = new RowHash();
    private long total;

    /** Takes a time that grows with the database. */
    static Buckets scan(PastRows rows, Pace pace) {
        Buckets buckets = new Buckets();
        int[] count = {0};
        for (TableSnapshot table : rows.tables()) {
            rows.forEachRow(table, row -> {
                buckets.add(of(row.uuid()), buckets.hash.of(table.schema(), row));
                if (++count[0] % STEP_ROWS == 0) {
                    pace.step();
                }
            });
        }
        return buckets;
    }

    /** Servers of all releases must agree on this. Clients may choose UUIDs, so all of their bits count. */
    static int of(UuidAtom row) {
        return Math.floorMod((int) ((row.high() ^ row.low()) * 0x9E3779B97F4A7C15L >>> Integer.SIZE), COUNT);
    }

    /** The hashes of the rows in some buckets, by "TABLE UUID". */
    static Map<String, Long> rows(PastRows rows, BitSet buckets) {
        RowHash hash = new RowHash();
        Map<String, Long> hashes = new TreeMap<>();
        for (TableSnapshot table : rows.tables()) {
            rows.forEachRow(table, row -> {
                if (buckets.get(of(row.uuid()))) {
                    hashes.put(table.schema().name() + " " + row.uuid(), hash.of(table.schema(), row));
                }
            });
        }
        return hashes;
    }

    void apply(Changes changes) {
        RowDelta.of(changes).forEach(this::apply);
    }

    void apply(RowDelta row) {
        add(of(row.uuid()), hash.of(row));
    }

    private void add(int bucket, long value) {
        sums[bucket] += value;
        total += value;
    }

    long total() {
        return total;
    }

    List<Long> sums() {
        return Arrays.stream(sums).boxed().toList();
    }
}
