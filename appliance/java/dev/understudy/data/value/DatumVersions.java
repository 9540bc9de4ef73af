package dev.understudy.data.value;

/** Makes two versions of a column share memory, and measures the memory that they do not share. */
public final class DatumVersions {
    /** Smaller sets and maps are replaced as a whole. */
    private static final int SHARED_MIN_ELEMENTS = 16;
    private static final int REFERENCE_BYTES = 4;
    private static final int NUMBER_BYTES = 24;
    /** The objects of one version of a large set or map, and the headers of its arrays. */
    private static final int VERSION_BYTES = 128;

    private DatumVersions() {}

    /** A value equal to {@code next} that shares its unchanged parts with {@code previous}. It is {@code previous} itself if nothing has changed. */
    public static Datum share(Datum previous, Datum next) {
        if (areLarge(previous, next) && previous instanceof AtomSet before && !before.sharesChunksWith((AtomSet) next)) {
            return AtomSet.toggle(before, AtomSet.symmetricDifference(before, next));
        } else if (areLarge(previous, next) && previous instanceof AtomMap before && !before.sharesChunksWith((AtomMap) next)) {
            return before.apply(before.differenceTo((AtomMap) next));
        }
        return next.equals(previous) ? previous : next;
    }

    private static boolean areLarge(Datum one, Datum other) {
        return one.size() >= SHARED_MIN_ELEMENTS && other.size() >= SHARED_MIN_ELEMENTS;
    }

    /** Sums the differences between versions, in a time that follows those differences. Not thread safe. */
    public static final class Difference implements AtomSet.DifferenceVisitor {
        private long removedBytes;
        private long addedBytes;
        private long atomCount;

        public void add(Datum before, Datum after) {
            if (before instanceof IntegerAtom && after instanceof IntegerAtom) {
                // Small numbers take no memory, but a counter that outgrows them adds no data.
                add(NUMBER_BYTES, NUMBER_BYTES, 2);
            } else if (before instanceof Atom || after instanceof Atom) {
                add(before.footprintBytes(), after.footprintBytes(), (long) before.atomCount() + after.atomCount());
            } else {
                addComposite(before, after);
            }
        }

        private void addComposite(Datum before, Datum after) {
            Difference atoms = new Difference();
            if (before instanceof AtomMap map) {
                atoms.addPairs(map, (AtomMap) after);
            } else {
                AtomSet.forEachDifference(before, after, atoms);
            }
            if (areLarge(before, after)) {
                // Each version has its own list of chunks, and its own copy of each chunk that differs.
                long chunks = 2L * before.atomCount() / ChunkCollector.CHUNK_LIMIT_ATOMS;
                long copiedBytes = VERSION_BYTES
                        + REFERENCE_BYTES * (chunks + Math.min(before.atomCount(), atoms.atomCount * ChunkCollector.CHUNK_LIMIT_ATOMS));
                add(atoms.removedBytes + copiedBytes, atoms.addedBytes + copiedBytes, atoms.atomCount);
            } else {
                add(before.footprintBytes(), after.footprintBytes(), atoms.atomCount);
            }
        }

        private void addPairs(AtomMap before, AtomMap after) {
            AtomMap difference = before.differenceTo(after);
            for (int i = 0; i < difference.size(); i++) {
                add(pairBytes(before, difference.key(i)), pairBytes(after, difference.key(i)), 2);
            }
        }

        private static long pairBytes(AtomMap map, Atom key) {
            Atom value = map.get(key);
            return value == null ? 0 : 2 * REFERENCE_BYTES + key.footprintBytes() + value.footprintBytes();
        }

        public void add(long removed, long added, long atoms) {
            removedBytes += removed;
            addedBytes += added;
            atomCount += atoms;
        }

        @Override
        public void onlyInFirst(Atom atom) {
            add(REFERENCE_BYTES + atom.footprintBytes(), 0, 1);
        }

        @Override
        public void onlyInSecond(Atom atom) {
            add(0, REFERENCE_BYTES + atom.footprintBytes(), 1);
        }

        /** The memory that only the earlier versions use. */
        public long removedBytes() {
            return removedBytes;
        }

        /** The memory that only the later versions use. */
        public long addedBytes() {
            return addedBytes;
        }

        /** How many atoms came or went. */
        public long atomCount() {
            return atomCount;
        }
    }
}
