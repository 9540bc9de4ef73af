package dev.understudy.bench;

import dev.understudy.support.Json;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Pair;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * How much later than at the active server a transaction is seen at the backup: from a writer's having its acknowledgement to a client's having the
 * update from the backup. One that is seen earlier counts as 0.
 *
 * @param name the name on the command line
 * @param rate transactions a second, evenly spaced
 * @param count how many a round has
 * @param pairs makes the pairs
 */
record LagWork(String name, int rate, int count, Pairs pairs) implements Work {
    private static final double GOAL_MS = 20;
    /** The request's second number is the sequence. */
    private static final int SEQUENCE_OFFSET = 1;
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private String label() {
        return String.format(java.util.Locale.ROOT, "replication at %,d transactions a second", rate);
    }

    private Figure median() {
        return Figure.lower(label(), "lag, p50", "ms");
    }

    private Figure tail() {
        return Figure.lower(label(), "lag, p99", "ms").goal(GOAL_MS);
    }

    private Figure worst() {
        return Figure.lower(label(), "lag, max", "ms");
    }

    private Figure latency() {
        return Figure.lower(label(), "a writer's p50", "us");
    }

    @Override
    public List<Figure> figures() {
        return List.of(median(), tail(), worst(), latency());
    }

    @Override
    public double roundsLimitSeconds() {
        return Double.POSITIVE_INFINITY;
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        LagStand stand = new LagStand(pairs.local(kind, directory, BenchSchema.PAIR, member -> SeedFile.EMPTY.write(member.database())));
        stand.round((_, _) -> { });
        return stand;
    }

    private final class LagStand implements Stand {
        private final Pair pair;
        private long first = Template.FIRST_VALUE;

        LagStand(Pair pair) {
            this.pair = pair;
        }

        @Override
        public void round(Sample sample) throws IOException {
            AtomicLongArray sent = new AtomicLongArray(count);
            AtomicLongArray acknowledged = new AtomicLongArray(count);
            AtomicLongArray seen = new AtomicLongArray(count);
            try (Client watcher = Client.open(pair.backup().address(), LIMIT); Connection writer = Connection.open(pair.active().socket())) {
                watcher.call("monitor", "['Bench','m',{'Port':{'columns':['sequence']}}]", LIMIT);
                Thread watching = Thread.ofPlatform().daemon().start(() -> watch(watcher, seen));
                Thread reading = Thread.ofPlatform().daemon().start(() -> read(writer, acknowledged));
                write(writer, sent);
                reading.join();
                watching.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
            first += count;
            Latencies lags = new Latencies(count);
            Latencies latencies = new Latencies(count);
            for (int i = 0; i < count; i++) {
                if (acknowledged.get(i) == 0 || seen.get(i) == 0) {
                    throw new IOException("transaction " + i + " was not " + (seen.get(i) == 0 ? "seen" : "acknowledged"));
                }
                lags.add(Math.max(0, seen.get(i) - acknowledged.get(i)));
                latencies.add(acknowledged.get(i) - sent.get(i));
            }
            sample.record(median(), lags.micros(0.5) / 1e3);
            sample.record(tail(), lags.micros(0.99) / 1e3);
            sample.record(worst(), lags.micros(1) / 1e3);
            sample.record(latency(), latencies.micros(0.5));
        }

        private void write(Connection writer, AtomicLongArray sent) throws IOException {
            Template request = Requests.insert();
            long start = System.nanoTime();
            for (int i = 0; i < count; i++) {
                Pause.until(start + i * 1_000_000_000L / rate);
                sent.set(i, System.nanoTime());
                writer.send(request, Template.FIRST_VALUE + i, first + i);
                writer.flush();
            }
        }

        private void read(Connection writer, AtomicLongArray acknowledged) {
            int[] done = {0};
            try {
                while (done[0] < count) {
                    writer.receive((_, arrival) -> {
                        if (arrival == Arrival.REPLY) {
                            acknowledged.set(done[0]++, System.nanoTime());
                        }
                    });
                }
            } catch (IOException e) {
                System.err.println("the writer's connection: " + e.getMessage());
            }
        }

        private void watch(Client watcher, AtomicLongArray seen) {
            int left = count;
            try {
                while (left > 0) {
                    Map<String, Object> update = watcher.notification(LIMIT);
                    long now = System.nanoTime();
                    for (Object row : Json.map(Json.map(Json.list(update.get("params")).get(1)).get("Port")).values()) {
                        long number = (Long) Json.map(Json.map(row).get("new")).get("sequence") - SEQUENCE_OFFSET - first;
                        if (number >= 0 && number < count) {
                            seen.set((int) number, now);
                            left--;
                        }
                    }
                }
            } catch (SocketTimeoutException e) {
                System.err.println(left + " of " + count + " transactions were not seen at the backup");
            } catch (IOException e) {
                System.err.println("the watcher's connection: " + e.getMessage());
            }
        }

        @Override
        public void close() {
            pair.close();
        }
    }
}
