package dev.understudy.endtoend.nemesis;

import java.util.Random;

/**
 * An action that overlaps a fault. Its text form is ACTION:FAULT[:TARGET[:OFFSET_MS]].
 *
 * @param offsetMs how long after the start of the action the fault begins; negative if the fault comes first
 */
record Step(Action action, Fault fault, Target target, int offsetMs) {
    private static final int OFFSET_LIMIT_MS = 1_500;
    /** Most actions take milliseconds, so half of the offsets are this small. */
    private static final int CLOSE_OFFSET_LIMIT_MS = 100;
    private static final int FIELD_LIMIT = 4;

    /** Draws the offset at random. A slow disk matters only if it is slow during the action, so it always comes first. */
    static Step of(Action action, Fault fault, Target target, Random random) {
        int limitMs = random.nextBoolean() ? OFFSET_LIMIT_MS : CLOSE_OFFSET_LIMIT_MS;
        return new Step(action, fault, target, random.nextInt(-limitMs, fault == Fault.SLOW ? 0 : limitMs));
    }

    static Step parse(String text, Random random) {
        String[] fields = text.split(":");
        if (fields.length < 2 || fields.length > FIELD_LIMIT) {
            throw new IllegalArgumentException("'" + text + "' is not ACTION:FAULT[:TARGET[:OFFSET_MS]]");
        }
        Action action = Words.parse(Action.class, fields[0]);
        Fault fault = Words.parse(Fault.class, fields[1]);
        Target target = fields.length > 2 ? Words.parse(Target.class, fields[2]) : fault == Fault.DAMAGE ? Target.FOLLOWER : Target.ANY;
        if (fault == Fault.DAMAGE && target != Target.FOLLOWER) {
            throw new IllegalArgumentException("'" + text + "': only a follower can be damaged");
        }
        return fields.length == FIELD_LIMIT ? new Step(action, fault, target, Integer.parseInt(fields[3])) : of(action, fault, target, random);
    }

    @Override
    public String toString() {
        return Words.of(action) + ":" + Words.of(fault) + ":" + Words.of(target) + ":" + offsetMs;
    }
}
