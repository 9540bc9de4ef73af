package dev.understudy.endtoend.access;

import static dev.understudy.endtoend.access.Deployment.BY_CERTIFICATE;
import static dev.understudy.endtoend.access.Deployment.LIMIT;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With --ssl-admin-certificates, a hypervisor has the same rights on every kind of server, and servers and administrators can use its port. */
@Tag("long")
@EmbeddedServers
class CertificateRightsTest {
    private static final String DENIED = "permission error";
    private static final String ASSERT = "['S',{'op':'assert','lock':'l'},{'op':'insert','table':'Chassis','row':{'name':'%s'}}]";

    @TempDir
    Path directory;

    @Test
    void rightsHoldOnTheActiveServerAForwardingBackupAndARelay() throws IOException {
        List<String> options = Stream.concat(BY_CERTIFICATE.stream(), Stream.of("--forward-writes")).toList();
        try (Deployment site = new Deployment(directory)) {
            Deployment.Host a = site.first("a", options);
            Deployment.Host b = site.backup("b", a.role, options);
            Deployment.Host relay = site.relay(a.role, BY_CERTIFICATE);
            a.await("1 backup in sync");
            assertRights(a, "on a");
            assertRights(b, "through b");
            assertRights(relay, "through the relay");
            assertLocksAreSeparate(a, b);
            site.certificates().sign("c");
            assertOnlyServersManage(a, b);
        }
    }

    @Test
    void rightsHoldOnAFollower() throws IOException {
        try (Deployment site = new Deployment(directory)) {
            Deployment.Host follower = site.follower(BY_CERTIFICATE);
            assertRights(follower, "through the follower");
            assertLocksAreSeparate(follower, follower);
        }
    }

    /** The relay lacks the option, and would let the write pass. So would a relay whose copy lacks the rows that a transaction matches. */
    @Test
    void theSourceAppliesTheRoleOfARelaysClient() throws IOException {
        try (Deployment site = new Deployment(directory)) {
            Deployment.Host relay = site.relay(site.first("a", BY_CERTIFICATE).role, List.of());
            // The relay closes its connections whenever it gets a database.
            List.of("S", "N").forEach(database -> awaitWrite(relay.socket, "control", insert(database, "Flow", "first")));
            try (JsonRpcClient hypervisor = JsonRpcClient.connect(relay.role, "hv1"); JsonRpcClient local = relay.local()) {
                assertEquals(DENIED, error(hypervisor, insert("N", "Flow", "forbidden")));
                assertNull(error(local, insert("N", "Flow", "the role does not stick to the connection")));
            }
        }
    }

    @Test
    void aRelayFollowsOnlyAListedServer() {
        try (Deployment site = new Deployment(directory)) {
            Deployment.Host relay = site.relay(site.first("hv3", List.of()).plain, BY_CERTIFICATE);
            Waiting.until(LIMIT, () -> relay.log().contains("cannot be followed: it has a certificate for hv3"), relay::log);
            try (JsonRpcClient local = relay.local()) {
                assertEquals("database not available", error(local, "['S']"));
            }
        }
    }

    @Test
    void aRemoteWithAMisspelledRoleAdmitsOnlyNamedCertificates() throws IOException {
        try (Deployment site = new Deployment(directory)) {
            Deployment.Host a = site.first("a", BY_CERTIFICATE);
            a.misconfigure("\"role\"", "\"rolle\"");
            a.kill();
            a.start();
            try (JsonRpcClient administrator = JsonRpcClient.connect(a.role, "control"); JsonRpcClient hypervisor = JsonRpcClient.connect(a.role, "hv1")) {
                assertNull(error(administrator, insert("S", "Flow", "a correction")));
                assertEquals(DENIED, error(hypervisor, "['S']"));
            }
            a.await("REMOTE_UNAVAILABLE");
        }
    }

    private static void assertRights(Deployment.Host host, String mark) throws IOException {
        for (String database : List.of("S", "N")) {
            for (Endpoint.Tls remote : List.of(host.role, host.readOnly, host.plain)) {
                awaitWrite(remote, "control", insert(database, "Flow", mark));
            }
        }
        awaitWrite(host.role, "hv1", insert("S", "Chassis", "hv1"));
        try (JsonRpcClient hypervisor = JsonRpcClient.connect(host.role, "hv1")) {
            assertEquals(DENIED, error(hypervisor, insert("S", "Chassis", "hv2")), mark);
            assertEquals(DENIED, error(hypervisor, insert("S", "Flow", "forbidden")), mark);
            assertEquals(DENIED, hypervisor.call("convert", Json.of("['S'," + Deployment.SOUTH + "]")).error().get("error").asText(), mark);
            // A backup refuses it as any write that it does not forward.
            assertNotNull(error(hypervisor, insert("N", "Flow", "forbidden")), mark);
        }
        try (JsonRpcClient hypervisor = JsonRpcClient.connect(host.readOnly, "hv1")) {
            assertEquals("not allowed", error(hypervisor, insert("S", "Chassis", "hv1")), mark);
        }
        try (JsonRpcClient hypervisor = JsonRpcClient.connect(host.plain, "hv1")) {
            assertTrue(hypervisor.call("list_dbs", Json.array()).error().get("details").asText().contains("--ssl-admin-certificates"), mark);
            assertTrue(hypervisor.closedWithin(LIMIT), mark);
        }
        try (JsonRpcClient local = host.local()) {
            assertFalse(local.transact("['N',{'op':'select','table':'Flow','where':[]}]").toString().contains("forbidden"), mark);
        }
    }

    /** A server that has just started may not forward writes yet. */
    private static void awaitWrite(Endpoint remote, String certificate, String transaction) {
        Waiting.until(LIMIT, () -> {
            try (JsonRpcClient client = remote instanceof Endpoint.Tls tls ? JsonRpcClient.connect(tls, certificate) : JsonRpcClient.connect(remote)) {
                JsonRpcClient.Reply reply = client.replyUnlessClosed(client.request("transact", Json.of(transaction)));
                return reply != null && reply.error() == null && reply.result().findValue("error") == null;
            }
        }, () -> certificate + " on " + remote.active() + ": " + transaction);
    }

    /** Every order needs a ticket, so a peer that cannot get one can give none. */
    private static void assertOnlyServersManage(Deployment.Host active, Deployment.Host backup) throws IOException {
        Waiting.until(LIMIT, () -> backup.command("understudy/site", "S").matches("(?s).*\\nS +a +active +(ok|degraded) .*"), backup::status);
        JsonNode call = Json.array().add("S").add(1).add(Json.of("{'manage':{'kind':'OPEN','database':'S','to':'a'}}").toString());
        try (JsonRpcClient hypervisor = JsonRpcClient.connect(active.role, "hv1")) {
            assertNotNull(hypervisor.call("understudy.hello", Requests.hello("b", "backup")).error());
            hypervisor.notify("understudy.call", call);
            assertNotNull(hypervisor.call("understudy.call", call).error());
            assertEquals(List.of(), hypervisor.takeNotifications());
        }
        assertEquals("", answer(active, "control", call));
        String answer = answer(active, "c", call);
        assertTrue(Json.parse(answer).hasNonNull("ticket"), answer);
    }

    /** The answer that a peer with a certificate gets; empty if it is refused. */
    private static String answer(Deployment.Host host, String certificate, JsonNode call) throws IOException {
        try (JsonRpcClient peer = JsonRpcClient.connect(host.role, certificate)) {
            peer.call("understudy.hello", Requests.hello("c", "replica")).expectResult();
            peer.notify("understudy.call", call);
            return Stream.generate(() -> peer.notification(LIMIT)).filter(message -> message.get("method").asText().equals("understudy.return"))
                    .findFirst().orElseThrow().at("/params/2").asText();
        }
    }

    private static void assertLocksAreSeparate(Deployment.Host holders, Deployment.Host thiefs) throws IOException {
        try (JsonRpcClient northd = JsonRpcClient.connect(holders.role, "control"); JsonRpcClient hv1 = JsonRpcClient.connect(holders.role, "hv1");
                JsonRpcClient hv2 = JsonRpcClient.connect(thiefs.role, "hv2"); JsonRpcClient twin = JsonRpcClient.connect(thiefs.role, "hv1")) {
            northd.call("lock", Json.of("['l']")).expectResult();
            hv1.call("lock", Json.of("['l']")).expectResult();
            hv2.call("steal", Json.of("['l']")).expectResult();
            Waiting.until("hv2 holds its own lock", () -> error(hv2, ASSERT.formatted("hv2")) == null);
            Waiting.until("so does hv1", () -> error(hv1, ASSERT.formatted("hv1")) == null);
            Waiting.until("and the administrator", () -> error(northd, ASSERT.formatted("any")) == null);
            twin.call("steal", Json.of("['l']")).expectResult();
            Waiting.until("one certificate has one name space", () -> "not owner".equals(error(hv1, ASSERT.formatted("hv1"))));
        }
    }
}
