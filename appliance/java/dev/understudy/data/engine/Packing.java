package dev.understudy.data.engine;

import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.AtomType;
import dev.understudy.data.value.BooleanAtom;
import dev.understudy.data.value.Datum;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The layout of the bytes of {@link PackedValues}: a header, an entry for each value, and the payloads. The header and each entry take two bytes. An
 * entry has a kind and an operand, which is the offset of its payload unless the kind says otherwise. The layout is never stored or sent.
 */
final class Packing {
    /** The operand is an index into {@link #CONSTANTS}. */
    static final int CONSTANT = 0;
    /** The operand is the number itself. */
    static final int SMALL_INTEGER = 1;
    /** The operand is the index of a value that is an object of its own. */
    static final int REFERENCE = 2;
    static final int INTEGER = 3;
    static final int REAL = 4;
    static final int UUID = 5;
    /** The payload is a byte with the length, and the UTF-8. No character needs an escape in JSON. */
    static final int PLAIN_STRING = 6;
    static final int STRING = 7;
    /** Like the last two, but the payload is in the base: the bytes of an earlier version of the row. */
    static final int BASE_PLAIN_STRING = 8;
    static final int BASE_STRING = 9;
    /** The payload is a byte with the number of atoms, and an entry for each. */
    static final int SET = 10;
    /** The same, with each key followed by its value. */
    static final int MAP = 11;

    static final Datum[] CONSTANTS = {AtomSet.EMPTY, AtomMap.EMPTY, AtomType.STRING.defaultAtom(), BooleanAtom.FALSE, BooleanAtom.TRUE,
        AtomType.UUID.defaultAtom(), AtomType.REAL.defaultAtom()};

    static final int ENTRY_BYTES = 2;
    static final int OPERAND_LIMIT = 1 << 12;
    /** Packing a longer string would save less than a quarter. */
    static final int STRING_LIMIT_BYTES = 127;
    /** Larger sets and maps stay objects, so that versions share their chunks. */
    static final int COLLECTION_LIMIT_ELEMENTS = 15;
    /** A version of a row may copy its payloads. Values that would exceed this stay objects. */
    static final int PAYLOADS_LIMIT_BYTES = 1 << 10;
    /** With more values, operands would overflow. */
    static final int VALUES_LIMIT = 1 << 10;
    /** The bytes of values that are all references, in their order. */
    static final byte[] UNPACKED = {};

    private static final int KIND_BITS = 4;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Packing() {}

    static int entry(int kind, int operand) {
        return operand << KIND_BITS | kind;
    }

    static int kind(int entry) {
        return entry & (1 << KIND_BITS) - 1;
    }

    static int operand(int entry) {
        return entry >>> KIND_BITS;
    }

    static boolean isString(int entry) {
        return kind(entry) >= PLAIN_STRING && kind(entry) <= BASE_STRING;
    }

    static boolean isPlain(int string) {
        return kind(string) == PLAIN_STRING || kind(string) == BASE_PLAIN_STRING;
    }

    static boolean isInBase(int entry) {
        return kind(entry) == BASE_PLAIN_STRING || kind(entry) == BASE_STRING;
    }

    static boolean isCollection(int entry) {
        return kind(entry) >= SET;
    }

    /** What a value takes in these bytes beside its entry. */
    static int payloadBytes(byte[] bytes, int entry) {
        if (kind(entry) <= REFERENCE || isInBase(entry)) {
            return 0;
        } else if (!isCollection(entry)) {
            return end(bytes, entry) - operand(entry);
        }
        int sum = 1;
        for (int i = 0; i < length(bytes, entry); i++) {
            sum += ENTRY_BYTES + payloadBytes(bytes, element(bytes, entry, i));
        }
        return sum;
    }

    /** @param hasLongStrings whether a second copy of the strings would cost more than packing them saves */
    static void putHeader(byte[] bytes, int count, boolean hasLongStrings) {
        putShort(bytes, 0, count << 1 | (hasLongStrings ? 1 : 0));
    }

    static int count(byte[] bytes) {
        return getShort(bytes, 0) >>> 1;
    }

    static boolean hasLongStrings(byte[] bytes) {
        return bytes != UNPACKED && (bytes[0] & 1) != 0;
    }

    /** The entry of the value with an index. */
    static int entryOf(byte[] bytes, int index) {
        return bytes == UNPACKED ? entry(REFERENCE, index) : getShort(bytes, ENTRY_BYTES * (1 + index));
    }

    /** The entry of an atom of a set or map. */
    static int element(byte[] bytes, int collection, int index) {
        return getShort(bytes, start(collection) + ENTRY_BYTES * index);
    }

    /** The bytes of a string, or the atoms of a set or map. */
    static int length(byte[] bytes, int entry) {
        return bytes[operand(entry)] & 0xff;
    }

    /** Where the characters of a string begin, or the entries of a set or map. */
    static int start(int entry) {
        return operand(entry) + 1;
    }

    /** Where the payload of an atom ends. */
    static int end(byte[] bytes, int entry) {
        return isString(entry) ? start(entry) + length(bytes, entry) : operand(entry) + (kind(entry) == UUID ? 2 : 1) * Long.BYTES;
    }

    /** A number, or one of the two halves of a UUID. */
    static long word(byte[] bytes, int entry, int index) {
        return (long) WORDS.get(bytes, operand(entry) + index * Long.BYTES);
    }

    static void putWord(byte[] bytes, int at, long word) {
        WORDS.set(bytes, at, word);
    }

    static int getShort(byte[] bytes, int at) {
        return bytes[at] & 0xff | (bytes[at + 1] & 0xff) << Byte.SIZE;
    }

    static void putShort(byte[] bytes, int at, int value) {
        bytes[at] = (byte) value;
        bytes[at + 1] = (byte) (value >>> Byte.SIZE);
    }
}
