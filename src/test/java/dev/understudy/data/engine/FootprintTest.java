package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.Datum;
import dev.understudy.data.value.DatumVersions;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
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
    private static final String SET = "{'type':{'key':'string','min':0,'max':'unlimited'}}";
    private static final String SCHEMA = "'T':{'columns':{'n':{'type':'integer'},'s':{'type':'string'},'t':{'type':'string'},'set':" + SET
            + ",'refs':{'type':{'key':{'type':'uuid','refTable':'T'},'min':0,'max':'unlimited'}},"
            + "'map':{'type':{'key':'string','value':'string','min':0,'max':'unlimited'}}%s}}";

    private final Set<Object> reached = Collections.newSetFromMap(new IdentityHashMap<>());

    enum Shape {
        FLOW(i -> "'n':100,'s':'inport == \\\"lp" + i + "\\\" && eth.src == 0a:58:0a:00:00:01','t':'reg0[15] = check_in_port_sec(); next;',"
                + "'map':['map',[['source','northd.c:" + i % 7 + "'],['stage-hint','" + i + "'],['stage-name','ls_in_check_port_sec']]]"),
        EMPTY_COLUMNS(i -> "'n':" + i),
        LONG_STRINGS(i -> "'s':'" + i + "x".repeat(i) + "'"),
        STRINGS_THAT_COME_THRICE(i -> "'s':'" + i / 3 + "x".repeat(200) + "'"),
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
        Stage stage = Stage.of(SCHEMA.formatted(shape == Shape.EMPTY_COLUMNS ? "," + join(100, i -> "'c" + i + "':" + SET) : ""));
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
        if (object == null || object instanceof Datum datum && datum.footprintBytes() == 0 || !reached.add(object)) {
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

    @Test
    void aFlowIsThreeObjects() throws IllegalAccessException {
        long bytes = reach(filled(Shape.FLOW));
        assertTrue(reached.size() < 3.1 * ROWS && bytes < 220 * ROWS, () -> reached.size() + " objects of " + bytes + " bytes");
    }
}
