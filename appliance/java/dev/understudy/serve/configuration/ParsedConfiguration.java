package dev.understudy.serve.configuration;

import java.util.List;

/**
 * A configuration, and what its text has that takes no effect. Open vSwitch accepts such a text, so a server starts with it.
 *
 * @param misplaced describes each member that looks like a setting, but is misspelled or in the wrong place
 * @param ignored describes the other members without effect, such as comments
 */
public record ParsedConfiguration(Configuration configuration, List<String> misplaced, List<String> ignored) {
    public ParsedConfiguration(Configuration configuration) {
        this(configuration, List.of(), List.of());
    }
}
