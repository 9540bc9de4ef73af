package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.support.ServerProcess;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;

/** A client that reads only on demand, and skims messages instead of parsing them. One thread may read while another writes. An interrupt closes it. */
final class RawClient implements AutoCloseable {
    private static final int BUFFER_BYTES = 32 << 10;
    private static final int HEAD_LIMIT_CHARS = 300;

    private final SocketChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    private int lastId;
    private long flows;

    RawClient(ServerProcess server) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(server.socket()));
    }

    /** Sends any text, with single quotes for double ones. */
    void write(String text) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** Sends a request. Ids count from 1. */
    void send(String method, String params) throws IOException {
        lastId++;
        write("{'id':" + lastId + ",'method':'" + method + "','params':[" + params + "]}");
    }

    void send(int count, String method, IntFunction<String> params) throws IOException {
        for (int i = 0; i < count; i++) {
            send(method, params.apply(i));
        }
    }

    /** Sends at least so many bytes of a transaction that inserts flows. The caller may finish it. */
    void beginTransaction(long bytes) throws IOException {
        write("{'id':0,'method':'transact','params':['db'");
        String batch = "," + Flows.insertBatch(0);
        for (long sent = 0; sent < bytes; sent += batch.length()) {
            write(batch);
        }
    }

    /** Reads one message, and returns its beginning. Braces in its strings must be balanced. */
    String next() throws IOException {
        StringBuilder head = new StringBuilder();
        int depth = 0;
        while (true) {
            if (!buffer.hasRemaining()) {
                refill();
            }
            char c = (char) buffer.get();
            if (head.length() < HEAD_LIMIT_CHARS) {
                head.append(c);
            }
            if (c == Flows.MARK) {
                flows++;
            } else if (c == '{') {
                depth++;
            } else if (c == '}' && --depth == 0) {
                return head.toString();
            }
        }
    }

    /** Discards the buffer's contents, and reads once from the socket. */
    void refill() throws IOException {
        if (channel.read(buffer.clear()) < 0) {
            throw new EOFException("the server closed the connection after " + flows + " flows");
        }
        buffer.flip();
    }

    /** Reads one message, which must not begin with an error. */
    void expectSuccess() throws IOException {
        String head = next();
        assertFalse(head.contains("\"error\":\""), head);
    }

    /** Reads until exactly so many flows have arrived on this connection. */
    void expectFlows(long count) throws IOException {
        while (flows < count) {
            expectSuccess();
        }
        assertEquals(count, flows);
    }

    void halfClose() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
