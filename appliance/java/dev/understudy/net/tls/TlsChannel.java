package dev.understudy.net.tls;

import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.slf4j.LoggerFactory;

/**
 * Blocking TLS over a socket, with either engine. One thread may read while another writes.
 *
 * <p>A server that refuses our certificate sends an alert and closes, often while we are still writing. So a failed write reports the alert, if one has
 * arrived.
 */
public final class TlsChannel implements ByteChannel {
    /** Holds the longest record that the JDK accepts. */
    private static final int BUFFER_BYTES = 34 << 10;

    private final SocketChannel channel;
    private final TlsEngines.Session session;
    private final SSLEngine engine;
    private final AtomicBoolean isReleased = new AtomicBoolean();

    private final ReentrantLock reading = new ReentrantLock();
    private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private final ByteBuffer decrypted = ByteBuffer.allocate(BUFFER_BYTES).flip();

    private final ReentrantLock writing = new ReentrantLock();
    private final ByteBuffer encrypted = ByteBuffer.allocate(BUFFER_BYTES);

    /** The caller must close this object, even if the handshake fails. */
    public TlsChannel(SocketChannel channel, TlsEngines.Session session) {
        this.channel = channel;
        this.session = session;
        this.engine = session.engine();
    }

    public void handshake() throws IOException {
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            exchangeHandshake();
            session.established(channel);
        } catch (SSLException e) {
            session.failed(e);
            shutDown();
            throw e;
        }
    }

    private void exchangeHandshake() throws IOException {
        engine.beginHandshake();
        HandshakeStatus status = respond();
        while (status == HandshakeStatus.NEED_UNWRAP && receive()) {
            status = respond();
        }
        if (status != HandshakeStatus.NOT_HANDSHAKING || engine.isOutboundDone()) {
            throw new SSLException(new ClosedChannelException());
        }
    }

    /** Does the engine's pending work, up to the point where it needs input or has nothing left to do. */
    private HandshakeStatus respond() throws IOException {
        while (true) {
            HandshakeStatus status = engine.getHandshakeStatus();
            if (status == HandshakeStatus.NEED_TASK) {
                Runnable task = engine.getDelegatedTask();
                if (task != null) {
                    task.run();
                }
            } else if (status != HandshakeStatus.NEED_WRAP || !send(ByteBuffer.allocate(0))) {
                return status;
            }
        }
    }

    /** Decrypts one record, waiting for it if necessary; false at the end of the stream. */
    private boolean receive() throws IOException {
        while (true) {
            SSLEngineResult result;
            try {
                result = engine.unwrap(received, decrypted.compact());
            } finally {
                decrypted.flip();
            }
            if (result.getStatus() != Status.BUFFER_UNDERFLOW) {
                return result.getStatus() == Status.OK;
            } else if (result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP || result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
                // The native engine may advance its handshake without input.
                return true;
            }
            try {
                if (channel.read(received.compact()) < 0) {
                    return false;
                }
            } finally {
                received.flip();
            }
        }
    }

    /** Encrypts and writes one record; false when the engine has nothing more to send. */
    private boolean send(ByteBuffer plain) throws IOException {
        writing.lock();
        try {
            SSLEngineResult result = engine.wrap(plain, encrypted.clear());
            encrypted.flip();
            try {
                while (encrypted.hasRemaining()) {
                    channel.write(encrypted);
                }
            } catch (IOException broken) {
                throw alertOr(broken);
            }
            return result.getStatus() == Status.OK;
        } finally {
            writing.unlock();
        }
    }

    /** The alert that explains a failed write, if one has arrived and no other thread is reading. A broken connection does not block. */
    private IOException alertOr(IOException broken) {
        if (!reading.tryLock()) {
            return broken;
        }
        try {
            // While the engine has handshake messages to send, it decrypts nothing.
            while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                if (engine.wrap(ByteBuffer.allocate(0), encrypted.clear()).bytesProduced() == 0) {
                    break;
                }
            }
            receive();
        } catch (SSLException alert) {
            return alert;
        } catch (IOException e) {
            broken.addSuppressed(e);
        } finally {
            reading.unlock();
        }
        return broken;
    }

    @Override
    public int read(ByteBuffer plain) throws IOException {
        reading.lock();
        try {
            while (!decrypted.hasRemaining()) {
                if (!receive()) {
                    return -1;
                }
                respond();
            }
            int length = Math.min(plain.remaining(), decrypted.remaining());
            plain.put(decrypted.slice().limit(length));
            decrypted.position(decrypted.position() + length);
            return length;
        } finally {
            reading.unlock();
        }
    }

    @Override
    public int write(ByteBuffer plain) throws IOException {
        int length = plain.remaining();
        while (plain.hasRemaining()) {
            if (!send(plain)) {
                throw new IOException("Broken pipe");
            }
        }
        return length;
    }

    /** Sends the pending alert or the closing one, unless another thread is writing. May block. */
    public void shutDown() {
        if (writing.tryLock()) {
            try {
                engine.closeOutbound();
                while (engine.wrap(ByteBuffer.allocate(0), encrypted.clear()).bytesProduced() > 0) {
                    channel.write(encrypted.flip());
                }
            } catch (IOException gone) {
                LoggerFactory.getLogger("stream_ssl").debug("SSL_shutdown: {}", gone.getMessage());
            } finally {
                writing.unlock();
            }
        }
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Sends nothing, and so never waits for the peer. */
    @Override
    public void close() throws IOException {
        try (channel) {
            if (!isReleased.getAndSet(true)) {
                ReferenceCountUtil.release(engine);
            }
        }
    }
}
