package dev.understudy.net.client;

import dev.understudy.net.socket.TcpOptions;
import dev.understudy.net.tls.TlsBootstrap;
import dev.understudy.net.tls.TlsChannel;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsEngines;
import dev.understudy.net.tls.TlsErrors;
import dev.understudy.net.tls.TlsSettings;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A command's TLS connection. Failures are logged in the words of Open vSwitch. */
final class TlsStream implements ByteStream {
    private static final String UNCONFIGURED = "Protocol not available";
    private static final String IO_ERROR = "Input/output error";
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    private final String name;
    private final TlsChannel channel;

    private TlsStream(String name, TlsChannel channel) {
        this.name = name;
        this.channel = channel;
    }

    /** Reads the files that the settings name; what is wrong with them has been logged when this throws. */
    static TlsContext context(TlsSettings settings) throws IOException {
        if (!TlsContext.isComplete(settings)) {
            throw new IOException(UNCONFIGURED);
        }
        if (settings.trust() instanceof TlsSettings.TrustAnyone) {
            LOG.warn("Peer certificate validation disabled (this is a security risk)");
        }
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
        SocketAddress address = channel.getRemoteAddress();
        TlsEngines.Session session = host == null ? context.engines().accept(name) : context.engines().connect(host);
        TlsStream stream = new TlsStream(name, new TlsChannel(channel, session));
        try {
            stream.channel.handshake();
        } catch (IOException problem) {
            stream.channel.close();
            if (host != null && session.failed(problem)) {
                return open(context, name, TcpOptions.connect(address), host);
            }
            LOG.warn("{}: {}", host == null ? "SSL_accept" : "SSL_connect", TlsErrors.text(problem));
            throw problem instanceof SSLException ? new IOException(RpcConnection.PROTOCOL_ERROR, problem) : problem;
        }
        if (host != null && context.bootstrapTo() != null) {
            TlsBootstrap.save(session.engine().getSession(), context.bootstrapTo());
            stream.close();
            throw new IOException(RpcConnection.PROTOCOL_ERROR);
        }
        return stream;
    }

    @Override
    public int read(byte[] buffer, int from, int count) throws IOException {
        try {
            return channel.read(ByteBuffer.wrap(buffer, from, count));
        } catch (SSLException problem) {
            throw failure(problem);
        }
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        try {
            channel.write(ByteBuffer.wrap(bytes, from, count));
        } catch (SSLException problem) {
            throw failure(problem);
        }
    }

    /** With TLS 1.3, a client learns only after the handshake that its certificate was refused. */
    private IOException failure(SSLException problem) {
        LOG.warn("SSL_read: {}", TlsErrors.text(problem));
        LoggerFactory.getLogger("jsonrpc").warn("{}: receive error: {}", name, IO_ERROR);
        return new IOException(IO_ERROR, problem);
    }

    @Override
    public void close() throws IOException {
        channel.shutDown();
        channel.close();
    }
}
