package dev.understudy.data.value;

import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

/**
 * A set of no, two or more atoms (the set of one atom is the atom). The atoms lie in sorted chunks; a set made from another shares the
 * chunks in which the two do not differ, so changing a set of n atoms costs about n / {@value ChunkCollector#CHUNK_LIMIT_ATOMS} plus what changes, and
 * comparing it with its origin likewise.
 */
public final class AtomSet implements Datum {
    public static final AtomSet EMPTY = new AtomSet(new Atom[0][], 0, 0);

    private static final Atom[] NONE = {};
    private static final int PRESORTED_MIN_ATOMS = 256;

    private final Atom[][] chunks;
    private final int size;
    private final long atomBytes;

    private AtomSet(Atom[][] chunks, int size, long atomBytes) {
        this.atomBytes = atomBytes;
        this.chunks = chunks;
        this.size = size;
    }

    /** How two sets become one. */
    private enum Merge {
        /** What is in either. */
        UNION,
        /** What is in the first and not in the second. */
        MINUS,
        /** What is in exactly one. */
        DIFFERENCE
    }

    /** Called for each atom that is in one of two sets and not in the other. */
    public interface DifferenceVisitor {
        void onlyInFirst(Atom atom);

        void onlyInSecond(Atom atom);
    }

    /** The set of the first {@code count} atoms of an array, which must be sorted and differ from each other. */
    public static Datum ofSorted(Atom[] atoms, int count) {
        if (count == 0) {
            return EMPTY;
        } else if (count == 1) {
            return atoms[0];
        }
        Atom[][] chunks = ChunkCollector.split(atoms, count, 1);
        return new AtomSet(chunks, count, ChunkCollector.atomBytes(chunks));
    }

    /**
     * Sorts the first {@code count} atoms of an array in place.
     *
     * @return an atom that occurs twice, or null
     */
    public static Atom sortAndFindDuplicate(Atom[] atoms, int count) {
        boolean sorted = true;
        for (int i = 1; i < count && sorted; i++) {
            sorted = atoms[i - 1].compareSame(atoms[i]) < 0;
        }
        if (sorted) {
            return null;
        }
        if (count >= PRESORTED_MIN_ATOMS && atoms[0] instanceof UuidAtom) {
            presortUuids(atoms, count);
        }
        Arrays.sort(atoms, 0, count, Atom::compareSame);
        for (int i = 1; i < count; i++) {
            if (atoms[i - 1].compareSame(atoms[i]) == 0) {
                return atoms[i];
            }
        }
        return null;
    }

    /** Orders UUIDs by their first 32 bits, with a sort of plain numbers. Random ones are then nearly sorted, which the general sort finds in one pass. */
    private static void presortUuids(Atom[] atoms, int count) {
        Atom[] unsorted = Arrays.copyOf(atoms, count);
        long[] keys = new long[count];
        for (int i = 0; i < count; i++) {
            keys[i] = ((UuidAtom) atoms[i]).high() >>> 32 << 31 | i;
        }
        Arrays.sort(keys);
        for (int i = 0; i < count; i++) {
            atoms[i] = unsorted[(int) keys[i] & Integer.MAX_VALUE];
        }
    }

    /** What is in either of two sets. */
    public static Datum union(Datum a, Datum b) {
        return merge(a, b, Merge.UNION);
    }

    /** What is in {@code a} and not in {@code b}. */
    public static Datum minus(Datum a, Datum b) {
        return merge(a, b, Merge.MINUS);
    }

    /** What is in exactly one of two sets. */
    public static Datum symmetricDifference(Datum a, Datum b) {
        if (a == b) {
            return EMPTY;
        }
        AtomCollector different = new AtomCollector();
        forEachDifference(a, b, different);
        return ofSorted(different.atoms, different.count);
    }

    /** Applies a {@link #symmetricDifference}: toggles each atom of {@code difference} in {@code a}. */
    public static Datum toggle(Datum a, Datum difference) {
        return merge(a, difference, Merge.DIFFERENCE);
    }

    /** Whether one set was derived from the other, as far as their ends show. */
    boolean sharesChunksWith(AtomSet other) {
        return ChunkCollector.shareAnEnd(chunks, other.chunks);
    }

    public static boolean contains(Datum set, Atom atom) {
        if (set instanceof AtomSet many && many.size > 0) {
            Atom[] chunk = many.chunks[ChunkCollector.find(many.chunks, 0, atom)];
            int at = ChunkCollector.findBehind(chunk, 0, atom, 1);
            return at < chunk.length && chunk[at].equals(atom);
        }
        return atom.equals(set);
    }

    /** Whether {@code a} contains every atom of {@code b}. */
    public static boolean includes(Datum a, Datum b) {
        return b instanceof Atom atom ? contains(a, atom) : b.isEmpty() || b.size() <= a.size() && ChunkCollector.hasEach(chunks(a), chunks(b), 1, true);
    }

    /** Whether {@code a} contains no atom of {@code b}. */
    public static boolean excludes(Datum a, Datum b) {
        if (b.size() > a.size()) {
            return excludes(b, a);
        }
        return b instanceof Atom atom ? !contains(a, atom) : b.isEmpty() || ChunkCollector.hasEach(chunks(a), chunks(b), 1, false);
    }

    /** Visits, in order, the atoms that are in one of two sets only; what the two share as a whole is not looked at. */
    public static void forEachDifference(Datum first, Datum second, DifferenceVisitor visitor) {
        if (first == second) {
            return;
        }
        Atom[][] a = chunks(first);
        Atom[][] b = chunks(second);
        int ai = 0;
        int bi = 0;
        int ao = 0;
        int bo = 0;
        while (ai < a.length && bi < b.length) {
            Atom[] left = a[ai];
            Atom[] right = b[bi];
            if (left == right && ao == 0 && bo == 0) {
                ai++;
                bi++;
                continue;
            }
            while (ao < left.length && bo < right.length) {
                int order = left[ao] == right[bo] ? 0 : left[ao].compareSame(right[bo]);
                if (order < 0) {
                    visitor.onlyInFirst(left[ao++]);
                } else if (order > 0) {
                    visitor.onlyInSecond(right[bo++]);
                } else {
                    ao++;
                    bo++;
                }
            }
            if (ao == left.length) {
                ai++;
                ao = 0;
            }
            if (bo == right.length) {
                bi++;
                bo = 0;
            }
        }
        for (; ai < a.length; ai++, ao = 0) {
            for (; ao < a[ai].length; ao++) {
                visitor.onlyInFirst(a[ai][ao]);
            }
        }
        for (; bi < b.length; bi++, bo = 0) {
            for (; bo < b[bi].length; bo++) {
                visitor.onlyInSecond(b[bi][bo]);
            }
        }
    }

    /** Iterates over a set of any size in order. */
    public static Iterator<Atom> iterator(Datum set) {
        Atom[][] chunks = chunks(set);
        return new Iterator<>() {
            private int chunk;
            private int offset;

            @Override
            public boolean hasNext() {
                return chunk < chunks.length;
            }

            @Override
            public Atom next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                Atom atom = chunks[chunk][offset++];
                if (offset == chunks[chunk].length) {
                    chunk++;
                    offset = 0;
                }
                return atom;
            }
        };
    }

    private static Atom[][] chunks(Datum set) {
        return switch (set) {
            case Atom atom -> new Atom[][] {{atom}};
            case AtomSet many -> many.chunks;
            case AtomMap map -> throw new IllegalArgumentException("a map is not a set: " + map);
        };
    }

    /** Looks for the chunks of {@code a} that {@code b} changes; those between are taken over as they are, and not looked at. */
    private static Datum merge(Datum a, Datum b, Merge how) {
        if (b.isEmpty()) {
            return a;
        } else if (a.isEmpty()) {
            return how == Merge.MINUS ? a : b;
        }
        Atom[][] source = chunks(a);
        Atom[] change = flatten(b);
        ChunkCollector result = new ChunkCollector(source, a.size(), change.length, 1);
        int next = 0;
        for (int at = 0; at < change.length; ) {
            int chunk = ChunkCollector.find(source, next, change[at]);
            int until = chunk + 1 == source.length ? change.length : ChunkCollector.findBehind(change, at, source[chunk + 1][0], 1);
            result.take(source, next, chunk);
            result.add(source[chunk], mergeChunk(source[chunk], change, at, until, how, result));
            next = chunk + 1;
            at = until;
        }
        result.take(source, next, source.length);
        long bytes = (a instanceof AtomSet set ? set.atomBytes : ChunkCollector.atomBytes(source)) + result.addedBytes();
        return !result.isChanged() ? a : result.atoms() == 0 ? EMPTY : result.atoms() == 1 ? result.chunks()[0][0]
                : new AtomSet(result.chunks(), result.atoms(), bytes);
    }

    private static Atom[] mergeChunk(Atom[] chunk, Atom[] change, int from, int to, Merge how, ChunkCollector result) {
        Atom[] merged = new Atom[how == Merge.MINUS ? chunk.length : chunk.length + to - from];
        int count = 0;
        int copied = 0;
        boolean changed = false;
        for (int j = from; j < to; j++) {
            int at = ChunkCollector.skipTo(chunk, copied, change[j], 1);
            boolean isThere = at < chunk.length && chunk[at].equals(change[j]);
            System.arraycopy(chunk, copied, merged, count, at - copied);
            count += at - copied;
            copied = isThere ? at + 1 : at;
            if (isThere && how == Merge.UNION) {
                merged[count++] = chunk[at];
            } else if (isThere) {
                result.count(chunk[at], -1);
                changed = true;
            } else if (how != Merge.MINUS) {
                merged[count++] = change[j];
                result.count(change[j], 1);
                changed = true;
            }
        }
        System.arraycopy(chunk, copied, merged, count, chunk.length - copied);
        count += chunk.length - copied;
        return !changed ? chunk : count == merged.length ? merged : Arrays.copyOf(merged, count);
    }

    private static Atom[] flatten(Datum set) {
        if (set instanceof Atom atom) {
            return new Atom[] {atom};
        }
        AtomSet many = (AtomSet) set;
        if (many.chunks.length == 1) {
            return many.chunks[0];
        }
        Atom[] atoms = new Atom[many.size];
        int at = 0;
        for (Atom[] chunk : many.chunks) {
            System.arraycopy(chunk, 0, atoms, at, chunk.length);
            at += chunk.length;
        }
        return atoms;
    }

    /** Gathers what differs, in order. */
    private static final class AtomCollector implements DifferenceVisitor {
        private Atom[] atoms = NONE;
        private int count;

        @Override
        public void onlyInFirst(Atom atom) {
            if (count == atoms.length) {
                atoms = Arrays.copyOf(atoms, Math.max(4, count * 2));
            }
            atoms[count++] = atom;
        }

        @Override
        public void onlyInSecond(Atom atom) {
            onlyInFirst(atom);
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public void forEachAtom(Consumer<? super Atom> consumer) {
        for (Atom[] chunk : chunks) {
            for (Atom atom : chunk) {
                consumer.accept(atom);
            }
        }
    }

    @Override
    public long footprintBytes() {
        return size == 0 ? 0 : 56 + 24L * chunks.length + atomBytes;
    }

    @Override
    public boolean equals(Object object) {
        return object == this || object instanceof AtomSet other && other.size == size && ChunkCollector.areEqual(chunks, other.chunks);
    }

    @Override
    public int hashCode() {
        int hash = size;
        for (Atom[] chunk : chunks) {
            for (Atom atom : chunk) {
                hash = hash * 31 + atom.hashCode();
            }
        }
        return hash ^ hash >>> 16;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("[");
        for (Iterator<Atom> atoms = iterator(this); atoms.hasNext(); ) {
            text.append(text.length() > 1 ? ", " : "").append(atoms.next());
        }
        return text.append(']').toString();
    }
}
