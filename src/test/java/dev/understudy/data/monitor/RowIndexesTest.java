package dev.understudy.data.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.data.engine.Condition;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Interner;
import dev.understudy.support.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tables of several pages, whose keys have several chunks, looked up at snapshots in any order and compared with a plain scan. */
class RowIndexesTest {
    private static final int ROWS = 3_000;
    private static final int ROUNDS = 150;

    @Test
    void everyRowThatAScanFindsIsFoundOnce() {
        Random random = new Random(Seed.of(RowIndexesTest.class));
        RandomTexts texts = new RandomTexts(random);
        TheatreDatabase db = new TheatreDatabase();
        TableSchema schema = TheatreDatabase.table("T");
        RowIndexes indexes = new RowIndexes(0, db.budget, db.monitors.snapshots());
        List<TableSnapshot> snapshots = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            int[] numbers = random.ints(random.nextInt(3) == 0 ? ROWS : 5, 0, ROWS).distinct().toArray();
            db.change(now -> Arrays.stream(numbers).forEach(number -> {
                if (now.database.row(schema, TheatreDatabase.uuid(number)) == null) {
                    now.insert("T", number, texts.contents("T"));
                } else if (random.nextInt(3) > 0) {
                    now.update("T", number, texts.contents("T"));
                } else {
                    now.delete("T", number);
                }
            }));
            snapshots.add(db.database.snapshot().tables().get(schema.index()));

            TableSnapshot table = random.nextBoolean() ? snapshots.getLast() : snapshots.get(random.nextInt(snapshots.size()));
            String where = texts.where('T');
            JsonReader reader = TheatreDatabase.json(where);
            Condition condition = Condition.read(reader, schema, new DatumReader(reader, null, new Interner(16)));
            List<Row> scanned = new ArrayList<>();
            table.forEach(row -> scanned.add(condition.matchesAny(row) ? row : null));
            assertEquals(sorted(scanned.stream().filter(Objects::nonNull)), sorted(indexes.select(table, RowFilter.of(condition, new HashMap<>())).stream()
                    .flatMap(part -> Arrays.stream(part.rows()).filter(part::wants))), where);
        }
    }

    private static List<Row> sorted(Stream<Row> rows) {
        return rows.sorted(Comparator.comparing(Row::uuid)).toList();
    }
}
