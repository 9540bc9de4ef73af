package dev.understudy.serve.transact;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.BulkLoad;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.support.pair.Waiting;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class OldContentsTest {
    private static final String SCHEMA = "{'name':'T','version':'1.0.0','tables':{'a':{'columns':{'k':{'type':'integer'}}}}}";

    /** A field, because the JVM may collect a local variable after its last use. */
    private DatabaseSnapshot reader;

    @Test
    void aLoadWaitsUntilTheLastReaderHasLetGo() {
        reader = contents();
        Thread load = Thread.ofPlatform().daemon().start(new OldContents(reader)::awaitCollection);
        for (int collections = 0; collections < 2; collections++) {
            WeakReference<Object> garbage = new WeakReference<>(new Object());
            Waiting.until("nothing is collected", () -> garbage.refersTo(null) || !load.isAlive());
        }
        assertTrue(load.isAlive(), "the load continues beside a reader");
        reader = null;
        Waiting.until("the load still waits", () -> !load.isAlive());
    }

    private static DatabaseSnapshot contents() {
        DatabaseSchema schema = SchemaReader.read(SCHEMA.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        Database database = new Database(schema, new RandomUuids());
        BulkLoad load = new BulkLoad(database, Predecessor.NONE);
        load.add(schema.table("a"), UuidAtom.of(1, 1), new Datum[] {IntegerAtom.of(1)});
        load.finish();
        return database.snapshot();
    }
}
