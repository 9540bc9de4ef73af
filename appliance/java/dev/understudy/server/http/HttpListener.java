package dev.understudy.server.http;

import dev.understudy.net.tls.TlsContext;
import dev.understudy.server.metrics.CopyStatus;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens for HTTP, on the loopback as it is and elsewhere over TLS. How the server fares is answered at once, by what it told last; everything else is asked
 * of it. All that is not said to be otherwise happens on the one I/O thread.
 */
final class HttpListener {
    /** A server that has told nothing for so long is not well. */
    private static final int SILENCE_LIMIT_MS = 5_000;
    /** How often late clients are looked for, and a port that could not be had. */
    private static final int LOOK_SECONDS = 1;
    private static final int REQUEST_LINE_LIMIT_BYTES = 4 << 10;
    private static final int HEADERS_LIMIT_BYTES = 8 << 10;
    private static final int HANDSHAKE_LIMIT_SECONDS = 10;
    private static final int BACKLOG_LIMIT = 1024;
    private static final int REHEARSAL_LIMIT_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final InetSocketAddress address;
    private final MessageStream server;
    private final HttpConnections connections = new HttpConnections();
    private final Map<String, Function<PageQuery, HttpAnswer>> healthPages = HealthPages.all(() -> this.copies);
    /** Who waits for the server's replies, by their numbers. */
    private final Map<Long, Consumer<HttpAnswer>> waiting = new HashMap<>();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("http", true), EpollIoHandler.newFactory());
    private final ExecutorService sender = Executors.newSingleThreadExecutor(new DefaultThreadFactory("http-sender", true));
    private final ExecutorService handshakes = Executors.newSingleThreadExecutor(new DefaultThreadFactory("http-tls", true));
    private List<CopyStatus> copies;
    private boolean isInformed;
    private long heardNs;
    private long asked;
    /** What handshakes use; null as long as there are no usable certificates. */
    private TlsContext certificates;
    private boolean isListening;
    private String complaint;

    HttpListener(InetSocketAddress address, MessageStream server) {
        this.address = address;
        this.server = server;
    }

    /** Begins. Any thread. */
    void open() {
        loop.scheduleWithFixedDelay(this::look, 0, LOOK_SECONDS, TimeUnit.SECONDS);
    }

    private void look() {
        connections.closeLate(System.nanoTime());
        if (isInformed && !isListening) {
            new ServerBootstrap().group(loop).channel(EpollServerSocketChannel.class).option(ChannelOption.SO_BACKLOG, BACKLOG_LIMIT)
                    .option(ChannelOption.SO_REUSEADDR, true).childOption(ChannelOption.ALLOW_HALF_CLOSURE, true).childHandler(new Beginning()).bind(address)
                    .addListener((ChannelFuture bound) -> tellWhether(bound));
        }
    }

    private void tellWhether(ChannelFuture bound) {
        isListening = bound.isSuccess();
        if (isListening) {
            InetSocketAddress own = (InetSocketAddress) bound.channel().localAddress();
            TlsContext tls = isLocal() ? null : certificates;
            sender.execute(() -> rehearse(own, tls));
            send(new ProcessMessage.Listening(own.getPort()));
        } else if (!bound.cause().getMessage().equals(complaint)) {
            complaint = bound.cause().getMessage();
            send(new ProcessMessage.NotListening(complaint));
        }
    }

    /** Asks itself, so that the first client does not wait for what is loaded and compiled late: 0.2 s, and more on busy processors. */
    private void rehearse(InetSocketAddress own, TlsContext tls) {
        try (Socket plain = new Socket(own.getAddress(), own.getPort());
                Socket socket = tls == null ? plain : tls.socket(plain, own.getAddress().getHostAddress())) {
            socket.setSoTimeout(REHEARSAL_LIMIT_MS);
            socket.getOutputStream().write("GET /livez HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            LOG.debug("cannot ask itself", e);
        }
    }

    /** Whether only this host can connect, which takes no TLS. */
    private boolean isLocal() {
        return address.getAddress().isLoopbackAddress();
    }

    private void send(ProcessMessage message) {
        sender.execute(() -> {
            try {
                server.send(message);
            } catch (IOException ended) {
                LOG.debug("the server has ended", ended);
            }
        });
    }

    /** What the server has said. Not on the I/O thread: reads files. */
    void take(ProcessMessage message) {
        TlsContext loaded = message instanceof ProcessMessage.Certificates news && news.settings() != null ? load(news) : null;
        loop.execute(() -> {
            heardNs = System.nanoTime();
            switch (message) {
                case ProcessMessage.Health health -> learn(health.copies());
                // Files that are being replaced may not do now: what was read before stays in use, and the server tells when they have changed again.
                case ProcessMessage.Certificates news -> certificates = loaded == null && news.settings() != null ? certificates : loaded;
                case ProcessMessage.Reply reply -> waiting.remove(reply.number()).accept(reply.answer());
                default -> throw new IllegalStateException(message.toString());
            }
        });
    }

    /** The first time, this begins to listen: what the server told before was how to speak with clients. */
    private void learn(List<CopyStatus> news) {
        copies = news;
        if (!isInformed) {
            isInformed = true;
            look();
        }
    }

    private static TlsContext load(ProcessMessage.Certificates news) {
        try {
            return TlsContext.load(news.settings());
        } catch (TlsContext.UnusableException e) {
            LOG.warn("{}", e.getMessage());
            return null;
        }
    }

    /** Answers now or later. */
    private void answer(EndpointRequest request, Consumer<HttpAnswer> taker) {
        Function<PageQuery, HttpAnswer> page = healthPages.get(request.path());
        if (System.nanoTime() - heardNs > TimeUnit.MILLISECONDS.toNanos(SILENCE_LIMIT_MS)) {
            taker.accept(HttpAnswer.text(HttpAnswer.UNAVAILABLE, "the server says nothing"));
        } else if (page != null) {
            taker.accept(page.apply(new PageQuery(request.parameters(), false)));
        } else if (waiting.size() >= HttpConnections.LIMIT) {
            taker.accept(HttpAnswer.text(HttpAnswer.UNAVAILABLE, "too much has been asked"));
        } else {
            waiting.put(++asked, taker);
            send(new ProcessMessage.Asked(asked, request));
        }
    }

    /** Makes of a connection one that speaks HTTP. */
    private final class Beginning extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            if (!isLocal()) {
                if (certificates == null) {
                    channel.close();
                    return;
                }
                SslHandler encryption = new SslHandler(certificates.lenientServerEngine(), handshakes);
                encryption.setHandshakeTimeout(HANDSHAKE_LIMIT_SECONDS, TimeUnit.SECONDS);
                channel.pipeline().addLast(encryption);
            }
            channel.pipeline().addLast(new HttpServerCodec(new HttpDecoderConfig().setMaxInitialLineLength(REQUEST_LINE_LIMIT_BYTES)
                    .setMaxHeaderSize(HEADERS_LIMIT_BYTES)), new FlowControlHandler(), new HttpConnection(connections, HttpListener.this::answer));
        }
    }
}
