package dev.understudy.server.control;

import java.util.ArrayList;
import java.util.List;

/** The arguments of a command: some flags, and at most one other word. */
final class Words {
    private final List<String> flags = new ArrayList<>();
    private String word;

    /** @param noun what the other word names, for the error */
    Words(List<String> arguments, List<String> known, String noun) {
        for (String argument : arguments) {
            if (known.contains(argument)) {
                flags.add(argument);
            } else if (argument.startsWith("-")) {
                throw new CommandException("unknown option " + argument);
            } else if (word != null) {
                throw new CommandException("name only one " + noun + ", not both " + word + " and " + argument);
            } else {
                word = argument;
            }
        }
    }

    boolean has(String flag) {
        return flags.contains(flag);
    }

    /** Null if there is none. */
    String word() {
        return word;
    }
}
