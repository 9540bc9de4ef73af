package dev.understudy.net.rpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.PortProxy;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that share one connection. Each test checks that it opens no second one. */
@Timeout(120)
class SharedNetworkTest {
    private static final Credentials SECRET = SecretKeys.of(() -> List.of("known to the members".getBytes(StandardCharsets.UTF_8)), "group");
    private static final byte[] WORD = {1, 2, 3};

    private final int port = Ports.free();
    private final BlockingQueue<CompletableFuture<byte[]>> slowAnswers = new LinkedBlockingQueue<>();
    private final CompletableFuture<SharedConnection> accepted = new CompletableFuture<>();
    private final SharedNetwork server = new SharedNetwork(new Address("tcp:127.0.0.1:" + port), SECRET, (from, _, request) -> {
        accepted.complete(from);
        return request;
    });
    private final SharedNetwork client = new SharedNetwork(new Address("tcp:127.0.0.1:" + Ports.free()), SECRET, (_, _, request) -> request);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private Network.Listener voter;
    private PortProxy proxy;
    private Address address;

    /** The voter is slow with snapshots, and echoes all else. */
    @BeforeEach
    void listen() throws IOException {
        server.open();
        voter = server.listener(null, null, null, (call, request) -> {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            return call == Call.SNAPSHOT && slowAnswers.add(answer) ? answer : CompletableFuture.completedFuture(request);
        });
        voter.open();
        proxy = new PortProxy(port);
        address = new Address("tcp:127.0.0.1:" + proxy.port());
    }

    @AfterEach
    void close() throws IOException {
        int connections = proxy.connections();
        slowAnswers.forEach(answer -> answer.complete(WORD));
        threads.shutdownNow();
        client.close();
        server.close();
        proxy.close();
        assertEquals(1, connections);
    }

    private Network.Peer peer() {
        return client.peer(address, null, null);
    }

    private static byte[] call(Network.Peer peer, Call call) throws IOException {
        return peer.call(call, WORD, () -> { });
    }

    /** Opens the connection with the call that waits longest for it. */
    private void connect() throws IOException {
        assertArrayEquals(WORD, client.link(address).call(Call.PROFILE, WORD));
    }

    @Test
    void aSlowCallKeepsNoOtherWaiting() throws Exception {
        Future<byte[]> slow = threads.submit(() -> call(peer(), Call.SNAPSHOT));
        CompletableFuture<byte[]> answer = slowAnswers.take();
        assertArrayEquals(WORD, call(peer(), Call.VOTE));
        connect();
        answer.complete(new byte[] {9});
        assertArrayEquals(new byte[] {9}, slow.get());
    }

    @Test
    void aCallerThatIsInterruptedOrClosedLeavesTheConnectionToTheOthers() throws Exception {
        Network.Peer closed = peer();
        Future<byte[]> ofClosed = threads.submit(() -> call(closed, Call.SNAPSHOT));
        Future<byte[]> interrupted = threads.submit(() -> call(peer(), Call.SNAPSHOT));
        Waiting.until("both calls have arrived", () -> slowAnswers.size() == 2);
        closed.close();
        interrupted.cancel(true);
        assertInstanceOf(IOException.class, assertThrows(ExecutionException.class, ofClosed::get).getCause());
        assertArrayEquals(WORD, call(peer(), Call.VOTE));
    }

    @Test
    void aHandshakeOutlivesTheCallsThatTimeOutOnIt() throws Exception {
        proxy.hold();
        assertThrows(SocketTimeoutException.class, () -> call(peer(), Call.MESSAGE));
        proxy.release();
        connect();
    }

    @Test
    void aVoterThatHasStoppedIsLikeAClosedPortAndCanReturn() throws Exception {
        connect();
        voter.close();
        assertEquals("its voter is not running", assertThrows(NotListeningException.class, () -> call(peer(), Call.VOTE)).getMessage());
        voter.open();
        assertArrayEquals(WORD, call(peer(), Call.VOTE));
    }

    @Test
    void callsThatHangTakeALimitedNumberOfThreads() throws Exception {
        connect();
        for (int i = 0; i < SharedConnection.ANSWERING_LIMIT_CALLS; i++) {
            // The thread of the last answer may not have finished yet.
            CompletableFuture<byte[]> answer = client.link(address).request(Call.SNAPSHOT, WORD);
            int count = i + 1;
            Waiting.until("the call is taken or refused", () -> slowAnswers.size() == count || answer.isDone());
        }
        Waiting.until("a further call is refused", () -> client.link(address).request(Call.SNAPSHOT, WORD)
                .handle((_, failure) -> failure instanceof NotListeningException).completeOnTimeout(false, 1, TimeUnit.SECONDS).join());
        assertEquals(SharedConnection.ANSWERING_LIMIT_CALLS, slowAnswers.size());
    }

    /** The notices are far more than the sockets can hold. */
    @Test
    void aMemberThatReadsNothingBlocksNoNoticeAndThenGetsTheLast() throws Exception {
        int count = 200;
        BlockingQueue<Integer> noticed = new LinkedBlockingQueue<>();
        client.link(address).keep(new SharedLink.Observer() {
            @Override
            public void noticed(byte[] notice) {
                noticed.add(ByteBuffer.wrap(notice).getInt());
            }
        });
        connect();
        proxy.hold();
        for (int i = 1; i <= count; i++) {
            accepted.get().announce(ByteBuffer.allocate(500_000).putInt(i).array());
        }
        proxy.release();
        Waiting.until("the last notice arrives", () -> noticed.contains(count));
        assertTrue(noticed.size() < count, "outdated notices are dropped");
    }
}
