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
import java.util.stream.Stream;

/** One deployment from its start to its end: steps under load, each followed by recovery and a check of the history. It ends at the first violation. */
final class Round {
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
        Deployment.Setup setup = new Deployment.Setup(directory, options, history, violations::add);
        try (Deployment deployment = Deployment.of(kind, setup)) {
            try {
                Planner planner = new Planner(options, deployment, new Random(random.nextLong()));
                deployment.start(announce(planner.next(), deployment));
                deployment.asClient(() -> play(deployment, setup, planner, duration));
            } catch (IOException | RuntimeException | AssertionError e) {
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

    private Void play(Deployment deployment, Deployment.Setup setup, Planner planner, Duration duration) throws IOException {
        try (Workload workload = new Workload(deployment, history)) {
            workload.setSlow(options.savesCpu());
            workload.start(random);
            history.note("the clock of this round started at " + Instant.now().minusMillis(history.nowMs()).truncatedTo(ChronoUnit.MILLIS));
            Recovery.await(deployment, setup, Situation.WHOLE, Recovery.START_LIMIT);
            try (HealthSampler _ = new HealthSampler(deployment, history)) {
                while (isClean() && planner.hasNext(history.nowMs() < duration.toMillis())) {
                    runStep(deployment, setup, workload, planner.next());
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

    private Action announce(Step step, Deployment deployment) {
        history.note("step " + steps.size() + ": " + step + (steps.isEmpty() ? "" : " with " + deployment.nodes()));
        steps.add(step);
        if (step.action().isProcedure && !deployment.actions().contains(step.action())) {
            throw new IllegalArgumentException("this deployment has no action " + step);
        }
        return step.action();
    }

    private void runStep(Deployment deployment, Deployment.Setup setup, Workload workload, Step step) throws IOException {
        Random stepRandom = new Random(random.nextLong());
        Action action = announce(step, deployment);
        workload.setSlow(false);
        if (action.before == Situation.WHOLE) {
            deployment.prepareStep();
        }
        if (action.isMaintenance()) {
            new Maintenance(deployment, setup, workload, totals, step, stepRandom).perform();
        } else if (action.isProcedure) {
            new Procedures((HostedDeployment) deployment, workload, stepRandom).perform(action);
        } else {
            StepRunner runner = new StepRunner(deployment, setup, step, stepRandom);
            runner.run(workload);
            if (runner.hungLeaderPauseMs() > 0) {
                totals.addHungDiskPause(kind, runner.hungLeaderPauseMs());
            }
        }
        workload.setSlow(options.savesCpu());
        nodesSeen.addAll(deployment.nodes());
        deployment.awaitMachines();
        Recovery.await(deployment, setup, action.after, options.deadline()).ifPresent(recoveryMs -> {
            history.note("  " + recoveryMs + " ms of recovery");
            totals.addStep(recoveryMs);
        });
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
        long endMs = history.nowMs() + options.deadline().toMillis();
        // The first server is dumped again at the end, because the checker compares each dump with the one before.
        for (Node server : Stream.concat(deployment.servers().stream(), deployment.servers().stream().limit(1)).toList()) {
            while (Recovery.position(server) < goal && history.nowMs() < endMs) {
                Waiting.pause(Node.CONNECT_LIMIT.toMillis());
            }
            try (Client client = server.connect()) {
                Event.Dump dump = Queries.dump(server.toString(), client, DUMP_LIMIT);
                history.add(dump);
                goal = Math.max(goal, dump.state().n());
            }
        }
    }
}
