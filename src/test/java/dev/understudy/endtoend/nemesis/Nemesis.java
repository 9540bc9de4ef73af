package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs rounds over the deployments in turn, and prints the totals. Needs root. {@link Options#USAGE} lists the options. */
public final class Nemesis {
    /** Each failed round keeps its files, so a long run gives up after this many. */
    private static final int FAILED_ROUND_LIMIT = 10;
    private static final int USAGE_STATUS = 2;

    private Nemesis() {
    }

    public static void main(String[] arguments) throws IOException {
        Options options;
        try {
            options = Options.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println("nemesis: " + e.getMessage() + "\n" + Options.USAGE);
            System.exit(USAGE_STATUS);
            return;
        }
        System.exit(run(options).isEmpty() ? 0 : 1);
    }

    /** Returns a description of each failed round. */
    static List<String> run(Options options) throws IOException {
        Totals totals = new Totals();
        List<String> failedRounds = new ArrayList<>();
        boolean isTimed = !options.duration().isZero();
        long endNs = System.nanoTime() + options.duration().toNanos();
        for (int round = 0; failedRounds.size() < FAILED_ROUND_LIMIT; round++) {
            Duration left = Duration.ofNanos(endNs - System.nanoTime());
            if (isTimed ? left.isNegative() : round >= options.rounds()) {
                break;
            }
            long seed = options.seed() + round;
            Deployment.Kind kind = options.deployments().get(Math.floorMod(seed, options.deployments().size()));
            System.out.println(Words.of(kind) + ", seed " + seed + "; again: " + options.replay(kind, seed));
            Duration duration = isTimed && left.compareTo(options.roundDuration()) < 0 ? left : options.roundDuration();
            List<String> failures = new Round(options, kind, seed, totals).run(duration);
            if (!failures.isEmpty()) {
                failedRounds.add(options.replay(kind, seed) + "\n" + String.join("\n", failures));
            }
        }
        System.out.println(totals);
        System.out.println(failedRounds.isEmpty() ? "no violation" : "failed rounds: " + failedRounds.size());
        failedRounds.forEach(failure -> System.out.println("  " + failure.lines().findFirst().orElseThrow()));
        return failedRounds;
    }
}
