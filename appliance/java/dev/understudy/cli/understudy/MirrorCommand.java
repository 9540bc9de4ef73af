package dev.understudy.cli.understudy;

import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The command that copies a database into an empty one of another server, and keeps that equal: "mirror FROM TO DATABASE". It is an ordinary client of both,
 * so either may be a cluster, of any kind. When its standard input ends, it copies what the first server has committed by then, and ends.
 */
final class MirrorCommand {
    /** For how long changes gather, which then make one transaction. */
    private static final int ROUND_MS = 20;
    private static final Pattern UUID = Pattern.compile("[0-9a-f-]{36}");

    private final ReplayCommand.Connecting connecting;
    private final PrintStream out;

    MirrorCommand(ReplayCommand.Connecting connecting, PrintStream out) {
        this.connecting = connecting;
        this.out = out;
    }

    Command command() {
        return new Command("mirror", "FROM TO DATABASE", 3, 3, arguments -> {
            try (MirrorSource from = new MirrorSource(connecting, arguments.get(0), arguments.get(2));
                    RpcConnection to = connecting.connect(arguments.get(1))) {
                from.connect();
                mirror(from, to, arguments.get(2));
                return 0;
            } catch (IOException e) {
                throw new FatalException("cannot mirror from " + arguments.get(0) + " to " + arguments.get(1) + ": " + SystemError.text(e)
                        + "; the copy may be incomplete; check that both servers are running, and read their logs");
            } catch (InterruptedException e) {
                throw new FatalException("interrupted", e);
            }
        });
    }

    private void mirror(MirrorSource from, RpcConnection to, String database) throws IOException, InterruptedException {
        Thread input = Thread.ofPlatform().daemon().start(() -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException ended) {
                // That is an end, too.
            }
        });
        copyAll(from, to, database, true);
        copyChanges(from, to, database);
        out.println("copied the database; copying further changes until standard input ends (Ctrl-D)");
        out.flush();
        for (boolean isLast = false; !isLast;) {
            isLast = input.join(Duration.ofMillis(ROUND_MS));
            copyChanges(from, to, database);
        }
    }

    private static JsonWriter about(String database) {
        return new JsonWriter().beginArray().value(database);
    }

    /** @param isFirst whether the target must be empty; otherwise its rows are made equal to the source's */
    private static void copyAll(MirrorSource from, RpcConnection to, String database, boolean isFirst) throws IOException {
        DatabaseSchema schema = SchemaReader.read(from.call("get_schema", about(database).endArray(), _ -> { }));
        JsonWriter monitor = about(database).nullValue().beginObject();
        JsonWriter operations = about(database);
        Map<String, Set<String>> present = new HashMap<>();
        for (TableSchema table : schema.tables()) {
            monitor.name(table.name()).beginObject().endObject();
            if (isFirst) {
                everyUuid("wait", table, operations).name("timeout").value(0).name("until").value("==").name("rows").beginArray().endArray().endObject();
            } else {
                present.put(table.name(), uuids(to, database, table));
            }
        }
        forEachRow(from.call("monitor", monitor.endObject().endArray(), _ -> { }), (table, uuid, _, row) -> {
            boolean exists = !isFirst && present.get(table).remove(uuid);
            write(table, uuid, exists ? mutableColumns(schema.table(table)) : null, row, operations);
        });
        present.forEach((table, gone) -> gone.forEach(uuid -> write(table, uuid, Set.of(), null, operations)));
        transact(to, operations, isFirst ? "is empty, with the same schema" : "has no other writer");
    }

    private static JsonWriter everyUuid(String operation, TableSchema table, JsonWriter out) {
        return out.beginObject().name("op").value(operation).name("table").value(table.name()).name("where").beginArray().endArray()
                .name("columns").beginArray().value("_uuid").endArray();
    }

    private static Set<String> uuids(RpcConnection server, String database, TableSchema table) throws IOException {
        JsonRpcMessage answer = server.call("transact", everyUuid("select", table, about(database)).endObject().endArray());
        TransactResults.missingRows(answer, "; check that the database at " + server.name() + " has the same schema");
        return UUID.matcher(TransactResults.text(answer.result())).results().map(MatchResult::group).collect(Collectors.toCollection(HashSet::new));
    }

    private static Set<String> mutableColumns(TableSchema table) {
        return table.columns().stream().filter(ColumnSchema::isMutable).map(ColumnSchema::name).collect(Collectors.toSet());
    }

    /** A server answers a transaction after the updates of all that it has committed before. */
    private static void copyChanges(MirrorSource from, RpcConnection to, String database) throws IOException, InterruptedException {
        JsonWriter operations = about(database);
        try {
            from.call("transact", about(database).endArray(), updates -> forEachRow(updates,
                    (table, uuid, before, after) -> write(table, uuid, before == null ? null : members(new JsonReader(before)).keySet(), after, operations)));
        } catch (MirrorSource.LostException loss) {
            from.replace(loss);
            copyAll(from, to, database, false);
            return;
        }
        transact(to, operations, "has no other writer");
    }

    /** Takes a row of a monitor's update. {@code before} is null for a new row, and {@code after} for a deleted one. */
    private interface RowUpdate {
        void accept(String table, String uuid, byte[] before, byte[] after);
    }

    private static void forEachRow(JsonReader updates, RowUpdate action) {
        updates.beginObject();
        while (updates.nextMember()) {
            String table = updates.name();
            updates.beginObject();
            while (updates.nextMember()) {
                String uuid = updates.name();
                Map<String, byte[]> update = members(updates);
                action.accept(table, uuid, update.get("old"), update.get("new"));
            }
        }
    }

    /**
     * Writes the operation for one row.
     *
     * @param changed the columns to update; null for a new row
     * @param after null for a deleted row
     */
    private static void write(String table, String uuid, Set<String> changed, byte[] after, JsonWriter operations) {
        operations.beginObject().name("op").value(changed == null ? "insert" : after == null ? "delete" : "update").name("table").value(table);
        if (changed == null) {
            operations.name("uuid").value(uuid);
        } else {
            operations.name("where").beginArray().beginArray().value("_uuid").value("==").beginArray().value("uuid").value(uuid).endArray().endArray()
                    .endArray();
        }
        if (after != null) {
            writeRow(changed, after, operations.name("row"));
        }
        operations.endObject();
    }

    private static void writeRow(Set<String> changed, byte[] after, JsonWriter out) {
        Map<String, byte[]> row = members(new JsonReader(after));
        row.remove("_version");
        if (changed != null) {
            row.keySet().retainAll(changed);
        }
        out.beginObject();
        row.forEach((column, value) -> out.name(column).raw(value));
        out.endObject();
    }

    private static Map<String, byte[]> members(JsonReader object) {
        Map<String, byte[]> members = new LinkedHashMap<>();
        object.beginObject();
        while (object.nextMember()) {
            String name = object.name();
            int start = object.position();
            object.skipValue();
            members.put(name, Arrays.copyOfRange(object.text(), start, object.position()));
        }
        return members;
    }

    private static void transact(RpcConnection to, JsonWriter operations, String demand) throws IOException {
        String hint = "; check that the database at " + to.name() + " accepts writes and " + demand;
        if (TransactResults.missingRows(to.call("transact", operations.endArray()), hint) > 0) {
            throw new FatalException("cannot copy a change, because its row is missing at " + to.name()
                    + "; start again with an empty database there, and let no other client write to it");
        }
    }
}
