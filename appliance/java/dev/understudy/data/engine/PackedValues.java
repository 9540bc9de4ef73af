package dev.understudy.data.engine;

import static dev.understudy.data.engine.Packing.BASE_PLAIN_STRING;
import static dev.understudy.data.engine.Packing.BASE_STRING;
import static dev.understudy.data.engine.Packing.CONSTANT;
import static dev.understudy.data.engine.Packing.CONSTANTS;
import static dev.understudy.data.engine.Packing.INTEGER;
import static dev.understudy.data.engine.Packing.MAP;
import static dev.understudy.data.engine.Packing.PLAIN_STRING;
import static dev.understudy.data.engine.Packing.REAL;
import static dev.understudy.data.engine.Packing.REFERENCE;
import static dev.understudy.data.engine.Packing.SET;
import static dev.understudy.data.engine.Packing.SMALL_INTEGER;
import static dev.understudy.data.engine.Packing.STRING;
import static dev.understudy.data.engine.Packing.UUID;
import static dev.understudy.data.engine.Packing.element;
import static dev.understudy.data.engine.Packing.end;
import static dev.understudy.data.engine.Packing.entryOf;
import static dev.understudy.data.engine.Packing.isCollection;
import static dev.understudy.data.engine.Packing.isInBase;
import static dev.understudy.data.engine.Packing.isPlain;
import static dev.understudy.data.engine.Packing.isString;
import static dev.understudy.data.engine.Packing.kind;
import static dev.understudy.data.engine.Packing.length;
import static dev.understudy.data.engine.Packing.operand;
import static dev.understudy.data.engine.Packing.start;
import static dev.understudy.data.engine.Packing.word;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.RealAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * The values of some columns in one array of bytes, as {@link Packing} describes. Values that are large, or that many rows repeat, stay objects. Equal values
 * may have either form. {@link #get} allocates, so the other methods read the bytes in place. Immutable; any thread may read it.
 */
public sealed class PackedValues permits Row {
    private static final int REFERENCE_FIELDS = 3;
    private static final int OBJECT_BYTES = 32;
    private static final int ARRAY_HEADER_BYTES = 16;

    /** The bytes, or the {@link FormerPage} to which a conversion has moved them. That may happen during a call, so each method reads this field once. */
    private Object contents;
    // Most rows have few references, and need no array for them.
    /** Null, the base, or a datum. */
    private final Object first;
    private final Datum second;
    private final Datum third;
    /** Null, one datum, or an array of them. */
    private final Object others;

    PackedValues(Packer packer) {
        contents = packer.takeBytes();
        first = packer.first();
        second = packer.reference(1);
        third = packer.reference(2);
        others = packer.takeReferences(REFERENCE_FIELDS);
    }

    /** Shares the bytes and references of another. */
    PackedValues(PackedValues same) {
        Object bytes = same.contents;
        PackedValues source = bytes instanceof byte[] ? same : same.moved();
        contents = source == same ? bytes : source.contents;
        first = source.first;
        second = source.second;
        third = source.third;
        others = source.others;
    }

    /** Frees the bytes, unless the converted row shares them. The history and any snapshot may keep this object for long. */
    final void moveTo(FormerPage page, PackedValues converted) {
        if (contents != converted.contents) {
            VarHandle.releaseFence();
            contents = page;
        }
    }

    private PackedValues moved() {
        VarHandle.acquireFence();
        return ((FormerPage) contents).rebuild((Row) this);
    }

    /** Packs other values, of which some are copied from here: see {@link Packer#pack(Datum[], PackedValues, byte[], int[])}. */
    final Packer repack(Datum[] values, int[] indexes) {
        return contents instanceof byte[] bytes ? Packer.pack(values, this, bytes, indexes) : moved().repack(values, indexes);
    }

    final Datum reference(int index) {
        return switch (index) {
            case 0 -> (Datum) first;
            case 1 -> second;
            case 2 -> third;
            default -> others instanceof Datum[] array ? array[index - REFERENCE_FIELDS] : (Datum) others;
        };
    }

    /** The bytes of an earlier version that hold some of the strings, or null. */
    final byte[] base() {
        return first instanceof byte[] base ? base : null;
    }

    /** The array that has the payload of an entry. */
    final byte[] payloads(byte[] bytes, int entry) {
        return isInBase(entry) ? (byte[]) first : bytes;
    }

    final Object otherReferences() {
        return others;
    }

    /** The first reference counts also if it is unused. */
    private int referenceCount() {
        return second == null ? 1 : third == null ? 2 : REFERENCE_FIELDS + (others instanceof Datum[] array ? array.length : others == null ? 0 : 1);
    }

    private int firstReference() {
        return first instanceof Datum ? 0 : 1;
    }

    public final int columnCount() {
        return contents instanceof byte[] bytes ? columnCount(bytes) : moved().columnCount();
    }

    private int columnCount(byte[] bytes) {
        return bytes == Packing.UNPACKED ? referenceCount() : Packing.count(bytes);
    }

    /** The value of the column with an index from 0. Two calls may return different objects. */
    public final Datum get(int column) {
        return contents instanceof byte[] bytes ? unpack(bytes, entryOf(bytes, column)) : moved().get(column);
    }

    final Datum unpack(byte[] bytes, int entry) {
        return switch (kind(entry)) {
            case CONSTANT -> CONSTANTS[operand(entry)];
            case SMALL_INTEGER -> IntegerAtom.of(operand(entry));
            case REFERENCE -> reference(operand(entry));
            case INTEGER -> IntegerAtom.of(word(bytes, entry, 0));
            case REAL -> RealAtom.of(Double.longBitsToDouble(word(bytes, entry, 0)));
            case UUID -> UuidAtom.of(word(bytes, entry, 0), word(bytes, entry, 1));
            case PLAIN_STRING, STRING -> unpackString(bytes, entry);
            case BASE_PLAIN_STRING, BASE_STRING -> unpackString(base(), entry);
            default -> unpackCollection(bytes, entry);
        };
    }

    private static StringAtom unpackString(byte[] payloads, int entry) {
        return StringAtom.ofUtf8(Arrays.copyOfRange(payloads, start(entry), end(payloads, entry)), isPlain(entry));
    }

    private Datum unpackCollection(byte[] bytes, int entry) {
        Atom[] atoms = new Atom[length(bytes, entry)];
        for (int i = 0; i < atoms.length; i++) {
            atoms[i] = (Atom) unpack(bytes, element(bytes, entry, i));
        }
        return kind(entry) == MAP ? AtomMap.ofSortedPairs(atoms) : AtomSet.ofSorted(atoms, atoms.length);
    }

    /** The value of a column if it is an object of its own, else null. */
    final Datum object(int column) {
        if (contents instanceof byte[] bytes) {
            int entry = entryOf(bytes, column);
            return kind(entry) == REFERENCE ? reference(operand(entry)) : null;
        }
        return moved().object(column);
    }

    /** Writes a column as {@link DatumWriter#write(JsonWriter, Datum, boolean)} does. */
    public final void write(JsonWriter writer, int column, boolean isExact) {
        if (contents instanceof byte[] bytes) {
            write(writer, bytes, entryOf(bytes, column), isExact);
        } else {
            moved().write(writer, column, isExact);
        }
    }

    private void write(JsonWriter writer, byte[] bytes, int entry, boolean isExact) {
        switch (kind(entry)) {
            case SMALL_INTEGER -> writer.value(operand(entry));
            case INTEGER -> writer.value(word(bytes, entry, 0));
            case UUID -> DatumWriter.writeUuid(writer, word(bytes, entry, 0), word(bytes, entry, 1));
            case PLAIN_STRING, STRING -> writer.utf8(bytes, start(entry), end(bytes, entry), isPlain(entry));
            case BASE_PLAIN_STRING, BASE_STRING -> writer.utf8(base(), start(entry), end(base(), entry), isPlain(entry));
            case SET, MAP -> writeCollection(writer, bytes, entry, isExact);
            default -> DatumWriter.write(writer, unpack(bytes, entry), isExact);
        }
    }

    private void writeCollection(JsonWriter writer, byte[] bytes, int entry, boolean isExact) {
        boolean isMap = kind(entry) == MAP;
        DatumWriter.beginCollection(writer, isMap);
        for (int i = 0; i < length(bytes, entry); i++) {
            if (isMap) {
                write(writer.beginArray(), bytes, element(bytes, entry, i++), isExact);
                write(writer, bytes, element(bytes, entry, i), isExact);
                writer.endArray();
            } else {
                write(writer, bytes, element(bytes, entry, i), isExact);
            }
        }
        writer.endArray().endArray();
    }

    /** Whether a column equals a value. */
    public final boolean holds(int column, Datum value) {
        return contents instanceof byte[] bytes ? is(bytes, entryOf(bytes, column), value) : moved().holds(column, value);
    }

    final boolean is(byte[] bytes, int entry, Datum value) {
        return switch (kind(entry)) {
            case CONSTANT -> CONSTANTS[operand(entry)].equals(value);
            case SMALL_INTEGER -> value instanceof IntegerAtom integer && integer.value() == operand(entry);
            case REFERENCE -> reference(operand(entry)).equals(value);
            case INTEGER -> value instanceof IntegerAtom integer && integer.value() == word(bytes, entry, 0);
            case UUID -> value instanceof UuidAtom uuid && uuid.high() == word(bytes, entry, 0) && uuid.low() == word(bytes, entry, 1);
            case PLAIN_STRING, STRING -> isText(bytes, entry, value);
            case BASE_PLAIN_STRING, BASE_STRING -> isText(base(), entry, value);
            case SET, MAP -> value.atomCount() == length(bytes, entry) && kind(entry) == MAP == value instanceof AtomMap && hasEach(bytes, entry, value, true);
            default -> unpack(bytes, entry).equals(value);
        };
    }

    private static boolean isText(byte[] payloads, int entry, Datum value) {
        return value instanceof StringAtom string && string.utf8().length == length(payloads, entry)
                && Arrays.equals(payloads, start(entry), end(payloads, entry), string.utf8(), 0, string.utf8().length);
    }

    /** Whether a column has every element or pair of a set or map, or else whether it has none of them. */
    final boolean hasEach(int column, Datum sought, boolean isExpected) {
        if (!(contents instanceof byte[] bytes)) {
            return moved().hasEach(column, sought, isExpected);
        }
        int entry = entryOf(bytes, column);
        if (isCollection(entry) && sought.size() <= Packing.COLLECTION_LIMIT_ELEMENTS) {
            return hasEach(bytes, entry, sought, isExpected);
        } else if (kind(entry) != REFERENCE && sought instanceof Atom) {
            return is(bytes, entry, sought) == isExpected;
        }
        return (isExpected ? ConditionFunction.INCLUDES : ConditionFunction.EXCLUDES).holds(unpack(bytes, entry), sought);
    }

    private boolean hasEach(byte[] bytes, int collection, Datum sought, boolean isExpected) {
        if (sought instanceof Atom atom) {
            return has(bytes, collection, atom, null) == isExpected;
        }
        Iterator<Atom> elements = sought instanceof AtomMap ? null : AtomSet.iterator(sought);
        for (int i = 0; i < sought.size(); i++) {
            if ((sought instanceof AtomMap map ? has(bytes, collection, map.key(i), map.value(i)) : has(bytes, collection, elements.next(), null))
                    != isExpected) {
                return false;
            }
        }
        return true;
    }

    /** @param value null for a set */
    private boolean has(byte[] bytes, int collection, Atom key, Atom value) {
        for (int i = 0; i < length(bytes, collection); i += value == null ? 1 : 2) {
            if (is(bytes, element(bytes, collection, i), key)) {
                return value == null || is(bytes, element(bytes, collection, i + 1), value);
            }
        }
        return false;
    }

    /** Whether a column equals one of other values. Large sets and maps must be the same object, so that the cost does not depend on their size. */
    final boolean isSame(int column, PackedValues other, int otherColumn) {
        if (!(contents instanceof byte[] bytes)) {
            return moved().isSame(column, other, otherColumn);
        }
        return other.contents instanceof byte[] otherBytes ? isSame(bytes, entryOf(bytes, column), other, otherBytes, entryOf(otherBytes, otherColumn))
                : isSame(column, other.moved(), otherColumn);
    }

    /** The first column from an index on that is not the {@link #isSame(int, PackedValues, int) same} in other values, or -1. */
    final int nextDifference(PackedValues other, int from) {
        if (!(contents instanceof byte[] bytes)) {
            return moved().nextDifference(other, from);
        }
        if (!(other.contents instanceof byte[] otherBytes)) {
            return nextDifference(other.moved(), from);
        }
        for (int column = from, count = columnCount(bytes); column < count; column++) {
            int entry = entryOf(bytes, column);
            int otherEntry = entryOf(otherBytes, column);
            if ((entry != otherEntry || kind(entry) > SMALL_INTEGER) && !isSame(bytes, entry, other, otherBytes, otherEntry)) {
                return column;
            }
        }
        return -1;
    }

    /** If true, both refer to the same objects. */
    final boolean hasReferencesOf(PackedValues other) {
        return first == other.first && second == other.second && third == other.third && others == other.others;
    }

    private boolean isSame(byte[] bytes, int entry, PackedValues other, byte[] otherBytes, int otherEntry) {
        if (kind(entry) == REFERENCE) {
            Datum value = reference(operand(entry));
            return kind(otherEntry) == REFERENCE && value == other.reference(operand(otherEntry))
                    || value.size() <= Packing.COLLECTION_LIMIT_ELEMENTS && other.is(otherBytes, otherEntry, value);
        } else if (isString(entry) && isString(otherEntry)) {
            return compareStrings(payloads(bytes, entry), entry, other.payloads(otherBytes, otherEntry), otherEntry) == 0;
        } else if (kind(entry) != kind(otherEntry)) {
            return kind(otherEntry) == REFERENCE && is(bytes, entry, other.reference(operand(otherEntry)));
        } else if (kind(entry) == CONSTANT || kind(entry) == SMALL_INTEGER) {
            return entry == otherEntry;
        } else if (!isCollection(entry)) {
            return Arrays.equals(bytes, operand(entry), end(bytes, entry), otherBytes, operand(otherEntry), end(otherBytes, otherEntry));
        }
        boolean isSame = length(bytes, entry) == length(otherBytes, otherEntry);
        for (int i = 0; isSame && i < length(bytes, entry); i++) {
            isSame = isSame(bytes, element(bytes, entry, i), other, otherBytes, element(otherBytes, otherEntry, i));
        }
        return isSame;
    }

    /** Orders by a column, as {@link Datum#compareTo} does. */
    final int compare(int column, PackedValues other) {
        if (contents instanceof byte[] bytes && other.contents instanceof byte[] otherBytes) {
            int entry = entryOf(bytes, column);
            int otherEntry = entryOf(otherBytes, column);
            if (isString(entry) && isString(otherEntry)) {
                return compareStrings(payloads(bytes, entry), entry, other.payloads(otherBytes, otherEntry), otherEntry);
            }
        }
        return get(column).compareTo(other.get(column));
    }

    private static int compareStrings(byte[] payloads, int entry, byte[] otherPayloads, int otherEntry) {
        return Arrays.compareUnsigned(payloads, start(entry), end(payloads, entry), otherPayloads, start(otherEntry), end(otherPayloads, otherEntry));
    }

    /** The hash code of the value of a column. */
    final int hash(int column) {
        if (contents instanceof byte[] bytes && isString(entryOf(bytes, column))) {
            int entry = entryOf(bytes, column);
            return StringAtom.hash(payloads(bytes, entry), start(entry), end(payloads(bytes, entry), entry));
        }
        return get(column).hashCode();
    }

    /** How many elements or pairs a column has. */
    public final int size(int column) {
        if (!(contents instanceof byte[] bytes)) {
            return moved().size(column);
        }
        int entry = entryOf(bytes, column);
        return switch (kind(entry)) {
            case CONSTANT, REFERENCE -> unpack(bytes, entry).size();
            case SET -> length(bytes, entry);
            case MAP -> length(bytes, entry) / 2;
            default -> 1;
        };
    }

    /** How many atoms the columns hold. */
    final int valueAtomCount() {
        if (!(contents instanceof byte[] bytes)) {
            return moved().valueAtomCount();
        }
        int atoms = 0;
        for (int column = columnCount(bytes) - 1; column >= 0; column--) {
            int entry = entryOf(bytes, column);
            atoms += switch (kind(entry)) {
                case CONSTANT -> CONSTANTS[operand(entry)] instanceof Atom ? 1 : 0;
                case REFERENCE -> reference(operand(entry)).atomCount();
                case SET, MAP -> length(bytes, entry);
                default -> 1;
            };
        }
        return atoms;
    }

    final void forEachObject(Consumer<Datum> consumer) {
        PackedValues values = contents instanceof byte[] ? this : moved();
        for (int i = values.referenceCount() - 1; i >= values.firstReference(); i--) {
            consumer.accept(values.reference(i));
        }
    }

    /** The heap that the objects of one column take if they share nothing. */
    final long objectBytes(int column) {
        return contents instanceof byte[] bytes ? objectBytes(bytes, entryOf(bytes, column)) : moved().objectBytes(column);
    }

    private long objectBytes(byte[] bytes, int entry) {
        long sum = kind(entry) == REFERENCE ? reference(operand(entry)).footprintBytes() : 0;
        for (int i = 0; isCollection(entry) && i < length(bytes, entry); i++) {
            sum += objectBytes(bytes, element(bytes, entry, i));
        }
        return sum;
    }

    /** The heap of the arrays that were made for this version. */
    public final long arrayBytes() {
        return contents instanceof byte[] bytes ? heapBytes(bytes) + (others instanceof Datum[] array ? heapBytes(array) : 0) : moved().arrayBytes();
    }

    static long heapBytes(byte[] bytes) {
        return bytes == null || bytes == Packing.UNPACKED ? 0 : (long) ARRAY_HEADER_BYTES + bytes.length + 7 & ~7;
    }

    static long heapBytes(Datum[] array) {
        return ARRAY_HEADER_BYTES + (long) Integer.BYTES * array.length + 7 & ~7;
    }

    /** The heap of the bytes that this has in common with an earlier or later version, through a base. */
    final long commonBytes(PackedValues other) {
        byte[] common = base() != null && (base() == other.base() || base() == other.contents) ? base() : other.base() == contents ? other.base() : null;
        return heapBytes(common);
    }

    /** The heap that this takes without the values that are objects. */
    long ownBytes() {
        return OBJECT_BYTES + arrayBytes() + heapBytes(base());
    }

    /** An estimate of the heap that this takes if it shares nothing, in bytes. */
    public final long footprintBytes() {
        PackedValues values = contents instanceof byte[] ? this : moved();
        long sum = values.ownBytes();
        for (int i = values.referenceCount() - 1; i >= values.firstReference(); i--) {
            sum += values.reference(i).footprintBytes();
        }
        return sum;
    }
}
