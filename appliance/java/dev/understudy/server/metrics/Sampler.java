package dev.understudy.server.metrics;

import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.ObservedDatabase;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is looked at all the time rather than when somebody asks: how much databases do in each second, and numbers that are had only by asking their
 * writers, which may be busy. For those a thread of its own waits, and what it was told last is shown.
 */
public final class Sampler implements AutoCloseable {
    private static final int MEMORY_INTERVAL_SECONDS = 5;
    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final Administration server;
    private final Map<String, Trend> trends = new ConcurrentHashMap<>();
    private final Thread memoryThread;
    private final Thread trendThread;
    private volatile SortedMap<String, Long> memory = new TreeMap<>();
    private volatile long nextMs;

    private Sampler(Administration server) {
        this.server = server;
        this.memoryThread = Thread.ofPlatform().daemon().name("http-memory").unstarted(() -> repeat(this::askForMemory, MEMORY_INTERVAL_SECONDS));
        this.trendThread = Thread.ofPlatform().daemon().name("http-trends").unstarted(() -> repeat(this::look, 1));
    }

    public static Sampler start(Administration server) {
        Sampler samples = new Sampler(server);
        samples.memoryThread.start();
        samples.trendThread.start();
        return samples;
    }

    private static void repeat(Runnable look, int intervalSeconds) {
        try {
            while (true) {
                guarded(look);
                TimeUnit.SECONDS.sleep(intervalSeconds);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private static void guarded(Runnable look) {
        try {
            look.run();
        } catch (RuntimeException e) {
            LOG.debug("cannot sample the databases for the status page's charts", e);
        }
    }

    private void askForMemory() {
        nextMs = System.currentTimeMillis() + TimeUnit.SECONDS.toMillis(MEMORY_INTERVAL_SECONDS);
        memory = server.memory();
    }

    private void look() {
        List<ObservedDatabase> databases = server.observation().databases();
        databases.forEach(database -> trends.computeIfAbsent(database.name(), name -> new Trend()).look(database.commits(), database.timings().reply()));
        trends.keySet().retainAll(databases.stream().map(ObservedDatabase::name).toList());
    }

    /** What a database did lately, the oldest first. */
    public List<Trend.Point> trend(String database) {
        Trend trend = trends.get(database);
        return trend == null ? List.of() : trend.points();
    }

    /** What memory holds, as the control command {@code memory/show} says it. */
    SortedMap<String, Long> memory() {
        return memory;
    }

    /** When it is asked next, in ms since 1970. */
    long nextMs() {
        return nextMs;
    }

    @Override
    public void close() {
        memoryThread.interrupt();
        trendThread.interrupt();
    }
}
