package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Overlaps the action and the faults of one step, and checks the properties that must hold while a fault lasts. */
final class StepRunner {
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
    private final Deployment.Setup setup;
    private final History history;
    private final Consumer<Violation> violations;
    private final Step step;
    private final Random random;
    private long hungLeaderPauseMs;

    StepRunner(Deployment deployment, Deployment.Setup setup, Step step, Random random) {
        this.deployment = deployment;
        this.setup = setup;
        history = setup.history();
        violations = setup.violations();
        this.step = step;
        this.random = random;
    }

    /** The longest write pause if this step hung the disk of a leader that the others could do without; else 0. */
    long hungLeaderPauseMs() {
        return hungLeaderPauseMs;
    }

    /** Returns when the action has ended and all faults have healed. */
    void run(Workload workload) throws IOException {
        Injection first = step.injections().getFirst();
        boolean canSpareVictim = first.target() != Target.ALL && deployment.canSpareOne(step.action());
        Deployment.Operation operation = deployment.prepare(step.action(), deployment.awaitLeader(setup.options().deadline()), workload, random);
        Node leader = deployment.awaitLeader(setup.options().deadline());
        List<List<Node>> victims = step.injections().stream().map(injection -> deployment.victims(injection.target(), leader, random)).toList();
        Node subject = Planner.pick(first.fault().isDiskFault() || random.nextBoolean() ? victims.getFirst() : deployment.nodes(), random);
        int actionMs = step.injections().stream().mapToInt(injection -> -injection.offsetMs()).reduce(Workload.BURST_LEAD_MS, Math::max);
        CompletableFuture<Void> action = after(actionMs - Workload.BURST_LEAD_MS, () -> perform(operation, subject, workload));
        List<CompletableFuture<Void>> tasks = new ArrayList<>(List.of(action));
        for (int i = 0; i < victims.size(); i++) {
            Injection injection = step.injections().get(i);
            List<Node> nodes = victims.get(i);
            if (injection.fault() != Fault.NONE) {
                tasks.add(after(actionMs + injection.offsetMs(), () -> {
                    history.note("  " + Words.of(injection.fault()) + " on " + nodes + "; the leader was " + leader);
                    withFault(injection.fault(), nodes, () -> holdFault(injection, nodes.getFirst(), leader, canSpareVictim, action));
                }));
            }
        }
        CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new)).join();
    }

    /** Uses a new thread, which inherits the caller's network namespace. */
    private static CompletableFuture<Void> after(int delayMs, Work work) {
        return CompletableFuture.runAsync(() -> {
            Waiting.pause(delayMs);
            try {
                work.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, task -> Thread.ofPlatform().daemon().start(task));
    }

    private void withFault(Fault fault, List<Node> victims, Work work) throws IOException {
        try {
            if (fault == Fault.POWER_CUT && victims.size() > 1 && deployment instanceof HostedDeployment) {
                // Cutting the power takes a while, in which the remaining servers would sync what they hold.
                for (Node victim : victims) {
                    victim.pause();
                }
            }
            for (Node victim : victims) {
                fault.inject(victim);
            }
            work.run();
        } finally {
            for (Node victim : victims) {
                fault.heal(victim);
            }
        }
    }

    private void perform(Deployment.Operation operation, Node subject, Workload workload) {
        workload.burst();
        String result;
        try {
            result = operation.run(subject);
        } catch (IOException e) {
            result = "refused or unanswered: " + String.valueOf(e.getMessage()).replaceFirst("^.*ovs-appctl \\S+ -t \\S+ ", "");
            boolean isRoutine = EnumSet.of(Action.SWITCHOVER, Action.COMPACT, Action.CONVERT).contains(step.action())
                    || (step.action() == Action.TRANSFER_LEADERSHIP && deployment.canSpareOne(step.action()));
            if (setup.options().audits() && isRoutine && !step.hasFault()) {
                violations.accept(new Violation(Check.COMMANDS, result));
            }
        }
        if (!result.isEmpty()) {
            history.note("  " + result.lines().findFirst().orElseThrow());
        }
    }

    private void holdFault(Injection injection, Node victim, Node leader, boolean canSpareVictim, CompletableFuture<Void> action) throws IOException {
        Fault fault = injection.fault();
        int durationMs = injection.durationMs();
        if (fault == Fault.DAMAGE) {
            damage(victim, action);
        } else if ((fault == Fault.SLOW || fault == Fault.VERY_SLOW) && injection.target() == Target.ALL) {
            watchLeader(leader, fault == Fault.SLOW ? durationMs : ALL_SLOW_MS);
        } else if ((fault == Fault.HANG || fault == Fault.FAIL) && canSpareVictim) {
            long pauseMs = watchWrites(victim, durationMs);
            history.note("  the longest write pause was " + pauseMs + " ms");
            hungLeaderPauseMs = fault == Fault.HANG && victim == leader ? pauseMs : 0;
        } else {
            Waiting.pause(durationMs);
        }
        if (fault == Fault.FULL && step.action() == Action.NONE) {
            checkFullDisk(victim, leader);
        }
        if (fault == Fault.HANG) {
            // A restart has to end the process while its disk is still hung.
            action.join();
            if (victim.isServing() && victim.health().equals(Node.SILENT)) {
                violations.accept(new Violation(Check.PROCESS, victim + " does not answer a status request while its disk is hung"));
            }
        }
    }

    private void checkFullDisk(Node victim, Node leader) {
        if (victim == leader && !deployment.isPair()) {
            // The file may have space reserved, so there is no deadline to meet.
            Recovery.poll(victim + " reports in _Server that its full disk has disconnected it", () -> {
                try (Client client = victim.connect()) {
                    return !Queries.serverRow(client, Node.STATUS_LIMIT).isConnected();
                }
            });
        }
        if (setup.options().audits()) {
            Recovery.await(deployment, setup, Situation.UNCERTAIN, setup.options().deadline());
        }
    }

    /** Damages the files only after the others have shown that they can do without them. */
    private void damage(Node victim, CompletableFuture<Void> action) throws IOException {
        action.join();
        if (history.awaitNewWrite(setup.options().deadline())) {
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
            if (stalledMs > setup.options().deadline().toMillis()) {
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
