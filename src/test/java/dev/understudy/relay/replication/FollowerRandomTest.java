package dev.understudy.relay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.MessagePart;
import dev.understudy.support.Json;
import dev.understudy.support.Seed;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A follower and servers that come and go in any order. Its copy must always be what some transaction left at the source, the one whose id it has; a row
 * that did not change must stay the same object; and at rest the copy must be complete.
 */
class FollowerRandomTest {
    private static final int STORIES = 200;
    private static final int STEPS = 150;

    private final Random random = new Random(0);

    /** One story: the follower with all that its owner would do for it. */
    private final class Story {
        private final SourceModel source = new SourceModel(random);
        private final AtomicLong ids = new AtomicLong();
        private final Follower follower = new Follower("D", new CopyTerms.Relay(), ids::incrementAndGet, () -> 20L * random.nextInt(50));
        private final ArrayDeque<Runnable> work = new ArrayDeque<>();
        private Database database;
        /** Null between downloads. */
        private PartwiseStaging download;
        private String lastId;
        private boolean broken;
        private boolean connected;
        private boolean paused;
        private boolean following;
        private boolean mayFail = true;
        private long nowMs;

        void step(Event event) {
            nowMs += random.nextInt(100);
            for (Effect effect : follower.step(nowMs, event)) {
                switch (effect) {
                    case Effect.Send(byte[] text) -> source.request(new String(text, StandardCharsets.UTF_8));
                    case Effect.Pause() -> paused = true;
                    case Effect.Resume() -> paused = false;
                    case Effect.Reconnect(String why) -> work.add(this::disconnect);
                    case Effect.Load(DatabaseSchema schema, TableUpdates rows) -> load(schema, rows);
                    case Effect.Abandon() -> download = null;
                    case Effect.Install install -> {
                        PartwiseStaging mine = load(install.schema(), install.contents());
                        work.add(() -> install(mine, install));
                    }
                    case Effect.Apply apply -> work.add(() -> apply(apply));
                    case Effect.Began() -> following = true;
                    case Effect.Ended() -> following = false;
                    case Effect.Answered answered -> assertTrue(answered.id() > 0);
                    case Effect.LockChanged changed -> throw new AssertionError("no lock was requested: " + changed);
                    case Effect.ConnectedChanged changed -> assertTrue(changed.connected() || !following);
                }
            }
        }

        void connect() {
            if (!connected) {
                connected = true;
                source.connect(!mayFail);
                step(new Event.Connected("tcp:model"));
            }
        }

        void disconnect() {
            if (connected) {
                connected = false;
                source.queue.clear();
                step(new Event.Disconnected());
            }
        }

        boolean deliver() {
            if (!connected || paused || source.queue.isEmpty()) {
                return false;
            }
            JsonNode message = source.queue.poll().deepCopy();
            if (rows(message) instanceof ObjectNode rows && rows.size() > 1 && random.nextBoolean()) {
                String first = rows.fieldNames().next();
                JsonNode part = message.deepCopy();
                ((ObjectNode) rows(part)).retain(first);
                rows.remove(first);
                source.queue.addFirst((ObjectNode) message);
                step(new Event.ReceivedPart(new MessagePart(part.toString().getBytes(StandardCharsets.UTF_8))));
            } else {
                step(new Event.Received(JsonRpcMessage.parse(message.toString().getBytes(StandardCharsets.UTF_8))));
            }
            return true;
        }

        private static JsonNode rows(JsonNode message) {
            JsonNode value = message.has("params") ? message.get("params") : message.path("result");
            return (value.isArray() ? value.path(value.size() - 1) : value).path("T");
        }

        /** A download may drop the old copy, whether or not it then succeeds. */
        private PartwiseStaging load(DatabaseSchema schema, TableUpdates rows) {
            download = download != null ? download : new PartwiseStaging(schema, random::nextLong, Predecessor.NONE);
            PartwiseStaging mine = download;
            work.add(() -> {
                if (mine == download && mayFail && random.nextInt(20) == 0) {
                    download = null;
                    database = random.nextBoolean() ? null : database;
                    step(new Event.InstallFailed("for a test"));
                } else {
                    mine.add(rows);
                }
            });
            return mine;
        }

        private void install(PartwiseStaging mine, Effect.Install install) {
            if (mine != download) {
                return;
            }
            download = null;
            Database loaded = mine.finish();
            if (database != null && database.schema() == install.schema()) {
                DatabaseSnapshot before = database.snapshot();
                checkIdentity(before, loaded, Staging.of(before, loaded).changes());
            }
            database = loaded;
            broken = false;
            has(install.id());
            step(new Event.Installed());
        }

        private void apply(Effect.Apply apply) {
            if (broken) {
                return;
            }
            DatabaseSnapshot before = database.snapshot();
            try {
                if (mayFail && random.nextInt(40) == 0) {
                    throw new InconsistentException("for a test");
                }
                checkIdentity(before, database, SourceTransaction.apply(database, apply.updates(), Long.MAX_VALUE));
                has(apply.id());
            } catch (InconsistentException e) {
                assertEquals("for a test", e.getMessage());
                broken = true;
                step(new Event.ApplyFailed(e.getMessage()));
            }
        }

        /** Rows that are not among the changes are the same objects as before, and the others are as the changes say. */
        private void checkIdentity(DatabaseSnapshot before, Database after, Changes changes) {
            Map<UuidAtom, Row> expected = new HashMap<>();
            before.tables().forEach(table -> table.forEach(row -> expected.put(row.uuid(), row)));
            for (TableChanges table : changes.tables()) {
                for (RowChange change : table.rows()) {
                    assertEquals(change.before(), expected.put(change.uuid(), change.after()));
                }
            }
            expected.values().removeIf(row -> row == null);
            Set<Row> now = Collections.newSetFromMap(new IdentityHashMap<>());
            after.forEachRow(after.schema().table("T"), row -> now.add(row));
            assertEquals(expected.size(), now.size());
            expected.values().forEach(row -> assertTrue(now.contains(row)));
        }

        private void has(UuidAtom id) {
            lastId = id.toString();
            SourceModel.State promised = source.promised(lastId);
            if (promised != null) {
                assertEquals(promised.rows(), contents());
            } else {
                assertEquals(SourceModel.ZERO, lastId);
            }
        }

        private Map<String, ObjectNode> contents() {
            TableSchema table = database.schema().table("T");
            Map<String, ObjectNode> rows = new TreeMap<>();
            database.forEachRow(table, row -> {
                ObjectNode columns = Json.NODES.objectNode();
                for (String name : new String[] {"n", "s"}) {
                    JsonWriter text = new JsonWriter();
                    DatumWriter.write(text, row.get(table.column(name)));
                    var value = Json.parse(text.toString());
                    columns.set(name, name.equals("s") && !value.isArray() ? Json.NODES.arrayNode().add("set").add(Json.array(value)) : value);
                }
                rows.put(row.uuid().toString(), columns);
            });
            return rows;
        }

        void play() {
            for (int i = 0; i < STEPS; i++) {
                switch (random.nextInt(12)) {
                    case 0, 1 -> source.commit();
                    case 2 -> connect();
                    case 3 -> {
                        if (random.nextInt(4) == 0) {
                            disconnect();
                        }
                    }
                    case 4 -> {
                        if (random.nextInt(6) == 0) {
                            source.convert();
                        }
                    }
                    case 5 -> step(new Event.Tick());
                    case 6, 7 -> doWork();
                    case 8 -> {
                        if (connected) {
                            source.advance();
                        }
                    }
                    default -> deliver();
                }
            }
            settle();
        }

        private boolean doWork() {
            Runnable next = work.poll();
            if (next != null) {
                next.run();
            }
            return next != null;
        }

        private void settle() {
            mayFail = false;
            while (doWork()) { }
            disconnect();
            for (int i = 0; i < 1000; i++) {
                connect();
                if (!doWork() && !deliver() && following) {
                    break;
                }
            }
            assertTrue(following, "does not get to the end");
            assertEquals(source.last().rows(), contents());
            assertNotNull(database.schema().table("T").column("c" + source.last().version()), "has another schema");
        }
    }

    @BeforeAll
    static void saySoInNoLog() {
        Vlog.system().set("ovsdb_cs:off");
    }

    @AfterAll
    static void sayEverythingAgain() {
        Vlog.system().set("ovsdb_cs:info");
    }

    @Test
    void inAnyOrderOfEventsTheCopyIsRight() {
        long first = Seed.of(FollowerRandomTest.class);
        for (long seed = first; seed < first + STORIES; seed++) {
            random.setSeed(seed);
            try {
                new Story().play();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(Seed.replay(FollowerRandomTest.class, seed), e);
            }
        }
    }
}
