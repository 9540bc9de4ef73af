package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Waits until a deployment is healthy: writes are acknowledged, the membership is settled, all nodes are ok, and servers and monitors have caught up. */
final class Recovery {
    static final Duration LIMIT = Duration.ofSeconds(15);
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

    /** Returns the time to recovery in milliseconds. Reports a violation if a check that starts after the limit still fails. */
    static long await(Deployment deployment, History history, Duration limit, Consumer<Violation> violations) {
        Recovery recovery = new Recovery(deployment, history);
        long startMs = history.nowMs();
        while (true) {
            long elapsedMs = history.nowMs() - startMs;
            List<String> problems = recovery.problems();
            if (problems.isEmpty()) {
                Waiting.pause(CONFIRMATION_MS);
                problems = recovery.problems();
            }
            if (problems.isEmpty()) {
                return elapsedMs;
            }
            if (elapsedMs > limit.toMillis()) {
                violations.accept(new Violation(Check.RECOVERY, "not healthy after " + elapsedMs + " ms without a fault:\n" + String.join("\n", problems)));
                return elapsedMs;
            }
            Waiting.pause(POLL_INTERVAL_MS);
        }
    }

    private List<String> problems() {
        List<String> problems = new ArrayList<>();
        try {
            problems.addAll(deployment.reconcile());
        } catch (IOException e) {
            problems.add(e.getMessage());
        }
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
