package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.pair.Waiting;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A storm waits in the kernel, and its first clients have given up. */
class AcceptQueueTest {
    private static final int CLIENTS = 120;
    private static final int ABANDONED = 40;

    private final IoLoops loops = new IoLoops(1);
    private final EpollServerSocketChannel listener = new EpollServerSocketChannel();
    private final List<Socket> clients = new ArrayList<>();
    private final List<Integer> passedPorts = new CopyOnWriteArrayList<>();
    private final AtomicInteger discarded = new AtomicInteger();

    @BeforeEach
    void connect() throws IOException, InterruptedException {
        listener.config().setAutoRead(false).setRecvByteBufAllocator(new AcceptBatches());
        loops.nextLoop().eventLoop().register(listener).sync();
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).sync();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new Socket(InetAddress.getLoopbackAddress(), listener.localAddress().getPort()));
            if (i < ABANDONED) {
                clients.getLast().shutdownOutput();
            }
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        loops.close();
    }

    @Test
    void eachTlsBatchHasTheOldestAndTheNewestClientsThatRemain() throws IOException {
        clients.getLast().shutdownOutput();
        accept(true, () -> true);
        List<Socket> expected = new ArrayList<>(clients.subList(ABANDONED, CLIENTS).reversed());
        for (int start = 0; start < expected.size(); start += AcceptQueue.BATCH_LIMIT_CONNECTIONS) {
            expected.add(start, expected.removeLast());
        }
        expected.remove(clients.getLast());
        assertPassed(expected);
    }

    @Test
    void plainClientsKeepTheirOrderEvenIfTheyOnlyRead() {
        accept(false, () -> true);
        assertPassed(clients);
    }

    @Test
    void aConnectionThatMayNotStartIsDiscarded() {
        accept(false, passedPorts::isEmpty);
        assertPassed(clients.subList(0, 1));
    }

    @Test
    void aClosedListenerClosesTheConnectionsThatWait() throws IOException {
        accept(false, () -> {
            listener.close();
            return true;
        });
        clients.getLast().setSoTimeout(60_000);
        assertEquals(-1, clients.getLast().getInputStream().read());
        assertEquals(-1, passedPorts.indexOf(clients.getLast().getLocalPort()), "the queue closes it, and does not pass it on");
    }

    private void accept(boolean isTls, BooleanSupplier mayStart) {
        listener.pipeline().addLast(new AcceptQueue(loops.clients(), isTls, mayStart, discarded::incrementAndGet), new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                Channel channel = (Channel) accepted;
                passedPorts.add(((InetSocketAddress) channel.remoteAddress()).getPort());
                channel.unsafe().closeForcibly();
            }
        });
        listener.config().setAutoRead(true);
    }

    private void assertPassed(List<Socket> expected) {
        Waiting.until("each connection is passed on or discarded", () -> passedPorts.size() + discarded.get() == CLIENTS);
        assertEquals(expected.stream().map(Socket::getLocalPort).toList(), passedPorts);
    }
}
