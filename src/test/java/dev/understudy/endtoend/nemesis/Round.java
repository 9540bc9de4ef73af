package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** One deployment from its start to its end: steps under load, each followed by recovery and a check of the history. It ends at the first violation. */
final class Round {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration DUMP_LIMIT = Duration.ofSeconds(30);

    private final Options options;
    private final Deployment.Kind kind;
    private final Totals totals;
    private final Random random;
    private final History history = new History();
    private final List<Violation> violations = new CopyOnWriteArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final Set<Node> nodesSeen = new HashSet<>();

    Round(Options options, Deployment.Kind kind, long seed, Totals totals) {
        this.options = options;
        this.kind = kind;
        this.totals = totals;
        // The first numbers of java.util.Random are alike for neighbouring seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    /**
     * Runs the round, and returns what went wrong. If anything did, the logs, databases and history stay in a directory whose name is printed.
     *
     * @param duration no random step starts after this time
     */
    List<String> run(Duration duration) throws IOException {
        Path directory = Files.createTempDirectory("nemesis");
        List<String> failures = new ArrayList<>();
        try (Deployment deployment = Deployment.of(kind, new Deployment.Setup(directory, options.from(), options.build(), history, violations::add))) {
            try {
                deployment.start();
                deployment.asClient(() -> play(deployment, duration));
            } catch (IOException | RuntimeException e) {
                e.printStackTrace(System.out);
                failures.add("the round could not continue: " + e);
            }
            violations.addAll(HistoryChecker.check(history.entries()));
            violations.addAll(unsafeSyncs());
            violations.forEach(violation -> failures.add(violation.toString()));
            if (!failures.isEmpty()) {
                Files.write(directory.resolve("history"), history.entries().stream().map(entry -> entry.timeMs() + " " + entry.event()).toList());
                failures.forEach(failure -> System.out.println("VIOLATION " + failure));
                System.out.println("steps: " + steps.stream().map(Step::toString).collect(Collectors.joining(",")));
                System.out.println("logs, databases and history: " + directory);
                for (Node node : deployment.nodes()) {
                    Files.writeString(directory.resolve(node + ".status"), node.status());
                }
                deployment.saveEvidence();
            }
        }
        totals.addRound(history.entries());
        if (failures.isEmpty()) {
            Shell.run("rm", "-r", "--one-file-system", directory.toString());
        }
        return failures;
    }

    private Void play(Deployment deployment, Duration duration) throws IOException {
        try (Workload workload = new Workload(deployment, history)) {
            workload.start(random);
            history.note("the clock of this round started at " + Instant.now().minusMillis(history.nowMs()).truncatedTo(ChronoUnit.MILLIS));
            Recovery.await(deployment, history, START_LIMIT, violations::add);
            try (HealthSampler _ = new HealthSampler(deployment, history)) {
                while (isClean() && hasNextStep(deployment, duration)) {
                    runStep(deployment, workload);
                }
            }
        }
        if (isClean()) {
            dumpDatabases(deployment);
        }
        if (isClean()) {
            deployment.stop();
        }
        return null;
    }

    private boolean hasNextStep(Deployment deployment, Duration duration) {
        return options.steps().isEmpty() ? deployment.hasOldNodes() || history.nowMs() < duration.toMillis() : steps.size() < options.steps().size();
    }

    private void runStep(Deployment deployment, Workload workload) throws IOException {
        // Each step has a generator of its own, so that a different outcome of one step changes the later ones as little as possible.
        Random stepRandom = new Random(random.nextLong());
        Step step = options.steps().isEmpty() ? Planner.next(deployment, options.actions(), options.faults(), stepRandom)
                : Step.parse(options.steps().get(steps.size()), stepRandom);
        steps.add(step);
        deployment.prepareStep();
        history.note("step " + steps.size() + ": " + step + " with " + deployment.nodes());
        StepRunner runner = new StepRunner(deployment, history, violations::add, step, stepRandom);
        runner.run(workload);
        nodesSeen.addAll(deployment.nodes());
        deployment.awaitMachines();
        long recoveryMs = Recovery.await(deployment, history, Recovery.LIMIT, violations::add);
        history.note("  " + recoveryMs + " ms of recovery");
        totals.addStep(recoveryMs);
        if (runner.hungLeaderPauseMs() > 0) {
            totals.addHungDiskPause(kind, runner.hungLeaderPauseMs());
        }
        workload.requireAlive();
    }

    private boolean isClean() {
        return violations.isEmpty() && unsafeSyncs().isEmpty() && HistoryChecker.check(history.entries()).isEmpty();
    }

    private List<Violation> unsafeSyncs() {
        return nodesSeen.stream().flatMap(node -> node.disk().syncedWithoutRewrite().stream()
                .map(range -> new Violation(Check.REWRITE, node + " synced a file without rewriting what a failed sync had lost: " + range))).toList();
    }

    /** A server that does not catch up in time is dumped as it is, and the checker names what it lacks. */
    private void dumpDatabases(Deployment deployment) throws IOException {
        long goal = deployment.servers().stream().mapToLong(Recovery::position).reduce(history.highestAcknowledged(), Math::max);
        long endMs = history.nowMs() + Recovery.LIMIT.toMillis();
        for (Node server : deployment.servers()) {
            while (Recovery.position(server) < goal && history.nowMs() < endMs) {
                Waiting.pause(Node.CONNECT_LIMIT.toMillis());
            }
            try (Client client = server.connect()) {
                history.add(Queries.dump(server.toString(), client, DUMP_LIMIT));
            }
        }
    }
}
