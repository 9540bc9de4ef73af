package dev.understudy.data.engine;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.DatumVersions;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;

/** One version of one row. Its contents never change, and any thread may read them. */
public final class Row extends PackedValues {
    private final long uuidHigh;
    private final long uuidLow;
    /** The lower half of {@code _version}. Its 62 random bits are enough to tell the versions of one row apart. */
    private final long version;

    /** @param columns the contents by column index; only read */
    public Row(UuidAtom uuid, long version, Datum[] columns) {
        this(uuid.high(), uuid.low(), version, Packer.pack(columns));
    }

    private Row(long uuidHigh, long uuidLow, long version, Packer packer) {
        super(packer);
        this.uuidHigh = uuidHigh;
        this.uuidLow = uuidLow;
        this.version = version;
    }

    private Row(Row same, long version) {
        super(same);
        this.uuidHigh = same.uuidHigh;
        this.uuidLow = same.uuidLow;
        this.version = version;
    }

    /** A new object on each call. */
    public UuidAtom uuid() {
        return UuidAtom.of(uuidHigh, uuidLow);
    }

    public long uuidHigh() {
        return uuidHigh;
    }

    public long uuidLow() {
        return uuidLow;
    }

    public boolean hasUuid(UuidAtom uuid) {
        return uuid.high() == uuidHigh && uuid.low() == uuidLow;
    }

    boolean isVersionOf(Row other) {
        return other.uuidHigh == uuidHigh && other.uuidLow == uuidLow;
    }

    /** The hash code of {@link #uuid}. */
    public int uuidHash() {
        return UuidAtom.hash(uuidHigh, uuidLow);
    }

    public long versionHigh() {
        UuidSource derived = () -> (version ^ uuidHigh ^ uuidLow) * 0x9E3779B97F4A7C15L;
        return derived.nextHigh();
    }

    public long versionLow() {
        return version;
    }

    /** The contents of a column, which may be "_uuid" or "_version". */
    public Datum get(ColumnSchema column) {
        return switch (column.index()) {
            case ColumnSchema.UUID_INDEX -> uuid();
            case ColumnSchema.VERSION_INDEX -> UuidAtom.of(versionHigh(), version);
            default -> get(column.index());
        };
    }

    /** Writes a column, which may be "_uuid" or "_version", as a member of an object. */
    public void write(JsonWriter writer, ColumnSchema column, boolean isExact) {
        writer.name(column.encodedName());
        switch (column.index()) {
            case ColumnSchema.UUID_INDEX -> DatumWriter.writeUuid(writer, uuidHigh, uuidLow);
            case ColumnSchema.VERSION_INDEX -> DatumWriter.writeUuid(writer, versionHigh(), version);
            default -> write(writer, column.index(), isExact);
        }
    }

    /** Whether a column, which may be "_uuid" or "_version", equals a value. */
    public boolean holds(ColumnSchema column, Datum value) {
        return switch (column.index()) {
            case ColumnSchema.UUID_INDEX -> hasUuid((UuidAtom) value);
            case ColumnSchema.VERSION_INDEX -> get(column).equals(value);
            default -> holds(column.index(), value);
        };
    }

    public boolean isDefault(ColumnSchema column) {
        return holds(column, column.defaultDatum());
    }

    /** Orders rows by a column, which may be "_uuid" or "_version". */
    int compare(ColumnSchema column, Row other) {
        return column.index() < 0 ? get(column).compareTo(other.get(column)) : compare(column.index(), other);
    }

    /** Whether another row has an equal value in a column, which may be "_uuid" or "_version". */
    boolean isEqualIn(ColumnSchema column, Row other) {
        Datum object = column.index() < 0 ? get(column) : object(column.index());
        return object != null ? other.holds(column, object) : !differsIn(column.index(), other);
    }

    /** Another version with the same contents. */
    public Row withVersion(long newVersion) {
        return new Row(this, newVersion);
    }

    /** This version with other contents. The values are by column index, and null for a column that stays. They are only read. */
    public Row with(Datum[] values) {
        Datum[] changed = values;
        for (int i = 0; i < values.length; i++) {
            if (values[i] != null && holds(i, values[i])) {
                changed = changed == values ? values.clone() : changed;
                changed[i] = null;
            }
        }
        return rearranged(version, changed, null);
    }

    /**
     * This row with other columns.
     *
     * @param values null where a column of this row is copied
     * @param indexes for each value, the index of that column; null if they are the same
     */
    Row rearranged(long newVersion, Datum[] values, int[] indexes) {
        return new Row(uuidHigh, uuidLow, newVersion, repack(values, indexes));
    }

    /** This version with its objects shared with those of an earlier one, as by {@link DatumVersions#share}; itself if they are already. */
    Row sharedWith(Row earlier) {
        Datum[] shared = null;
        for (int i = hasReferencesOf(earlier) ? -1 : columnCount() - 1; i >= 0; i--) {
            Datum own = object(i);
            Datum before = own == null ? null : earlier.object(i);
            Datum datum = before == null || before == own ? own : DatumVersions.share(before, own);
            if (datum != own) {
                shared = shared == null ? new Datum[columnCount()] : shared;
                shared[i] = datum;
            }
        }
        return shared == null ? this : rearranged(version, shared, null);
    }

    /** All contents by column index, as objects. */
    public Datum[] copyColumns() {
        Datum[] columns = new Datum[columnCount()];
        Arrays.setAll(columns, this::get);
        return columns;
    }

    /** Whether a column has other contents in another version of this row. A large set or map that changed and changed back counts as different. */
    public boolean differsIn(int columnIndex, Row other) {
        return !isSame(columnIndex, other, columnIndex);
    }

    /** Whether no column {@link #differsIn differs} in another version of this row. */
    boolean sameContents(Row other) {
        return nextDifference(other, 0) < 0;
    }

    /** How many atoms the columns hold, with {@code _uuid} and {@code _version}. */
    public int atomCount() {
        return 2 + valueAtomCount();
    }

    @Override
    long ownBytes() {
        return super.ownBytes() + 3 * Long.BYTES;
    }
}
