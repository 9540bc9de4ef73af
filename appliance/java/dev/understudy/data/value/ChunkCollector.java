package dev.understudy.data.value;

import java.util.Arrays;

/** Gathers chunks of atoms, splitting what has become too long and joining what has become too short. */
final class ChunkCollector {
    /** The largest number of atoms in one chunk. */
    static final int CHUNK_LIMIT_ATOMS = 128;

    private final int unit;
    private Atom[][] chunks;
    private int count;
    private int atoms;
    private long addedBytes;
    private boolean changed;

    /**
     * @param origin the chunks that are to be changed
     * @param atoms how many atoms are in them
     * @param more about how many may be added
     * @param unit how many atoms belong together, so that no chunk ends between them
     */
    ChunkCollector(Atom[][] origin, int atoms, int more, int unit) {
        this.chunks = new Atom[origin.length + more / CHUNK_LIMIT_ATOMS][];
        this.atoms = atoms;
        this.unit = unit;
    }

    /** Cuts the first atoms of an array into chunks of much the same length. */
    static Atom[][] split(Atom[] atoms, int length, int unit) {
        Atom[][] parts = new Atom[(length + CHUNK_LIMIT_ATOMS - 1) / CHUNK_LIMIT_ATOMS][];
        for (int i = 0, from = 0; i < parts.length; i++) {
            int to = (int) ((long) length / unit * (i + 1) / parts.length) * unit;
            parts[i] = Arrays.copyOfRange(atoms, from, to);
            from = to;
        }
        return parts;
    }

    static boolean shareAnEnd(Atom[][] one, Atom[][] other) {
        return one[0] == other[0] || one[one.length - 1] == other[other.length - 1];
    }

    /** The last chunk from {@code from} on that begins with no more than an atom, or {@code from}. */
    static int find(Atom[][] chunks, int from, Atom atom) {
        int low = from + 1;
        int high = chunks.length;
        while (low < high) {
            int middle = low + high >>> 1;
            if (chunks[middle][0].compareSame(atom) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /** The first place, {@code from} or a multiple of {@code unit} behind it, at which an array has no less than an atom. */
    static int findBehind(Atom[] atoms, int from, Atom bound, int unit) {
        int low = 0;
        int high = (atoms.length - from) / unit;
        while (low < high) {
            int middle = low + high >>> 1;
            if (atoms[from + middle * unit].compareSame(bound) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return from + low * unit;
    }

    /** As {@link #findBehind}, but costs one comparison if the place is {@code from}, as it mostly is in a walk through two similar arrays. */
    static int skipTo(Atom[] atoms, int from, Atom bound, int unit) {
        return from == atoms.length || atoms[from].compareSame(bound) >= 0 ? from : findBehind(atoms, from + unit, bound, unit);
    }

    /**
     * Whether every one of some elements or pairs is among others, or else whether none is. The cost follows the number of those that are sought.
     *
     * @param chunks at least one
     */
    static boolean hasEach(Atom[][] chunks, Atom[][] sought, int unit, boolean isExpected) {
        int chunk = 0;
        int at = 0;
        for (Atom[] part : sought) {
            for (int i = 0; i < part.length; i += unit) {
                if (chunk + 1 < chunks.length && chunks[chunk + 1][0].compareSame(part[i]) <= 0) {
                    chunk = find(chunks, chunk + 1, part[i]);
                    at = 0;
                }
                Atom[] atoms = chunks[chunk];
                at = skipTo(atoms, at, part[i], unit);
                boolean hasKey = at < atoms.length && atoms[at].equals(part[i]);
                if ((hasKey && (unit == 1 || atoms[at + 1].equals(part[i + 1]))) != isExpected) {
                    return false;
                }
                at += hasKey ? unit : 0;
            }
        }
        return true;
    }

    /** Whether two lists of chunks with the same number of atoms hold equal ones. Skips the chunks that they share. */
    static boolean areEqual(Atom[][] one, Atom[][] other) {
        int chunk = 0;
        int at = 0;
        for (Atom[] atoms : one) {
            for (int i = 0; i < atoms.length; ) {
                int length = Math.min(atoms.length - i, other[chunk].length - at);
                if ((atoms != other[chunk] || i != at) && !Arrays.equals(atoms, i, i + length, other[chunk], at, at + length)) {
                    return false;
                }
                i += length;
                at += length;
                if (at == other[chunk].length) {
                    chunk++;
                    at = 0;
                }
            }
        }
        return true;
    }

    /** Counts the memory of an atom that enters a chunk, with a sign of 1, or leaves it, with -1. */
    void count(Atom atom, int sign) {
        addedBytes += sign * (Integer.BYTES + atom.footprintBytes());
    }

    /** Takes over chunks as they are. */
    void take(Atom[][] source, int from, int to) {
        reserve(to - from);
        System.arraycopy(source, from, chunks, count, to - from);
        count += to - from;
    }

    /** Puts a chunk in the place of another. The caller has passed the atoms that differ to {@link #count}. */
    void add(Atom[] before, Atom[] chunk) {
        changed |= before != chunk;
        atoms += chunk.length - before.length;
        if (chunk.length > CHUNK_LIMIT_ATOMS) {
            Atom[][] parts = split(chunk, chunk.length, unit);
            take(parts, 0, parts.length);
        } else if (count > 0 && chunks[count - 1].length + chunk.length <= CHUNK_LIMIT_ATOMS / 2) {
            Atom[] last = chunks[count - 1];
            Atom[] joined = Arrays.copyOf(last, last.length + chunk.length);
            System.arraycopy(chunk, 0, joined, last.length, chunk.length);
            chunks[count - 1] = joined;
        } else if (chunk.length > 0) {
            reserve(1);
            chunks[count++] = chunk;
        }
    }

    private void reserve(int more) {
        if (count + more > chunks.length) {
            chunks = Arrays.copyOf(chunks, Math.max(count + more, count * 2));
        }
    }

    /** Whether any chunk is another than before. */
    boolean isChanged() {
        return changed;
    }

    /** By how much the {@link #atomBytes} have grown. */
    long addedBytes() {
        return addedBytes;
    }

    /** The memory of the atoms in chunks, with the references to them. */
    static long atomBytes(Atom[]... chunks) {
        long bytes = 0;
        for (Atom[] chunk : chunks) {
            for (Atom atom : chunk) {
                bytes += Integer.BYTES + atom.footprintBytes();
            }
        }
        return bytes;
    }

    /** How many atoms there are now. */
    int atoms() {
        return atoms;
    }

    Atom[][] chunks() {
        return count == chunks.length ? chunks : Arrays.copyOf(chunks, count);
    }
}
