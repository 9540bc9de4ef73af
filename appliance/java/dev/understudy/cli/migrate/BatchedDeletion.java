package dev.understudy.cli.migrate;

import dev.understudy.cli.FatalException;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.net.client.Dialer;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Deletes rows through short transactions, because a server may not have the memory to delete them all in one. */
record BatchedDeletion(Path socket, String database) {
    /** Few, because each row may own thousands of others. */
    private static final int BATCH_ROWS = 50;
    private static final Pattern UUID = Pattern.compile("[0-9a-f-]{36}");

    /**
     * Leaves rows that refer to each other in a cycle, or that own too many others.
     *
     * @throws FatalException if the server does not reply
     */
    void run(List<String> tables) {
        for (boolean hasDeleted = true; hasDeleted; ) {
            hasDeleted = false;
            for (String table : tables) {
                hasDeleted |= deleteFrom(table);
            }
        }
    }

    /** Stops at a row that another one still refers to. Returns whether any row was deleted. */
    private boolean deleteFrom(String table) {
        JsonWriter select = begin("select", table, new JsonWriter().beginArray().value(database)).endArray()
                .name("columns").beginArray().value("_uuid").endArray().endObject();
        List<String> rows = UUID.matcher(transact(select)).results().map(MatchResult::group).toList();
        int deletedRows = 0;
        for (int batchRows = BATCH_ROWS; batchRows > 0 && deletedRows < rows.size(); ) {
            List<String> batch = rows.subList(deletedRows, Math.min(deletedRows + batchRows, rows.size()));
            JsonWriter operations = new JsonWriter().beginArray().value(database);
            batch.forEach(row -> begin("delete", table, operations).beginArray().value("_uuid").value("==").beginArray().value("uuid").value(row)
                    .endArray().endArray().endArray().endObject());
            String reply = transact(operations);
            if (!reply.contains("\"error\"")) {
                deletedRows += batch.size();
            } else {
                // The server also needs memory for the rows that it collects with these.
                batchRows = reply.contains(ErrorTag.RESOURCES_EXHAUSTED.word()) ? batch.size() / 2 : 0;
            }
        }
        return deletedRows > 0;
    }

    /** Leaves the array of conditions open. */
    private static JsonWriter begin(String operation, String table, JsonWriter out) {
        return out.beginObject().name("op").value(operation).name("table").value(table).name("where").beginArray();
    }

    /** Returns the text of the results. */
    private String transact(JsonWriter operations) {
        FutureTask<String> call = new FutureTask<>(() -> {
            try (RpcConnection connection = Dialer.connect(socket)) {
                JsonRpcMessage reply = connection.call("transact", operations.endArray());
                if (!reply.hasResult()) {
                    throw new IOException("the request was refused");
                }
                return new String(JsonText.canonical(reply.result()), StandardCharsets.UTF_8);
            }
        });
        Thread.ofPlatform().daemon().name("deletion").start(call);
        try {
            return call.get(Target.CLIENT_LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            call.cancel(true);
            throw new FatalException(socket + ": cannot delete rows, because the server did not carry out a transaction", e);
        }
    }
}
