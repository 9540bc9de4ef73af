package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.forward.ForwardMessage;
import dev.understudy.serve.role.ServerId;
import dev.understudy.server.assembly.TestServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The other server of a pair repeats a message every few seconds until the writer has answered it. */
@Timeout(60)
class WaitingCallsTest {
    private static final FailoverSettings FORWARDING = new FailoverSettings("a", FailoverMode.MANUAL, null, Collections.emptySortedSet(), null,
            FailoverSettings.DEFAULT_POLICY, PairModel.STANDALONE, null, null, true);
    private static final int LONG_BYTES = 1 << 20;

    @TempDir
    Path directory;

    private static CompletableFuture<byte[]> call(TestServer server, byte[] message) {
        return server.home().answerCall("T", new ServerId("b"), message);
    }

    private static byte[] answers(int lengthBytes) {
        return ("{\"answers\":[[1,1,\"" + "x".repeat(lengthBytes) + "\"]]}").getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void repeatsDoNotPileUpBehindABusyWriter() {
        CompletableFuture<Void> mayContinue = new CompletableFuture<>();
        try (TestServer server = TestServer.start(directory, FORWARDING)) {
            server.serve("T", TestServer.SCHEMA);
            server.takePart("T");
            MemoryBudget budget = server.served("T").budget();
            byte[] message = answers(LONG_BYTES);
            List<CompletableFuture<byte[]>> repeats;
            CompletableFuture<byte[]> shortOne;
            server.served("T").model().execution().executeLong(mayContinue::join);
            try {
                repeats = Stream.generate(() -> call(server, message)).limit(budget.limitBytes() / LONG_BYTES).toList();
                shortOne = call(server, answers(1));
                assertTrue(budget.bytes(Use.WORK) >= budget.partBytes() && budget.bytes(Use.WORK) < budget.singleLimitBytes());
                assertThrows(CompletionException.class, repeats.getLast()::join);
            } finally {
                mayContinue.complete(null);
            }
            assertArrayEquals(ForwardMessage.verdict(true), repeats.getFirst().join());
            assertArrayEquals(ForwardMessage.verdict(true), shortOne.join());
            assertArrayEquals(ForwardMessage.verdict(true), call(server, message).join());
            assertEquals(0, budget.bytes(Use.WORK));
        }
    }
}
