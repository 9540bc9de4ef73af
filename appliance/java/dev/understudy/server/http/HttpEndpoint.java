package dev.understudy.server.http;

import dev.understudy.net.tls.Tls;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.Observation;
import dev.understudy.server.metrics.ProgramFacts;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers over HTTP. Listening is left to a process of its own, which is given the answers. Neither its end nor a port that somebody else has may keep a
 * database from being served: both are said, and tried again.
 */
public final class HttpEndpoint implements AutoCloseable {
    /** How often it is looked whether the server fares otherwise than before. */
    private static final int LOOK_MS = 100;
    /** After so long a process that has ended is replaced. */
    private static final int PAUSE_MS = 1_000;
    /** Whoever has started the server can ask it at once; but it does not wait longer than this to be of use to others. */
    private static final int START_LIMIT_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final HttpSettings settings;
    private final Observation server;
    private final Tls tls;
    private final Router answers;
    private final Thread reader = Thread.ofPlatform().daemon().name("http").unstarted(this::listen);
    private final ScheduledExecutorService looker = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("http-health", true));
    private final CountDownLatch begun = new CountDownLatch(1);
    private volatile HttpProcess process;
    private volatile int port;
    private volatile boolean isClosed;

    private HttpEndpoint(HttpSettings settings, Observation server, Router answers) {
        this.settings = settings;
        this.server = server;
        this.tls = settings.isLocal() ? null : server.tls();
        this.answers = answers;
    }

    /**
     * Begins to listen. The server need not have databases yet.
     *
     * @param program around this
     */
    public static HttpEndpoint open(HttpSettings settings, Administration server, ProgramFacts program) {
        HttpEndpoint endpoint = new HttpEndpoint(settings, server.observation(), new Router(settings, server, program));
        endpoint.reader.start();
        endpoint.looker.scheduleWithFixedDelay(endpoint::look, 0, LOOK_MS, TimeUnit.MILLISECONDS);
        return endpoint;
    }

    /**
     * The databases are there that shall be.
     *
     * @param status tells in JSON who has which database, and how they fare
     */
    public void started(Supplier<String> status) {
        answers.started(status);
    }

    /** Returns when clients can connect, or it has been said why they cannot yet. */
    public void awaitListening() {
        try {
            if (!begun.await(START_LIMIT_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn("the process that is to listen takes long to start");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The port on which this listens; 0 while it does not. */
    int port() {
        return port;
    }

    private void look() {
        HttpProcess told = process;
        if (told != null) {
            try {
                told.tell(answers.copies(), tls);
            } catch (RuntimeException e) {
                LOG.warn("cannot tell how the databases fare", e);
            }
        }
    }

    private void listen() {
        while (!isClosed) {
            try (HttpProcess started = HttpProcess.start(settings)) {
                process = started;
                while (!isClosed) {
                    ProcessMessage message = started.receive();
                    if (!isClosed) {
                        take(message, started);
                    }
                }
            } catch (IOException ended) {
                port = 0;
                pause(ended);
            }
        }
    }

    private void pause(IOException reason) {
        try {
            if (!isClosed) {
                LOG.warn("the process that listened has ended, starting another: {}", reason.toString());
                deaf(HealthFacts.DeafRemote.Cause.PROCESS, "the process that listened has ended");
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void take(ProcessMessage message, HttpProcess from) {
        switch (message) {
            case ProcessMessage.Asked asked -> answers.make(asked.request(), answer -> from.send(new ProcessMessage.Reply(asked.number(), answer)));
            case ProcessMessage.Listening now -> {
                server.setDeafHttp(List.of());
                LOG.info("listening on {}://{}", settings.isLocal() ? "http" : "https",
                        NetUtil.toSocketAddressString(new InetSocketAddress(settings.address().getAddress(), now.port())));
                port = now.port();
                begun.countDown();
            }
            case ProcessMessage.NotListening not -> {
                LOG.warn("cannot listen on {}, trying again: {}", NetUtil.toSocketAddressString(settings.address()), not.reason());
                deaf(HealthFacts.DeafRemote.Cause.ADDRESS, not.reason());
                begun.countDown();
            }
            default -> throw new IllegalStateException(message.toString());
        }
    }

    private void deaf(HealthFacts.DeafRemote.Cause cause, String reason) {
        server.setDeafHttp(List.of(new HealthFacts.DeafRemote("--http=" + NetUtil.toSocketAddressString(settings.address()), cause, reason)));
    }

    /** Listens no more and closes all connections. */
    @Override
    public void close() {
        isClosed = true;
        reader.interrupt();
        looker.shutdownNow();
        if (process != null) {
            process.close();
        }
        answers.close();
    }
}
