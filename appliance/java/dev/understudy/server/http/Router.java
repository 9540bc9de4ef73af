package dev.understudy.server.http;

import dev.understudy.server.assembly.Administration;
import dev.understudy.server.metrics.CopyStatus;
import dev.understudy.server.metrics.HostFacts;
import dev.understudy.server.metrics.Metrics;
import dev.understudy.server.metrics.ProgramFacts;
import dev.understudy.server.metrics.Sampler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes what a server answers to those who may have it, one answer after the other. */
final class Router implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final Administration server;
    private final Authorization access;
    private final Map<String, Route> routes = new ConcurrentHashMap<>(PageLayout.files());
    private final Sampler samples;
    private final ExecutorService worker = Executors.newSingleThreadExecutor(new DefaultThreadFactory("http-worker", true));
    private volatile boolean isStarted;

    Router(HttpSettings settings, Administration server, ProgramFacts program) {
        this.server = server;
        access = new Authorization(settings);
        samples = Sampler.start(server);
        Metrics metrics = new Metrics(server, program, samples);
        routes.put("/metrics", new Route(Authorization.Audience.OPERATORS, false,
                question -> new HttpAnswer(HttpAnswer.OK, Metrics.CONTENT_TYPE, metrics.text(question.isAuthorized()))));
        routes.put("/", new Route(Authorization.Audience.OPERATORS, true, new OverviewPage(server, samples, HostFacts.find().name())::answer));
        routes.putAll(new ContentPages(server.observation(), server.audits()).routes());
    }

    /** The databases are there that shall be. */
    void started(Supplier<String> status) {
        routes.put("/status", new Route(Authorization.Audience.OPERATORS, false, question -> HttpAnswer.json(status.get())));
        isStarted = true;
    }

    /** What the server is for each database; null before it has started. */
    List<CopyStatus> copies() {
        return isStarted ? CopyStatus.all(server) : null;
    }

    /** Makes an answer on another thread, which then gives it to the taker. */
    void make(EndpointRequest request, Consumer<HttpAnswer> taker) {
        worker.execute(() -> taker.accept(answer(request)));
    }

    private HttpAnswer answer(EndpointRequest request) {
        Route route = routes.get(request.path());
        if (route == null) {
            return HttpAnswer.text(HttpAnswer.NOT_FOUND, "there is no such page");
        }
        boolean isAuthorized = access.allows(Authorization.Audience.AUTHORIZED, request.credentials());
        if (!isAuthorized && !access.allows(route.audience(), request.credentials())) {
            HttpAnswer refusal = access.refusal();
            return route.isForPeople() && !request.parameters().containsKey("part") ? PageLayout.refusal(refusal) : refusal;
        }
        try {
            return route.page().apply(new PageQuery(request.parameters(), isAuthorized));
        } catch (RuntimeException | Error bug) {
            LOG.error("internal error in the answer to {}", request.path(), bug);
            return HttpAnswer.text(HttpAnswer.FAILED, "internal error; the log of the server has more");
        }
    }

    @Override
    public void close() {
        samples.close();
        worker.shutdownNow();
    }
}
