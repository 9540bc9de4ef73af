package dev.understudy.bench;

import dev.understudy.support.pair.Pair;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A backup that was away while the active server went on.
 *
 * @param name the name on the command line
 * @param seed what the database holds before
 * @param missed how many transactions the backup misses
 * @param pairs makes the pairs
 */
record CatchUpWork(String name, SeedFile seed, int missed, Pairs pairs) implements Work {
    private static final double GOAL_SECONDS = 2;
    private static final int IN_FLIGHT = 16;
    private static final int ROUNDS = 3;

    private String label() {
        return String.format(java.util.Locale.ROOT, "a backup that missed %,d transactions starts, %,d flows", missed, seed.flows());
    }

    private Figure seconds() {
        return Figure.lower(label(), "exec to having them", "s").goal(GOAL_SECONDS);
    }

    private Figure volume() {
        return Figure.lower(label(), "received from the active server", "MB");
    }

    @Override
    public List<Figure> figures() {
        return List.of(seconds(), volume());
    }

    @Override
    public int rounds() {
        return ROUNDS;
    }

    @Override
    public double roundsLimitSeconds() {
        return Double.POSITIVE_INFINITY;
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        return new CatchUpStand(pairs.wired(kind, BenchSchema.PAIR, member -> seed.write(member.database())));
    }

    private final class CatchUpStand implements Stand {
        private final Pair pair;
        private long value = Template.FIRST_VALUE;

        CatchUpStand(Pair pair) {
            this.pair = pair;
        }

        @Override
        public void round(Sample sample) throws IOException {
            pair.backup().stop();
            LongSupplier values = () -> ++value;
            try (Connection client = Connection.open(pair.active().socket())) {
                if (new ClosedLoop(List.of(client), IN_FLIGHT, Requests.insert(), values).run(missed).failures() > 0) {
                    throw new IOException("not all writes were accepted");
                }
            }
            long before = pair.backup().host().receivedBytes();
            long start = System.nanoTime();
            pair.restartBackup();
            pair.awaitReady();
            sample.record(seconds(), (System.nanoTime() - start) / 1e9);
            sample.record(volume(), (pair.backup().host().receivedBytes() - before) / 1e6);
        }

        @Override
        public void close() {
            pair.close();
        }
    }
}
