package dev.understudy.bench;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A database of a million flows: its start, and the memory that a compaction, a client's first fetch and a new backup take. Each round has a new server. */
final class MillionWork implements Work {
    private static final String LABEL = "1,000,000 flows";
    private static final double ABOVE_REST_GOAL_MIB = 100;
    private static final long SETTLE_MILLIS = 6_000;
    private static final Duration COPY_LIMIT = Duration.ofMinutes(10);
    private static final Figure START = Figure.lower(LABEL, "exec to first answer", "s").goalOfPeer(0.5);
    private static final Figure START_CPU = Figure.lower(LABEL, "server CPU until then", "s").goalOfPeer(0.5);
    private static final Figure REST = Figure.lower(LABEL, "resident at rest", "MiB").goalOfPeer(0.3);
    private static final Cost COMPACTION = new Cost("compaction", Double.NaN);
    private static final Cost FETCH = new Cost("first fetch", Double.NaN);
    private static final Cost COPY = new Cost("a backup's first copy", 20);

    private interface Task {
        void run() throws IOException;
    }

    private record Cost(Figure time, Figure memory) {
        Cost(String task, double goalSeconds) {
            this(Figure.lower(LABEL, task, "s").goal(goalSeconds), Figure.lower(LABEL, task + ", peak above rest", "MiB").goal(ABOVE_REST_GOAL_MIB));
        }

        void measure(MeasuredServer server, double restMib, Sample sample, Task task) throws IOException {
            server.figures().forgetPeak();
            long start = System.nanoTime();
            task.run();
            sample.record(time, (System.nanoTime() - start) / 1e9);
            sample.record(memory, Math.max(0, server.figures().peakMib() - restMib));
        }
    }

    @Override
    public String name() {
        return "million";
    }

    @Override
    public List<Figure> figures() {
        return List.of(START, START_CPU, REST, COMPACTION.time, COMPACTION.memory, FETCH.time, FETCH.memory, COPY.time, COPY.memory);
    }

    @Override
    public Stand open(ServerKind kind, Path directory) {
        return sample -> {
            Path active = Files.createDirectory(directory.resolve("active"));
            Path backup = Files.createDirectory(directory.resolve("backup"));
            new SeedFile(1, 0, 1_000_000).write(active.resolve("db"));
            SeedFile.EMPTY.write(backup.resolve("db"));
            try (MeasuredServer server = MeasuredServer.startAndAwaitAnswer(kind, active)) {
                sample.record(START, (System.nanoTime() - server.startedAt()) / 1e9);
                sample.record(START_CPU, server.figures().cpuMicros() / 1e6);
                Pause.millis(SETTLE_MILLIS);
                double restMib = server.figures().residentMib();
                sample.record(REST, restMib);
                COMPACTION.measure(server, restMib, sample, () -> server.control("ovsdb-server/compact", BenchSchema.DATABASE));
                FETCH.measure(server, restMib, sample, () -> fetch(server));
                COPY.measure(server, restMib, sample, () -> copy(kind, backup, server));
            }
            Tree.delete(active);
            Tree.delete(backup);
        };
    }

    private static void fetch(MeasuredServer server) throws IOException {
        try (Connection client = server.connect()) {
            client.call(Requests.monitorAll(), Template.FIRST_VALUE, 0);
        }
    }

    /** A backup shows all of its first copy at once, so one row that it did not have stands for all. */
    private static void copy(ServerKind kind, Path directory, MeasuredServer source) throws IOException {
        try (MeasuredServer backup = MeasuredServer.start(kind, directory, "--sync-from=unix:" + source.socket())) {
            Waiting.until(COPY_LIMIT, () -> {
                try (Connection client = backup.connect()) {
                    client.call(Requests.requireByName(), Template.FIRST_VALUE, Template.FIRST_VALUE);
                    return true;
                }
            }, () -> "the backup has no copy");
            // Freeing its rows is not part of the copy.
            backup.force();
        }
    }
}
