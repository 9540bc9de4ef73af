package dev.understudy.bench;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;

/** A non-blocking connection of the fleet, with or without TLS. All links belong to one thread, and share their buffers. */
final class FleetLink {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final SelectionKey key;
    private final SSLEngine tls;
    private final Buffers buffers;
    /** What waits for the end of the handshake, and what waits for the socket. */
    private final ArrayDeque<ByteBuffer> unwrapped = new ArrayDeque<>(1);
    private final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>(1);
    private byte[] partialRecord = {};
    private IOException sendFailure;

    record Buffers(ByteBuffer in, ByteBuffer plain, ByteBuffer out) {
        Buffers() {
            this(ByteBuffer.allocate(BUFFER_BYTES), ByteBuffer.allocate(BUFFER_BYTES), ByteBuffer.allocate(BUFFER_BYTES));
        }
    }

    /** @param tls null for none */
    FleetLink(SocketAddress address, SSLEngine tls, Selector selector, Object owner, Buffers buffers) throws IOException {
        this.channel = address instanceof UnixDomainSocketAddress ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open();
        this.tls = tls;
        this.buffers = buffers;
        try {
            channel.configureBlocking(false);
            if (address instanceof InetSocketAddress) {
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            key = channel.register(selector, channel.connect(address) ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, owner);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Whether the connection or its TLS handshake is still under way. */
    boolean isConnecting() {
        return channel.isConnectionPending() || channel.isOpen() && !unwrapped.isEmpty();
    }

    /** A failure is thrown by the next {@link #serve}, so that it cannot interrupt the client while it updates its state. */
    void send(String text) {
        (tls == null ? unsent : unwrapped).add(ByteBuffer.wrap(text.replace('\'', '"').getBytes(StandardCharsets.US_ASCII)));
        flush();
    }

    /** Does what the selector has found possible. The consumer gets an array and the number of bytes that have arrived in it. */
    void serve(ObjIntConsumer<byte[]> consumer) throws IOException {
        if (sendFailure != null) {
            throw sendFailure;
        } else if (channel.isConnectionPending() && !channel.finishConnect()) {
            return;
        }
        ByteBuffer in = buffers.in().clear().put(partialRecord);
        if (channel.read(in) < 0) {
            throw new EOFException("the server closed the connection");
        }
        ByteBuffer plain = tls == null ? in : unwrap(in.flip());
        consumer.accept(plain.array(), plain.position());
        flush();
    }

    private ByteBuffer unwrap(ByteBuffer in) throws IOException {
        ByteBuffer plain = buffers.plain().clear();
        // After a task, the native engine continues only if it is called again, even without input.
        for (boolean moves = true; moves; ) {
            boolean hasConsumed = tls.unwrap(in, plain).bytesConsumed() > 0;
            moves = handshake() || hasConsumed;
        }
        partialRecord = Arrays.copyOfRange(in.array(), in.position(), in.limit());
        return plain;
    }

    /** Returns whether it has done anything. */
    private boolean handshake() throws IOException {
        boolean moved = false;
        while (true) {
            switch (tls.getHandshakeStatus()) {
                case NEED_TASK -> tls.getDelegatedTask().run();
                case NEED_WRAP -> wrap(NOTHING);
                default -> {
                    return moved;
                }
            }
            moved = true;
        }
    }

    private void wrap(ByteBuffer plain) throws IOException {
        ByteBuffer out = buffers.out().clear();
        if (tls.wrap(plain, out).getStatus() == SSLEngineResult.Status.CLOSED) {
            throw new EOFException("the server ended the TLS session");
        }
        unsent.add(ByteBuffer.wrap(Arrays.copyOf(out.array(), out.position())));
    }

    private void flush() {
        try {
            write();
        } catch (IOException e) {
            sendFailure = e;
            key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
        }
    }

    private void write() throws IOException {
        if (sendFailure != null || !channel.isConnected()) {
            return;
        }
        if (tls != null) {
            handshake();
            while (!unwrapped.isEmpty() && tls.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
                wrap(unwrapped.getFirst());
                unwrapped.removeIf(plain -> !plain.hasRemaining());
            }
        }
        if (!unsent.isEmpty()) {
            channel.write(unsent.toArray(ByteBuffer[]::new));
            unsent.removeIf(bytes -> !bytes.hasRemaining());
        }
        key.interestOps(SelectionKey.OP_READ | (unsent.isEmpty() ? 0 : SelectionKey.OP_WRITE));
    }

    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
