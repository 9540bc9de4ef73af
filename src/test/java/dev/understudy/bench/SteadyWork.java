package dev.understudy.bench;

import java.nio.file.Path;
import java.util.List;

/** A writer of small rows, one each millisecond, on a server that has just loaded its database. Each round has a new server. */
record SteadyWork(String name, SeedFile seed) implements Work {
    private static final int WRITES = 100_000;
    private static final String LABEL = "one small insert each millisecond, 100,000 flows loaded";
    private static final Figure MEDIAN = Figure.lower(LABEL, "p50", "us");
    private static final Figure TAIL = Figure.lower(LABEL, "p99", "us").goalOfPeer(1);
    private static final Figure FAR_TAIL = Figure.lower(LABEL, "p99.9", "us").goalOfPeer(1);
    private static final Figure LONGEST = Figure.lower(LABEL, "longest write", "us").goalOfPeer(0.5);
    private static final Figure PAUSE = Figure.lower(LABEL, "longest pause of the JVM", "ms").goal(10);

    @Override
    public int rounds() {
        return 1;
    }

    @Override
    public List<Figure> figures() {
        return List.of(MEDIAN, TAIL, FAR_TAIL, LONGEST, PAUSE);
    }

    @Override
    public Stand open(ServerKind kind, Path directory) {
        JvmPauses pauses = new JvmPauses(directory);
        return sample -> {
            seed.write(directory.resolve("db"));
            try (MeasuredServer server = MeasuredServer.startAndAwaitAnswer(pauses.logging(kind), directory); Connection connection = server.connect()) {
                SteadyClient client = new SteadyClient(connection, Requests.insert(), Template.FIRST_VALUE);
                Latencies latencies = new Latencies(WRITES);
                pauses.forget();
                for (int i = 0; i < WRITES; i++) {
                    latencies.add(client.next());
                }
                sample.record(MEDIAN, latencies.micros(0.5));
                sample.record(TAIL, latencies.micros(0.99));
                sample.record(FAR_TAIL, latencies.micros(0.999));
                sample.record(LONGEST, latencies.micros(1));
                pauses.longestMs().ifPresent(longest -> sample.record(PAUSE, longest));
            }
        };
    }
}
