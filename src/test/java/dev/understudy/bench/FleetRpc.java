package dev.understudy.bench;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A blocking connection to one database, for the requests of the fleet benchmark that are not measured. Single quotes stand for double ones. */
final class FleetRpc implements AutoCloseable {
    private final SocketChannel channel;
    private final String database;
    private JsonParser replies;

    FleetRpc(Path socket, String database) throws IOException {
        this.channel = Connection.open(socket).channel();
        this.database = database;
    }

    /** Returns the result; an error is thrown. */
    JsonNode call(String method, String params) throws IOException {
        send("{'id':0,'method':'" + method + "','params':" + params + "}");
        return receive(method);
    }

    private void send(String requests) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(requests.replace('\'', '"'));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private JsonNode receive(String method) throws IOException {
        if (replies == null) {
            replies = Json.MAPPER.createParser(Channels.newInputStream(channel));
        }
        JsonNode reply;
        do {
            reply = replies.readValueAsTree();
        } while (reply != null && reply.has("method"));
        if (reply == null || reply.hasNonNull("error")) {
            throw new IOException(method + ": " + reply);
        }
        return reply.get("result");
    }

    /** Sends several transactions before it reads their results. */
    void transactAll(List<String> transactions) throws IOException {
        send(IntStream.range(0, transactions.size())
                .mapToObj(i -> "{'id':" + i + ",'method':'transact','params':['" + database + "'," + transactions.get(i) + "]}").collect(Collectors.joining()));
        for (int i = 0; i < transactions.size(); i++) {
            checked(receive("transact"));
        }
    }

    JsonNode transact(String operations) throws IOException {
        return checked(call("transact", "['" + database + "'," + operations + "]"));
    }

    private static JsonNode checked(JsonNode results) throws IOException {
        for (JsonNode result : results) {
            if (result.has("error")) {
                throw new IOException("transact: " + result);
            }
        }
        return results;
    }

    JsonNode select(String table, String where, String columns) throws IOException {
        return transact("{'op':'select','table':'%s','where':%s,'columns':[%s]}".formatted(table, where, columns)).get(0).get("rows");
    }

    /** The rows of Datapath_Binding, by name. */
    Map<String, JsonNode> datapaths() throws IOException {
        Map<String, JsonNode> datapaths = new HashMap<>();
        for (JsonNode row : select("Datapath_Binding", "[]", "'_uuid','tunnel_key','external_ids'")) {
            for (JsonNode pair : row.get("external_ids").get(1)) {
                if (pair.get(0).asText().equals("name")) {
                    datapaths.put(pair.get(1).asText(), row);
                }
            }
        }
        return datapaths;
    }

    /** The id of the last transaction; all zeros from a server that tells none. */
    String lastId() throws IOException {
        String id = call("monitor_cond_since", "['" + database + "','id',{},'" + new UUID(0, 0) + "']").get(1).asText();
        call("monitor_cancel", "['id']");
        return id;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
