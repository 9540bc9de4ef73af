package dev.understudy.server.session;

import dev.understudy.serve.configuration.ConnectionSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The budget counts nothing for a closed session, although timers and queued tasks still refer to it. */
@Timeout(120)
class ClosedSessionTest {
    @TempDir
    Path directory;

    private record Forwarded(PendingTransaction.Client session, Reference<byte[]> request) {}

    @Test
    void itKeepsNoForwardedRequest() throws IOException {
        try (TestServer source = TestServer.start(Files.createDirectory(directory.resolve("source")), 1);
                TestServer relay = TestServer.start(directory, 1)) {
            source.serve("T", TestServer.SCHEMA);
            relay.server.addRelay("T", new SourceSettings("unix:" + source.socket(), ConnectionSettings.DEFAULT));
            Waiting.until("the relay to follow", () -> relay.served("T") != null && relay.served("T").model().mayForward());
            CompletableFuture<Forwarded> lost = new CompletableFuture<>();
            Execution execution = relay.served("T").model().execution();
            execution.executeInOrder(() -> execution.transactor().decideElsewhere(transaction -> {
                lost.complete(new Forwarded(transaction.client(), new WeakReference<>(transaction.request().text())));
                transaction.client().outcomeUnknown(transaction);
            }));
            try (JsonRpcClient client = relay.connect()) {
                client.request("transact", Json.of("['T',{'op':'insert','table':'a','row':{'k':1}}]"));
                awaitGarbage(lost.join());
            }
        }
    }

    private static void awaitGarbage(Forwarded forwarded) {
        try {
            Waiting.until("the request to be garbage", () -> {
                System.gc();
                return forwarded.request().refersTo(null);
            });
        } finally {
            Reference.reachabilityFence(forwarded.session());
        }
    }
}
