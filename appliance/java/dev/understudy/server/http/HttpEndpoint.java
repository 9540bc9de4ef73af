package dev.understudy.server.http;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.net.socket.TcpOptions;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsEngines;
import dev.understudy.net.wire.TlsHandler;
import dev.understudy.serve.access.Authentication;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.Observation;
import dev.understudy.server.metrics.CopyStatus;
import dev.understudy.server.metrics.Metrics;
import dev.understudy.server.metrics.ProgramFacts;
import dev.understudy.server.metrics.Sampler;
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
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens for HTTP: in plain text on loopback, and elsewhere over TLS. It has its own I/O thread, so database clients do not delay probes. A port that is
 * taken does not stop the server: it is reported and retried.
 */
public final class HttpEndpoint implements AutoCloseable {
    /** How often late clients are closed, and a port that was taken is retried. */
    private static final int LOOK_SECONDS = 1;

    private static final int REQUEST_LINE_LIMIT_BYTES = 4 << 10;
    private static final int HEADERS_LIMIT_BYTES = 8 << 10;
    private static final int BACKLOG_CONNECTIONS = 1_024;
    private static final int END_LIMIT_SECONDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final HttpSettings settings;
    private final Consumer<List<HealthFacts.DeafRemote>> onDeaf;
    private final Tls tls;
    private final Router answers;
    private final HttpConnections connections = new HttpConnections();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("http", true), EpollIoHandler.newFactory());
    private final ExecutorService handshakes = Executors.newSingleThreadExecutor(new DefaultThreadFactory("http-tls", true));
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();

    private volatile int port;
    private String lastFailure;

    private HttpEndpoint(HttpSettings settings, Tls tls, Consumer<List<HealthFacts.DeafRemote>> onDeaf, Router answers) {
        this.settings = settings;
        this.onDeaf = onDeaf;
        this.tls = settings.isLocal() ? null : tls;
        this.answers = answers;
    }

    /**
     * Begins to listen. The server need not have databases yet.
     *
     * @param program around this
     */
    public static HttpEndpoint open(HttpSettings settings, Administration server, ProgramFacts program) {
        Observation observation = server.observation();
        return new HttpEndpoint(settings, observation.tls(), observation::setDeafHttp, new Router(settings, server, program, Sampler.start(server))).open();
    }

    /**
     * The same for a witness, which has probes, a status and metrics.
     *
     * @param onDeaf told why clients cannot connect; the list is empty once they can
     */
    public static HttpEndpoint open(HttpSettings settings, Tls tls, Supplier<HealthJudgement> health, Metrics metrics,
            Consumer<List<HealthFacts.DeafRemote>> onDeaf) {
        Router router = new Router(settings, new Authentication(TlsNames.NONE), metrics, () -> List.of(CopyStatus.ofWitness(health.get())),
                MemoryBudget.of(Runtime.getRuntime().maxMemory(), Long.MAX_VALUE), () -> { });
        return new HttpEndpoint(settings, tls, onDeaf, router).open();
    }

    private HttpEndpoint open() {
        loop.scheduleWithFixedDelay(this::look, 0, LOOK_SECONDS, TimeUnit.SECONDS);
        return this;
    }

    /**
     * Call when all databases are open.
     *
     * @param status returns the status as JSON
     */
    public void started(Supplier<String> status) {
        answers.started(status);
    }

    /** Returns when clients can connect, or the reason why they cannot has been reported. */
    public void awaitListening() {
        Optional.ofNullable(tls).ifPresent(Tls::look);
        firstAttempt.join();
    }

    /** Zero while it does not listen. */
    int port() {
        return port;
    }

    private void look() {
        connections.closeLate(System.nanoTime());
        connections.closeStalled(System.nanoTime(), answers.budget().partBytes());
        if (port == 0) {
            new ServerBootstrap().group(loop).channel(EpollServerSocketChannel.class).option(ChannelOption.SO_BACKLOG, BACKLOG_CONNECTIONS)
                    .option(ChannelOption.SO_REUSEADDR, true).childOption(ChannelOption.ALLOW_HALF_CLOSURE, true).childHandler(new Initializer())
                    .childOption(ChannelOption.IP_TOS, TcpOptions.TRAFFIC_CLASS).bind(settings.address()).addListener((ChannelFuture bound) -> report(bound));
        }
    }

    private void report(ChannelFuture bound) {
        if (bound.isSuccess()) {
            InetSocketAddress own = new InetSocketAddress(settings.address().getAddress(), ((InetSocketAddress) bound.channel().localAddress()).getPort());
            onDeaf.accept(List.of());
            LOG.info("listening on {}://{}", tls == null ? "http" : "https", NetUtil.toSocketAddressString(own));
            port = own.getPort();
        } else if (!Objects.equals(bound.cause().getMessage(), lastFailure)) {
            lastFailure = bound.cause().getMessage();
            String address = NetUtil.toSocketAddressString(settings.address());
            LOG.warn("cannot listen on {}, trying again: {}; check that the --http address belongs to this host and is free", address, lastFailure);
            onDeaf.accept(List.of(new HealthFacts.DeafRemote("--http=" + address, HealthFacts.DeafRemote.Cause.ADDRESS, lastFailure)));
        }
        firstAttempt.complete(null);
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        loop.shutdownGracefully(0, END_LIMIT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly(END_LIMIT_SECONDS, TimeUnit.SECONDS);
        handshakes.shutdownNow();
        answers.close();
    }

    private final class Initializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            HttpConnection connection = new HttpConnection(connections, answers::answer);
            if (tls != null) {
                TlsContext context = tls.loaded();
                if (context == null) {
                    channel.close();
                    return;
                }
                TlsEngines.Session session = context.engines().accept("HTTP " + TlsHandler.host(channel));
                // A probe has no certificate, and an operator may have the token instead.
                session.engine().setWantClientAuth(context.verifies());
                channel.pipeline().addLast(new TlsHandler(session, handshakes, connection::isAnswering, channel::close));
            }
            channel.pipeline().addLast(new HttpServerCodec(new HttpDecoderConfig().setMaxInitialLineLength(REQUEST_LINE_LIMIT_BYTES)
                    .setMaxHeaderSize(HEADERS_LIMIT_BYTES)), new FlowControlHandler(), connection);
        }
    }
}
