package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A message that is late, or reaches the wrong server, changes nothing. */
@Tag("long")
class StaleMessagesTest extends Scenario {

    private void releaseAll() throws IOException {
        while (cluster.network.heldCount() > 0) {
            await("it is answered", cluster.network.release(0)::isDone);
        }
    }

    @Test
    void aLateSnapshotLeavesTheMembersAlone() throws IOException {
        begin(2);
        cluster.network.inject(SimulatedNetwork.Fault.DUPLICATE, "x-c SNAPSHOT", Integer.MAX_VALUE);
        cluster.grow(4);
        assertTrue(cluster.network.heldCount() > 0);
        lead(b, X);
        kick(b, a);
        cluster.settle();
        releaseAll();
        cluster.settle();
    }

    @Test
    void anAnswerToAnEarlierRunReachesNoNewClient() throws IOException {
        begin(3);
        CompletableFuture<Void> forwarded = answered("^b.*\"transactions.*=> y");
        clients.write(b, Clients.waitFor("first", true), "{'op':'abort'}");
        await("the leader has it", forwarded::isDone);
        b.kill(1);
        cluster.network.inject(SimulatedNetwork.Fault.DROP, "\"answers", Integer.MAX_VALUE);
        clients.openGate(a, "first").join();
        b.start();
        cluster.settle();
        forwarded = answered("^b.*\"transactions.*=> y");
        CompletableFuture<Clients.Outcome> next = clients.write(b, Clients.waitFor("second", true));
        await("the leader has it", forwarded::isDone);
        CompletableFuture<Void> old = answered("\"answers.*=> y");
        cluster.network.heal();
        await("the old answer has come", old::isDone);
        clients.openGate(a, "second");
        assertEquals(Clients.Outcome.ACKNOWLEDGED, next.join());
    }

    @Test
    void aRequestOfAnEarlierRunOrTermIsDropped() throws IOException {
        begin(3);
        cluster.network.inject(SimulatedNetwork.Fault.HOLD, "\"remove", 2);
        String address = c.address(X);
        for (boolean restarts : new boolean[] {true, false}) {
            assertThrows(AdministrationException.class, () -> b.server().clustering().remove(X, address));
            if (restarts) {
                b.kill(1);
                b.start();
            } else {
                lead(c, X);
                lead(a, X);
            }
            cluster.settle();
            CompletableFuture<Void> dropped = answered("\"remove.*=> (ticket)?$");
            releaseAll();
            assertTrue(dropped.isDone());
        }
    }

    @Test
    void aWriteThatADeposedLeaderTakesBackIsAppliedOnce() throws IOException {
        begin(3);
        cluster.network.isolate("a");
        CompletableFuture<Clients.Outcome> write = clients.write(a);
        await("another member leads", () -> cluster.leader(X) == b || cluster.leader(X) == c);
        write(b);
        cluster.network.heal();
        assertEquals(Clients.Outcome.ACKNOWLEDGED, write.join());
        cluster.settle();
    }

    @Test
    void aReadBehindTheLastWriteOfAnIsolatedLeaderIsAnswered() throws IOException {
        begin(2);
        try (JsonRpcClient writer = a.connect(); JsonRpcClient reader = a.connect()) {
            cluster.network.isolate("a");
            long last = a.state(X).member().last();
            writer.request("transact", Json.of("['x',{'op':'insert','table':'t','row':{'k':'held'}}]"));
            await("the write is in the leader's log", () -> a.state(X).member().last() > last);
            JsonNode read = reader.request("transact", Json.of("['x',{'op':'select','table':'t','where':[['k','==','held']]}]"));
            reader.request("transact", Json.of("['x',{'op':'insert','table':'t','row':{'k':'later'}}]"));
            assertEquals(Json.of("[{'rows':[]}]"), reader.reply(read).result());
        }
    }

    @Test
    void aRepeatedConversionDoesNotUndoTheNext() throws IOException {
        begin(2);
        cluster.network.inject(SimulatedNetwork.Fault.DUPLICATE, "\"convert", 1);
        assertEquals(Clients.Outcome.ACKNOWLEDGED, clients.convert(b, 1).join());
        assertEquals(Clients.Outcome.ACKNOWLEDGED, clients.convert(a, 2).join());
        releaseAll();
        assertNull(clients.fault(a));
    }

    @Test
    void aConversionCancelsAForwardedWait() throws IOException {
        begin(2);
        CompletableFuture<Void> forwarded = answered("^b.*\"transactions.*=> y");
        CompletableFuture<Clients.Outcome> blocked = clients.write(b, Clients.waitFor("never", true));
        await("the leader has it", forwarded::isDone);
        clients.convert(a, 1);
        await("the client is answered", blocked::isDone);
    }

    @Test
    void aConnectionToTheWrongMemberIsGivenUp() throws IOException {
        begin(3);
        cluster.network.misroute(c.address(X), b.address(X));
        c.kill(1);
        await("the leader reaches b for c", () -> String.valueOf(a.state(X).obstacle()).contains("reached the wrong server"));
        cluster.network.heal();
        c.start();
        cluster.settle();
    }

    @Test
    void anAssertFollowsTheLockInEachDatabaseWhoeverLeadsIt() throws IOException {
        create(X, "y");
        cluster.grow(3);
        for (Node leader : List.of(a, c)) {
            lead(leader, "y");
            for (String database : cluster.databases) {
                for (Node thief : List.of(a, b)) {
                    await("a trial is conclusive", () -> cluster.clients(database).assertLock(b, thief).join() == Clients.Outcome.REFUSED);
                }
            }
        }
    }

    /** {@link Clients} reads each acknowledged write back at once. */
    @Test
    void aFollowerThatTakesOverShowsTheWriteThatItHadForwarded() throws IOException {
        begin(3);
        cluster.network.inject(SimulatedNetwork.Fault.DROP, "^a>x-c APPEND.*entries", Integer.MAX_VALUE);
        answered("^a>x-b APPEND.*entries").thenRun(() -> a.withDisk(SimulatedDisk::crash));
        write(b);
        assertEquals(b, cluster.leader(X));
        cluster.settle();
    }
}
