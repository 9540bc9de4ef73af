package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.Seed;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients that send many requests in one go and then shut down their side of the connection, as {@code nc -N} does: the peer and the server under test answer
 * them with the same replies in the same order.
 */
@Timeout(120)
@EmbeddedServers
class RepliesBesidePeerTest {
    private static final int CONVERSATIONS = 200;
    private static final int REQUESTS_LIMIT = 14;
    private static final String SCHEMA = """
            {"name":"db","version":"1.0.0","tables":{"T":{"isRoot":true,"columns":{"n":{"type":"integer"}}}}}
            """;
    private static final String MONITORED = "{'T':[{'columns':['n']}]}";
    /** Each with the conversation and a small number in the places of C and N. */
    private static final List<String> REQUESTS = List.of(
            "transact ['db',{'op':'insert','table':'T','row':{'n':N}}]",
            "transact ['db',{'op':'insert','table':'T','row':{'n':N}}]",
            "transact ['db',{'op':'insert','table':'T','row':{'n':N}},{'op':'commit','durable':true}]",
            "transact ['db',{'op':'select','table':'T','where':[['n','==',N]]}]",
            "transact ['db',{'op':'assert','lock':'lockC-N'}]",
            "transact ['db',{'op':'wait','table':'T','where':[],'columns':['n'],'until':'==','rows':[{'n':-1}],'timeout':0}]",
            "transact ['db',{'op':'wait','table':'T','where':[],'columns':['n'],'until':'==','rows':[{'n':-1}]}]",
            "transact ['_Server',{'op':'select','table':'Database','where':[['name','==','db']],'columns':['model']}]",
            "transact ['nowhere']",
            "transact ['db',{'op':'nothing'}]",
            "echo ['N']",
            "echo ['N']",
            "list_dbs []",
            "get_schema ['db']",
            "lock ['lockC-N']",
            "steal ['lockC-N']",
            "unlock ['lockC-N']",
            "monitor ['db',N,{'T':{'columns':['n']}}]",
            "monitor_cond ['db',N," + MONITORED + "]",
            "monitor_cond_since ['db',N," + MONITORED + ",'00000000-0000-0000-0000-000000000000']",
            "monitor_cond_change [N,N,{'T':[{'where':[['n','<',N]]}]}]",
            "monitor_cancel [N]",
            "set_db_change_aware [true]",
            "unheard_of []");

    @TempDir
    Path directory;

    private SideBySide servers;

    @BeforeEach
    void start() throws IOException {
        Path schema = directory.resolve("db.ovsschema");
        Files.writeString(schema, SCHEMA);
        servers = SideBySide.start(directory, schema);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    /** Sends all at once, ends the sending, and reads until the server closes the connection. */
    private static List<JsonNode> converse(ServerProcess server, String messages) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(server.remote().substring("unix:".length())))) {
            ByteBuffer bytes = ByteBuffer.wrap(messages.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.shutdownOutput();
            try (MappingIterator<JsonNode> received = Json.MAPPER.readerFor(JsonNode.class).readValues(Channels.newInputStream(channel))) {
                return received.readAll();
            }
        }
    }

    private static String message(String methodAndParams, String id) {
        String[] parts = methodAndParams.split(" ", 2);
        return "{\"method\":\"" + parts[0] + "\",\"params\":" + parts[1].replace('\'', '"') + ",\"id\":" + id + "}\n";
    }

    private static String randomConversation(long seed, int number) {
        Random random = new Random(seed + number);
        StringBuilder messages = new StringBuilder();
        int requests = 2 + random.nextInt(REQUESTS_LIMIT);
        for (int i = 0; i < requests; i++) {
            UnaryOperator<String> filled = text -> text.replace("C", "" + number).replace("N", "" + random.nextInt(3));
            String id = "" + (random.nextInt(8) == 0 ? random.nextInt(requests) : i);
            messages.append(message(filled.apply(REQUESTS.get(random.nextInt(REQUESTS.size()))), id));
            if (random.nextInt(10) == 0) {
                messages.append(message("cancel [" + random.nextInt(i + 1) + "]", "null"));
            }
        }
        return messages.toString();
    }

    /** What was answered to which request, without notifications and without what each server makes up. */
    private static List<String> replies(List<JsonNode> received) {
        List<String> replies = new ArrayList<>();
        for (JsonNode message : received) {
            if (!message.has("method")) {
                replies.add(message.get("id") + " " + errors(message.path("error")) + " " + errors(message.path("result")));
            }
        }
        return replies;
    }

    private static String errors(JsonNode part) {
        return part.isTextual() ? part.asText() : String.join(",", part.findValuesAsText("error"));
    }

    /** A client that has a monitor learns what it changed before the reply that says so. */
    private static void assertChangesAreToldFirst(List<JsonNode> received, String conversation) {
        StringBuilder before = new StringBuilder();
        for (JsonNode message : received) {
            for (JsonNode result : message.path("result")) {
                String uuid = result.path("uuid").path(1).asText();
                assertTrue(uuid.isEmpty() || before.indexOf(uuid) >= 0, () -> conversation + received);
            }
            before.append(message);
        }
    }

    @Test
    void repliesComeInTheOrderOfThePeer() throws IOException {
        long seed = Seed.of(RepliesBesidePeerTest.class);
        String replay = Seed.replay(RepliesBesidePeerTest.class, seed);
        for (int i = 0; i < CONVERSATIONS; i++) {
            String conversation = randomConversation(seed, i);
            assertEquals(String.join("\n", replies(converse(servers.oracle(), conversation))),
                    String.join("\n", replies(converse(servers.tested(), conversation))), () -> replay + "\n" + conversation);
        }
    }

    @Test
    void theOwnMonitorsAreToldFirst() throws IOException {
        String monitor = message("monitor_cond ['db',1," + MONITORED + "]", "0");
        String write = message("transact ['db',{'op':'insert','table':'T','row':{'n':1}}]", "1").replace("\"id\":1", "\"id\":\"w\"");
        String durable = message("transact ['db',{'op':'insert','table':'T','row':{'n':1}},{'op':'commit','durable':true}]", "2");
        String conversation = monitor + write + durable + write + message("echo []", "3") + write;
        for (ServerProcess server : List.of(servers.oracle(), servers.tested())) {
            List<JsonNode> received = converse(server, conversation);
            assertEquals(6, replies(received).size(), received.toString());
            assertChangesAreToldFirst(received, conversation);
        }
    }
}
