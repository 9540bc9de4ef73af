package dev.understudy.data.value;

import java.util.function.Consumer;

/**
 * One value of an atomic type, and at the same time the set that holds just this value. {@code toString} is the peer's text form, in which
 * a string that does not look like a word is quoted.
 */
public abstract sealed class Atom implements Datum permits IntegerAtom, RealAtom, BooleanAtom, StringAtom, UuidAtom {
    /** Fills padding. Threads may race for it, which costs a saving at most. */
    private boolean isRepeated;

    Atom() {}

    /** Whether an {@link Interner} has handed this out again, so that a reference to it is likely to be cheaper than a copy. */
    public final boolean isRepeated() {
        return isRepeated;
    }

    final void markRepeated() {
        isRepeated = true;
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
