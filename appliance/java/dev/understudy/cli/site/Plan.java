package dev.understudy.cli.site;

import dev.understudy.cli.FatalException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The steps that would make this host match the site, and the reasons not to take any of them. */
final class Plan {
    /**
     * @param subject an instance or a file
     * @param difference removed lines after "- ", and added ones after "+ "
     */
    record Change(String subject, String action, List<String> difference) {}

    record Step(Change change, Runnable work) {}

    private final List<Step> steps = new ArrayList<>();
    private final Set<String> obstacles = new LinkedHashSet<>();

    void add(String subject, String action, Runnable work) {
        steps.add(new Step(new Change(subject, action, List.of()), work));
    }

    void add(String subject, String action, List<String> before, List<String> after, Runnable work) {
        steps.add(new Step(new Change(subject, action, Stream.concat(before.stream().filter(line -> !after.contains(line)).map("- "::concat),
                after.stream().filter(line -> !before.contains(line)).map("+ "::concat)).toList()), work));
    }

    void refuse(String subject, String reason) {
        obstacles.add(subject + ": " + reason);
    }

    List<Step> steps() {
        return steps;
    }

    /** @throws FatalException if the steps must not be taken */
    void requirePossible() {
        if (!obstacles.isEmpty()) {
            throw new FatalException(String.join("\n", obstacles));
        }
    }
}
