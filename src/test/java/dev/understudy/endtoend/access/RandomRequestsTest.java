package dev.understudy.endtoend.access;

import static dev.understudy.endtoend.access.Deployment.error;
import static dev.understudy.endtoend.access.Deployment.insert;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.serve.access.Right;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every method as every principal, with valid and mutated parameters and in a random order. The server is active and its backup is dead, so no timer
 * changes its state, and any request that passed for a backup would show.
 */
@EmbeddedServers
class RandomRequestsTest {
    private static final int ROUNDS = 1;

    private final long seed = Seed.of(RandomRequestsTest.class);
    private final Random random = new Random(seed);
    private final String replay = Seed.replay(RandomRequestsTest.class, seed);

    @TempDir
    Path directory;
    private Deployment.Host a;
    private Requests requests;

    @Test
    void restrictedClientsChangeNothingAndNobodyBreaksTheServer() throws IOException {
        try (Deployment site = new Deployment(directory)) {
            startWithDeadBackup(site);
            assertEquals(List.of(), Arrays.stream(Right.values()).flatMap(right -> right.requests().stream())
                    .filter(request -> !request.startsWith("/") && !requests.methods().contains(request)).toList(), "methods without parameters here");
            try (JsonRpcClient northd = a.local(); JsonRpcClient hv2 = JsonRpcClient.connect(a.role, "hv2")) {
                List<JsonRpcClient> holders = List.of(northd, hv2);
                holders.forEach(holder -> holder.call("lock", Json.of("['l']")).expectResult());
                String before = state();
                long size = Files.size(a.files.resolve("S.db"));
                for (Endpoint.Tls remote : List.of(a.plain, a.readOnly, a.role)) {
                    assertEquals(size, Files.size(a.files.resolve("S.db")), replay);
                    sendAll(remote, "hv1", holders, () -> assertEquals(before, state(), replay));
                    holders.forEach(holder -> assertNull(error(holder, "['S',{'op':'assert','lock':'l'}]"), replay));
                    holders.forEach(holder -> assertEquals(List.of(), holder.takeNotifications(), replay));
                }
            }
            sendAll(a.role, "control", List.of(), () -> assertTrue(a.command("understudy/status", "S").contains("read and write"), replay));
            // A server may depose this one, which must still serve reads.
            sendAll(a.role, "b", List.of(), this::state);
            assertFalse(a.log().contains("report this bug"), () -> replay + "\n" + a.log());
        }
    }

    private void startWithDeadBackup(Deployment site) throws IOException {
        a = site.first("a", Deployment.BY_CERTIFICATE);
        Deployment.Host b = site.backup("b", a.role, Deployment.BY_CERTIFICATE);
        a.await("1 backup in sync");
        b.kill();
        a.await("0 of 1 backups in sync");
        try (JsonRpcClient local = a.local()) {
            assertNull(error(local, insert("S", "Flow", "a flow")));
            assertNull(error(local, insert("S", "Chassis", "hv2")));
        }
        try (JsonRpcClient guest = JsonRpcClient.connect(a.role, "control")) {
            requests = new Requests(guest.call("understudy.hello", Requests.hello("r", "replica")).expectResult().at("/databases/S/position").toString());
        }
    }

    /**
     * Runs the check after each round, while the client is still connected, and once after it has gone.
     *
     * @param others clients that must answer the server's probes meanwhile
     */
    private void sendAll(Endpoint.Tls remote, String certificate, List<JsonRpcClient> others, Runnable check) throws IOException {
        JsonRpcClient client = null;
        for (int round = 0; round < ROUNDS; round++) {
            for (Map.Entry<String, JsonNode> request : requests.shuffled(random)) {
                if (client == null) {
                    client = JsonRpcClient.connect(remote, certificate);
                    if (random.nextBoolean()) {
                        client.request("understudy.hello", Requests.hello(certificate.equals("b") ? "b" : "r", "replica"));
                    }
                }
                if (!send(client, request.getKey(), request.getValue())) {
                    client.close();
                    client = null;
                }
                others.forEach(other -> other.call("echo", Json.array()));
            }
            check.run();
        }
        if (client != null) {
            client.close();
        }
        check.run();
    }

    /** Sends a message as a request and as a notification. Returns whether the server has read both and kept the connection. */
    private static boolean send(JsonRpcClient client, String method, JsonNode parameters) {
        try {
            client.request(method, parameters);
            client.notify(method, parameters);
            return client.replyUnlessClosed(client.request("echo", Json.array())) != null;
        } catch (UncheckedIOException closed) {
            return false;
        }
    }

    /** Health, roles, other servers, files, and all rows but the chassis of hv1. */
    private String state() {
        StringBuilder state = new StringBuilder();
        JsonNode status = Json.parse(a.command("understudy/status", "--json"));
        Stream.of("health", "role", "epoch", "name", "code").forEach(member -> state.append(status.findValues(member)));
        try (JsonRpcClient local = a.local(); Stream<Path> files = Files.list(a.files)) {
            state.append(files.map(Path::toString).filter(name -> !name.endsWith(".tmp")).sorted().toList()).append(Files.size(a.files.resolve("N.db")));
            state.append(local.call("get_schema", Json.of("['S']")).expectResult().get("version"));
            for (String table : List.of("Flow", "RBAC_Role", "RBAC_Permission", "Chassis")) {
                state.append(local.transact("['S',{'op':'select','table':'%s','where':[%s]}]"
                        .formatted(table, table.equals("Chassis") ? "['name','!=','hv1']" : "")));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return state.toString();
    }
}
