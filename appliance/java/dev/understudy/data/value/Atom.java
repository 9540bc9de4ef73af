package dev.understudy.data.value;

import java.util.function.Consumer;

/**
 * One value of an atomic type, and at the same time the set that holds just this value. {@code toString} is the peer's text form, in which
 * a string that does not look like a word is quoted.
 */
public abstract sealed class Atom implements Datum permits IntegerAtom, RealAtom, BooleanAtom, StringAtom, UuidAtom {
    /** What the copies in rows have cost so far, up to the size of an object. Fills padding. Threads may race for it, which costs a saving at most. */
    private byte copiedBytes;

    Atom() {}

    /** Whether rows should refer to this instead of copying it, because further copies are likely. */
    public final boolean isRepeated() {
        return copiedBytes >= StringAtom.OBJECT_BYTES;
    }

    final void markRepeated() {
        countCopy(StringAtom.OBJECT_BYTES);
    }

    final void countCopy(int bytes) {
        if (!isRepeated()) {
            copiedBytes = (byte) Math.min(copiedBytes + bytes, StringAtom.OBJECT_BYTES);
        }
    }

    /** Order among atoms of the same type. */
    abstract int compareSame(Atom other);

    @Override
    public final int size() {
        return 1;
    }

    @Override
    public final int atomCount() {
        return 1;
    }

    @Override
    public final void forEachAtom(Consumer<? super Atom> consumer) {
        consumer.accept(this);
    }
}
