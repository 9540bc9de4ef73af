package dev.understudy.bench;

import dev.understudy.support.pair.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The benchmark of failover: pairs of servers, ours beside Open vSwitch's, through faults. Takes the options of {@link Bench} and, before them,
 * {@code --seed=NUMBER}, {@code --policy=POLICY} and {@code --mode=vote|manual}; see docs/performance.md. Needs root.
 */
public final class FailoverBench {
    /** Rows of Flow in a file of about 37 MB. */
    private static final int FLOWS_37_MB = 100_000;
    private static final int MISSED = 10_000;
    private static final int RATE = 2_000;
    private static final double SWITCHOVER_GOAL_MS = 300;
    private static final double KILL_GOAL_SECONDS = 1;
    private static final double POWER_CUT_GOAL_SECONDS = 3;
    private static final String VOTE = "vote";
    private static final double NONE = Double.NaN;

    private FailoverBench() {
    }

    public static void main(String[] arguments) throws IOException {
        long seed = System.nanoTime() & 0xffff;
        String policy = "sync";
        String mode = VOTE;
        List<String> rest = new ArrayList<>();
        for (String argument : arguments) {
            String value = argument.substring(argument.indexOf('=') + 1);
            if (argument.startsWith("--seed=")) {
                seed = value.isEmpty() ? seed : Long.parseLong(value);
            } else if (argument.startsWith("--policy=")) {
                policy = value.isEmpty() ? policy : value;
            } else if (argument.startsWith("--mode=")) {
                mode = value.isEmpty() ? mode : value;
            } else {
                rest.add(argument);
            }
        }
        System.err.println("seed " + seed + "; the same again: make bench BENCHMARK=failover SEED=" + seed);
        Path directory = Files.createTempDirectory(Path.of("/tmp"), "understudy-pairs-");
        int status;
        try (Pairs pairs = new Pairs(directory, List.of("--commit-policy=" + policy), mode.equals(VOTE))) {
            String note = "\nOurs with --commit-policy=" + policy + ", failover mode in rows with faults: " + mode + "; seed " + seed + ".\n";
            status = Bench.run(rest, works(pairs, seed, mode.equals(VOTE)), note);
        } finally {
            Tree.delete(directory);
        }
        System.exit(status);
    }

    static List<Work> works(Pairs pairs, long seed, boolean voting) {
        SeedFile large = new SeedFile(0, 0, FLOWS_37_MB);
        return List.of(
                new FaultWork("kill", "kill -9 of the active server", Fault.KILL, voting ? KILL_GOAL_SECONDS : NONE, NONE, pairs, seed),
                new FaultWork("powercut", "power cut of the active host", Fault.POWER_CUT, voting ? POWER_CUT_GOAL_SECONDS : NONE, NONE, pairs, seed),
                new FaultWork("blackout", "power cut of both hosts", Fault.BLACKOUT, NONE, NONE, pairs, seed),
                new FaultWork("partition", "active cut off from backup and half of the writers", Fault.PARTITION, NONE, NONE, pairs, seed),
                new FaultWork("switchover", "switchover", Fault.SWITCHOVER, NONE, SWITCHOVER_GOAL_MS, pairs, seed),
                new ResumeWork("resume", large, 200, 5, pairs),
                new PairThroughputWork("pipelined", 1, 64, 60_000, pairs),
                new PairThroughputWork("clients16", 16, 8, 100_000, pairs),
                new LagWork("lag", RATE, 5 * RATE, pairs),
                new CatchUpWork("catchup", large, MISSED, pairs));
    }
}
