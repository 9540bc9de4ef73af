package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Shows whether a server's memory grows in a night of load, while its database keeps its size: rows come and go, so do clients with monitors, and the file is
 * compacted. Takes a number of minutes, and then the options of {@link Bench}; see docs/performance.md.
 */
public final class NightBench implements Work {
    private static final String LABEL = "a night of load";
    private static final Figure EARLY = Figure.lower(LABEL, "resident, end of the first eighth", "MiB");
    private static final Figure LATE = Figure.lower(LABEL, "resident, end of the night", "MiB");
    private static final Figure GROWTH = Figure.lower(LABEL, "the one to the other", "times").goal(1.1);
    private static final SeedFile SEED = new SeedFile(0, 0, 100_000);
    /** Memory rises and falls between collections, so each figure is the mean of one of so many parts of the night. */
    private static final int PARTS = 16;
    private static final int LIVE_PORTS = 20_000;
    private static final int WATCHERS = 50;
    private static final int VISIT_MS = 500;
    private static final int VISITS_A_FETCH = 60;
    private static final int VISITS_A_COMPACTION = 120;

    private final Duration length;
    private volatile boolean isOver;

    private NightBench(Duration length) {
        this.length = length;
    }

    public static void main(String[] arguments) throws IOException {
        Duration length = Duration.ofMinutes(Long.parseLong(arguments[0]));
        System.exit(Bench.run(List.of(arguments).subList(1, arguments.length), List.of(new NightBench(length)), "\n" + length.toMinutes() + " minutes.\n"));
    }

    @Override
    public String name() {
        return "night";
    }

    @Override
    public int rounds() {
        return 1;
    }

    @Override
    public List<Figure> figures() {
        return List.of(EARLY, LATE, GROWTH);
    }

    @Override
    public Stand open(ServerKind kind, Path directory) {
        return sample -> {
            SEED.write(directory.resolve("db"));
            try (MeasuredServer server = MeasuredServer.startAndAwaitAnswer(kind, directory); ExecutorService threads = Executors.newCachedThreadPool()) {
                isOver = false;
                List<Future<Void>> load = List.<Callable<Void>>of(() -> write(server), () -> visit(server)).stream().map(threads::submit).toList();
                List<Double> means = new ArrayList<>();
                try {
                    while (means.size() < PARTS && load.stream().noneMatch(Future::isDone)) {
                        means.add(meanResidentMib(server));
                        System.err.printf("%s, part %d of %d: %.0f MiB%n", kind.name(), means.size(), PARTS, means.getLast());
                    }
                } finally {
                    isOver = true;
                }
                await(load);
                sample.record(EARLY, means.get(1));
                sample.record(LATE, means.getLast());
                sample.record(GROWTH, means.getLast() / means.get(1));
            }
        };
    }

    private double meanResidentMib(MeasuredServer server) throws IOException {
        long seconds = length.toSeconds() / PARTS;
        double sum = 0;
        for (long second = 0; second < seconds; second++) {
            Pause.millis(1_000);
            sum += server.figures().residentMib();
        }
        return sum / seconds;
    }

    /** Each millisecond a port comes, and an old one goes. */
    private Void write(MeasuredServer server) throws IOException {
        try (Connection connection = server.connect()) {
            SteadyClient client = new SteadyClient(connection, Requests.insert(), Template.FIRST_VALUE + LIVE_PORTS);
            Template delete = Requests.deleteInserted();
            while (!isOver) {
                client.next();
                connection.call(delete, client.value(), client.value() - LIVE_PORTS);
            }
        }
        return null;
    }

    /** Clients come, each with a condition that nobody had before, and the oldest goes. Now and then one watches all, and reads none of the updates. */
    private Void visit(MeasuredServer server) throws IOException {
        Deque<Connection> watchers = new ArrayDeque<>();
        try {
            for (long visit = 1; !isOver; visit++) {
                watchers.addLast(server.connect());
                watchers.getLast().call(visit % VISITS_A_FETCH == 0 ? Requests.monitorAll() : Requests.monitorInserted(), Template.FIRST_VALUE,
                        Template.FIRST_VALUE + visit * VISIT_MS);
                if (watchers.size() > WATCHERS) {
                    watchers.removeFirst().close();
                }
                if (visit % VISITS_A_COMPACTION == 0) {
                    server.control("ovsdb-server/compact", BenchSchema.DATABASE);
                }
                Pause.millis(VISIT_MS);
            }
        } finally {
            for (Connection watcher : watchers) {
                watcher.close();
            }
        }
        return null;
    }

    private static void await(List<Future<Void>> load) throws IOException {
        try {
            for (Future<Void> one : load) {
                one.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
