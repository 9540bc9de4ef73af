package dev.understudy.cli.understudy;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.relay.replication.PartwiseStaging;
import dev.understudy.relay.replication.TableUpdates;
import dev.understudy.serve.transact.RandomUuids;
import java.util.function.Consumer;

/** Loads a database from the reply to a plain monitor, while that arrives. */
final class MirrorDownload implements Consumer<JsonStream> {
    private static final int PART_BYTES = 32 << 10;

    private final DatabaseSchema schema;
    private final PartwiseStaging staging;

    MirrorDownload(DatabaseSchema schema) {
        this(schema, Predecessor.NONE);
    }

    /** Shares the rows that another copy has too. A command has no budget, so that copy is never dropped. */
    MirrorDownload(DatabaseSnapshot similar) {
        this(similar.schema(), new Predecessor(similar, new MemoryBudget(Long.MAX_VALUE / 2).reserve("the download"), () -> { }));
    }

    private MirrorDownload(DatabaseSchema schema, Predecessor predecessor) {
        this.schema = schema;
        this.staging = new PartwiseStaging(schema, new RandomUuids(), predecessor);
    }

    /** The parameters of the "monitor" request, whose id is null. */
    JsonWriter request() {
        JsonWriter out = MirrorOperations.about(schema.name()).nullValue().beginObject();
        for (TableSchema table : schema.tables()) {
            out.name(table.name()).beginObject().name("columns").beginArray();
            table.columns().forEach(column -> out.value(column.name()));
            out.endArray().endObject();
        }
        return out.endObject().endArray();
    }

    @Override
    public void accept(JsonStream tables) {
        tables.beginObject();
        while (tables.nextMember()) {
            String table = tables.name();
            tables.beginObject();
            for (boolean hasRow = tables.nextMember(); hasRow;) {
                JsonWriter part = new JsonWriter().beginObject().name(table).beginObject();
                for (; hasRow && part.length() < PART_BYTES; hasRow = tables.nextMember()) {
                    part.name(tables.name());
                    JsonReader row = tables.value();
                    part.raw(row.text(), row.position(), tables.position());
                }
                staging.add(new TableUpdates(false, part.endObject().endObject().toByteArray(), 0));
            }
        }
    }

    Database finish() {
        return staging.finish();
    }
}
