package dev.understudy.cluster.simulator;

import dev.understudy.base.vlog.Vlog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Plays rounds with consecutive seeds, several at a time. A seed fixes the schedule, but not the timing of Ratis' threads, so a failure saves its trace.
 *
 * <p>usage: ClusterSimulation SEED SECONDS [ROUNDS-AT-A-TIME]
 */
public final class ClusterSimulation {

    private static final Path FAILURES = Path.of("target/simulate-cluster");
    private static final int ELECTION_TIMER_MS = 600;
    private static final int ROUNDS_PER_CORE = 4;
    private static final int ROUNDS_PER_VOTER_ROUND = 8;

    private final AtomicLong nextSeed;
    private final AtomicInteger rounds = new AtomicInteger();

    private ClusterSimulation(long seed) {
        this.nextSeed = new AtomicLong(seed);
    }

    public static void main(String[] arguments) throws IOException {
        Vlog.system().set("any:off");
        Vlog.system().set("raft:file:info");
        Vlog.system().openFile(Files.createDirectories(FAILURES).resolve("servers.log"));
        int parallel = arguments.length > 2 ? Integer.parseInt(arguments[2]) : ROUNDS_PER_CORE * Runtime.getRuntime().availableProcessors();
        new ClusterSimulation(Long.parseLong(arguments[0])).run(Duration.ofSeconds(Long.parseLong(arguments[1])), parallel);
        System.exit(0);
    }

    /** Starts rounds until the time is up. */
    private void run(Duration time, int parallel) {
        long startNs = System.nanoTime();
        System.out.println("seeds from " + nextSeed);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < parallel; i++) {
                threads.execute(() -> {
                    do {
                        play(nextSeed.getAndIncrement());
                    } while (System.nanoTime() - startNs < time.toNanos());
                });
            }
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
        long steps = (long) rounds.get() * Round.STEPS;
        System.out.printf("%s rounds, %d steps in %d s, %d steps an hour; no violation%n", rounds, steps, seconds,
                TimeUnit.HOURS.toSeconds(steps) / (seconds + 1));
    }

    private void play(long seed) {
        // Consecutive seeds would give Random nearly the same first numbers.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        List<String> databases = random.nextInt(ROUNDS_PER_VOTER_ROUND) == 0 ? List.of() : random.nextInt(4) == 0 ? List.of("x", "y") : List.of("x");
        try (SimulatedCluster cluster = new SimulatedCluster(databases, ELECTION_TIMER_MS)) {
            try {
                play(cluster, random);
                rounds.incrementAndGet();
            } catch (IOException | RuntimeException | AssertionError e) {
                cluster.save(FAILURES.resolve(Long.toString(seed)));
                throw e;
            }
        } catch (AssertionError e) {
            report(seed, e.getMessage());
        } catch (IOException | RuntimeException | Error e) {
            report(seed, e + " at " + Arrays.toString(e.getStackTrace()));
        }
    }

    private static void play(SimulatedCluster cluster, Random random) throws IOException {
        if (cluster.databases.isEmpty()) {
            try (VoterRound round = new VoterRound(cluster)) {
                round.play(random);
            }
        } else {
            try (SimulatedRelay relay = new SimulatedRelay(cluster)) {
                new Round(cluster, relay).play(random);
            }
        }
    }

    private static void report(long seed, String violation) {
        System.out.printf("VIOLATION %s; trace: %s/%d; replay: src/test/bin/simulate-cluster %d 0%n", violation, FAILURES, seed, seed);
        System.exit(1);
    }
}
