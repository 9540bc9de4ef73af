package dev.understudy.cli.client;

import dev.understudy.cli.FatalException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A server, and the requests that are made of it by more than one command. Every failure ends the program.
 *
 * @param rpc the connection
 * @param database the database that the command is about, or null
 */
record ServerRequests(RpcConnection rpc, String database) {
    /** How the connection is called in messages. */
    String name() {
        return rpc.name();
    }

    /** Asks for something and returns a reader before the result. */
    JsonReader ask(String method, JsonWriter params) {
        return resultOf(() -> rpc.call(method, params)).result();
    }

    /** The same with parameters that may be too long to be held. */
    JsonReader ask(String method, RpcConnection.LongParams params) {
        return resultOf(() -> rpc.call(method, params)).result();
    }

    /** Asks for something whose result may be too long to be held, and reads that while it comes. */
    void ask(String method, JsonWriter params, Consumer<JsonStream> result) {
        resultOf(() -> rpc.call(method, params, result));
    }

    /** Asks for something. */
    private interface Question {
        JsonRpcMessage ask() throws IOException;
    }

    private static JsonRpcMessage resultOf(Question question) {
        JsonRpcMessage answer;
        try {
            answer = question.ask();
        } catch (IOException e) {
            throw new FatalException("transaction failed (" + SystemError.text(e) + ")");
        }
        if (answer.kind() == JsonRpcMessage.Kind.ERROR) {
            throw refused(answer);
        }
        return answer;
    }

    /** The end of the program when the server refuses. */
    static FatalException refused(JsonRpcMessage error) {
        return new FatalException("transaction returned error: " + text(error.error()));
    }

    /** The next value of a reader as canonical JSON text. */
    static String text(JsonReader value) {
        return new String(JsonText.canonical(value), StandardCharsets.UTF_8);
    }

    /** The names of all databases, in the order of their bytes. */
    List<String> databases() {
        JsonReader names = ask("list_dbs", new JsonWriter().beginArray().endArray());
        if (names.peek() != JsonToken.ARRAY) {
            throw new FatalException("list_dbs response is not array");
        }
        List<String> databases = new ArrayList<>();
        names.beginArray();
        while (names.nextElement()) {
            if (names.peek() != JsonToken.STRING) {
                throw new FatalException("list_dbs response " + databases.size() + " is not string");
            }
            databases.add(names.readString());
        }
        databases.sort(null);
        return databases;
    }

    /** The schema of the database. */
    DatabaseSchema schema() {
        return SchemaReader.read(ask("get_schema", new JsonWriter().beginArray().value(database).endArray()));
    }

    /** Asks to be told of databases that come and go instead of being disconnected. An old server that cannot is left alone. */
    void beChangeAware() {
        try {
            JsonRpcMessage answer = rpc.call("set_db_change_aware", new JsonWriter().beginArray().value(true).endArray());
            if (answer.kind() == JsonRpcMessage.Kind.ERROR) {
                ClientProgram.LOG.debug("{}: set_db_change_aware failed ({})", name(), text(answer.error()));
            }
        } catch (IOException e) {
            throw new FatalException(name() + ": error setting db_change_aware (" + SystemError.text(e) + ")");
        }
    }
}
