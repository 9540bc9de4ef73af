package dev.understudy.store.archive;

import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.BooleanAtom;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.RealAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import java.util.Iterator;
import java.util.zip.CRC32C;

/**
 * Hashes the persistent contents of rows. A row's hash is the sum of the hashes of its elements, so a change costs only as much as its delta. Servers of
 * different releases compare these values, so the function must never change. Used by one thread.
 */
public final class RowHash {
    private final CRC32C crc = new CRC32C();

    public long of(TableSchema table, Row row) {
        return of(new RowDelta(table, row.uuid(), null, row.copyColumns()));
    }

    /** By how much a change raises the hash of its row. A row that is not there has the hash 0. */
    public long of(RowDelta delta) {
        long row = mix(mix(delta.uuid().high() ^ delta.table().name().hashCode()) ^ delta.uuid().low());
        return sum(delta.table(), row, delta.added()) - sum(delta.table(), row, delta.removed());
    }

    /** Hashes one value together with its row's UUID. */
    public long of(Row row, ColumnSchema column) {
        long seed = mix(mix(row.uuid().high()) ^ row.uuid().low());
        return seed + elements(seed, row.get(column));
    }

    private long sum(TableSchema table, long row, Datum[] columns) {
        if (columns == null) {
            return 0;
        }
        long sum = row;
        for (ColumnSchema column : table.columns()) {
            Datum value = columns[column.index()];
            if (value != null && !column.isEphemeral()) {
                sum += elements(mix(row ^ column.name().hashCode()), value);
            }
        }
        return sum;
    }

    private long elements(long seed, Datum value) {
        long sum = 0;
        if (value instanceof Atom atom) {
            sum = hash(seed, atom);
        } else if (value instanceof AtomMap map) {
            for (int i = 0; i < map.size(); i++) {
                sum += hash(hash(seed, map.key(i)), map.value(i));
            }
        } else if (!value.isEmpty()) {
            for (Iterator<Atom> atoms = AtomSet.iterator(value); atoms.hasNext(); ) {
                sum += hash(seed, atoms.next());
            }
        }
        return sum;
    }

    private long hash(long seed, Atom atom) {
        return mix(seed ^ switch (atom) {
            case StringAtom string -> hash(string.utf8());
            case UuidAtom uuid -> mix(uuid.high()) ^ uuid.low();
            case IntegerAtom integer -> integer.value();
            case BooleanAtom flag -> flag.value() ? 1 : 0;
            // A relay knows a real only as its clients do. Adding zero drops the sign of -0.
            case RealAtom real -> JsonWriter.formatReal(real.value() + 0.0).hashCode();
        });
    }

    private long hash(byte[] text) {
        crc.reset();
        crc.update(text);
        return (long) text.length << Integer.SIZE | crc.getValue();
    }

    /** A bijection that spreads each bit over the whole word, with the constants of SplitMix64. */
    static long mix(long word) {
        long first = (word ^ word >>> 30) * 0xBF58476D1CE4E5B9L;
        long second = (first ^ first >>> 27) * 0x94D049BB133111EBL;
        return second ^ second >>> 31;
    }
}
