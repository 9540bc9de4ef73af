package dev.understudy.bench;

import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Pair;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Small transactions to an active server while a backup follows, in a closed loop.
 *
 * @param name the name on the command line
 * @param clients how many connections
 * @param inFlight how many requests each keeps in flight
 * @param requests how many a round sends in all
 * @param pairs makes the pairs
 */
record PairThroughputWork(String name, int clients, int inFlight, int requests, Pairs pairs) implements Work {
    private static final double PEER_SHARE = 1.5;
    private static final double WARM_UP_LIMIT_SECONDS = 4;

    private String label() {
        return "small insert with a backup, " + (clients == 1 ? "one client, " : clients + " clients, ") + inFlight + " in flight each";
    }

    private Figure rate() {
        return Figure.higher(label(), "transactions", "/s").goalOfPeer(PEER_SHARE);
    }

    private Figure latency() {
        return Figure.lower(label(), "p99", "us");
    }

    private Figure cpu() {
        return Figure.lower(label(), "CPU of both servers each", "us");
    }

    private Figure behind() {
        return Figure.lower(label(), "then until the backup has all", "s");
    }

    @Override
    public List<Figure> figures() {
        return List.of(rate(), latency(), cpu(), behind());
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        Pair pair = pairs.local(kind, directory, BenchSchema.PAIR, member -> SeedFile.EMPTY.write(member.database()));
        try {
            return new ThroughputStand(pair);
        } catch (IOException | RuntimeException e) {
            pair.close();
            throw e;
        }
    }

    private final class ThroughputStand implements Stand {
        private final Pair pair;
        private final ClosedLoop loop;
        private long value = Template.FIRST_VALUE;

        ThroughputStand(Pair pair) throws IOException {
            this.pair = pair;
            Member active = pair.active();
            List<Connection> connections = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                connections.add(Connection.open(active.socket()));
            }
            loop = new ClosedLoop(connections, inFlight, Requests.insert(), () -> ++value);
            double seconds = 0;
            while (seconds < WARM_UP_LIMIT_SECONDS) {
                seconds += run(requests / 4).seconds();
            }
            pair.awaitReady();
        }

        private ClosedLoop.Outcome run(int count) throws IOException {
            ClosedLoop.Outcome outcome = loop.run(count);
            if (outcome.failures() > 0) {
                throw new IOException(outcome.failures() + " of " + count + " requests were answered with an error");
            }
            return outcome;
        }

        @Override
        public void round(Sample sample) throws IOException {
            double cpuBefore = cpuMicros();
            ClosedLoop.Outcome outcome = run(requests);
            sample.record(rate(), requests / outcome.seconds());
            sample.record(latency(), outcome.latencies().micros(0.99));
            long start = System.nanoTime();
            pair.awaitReady();
            sample.record(cpu(), (cpuMicros() - cpuBefore) / requests);
            sample.record(behind(), (System.nanoTime() - start) / 1e9);
        }

        private double cpuMicros() throws IOException {
            double sum = 0;
            for (Member member : pair.members()) {
                sum += new ProcessFigures(member.pid()).cpuMicros();
            }
            return sum;
        }

        @Override
        public void close() {
            pair.close();
        }
    }
}
