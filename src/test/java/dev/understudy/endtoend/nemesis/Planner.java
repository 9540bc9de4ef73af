package dev.understudy.endtoend.nemesis;

import java.util.List;
import java.util.Random;

/** Draws random steps that suit the current state of a deployment. */
final class Planner {
    /** The leader is listed twice, because faults there are the most likely to matter. */
    private static final List<Target> TARGETS = List.of(Target.LEADER, Target.LEADER, Target.FOLLOWER, Target.WITNESS, Target.ANY);

    private Planner() {
    }

    static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Chooses among the given actions and faults. If none of them is possible now, the step goes without. */
    static Step next(Deployment deployment, List<Action> actions, List<Fault> faults, Random random) {
        boolean isUpgrading = deployment.hasOldNodes();
        List<Action> suitable = deployment.actions().stream().filter(actions::contains).toList();
        Action action = isUpgrading ? Action.UPGRADE : suitable.isEmpty() ? Action.NONE : pick(suitable, random);
        List<Fault> possible = faults.stream().filter(fault -> !isUpgrading || Fault.CLEAN.contains(fault))
                .filter(fault -> fault != Fault.DAMAGE || deployment.canSpareOne(action)).toList();
        Fault fault = possible.isEmpty() ? Fault.NONE : pick(possible, random);
        Target target;
        if (fault == Fault.DAMAGE) {
            target = Target.FOLLOWER;
        } else if (fault.mayHitAll() && random.nextBoolean()) {
            target = Target.ALL;
        } else {
            boolean hasWitness = deployment.nodes().size() > deployment.servers().size();
            target = pick(TARGETS.stream().filter(one -> hasWitness || one != Target.WITNESS).toList(), random);
        }
        return Step.of(action, fault, target, random);
    }
}
