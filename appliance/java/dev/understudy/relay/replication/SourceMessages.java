package dev.understudy.relay.replication;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.monitor.MonitorMethod;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.JsonRpcMessage;
import java.util.HashSet;
import java.util.Set;

/** Reads what a source sends. */
public final class SourceMessages {
    private SourceMessages() {}

    /** The id of the request that a message answers, or -1 when none of ours can have had it. */
    public static long idOf(JsonRpcMessage message) {
        JsonReader id = message.id();
        return id.peek() == JsonToken.NUMBER && id.readNumber() ? id.longValue() : -1;
    }

    /** Reads the schema of a database. */
    public static DatabaseSchema schema(byte[] text, String database) {
        DatabaseSchema schema = SchemaReader.read(text);
        if (!schema.name().equals(database)) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "requested the schema of " + database + ", but the source sent that of " + schema.name());
        }
        return schema;
    }

    /** The names in the answer to "list_dbs". */
    public static Set<String> names(JsonReader reader) {
        Set<String> names = new HashSet<>();
        reader.beginArray();
        while (reader.nextElement()) {
            names.add(reader.readString());
        }
        return names;
    }

    /** The method of the notifications that a monitor brings. */
    static String updateMethod(MonitorMethod method) {
        return switch (method) {
            case MONITOR -> "update";
            case MONITOR_COND -> "update2";
            case MONITOR_COND_SINCE -> "update3";
        };
    }

    /** Reads the id of a transaction. */
    static UuidAtom readId(JsonReader reader) {
        UuidAtom id = UuidAtom.parse(reader.readString());
        if (id == null) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "Last-id " + reader.spanText() + " is not in UUID format.");
        }
        return id;
    }

    /** What a monitor tells, which is the value before which the reader stands. It is not read yet. */
    static TableUpdates updates(MonitorMethod method, JsonReader reader) {
        reader.peek();
        return new TableUpdates(method != MonitorMethod.MONITOR, reader.text(), reader.position());
    }
}
