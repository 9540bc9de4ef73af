package dev.understudy.cli.client;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.JsonArguments;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import java.util.ArrayList;
import java.util.List;

/** Commands that run a transaction. Errors of operations are a part of the result that is printed, and no failure of the program. */
final class TransactCommands {
    private static final byte[] ABORT = new JsonWriter().beginObject().name("op").value("abort").endObject().toByteArray();

    private final ServerFinder servers;
    private final TableOptions options;
    private final ClientDaemon daemon;
    private final StandardOutput out;

    TransactCommands(ServerFinder servers, TableOptions options, ClientDaemon daemon, StandardOutput out) {
        this.servers = servers;
        this.options = options;
        this.daemon = daemon;
        this.out = out;
    }

    void transact(List<String> arguments) {
        JsonWriter params = new JsonWriter().beginArray();
        String database = readTransaction(arguments.getLast(), params);
        run(arguments, database, params.endArray(), false);
    }

    /** Runs a transaction that is aborted at its end, and hides that it was. */
    void query(List<String> arguments) {
        JsonWriter params = new JsonWriter().beginArray();
        String database = readTransaction(arguments.getLast(), params);
        run(arguments, database, params.raw(ABORT).endArray(), true);
    }

    private void run(List<String> arguments, String database, JsonWriter params, boolean hidesAbort) {
        ServerRequests server = servers.open(ClientCommand.Needs.DATABASE, 1, arguments, database);
        daemon.leave();
        CanonicalText[] shown = new CanonicalText[1];
        server.ask("transact", params, result -> shown[0] = read(result, hidesAbort));
        shown[0].print(out, options.pretty());
        out.line();
    }

    private static CanonicalText read(JsonStream result, boolean hidesAbort) {
        if (result.peek() != JsonToken.ARRAY) {
            return CanonicalText.read(result);
        }
        List<CanonicalText> results = new ArrayList<>();
        result.beginArray();
        while (result.nextElement()) {
            results.add(CanonicalText.read(result));
        }
        if (hidesAbort && !results.isEmpty() && results.getLast().isAborted()) {
            results.removeLast();
        }
        return CanonicalText.array(results);
    }

    /** Writes the elements of a transaction's array; returns the first, which names the database. */
    private static String readTransaction(String argument, JsonWriter params) {
        JsonReader reader = JsonArguments.json(argument);
        String database = null;
        if (reader.peek() == JsonToken.ARRAY) {
            reader.beginArray();
            while (reader.nextElement()) {
                int start = reader.position();
                if (database == null) {
                    if (reader.peek() != JsonToken.STRING) {
                        break;
                    }
                    database = reader.readString();
                } else {
                    reader.skipValue();
                }
                params.raw(reader.text(), start, reader.position());
            }
        }
        if (database == null) {
            throw new FatalException("not a valid OVSDB query");
        }
        return database;
    }
}
