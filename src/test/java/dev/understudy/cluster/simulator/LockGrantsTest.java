package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.cluster.simulator.SimulatedNetwork.Fault;
import dev.understudy.relay.replication.Follower;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.LockClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client hears of a grant only when the turn of the former holder is over. */
@Tag("long")
@Timeout(180)
class LockGrantsTest extends Scenario {
    @Test
    void aStealEndsTheTurnOfTheHolderInEachDatabaseWhoeverLeadsIt() throws IOException {
        create(X, "y");
        cluster.grow(3);
        lead(c, "y");
        for (String database : cluster.databases) {
            for (Node from : List.of(a, b, c)) {
                for (Node to : List.of(a, b, c)) {
                    String lock = database + from + to;
                    try (LockClient holder = new LockClient(from.connect(), lock); LockClient thief = new LockClient(to.connect(), lock)) {
                        holder.acquire("lock");
                        holder.write(database, lock);
                        thief.takeOver(holder, database);
                        thief.write(database, "next");
                    }
                }
            }
        }
    }

    @Test
    void theMonitorOfANewHolderShowsTheLastWriteBeforeTheGrant() throws IOException {
        begin(3);
        try (LockClient holder = new LockClient(a.connect(), "L"); LockClient next = new LockClient(b.connect(), "L")) {
            next.rpc().call("monitor", Json.of("['x',null,{'t':{}}]")).expectResult();
            holder.acquire("lock");
            assertFalse(next.request("lock"));
            cluster.network.inject(Fault.DROP, "^a>x-b APPEND.*entries", Integer.MAX_VALUE);
            holder.write(X, "last");
            CompletableFuture<Void> decided = answered("^b>x-a .*\"position");
            holder.unlock();
            await("b has the leader's decision", decided::isDone);
            cluster.network.heal();
            assertEquals(List.of("last"), next.rpc().notification(Clients.NOTICE_LIMIT).findValuesAsText("k"));
            next.await("locked");
        }
    }

    /** Otherwise the holder would keep the lock under the next leader, unaware of the thief's writes. */
    @Test
    void aStealWaitsUntilASilentMemberHasGivenUpItsHolder() throws IOException {
        begin(3);
        try (LockClient holder = new LockClient(c.connect(), "L"); LockClient thief = new LockClient(b.connect(), "L")) {
            holder.acquire("lock");
            cluster.network.inject(Fault.DROP, "^c>x-. .*\"locks", Integer.MAX_VALUE);
            thief.acquire("steal");
            assertEquals("not owner", holder.rpc().transact("['x',{'op':'assert','lock':'L'}]").at("/0/error").asText());
            holder.await("stolen");
        }
    }

    @Test
    void aStealThatWaitsHoldsUpNoOtherRequestOfARelay() throws IOException {
        begin(3);
        try (LockClient holder = new LockClient(c.connect(), "L"); JsonRpcClient relay = a.connect()) {
            holder.acquire("lock");
            cluster.network.inject(Fault.DROP, "^c>x-. .*\"locks", Integer.MAX_VALUE);
            relay.notify(Follower.EACH_TRANSACTION, Json.array());
            relay.sendText("""
                    {"id":"steal","method":"steal","params":["L"]}{"id":"next","method":"transact","params":["x",{"op":"assert","lock":"L"}]}""");
            assertEquals("not owner", relay.reply(Json.NODES.textNode("next")).expectResult().at("/0/error").asText());
        }
    }

    @Test
    void anIsolatedLeaderGrantsNothing() throws IOException {
        begin(3);
        try (LockClient client = new LockClient(a.connect(), "L")) {
            cluster.network.isolate("a");
            assertFalse(client.request("lock"));
            cluster.network.heal();
            client.await("locked");
        }
    }

    @Test
    void stealsThatOvertakeEachOtherAreAllGranted() throws IOException {
        create(X, "y");
        cluster.grow(3);
        lead(c, "y");
        for (int round = 0; round < 10; round++) {
            String lock = "L" + round;
            try (LockClient onA = new LockClient(a.connect(), lock); LockClient onB = new LockClient(b.connect(), lock);
                    LockClient onC = new LockClient(c.connect(), lock)) {
                List<LockClient> thieves = List.of(onA, onB, onC);
                thieves.stream().map(thief -> CompletableFuture.runAsync(() -> thief.acquire("steal"), cluster.threads)).toList()
                        .forEach(CompletableFuture::join);
                await("one thief holds the lock", () -> thieves.stream().filter(thief -> thief.hasSucceeded(thief.send("y", lock))).count() == 1);
            }
        }
    }

    @Test
    void membersWithDifferentDatabasesAgreeOnTheHolder() throws IOException {
        cluster = new SimulatedCluster(new ArrayList<>(List.of("w", X)), 4_000);
        a = cluster.nodes.get(0);
        b = cluster.nodes.get(1);
        c = cluster.nodes.get(2);
        // Only the founder keeps this database.
        cluster.databases.remove("w");
        cluster.grow(3);
        for (Node leader : List.of(a, c)) {
            lead(leader, X);
            String lock = "L" + leader;
            try (LockClient withOne = new LockClient(b.connect(), lock); LockClient withBoth = new LockClient(a.connect(), lock)) {
                withOne.acquire("lock");
                withOne.write(X, lock);
                assertFalse(withBoth.request("lock"));
                withOne.unlock();
                withBoth.await("locked");
                withBoth.write("w", lock);
                withOne.takeOver(withBoth, X);
            }
        }
    }

    @Test
    void aPipelinedReadOrUnlockOnAFollowerDoesNotOvertakeAWrite() throws IOException {
        begin(3);
        try (LockClient client = new LockClient(b.connect(), "L")) {
            client.acquire("lock");
            cluster.network.inject(Fault.DELAY, "^b>x-a .*\"transactions", Integer.MAX_VALUE);
            JsonNode first = client.send(X, "first");
            assertEquals(client.sees(X, "first"), client.hasSucceeded(first));
            JsonNode last = client.send(X, "last");
            client.unlock();
            assertTrue(client.hasSucceeded(last) || !client.rpc().takeNotifications().isEmpty(), "the write fails only if the lock was stolen");
        }
    }
}
