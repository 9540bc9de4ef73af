package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Overlaps the action and the fault of one step, and checks the properties that must hold while the fault lasts. */
final class StepRunner {
    private static final long FAILOVER_LIMIT_MS = 15_000;
    private static final int FAULT_MIN_MS = 500;
    private static final int FAULT_LIMIT_MS = 7_000;
    /** Longer than a server waits before it calls its disk stalled. */
    private static final int SICK_DISK_MIN_MS = 3_000;
    /** Long enough for several changes of leader. */
    private static final int ALL_SLOW_MS = 12_000;
    /** Writes count as flowing if the last acknowledgement is no older than this. */
    private static final long FLOWING_LIMIT_MS = 300;
    private static final long POLL_INTERVAL_MS = 20;
    private static final long LEADER_POLL_INTERVAL_MS = 250;
    /** The disks become slow one after the other, so one change is legitimate. An action may cause two more. */
    private static final int LEADER_CHANGE_LIMIT = 1;
    private static final int ACTION_LEADER_CHANGE_LIMIT = 2;

    private final Deployment deployment;
    private final History history;
    private final Consumer<Violation> violations;
    private final Step step;
    private final Random random;
    private long hungLeaderPauseMs;

    StepRunner(Deployment deployment, History history, Consumer<Violation> violations, Step step, Random random) {
        this.deployment = deployment;
        this.history = history;
        this.violations = violations;
        this.step = step;
        this.random = random;
    }

    /** The longest write pause if this step hung the disk of a leader that the others could do without; else 0. */
    long hungLeaderPauseMs() {
        return hungLeaderPauseMs;
    }

    /** Returns when the action has ended and the fault has healed. */
    void run(Workload workload) throws IOException {
        boolean canSpareVictim = step.target() != Target.ALL && deployment.canSpareOne(step.action());
        Deployment.Operation operation = deployment.prepare(step.action(), awaitLeader(), workload, random);
        Node leader = awaitLeader();
        List<Node> victims = victims(leader);
        Node subject = step.fault().isDiskFault() || random.nextBoolean() ? Planner.pick(victims, random) : Planner.pick(deployment.nodes(), random);
        CompletableFuture<Void> action = CompletableFuture.runAsync(() -> perform(operation, subject, workload),
                task -> Thread.ofPlatform().daemon().start(task));
        try {
            Waiting.pause(Math.max(0, step.offsetMs() + Workload.BURST_LEAD_MS));
            if (step.fault() != Fault.NONE) {
                history.note("  " + Words.of(step.fault()) + " on " + victims + "; the leader was " + leader);
                for (Node victim : victims) {
                    step.fault().inject(victim);
                }
                holdFault(victims.getFirst(), leader, canSpareVictim, action);
            }
        } finally {
            for (Node victim : victims) {
                step.fault().heal(victim);
            }
            action.join();
        }
    }

    private Node awaitLeader() {
        AtomicReference<Node> leader = new AtomicReference<>();
        Waiting.until(Recovery.LIMIT, () -> leader.updateAndGet(_ -> deployment.leader().orElse(null)) != null, () -> "a leader at the start of a step");
        return leader.get();
    }

    private List<Node> victims(Node leader) {
        List<Node> candidates = switch (step.target()) {
            case LEADER -> List.of(leader);
            // A server that is about to join has no files to damage.
            case FOLLOWER -> deployment.servers().stream().filter(node -> node != leader && node.health().equals(Node.OK)).toList();
            case WITNESS -> deployment.nodes().stream().filter(node -> !deployment.servers().contains(node)).toList();
            case ANY, ALL -> deployment.nodes();
        };
        if (candidates.isEmpty() && step.target() == Target.WITNESS) {
            throw new IllegalArgumentException("this deployment has no witness");
        }
        return step.target() == Target.ALL ? candidates : List.of(candidates.isEmpty() ? leader : Planner.pick(candidates, random));
    }

    private void perform(Deployment.Operation operation, Node subject, Workload workload) {
        Waiting.pause(Math.max(0, -step.offsetMs() - Workload.BURST_LEAD_MS));
        workload.burst();
        String result;
        try {
            result = operation.run(subject);
        } catch (IOException e) {
            result = "refused or unanswered: " + String.valueOf(e.getMessage()).replaceFirst("^.*ovs-appctl \\S+ -t \\S+ ", "");
        }
        if (!result.isEmpty()) {
            history.note("  " + result.lines().findFirst().orElseThrow());
        }
    }

    private void holdFault(Node victim, Node leader, boolean canSpareVictim, CompletableFuture<Void> action) throws IOException {
        Fault fault = step.fault();
        int durationMs = Math.max(0, -step.offsetMs()) + random.nextInt(fault.isDiskFault() ? SICK_DISK_MIN_MS : FAULT_MIN_MS, FAULT_LIMIT_MS);
        if (fault == Fault.DAMAGE) {
            damage(victim, action);
        } else if ((fault == Fault.SLOW || fault == Fault.VERY_SLOW) && step.target() == Target.ALL) {
            watchLeader(leader, fault == Fault.SLOW ? durationMs : ALL_SLOW_MS);
        } else if ((fault == Fault.HANG || fault == Fault.FAIL) && canSpareVictim) {
            long pauseMs = watchWrites(victim, durationMs);
            history.note("  the longest write pause was " + pauseMs + " ms");
            hungLeaderPauseMs = fault == Fault.HANG && victim == leader ? pauseMs : 0;
        } else {
            Waiting.pause(durationMs);
        }
        if (fault == Fault.HANG) {
            // A restart has to end the process while its disk is still hung.
            action.join();
            if (victim.isServing() && victim.health().equals(Node.SILENT)) {
                violations.accept(new Violation(Check.PROCESS, victim + " does not answer a status request while its disk is hung"));
            }
        }
    }

    /** Damages the files only after the others have shown that they can do without them. */
    private void damage(Node victim, CompletableFuture<Void> action) throws IOException {
        action.join();
        if (history.awaitNewWrite(Recovery.LIMIT)) {
            history.note("  " + Damage.inflict(victim.database(), random));
        } else {
            history.note("  no damage, because the others take no writes without " + victim);
        }
    }

    /** Keeps the fault for the given time, and after that until writes flow. Returns the longest pause. */
    private long watchWrites(Node victim, long durationMs) {
        long endMs = history.nowMs() + durationMs;
        long longestMs = 0;
        for (long stalledMs = 0; history.nowMs() < endMs || stalledMs > FLOWING_LIMIT_MS; stalledMs = history.stalledMs()) {
            longestMs = Math.max(longestMs, stalledMs);
            if (stalledMs > FAILOVER_LIMIT_MS) {
                violations.accept(new Violation(Check.FAILOVER, "no write for " + stalledMs + " ms, although only the disk of " + victim + " is faulty"));
                break;
            }
            Waiting.pause(POLL_INTERVAL_MS);
        }
        return longestMs;
    }

    private void watchLeader(Node first, long durationMs) {
        List<Node> leaders = new ArrayList<>(List.of(first));
        for (long endMs = history.nowMs() + durationMs; history.nowMs() < endMs; Waiting.pause(LEADER_POLL_INTERVAL_MS)) {
            deployment.leader().filter(leader -> leader != leaders.getLast()).ifPresent(leaders::add);
        }
        if (leaders.size() - 1 > LEADER_CHANGE_LIMIT + (step.action().mayMoveLeader() ? ACTION_LEADER_CHANGE_LIMIT : 0)) {
            violations.accept(new Violation(Check.FLAPPING, "all disks were slow, and the leader kept changing: " + leaders));
        }
    }
}
