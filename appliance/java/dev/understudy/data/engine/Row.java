package dev.understudy.data.engine;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.DatumVersions;
import dev.understudy.data.value.UuidAtom;
import java.lang.invoke.VarHandle;

/** One version of one row. Its contents never change, and any thread may read them. */
public final class Row {
    private final UuidAtom uuid;
    private final long versionHigh;
    private final long versionLow;
    /** Null once a conversion has moved them to {@link #former}, which may happen while another thread reads. So each method reads this field once. */
    private Datum[] columns;
    /** Takes no memory of its own: it fills the padding of the object. */
    private FormerPage former;

    /** @param columns the contents by column index; taken over */
    public Row(UuidAtom uuid, long versionHigh, long versionLow, Datum[] columns) {
        this.uuid = uuid;
        this.versionHigh = versionHigh;
        this.versionLow = versionLow;
        this.columns = columns;
    }

    public UuidAtom uuid() {
        return uuid;
    }

    /** The contents of a column, which may be "_uuid" or "_version". */
    public Datum get(ColumnSchema column) {
        return switch (column.index()) {
            case ColumnSchema.UUID_INDEX -> uuid;
            case ColumnSchema.VERSION_INDEX -> UuidAtom.of(versionHigh, versionLow);
            default -> get(column.index());
        };
    }

    /** The contents of the column with an index from 0. */
    public Datum get(int columnIndex) {
        Datum[] own = columns;
        return own != null ? own[columnIndex] : former().value(uuid, columnIndex);
    }

    /** Must not be changed. */
    private Datum[] columns() {
        Datum[] own = columns;
        return own != null ? own : former().columns(uuid);
    }

    private FormerPage former() {
        VarHandle.acquireFence();
        return former;
    }

    /** Frees the array of this row, unless its converted version shares it. The history and any snapshot may keep the row itself for long. */
    void moveTo(FormerPage page, Row converted) {
        if (columns != converted.columns) {
            former = page;
            VarHandle.releaseFence();
            columns = null;
        }
    }

    public int columnCount() {
        return columns().length;
    }

    public long versionHigh() {
        return versionHigh;
    }

    public long versionLow() {
        return versionLow;
    }

    /** Another version with the same contents. */
    Row withVersion(long newHigh, long newLow) {
        return new Row(uuid, newHigh, newLow, columns());
    }

    /** This version with its values shared with those of an earlier one, as by {@link DatumVersions#share}; itself if they are already. */
    Row sharedWith(Row earlier) {
        Datum[] own = columns();
        Datum[] shared = own;
        for (int i = 0; i < own.length; i++) {
            Datum datum = differsIn(i, earlier) ? DatumVersions.share(earlier.get(i), own[i]) : own[i];
            if (datum != own[i]) {
                shared = shared == own ? own.clone() : shared;
                shared[i] = datum;
            }
        }
        return shared == own ? this : new Row(uuid, versionHigh, versionLow, shared);
    }

    /** A copy of the contents by column index, for making another version of this row. */
    public Datum[] copyColumns() {
        return columns().clone();
    }

    /** Whether a column holds other contents in another version of this row between whose two a transaction lies. */
    public boolean differsIn(int columnIndex, Row other) {
        return get(columnIndex) != other.get(columnIndex);
    }

    /** Whether all columns hold the same objects as in another version of this row. */
    boolean sameContents(Row other) {
        Datum[] own = columns();
        for (int i = 0; i < own.length; i++) {
            if (own[i] != other.get(i)) {
                return false;
            }
        }
        return true;
    }

    /** How many atoms the columns hold, with {@code _uuid} and {@code _version}. */
    public int atomCount() {
        int atoms = 2;
        for (Datum datum : columns()) {
            // Nearly all are single atoms; asking them would be a call through an interface.
            atoms += datum instanceof Atom ? 1 : datum.atomCount();
        }
        return atoms;
    }

    /** The heap that this takes without its values. */
    long ownBytes() {
        return 40 + 32 + 20 + 4L * columnCount();
    }

    /** An estimate of the heap that this takes if it shares nothing, in bytes. */
    public long footprintBytes() {
        long bytes = ownBytes();
        for (Datum datum : columns()) {
            bytes += datum.footprintBytes();
        }
        return bytes;
    }
}
