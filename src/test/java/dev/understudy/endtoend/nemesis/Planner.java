package dev.understudy.endtoend.nemesis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/** Chooses the steps of one round. The first one starts the servers, and the last one leaves all of them running. */
final class Planner {
    /** The leader is listed twice, because faults there are the most likely to matter. */
    private static final List<Target> TARGETS = List.of(Target.LEADER, Target.LEADER, Target.FOLLOWER, Target.WITNESS, Target.ANY);
    /** An action that overlaps faults has more variants than a procedure, so it is drawn this many times as often. */
    private static final int OVERLAP_WEIGHT = 4;
    /** A further fault may start this long after the previous one has healed, and so hit servers that are still recovering. */
    private static final int AFTERMATH_LIMIT_MS = 1_500;
    private static final List<Action> EXCHANGES = List.of(Action.EXCHANGE_BACKUP, Action.EXCHANGE_ACTIVE);
    private static final Set<Action> MAY_START_BACKUP_FIRST = EnumSet.of(Action.START_SECOND, Action.START_BOTH, Action.FORCE);

    private final Options options;
    private final Deployment deployment;
    private final Random seeds;
    private final Deque<Step> planned = new ArrayDeque<>();
    private Situation situation = Situation.NEW;
    private boolean hasDrawnAhead;
    /** Whether the backup's files still say that it is active. Started alone, it would resume that role: see "Split brain" in docs/failover.md. */
    private boolean hasBackupMissedPromotion;

    Planner(Options options, Deployment deployment, Random seeds) {
        this.options = options;
        this.deployment = deployment;
        this.seeds = seeds;
        options.steps().forEach(text -> plan(Step.parse(text, seeds)));
    }

    static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** The time matters only if neither the steps nor their count is given. */
    boolean hasNext(boolean hasTime) {
        if (!planned.isEmpty() || situation != Situation.WHOLE) {
            return true;
        }
        return options.steps().isEmpty() && (deployment.hasOldNodes() || (options.count() == 0 ? hasTime : !hasDrawnAhead));
    }

    Step next() {
        if (situation == Situation.WHOLE && planned.isEmpty() && !deployment.hasOldNodes()) {
            drawAhead();
        }
        if (planned.isEmpty()) {
            plan(draw(situation));
        }
        Step step = planned.remove();
        situation = step.action().after;
        return step;
    }

    private void plan(Step step) {
        planned.add(step);
        hasBackupMissedPromotion = step.action() == Action.PROMOTE || (hasBackupMissedPromotion && step.action() == Action.STOP_LAST);
    }

    /** Draws all counted steps before the first one runs, so that they depend on the seed alone and not on each other's outcome. */
    private void drawAhead() {
        hasDrawnAhead = true;
        while (planned.size() < options.count()) {
            plan(draw(planned.isEmpty() ? situation : planned.getLast().action().after));
        }
    }

    /** Whether a step that has not run yet may remove a voter. Later steps must then not rely on the current redundancy. */
    private boolean mayShrink() {
        return planned.stream().anyMatch(step -> step.action().removesVoter());
    }

    private Step draw(Situation before) {
        // Each step has a generator of its own, so that a different outcome of one step changes the later ones as little as possible.
        Random random = new Random(seeds.nextLong());
        Action action = drawAction(before, random);
        if (action.isMaintenance()) {
            Fault fault = action.hasStepToSkip() && options.faults().contains(Fault.SKIP) && random.nextBoolean() ? Fault.SKIP : Fault.NONE;
            return new Step(action, List.of(new Injection(fault, pick(targets(action, Fault.KILL), random), 0, 0)));
        }
        List<Injection> injections = new ArrayList<>(List.of(drawFault(action, _ -> true, random)));
        while (injections.size() < options.faultsPerStep() && injections.getLast().fault() != Fault.NONE && !injections.getLast().fault().isDiskFault()) {
            Injection last = injections.getLast();
            Injection further = drawFault(action, fault -> !fault.isDiskFault(), random);
            injections.add(Injection.at(further.fault(), further.target(), last.offsetMs() + random.nextInt(last.durationMs() + AFTERMATH_LIMIT_MS), random));
        }
        // The action may meet any of the faults.
        int shiftMs = pick(injections, random).offsetMs() - injections.getFirst().offsetMs();
        return new Step(action, injections.stream().map(one -> new Injection(one.fault(), one.target(), one.offsetMs() - shiftMs, one.durationMs())).toList());
    }

    /** The options restrict the choice only while all servers run, so that a round can always return to that situation. */
    private Action drawAction(Situation before, Random random) {
        List<Action> suitable = deployment.actions().stream().filter(action -> action.before == before)
                .filter(action -> !(hasBackupMissedPromotion && MAY_START_BACKUP_FIRST.contains(action))).toList();
        if (before != Situation.WHOLE) {
            return pick(suitable, random);
        } else if (deployment.hasOldNodes()) {
            return Action.UPGRADE;
        } else if (options.mixesBuilds() && suitable.containsAll(EXCHANGES) && !mayShrink() && random.nextBoolean()) {
            return pick(EXCHANGES, random);
        }
        List<Action> weighted = suitable.stream().filter(action -> options.actions().contains(action) && !action.isMaintenance())
                .filter(action -> options.mixesBuilds() || !EXCHANGES.contains(action))
                .filter(action -> !mayShrink() || !(action.removesVoter() || action.isProcedure))
                .flatMap(action -> Collections.nCopies(action.isProcedure ? 1 : OVERLAP_WEIGHT, action).stream()).toList();
        List<Action> maintenance = suitable.stream().filter(action -> options.actions().contains(action) && action.isMaintenance()).toList();
        if (options.hasMaintenance() && !maintenance.isEmpty() && !mayShrink() && (weighted.isEmpty() || random.nextInt(100) < options.maintenancePercent())) {
            return pick(maintenance, random);
        }
        return weighted.isEmpty() ? Action.NONE : pick(weighted, random);
    }

    private Injection drawFault(Action action, Predicate<Fault> isWanted, Random random) {
        List<Fault> possible = options.faults().stream().filter(fault -> !action.isProcedure && isWanted.test(fault) && !targets(action, fault).isEmpty())
                .filter(fault -> fault != Fault.SKIP).toList();
        if (possible.isEmpty()) {
            return Injection.of(Fault.NONE, Target.ANY, random);
        }
        Fault fault = pick(possible, random);
        return Injection.of(fault, fault.mayHitAll() && random.nextBoolean() ? Target.ALL : pick(targets(action, fault), random), random);
    }

    private List<Target> targets(Action action, Fault fault) {
        boolean destroysData = fault == Fault.DAMAGE || fault == Fault.ERASE;
        if (destroysData && (mayShrink() || !deployment.canSpareOne(action))) {
            return List.of();
        }
        boolean hasWitness = deployment.nodes().size() > deployment.servers().size();
        return TARGETS.stream().filter(target -> (hasWitness || target != Target.WITNESS) && deployment.survives(action, fault, target))
                .filter(target -> fault != Fault.DAMAGE || target == Target.FOLLOWER).toList();
    }
}
