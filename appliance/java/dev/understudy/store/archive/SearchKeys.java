package dev.understudy.store.archive;

import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/** The keys under which a segment can be found, and the Bloom filter that a closed segment keeps of them. */
public final class SearchKeys {
    /** With these, about one segment in a hundred is read in vain. */
    private static final int BITS_PER_KEY = 10;
    private static final int PROBES = 6;
    private static final int FILTER_MIN_BYTES = 8;

    private final List<RowLabels> labels;
    private long[] keys = new long[1024];
    private int count;

    SearchKeys(DatabaseSchema schema) {
        labels = schema.tables().stream().map(RowLabels::new).toList();
    }

    public static long ofRow(UuidAtom uuid) {
        return uuid.high() ^ uuid.low();
    }

    /** @param label as in {@link RowLabels} */
    public static long ofLabel(String label) {
        return label.hashCode();
    }

    /** @param id at least its first {@link TransactionId#MIN_DIGITS} digits */
    static long ofTransaction(String id) {
        return HexFormat.fromHexDigitsToLong(id, 0, TransactionId.MIN_DIGITS);
    }

    void add(String id, List<RowDelta> rows) {
        add(ofTransaction(id));
        for (RowDelta row : rows) {
            add(ofRow(row.uuid()));
            labels.get(row.table().index()).forEachLabel(row, label -> add(ofLabel(label)));
        }
    }

    private void add(long key) {
        if (count == keys.length) {
            keys = Arrays.copyOf(keys, 2 * count);
        }
        keys[count++] = key;
    }

    byte[] filter() {
        Arrays.sort(keys, 0, count);
        long[] distinct = IntStream.range(0, count).filter(i -> i == 0 || keys[i] != keys[i - 1]).mapToLong(i -> keys[i]).toArray();
        byte[] filter = new byte[Math.max(FILTER_MIN_BYTES, distinct.length * BITS_PER_KEY / Byte.SIZE)];
        for (long key : distinct) {
            for (int probe = 0; probe < PROBES; probe++) {
                int bit = bit(filter, key, probe);
                filter[bit / Byte.SIZE] |= (byte) (1 << bit % Byte.SIZE);
            }
        }
        return filter;
    }

    static boolean mayHold(byte[] filter, long key) {
        for (int probe = 0; probe < PROBES; probe++) {
            int bit = bit(filter, key, probe);
            if ((filter[bit / Byte.SIZE] & 1 << bit % Byte.SIZE) == 0) {
                return false;
            }
        }
        return true;
    }

    private static int bit(byte[] filter, long key, int probe) {
        return (int) ((RowHash.mix(RowHash.mix(key) + probe) >>> Integer.SIZE) * filter.length * Byte.SIZE >>> Integer.SIZE);
    }
}
