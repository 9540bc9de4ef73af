package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.AtomType;
import dev.understudy.data.value.BooleanAtom;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.DatumVersions;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.RealAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random values in all their packed forms must behave as the datums do. */
class PackedValuesTest {
    private static final int[] SIZES = {0, 1, 1, 1, 2, 3, 15, 16};
    private static final int[] LENGTHS = {0, 1, 7, 8, 50, 100, 127, 128};
    private static final long[] NUMBERS = {0, 1, -1, 4_095, 4_096, Long.MIN_VALUE};

    private final SplittableRandom random = new SplittableRandom(1);
    private final Interner interner = new Interner(256);

    private Atom atom(AtomType type) {
        long number = NUMBERS[random.nextInt(NUMBERS.length)];
        Atom atom = switch (type) {
            case INTEGER -> IntegerAtom.of(number + random.nextInt(4));
            case REAL -> RealAtom.of(number / 3.0 + random.nextInt(4));
            case BOOLEAN -> BooleanAtom.of(random.nextBoolean());
            case STRING -> StringAtom.of(List.of("a", "b", "\"", "é").get(random.nextInt(4)).repeat(LENGTHS[random.nextInt(LENGTHS.length)]));
            case UUID -> UuidAtom.of(number, random.nextInt(4));
        };
        return random.nextBoolean() ? interner.intern(atom) : atom;
    }

    /** The column decides the type. */
    private Datum value(int column) {
        AtomType[] types = AtomType.values();
        SortedSet<Atom> keys = new TreeSet<>();
        int size = SIZES[random.nextInt(SIZES.length)];
        for (int i = 0; i < 100 && keys.size() < size; i++) {
            keys.add(atom(types[column % types.length]));
        }
        if (column % 2 == 0) {
            return AtomSet.ofSorted(keys.toArray(Atom[]::new), keys.size());
        }
        AtomMap map = AtomMap.ofSortedPairs(keys.stream().flatMap(key -> Stream.of(key, atom(types[column / 2 % types.length]))).toArray(Atom[]::new));
        return random.nextBoolean() ? interner.intern(map) : map;
    }

    private Datum[] values(int count) {
        return IntStream.range(0, count).mapToObj(this::value).toArray(Datum[]::new);
    }

    private static void assertHolds(Datum[] values, Row row) {
        assertArrayEquals(values, row.copyColumns());
        assertEquals(2 + Arrays.stream(values).mapToInt(Datum::atomCount).sum(), row.atomCount());
        for (int i = 0; i < values.length; i++) {
            assertTrue(row.holds(i, values[i]));
            assertEquals(values[i].size(), row.size(i));
            assertEquals(values[i].hashCode(), row.hash(i));
            JsonWriter expected = new JsonWriter();
            JsonWriter written = new JsonWriter();
            DatumWriter.write(expected, values[i]);
            DatumWriter.writeExact(expected, values[i]);
            row.write(written, i, false);
            row.write(written, i, true);
            assertEquals(expected.toString(), written.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 10, 60, Packing.VALUES_LIMIT, Packing.VALUES_LIMIT + 1, 5_000})
    void versionsOfARowKeepAndCompareTheirValues(int count) {
        Datum[] values = values(count);
        Row row = new Row(UuidAtom.ZERO, 0, values);
        for (int round = 0; round < 10_000 / count; round++) {
            Datum[] changes = values(count);
            Datum[] next = values.clone();
            for (int i = 0; i < count; i++) {
                changes[i] = random.nextBoolean() ? changes[i] : null;
                next[i] = changes[i] == null ? values[i] : changes[i];
            }
            Row later = row.with(changes);
            Row packedAnew = new Row(UuidAtom.ZERO, 0, later.copyColumns());
            assertHolds(next, later);
            assertTrue(later.sameContents(packedAnew) && packedAnew.sameContents(later));
            for (int i = 0; i < count; i++) {
                assertEquals(!next[i].equals(values[i]), later.differsIn(i, row));
                assertEquals(next[i].equals(values[i]), row.holds(i, next[i]));
                assertEquals(Integer.signum(values[i].compareTo(next[i])), Integer.signum(row.compare(i, later)));
                assertEquals(ConditionFunction.INCLUDES.holds(values[i], next[i]), row.hasEach(i, next[i], true));
                assertEquals(ConditionFunction.EXCLUDES.holds(values[i], next[i]), row.hasEach(i, next[i], false));
            }
            values = next;
            row = later;
        }
    }

    /** The second conversion moves the rows through which the first one's are read. */
    @Test
    void movedRowsKeepTheirValues() {
        Datum[][] values = IntStream.range(0, Table.PAGE_SIZE_ROWS).mapToObj(_ -> values(4)).toArray(Datum[][]::new);
        Row[] held = IntStream.range(0, values.length).mapToObj(i -> new Row(UuidAtom.of(0, i), 0, values[i])).toArray(Row[]::new);
        Row[] rows = held;
        for (int conversion = 0; conversion < 2; conversion++) {
            Row[] converted = Arrays.stream(rows).map(row -> row.rearranged(1, new Datum[] {null, value(1), null, value(3)}, new int[] {2, 1, 0, 0}))
                    .toArray(Row[]::new);
            FormerPage page = new FormerPage(new FormerPage.Mapping(new int[] {2, 1, 0, FormerPage.DROPPED}, 1), rows, converted);
            for (int i = 0; i < rows.length; i++) {
                rows[i].moveTo(page, converted[i]);
                assertHolds(values[i], held[i]);
                assertHolds(values[i], held[i].withVersion(2));
            }
            rows = converted;
        }
    }

    @Test
    void onlyRepeatedAndLongStringsAreObjects() {
        StringAtom repeated = StringAtom.of("reg0[2] = 1; next;");
        IntStream.range(0, 4).forEach(_ -> interner.intern(repeated));
        StringAtom large = StringAtom.of("x".repeat(1_000));
        Row row = new Row(UuidAtom.ZERO, 0, new Datum[] {repeated, large, StringAtom.of("eth.dst == 0a:58:0a:00:00:01")});
        assertSame(repeated, row.object(0));
        assertSame(large, row.object(1));
        assertNull(row.object(2));
    }

    private static Datum[] texts(char letter) {
        return IntStream.range(0, 45).mapToObj(i -> StringAtom.of(String.valueOf(letter).repeat(20) + i % 10)).toArray(Datum[]::new);
    }

    /** A full database accepts such a write, so the row must not grow. */
    @Test
    void newValuesTakeTheRoomOfThoseThatTheyReplace() {
        Row row = new Row(UuidAtom.ZERO, 0, texts('a'));
        Row next = row.with(texts('b'));
        assertHolds(texts('b'), next);
        assertEquals(row.footprintBytes(), next.footprintBytes());
    }

    @Test
    void aValueInAnotherFormAddsNoData() {
        StringAtom repeated = StringAtom.of("second value");
        IntStream.range(0, 4).forEach(_ -> interner.intern(repeated));
        Row row = new Row(UuidAtom.ZERO, 0, new Datum[] {IntegerAtom.of(0), StringAtom.of("first  value")});
        DatumVersions.Difference difference = new DatumVersions.Difference();
        Footprint.add(difference, row, row.with(new Datum[] {IntegerAtom.of(Long.MAX_VALUE), repeated}));
        assertTrue(difference.addedBytes() <= difference.removedBytes());
    }
}
