package dev.understudy.net.wire;

import dev.understudy.net.tls.TlsEngines;
import dev.understudy.net.tls.TlsErrors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.Closeable;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * TLS for one Netty channel. On the channel's loop only.
 *
 * <p>The native engine stops sending as soon as it reads the peer's closing alert. A client such as socat sends that alert right after its request, and then
 * waits for the reply. So a last record that may be an alert stays unread while replies are owed.
 */
public final class TlsHandler extends SslHandler {
    private static final int ALERT_TYPE = 21;
    private static final int HEADER_BYTES = 5;
    private static final int LENGTH_OFFSET = 3;

    /** TLS 1.3 hides a record's type. An alert has two bytes, its type and a tag of 16, which is too short for any request. */
    private static final int HIDDEN_ALERT_BYTES = 19;

    private static final byte[] HANDSHAKE_FAILURE = {ALERT_TYPE, 3, 3, 0, 2, 2, 40};

    private static final int RETRY_MS = 10;

    private final TlsEngines.Session session;
    private final BooleanSupplier owesReplies;
    private final Closeable connection;
    private ChannelHandlerContext own;
    private boolean isRetryPlanned;

    /**
     * @param tasks where the handshake calculates
     * @param connection closed, on any thread, if the peer's certificate is revoked
     */
    public TlsHandler(TlsEngines.Session session, Executor tasks, BooleanSupplier owesReplies, Closeable connection) {
        super(session.engine(), tasks);
        this.session = session;
        this.owesReplies = owesReplies;
        this.connection = connection;
        setHandshakeTimeoutMillis(WireLimits.TLS_HANDSHAKE_LIMIT_MS);
    }

    /** Whether the other side has sent anything. */
    boolean hasHeard() {
        return own != null;
    }

    /** Call once, when the handshake has ended. Returns the peer's certificate, or null if it has shown none. */
    public X509Certificate complete(SslHandshakeCompletionEvent event) throws SSLException {
        if (!event.isSuccess()) {
            session.failed(event.cause());
            if (String.valueOf(event.cause().getMessage()).contains(":NO_SHARED_")) {
                // Netty drops BoringSSL's alert when the client's first message fails in a task. Nothing is encrypted yet.
                own.writeAndFlush(Unpooled.wrappedBuffer(HANDSHAKE_FAILURE));
            }
            throw new SSLException(event.cause());
        }
        return session.established(connection);
    }

    /** The host of a channel's peer, for {@link TlsEngines#accept}. */
    public static String host(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress address ? address.getHostString() : "";
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws SSLException {
        own = context;
        if (mayBeLastAlert(in) && in.readableBytes() == HANDSHAKE_FAILURE.length && !engine().getUseClientMode() && !handshakeFuture().isDone()) {
            // OpenSSL 3.0 does not encrypt the alert with which it refuses our certificate. BoringSSL would report only a malformed record.
            throw new SSLHandshakeException(TlsErrors.alert(in.skipBytes(in.readableBytes() - 1).readUnsignedByte()));
        } else if (!mayBeLastAlert(in) || !owesReplies.getAsBoolean()) {
            super.decode(context, in, out);
        } else if (!isRetryPlanned) {
            isRetryPlanned = true;
            context.executor().schedule(() -> {
                isRetryPlanned = false;
                context.pipeline().fireChannelRead(Unpooled.EMPTY_BUFFER).fireChannelReadComplete();
            }, RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private static boolean mayBeLastAlert(ByteBuf in) {
        int length = in.readableBytes() - HEADER_BYTES;
        return length > 0 && in.getUnsignedShort(in.readerIndex() + LENGTH_OFFSET) == length
                && (length == HIDDEN_ALERT_BYTES || in.getByte(in.readerIndex()) == ALERT_TYPE);
    }
}
