package dev.understudy.data.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Seed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Sets and maps against the collections of the JDK. */
class DatumTest {
    private static Datum set(TreeSet<Long> values) {
        Atom[] atoms = values.stream().map(IntegerAtom::of).toArray(Atom[]::new);
        return AtomSet.ofSorted(atoms, atoms.length);
    }

    private static AtomMap map(Map<Long, Long> values) {
        List<Atom> pairs = new ArrayList<>();
        new TreeMap<>(values).forEach((k, v) -> {
            pairs.add(IntegerAtom.of(k));
            pairs.add(IntegerAtom.of(v));
        });
        return AtomMap.ofSortedPairs(pairs.toArray(Atom[]::new));
    }

    private static TreeSet<Long> random(Random random, int size, int range) {
        TreeSet<Long> values = new TreeSet<>();
        for (int i = 0; i < size; i++) {
            values.add((long) random.nextInt(range));
        }
        return values;
    }

    @Test
    void setsBehaveAsSets() {
        Random random = new Random(Seed.of(DatumTest.class));
        for (int round = 0; round < 3000; round++) {
            int range = 1 + random.nextInt(random.nextInt(4) == 0 ? 5000 : 12);
            TreeSet<Long> a = random(random, random.nextInt(range + 1), range);
            TreeSet<Long> b = random(random, random.nextInt(random.nextBoolean() ? 4 : range + 1), range);
            Datum x = set(a);
            Datum y = set(b);
            TreeSet<Long> union = new TreeSet<>(a);
            union.addAll(b);
            TreeSet<Long> minus = new TreeSet<>(a);
            minus.removeAll(b);
            TreeSet<Long> other = new TreeSet<>(b);
            other.removeAll(a);
            TreeSet<Long> difference = new TreeSet<>(minus);
            difference.addAll(other);
            assertEquals(set(union), AtomSet.union(x, y));
            assertEquals(set(minus), AtomSet.minus(x, y));
            assertEquals(set(difference), AtomSet.symmetricDifference(x, y));
            assertEquals(y, AtomSet.toggle(x, AtomSet.symmetricDifference(x, y)));
            Datum changed = AtomSet.union(x, y);
            assertEquals(set(other), AtomSet.symmetricDifference(x, changed));
            assertEquals(changed.hashCode(), set(union).hashCode());
            assertEquals(0, changed.compareTo(set(union)));
            assertEquals(a.containsAll(b), AtomSet.includes(x, y));
            assertEquals(other.equals(b), AtomSet.excludes(x, y));
            assertEquals(a.equals(b), x.equals(y));
            assertEquals(a.equals(b), x.compareTo(y) == 0);
            assertEquals(Integer.signum(x.compareTo(y)), -Integer.signum(y.compareTo(x)));
        }
    }

    @Test
    void aLargeSetSharesWhatDidNotChange() {
        TreeSet<Long> values = new TreeSet<>();
        for (long i = 0; i < 100_000; i++) {
            values.add(2 * i);
        }
        Datum before = set(values);
        Datum after = AtomSet.minus(AtomSet.union(before, IntegerAtom.of(777)), IntegerAtom.of(100_000));
        int[] visited = new int[2];
        AtomSet.forEachDifference(before, after, new AtomSet.DifferenceVisitor() {
            @Override
            public void onlyInFirst(Atom atom) {
                visited[0]++;
                assertEquals(IntegerAtom.of(100_000), atom);
            }

            @Override
            public void onlyInSecond(Atom atom) {
                visited[1]++;
                assertEquals(IntegerAtom.of(777), atom);
            }
        });
        assertEquals(1, visited[0]);
        assertEquals(1, visited[1]);
        assertSame(before, AtomSet.union(before, IntegerAtom.of(4)));
        assertSame(before, AtomSet.minus(before, IntegerAtom.of(5)));
    }

    @Test
    void mapsBehaveAsMaps() {
        Random random = new Random(Seed.of(DatumTest.class));
        for (int round = 0; round < 3000; round++) {
            int range = random.nextInt(4) > 0 ? 6 : 1000;
            Map<Long, Long> a = new HashMap<>();
            for (int i = random.nextInt(range + 2); i > 0; i--) {
                a.put((long) random.nextInt(range), (long) random.nextInt(3));
            }
            Map<Long, Long> b = random.nextBoolean() ? new HashMap<>() : new HashMap<>(a);
            for (int i = random.nextInt(8); i > 0; i--) {
                b.put((long) random.nextInt(range), (long) random.nextInt(3));
                b.remove((long) random.nextInt(range));
            }
            AtomMap x = map(a);
            AtomMap y = x.apply(x.differenceTo(map(b)));
            assertEquals(map(b), y);
            assertEquals(map(b).hashCode(), y.hashCode());
            assertEquals(x, y.apply(y.differenceTo(x)));
            int at = 0;
            for (Map.Entry<Long, Long> entry : new TreeMap<>(b).entrySet()) {
                assertEquals(IntegerAtom.of(entry.getKey()), y.key(at));
                assertEquals(IntegerAtom.of(entry.getValue()), y.value(at++));
                assertEquals(IntegerAtom.of(entry.getValue()), y.get(IntegerAtom.of(entry.getKey())));
            }
            assertEquals(at, y.size());
            assertNull(y.get(IntegerAtom.of(range)));
            Map<Long, Long> missing = new HashMap<>(b);
            missing.putAll(a);
            assertEquals(map(missing), x.plusMissing(y));
            Map<Long, Long> minus = new HashMap<>(a);
            minus.entrySet().removeAll(b.entrySet());
            assertEquals(map(minus), x.minusPairs(y));
            Map<Long, Long> keys = new HashMap<>(a);
            keys.keySet().removeAll(b.keySet());
            assertEquals(map(keys), x.minusKeys(set(new TreeSet<>(b.keySet()))));
            assertEquals(a.entrySet().containsAll(b.entrySet()), x.includes(y));
            assertEquals(minus.equals(a), x.excludes(y));
            assertEquals(a.equals(b), x.equals(y));
            assertEquals(a.equals(b), x.compareTo(y) == 0);
        }
    }

    @Test
    void stringsAreOrderedByCodePointAndQuotedWhenNotWords() {
        assertTrue(StringAtom.of("￿").compareTo(StringAtom.of("😀")) < 0);
        assertTrue(StringAtom.of("a").compareTo(StringAtom.of("aa")) < 0);
        assertEquals(1, StringAtom.of("😀").characterCount());
        assertEquals("abc-d.e_1", StringAtom.of("abc-d.e_1").toString());
        assertEquals("\"\"", StringAtom.of("").toString());
        assertEquals("\"true\"", StringAtom.of("true").toString());
        assertEquals("\"a b\\n\"", StringAtom.of("a b\n").toString());
        assertEquals("\"1a\"", StringAtom.of("1a").toString());
        assertFalse(StringAtom.of("a\"").isPlain());
    }

    @Test
    void uuidsAreReadStrictly() {
        String text = "0123abcd-4567-89ab-cdef-0123456789ab";
        assertEquals(text, UuidAtom.parse(text).toString());
        assertEquals(UuidAtom.parse(text), UuidAtom.parse(text.toUpperCase(Locale.ROOT)));
        assertNull(UuidAtom.parse(text.substring(1)));
        assertNull(UuidAtom.parse(text.replace('a', 'g')));
        assertNull(UuidAtom.parse(text.replace('-', '0')));
        assertTrue(UuidAtom.of(-1, 0).compareTo(UuidAtom.of(1, 0)) > 0);
        assertNotEquals(UuidAtom.of(1, 2), UuidAtom.of(2, 1));
    }

    @Test
    void equalDatumsBecomeOneObject() {
        Interner interner = new Interner(16);
        interner.intern(StringAtom.of("same"));
        StringAtom second = interner.intern(StringAtom.of("same"));
        assertSame(second, interner.intern(StringAtom.of("same")));
        assertEquals(StringAtom.of("other"), interner.intern(StringAtom.of("other")));
    }

    @Test
    void uuidsThatCountInBothHalvesHaveDifferentHashes() {
        assertEquals(1_000, IntStream.range(0, 1_000).map(i -> UuidAtom.of(i, i).hashCode()).distinct().count());
    }

    @Test
    void manyUuidsAreSorted() {
        Random random = new Random(Seed.of(DatumTest.class));
        Atom[] atoms = IntStream.range(0, 2_000).mapToObj(i -> UuidAtom.of(random.nextLong() >> i % 64, i)).toArray(Atom[]::new);
        List<Atom> expected = List.copyOf(new TreeSet<>(List.of(atoms)));
        assertNull(AtomSet.sortAndFindDuplicate(atoms, atoms.length));
        assertEquals(expected, List.of(atoms));
        atoms[0] = atoms[1_500];
        assertEquals(expected.get(1_500), AtomSet.sortAndFindDuplicate(atoms, atoms.length));
    }

    @Test
    void largeValuesIncludeAndExcludeTheirParts() {
        Random random = new Random(Seed.of(DatumTest.class));
        for (int round = 0; round < 300; round++) {
            Map<Long, Long> whole = new HashMap<>();
            random(random, random.nextInt(1_000), 2_000).forEach(key -> whole.put(key, 0L));
            boolean isInside = random.nextBoolean();
            Map<Long, Long> part = new HashMap<>();
            random(random, random.nextInt(3_000), 2_000).stream().filter(key -> whole.containsKey(key) == isInside).forEach(key -> part.put(key, 0L));
            if (random.nextBoolean()) {
                part.put(random.nextLong(2_000), random.nextLong(2));
            }
            assertEquals(whole.entrySet().containsAll(part.entrySet()), map(whole).includes(map(part)));
            assertEquals(Collections.disjoint(whole.entrySet(), part.entrySet()), map(whole).excludes(map(part)));
            Datum keys = set(new TreeSet<>(whole.keySet()));
            Datum someKeys = set(new TreeSet<>(part.keySet()));
            assertEquals(whole.keySet().containsAll(part.keySet()), AtomSet.includes(keys, someKeys));
            assertEquals(Collections.disjoint(whole.keySet(), part.keySet()), AtomSet.excludes(keys, someKeys));
        }
    }
}
