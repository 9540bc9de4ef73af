package dev.understudy.server.http;

import dev.understudy.net.tls.ServerCertificates;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.wire.HalfCloseWriter;
import dev.understudy.net.wire.TlsHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client of the endpoint: its requests are answered one after the other, and the next is read only when the client has taken the answer. On the I/O thread.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    /** How long a client may take to send a request, or to take an answer. */
    static final int PATIENCE_SECONDS = 30;
    /** Pages use what comes from this server, and nothing else. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; base-uri 'none'; "
            + "form-action 'self'; frame-ancestors 'none'";
    private static final Set<HttpMethod> METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);
    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final HttpConnections connections;
    private final BiConsumer<EndpointRequest, Consumer<HttpAnswer>> answers;
    private ChannelHandlerContext context;
    private long sinceNs;
    /** Null without a client certificate. */
    private String commonName;
    private Set<String> certificateNames = Set.of();
    /** Whether the client will ask for nothing more. */
    private boolean inputEnded;
    /** The answer that the client has not taken yet; or null. */
    private HttpAnswer sending;
    /** When the last part of it was passed to the socket. */
    private long writtenNs;
    private boolean isWriting;
    /** Whether the client understands an answer in chunks, and wants its body. */
    private boolean takesChunks;
    private boolean takesBody;

    /** @param answers gets each request, and may pass its answer back on any thread */
    HttpConnection(HttpConnections connections, BiConsumer<EndpointRequest, Consumer<HttpAnswer>> answers) {
        this.connections = connections;
        this.answers = answers;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        sinceNs = System.nanoTime();
        if (!connections.admit(this)) {
            close();
        }
    }

    void close() {
        connections.remove(this);
        release();
        context.close();
    }

    private void release() {
        Optional.ofNullable(sending).ifPresent(HttpAnswer::release);
        sending = null;
    }

    long heldBytes() {
        return sending == null ? 0 : sending.heldBytes();
    }

    /** For how long a part of an answer has waited for the client. */
    long stalledNs(long nowNs) {
        return isWriting ? nowNs - writtenNs : 0;
    }

    boolean isLate(long nowNs) {
        return nowNs - sinceNs > TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    }

    /** A client that has shut down its half of the connection still gets the answers. */
    @Override
    public void userEventTriggered(ChannelHandlerContext told, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            completeHandshake(handshake);
            return;
        } else if (event instanceof ChannelInputShutdownEvent) {
            HalfCloseWriter.takeOver(context.channel());
        } else if (!(event instanceof SslCloseCompletionEvent)) {
            return;
        }
        inputEnded = true;
        closeIfAnswered();
    }

    /** Closes when the client has asked for nothing that is not answered, and never will. */
    private void closeIfAnswered() {
        if (inputEnded && !isAnswering()) {
            close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext closed) {
        connections.remove(this);
        release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) {
        LOG.debug("{}: {}", context.channel().remoteAddress(), cause.toString());
        close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext read, HttpObject part) {
        if (!(part instanceof HttpRequest request)) {
            return;
        }
        sinceNs = System.nanoTime();
        connections.setBusy(this);
        context.channel().config().setAutoRead(false);
        if (request.decoderResult().isFailure()) {
            send(HttpAnswer.text(HttpAnswer.BAD_REQUEST, "bad request"), false);
        } else if (!METHODS.contains(request.method())) {
            send(HttpAnswer.text(HttpAnswer.METHOD_NOT_ALLOWED, "this endpoint is read-only; use GET, HEAD or OPTIONS"), false);
        } else if (HttpUtil.isTransferEncodingChunked(request) || HttpUtil.isContentLengthSet(request) && HttpUtil.getContentLength(request) > 0) {
            send(HttpAnswer.text(HttpAnswer.TOO_LARGE, "a request must not have a body"), false);
        } else {
            answer(request);
        }
    }

    private void answer(HttpRequest request) {
        boolean staysOpen = HttpUtil.isKeepAlive(request);
        takesChunks = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        takesBody = !request.method().equals(HttpMethod.HEAD);
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        Map<String, List<String>> parameters;
        try {
            parameters = uri.parameters();
        } catch (IllegalArgumentException malformed) {
            send(HttpAnswer.text(HttpAnswer.BAD_REQUEST, "the URL has an invalid % escape; write a literal % as %25"), staysOpen);
            return;
        }
        Authorization.Credentials credentials = new Authorization.Credentials(request.headers().get(HttpHeaderNames.AUTHORIZATION),
                request.headers().get(HttpHeaderNames.HOST), commonName, certificateNames);
        answers.accept(new EndpointRequest(uri.rawPath(), parameters, credentials), answer -> context.executor().execute(() -> send(answer, staysOpen)));
    }

    private void completeHandshake(SslHandshakeCompletionEvent event) {
        try {
            X509Certificate certificate = context.pipeline().get(TlsHandler.class).complete(event);
            commonName = certificate == null ? null : Objects.requireNonNullElse(TlsContext.commonName(certificate), "");
            certificateNames = certificate == null ? Set.of() : ServerCertificates.namesIn(certificate);
        } catch (SSLException e) {
            exceptionCaught(context, e);
        }
    }

    boolean isAnswering() {
        return !context.channel().config().isAutoRead();
    }

    private void send(HttpAnswer answer, boolean mayStayOpen) {
        sending = answer;
        // Without chunks, only the end of the connection can mark the end of the body.
        boolean staysOpen = mayStayOpen && (answer.rest() == null || takesChunks);
        DefaultHttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()));
        if (answer.rest() == null) {
            HttpUtil.setContentLength(response, answer.body().length);
        } else {
            HttpUtil.setTransferEncodingChunked(response, takesChunks);
        }
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, answer.type())
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE).set("x-content-type-options", "nosniff")
                .set("content-security-policy", POLICY);
        if (answer.status() == HttpAnswer.UNAUTHORIZED) {
            response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"Understudy\", charset=\"UTF-8\"");
        }
        if (answer.status() == HttpAnswer.METHOD_NOT_ALLOWED) {
            response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD, OPTIONS");
        }
        if (!staysOpen) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        sinceNs = System.nanoTime();
        context.write(response);
        sendPart(answer.body(), answer.rest() == null || !takesBody, staysOpen);
    }

    private void sendPart(byte[] part, boolean isLast, boolean staysOpen) {
        writtenNs = System.nanoTime();
        isWriting = true;
        ByteBuf content = Unpooled.wrappedBuffer(part);
        context.writeAndFlush(isLast ? new DefaultLastHttpContent(content) : new DefaultHttpContent(content)).addListener(written -> {
            isWriting = false;
            if (!written.isSuccess() || sending == null || isLast && !staysOpen) {
                close();
            } else if (isLast) {
                release();
                sinceNs = System.nanoTime();
                connections.setIdle(this);
                context.channel().config().setAutoRead(true); // What has come already is read at once.
                closeIfAnswered();
            } else {
                sendNextPart(staysOpen);
            }
        });
    }

    /** After a failure, the client sees that the last chunk is missing. */
    private void sendNextPart(boolean staysOpen) {
        sending.rest().next().whenCompleteAsync((part, failure) -> {
            if (failure != null) {
                exceptionCaught(context, failure);
            } else {
                sendPart(part == null ? new byte[0] : part, part == null, staysOpen);
            }
        }, context.executor());
    }
}
