package dev.understudy.relay.replication;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.MonitorMethod;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.JsonRpcWriter;

/** The texts of what a source is asked. Monitors have the names that the peer gives them, which scripts look for in logs. */
final class SourceRequests {
    static final String SERVER = "_Server";

    private SourceRequests() {}

    /** The canonical text of the id of a database's monitor. */
    static byte[] monitorId(String database) {
        return new JsonWriter().beginArray().value("monid").value(database).endArray().toByteArray();
    }

    static byte[] serverMonitorId() {
        return monitorId(SERVER);
    }

    static byte[] monitorServer(long id) {
        return request(id, MonitorMethod.MONITOR_COND.word(), SourceCheck::writeMonitor);
    }

    static byte[] getServerId(long id) {
        return request(id, "get_server_id", writer -> { });
    }

    static byte[] listDatabases(long id) {
        return request(id, "list_dbs", writer -> { });
    }

    static byte[] getSchema(long id, String database) {
        return request(id, "get_schema", writer -> writer.value(database));
    }

    static byte[] setDatabaseChangeAware(long id) {
        return request(id, "set_db_change_aware", writer -> writer.value(true));
    }

    static byte[] cancelMonitor(long id, String database) {
        return request(id, "monitor_cancel", writer -> writer.raw(monitorId(database)));
    }

    static byte[] notification(String method) {
        JsonWriter writer = new JsonWriter(64);
        JsonRpcWriter.beginNotification(writer, method);
        writer.beginArray().endArray();
        JsonRpcWriter.endNotification(writer);
        return writer.toByteArray();
    }

    /** Asks for the tables that are wanted with all columns, those that are the server's own (the versions of rows) excepted. */
    static byte[] monitor(long id, MonitorMethod method, DatabaseSchema schema, CopyTerms terms, UuidAtom lastId) {
        return request(id, method.word(), writer -> {
            writer.value(schema.name()).raw(monitorId(schema.name())).beginObject();
            for (TableSchema table : schema.tables()) {
                if (!terms.wants(table.name())) {
                    continue;
                }
                writer.name(table.encodedName()).beginArray().beginObject().name("columns").beginArray();
                for (ColumnSchema column : table.columns()) {
                    writer.value(column.name());
                }
                writer.endArray().endObject().endArray();
            }
            writer.endObject();
            if (method == MonitorMethod.MONITOR_COND_SINCE) {
                writer.value(lastId.toString());
            }
        });
    }

    private interface Params {
        void write(JsonWriter writer);
    }

    private static byte[] request(long id, String method, Params params) {
        JsonWriter writer = new JsonWriter(128);
        JsonRpcWriter.beginRequest(writer, id, method);
        writer.beginArray();
        params.write(writer);
        writer.endArray();
        JsonRpcWriter.endRequest(writer);
        return writer.toByteArray();
    }
}
