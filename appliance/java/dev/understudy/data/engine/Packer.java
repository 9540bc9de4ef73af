package dev.understudy.data.engine;

import static dev.understudy.data.engine.Packing.ENTRY_BYTES;
import static dev.understudy.data.engine.Packing.entry;

import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.RealAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;
import java.util.Iterator;

/**
 * Lays values out as {@link Packing} describes. Each thread has one, which holds the result until a {@link PackedValues} takes it.
 *
 * <p>A row, and two versions of it together, should take no more memory than they would with an object for each value. So a new version leaves long strings in
 * the bytes of an earlier one, its base. And a row of mostly repeated values is not packed, because an entry and a reference take more than a reference.
 */
final class Packer {
    /** What an object for a number or a UUID would add to its payload. */
    private static final int ATOM_OBJECT_BYTES = 16;
    /** Being in the row's own object, this many references take no memory. */
    private static final int FREE_REFERENCES = 3;
    private static final int NO_ENTRY = -1;
    private static final ThreadLocal<Packer> OF_THREAD = ThreadLocal.withInitial(Packer::new);

    private final byte[] bytes = new byte[Packing.OPERAND_LIMIT];
    /** The first is kept for the base, or else for a value that is no string. That leaves the repeated strings together, for {@link SharedReferences}. */
    private Datum[] references = new Datum[16];
    private boolean isUnpacked;
    private int length;
    private int referenceCount;
    /** What new values may add. Room for the copied ones is set aside first, so that they keep their form. */
    private int roomBytes;
    /** What objects for the packed values would add to their payloads. */
    private int savedBytes;
    /** By how much the packed strings are longer than what packing them saves. */
    private int excessBytes;
    private PackedValues source;
    private byte[] sourceBytes;
    /** The entry of the source that the current value replaces. */
    private int replaced;
    /** Null unless strings are left in it. */
    private byte[] base;
    private int baseStrings;
    private int baseUsedBytes;

    private Packer() {}

    static Packer pack(Datum[] values) {
        return pack(values, null, null, null);
    }

    /**
     * @param values null where the value of the source is copied
     * @param sourceIndexes for each value its index in the source; null for a new version with the same columns. Only that gains or gives up a base, because
     *     a conversion frees the old bytes, but not the old base
     */
    static Packer pack(Datum[] values, PackedValues source, byte[] sourceBytes, int[] sourceIndexes) {
        Packer packer = OF_THREAD.get();
        packer.source = source;
        packer.sourceBytes = sourceBytes;
        packer.isUnpacked = values.length > Packing.VALUES_LIMIT || !packer.tryPack(values, sourceIndexes);
        if (packer.isUnpacked) {
            packer.restart(null);
            packer.references[0] = packer.valueOf(values, sourceIndexes, 0);
            for (int i = 1; i < values.length; i++) {
                packer.refer(packer.valueOf(values, sourceIndexes, i));
            }
        }
        return packer;
    }

    private Datum valueOf(Datum[] values, int[] sourceIndexes, int index) {
        return values[index] != null ? values[index] : source.unpack(sourceBytes, sourceEntry(sourceBytes, sourceIndexes, index));
    }

    /** Returns whether packing saves memory. */
    private boolean tryPack(Datum[] values, int[] sourceIndexes) {
        boolean isVersion = source != null && sourceIndexes == null;
        restart(source == null ? null : source.base() == null && isVersion && Packing.hasLongStrings(sourceBytes) ? sourceBytes : source.base());
        addAll(values, sourceIndexes);
        int wasteLimitBytes = StringAtom.OBJECT_BYTES * baseStrings + ENTRY_BYTES * values.length;
        if (base != null && (baseStrings == 0 || isVersion && base.length - baseUsedBytes > wasteLimitBytes)) {
            restart(null);
            addAll(values, sourceIndexes);
        }
        return base != null || Integer.BYTES * (referenceCount - FREE_REFERENCES) <= savedBytes + ENTRY_BYTES * values.length;
    }

    private void restart(byte[] newBase) {
        Arrays.fill(references, 0, referenceCount, null);
        referenceCount = 1;
        base = newBase;
        baseStrings = 0;
        baseUsedBytes = 0;
        savedBytes = 0;
        excessBytes = 0;
    }

    private void addAll(Datum[] values, int[] sourceIndexes) {
        length = ENTRY_BYTES * (1 + values.length);
        roomBytes = Packing.PAYLOADS_LIMIT_BYTES;
        for (int i = 0; source != null && i < values.length; i++) {
            roomBytes -= values[i] != null ? 0 : Packing.payloadBytes(sourceBytes, sourceEntry(sourceBytes, sourceIndexes, i));
        }
        for (int i = 0; i < values.length; i++) {
            replaced = base == null || sourceIndexes != null ? NO_ENTRY : Packing.entryOf(sourceBytes, i);
            int entry = values[i] != null ? add(values[i]) : copy(sourceEntry(sourceBytes, sourceIndexes, i));
            Packing.putShort(bytes, ENTRY_BYTES * (1 + i), entry);
        }
        Packing.putHeader(bytes, values.length, excessBytes > Integer.BYTES * values.length);
    }

    private static int sourceEntry(byte[] sourceBytes, int[] sourceIndexes, int index) {
        return Packing.entryOf(sourceBytes, sourceIndexes == null ? index : sourceIndexes[index]);
    }

    private int add(Datum value) {
        if (value instanceof Atom atom) {
            return addAtom(atom);
        }
        return value instanceof AtomMap map ? addMap(map) : addSet((AtomSet) value);
    }

    /** A switch on types makes bulk inserts about 5% slower. */
    @SuppressWarnings("IfChainToSwitch")
    private int addAtom(Atom atom) {
        if (atom instanceof StringAtom string) {
            return addString(string);
        } else if (atom instanceof IntegerAtom integer) {
            long value = integer.value();
            return value >= 0 && value < Packing.OPERAND_LIMIT ? entry(Packing.SMALL_INTEGER, (int) value) : addNumber(Packing.INTEGER, value, atom);
        } else if (atom instanceof UuidAtom uuid && !uuid.equals(UuidAtom.ZERO)) {
            return addUuid(uuid);
        } else if (atom instanceof RealAtom real && real.value() != 0) {
            return addNumber(Packing.REAL, Double.doubleToLongBits(real.value()), atom);
        }
        return constant(atom);
    }

    private int addNumber(int kind, long word, Atom number) {
        if (number.footprintBytes() == 0 || !reserve(Long.BYTES)) {
            return refer(number);
        }
        savedBytes += ATOM_OBJECT_BYTES;
        return entry(kind, addWord(word));
    }

    private int addUuid(UuidAtom uuid) {
        if (uuid.isRepeated() || !reserve(2 * Long.BYTES)) {
            return refer(uuid);
        }
        savedBytes += ATOM_OBJECT_BYTES;
        int at = addWord(uuid.high());
        addWord(uuid.low());
        return entry(Packing.UUID, at);
    }

    private int addString(StringAtom string) {
        byte[] utf8 = string.utf8();
        if (utf8.length == 0) {
            return constant(string);
        }
        int kept = replaced == NO_ENTRY ? NO_ENTRY : findInBase(replaced, string);
        if (kept != NO_ENTRY) {
            return copy(kept);
        } else if (utf8.length > (base == null ? Packing.STRING_LIMIT_BYTES : StringAtom.OBJECT_BYTES) || string.isRepeated() || !reserve(1 + utf8.length)) {
            return refer(string);
        }
        return addText(string.isPlain(), utf8, 0, utf8.length);
    }

    private int addText(boolean isPlain, byte[] text, int from, int count) {
        int entry = begin(isPlain ? Packing.PLAIN_STRING : Packing.STRING, count, count);
        System.arraycopy(text, from, bytes, Packing.start(entry), count);
        excessBytes += count - StringAtom.OBJECT_BYTES;
        return entry;
    }

    /** The entry of a string that stays in a set or map which changes. */
    private int findInBase(int entry, StringAtom string) {
        int found = Packing.isString(entry) && source.payloads(sourceBytes, entry) == base && source.is(sourceBytes, entry, string) ? entry : NO_ENTRY;
        for (int i = 0; found == NO_ENTRY && Packing.isCollection(entry) && i < Packing.length(sourceBytes, entry); i++) {
            found = findInBase(Packing.element(sourceBytes, entry, i), string);
        }
        return found;
    }

    private int addSet(AtomSet set) {
        if (set.isEmpty()) {
            return constant(set);
        } else if (set.size() > Packing.COLLECTION_LIMIT_ELEMENTS || !reserve(1 + ENTRY_BYTES * set.size())) {
            return refer(set);
        }
        int entry = begin(Packing.SET, set.size(), ENTRY_BYTES * set.size());
        Iterator<Atom> atoms = AtomSet.iterator(set);
        for (int i = 0; i < set.size(); i++) {
            putElement(entry, i, addAtom(atoms.next()));
        }
        return entry;
    }

    private int addMap(AtomMap map) {
        int atoms = 2 * map.size();
        if (atoms == 0) {
            return constant(map);
        } else if (map.isRepeated() || map.size() > Packing.COLLECTION_LIMIT_ELEMENTS || !reserve(1 + ENTRY_BYTES * atoms)) {
            return refer(map);
        }
        int entry = begin(Packing.MAP, atoms, ENTRY_BYTES * atoms);
        for (int i = 0; i < atoms; i += 2) {
            putElement(entry, i, addAtom(map.key(i / 2)));
            putElement(entry, i + 1, addAtom(map.value(i / 2)));
        }
        return entry;
    }

    /** @param entry of the source */
    private int copy(int entry) {
        int kind = Packing.kind(entry);
        if (kind == Packing.CONSTANT || kind == Packing.SMALL_INTEGER) {
            return entry;
        } else if (kind == Packing.REFERENCE) {
            // Only an unpacked row refers to an empty value.
            Datum value = source.reference(Packing.operand(entry));
            return sourceBytes == Packing.UNPACKED && value.footprintBytes() == 0 ? add(value) : refer(value);
        } else if (Packing.isString(entry)) {
            return copyString(source.payloads(sourceBytes, entry), entry);
        } else if (Packing.isCollection(entry)) {
            int atoms = Packing.length(sourceBytes, entry);
            int copy = begin(kind, atoms, ENTRY_BYTES * atoms);
            for (int i = 0; i < atoms; i++) {
                putElement(copy, i, copy(Packing.element(sourceBytes, entry, i)));
            }
            return copy;
        }
        int count = Packing.end(sourceBytes, entry) - Packing.operand(entry);
        System.arraycopy(sourceBytes, Packing.operand(entry), bytes, length, count);
        length += count;
        savedBytes += ATOM_OBJECT_BYTES;
        return entry(kind, length - count);
    }

    private int copyString(byte[] payloads, int entry) {
        int count = Packing.length(payloads, entry);
        if (payloads == base) {
            baseStrings++;
            baseUsedBytes += count;
            return entry(Packing.isPlain(entry) ? Packing.BASE_PLAIN_STRING : Packing.BASE_STRING, Packing.operand(entry));
        }
        return payloads == sourceBytes || reserve(1 + count) ? addText(Packing.isPlain(entry), payloads, Packing.start(entry), count)
                : refer(source.unpack(sourceBytes, entry));
    }

    private boolean reserve(int count) {
        boolean fits = count <= roomBytes;
        roomBytes -= fits ? count : 0;
        return fits;
    }

    /** Writes the length of a string, set or map, and leaves room for its contents. */
    private int begin(int kind, int count, int contentBytes) {
        int entry = entry(kind, length);
        bytes[length] = (byte) count;
        length += 1 + contentBytes;
        savedBytes += StringAtom.OBJECT_BYTES;
        return entry;
    }

    private void putElement(int collection, int index, int entry) {
        Packing.putShort(bytes, Packing.start(collection) + ENTRY_BYTES * index, entry);
    }

    /** Returns its offset. */
    private int addWord(long word) {
        Packing.putWord(bytes, length, word);
        length += Long.BYTES;
        return length - Long.BYTES;
    }

    private static int constant(Datum value) {
        int index = 0;
        while (!Packing.CONSTANTS[index].equals(value)) {
            index++;
        }
        return entry(Packing.CONSTANT, index);
    }

    private int refer(Datum value) {
        if (base == null && references[0] == null && !(value instanceof StringAtom)) {
            references[0] = value;
            return entry(Packing.REFERENCE, 0);
        } else if (referenceCount == references.length) {
            references = Arrays.copyOf(references, 2 * referenceCount);
        }
        references[referenceCount] = value;
        return entry(Packing.REFERENCE, referenceCount++);
    }

    byte[] takeBytes() {
        return isUnpacked ? Packing.UNPACKED : Arrays.copyOf(bytes, length);
    }

    /** The base, or else the first reference. */
    Object first() {
        return base != null ? base : references[0];
    }

    /** Null if there are fewer. */
    Datum reference(int index) {
        return index < referenceCount ? references[index] : null;
    }

    /** The references from an index on: null, a single one, or an array, which is that of the source if possible. Ends the use of this result. */
    Object takeReferences(int from) {
        Object rest = reference(from);
        if (referenceCount > from + 1) {
            rest = source != null && source.otherReferences() instanceof Datum[] known && SharedReferences.areSame(known, references, from, referenceCount)
                    ? known : SharedReferences.of(references, from, referenceCount);
        }
        restart(null);
        source = null;
        sourceBytes = null;
        return rest;
    }
}
