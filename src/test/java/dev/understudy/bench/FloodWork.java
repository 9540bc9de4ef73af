package dev.understudy.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A well-behaved writer beside each {@link Flood}, first of a few clients and then of ten times as many. Each flood has a new server. If the server exits or
 * stalls, the figures are {@link Table#FAILED}, and the reason goes to standard error.
 */
final class FloodWork implements Work {
    private static final SeedFile SEED = new SeedFile(0, 0, 20_000);
    private static final String HEAP = "-Xmx128m ";
    private static final List<Integer> CLIENTS = List.of(3, 30);
    private static final int WARM_UP_WRITES = 5_000;
    private static final long MEASURED_NS = TimeUnit.SECONDS.toNanos(3);
    /** A server has stalled if a write is still unanswered this long after the measured time. */
    private static final long STALL_LIMIT_NS = TimeUnit.SECONDS.toNanos(12);
    private static final long WRITE_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long REWRITE_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(25);

    @Override
    public String name() {
        return "floods";
    }

    @Override
    public int rounds() {
        return 1;
    }

    private static Figure latency(Flood flood, int clients) {
        return Figure.lower(flood.label() + ", " + clients + " clients", "another client's write, p99", "ms").goalOfPeer(1);
    }

    private static Figure memory(Flood flood, int clients) {
        return Figure.lower(latency(flood, clients).work(), "peak resident memory", "MiB");
    }

    @Override
    public List<Figure> figures() {
        return Stream.of(Flood.values()).flatMap(flood -> CLIENTS.stream().flatMap(count -> Stream.of(latency(flood, count), memory(flood, count)))).toList();
    }

    @Override
    public Stand open(ServerKind kind, Path directory) {
        ServerKind limited = new ServerKind(kind.name(), kind.program(), HEAP + kind.jvmOptions());
        return sample -> {
            for (Flood flood : Flood.values()) {
                SEED.write(directory.resolve("db"));
                try (MeasuredServer server = MeasuredServer.startAndAwaitAnswer(limited, directory);
                        ExecutorService threads = Executors.newCachedThreadPool()) {
                    try {
                        measure(kind, flood, server, threads, sample);
                    } finally {
                        threads.shutdownNow();
                        server.force();
                    }
                }
            }
        };
    }

    private static void measure(ServerKind kind, Flood flood, MeasuredServer server, ExecutorService threads, Sample sample) throws IOException {
        try (Connection writer = server.connect()) {
            Template write = Requests.updatePort();
            for (int i = 0; i < WARM_UP_WRITES; i++) {
                writer.call(write, Template.FIRST_VALUE, Template.FIRST_VALUE + i);
            }
            List<Connection> bad = connectAll(server);
            server.figures().forgetPeak();
            if (flood == Flood.PAUSED_READERS) {
                threads.submit(() -> rewriteFlows(server));
            }
            int started = 0;
            double p99Ms = 0;
            for (int clients : CLIENTS) {
                for (; started < clients; started++) {
                    Connection client = bad.get(started);
                    threads.submit(() -> {
                        flood.run(client, threads);
                        return null;
                    });
                }
                String label = "floods, " + kind.name() + ": " + latency(flood, clients).work();
                if (p99Ms == Table.FAILED) {
                    // The writer is disconnected or still waiting, so only the memory is measured.
                    Pause.until(System.nanoTime() + MEASURED_NS);
                } else {
                    p99Ms = attempt(label, threads, () -> p99Ms(writer, write));
                }
                sample.record(latency(flood, clients), p99Ms);
                sample.record(memory(flood, clients), attempt(label + ": the server has exited", threads, server.figures()::peakMib));
            }
        }
    }

    /** All clients connect before the flood, because a busy server would accept only some of them within the measured time. */
    private static List<Connection> connectAll(MeasuredServer server) throws IOException {
        List<Connection> clients = new ArrayList<>();
        while (clients.size() < CLIENTS.getLast()) {
            clients.add(server.connect());
            clients.getLast().call(Requests.echo(), Template.FIRST_VALUE, 0);
        }
        return clients;
    }

    private static double attempt(String label, ExecutorService threads, Callable<Double> measurement) throws IOException {
        try {
            return threads.submit(measurement).get(MEASURED_NS + STALL_LIMIT_NS, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            System.err.println(label + ": " + (e instanceof TimeoutException ? "the server has stalled" : e.getCause()));
            return Table.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static double p99Ms(Connection writer, Template write) throws IOException {
        Latencies latencies = new Latencies(0);
        long endNs = System.nanoTime() + MEASURED_NS;
        for (long sentNs = System.nanoTime(); sentNs < endNs; sentNs = System.nanoTime()) {
            writer.call(write, Template.FIRST_VALUE, Template.FIRST_VALUE + latencies.size());
            // The writes that were due meanwhile count too, or one long pause would not show in the p99.
            for (long waitedNs = System.nanoTime() - sentNs; waitedNs > 0; waitedNs -= WRITE_PERIOD_NS) {
                latencies.add(waitedNs);
            }
            Pause.until(sentNs + WRITE_PERIOD_NS);
        }
        return latencies.micros(0.99) / 1e3;
    }

    /** Produces the updates that paused readers miss, until interrupted. Inserts would add the database's growth to the memory figures. */
    private static Void rewriteFlows(MeasuredServer server) throws IOException {
        try (FleetRpc rpc = new FleetRpc(server.socket(), BenchSchema.DATABASE)) {
            for (int i = 0; ; i++) {
                long sentNs = System.nanoTime();
                rpc.transact("{'op':'update','table':'Flow','where':[['logical_datapath','==',['uuid','%s']]],'row':{'actions':'%0100d'}}"
                        .formatted(SeedFile.datapath(i), i));
                Pause.until(sentNs + REWRITE_PERIOD_NS);
            }
        }
    }
}
