package dev.understudy.cli;

import java.util.List;
import java.util.stream.Stream;

/**
 * A command of a program.
 *
 * @param name its name
 * @param usage its arguments as {@code list-commands} shows them
 * @param fewest how many arguments it needs
 * @param most how many it takes
 * @param action what it does; may throw {@link FatalException}
 */
public record Command(String name, String usage, int fewest, int most, Action action) {
    /** For {@link #most}: any number. */
    public static final int ANY = Integer.MAX_VALUE;

    /**
     * The command that the words of a command line begin with.
     *
     * @param others names of commands that are not carried out here, and may have been meant
     * @throws FatalException when there is none
     */
    public static Command of(List<String> words, List<Command> commands, String... others) {
        if (words.isEmpty()) {
            throw new FatalException("missing command name; use --help for help");
        }
        for (Command command : commands) {
            if (command.name.equals(words.getFirst())) {
                return command;
            }
        }
        throw unknown(words.getFirst(), Stream.concat(commands.stream().map(Command::name), Stream.of(others)));
    }

    /** That there is no command of a name. */
    public static FatalException unknown(String name, Stream<String> commands) {
        return new FatalException("unknown command '" + name + "'; use --help for help" + SpellingSuggestion.hint(name, commands));
    }

    /** Does what a command is for. */
    @FunctionalInterface
    public interface Action {
        /** Does it; returns the program's exit status. */
        int run(List<String> arguments);
    }
}
