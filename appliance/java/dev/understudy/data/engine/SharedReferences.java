package dev.understudy.data.engine;

import dev.understudy.data.value.Atom;
import dev.understudy.data.value.Datum;
import java.lang.ref.WeakReference;
import java.util.Arrays;

/**
 * Lets rows that refer to the same repeated atoms share one array of them, as flows of one stage do. The table has a fixed size and keeps nothing in memory.
 * Any thread may use it; a race costs a saving, never a wrong answer.
 */
final class SharedReferences {
    private static final int PLACES = 1 << 12;
    private static final WeakReference<?>[] RECENT = new WeakReference<?>[PLACES];

    private SharedReferences() {}

    /** An array with the objects of {@code values[from, to)}, which must not be changed. */
    static Datum[] of(Datum[] values, int from, int to) {
        int hash = 0;
        for (int i = from; i < to; i++) {
            if (!(values[i] instanceof Atom atom && atom.isRepeated())) {
                return Arrays.copyOfRange(values, from, to);
            }
            hash = hash * 31 + atom.hashCode();
        }
        int place = (hash ^ hash >>> 16) & PLACES - 1;
        WeakReference<?> recent = RECENT[place];
        if (recent != null && recent.get() instanceof Datum[] known && areSame(known, values, from, to)) {
            return known;
        }
        Datum[] array = Arrays.copyOfRange(values, from, to);
        RECENT[place] = new WeakReference<>(array);
        return array;
    }

    static boolean areSame(Datum[] known, Datum[] values, int from, int to) {
        boolean areSame = known.length == to - from;
        for (int i = 0; areSame && i < known.length; i++) {
            areSame = known[i] == values[from + i];
        }
        return areSame;
    }
}
