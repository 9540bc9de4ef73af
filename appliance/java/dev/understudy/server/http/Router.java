package dev.understudy.server.http;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.serve.access.Authentication;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.access.Right;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.metrics.ContentMetrics;
import dev.understudy.server.metrics.CopyStatus;
import dev.understudy.server.metrics.HostFacts;
import dev.understudy.server.metrics.Metrics;
import dev.understudy.server.metrics.ProgramFacts;
import dev.understudy.server.metrics.Sampler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests that are authorized. Probes have a thread of their own, so a slow page does not delay them. */
final class Router implements AutoCloseable {
    private static final int SHORT_LIMIT_BYTES = 4 << 10;
    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final Map<String, Function<PageQuery, HttpAnswer>> healthPages;
    private final Authorization access;
    private final Map<String, Route> routes = new ConcurrentHashMap<>(PageLayout.files());
    private final MemoryBudget budget;
    private final Runnable onClose;
    private final ExecutorService worker = newWorker("http-worker");
    private final ExecutorService prober = newWorker("http-health");
    private volatile boolean isStarted;

    Router(HttpSettings settings, Authentication authentication, Metrics metrics, Supplier<List<CopyStatus>> copies, MemoryBudget budget, Runnable onClose) {
        this.budget = budget;
        this.healthPages = HealthPages.all(() -> isStarted ? copies.get() : null);
        this.onClose = onClose;
        access = new Authorization(settings, authentication);
        routes.put("/metrics", new Route(false, question -> scrape(metrics, question)));
    }

    /** For a server, which also has pages. */
    Router(HttpSettings settings, Administration server, ProgramFacts program, Sampler samples) {
        this(settings, server.observation().authentication(), new Metrics(server, program, samples), () -> CopyStatus.all(server),
                server.observation().budget(), samples::close);
        routes.put("/", new Route(true, new OverviewPage(server, samples, HostFacts.find().name())::answer));
        routes.putAll(new ContentPages(server.observation(), server.audits()).routes());
    }

    /** The databases are there that shall be. */
    void started(Supplier<String> status) {
        routes.put("/status", new Route(false, question -> HttpAnswer.json(status.get())));
        isStarted = true;
    }

    MemoryBudget budget() {
        return budget;
    }

    /** The metrics of contents grow with the databases, so they are written only as fast as the client reads. */
    private HttpAnswer scrape(Metrics metrics, PageQuery question) {
        ContentMetrics contents = question.isAuthorized() ? metrics.contents(question.memory()) : null;
        if (contents == null) {
            return new HttpAnswer(HttpAnswer.OK, Metrics.CONTENT_TYPE, metrics.text(question.isAuthorized()));
        }
        try {
            return new HttpAnswer(HttpAnswer.OK, Metrics.CONTENT_TYPE, metrics.text(true), new HttpAnswer.Rest() {
                @Override
                public CompletableFuture<byte[]> next() {
                    return CompletableFuture.completedFuture(contents).thenApplyAsync(ContentMetrics::next, worker);
                }

                @Override
                public void close() {
                    contents.close();
                }
            }, null);
        } catch (RuntimeException e) {
            contents.close();
            throw e;
        }
    }

    private static ExecutorService newWorker(String name) {
        return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(HttpConnections.LIMIT), new DefaultThreadFactory(name, true));
    }

    /** Does not block. The taker may be called on another thread. */
    void answer(EndpointRequest request, Consumer<HttpAnswer> taker) {
        // A probe needs no credentials, whose check may wait for the disk.
        Function<PageQuery, HttpAnswer> probe = Principal.of(Principal.Kind.STRANGER).may(request.path()) ? healthPages.get(request.path()) : null;
        try {
            (probe == null ? worker : prober).execute(() -> taker.accept(probe == null ? authorize(request) : make(probe, request, false, null)));
        } catch (RejectedExecutionException full) {
            taker.accept(HttpAnswer.text(HttpAnswer.UNAVAILABLE, "too many requests are waiting; try again later"));
        }
    }

    private HttpAnswer authorize(EndpointRequest request) {
        Route route = routes.get(request.path());
        if (route == null) {
            return HttpAnswer.text(HttpAnswer.NOT_FOUND, request.path().equals("/status") ? "the server is still starting; try again later"
                    : "there is no such page; try /status, /metrics, /readyz or /livez");
        }
        Principal principal = access.principal(request.credentials());
        if (!principal.may(request.path())) {
            HttpAnswer refusal = access.refusal();
            return route.isForPeople() && !request.parameters().containsKey("part") ? PageLayout.refusal(refusal) : refusal;
        }
        Reservation memory = budget.reserve("the answer");
        return hold(make(route.page(), request, principal.may(Right.BROWSE), memory), memory);
    }

    /** Keeps what the answer needs until it has been sent: its body, and the copy in the socket's buffer. A short one leaves at once. */
    private static HttpAnswer hold(HttpAnswer answer, Reservation memory) {
        HttpAnswer held = new HttpAnswer(answer.status(), answer.type(), answer.body(), answer.rest(), memory);
        try {
            long bodyBytes = answer.body().length <= SHORT_LIMIT_BYTES ? 0 : 2L * answer.body().length;
            memory.resize(bodyBytes + (answer.rest() == null ? 0 : memory.bytes()));
            return held;
        } catch (NoRoomException e) {
            held.release();
            return HttpAnswer.text(HttpAnswer.UNAVAILABLE, e.getMessage());
        }
    }

    /** @param memory null for a probe */
    private static HttpAnswer make(Function<PageQuery, HttpAnswer> page, EndpointRequest request, boolean isAuthorized, Reservation memory) {
        try {
            return page.apply(new PageQuery(request.parameters(), isAuthorized, memory));
        } catch (NoRoomException e) {
            return HttpAnswer.text(HttpAnswer.UNAVAILABLE, e.getMessage());
        } catch (RuntimeException | Error bug) {
            LOG.error("internal error while serving the HTTP request for {}; please report this bug", request.path(), bug);
            return HttpAnswer.text(HttpAnswer.FAILED, "internal error; see the server's log");
        }
    }

    @Override
    public void close() {
        onClose.run();
        worker.shutdownNow();
        prober.shutdownNow();
    }
}
