package dev.understudy.net.client;

import dev.understudy.net.tls.JdkTls;
import dev.understudy.net.tls.TlsBootstrap;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsErrors;
import dev.understudy.net.tls.TlsSettings;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS over TCP by the JDK. Its files are read when a connection is made: a command line makes one.
 *
 * <p>A server that refuses our certificate sends an alert and closes, often while we are still writing. The JDK's socket would then report a broken pipe
 * and drop the alert. So this class drives an engine, and reads what has arrived before it reports a failed write.
 */
final class TlsStream implements ByteStream {
    private static final String UNCONFIGURED = "Protocol not available";
    private static final String IO_ERROR = "Input/output error";
    /** Holds the longest record that the JDK accepts. */
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    private final String name;
    private final SocketChannel channel;
    private final SSLEngine engine;
    private final ReentrantLock reading = new ReentrantLock();
    private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private final ByteBuffer decrypted = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private final ReentrantLock writing = new ReentrantLock();
    private final ByteBuffer encrypted = ByteBuffer.allocate(BUFFER_BYTES);

    private TlsStream(String name, SocketChannel channel, SSLEngine engine) {
        this.name = name;
        this.channel = channel;
        this.engine = engine;
    }

    /** Reads the files that the settings name; what is wrong with them has been logged when this throws. */
    static TlsContext context(TlsSettings settings) throws IOException {
        if (!TlsContext.isComplete(settings)) {
            throw new IOException(UNCONFIGURED);
        }
        if (settings.trust() instanceof TlsSettings.TrustAnyone) {
            LOG.warn("Peer certificate validation disabled (this is a security risk)");
        }
        JdkTls.preferQuickStart();
        try {
            return TlsContext.load(settings);
        } catch (TlsContext.UnusableException problem) {
            LOG.error("{}", problem.getMessage());
            throw new IOException(UNCONFIGURED, problem);
        }
    }

    /**
     * Shakes hands over a connected channel, which is closed if that fails.
     *
     * @param name what the connection is called in log lines
     * @param host what was connected to; null when the other side connected
     */
    static TlsStream open(TlsContext context, String name, SocketChannel channel, String host) throws IOException {
        TlsStream stream = new TlsStream(name, channel, host == null ? context.serverEngine() : context.clientEngine(host));
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            stream.shakeHands();
        } catch (IOException problem) {
            stream.close();
            throw handshakeFailure(host == null ? "SSL_accept" : "SSL_connect", problem);
        }
        if (host != null && context.bootstrapTo() != null) {
            TlsBootstrap.save(stream.engine.getSession(), context.bootstrapTo());
            stream.close();
            throw new IOException(RpcConnection.PROTOCOL_ERROR);
        }
        return stream;
    }

    /** Logs a failed handshake under the name of OpenSSL's function, as Open vSwitch does. */
    static IOException handshakeFailure(String function, IOException problem) {
        LOG.warn("{}: {}", function, TlsErrors.text(problem));
        return problem instanceof SSLException ? new IOException(RpcConnection.PROTOCOL_ERROR, problem) : problem;
    }

    private void shakeHands() throws IOException {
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
    public int read(byte[] buffer, int from, int count) throws IOException {
        reading.lock();
        try {
            while (!decrypted.hasRemaining()) {
                if (!receive()) {
                    return -1;
                }
                respond();
            }
            int length = Math.min(count, decrypted.remaining());
            decrypted.get(buffer, from, length);
            return length;
        } catch (SSLException problem) {
            throw failure(name, problem);
        } finally {
            reading.unlock();
        }
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        ByteBuffer plain = ByteBuffer.wrap(bytes, from, count);
        try {
            while (plain.hasRemaining()) {
                if (!send(plain)) {
                    throw new IOException("Broken pipe");
                }
            }
        } catch (SSLException problem) {
            throw failure(name, problem);
        }
    }

    /** Logs a TLS error after the handshake. With TLS 1.3, that is when a client learns that its certificate was refused. */
    static IOException failure(String name, SSLException problem) {
        LOG.warn("SSL_read: {}", TlsErrors.text(problem));
        LoggerFactory.getLogger("jsonrpc").warn("{}: receive error: {}", name, IO_ERROR);
        return new IOException(IO_ERROR, problem);
    }

    /** Sends the pending alert or the closing one, unless another thread is writing. */
    @Override
    public void close() throws IOException {
        try (channel) {
            if (writing.tryLock()) {
                try {
                    engine.closeOutbound();
                    encrypted.clear();
                    while (engine.wrap(ByteBuffer.allocate(0), encrypted).bytesProduced() > 0) {
                        continue;
                    }
                    channel.write(encrypted.flip());
                } catch (IOException gone) {
                    LOG.debug("{}: SSL_shutdown: {}", name, gone.getMessage());
                } finally {
                    writing.unlock();
                }
            }
        }
    }
}
