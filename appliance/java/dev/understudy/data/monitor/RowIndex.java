package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.value.Datum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rows of one table by their keys. The writer does not maintain it. A lookup first brings it to the caller's snapshot, earlier or later, by comparing the
 * pages that differ. Thread-safe; a lookup may take as long as a scan of the table.
 */
final class RowIndex {
    /** A column with more distinct values is scanned instead. */
    static final int KEYS_LIMIT = 500_000;
    /** What a key and a row take in an index, and again while they are being added. */
    static final int KEY_BYTES = 120;
    static final int ROW_BYTES = 12;
    private static final int CHUNK_ROWS = 256;
    private static final Chunk[] NO_CHUNKS = {};
    private static final Chunk EMPTY = new Chunk(new int[0], new Row[0]);

    private final KeyExtractor extractor;
    private final Account account;
    private final PinnedSnapshots snapshots;
    /** Null once it has become too large. */
    private Map<Datum, Chunk[]> chunks = new HashMap<>();
    private TableSnapshot indexed;
    private PinnedSnapshots.Pin pin;
    /** How often rows occur in the index. */
    private long rowCount;
    /** What the keys take in the index, and among the edits of an update. A key may be a copy of a packed value. */
    private long keysBytes;
    private long editedKeysBytes;
    private long reservedBytes;

    /** Rows with one key, in the order of their slots in the table. A chunk never changes, so its array identifies its text in the {@link DumpCache}. */
    record Chunk(int[] slots, Row[] rows) {}

    /** Slots in ascending order, each with its row. Null removes the slot. */
    private static final class Edits {
        private int[] slots = new int[1];
        private Row[] rows = new Row[1];
        private int size;

        void set(int slot, Row row) {
            if (size > 0 && slots[size - 1] == slot) {
                size--;
            } else if (size == slots.length) {
                slots = Arrays.copyOf(slots, 2 * size);
                rows = Arrays.copyOf(rows, 2 * size);
            }
            slots[size] = slot;
            rows[size++] = row;
        }
    }

    RowIndex(KeyExtractor extractor, Account account, PinnedSnapshots snapshots) {
        this.extractor = extractor;
        this.account = account;
        this.snapshots = snapshots;
    }

    /** The rows of each key that has any; null if the index would be too large. */
    synchronized Map<Datum, Chunk[]> find(TableSnapshot table, Set<Datum> keys) {
        if (chunks == null || !update(table)) {
            chunks = null;
            indexed = null;
            account.close();
            return null;
        }
        Map<Datum, Chunk[]> found = new HashMap<>();
        for (Datum key : keys) {
            Chunk[] rows = chunks.get(key);
            if (rows != null) {
                found.put(key, rows);
            }
        }
        return found;
    }

    private boolean update(TableSnapshot table) {
        Map<Datum, Edits> edits = new HashMap<>();
        int knownPages = indexed == null ? 0 : indexed.pageCount();
        for (int page = 0; page < Math.max(knownPages, table.pageCount()); page++) {
            Row[] before = page < knownPages ? indexed.page(page) : null;
            Row[] after = page < table.pageCount() ? table.page(page) : null;
            if (before != after && !compare(page, before, after, edits)) {
                return false;
            }
        }
        edits.forEach((key, ofKey) -> chunks.compute(key, (same, present) -> {
            Chunk[] rows = apply(present == null ? new Chunk[] {EMPTY} : present, ofKey);
            keysBytes += ((rows == null ? 0 : 1) - (present == null ? 0 : 1)) * keyBytes(key);
            return rows;
        }));
        editedKeysBytes = 0;
        indexed = table;
        if (pin != null) {
            pin.release();
        }
        pin = snapshots.pin(List.of(table), account, Use.CACHES);
        long unusedBytes = Math.max(0, reservedBytes - keysBytes - rowCount * ROW_BYTES);
        reservedBytes -= unusedBytes;
        account.add(Use.CACHES, -unusedBytes);
        return chunks.size() <= KEYS_LIMIT;
    }

    static long keyBytes(Datum key) {
        return KEY_BYTES + key.footprintBytes();
    }

    private Edits editsOf(Datum key, Map<Datum, Edits> edits) {
        return edits.computeIfAbsent(key, _ -> {
            editedKeysBytes += keyBytes(key);
            return new Edits();
        });
    }

    /** Reserves memory for the index, and for the edits so far and those of some more keys. */
    private boolean reserve(int editedKeys, long moreKeys) {
        long missingBytes = keysBytes + 2 * (editedKeysBytes + moreKeys * KEY_BYTES) + 2 * rowCount * ROW_BYTES - reservedBytes;
        reservedBytes += Math.max(0, missingBytes);
        return editedKeys + moreKeys <= KEYS_LIMIT && (missingBytes <= 0 || account.tryCache(missingBytes));
    }

    /** Returns false if the index would be too large. */
    private boolean compare(int page, Row[] before, Row[] after, Map<Datum, Edits> edits) {
        int length = before != null ? before.length : after.length;
        for (int i = 0; i < length; i++) {
            int slot = page * length + i;
            Row was = before == null ? null : before[i];
            Row is = after == null ? null : after[i];
            if (was == is) {
                continue;
            }
            rowCount += extractor.keyCount(is) - extractor.keyCount(was);
            if (!reserve(edits.size(), (long) extractor.keyCount(is) + extractor.keyCount(was))) {
                return false;
            }
            if (was != null) {
                extractor.forEachKey(was, key -> editsOf(key, edits).set(slot, null));
            }
            if (is != null) {
                extractor.forEachKey(is, key -> editsOf(key, edits).set(slot, is));
            }
        }
        return true;
    }

    /** Returns null when no row is left. */
    private static Chunk[] apply(Chunk[] present, Edits edits) {
        List<Chunk> result = new ArrayList<>(present.length + 1);
        int from = 0;
        for (int i = 0; i < present.length; i++) {
            int to = from;
            while (to < edits.size && (i + 1 == present.length || edits.slots[to] < present[i + 1].slots()[0])) {
                to++;
            }
            if (to == from) {
                result.add(present[i]);
            } else {
                merge(present[i], edits, from, to, result);
            }
            from = to;
        }
        return result.isEmpty() ? null : result.toArray(NO_CHUNKS);
    }

    private static void merge(Chunk chunk, Edits edits, int from, int to, List<Chunk> result) {
        Edits merged = new Edits();
        int kept = 0;
        for (int edit = from; edit <= to; edit++) {
            int slot = edit < to ? edits.slots[edit] : Integer.MAX_VALUE;
            for (; kept < chunk.slots().length && chunk.slots()[kept] <= slot; kept++) {
                if (chunk.slots()[kept] < slot) {
                    merged.set(chunk.slots()[kept], chunk.rows()[kept]);
                }
            }
            if (edit < to && edits.rows[edit] != null) {
                merged.set(slot, edits.rows[edit]);
            }
        }
        int parts = Math.ceilDiv(merged.size, CHUNK_ROWS);
        for (long part = 0; part < parts; part++) {
            int start = (int) (part * merged.size / parts);
            int end = (int) ((part + 1) * merged.size / parts);
            result.add(new Chunk(Arrays.copyOfRange(merged.slots, start, end), Arrays.copyOfRange(merged.rows, start, end)));
        }
    }
}
