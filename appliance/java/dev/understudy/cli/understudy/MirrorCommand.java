package dev.understudy.cli.understudy;

import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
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
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The command that copies a database into an empty one of another server, and keeps that equal: "mirror FROM TO DATABASE". It is an ordinary client of both,
 * so either may be a cluster, of any kind. When its standard input ends, it copies what the first server has committed by then, and ends.
 */
final class MirrorCommand {
    /** For how long changes gather, which then make one transaction. */
    private static final int ROUND_MS = 20;

    private final ReplayCommand.Connecting connecting;
    private final PrintStream out;

    MirrorCommand(ReplayCommand.Connecting connecting, PrintStream out) {
        this.connecting = connecting;
        this.out = out;
    }

    Command command() {
        return new Command("mirror", "FROM TO DATABASE", 3, 3, arguments -> {
            try (RpcConnection from = connecting.connect(arguments.get(0)); RpcConnection to = connecting.connect(arguments.get(1))) {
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

    private void mirror(RpcConnection from, RpcConnection to, String database) throws IOException, InterruptedException {
        Thread input = Thread.ofPlatform().daemon().start(() -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException ended) {
                // That is an end, too.
            }
        });
        copyAll(from, to, database);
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

    private static void copyAll(RpcConnection from, RpcConnection to, String database) throws IOException {
        JsonWriter monitor = about(database).nullValue().beginObject();
        JsonWriter operations = about(database);
        for (TableSchema table : SchemaReader.read(result(from, from.call("get_schema", about(database).endArray()))).tables()) {
            monitor.name(table.name()).beginObject().endObject();
            operations.beginObject().name("op").value("wait").name("table").value(table.name()).name("timeout").value(0).name("where").beginArray().endArray()
                    .name("columns").beginArray().value("_uuid").endArray().name("until").value("==").name("rows").beginArray().endArray().endObject();
        }
        translate(result(from, from.call("monitor", monitor.endObject().endArray())), operations);
        transact(to, operations, "is empty, with the same schema");
    }

    /** A server answers a transaction after the updates of all that it has committed before. */
    private static void copyChanges(RpcConnection from, RpcConnection to, String database) throws IOException {
        JsonWriter operations = about(database);
        long mark = from.send("transact", about(database).endArray());
        JsonRpcMessage message = from.receive();
        while (!RpcConnection.answers(message, mark)) {
            if (!from.echo(message) && "update".equals(message.method())) {
                JsonReader params = message.params();
                params.beginArray();
                params.nextElement();
                params.skipValue();
                params.nextElement();
                translate(params, operations);
            }
            message = from.receive();
        }
        result(from, message);
        transact(to, operations, "has no other writer");
    }

    /** Writes the operations that do what the updates of a monitor tell. */
    private static void translate(JsonReader updates, JsonWriter operations) {
        updates.beginObject();
        while (updates.nextMember()) {
            String table = updates.name();
            updates.beginObject();
            while (updates.nextMember()) {
                String uuid = updates.name();
                Map<String, byte[]> update = members(updates);
                byte[] before = update.get("old");
                byte[] after = update.get("new");
                operations.beginObject().name("op").value(before == null ? "insert" : after == null ? "delete" : "update").name("table").value(table);
                if (before == null) {
                    operations.name("uuid").value(uuid);
                } else {
                    operations.name("where").beginArray().beginArray().value("_uuid").value("==").beginArray().value("uuid").value(uuid).endArray().endArray()
                            .endArray();
                }
                if (after != null) {
                    writeRow(before, after, operations.name("row"));
                }
                operations.endObject();
            }
        }
    }

    /** @param before has the columns that changed; null for a new row */
    private static void writeRow(byte[] before, byte[] after, JsonWriter out) {
        Map<String, byte[]> row = members(new JsonReader(after));
        row.remove("_version");
        if (before != null) {
            row.keySet().retainAll(members(new JsonReader(before)).keySet());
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

    private static JsonReader result(RpcConnection server, JsonRpcMessage answer) {
        if (answer.kind() == JsonRpcMessage.Kind.ERROR) {
            throw new FatalException(server.name() + ": " + TransactResults.text(answer.error()));
        }
        return answer.result();
    }

    private static void transact(RpcConnection to, JsonWriter operations, String demand) throws IOException {
        String hint = "; check that the database at " + to.name() + " accepts writes and " + demand;
        if (TransactResults.missingRows(to.call("transact", operations.endArray()), hint) > 0) {
            throw new FatalException("cannot copy a change, because its row is missing at " + to.name()
                    + "; start again with an empty database there, and let no other client write to it");
        }
    }
}
