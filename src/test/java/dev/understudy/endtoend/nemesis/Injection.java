package dev.understudy.endtoend.nemesis;

import java.util.Random;

/**
 * One fault of a step. Its text form is FAULT[:TARGET[:OFFSET_MS[:DURATION_MS]]].
 *
 * @param offsetMs how long after the start of the action the fault begins; negative if the fault comes first
 * @param durationMs how long the fault lasts, unless a check needs it for longer
 */
record Injection(Fault fault, Target target, int offsetMs, int durationMs) {
    private static final int OFFSET_LIMIT_MS = 1_500;
    /** Most actions take milliseconds, so half of the offsets are this small. */
    private static final int CLOSE_OFFSET_LIMIT_MS = 100;
    private static final int DURATION_MIN_MS = 500;
    private static final int DURATION_LIMIT_MS = 7_000;
    /** Longer than a server waits before it calls its disk stalled. */
    private static final int SICK_DISK_MIN_MS = 3_000;
    private static final int LIMIT_FIELDS = 4;

    /** Draws the times at random. A slow disk matters only if it is slow during the action, so it always comes first. */
    static Injection of(Fault fault, Target target, Random random) {
        int limitMs = random.nextBoolean() ? OFFSET_LIMIT_MS : CLOSE_OFFSET_LIMIT_MS;
        int offsetMs = random.nextInt(-limitMs, fault == Fault.SLOW ? 0 : limitMs);
        return fault == Fault.NONE ? new Injection(fault, target, 0, 0) : at(fault, target, offsetMs, random);
    }

    /** Draws a duration that reaches past the start of the action. */
    static Injection at(Fault fault, Target target, int offsetMs, Random random) {
        int durationMs = Math.max(0, -offsetMs) + random.nextInt(fault.isDiskFault() ? SICK_DISK_MIN_MS : DURATION_MIN_MS, DURATION_LIMIT_MS);
        return new Injection(fault, target, offsetMs, durationMs);
    }

    static Injection parse(String text, Random random) {
        String[] fields = text.split(":", LIMIT_FIELDS);
        Fault fault = Words.parse(Fault.class, fields[0]);
        Target target = fields.length > 1 ? Words.parse(Target.class, fields[1]) : fault == Fault.DAMAGE ? Target.FOLLOWER : Target.ANY;
        if (fault == Fault.DAMAGE && target != Target.FOLLOWER) {
            throw new IllegalArgumentException("'" + text + "': only a follower can be damaged");
        }
        return switch (fields.length) {
            case 1, 2 -> of(fault, target, random);
            case 3 -> at(fault, target, Integer.parseInt(fields[2]), random);
            default -> new Injection(fault, target, Integer.parseInt(fields[2]), Integer.parseInt(fields[3]));
        };
    }

    @Override
    public String toString() {
        return Words.of(fault) + ":" + Words.of(target) + ":" + offsetMs + ":" + durationMs;
    }
}
