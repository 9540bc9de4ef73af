package dev.understudy.data.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatumVersionsTest {
    private static final int ATOMS = 10_000;

    /** Nothing is shared between two results. */
    private static Datum parsed(boolean isMap, String last) {
        Atom[] atoms = IntStream.rangeClosed(1, ATOMS).mapToObj(i -> StringAtom.of(i == ATOMS ? last : "%05d".formatted(i))).toArray(Atom[]::new);
        return isMap ? AtomMap.ofSortedPairs(atoms) : AtomSet.ofSorted(atoms, atoms.length);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRewrittenValueSharesWhatHasNotChanged(boolean isMap) {
        Datum before = parsed(isMap, "x");
        assertSame(before, DatumVersions.share(before, parsed(isMap, "x")));
        Datum after = DatumVersions.share(before, parsed(isMap, "y"));
        assertEquals(parsed(isMap, "y"), after);
        assertEquals(before.footprintBytes(), after.footprintBytes());
        Set<Atom> objects = Collections.newSetFromMap(new IdentityHashMap<>());
        before.forEachAtom(objects::add);
        after.forEachAtom(objects::add);
        assertEquals(ATOMS + 1, objects.size());
        DatumVersions.Difference difference = new DatumVersions.Difference();
        difference.add(before, after);
        assertEquals(difference.removedBytes(), difference.addedBytes());
        assertTrue(difference.removedBytes() < before.footprintBytes() / 100);
    }

    @Test
    void theInternerKeepsNoLargeValueInMemory() {
        Interner interner = new Interner(16);
        interner.intern(parsed(true, "x"));
        assertNotSame(interner.intern(parsed(true, "x")), interner.intern(parsed(true, "x")));
    }
}
