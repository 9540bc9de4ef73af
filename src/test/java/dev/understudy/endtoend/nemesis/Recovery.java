package dev.understudy.endtoend.nemesis;

import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits until a deployment has settled in a situation. With all servers running, that means that writes are acknowledged, the membership is settled, all nodes
 * are ok, and servers and monitors have caught up.
 */
final class Recovery {
    static final Duration START_LIMIT = Duration.ofSeconds(90);
    private static final long POLL_INTERVAL_MS = 200;
    /** A health check can pass just before a queued membership change or a late election starts, so it has to pass again this much later. */
    private static final long CONFIRMATION_MS = 500;

    private final Deployment deployment;
    private final History history;
    private final BooleanSupplier hasWritten;
    /** The position that servers and monitors have to reach, or -1 until a new write is acknowledged. */
    private long goal = -1;

    private Recovery(Deployment deployment, History history) {
        this.deployment = deployment;
        this.history = history;
        hasWritten = history.newWriteAcknowledged();
    }

    /** Waits for a condition that has no deadline to meet. It polls slowly, because each attempt takes CPU time from servers that are starting. */
    static void poll(String description, Callable<Boolean> condition) {
        Waiting.until(START_LIMIT, () -> {
            Waiting.pause(POLL_INTERVAL_MS / 2);
            return condition.call();
        }, () -> description);
    }

    /** Returns the time to recovery in milliseconds, or nothing after it has reported a violation. */
    static OptionalLong await(Deployment deployment, Deployment.Setup setup, Situation situation, Duration limit) {
        Recovery recovery = new Recovery(deployment, setup.history());
        OptionalLong elapsedMs = situation == Situation.WHOLE ? retry(setup, limit, Check.RECOVERY, "healthy", recovery::confirmedProblems)
                : OptionalLong.of(0);
        if (elapsedMs.isPresent() && deployment instanceof HostedDeployment hosted) {
            StatusChecker checker = new StatusChecker(hosted, situation);
            Supplier<List<String>> problems = () -> {
                if (situation != Situation.WHOLE) {
                    // The service manager keeps working, but missing members are expected.
                    recovery.reconcile();
                }
                return checker.problems();
            };
            if (retry(setup, limit, Check.STATUS, Words.of(situation), problems).isEmpty()) {
                return OptionalLong.empty();
            }
        }
        return elapsedMs;
    }

    /** Waits in the middle of a procedure, which cannot continue after a violation. */
    static void require(Deployment deployment, Deployment.Setup setup, Situation situation) {
        if (await(deployment, setup, situation, setup.options().deadline()).isEmpty()) {
            throw new Trouble("the procedure did not reach the situation " + Words.of(situation));
        }
    }

    /** Reports a violation if an attempt that starts after the limit still finds problems. */
    private static OptionalLong retry(Deployment.Setup setup, Duration limit, Check check, String expected, Supplier<List<String>> attempt) {
        for (long startMs = setup.history().nowMs();; Waiting.pause(POLL_INTERVAL_MS)) {
            long elapsedMs = setup.history().nowMs() - startMs;
            List<String> problems = attempt.get();
            if (problems.isEmpty()) {
                return OptionalLong.of(elapsedMs);
            } else if (elapsedMs > limit.toMillis() + graceMs(problems)) {
                setup.violations().accept(new Violation(check, "not " + expected + " after " + elapsedMs + " ms:\n" + String.join("\n", problems)));
                return OptionalLong.empty();
            }
        }
    }

    /** A deployment that serves again is degraded until its readiness probes have passed. */
    private static long graceMs(List<String> problems) {
        return problems.stream().allMatch(problem -> problem.matches("(?s)\\S+ is degraded\n.*")) ? ReadinessWatch.INTERVAL_MS : 0;
    }

    private List<String> confirmedProblems() {
        List<String> problems = problems();
        if (!problems.isEmpty()) {
            return problems;
        }
        Waiting.pause(CONFIRMATION_MS);
        return problems();
    }

    private List<String> reconcile() {
        try {
            return deployment.reconcile();
        } catch (IOException e) {
            return List.of(e.getMessage());
        }
    }

    private List<String> problems() {
        List<String> problems = new ArrayList<>(reconcile());
        for (Node node : deployment.nodes()) {
            String status = node.status();
            if (!status.startsWith(Node.OK + "\n")) {
                problems.add(node + " is " + status.strip().replace("\n", "\n    "));
            }
        }
        if (goal < 0 && hasWritten.getAsBoolean()) {
            goal = history.highestAcknowledged();
        }
        if (goal < 0 || history.stalledMs() > CONFIRMATION_MS) {
            problems.add("no write has been acknowledged for " + history.stalledMs() + " ms");
        } else {
            deployment.servers().stream().filter(server -> position(server) < goal).forEach(server -> problems.add(server + " has not caught up"));
            Workload.MONITORS.stream().filter(monitor -> history.replicaPosition(monitor) < goal)
                    .forEach(monitor -> problems.add(monitor + " is at position " + history.replicaPosition(monitor) + " of " + goal));
        }
        return problems;
    }

    /** The position that a server shows, or -1 if it shows none. */
    static long position(Node server) {
        try (Client client = server.connect()) {
            return Queries.read(client, Node.STATUS_LIMIT).n();
        } catch (IOException e) {
            return -1;
        }
    }
}
