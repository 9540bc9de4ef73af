package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.DatumVersions;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.record.RecordWriter;
import dev.understudy.store.record.TransactionReader;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the estimate with the objects that rows reach, sized as in a heap with compressed pointers. */
class FootprintTest {
    private static final int ROWS = 1_000;
    private static final int ROWS_AT_ONCE = 100;
    private static final int MORE_COLUMNS = 30;
    private static final String SET = "{'type':{'key':'string','min':0,'max':'unlimited'}}";
    private static final String SCHEMA = "'T':{'columns':{'n':{'type':'integer'},'s':{'type':'string'},'t':{'type':'string'},'set':" + SET
            + ",'refs':{'type':{'key':{'type':'uuid','refTable':'T'},'min':0,'max':'unlimited'}},"
            + "'map':{'type':{'key':'string','value':'string','min':0,'max':'unlimited'}}%s}}";

    private final Set<Object> reached = Collections.newSetFromMap(new IdentityHashMap<>());

    enum Shape {
        FLOW(i -> "'n':100,'s':'inport == \\\"lp" + i + "\\\" && eth.src == 0a:58:0a:00:00:01','t':'reg0[15] = check_in_port_sec(); next;',"
                + "'map':['map',[['source','northd.c:" + i % 7 + "'],['stage-hint','" + i + "'],['stage-name','ls_in_check_port_sec']]]"),
        EMPTY_COLUMNS(i -> "'n':" + i),
        DEFAULT_UUIDS_AND_REALS(i -> "'n':" + i),
        SHORT_WORDS(i -> join(MORE_COLUMNS, column -> "'c" + column + "':'word-" + Integer.bitCount(i * 31 * (column + 1)) + "'")),
        MANY_STRINGS(i -> join(8, column -> "'c" + column + "':'" + i + "-" + column + "x".repeat(110) + "'")),
        LONG_MAP_VALUES(i -> "'map':['map',[" + join(7, key -> "['key " + key + "','" + i + "-" + key + "y".repeat(110) + "']") + "]]"),
        LONG_STRINGS(i -> "'s':'" + i + "x".repeat(i) + "'"),
        STRINGS_THAT_COME_THRICE(i -> "'s':'" + i / 3 + "x".repeat(60) + "'"),
        MAPS(i -> "'map':['map',[" + join(i % 20, key -> "['key number " + key + "','" + i + "y".repeat(10 * key) + "']") + "]]"),
        SETS(i -> "'set':['set',[" + join(i % 20, element -> "'" + i + "-" + element + "'") + "]]"),
        REFERENCES(i -> "'refs':['set',[" + join(i % 40, back -> "@" + (i - back)) + "]]");

        private final IntFunction<String> columns;

        Shape(IntFunction<String> columns) {
            this.columns = columns;
        }
    }

    private static String join(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    private static Stage filled(Shape shape) {
        Stage stage = Stage.of(SCHEMA.formatted(switch (shape) {
            case EMPTY_COLUMNS -> "," + join(100, i -> "'c" + i + "':" + SET);
            case DEFAULT_UUIDS_AND_REALS -> "," + join(MORE_COLUMNS, i -> "'c" + i + "':{'type':'" + (i % 2 == 0 ? "uuid" : "real") + "'}");
            case SHORT_WORDS, MANY_STRINGS -> "," + join(MORE_COLUMNS, i -> "'c" + i + "':" + SET);
            default -> "";
        }));
        for (int first = 0; first < ROWS; first += ROWS_AT_ONCE) {
            stage.play(IntStream.range(first, first + ROWS_AT_ONCE).mapToObj(i -> Stage.insert("T", i, shape.columns.apply(i))).toArray(String[]::new));
        }
        assertEquals(ROWS, stage.database.snapshot().rowCount());
        return stage;
    }

    /** The bytes that no earlier call has counted. */
    private long reach(Stage stage) throws IllegalAccessException {
        long bytes = 0;
        for (Row[] page : stage.database.snapshot().tables().getFirst().pages()) {
            for (Row row : page) {
                bytes += reach(row);
            }
        }
        return bytes;
    }

    private long reach(Object object) throws IllegalAccessException {
        if (object == null || object == Packing.UNPACKED || object instanceof Datum datum && datum.footprintBytes() == 0 || !reached.add(object)) {
            return 0;
        } else if (object instanceof byte[] array) {
            return aligned(16 + array.length);
        }
        long own = object instanceof Object[] array ? 16 + 4L * array.length : 12;
        List<Object> children = object instanceof Object[] array ? Arrays.asList(array) : new ArrayList<>();
        for (Class<?> type = object.getClass(); type != Object.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    own += field.getType() == long.class ? 8 : 4;
                    children.add(field.getType().isPrimitive() ? null : field.get(object));
                }
            }
        }
        long bytes = aligned(own);
        for (Object child : children) {
            bytes += reach(child);
        }
        return bytes;
    }

    private static long aligned(long bytes) {
        return bytes + 7 & ~7;
    }

    @ParameterizedTest
    @EnumSource
    void estimatesAreUpperBounds(Shape shape) throws IllegalAccessException {
        Stage stage = filled(shape);
        long estimate = Footprint.of(stage.database.snapshot()) - ROWS * Footprint.slotBytes(stage.database.schema().table("T"));
        long bytes = reach(stage);
        assertTrue(bytes <= estimate && estimate < 1.5 * bytes, () -> estimate + " for " + bytes);

        stage.play("{'op':'mutate','table':'T','where':[],'mutations':[['map','insert',['map',[['k','v']]]],['set','insert','new']]}");
        DatumVersions.Difference difference = new DatumVersions.Difference();
        stage.changes().tables().getFirst().rows().forEach(row -> Footprint.add(difference, row.before(), row.after()));
        long addedBytes = reach(stage);
        assertTrue(addedBytes <= difference.addedBytes(), () -> difference.addedBytes() + " for " + addedBytes);
    }

    /** What the rows take in release 1.0.0, whose full interner shares a value from its second occurrence on. Each version has an object and an array. */
    private static long asObjects(Stage stage, Map<Datum, Integer> counts, int rowBytes) {
        long[] bytes = {0};
        stage.database.snapshot().tables().getFirst().forEach(row -> {
            bytes[0] += rowBytes + aligned(16 + 4L * row.columnCount());
            for (Datum value : row.copyColumns()) {
                if (!(value instanceof Atom) && !value.isEmpty() && counts.merge(value, 1, Integer::sum) <= 2) {
                    bytes[0] += (value instanceof AtomMap ? 40 : 80) + 4L * value.atomCount();
                }
                value.forEachAtom(atom -> bytes[0] += counts.merge(atom, 1, Integer::sum) <= 2 ? atom.footprintBytes() : 0);
            }
        });
        return bytes[0];
    }

    /** A server holds both versions of all rows while it executes a transaction, or applies its record from a file or a leader. */
    @ParameterizedTest
    @EnumSource
    void packedRowsAndTheirNextVersionsAreNoLargerThanObjects(Shape shape) throws IllegalAccessException {
        Stage stage = filled(shape);
        Map<Datum, Integer> counts = new HashMap<>();
        long bytes = reach(stage);
        long limitBytes = asObjects(stage, counts, 72);
        assertTrue(bytes <= limitBytes, bytes + " instead of " + limitBytes);

        stage.play("{'op':'update','table':'T','where':[],'row':{'n':777,'t':'" + "z".repeat(100) + "'}}",
                "{'op':'mutate','table':'T','where':[],'mutations':[['map','insert',['map',[['k','" + "v".repeat(100) + "']]]]]}");
        Changes changes = stage.changes();
        long executedBytes = bytes + reach(stage);
        counts.replaceAll((_, _) -> 2);
        limitBytes += asObjects(stage, counts, 40);
        // The map that a mutation returns is not interned.
        assertTrue(executedBytes <= limitBytes + 48 * ROWS, executedBytes + " instead of " + limitBytes);

        stage.database.revert(changes);
        reached.clear();
        JsonWriter record = new JsonWriter().beginObject();
        RecordWriter.writeMembers(record, Provenance.NONE, true);
        RecordWriter.writeChanges(record, changes, true);
        long appliedBytes = reach(stage);
        new TransactionReader(stage.database).apply(new JsonReader(record.endObject().toByteArray()));
        appliedBytes += reach(stage);
        assertTrue(appliedBytes <= limitBytes, appliedBytes + " instead of " + limitBytes);
    }

    @Test
    void anUpdateOfManyRowsSharesItsValues() throws IllegalAccessException {
        Stage stage = filled(Shape.DEFAULT_UUIDS_AND_REALS);
        long bytes = reach(stage);
        stage.play("{'op':'update','table':'T','where':[],'row':{'s':'" + "s".repeat(30) + "','map':['map',[['k','" + "v".repeat(30) + "']]]}}",
                "{'op':'mutate','table':'T','where':[],'mutations':[['set','insert','" + "e".repeat(30) + "']]}");
        assertTrue(reach(stage) < bytes + ROWS);
    }

    /** The write adds no data, but the size of the changes decides when the database is measured again. */
    @Test
    void aStringBesideABaseCountsAsAChangeButNotAsGrowth() throws IllegalAccessException {
        Stage stage = filled(Shape.MANY_STRINGS);
        reach(stage);
        stage.play("{'op':'update','table':'T','where':[['_uuid','==',@1]],'row':{'c0':'" + "y".repeat(110) + "'}}");
        RowChange row = stage.changes().tables().getFirst().rows().getFirst();
        DatumVersions.Difference difference = new DatumVersions.Difference();
        Footprint.add(difference, row.before(), row.after());
        assertTrue(reach(stage) <= difference.addedBytes());
        assertEquals(difference.addedBytes(), difference.removedBytes());
    }

    /** The archive holds that text. */
    @ParameterizedTest
    @EnumSource(names = {"FLOW", "REFERENCES", "SETS", "MAPS"})
    void theSizeOfRemovedValuesLimitsTheirText(Shape shape) {
        Stage stage = filled(shape);
        int textBytes = stage.playInFull("{'op':'select','table':'T','where':[],'columns':['s','t','set','refs','map']}").length();
        stage.play("{'op':'delete','table':'T','where':[]}");
        long bytes = Footprint.ofRemovedValues(stage.changes());
        assertTrue(textBytes < 1.2 * bytes, () -> bytes + " for " + textBytes);
    }

    @Test
    void theDeltasOfALargeTransactionAreUnpackedOneAtATime() {
        Stage stage = filled(Shape.MANY_STRINGS);
        stage.play("{'op':'delete','table':'T','where':[]}");
        List<RowChange> rows = stage.changes().tables().getFirst().rows();
        List<RowDelta> deltas = RowDelta.of(stage.changes());
        assertEquals(rows.stream().map(row -> List.of(row.before().copyColumns())).toList(), deltas.stream().map(row -> List.of(row.removed())).toList());
        assertNotSame(deltas.getLast(), deltas.getLast());
    }

    @Test
    void aFlowIsTwoObjects() throws IllegalAccessException {
        long bytes = reach(filled(Shape.FLOW));
        assertTrue(reached.size() < 2.1 * ROWS && bytes < 170 * ROWS, () -> reached.size() + " objects of " + bytes + " bytes");
    }
}
