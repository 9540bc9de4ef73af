package dev.understudy.endtoend.nemesis;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An action and the faults that overlap it. Its text form is ACTION[:INJECTION[+INJECTION]...].
 *
 * @param injections never empty: a step without a fault has one of {@link Fault#NONE}
 */
record Step(Action action, List<Injection> injections) {
    Step {
        if (!action.hasStepToSkip() && injections.stream().anyMatch(injection -> injection.fault() == Fault.SKIP)) {
            throw new IllegalArgumentException(Words.of(action) + " has no step to skip");
        }
        if (action.isProcedure && injections.stream().anyMatch(injection -> injection.fault() != Fault.NONE && injection.fault() != Fault.SKIP)) {
            throw new IllegalArgumentException(Words.of(action) + " cannot overlap a fault");
        }
        if (injections.size() > 1 && injections.stream().anyMatch(injection -> injection.fault().isDiskFault())) {
            throw new IllegalArgumentException("a disk fault cannot overlap another fault");
        }
    }

    /** Draws the fields that the text leaves out. */
    static Step parse(String text, Random random) {
        String[] parts = text.split(":", 2);
        return new Step(Words.parse(Action.class, parts[0]),
                Stream.of((parts.length == 1 ? "none" : parts[1]).split("\\+")).map(part -> Injection.parse(part, random)).toList());
    }

    boolean hasFault() {
        return injections.stream().anyMatch(injection -> injection.fault() != Fault.NONE);
    }

    boolean skips() {
        return injections.getFirst().fault() == Fault.SKIP;
    }

    @Override
    public String toString() {
        if (action.isMaintenance()) {
            return Words.of(action) + ":" + Words.of(injections.getFirst().fault()) + ":" + Words.of(injections.getFirst().target());
        }
        return Words.of(action) + (action.isProcedure ? "" : injections.stream().map(Injection::toString).collect(Collectors.joining("+", ":", "")));
    }
}
