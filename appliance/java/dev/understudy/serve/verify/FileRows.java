package dev.understudy.serve.verify;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.RowReader;
import dev.understudy.store.record.StoredRecords;
import dev.understudy.store.record.TransactionVisitor;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Finds the final contents of the rows in a file, in bounded memory. A row that only one record mentions is passed on as soon as it is read. The others are
 * held until the end, because a difference needs the value before it. If they exceed the limit, the highest buckets are left to a later reading. Used by one
 * thread.
 */
final class FileRows {
    /** Rows that share a bit in a filter are held needlessly, which costs time but no correctness. */
    private static final int FILTER_INDEX_BITS = 22;
    private static final int INTERNED_VALUES = 1 << 12;
    /** After how many rows the pace is asked. */
    private static final int STEP_ROWS = 64;
    /** The key of a held row, and its entry in a map. */
    private static final int ENTRY_BYTES = 96;
    /** About how much heap a byte of a row's text becomes. It only decides when the held rows are measured. */
    private static final int HEAP_PER_TEXT_BYTES = 4;

    private final DatabaseSchema schema;
    private final StoredRecords records;
    private final long limitBytes;
    private final Pace pace;

    /** @param limitBytes for the held rows. The rows of one bucket are held even if they exceed it */
    FileRows(DatabaseSchema schema, StoredRecords records, long limitBytes, Pace pace) {
        this.schema = schema;
        this.records = records;
        this.limitBytes = limitBytes;
        this.pace = pace;
    }

    /**
     * Passes on the rows of some buckets, and clears the buckets that it had to give up. The consumer may have received some rows of those. The first bucket
     * is never given up.
     *
     * @return false if the file was rewritten before it could be read
     */
    boolean read(BitSet buckets, BiConsumer<RowKey, Datum[]> consumer) throws IOException {
        Census census = new Census();
        if (!records.read(census, () -> { })) {
            return false;
        }
        Replay replay = new Replay(census.again, buckets, consumer);
        if (!records.read(replay, replay::endRecord)) {
            return false;
        }
        replay.held.forEach(consumer);
        return true;
    }

    private static int bit(UuidAtom row) {
        return (int) ((row.high() * 31 + row.low()) * 0x9E3779B97F4A7C15L >>> Long.SIZE - FILTER_INDEX_BITS);
    }

    private abstract class Reading implements TransactionVisitor {
        private TableSchema table;
        private int count;

        /** Must leave the reader behind the value. */
        abstract void row(RowKey key, JsonReader value);

        @Override
        public void table(String name) {
            table = schema.table(name);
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
            }
            row(new RowKey(table, uuid), value);
        }
    }

    /** Finds the rows that the file mentions more than once. */
    private final class Census extends Reading {
        private final BitSet once = new BitSet(1 << FILTER_INDEX_BITS);
        private final BitSet again = new BitSet(1 << FILTER_INDEX_BITS);

        @Override
        void row(RowKey key, JsonReader value) {
            int bit = bit(key.uuid());
            (once.get(bit) ? again : once).set(bit);
            value.skipValue();
        }
    }

    private final class Replay extends Reading {
        private final BitSet repeated;
        private final BitSet buckets;
        private final BiConsumer<RowKey, Datum[]> consumer;
        private final RowReader reader = new RowReader(schema, new Interner(INTERNED_VALUES));
        private final Map<RowKey, Datum[]> held = new HashMap<>();
        /** A record may say only at its end whether its changes are differences. */
        private final Map<RowKey, byte[]> changed = new HashMap<>();
        private boolean hasDifferences;
        private long unmeasuredBytes;

        Replay(BitSet repeated, BitSet buckets, BiConsumer<RowKey, Datum[]> consumer) {
            this.repeated = repeated;
            this.buckets = buckets;
            this.consumer = consumer;
        }

        @Override
        public void differences(boolean differences) {
            hasDifferences = differences;
        }

        @Override
        void row(RowKey key, JsonReader value) {
            int start = value.position();
            reader.use(value);
            if (!buckets.get(Buckets.of(key.uuid()))) {
                value.skipValue();
            } else if (value.peek() == JsonToken.NULL) {
                value.readNull();
                held.remove(key);
            } else if (!repeated.get(bit(key.uuid()))) {
                consumer.accept(key, reader.readNew(key.table()));
            } else {
                hold(key, value);
                unmeasuredBytes += 2 * ENTRY_BYTES + (long) HEAP_PER_TEXT_BYTES * (value.position() - start);
                if (unmeasuredBytes > limitBytes / 2) {
                    shrink();
                }
            }
        }

        private void hold(RowKey key, JsonReader value) {
            if (held.containsKey(key)) {
                int start = value.position();
                value.skipValue();
                changed.put(key, Arrays.copyOfRange(value.text(), start, value.position()));
            } else {
                held.put(key, reader.readNew(key.table()));
            }
        }

        /** Gives up buckets until the rest takes half the limit. The other half is for the rows that come before the next call. */
        private void shrink() {
            long[] sizes = new long[Buckets.COUNT];
            held.forEach((key, columns) -> sizes[Buckets.of(key.uuid())] += ENTRY_BYTES
                    + new RowDelta(key.table(), key.uuid(), null, columns).footprintBytes());
            changed.forEach((key, text) -> sizes[Buckets.of(key.uuid())] += ENTRY_BYTES + (long) HEAP_PER_TEXT_BYTES * text.length);
            int end = buckets.nextSetBit(0) + 1;
            for (long total = sizes[end - 1]; end < Buckets.COUNT && total + sizes[end] <= limitBytes / 2; end++) {
                total += sizes[end];
            }
            buckets.clear(end, Buckets.COUNT);
            held.keySet().removeIf(key -> !buckets.get(Buckets.of(key.uuid())));
            changed.keySet().retainAll(held.keySet());
            unmeasuredBytes = 0;
        }

        private void endRecord() {
            changed.forEach((key, text) -> {
                reader.use(new JsonReader(text));
                reader.readChanged(key.table(), held.get(key), hasDifferences);
            });
            changed.clear();
            hasDifferences = false;
        }
    }
}
