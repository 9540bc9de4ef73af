package dev.understudy.data.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * A map of atoms to atoms, in the order of its keys. The pairs lie in chunks, as the atoms of an {@link AtomSet} do: a map made from another shares those in
 * which the two do not differ, so that changing one pair of many costs little time and memory.
 */
public final class AtomMap implements Datum {
    public static final AtomMap EMPTY = new AtomMap(new Atom[0], null);

    private static final int PAIR = 2;

    /** Key, value, key, value...; or null when they are in chunks. */
    private final Atom[] pairs;
    /** Where they are when they are many, else null: most maps are small, and there are very many of them. */
    private final Chunked many;
    /** Fills padding. Threads may race for it, which costs a saving at most. */
    private boolean isRepeated;

    /** More pairs than fit into one chunk. */
    private static final class Chunked {
        private final Atom[][] chunks;
        private final int size;
        private final long atomBytes;
        /** How many pairs are before each chunk. Computed on demand, because the versions within a transaction are rarely read by position. */
        private volatile int[] starts;

        Chunked(Atom[][] chunks, int size, long atomBytes) {
            this.chunks = chunks;
            this.size = size;
            this.atomBytes = atomBytes;
        }

        Atom atom(int index, int part) {
            int[] known = starts;
            if (known == null) {
                known = new int[chunks.length];
                for (int i = 1; i < chunks.length; i++) {
                    known[i] = known[i - 1] + chunks[i - 1].length / PAIR;
                }
                starts = known;
            }
            int found = Arrays.binarySearch(known, index);
            int chunk = found < 0 ? -found - 2 : found;
            return chunks[chunk][PAIR * (index - known[chunk]) + part];
        }
    }

    private AtomMap(Atom[] pairs, Chunked many) {
        this.pairs = pairs;
        this.many = many;
    }

    private static AtomMap of(Atom[][] chunks, int atoms, long atomBytes) {
        return chunks.length == 1 ? new AtomMap(chunks[0], null) : new AtomMap(null, new Chunked(chunks, atoms / PAIR, atomBytes));
    }

    /** The map of an array of keys, each followed by its value; keys must be sorted and differ; the array is taken over. */
    public static AtomMap ofSortedPairs(Atom[] pairs) {
        return pairs.length == 0 ? EMPTY
                : pairs.length <= ChunkCollector.CHUNK_LIMIT_ATOMS ? new AtomMap(pairs, null)
                : of(ChunkCollector.split(pairs, pairs.length, PAIR), pairs.length, ChunkCollector.atomBytes(pairs));
    }

    /**
     * Sorts the pairs in an array of keys, each followed by its value, in place.
     *
     * @return a key that occurs twice, or null
     */
    public static Atom sortAndFindDuplicate(Atom[] pairs) {
        boolean sorted = true;
        for (int i = 2; i < pairs.length && sorted; i += 2) {
            sorted = pairs[i - 2].compareSame(pairs[i]) < 0;
        }
        if (sorted) {
            return null;
        }
        Atom[][] entries = new Atom[pairs.length / 2][];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = new Atom[] {pairs[2 * i], pairs[2 * i + 1]};
        }
        Arrays.sort(entries, (a, b) -> a[0].compareSame(b[0]));
        for (int i = 0; i < entries.length; i++) {
            if (i > 0 && entries[i - 1][0].compareSame(entries[i][0]) == 0) {
                return entries[i][0];
            }
            pairs[2 * i] = entries[i][0];
            pairs[2 * i + 1] = entries[i][1];
        }
        return null;
    }

    /** Whether this is {@linkplain Interner#markRepeated repeated}. */
    public boolean isRepeated() {
        return isRepeated;
    }

    void markRepeated() {
        isRepeated = true;
    }

    public Atom key(int index) {
        return pairs != null ? pairs[PAIR * index] : many.atom(index, 0);
    }

    public Atom value(int index) {
        return pairs != null ? pairs[PAIR * index + 1] : many.atom(index, 1);
    }

    /** At least one, which may be empty. */
    private Atom[][] chunks() {
        return pairs != null ? new Atom[][] {pairs} : many.chunks;
    }

    /** Whether one map was derived from the other, as far as their ends show. */
    boolean sharesChunksWith(AtomMap other) {
        return ChunkCollector.shareAnEnd(chunks(), other.chunks());
    }

    /** The value of a key, or null. */
    public Atom get(Atom key) {
        Atom[] chunk = pairs != null ? pairs : many.chunks[ChunkCollector.find(many.chunks, 0, key)];
        int at = ChunkCollector.findBehind(chunk, 0, key, PAIR);
        return at < chunk.length && chunk[at].compareSame(key) == 0 ? chunk[at + 1] : null;
    }

    /** This map with those pairs of another whose keys it lacks (RFC 7047 section 5.1, mutator "insert"). */
    public AtomMap plusMissing(AtomMap other) {
        return combine(other, (key, mine, theirs) -> mine != null ? mine : theirs);
    }

    /** This map without the pairs that another holds too, key and value (RFC 7047 section 5.1, mutator "delete"). */
    public AtomMap minusPairs(AtomMap other) {
        return combine(other, (key, mine, theirs) -> mine != null && mine.equals(theirs) ? null : mine);
    }

    /** This map without the pairs whose keys are in a set. */
    public AtomMap minusKeys(Datum keys) {
        Atom[] doomed = new Atom[PAIR * keys.size()];
        int count = 0;
        for (Iterator<Atom> all = AtomSet.iterator(keys); all.hasNext(); count += PAIR) {
            doomed[count] = all.next();
            doomed[count + 1] = doomed[count];
        }
        return combine(ofSortedPairs(doomed), (key, mine, theirs) -> theirs == null ? mine : null);
    }

    /** Keys in one of the maps only with their value there, and keys with another value in {@code next} with that value. */
    public AtomMap differenceTo(AtomMap next) {
        if (next == this) {
            return EMPTY;
        }
        List<Atom> different = new ArrayList<>();
        Cursor mine = new Cursor(this);
        Cursor theirs = new Cursor(next);
        while (mine.skipShared(theirs)) {
            int order = theirs.isAtEnd() ? -1 : mine.isAtEnd() ? 1 : mine.key().compareSame(theirs.key());
            if (order != 0 || !mine.value().equals(theirs.value())) {
                Cursor from = order < 0 ? mine : theirs;
                different.add(from.key());
                different.add(from.value());
            }
            mine.advance(order <= 0);
            theirs.advance(order >= 0);
        }
        return ofSortedPairs(different.toArray(Atom[]::new));
    }

    /** A place in a map. */
    private static final class Cursor {
        private final Atom[][] chunks;
        private int chunk;
        private int offset;

        Cursor(AtomMap map) {
            chunks = map.isEmpty() ? new Atom[0][] : map.chunks();
        }

        /** Passes over chunks that both maps have; returns whether anything is left in either. */
        boolean skipShared(Cursor other) {
            while (!isAtEnd() && !other.isAtEnd() && offset == 0 && other.offset == 0 && chunks[chunk] == other.chunks[other.chunk]) {
                chunk++;
                other.chunk++;
            }
            return !isAtEnd() || !other.isAtEnd();
        }

        boolean isAtEnd() {
            return chunk == chunks.length;
        }

        Atom key() {
            return chunks[chunk][offset];
        }

        Atom value() {
            return chunks[chunk][offset + 1];
        }

        void advance(boolean really) {
            offset += really ? PAIR : 0;
            if (really && offset == chunks[chunk].length) {
                chunk++;
                offset = 0;
            }
        }
    }

    /** Applies a {@link #differenceTo}: equal pairs are removed, equal keys replaced, others added. */
    public AtomMap apply(AtomMap difference) {
        return combine(difference, (key, mine, theirs) -> mine == null ? theirs : theirs == null ? mine : mine.equals(theirs) ? null : theirs);
    }

    /** Whether this has every pair of another. */
    public boolean includes(AtomMap other) {
        if (other.size() == 1) {
            return other.pairs[1].equals(get(other.pairs[0]));
        }
        return other.size() <= size() && ChunkCollector.hasEach(chunks(), other.chunks(), PAIR, true);
    }

    /** Whether this has no pair of another. */
    public boolean excludes(AtomMap other) {
        return other.size() > size() ? other.excludes(this) : other.isEmpty() || ChunkCollector.hasEach(chunks(), other.chunks(), PAIR, false);
    }

    /** Which value a key gets; null for none. */
    private interface Choice {
        /** @param theirs its value in a map of changes; null when that has none, and then {@code mine} stays */
        Atom value(Atom key, Atom mine, Atom theirs);
    }

    /** Looks for the chunks in which there are keys of another map; the others are taken over as they are. */
    private AtomMap combine(AtomMap other, Choice choice) {
        if (other.isEmpty()) {
            return this;
        }
        Atom[][] chunks = chunks();
        Atom[] change = other.flatten();
        ChunkCollector result = new ChunkCollector(chunks, PAIR * size(), change.length, PAIR);
        int next = 0;
        for (int at = 0; at < change.length; ) {
            int chunk = ChunkCollector.find(chunks, next, change[at]);
            int until = chunk + 1 == chunks.length ? change.length : ChunkCollector.findBehind(change, at, chunks[chunk + 1][0], PAIR);
            result.take(chunks, next, chunk);
            result.add(chunks[chunk], combineChunk(chunks[chunk], change, at, until, choice, result));
            next = chunk + 1;
            at = until;
        }
        result.take(chunks, next, chunks.length);
        return !result.isChanged() ? this : result.atoms() == 0 ? EMPTY : of(result.chunks(), result.atoms(), atomBytes() + result.addedBytes());
    }

    private static Atom[] combineChunk(Atom[] chunk, Atom[] change, int from, int to, Choice choice, ChunkCollector result) {
        Atom[] combined = new Atom[chunk.length + to - from];
        int count = 0;
        int copied = 0;
        boolean changed = false;
        for (int j = from; j < to; j += PAIR) {
            int at = ChunkCollector.skipTo(chunk, copied, change[j], PAIR);
            Atom mine = at < chunk.length && chunk[at].equals(change[j]) ? chunk[at + 1] : null;
            Atom key = mine != null ? chunk[at] : change[j];
            Atom value = choice.value(key, mine, change[j + 1]);
            System.arraycopy(chunk, copied, combined, count, at - copied);
            count += at - copied;
            copied = mine != null ? at + PAIR : at;
            if (mine != null) {
                result.count(key, -1);
                result.count(mine, -1);
            }
            if (value != null) {
                combined[count++] = key;
                combined[count++] = value;
                result.count(key, 1);
                result.count(value, 1);
            }
            changed |= value != mine;
        }
        System.arraycopy(chunk, copied, combined, count, chunk.length - copied);
        count += chunk.length - copied;
        return !changed ? chunk : count == combined.length ? combined : Arrays.copyOf(combined, count);
    }

    private Atom[] flatten() {
        if (pairs != null) {
            return pairs;
        }
        Atom[] all = new Atom[PAIR * size()];
        int at = 0;
        for (Atom[] chunk : many.chunks) {
            System.arraycopy(chunk, 0, all, at, chunk.length);
            at += chunk.length;
        }
        return all;
    }

    @Override
    public int size() {
        return pairs != null ? pairs.length / PAIR : many.size;
    }

    @Override
    public void forEachAtom(Consumer<? super Atom> consumer) {
        for (Atom[] chunk : chunks()) {
            for (Atom atom : chunk) {
                consumer.accept(atom);
            }
        }
    }

    @Override
    public long footprintBytes() {
        return isEmpty() ? 0 : atomBytes() + (pairs != null ? 40 : 96 + 32L * many.chunks.length);
    }

    private long atomBytes() {
        return pairs != null ? ChunkCollector.atomBytes(pairs) : many.atomBytes;
    }

    @Override
    public boolean equals(Object object) {
        return object == this || object instanceof AtomMap other && other.size() == size()
                && (pairs != null && other.pairs != null ? Arrays.equals(pairs, other.pairs) : ChunkCollector.areEqual(chunks(), other.chunks()));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(flatten()) * 31 + 1;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        for (int i = 0; i < size(); i++) {
            text.append(i > 0 ? ", " : "").append(key(i)).append('=').append(value(i));
        }
        return text.append('}').toString();
    }
}
