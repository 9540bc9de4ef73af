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
        this.chunks = new Atom[origin.length + more / CHUNK_LIMIT_ATOMS + 2][];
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

    /** Takes over chunks as they are. */
    void take(Atom[][] source, int from, int to) {
        reserve(to - from);
        System.arraycopy(source, from, chunks, count, to - from);
        count += to - from;
    }

    /** Puts a chunk in the place of another. */
    void add(Atom[] before, Atom[] chunk) {
        changed |= before != chunk;
        addedBytes += atomBytes(chunk) - atomBytes(before);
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
            take(new Atom[][] {chunk}, 0, 1);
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
