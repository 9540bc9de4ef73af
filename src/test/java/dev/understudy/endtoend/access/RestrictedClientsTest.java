package dev.understudy.endtoend.access;

import static dev.understudy.endtoend.access.Deployment.error;
import static dev.understudy.endtoend.access.Deployment.insert;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of a remote with a role, or a read-only one, on an active server whose backup is dead. No option names certificates. */
@Tag("long")
@EmbeddedServers
class RestrictedClientsTest {
    @TempDir
    static Path directory;
    private static Deployment site;
    private static Deployment.Host a;

    @BeforeAll
    static void start() {
        site = new Deployment(directory);
        a = site.first("a", List.of());
        Deployment.Host b = site.backup("b", a.plain, List.of());
        a.await("1 backup in sync");
        b.kill();
        a.await("0 of 1 backups in sync");
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    private static List<Endpoint.Tls> restricted() {
        return List.of(a.role, a.readOnly);
    }

    @Test
    void theyCannotStealAnAdministratorsLock() throws IOException {
        try (JsonRpcClient northd = a.local()) {
            northd.call("lock", Json.of("['ovn_northd']")).expectResult();
            for (Endpoint.Tls remote : restricted()) {
                try (JsonRpcClient thief = JsonRpcClient.connect(remote, "hv1")) {
                    thief.call("steal", Json.of("['ovn_northd']"));
                    assertNull(error(northd, "['S',{'op':'assert','lock':'ovn_northd'}]"));
                }
            }
        }
    }

    @Test
    void aCertificateHasALimitedNumberOfLocks() throws IOException {
        try (JsonRpcClient second = JsonRpcClient.connect(a.role, "hv2")) {
            try (JsonRpcClient first = JsonRpcClient.connect(a.role, "hv2")) {
                assertNotNull(first.call("lock", Json.of("['" + "l".repeat(257) + "']")).error());
                for (int i = 0; i < 64; i++) {
                    first.call("lock", Json.of("['l" + i + "']")).expectResult();
                }
                assertEquals("resources exhausted", second.call("lock", Json.of("['more']")).error().get("error").asText());
            }
            Waiting.until("a closed connection's locks do not count", () -> second.call("lock", Json.of("['more']")).error() == null);
        }
    }

    @Test
    void theyDoNotCountAsBackups() throws IOException {
        for (Endpoint.Tls remote : restricted()) {
            try (JsonRpcClient client = JsonRpcClient.connect(remote, "hv1")) {
                client.call("get_server_id", Json.array()).expectResult();
                client.call("monitor", Json.of("['S','m',{'Flow':[{}]}]")).expectResult();
                assertTrue(a.command("understudy/status", "S").startsWith("database S: degraded"), a::status);
                assertFalse(a.status().contains("ssl:"), a::status);
            }
        }
    }

    @Test
    void theyGetNoDeletedRows() throws IOException {
        try (JsonRpcClient local = a.local()) {
            String before = local.call("monitor_cond_since", Json.of("['S','m',{'Flow':[{}]},'" + Requests.NO_ID + "']")).expectResult().get(1).asText();
            assertNull(error(local, insert("S", "Flow", "deleted")));
            assertNull(error(local, "['S',{'op':'delete','table':'Flow','where':[['name','==','deleted']]}]"));
            for (Endpoint.Tls remote : restricted()) {
                try (JsonRpcClient client = JsonRpcClient.connect(remote, "hv1")) {
                    assertNotNull(client.call("understudy.hello", Requests.hello("r", "replica")).error());
                    assertNotNull(client.call("understudy.verify", Json.of("['S',{'history':['" + before + "',0,0]}]")).error());
                    client.notify("understudy.compare", Json.of("['S',1,{'history':['" + before + "',0,0]}]"));
                    client.notify("understudy.tell_each_transaction", Json.array());
                    JsonNode resumed = client.call("monitor_cond_since", Json.of("['S','m',{'Flow':[{}]},'" + before + "']")).expectResult();
                    client.call("echo", Json.array()).expectResult();
                    assertFalse((resumed + " " + client.takeNotifications()).contains("deleted"));
                }
            }
        }
    }

    @Test
    void aReplicaFollowsRowByRow() {
        Deployment.Host replica = site.replica("r", a.readOnly);
        try (JsonRpcClient local = a.local()) {
            assertNull(error(local, insert("N", "Flow", "replicated")));
        }
        replica.awaitRow("N", "Flow", "replicated");
        replica.await("row by row");
        assertEquals(List.of("replica", "replica"), Json.parse(replica.command("understudy/status", "--json")).get("databases").valueStream()
                .map(database -> database.get("role").asText()).toList());
        replica.misconfigure("\"backup\":true", "\"backup\":false");
        try (JsonRpcClient local = replica.local()) {
            assertEquals("not allowed", error(local, insert("N", "Flow", "promoted")));
        }
        replica.kill();
    }
}
