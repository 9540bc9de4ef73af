package dev.understudy.server.assembly;

import dev.understudy.base.replay.Tape;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.monitor.History;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.BooleanAtom;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.WorkerThreads;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The database "_Server", which tells clients what else is served (ovsdb-server(5)). Any thread may call. */
final class ServerDatabase {
    private static final String SCHEMA = """
            {"name":"_Server","version":"1.2.0","cksum":"3009684573 744","tables":{"Database":{"columns":{
            "name":{"type":"string"},
            "model":{"type":{"key":{"type":"string","enum":["set",["clustered","relay","standalone"]]}}},
            "connected":{"type":"boolean"},
            "leader":{"type":"boolean"},
            "schema":{"type":{"key":"string","min":0,"max":1}},
            "cid":{"type":{"key":"uuid","min":0,"max":1}},
            "sid":{"type":{"key":"uuid","min":0,"max":1}},
            "index":{"type":{"key":"integer","min":0,"max":1}}}}}}
            """;

    private final Databases databases;
    private final ServedDatabase served;
    private final ServerModel model;
    private final TableSchema table;
    private final int indexColumn;
    private final UuidSource uuids;
    /** By database. An entry is replaced only after its row, so that it can be read without the lock. */
    private final Map<String, Entry> rows = new ConcurrentHashMap<>();

    private record Entry(UuidAtom uuid, Datum[] columns) {}

    ServerDatabase(Databases databases, Tape tape, WorkerThreads threads, LongSupplier clockMs) {
        this.databases = databases;
        uuids = new RandomUuids(tape);
        DatabaseSchema schema = SchemaReader.read(SCHEMA.getBytes(StandardCharsets.UTF_8));
        table = schema.table("Database");
        indexColumn = table.column("index").index();
        served = new ServedDatabase(schema, new History(UuidAtom.ZERO), threads.budget());
        model = new ServerModel(schema, served, this::refreshIndexes, tape, threads.means("server", clockMs));
        served.serve(model);
        add(served);
    }

    ServedDatabase served() {
        return served;
    }

    /** Tells of a database that is served from now on. */
    synchronized void add(ServedDatabase database) {
        UuidAtom row = UuidAtom.of(uuids.nextHigh(), uuids.nextLow());
        Datum[] columns = columns(database);
        model.change((contents, transaction) -> transaction.insert(table, row, columns), "database added");
        rows.put(database.name(), new Entry(row, columns));
    }

    /** Refreshes a row from the database that sessions use. During a conversion, the caller may hold its predecessor or its successor. */
    synchronized void update(String name) {
        Entry row = rows.get(name);
        ServedDatabase database = databases.get(name);
        if (row != null && database != null) {
            Datum[] columns = columns(database);
            model.change((contents, transaction) -> transaction.modify(table, row.uuid(), columns), "database changed");
            rows.put(name, new Entry(row.uuid(), columns));
        }
    }

    /** Sessions call this before each update that they send, so it takes the lock only if an index has changed. */
    private void refreshIndexes() {
        for (ServedDatabase database : databases.all()) {
            Entry row = rows.get(database.name());
            if (row != null && !row.columns()[indexColumn].equals(optional(database.model().index()))) {
                refreshIndex(database);
            }
        }
    }

    private synchronized void refreshIndex(ServedDatabase database) {
        Entry row = rows.get(database.name());
        if (row != null) {
            Datum[] columns = row.columns().clone();
            columns[indexColumn] = optional(database.model().index());
            model.commit((contents, transaction) -> transaction.modify(table, row.uuid(), columns));
            rows.put(database.name(), new Entry(row.uuid(), columns));
        }
    }

    /** Tells that a database is not served any more. */
    synchronized void remove(ServedDatabase database) {
        UuidAtom row = rows.remove(database.name()).uuid();
        model.change((contents, transaction) -> transaction.delete(table, row), "database removed");
    }

    private Datum[] columns(ServedDatabase database) {
        return table.columns().stream().map(column -> switch (column.name()) {
            case "name" -> StringAtom.of(database.name());
            case "model" -> StringAtom.of(database.model().word());
            case "connected" -> BooleanAtom.of(database.model().isConnected());
            case "leader" -> BooleanAtom.of(database.model().isLeader());
            case "schema" -> database.model().isAvailable() ? StringAtom.of(new String(database.schema().text(), StandardCharsets.UTF_8)) : AtomSet.EMPTY;
            case "cid" -> optional(database.model().clusterId());
            case "sid" -> optional(database.model().serverId());
            case "index" -> optional(database.model().index());
            default -> throw new IllegalStateException("unknown column " + column.name() + " in the _Server database");
        }).toArray(Datum[]::new);
    }

    private static Datum optional(OptionalLong number) {
        return number.isEmpty() ? AtomSet.EMPTY : IntegerAtom.of(number.getAsLong());
    }

    private static Datum optional(UuidAtom id) {
        return id == null ? AtomSet.EMPTY : id;
    }
}
