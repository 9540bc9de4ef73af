package dev.understudy.data.engine;

import static dev.understudy.data.engine.Packing.ENTRY_BYTES;
import static dev.understudy.data.engine.Packing.entry;

import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.BooleanAtom;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.RealAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;
import java.util.Iterator;

/** Lays values out as {@link Packing} describes. Each thread has one, which holds the result until a {@link PackedValues} takes it. */
final class Packer {
    /** A reference to a shorter string would save nothing. */
    private static final int SHARED_STRING_MIN_BYTES = 8;
    private static final ThreadLocal<Packer> OF_THREAD = ThreadLocal.withInitial(Packer::new);

    private final byte[] bytes = new byte[Packing.OPERAND_LIMIT];
    private Datum[] references = new Datum[16];
    private int length;
    private int referenceCount;
    /** What new values may add. Room for all those of the source is set aside, so that a copied value keeps its form. */
    private int roomBytes;
    private PackedValues source;

    private Packer() {}

    static Packer pack(Datum[] values) {
        return pack(values, null, null, null);
    }

    /**
     * @param values null where the value of the source is copied
     * @param sourceIndexes for each value its index in the source; null if they are the same
     */
    static Packer pack(Datum[] values, PackedValues source, byte[] sourceBytes, int[] sourceIndexes) {
        Packer packer = OF_THREAD.get();
        packer.source = source;
        packer.referenceCount = 0;
        if (values.length > Packing.VALUES_LIMIT) {
            packer.length = ENTRY_BYTES;
            Packing.putShort(packer.bytes, 0, Packing.UNPACKED);
            for (int i = 0; i < values.length; i++) {
                packer.refer(values[i] != null ? values[i] : source.unpack(sourceBytes, sourceEntry(sourceBytes, sourceIndexes, i)));
            }
        } else {
            packer.addAll(values, sourceBytes, sourceIndexes);
        }
        return packer;
    }

    private void addAll(Datum[] values, byte[] sourceBytes, int[] sourceIndexes) {
        Packing.putShort(bytes, 0, values.length);
        length = ENTRY_BYTES * (1 + values.length);
        roomBytes = Packing.PAYLOADS_LIMIT_BYTES - (source == null ? 0 : Packing.payloadsBytes(sourceBytes));
        for (int i = 0; i < values.length; i++) {
            int entry = values[i] != null ? add(values[i]) : copy(sourceBytes, sourceEntry(sourceBytes, sourceIndexes, i));
            Packing.putShort(bytes, ENTRY_BYTES * (1 + i), entry);
        }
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
            return value >= 0 && value < Packing.OPERAND_LIMIT ? entry(Packing.SMALL_INTEGER, (int) value)
                    : reserve(Long.BYTES) ? entry(Packing.INTEGER, addWord(value)) : refer(atom);
        } else if (atom instanceof UuidAtom uuid) {
            return addUuid(uuid);
        } else if (atom instanceof RealAtom real) {
            return reserve(Long.BYTES) ? entry(Packing.REAL, addWord(Double.doubleToLongBits(real.value()))) : refer(atom);
        }
        return constant(atom);
    }

    private int addUuid(UuidAtom uuid) {
        if (uuid.isRepeated() || !reserve(2 * Long.BYTES)) {
            return refer(uuid);
        }
        int at = addWord(uuid.high());
        addWord(uuid.low());
        return entry(Packing.UUID, at);
    }

    private int addString(StringAtom string) {
        byte[] utf8 = string.utf8();
        if (utf8.length == 0) {
            return constant(string);
        } else if (utf8.length > Packing.STRING_LIMIT_BYTES || utf8.length >= SHARED_STRING_MIN_BYTES && string.isRepeated() || !reserve(1 + utf8.length)) {
            return refer(string);
        }
        int entry = begin(string.isPlain() ? Packing.PLAIN_STRING : Packing.STRING, utf8.length, utf8.length);
        System.arraycopy(utf8, 0, bytes, Packing.start(entry), utf8.length);
        return entry;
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

    private int copy(byte[] from, int entry) {
        int kind = Packing.kind(entry);
        if (kind == Packing.CONSTANT || kind == Packing.SMALL_INTEGER) {
            return entry;
        } else if (kind == Packing.REFERENCE) {
            return refer(source.reference(Packing.operand(entry)));
        } else if (Packing.isCollection(entry)) {
            int atoms = Packing.length(from, entry);
            int copy = begin(kind, atoms, ENTRY_BYTES * atoms);
            for (int i = 0; i < atoms; i++) {
                putElement(copy, i, copy(from, Packing.element(from, entry, i)));
            }
            return copy;
        }
        int count = Packing.end(from, entry) - Packing.operand(entry);
        System.arraycopy(from, Packing.operand(entry), bytes, length, count);
        length += count;
        return entry(kind, length - count);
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
        while (Packing.CONSTANTS[index] != value) {
            index++;
        }
        return entry(Packing.CONSTANT, index);
    }

    private int refer(Datum value) {
        if (referenceCount == references.length) {
            references = Arrays.copyOf(references, 2 * referenceCount);
        }
        references[referenceCount] = value;
        return entry(Packing.REFERENCE, referenceCount++);
    }

    byte[] takeBytes() {
        return Arrays.copyOf(bytes, length);
    }

    /** Null if there are fewer. */
    Datum reference(int index) {
        return index < referenceCount ? references[index] : null;
    }

    /** The references from an index on: null, a single one, or an array, which is that of the source if possible. Ends the use of this result. */
    Object takeReferences(int from) {
        Object rest = reference(from);
        if (referenceCount > from + 1) {
            rest = source != null && source.otherReferences() instanceof Datum[] known && areSame(known, from) ? known
                    : Arrays.copyOfRange(references, from, referenceCount);
        }
        Arrays.fill(references, 0, referenceCount, null);
        source = null;
        return rest;
    }

    private boolean areSame(Datum[] known, int from) {
        boolean areSame = known.length == referenceCount - from;
        for (int i = 0; areSame && i < known.length; i++) {
            areSame = known[i] == references[from + i];
        }
        return areSame;
    }
}
