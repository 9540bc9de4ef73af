package dev.understudy.endtoend.nemesis;

import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Checks {@link Check#READINESS}: either a running node reports a problem, or one node is killed and the others must take writes without it. */
final class ReadinessChecker {
    /** The time within which the manual promises that a server notices a fault. */
    private static final long CHECK_INTERVAL_MS = ReadinessWatch.INTERVAL_MS;
    /** A problem that a node reports only this early is taken for the aftermath of a restart, and the interval starts again. */
    private static final long SETTLE_MS = 10_000;
    private static final long POLL_INTERVAL_MS = 500;

    private final Deployment deployment;
    private final Deployment.Setup setup;
    private final History history;
    private final Totals totals;

    ReadinessChecker(Deployment deployment, Deployment.Setup setup, Totals totals) {
        this.deployment = deployment;
        this.setup = setup;
        this.totals = totals;
        history = setup.history();
    }

    /**
     * Restarts the killed node before it returns, but does not wait for it. A violation ends the round.
     *
     * @param circumstance what is wrong with the deployment, for the totals
     */
    void check(String circumstance, Target target, Random random) throws IOException {
        Optional<String> warning = awaitWarning();
        if (warning.isPresent()) {
            history.note("  no kill, because " + warning.get().strip().replace("\n", "\n             "));
            totals.addReadiness(circumstance, "a node was not ok");
            return;
        }
        Node leader = deployment.awaitLeader(setup.options().deadline());
        Node victim = Planner.pick(deployment.victims(target, leader, random), random);
        history.note("  all nodes were ok for " + CHECK_INTERVAL_MS + " ms; killing " + victim + ", and the leader is " + leader);
        victim.kill();
        victim.takeDown();
        if (!history.awaitNewWrite(setup.options().deadline())) {
            setup.violations().accept(new Violation(Check.READINESS, "all nodes were ok " + circumstance + ", but they take no writes without " + victim));
            throw new Trouble("the database is not writable");
        }
        totals.addReadiness(circumstance, "a kill was survived");
        victim.revive();
    }

    /** Returns nothing once all running nodes have been ok for a check interval. A node that is down is no warning: the others have to report it. */
    private Optional<String> awaitWarning() {
        long startMs = history.nowMs();
        for (long okSinceMs = -1;; Waiting.pause(POLL_INTERVAL_MS)) {
            long sampleMs = history.nowMs();
            Optional<String> warning = deployment.nodes().stream().flatMap(node -> Stream.of(node.status())
                    .filter(status -> !status.startsWith(Node.OK + "\n") && !status.startsWith(Node.DOWN)).map(status -> node + " is " + status)).findFirst();
            if (warning.isPresent() && sampleMs - startMs > SETTLE_MS) {
                return warning;
            } else if (warning.isPresent()) {
                okSinceMs = -1;
            } else if (okSinceMs < 0) {
                okSinceMs = history.nowMs();
            } else if (sampleMs - okSinceMs >= CHECK_INTERVAL_MS) {
                return Optional.empty();
            }
        }
    }
}
