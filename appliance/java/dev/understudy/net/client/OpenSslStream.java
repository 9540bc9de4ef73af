package dev.understudy.net.client;

import dev.understudy.net.tls.OpenSslSession;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLException;
import org.slf4j.LoggerFactory;

/** TLS over TCP by the system's OpenSSL. It reports failures as {@link TlsStream} does. */
final class OpenSslStream implements ByteStream {
    private final String name;
    private final SocketChannel channel;
    private final OpenSslSession session;
    private final ReentrantLock reading = new ReentrantLock();
    private final byte[] received = new byte[OpenSslSession.BUFFER_BYTES];
    private final ReentrantLock writing = new ReentrantLock();
    private final byte[] encrypted = new byte[OpenSslSession.BUFFER_BYTES];

    private OpenSslStream(String name, SocketChannel channel, OpenSslSession session) {
        this.name = name;
        this.channel = channel;
        this.session = session;
    }

    /**
     * Connects and shakes hands. The session belongs to the stream, and is closed if there is none.
     *
     * @param name what the connection is called in log lines
     * @return null when OpenSSL does not accept the server's certificate
     */
    static OpenSslStream connect(OpenSslSession session, String name, InetSocketAddress address) throws IOException {
        OpenSslStream stream;
        try {
            stream = new OpenSslStream(name, SocketChannel.open(address), session);
        } catch (IOException refused) {
            session.close();
            throw refused;
        }
        try {
            stream.shakeHands();
            return stream;
        } catch (IOException problem) {
            try (stream) {
                if (session.distrustsServer()) {
                    return null;
                }
                throw TlsStream.handshakeFailure("SSL_connect", problem);
            }
        }
    }

    private void shakeHands() throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        while (!session.connect()) {
            flush();
            if (!receive()) {
                throw new SSLException(new ClosedChannelException());
            }
        }
        flush();
    }

    /** Waits for bytes from the server; false at the end of the stream. */
    private boolean receive() throws IOException {
        int count = channel.read(ByteBuffer.wrap(received));
        if (count > 0) {
            session.feed(received, count);
        }
        return count >= 0;
    }

    private void flush() throws IOException {
        for (int count = session.drain(encrypted); count > 0; count = session.drain(encrypted)) {
            ByteBuffer records = ByteBuffer.wrap(encrypted, 0, count);
            while (records.hasRemaining()) {
                channel.write(records);
            }
        }
    }

    @Override
    public int read(byte[] buffer, int from, int count) throws IOException {
        reading.lock();
        try {
            return decrypt(buffer, from, count);
        } catch (SSLException problem) {
            throw TlsStream.failure(name, problem);
        } finally {
            reading.unlock();
        }
    }

    private int decrypt(byte[] buffer, int from, int count) throws IOException {
        while (true) {
            int length = session.read(buffer, from, count);
            if (length != 0) {
                return length;
            }
            if (!receive()) {
                return -1;
            }
        }
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        writing.lock();
        try {
            for (int done = 0, part; done < count; done += part) {
                part = Math.min(count - done, OpenSslSession.BUFFER_BYTES);
                session.write(bytes, from + done, part);
                flush();
            }
        } catch (SSLException problem) {
            throw TlsStream.failure(name, problem);
        } catch (IOException broken) {
            throw alertOr(broken);
        } finally {
            writing.unlock();
        }
    }

    /** The alert that explains a failed write, if one has arrived and no other thread is reading. A broken connection does not block. */
    private IOException alertOr(IOException broken) {
        if (reading.tryLock()) {
            try {
                decrypt(new byte[1], 0, 1);
            } catch (SSLException alert) {
                return TlsStream.failure(name, alert);
            } catch (IOException e) {
                broken.addSuppressed(e);
            } finally {
                reading.unlock();
            }
        }
        return broken;
    }

    /** Sends the pending alert or the closing one, unless another thread is writing. */
    @Override
    public void close() throws IOException {
        try (session; channel) {
            if (writing.tryLock()) {
                try {
                    session.shutDown();
                    flush();
                } catch (IOException gone) {
                    LoggerFactory.getLogger("stream_ssl").debug("{}: SSL_shutdown: {}", name, gone.getMessage());
                } finally {
                    writing.unlock();
                }
            }
        }
    }
}
