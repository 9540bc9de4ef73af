package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.base.memory.Reservation;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.timeline.Request;
import dev.understudy.server.control.AuditCommands;
import dev.understudy.server.control.CommandTable;
import dev.understudy.server.control.ControlServer;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator's change is planned on the leader's state, and ends with its command. */
@Tag("long")
class OperatorCommandsTest extends Scenario {

    private final AtomicBoolean hasLeft = new AtomicBoolean();
    private String good;

    @BeforeEach
    void makeMistake() throws IOException {
        create(X);
        cluster.nodes.forEach(Node::keepArchive);
        cluster.grow(3);
        transact(a, insert("good"));
        await("it is archived", () -> ids().size() == 1);
        good = ids().getFirst();
        transact(a, rename("mistake"));
        cluster.settle();
    }

    private List<String> ids() {
        return Json.parse(answer(a, () -> false, Request.Kind.LOG, "--json", "--table=setting")).findValuesAsText("id");
    }

    private static String insert(String name) {
        return "{'op':'insert','table':'setting','row':{'name':'" + name + "'}}";
    }

    private static String rename(String name) {
        return "{'op':'update','table':'setting','where':[],'row':{'name':'" + name + "'}}";
    }

    private static JsonNode transact(Node node, String operations) throws IOException {
        try (JsonRpcClient client = node.connect()) {
            JsonNode results = client.transact("['x'," + operations + "]");
            assertNull(results.findValue("error"), results::toString);
            return results;
        }
    }

    /** Reads in a write, so that the leader answers after all that it has taken before. */
    private static List<String> names(Node node) throws IOException {
        return transact(node, "{'op':'select','table':'setting','where':[]},{'op':'insert','table':'section','row':{}}").findValuesAsText("name").stream()
                .sorted().toList();
    }

    /** The answer or the refusal. */
    private static String answer(Node node, BooleanSupplier isAbandoned, Request.Kind kind, String... arguments) {
        try {
            return node.server().audits().choose(X).answer(new Request(kind, List.of(arguments)), isAbandoned, Reservation.unlimited());
        } catch (ArchiveException | AdministrationException e) {
            return e.getMessage();
        }
    }

    private CompletableFuture<String> restore(Node node, BooleanSupplier isAbandoned) {
        return CompletableFuture.supplyAsync(() -> answer(node, isAbandoned, Request.Kind.RESTORE, "--to=" + good, "--yes"), cluster.threads);
    }

    /** Returns once the command has been waiting for a while. */
    private CompletableFuture<String> restoreInVain(Node node) throws IOException {
        AtomicInteger polls = new AtomicInteger();
        CompletableFuture<String> command = restore(node, () -> {
            polls.incrementAndGet();
            return hasLeft.get();
        });
        await("the command waits", () -> polls.get() > 10 || command.isDone());
        return command;
    }

    private static void assertHas(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void anAbandonedRestoreLeavesLaterWorkAlone() throws IOException {
        cluster.network.isolate("c");
        CompletableFuture<String> command = restoreInVain(c);
        hasLeft.set(true);
        assertHas(command.join(), "nothing was changed");
        assertHas(restore(a, () -> false).join(), "is committed");
        transact(a, rename("new work"));
        cluster.network.heal();
        cluster.settle();
        assertEquals(List.of("new work"), names(c));
    }

    @Test
    void aRestoreEndsWithItsControlConnection() throws IOException {
        CommandTable commands = new CommandTable();
        AuditCommands.register(commands, a.server()::audits);
        CompletableFuture<Void> received = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        commands.wrap("understudy/restore", handler -> (options, arguments) -> {
            received.complete(null);
            closed.join();
            try {
                return handler.run(options, arguments);
            } finally {
                ended.complete(null);
            }
        });
        Path socket = cluster.directory.resolve("control");
        try (ControlServer _ = ControlServer.listen(socket, commands)) {
            try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                client.write(StandardCharsets.UTF_8.encode(
                        Json.of("{'id':0,'method':'understudy/restore','params':['--to=" + good + "','--yes']}").toString()));
                await("the command has arrived", received::isDone);
            }
            closed.complete(null);
            await("the command has ended", ended::isDone);
        }
        assertEquals(List.of("mistake"), names(a));
    }

    @Test
    void aCutOffMemberTakesBackWhatItHasMissed() throws IOException {
        cluster.network.isolate("c");
        transact(a, insert("second mistake"));
        CompletableFuture<String> command = restoreInVain(c);
        cluster.network.heal();
        // On a busy machine the command may give up before the member is back.
        assertEquals(command.join().startsWith("nothing was changed") ? List.of("mistake", "second mistake") : List.of("good"), names(a));
    }

    @Test
    void aBackupFromACutOffMemberIsNotCalledCurrent() {
        cluster.network.isolate("c");
        AtomicInteger polls = new AtomicInteger();
        assertHas(c.server().audits().choose(X).catchUpAndFlush(() -> polls.incrementAndGet() > 10), "lack");
    }

    @Test
    void aLeaderWithoutAMajorityTakesNoRestore() throws IOException {
        cluster.network.isolate("a");
        CompletableFuture<String> command = restoreInVain(a);
        hasLeft.set(true);
        assertHas(command.join(), "nothing was changed");
        cluster.network.heal();
        cluster.settle();
        assertEquals(List.of("mistake"), names(a));
    }

    @Test
    void aDelayedTransactionExpires() throws IOException {
        cluster.network.inject(SimulatedNetwork.Fault.HOLD, "^c.*(\"transactions|\"cancel)", Integer.MAX_VALUE);
        CompletableFuture<Void> released = answered("\"position\":1}");
        CompletableFuture<String> command = restore(c, hasLeft::get);
        await("the transaction is on its way", () -> cluster.network.heldCount() > 0);
        hasLeft.set(true);
        assertHas(command.join(), "it is not known");
        await("the reservation has ended", released::isDone);
        // This write waits for what is left of it.
        transact(a, insert("other"));
        await("the leader has it", cluster.network.release(0)::isDone);
        cluster.network.heal();
        assertEquals(List.of("mistake", "other"), names(c));
    }

    @Test
    void aBusyClientDoesNotStopARestore() throws IOException {
        AtomicInteger written = new AtomicInteger();
        AtomicBoolean isDone = new AtomicBoolean();
        JsonRpcClient client = a.connect();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            while (!isDone.get()) {
                client.transact("['x',{'op':'mutate','table':'setting','where':[],'mutations':[['n','+=',1]]}]");
                written.incrementAndGet();
            }
        }, cluster.threads);
        await("the client writes", () -> written.get() > 0);
        String answer = restore(c, () -> false).join();
        isDone.set(true);
        writer.join();
        assertTrue(answer.matches("(?s).*is committed as \\w+\n"), answer);
        assertEquals(List.of("good"), names(a));
    }

    @ParameterizedTest
    @ValueSource(strings = {"transact", "convert"})
    void aDeposedLeaderDropsTheRequestOfAClientThatHasLeft(String method) throws IOException {
        try (JsonRpcClient client = a.connect()) {
            long last = a.state(X).member().last();
            cluster.network.isolate("a");
            client.request(method, Json.of("['x'," + (method.equals("convert") ? Clients.schema(X, 1) : rename("stale")) + "]"));
            await("the leader has taken it, or has stepped down", () -> a.state(X).member().last() > last || cluster.leader(X) != a);
        }
        await("another member leads", () -> cluster.leader(X) == b || cluster.leader(X) == c);
        transact(b, rename("new work"));
        cluster.network.heal();
        cluster.settle();
        assertEquals(List.of("new work"), names(a));
        try (JsonRpcClient client = a.connect()) {
            assertEquals("1.0.0", client.call("get_schema", Json.of("['x']")).result().get("version").asText());
        }
    }

    @Test
    void aRelayPointsToItsSource() throws IOException {
        try (SimulatedRelay relay = new SimulatedRelay(cluster)) {
            relay.node.start();
            await("it names the cause", () -> restore(relay.node, () -> false).join().contains("for a relay, run the command on its source"));
        }
    }
}
