package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.support.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plain UUIDs become references of all kinds. A conversion must end as one transaction does that inserts all rows under the new schema. */
class RandomConversionTest {
    private static final int CONVERSIONS = 2_000;
    private static final List<String> TABLES = List.of("A", "B", "C");
    private static final int ROWS = 4;
    private static final String PLAIN = "{'columns':{'m':{'type':{'key':'uuid','value':'uuid','min':0,'max':9}},'n':{'type':'integer'},"
            + "'s':{'type':{'key':'uuid','min':0,'max':9}},'z':{'type':'integer'}},'indexes':[['z']]}";

    private final Random random = new Random(Seed.of(RandomConversionTest.class));

    @Test
    void aConversionEndsAsACommitOfAllRows() {
        int succeeded = 0;
        for (int i = 0; i < CONVERSIONS; i++) {
            Stage stage = Stage.of(TABLES.stream().map(name -> "'" + name + "':" + PLAIN).collect(Collectors.joining(",")));
            TABLES.forEach(table -> fill(stage, table));
            String tables = TABLES.stream().map(this::table).collect(Collectors.joining(","));
            String before = stage.contents();
            try {
                succeeded += compare(stage, Stage.of(tables)) ? 1 : 0;
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(tables + "\n" + before + Seed.replay(RandomConversionTest.class, Seed.of(RandomConversionTest.class)), e);
            }
        }
        assertTrue(succeeded > CONVERSIONS / 10, succeeded + " succeeded");
    }

    /** Each table has rows of the same UUIDs, so that most references find their target. */
    private void fill(Stage stage, String table) {
        for (int row = 1; row <= ROWS; row++) {
            String pairs = random.nextBoolean() ? "" : "[" + target() + "," + target() + "]";
            String set = Stream.generate(this::target).limit(1 + random.nextInt(2)).distinct().collect(Collectors.joining(","));
            stage.play(Stage.insert(table, row, "'m':['map',[" + pairs + "]],'n':" + random.nextInt(20) + ",'s':['set',[" + set + "]],'z':" + row));
        }
    }

    private String target() {
        return "@" + (random.nextInt(60) == 0 ? ROWS + 1 : 1 + random.nextInt(ROWS));
    }

    private String table(String name) {
        boolean keepsColumn = random.nextBoolean();
        String index = List.of("", "", "", "", "['n']", "['s','m']", keepsColumn ? "['z']" : "").get(random.nextInt(7));
        return "'" + name + "':{'isRoot':" + random.nextBoolean() + (random.nextInt(20) == 0 ? ",'maxRows':3" : "") + ",'indexes':[" + index + "],'columns':{"
                + "'m':{'type':{'key':" + uuid() + ",'value':" + uuid() + ",'min':0,'max':9}},'n':{'type':'integer'},"
                + "'s':{'type':{'key':" + uuid() + ",'min':" + (random.nextInt(8) == 0 ? 1 : 0) + ",'max':9}},"
                + "'" + (keepsColumn ? "z" : "a") + "':{'type':'integer'}}}";
    }

    private String uuid() {
        return random.nextInt(3) == 0 ? "'uuid'"
                : "{'type':'uuid','refTable':'" + TABLES.get(random.nextInt(TABLES.size()))
                        + "','refType':'" + (random.nextBoolean() ? "weak" : "strong") + "'}";
    }

    /** Returns whether the conversion is allowed. */
    private static boolean compare(Stage stage, Stage expected) {
        DatabaseSchema schema = expected.database.schema();
        DatabaseSnapshot held = stage.database.snapshot();
        List<String> before = rows(held);
        try {
            commitAll(stage.database, expected.database);
        } catch (OvsdbException e) {
            // Several rows may be at fault, and either may be named.
            assertEquals(e.tag(), assertThrows(OvsdbException.class, () -> Conversion.prepare(stage.database, schema)).tag());
            assertEquals(before, rows(stage.database.snapshot()));
            return false;
        }
        Conversion conversion = Conversion.prepare(stage.database, schema);
        List<String> announced = rows(conversion.contents());
        Database converted = conversion.apply();
        Invariants.check(converted);
        assertEquals(expected.contents(), new Stage(converted).contents());
        assertEquals(announced, rows(converted.snapshot()));
        assertEquals(0, stage.database.cellCount(), "the old rows are released");
        assertEquals(before, rows(stage.database.snapshot()), "a late reader gets the old contents");
        assertEquals(before, rows(held), "a snapshot keeps its contents");
        return true;
    }

    private static void commitAll(Database from, Database to) {
        Transaction transaction = new Transaction(to);
        for (TableSchema table : to.schema().tables()) {
            TableSchema old = from.schema().table(table.name());
            from.forEachRow(old, row -> transaction.insert(table, row.uuid(), table.columns().stream()
                    .map(column -> old.column(column.name()) == null ? column.defaultDatum() : row.get(old.column(column.name()))).toArray(Datum[]::new)));
        }
        transaction.commit();
    }

    /** With their versions. */
    private static List<String> rows(DatabaseSnapshot snapshot) {
        List<String> rows = new ArrayList<>(List.of("rows: " + snapshot.rowCount()));
        for (TableSnapshot table : snapshot.tables()) {
            ColumnSchema version = table.schema().column("_version");
            table.forEach(row -> rows.add(row.uuid() + " " + row.get(version) + " " + List.of(row.copyColumns())
                    + table.schema().columns().stream().map(row::get).toList()));
        }
        return rows;
    }
}
