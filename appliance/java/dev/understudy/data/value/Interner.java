package dev.understudy.data.value;

import java.util.Arrays;

/**
 * Makes equal datums the same object, as far as tables of fixed size remember them: databases repeat few values in many rows. A datum is remembered only when
 * it comes for the second time, so that the many that come once neither push out the few that come often nor stay in memory beside their packed copies. Any
 * thread may use it; a race costs a saving, never a wrong answer.
 */
public final class Interner {
    /** A larger datum is never shared. */
    public static final int DATUM_LIMIT_BYTES = 2 << 10;
    /** The remembered datums may have left the database, so their mean size is limited. */
    private static final int MEAN_LIMIT_BYTES = 80;

    private final Datum[] seen;
    /** The hashes of {@link #seen}: most datums that differ are told apart without fetching one from memory. */
    private final int[] hashes;
    /** In each place the hash of the last datum that was not remembered there. */
    private final int[] missed;
    private long bytes;

    /** @param capacity how many datums are remembered; a power of two */
    public Interner(int capacity) {
        seen = new Datum[capacity];
        hashes = new int[capacity];
        missed = new int[capacity];
    }

    /** A datum equal to the given one, seen earlier if remembered. */
    @SuppressWarnings("unchecked")
    public <T extends Datum> T intern(T datum) {
        int hash = datum.hashCode();
        int place = place(hash);
        Datum earlier = seen[place];
        if (earlier != null && hashes[place] == hash && earlier.equals(datum)) {
            markRepeated(earlier);
            return (T) earlier;
        }
        remember(place, hash, datum);
        return datum;
    }

    /** Has rows refer to a value, or to the elements of a set, instead of copying it. */
    public static void markRepeated(Datum datum) {
        if (datum instanceof Atom atom) {
            atom.markRepeated();
        } else if (datum instanceof AtomSet) {
            datum.forEachAtom(Atom::markRepeated);
        } else if (datum instanceof AtomMap map && !map.isRepeated()) {
            map.markRepeated();
            map.forEachAtom(Atom::markRepeated);
        }
    }

    /**
     * The string of {@code text[from, to)}, made only if none is remembered.
     *
     * @param plain as in {@link StringAtom#ofUtf8}
     */
    public StringAtom string(byte[] text, int from, int to, boolean plain) {
        int hashAndPlain = StringAtom.hashAndPlain(text, from, to, plain);
        int hash = StringAtom.hash(hashAndPlain);
        int place = place(hash);
        if (hashes[place] == hash && seen[place] instanceof StringAtom earlier && earlier.is(text, from, to, hashAndPlain)) {
            earlier.countCopy(to - from);
            return earlier;
        }
        StringAtom string = StringAtom.copyOf(text, from, to, hashAndPlain);
        remember(place, hash, string);
        return string;
    }

    private int place(int hash) {
        return (hash ^ hash >>> 16) & seen.length - 1;
    }

    private void remember(int place, int hash, Datum datum) {
        Datum earlier = seen[place];
        long limitBytes = (long) seen.length * MEAN_LIMIT_BYTES;
        if (missed[place] != hash || datum.footprintBytes() > DATUM_LIMIT_BYTES) {
            missed[place] = hash;
        } else if (bytes > limitBytes) {
            Arrays.fill(seen, null);
            bytes = 0;
        } else {
            bytes += datum.footprintBytes() - (earlier == null ? 0 : earlier.footprintBytes());
            hashes[place] = hash;
            seen[place] = datum;
            if (datum instanceof StringAtom string) {
                string.countCopy(string.utf8().length);
            }
        }
    }
}
