package dev.understudy.server.http;

import dev.understudy.serve.access.Authentication;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.access.Right;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.metrics.CopyStatus;
import dev.understudy.server.metrics.HostFacts;
import dev.understudy.server.metrics.Metrics;
import dev.understudy.server.metrics.ProgramFacts;
import dev.understudy.server.metrics.Sampler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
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
    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final Map<String, Function<PageQuery, HttpAnswer>> healthPages;
    private final Authorization access;
    private final Map<String, Route> routes = new ConcurrentHashMap<>(PageLayout.files());
    private final Runnable onClose;
    private final ExecutorService worker = newWorker("http-worker");
    private final ExecutorService prober = newWorker("http-health");
    private volatile boolean isStarted;

    Router(HttpSettings settings, Authentication authentication, Metrics metrics, Supplier<List<CopyStatus>> copies, Runnable onClose) {
        this.healthPages = HealthPages.all(() -> isStarted ? copies.get() : null);
        this.onClose = onClose;
        access = new Authorization(settings, authentication);
        routes.put("/metrics", new Route(false, question -> new HttpAnswer(HttpAnswer.OK, Metrics.CONTENT_TYPE, metrics.text(question.isAuthorized()))));
    }

    /** For a server, which also has pages. */
    Router(HttpSettings settings, Administration server, ProgramFacts program, Sampler samples) {
        this(settings, server.observation().authentication(), new Metrics(server, program, samples), () -> CopyStatus.all(server), samples::close);
        routes.put("/", new Route(true, new OverviewPage(server, samples, HostFacts.find().name())::answer));
        routes.putAll(new ContentPages(server.observation(), server.audits()).routes());
    }

    /** The databases are there that shall be. */
    void started(Supplier<String> status) {
        routes.put("/status", new Route(false, question -> HttpAnswer.json(status.get())));
        isStarted = true;
    }

    private static ExecutorService newWorker(String name) {
        return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(HttpConnections.LIMIT), new DefaultThreadFactory(name, true));
    }

    /** Does not block. The taker may be called on another thread. */
    void answer(EndpointRequest request, Consumer<HttpAnswer> taker) {
        // A probe needs no credentials, whose check may wait for the disk.
        Function<PageQuery, HttpAnswer> probe = Principal.of(Principal.Kind.STRANGER).may(request.path()) ? healthPages.get(request.path()) : null;
        try {
            (probe == null ? worker : prober).execute(() -> taker.accept(probe == null ? authorize(request) : make(probe, request, false)));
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
        return make(route.page(), request, principal.may(Right.BROWSE));
    }

    private static HttpAnswer make(Function<PageQuery, HttpAnswer> page, EndpointRequest request, boolean isAuthorized) {
        try {
            return page.apply(new PageQuery(request.parameters(), isAuthorized));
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
