package dev.understudy.net.wire;

import dev.understudy.base.memory.Use;
import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsBootstrap;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsEngines;
import dev.understudy.net.tls.TlsErrors;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the end of the TLS handshake of one connection, then opens it and makes way. On the connection's loop only. */
final class TlsHandshake extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");
    private static final RateLimit LOG_LIMIT = new RateLimit(60, 60);
    private static final CloseReason TIMED_OUT = new CloseReason(CloseReason.Kind.FAILURE, "Connection timed out");

    private final IoLoops loops;
    private final Connection connection;
    private final TlsContext tls;
    private final SSLEngine engine;
    private final TlsHandler handler;
    private boolean failed;

    private TlsHandshake(IoLoops loops, Connection connection, TlsContext tls, TlsEngines.Session session) {
        this.loops = loops;
        this.connection = connection;
        this.tls = tls;
        this.engine = session.engine();
        // After a handover the connection is closed, but its socket may still need a calculation, such as for new keys.
        this.handler = new TlsHandler(session, loops.handshakes().executor(() -> !connection.channel().isOpen()), connection::owesReplies,
                () -> connection.close(CloseReason.local("certificate revoked")));
    }

    /** Begins the handshake of an accepted connection. */
    static void accept(IoLoops loops, Connection connection, Tls tls) {
        begin(loops, connection, tls, engines -> engines.accept(TlsHandler.host(connection.channel())));
    }

    /** Begins the handshake of a connection that we made to {@code host}. */
    static void connect(IoLoops loops, Connection connection, Tls tls, String host) {
        begin(loops, connection, tls, engines -> engines.connect(host));
    }

    /** Looks at the files on another thread; the connection is not read meanwhile. */
    private static void begin(IoLoops loops, Connection connection, Tls tls, Function<TlsEngines, TlsEngines.Session> maker) {
        connection.account().add(Use.CONNECTIONS, Connection.TLS_BYTES);
        connection.setReading(false);
        connection.channel().pipeline().addLast(new EarlyEnd(connection));
        tls.withCurrent(loops.background(), now -> connection.execute(() -> {
            if (connection.isClosed()) {
                return;
            }
            if (now == null) {
                connection.close(new CloseReason(CloseReason.Kind.FAILURE, "Protocol not available"));
            } else {
                new TlsHandshake(loops, connection, now, maker.apply(now.engines())).start();
                connection.setReading(true);
            }
        }));
    }

    private void start() {
        Channel channel = connection.channel();
        ChannelHandler early = channel.pipeline().get(EarlyEnd.class);
        Future<?> silence = channel.eventLoop().schedule(this::failIfSilent, WireLimits.TLS_SILENCE_LIMIT_MS, TimeUnit.MILLISECONDS);
        handler.handshakeFuture().addListener(_ -> silence.cancel(false));
        channel.pipeline().addLast(handler, this);
        channel.pipeline().remove(early);
    }

    private void failIfSilent() {
        if (!handler.hasHeard()) {
            failed(new SslHandshakeTimeoutException("handshake timed out after " + WireLimits.TLS_SILENCE_LIMIT_MS + "ms"));
        }
    }

    /** Notices that the connection ends before its handshake has begun. */
    private static final class EarlyEnd extends ChannelInboundHandlerAdapter {
        private final Connection connection;

        EarlyEnd(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            connection.close(CloseReason.END_OF_FILE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            connection.close(CloseReason.failure(cause));
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent completion)) {
            context.fireUserEventTriggered(event);
            return;
        }
        try {
            open(context, handler.complete(completion));
        } catch (SSLException e) {
            failed(completion.isSuccess() ? e : completion.cause());
        }
    }

    private void open(ChannelHandlerContext context, X509Certificate certificate) {
        if (engine.getUseClientMode() && tls.bootstrapTo() != null) {
            loops.background().execute(() -> {
                TlsBootstrap.save(engine.getSession(), tls.bootstrapTo());
                connection.close(CloseReason.PROTOCOL_ERROR);
            });
        } else if (!connection.isClosed()) {
            connection.setPeerCommonName(TlsContext.commonName(certificate));
            connection.setPeerIssuer(certificate == null ? 0 : certificate.getIssuerX500Principal().hashCode());
            connection.setServerProof(tls.serverProof(certificate));
            connection.open();
            context.pipeline().remove(this);
        }
    }

    private void failed(Throwable cause) {
        if (!failed && !connection.isClosed()) {
            failed = true;
            if (LOG_LIMIT.allows(LOG, Level.WARN)) {
                LOG.warn("{}: {} ({})", engine.getUseClientMode() ? "SSL_connect" : "SSL_accept", TlsErrors.text(cause), connection.name());
            }
            // Not at once: the transport has more to say about the same failure, which nobody would be there to hear.
            CloseReason reason = cause instanceof ClosedChannelException ? CloseReason.END_OF_FILE
                    : cause instanceof SslHandshakeTimeoutException ? TIMED_OUT : CloseReason.PROTOCOL_ERROR;
            connection.execute(() -> connection.close(reason));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connection.execute(() -> connection.close(CloseReason.END_OF_FILE));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException && !(cause instanceof SSLException)) {
            connection.close(CloseReason.failure(cause));
        } else {
            failed(cause);
        }
    }
}
