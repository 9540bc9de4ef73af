package dev.understudy.serve.role;

import dev.understudy.base.vlog.ShellWords;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an operator can do about a fault. Commands are lists of words and stay apart from the advice, so that no name can become part of the shell's syntax. */
public record Remedy(List<Step> steps) {
    public static final Remedy NONE = new Remedy(List.of());

    /** Advice, a command, or advice that leads to a command. The missing part is empty. */
    public record Step(String advice, List<String> command) {
        public Step {
            command = List.copyOf(command);
        }

        /** The text before the command. */
        public String lead() {
            return advice.isEmpty() || command.isEmpty() ? advice : advice + ": ";
        }

        /** The command, quoted for the shell. */
        public String commandLine() {
            return ShellWords.command(command);
        }
    }

    public Remedy {
        steps = List.copyOf(steps);
    }

    /** A remedy of one step, or {@link #NONE} if both parts are empty. */
    public static Remedy of(String advice, String... command) {
        return advice.isEmpty() && command.length == 0 ? NONE : new Remedy(List.of(new Step(advice, List.of(command))));
    }

    public Remedy then(Remedy next) {
        return new Remedy(Stream.concat(steps.stream(), next.steps.stream()).toList());
    }

    public Remedy then(String advice, String... command) {
        return then(of(advice, command));
    }

    /** Adds a command that needs no advice of its own. */
    public Remedy thenRun(String... command) {
        return then("", command);
    }

    /** Puts words before the first step, such as a condition. */
    public Remedy after(String words) {
        Step first = steps.getFirst();
        return new Remedy(Stream.concat(Stream.of(new Step(words + first.advice, first.command)), steps.stream().skip(1)).toList());
    }

    public boolean isEmpty() {
        return steps.isEmpty();
    }

    public List<List<String>> commands() {
        return steps.stream().map(Step::command).filter(command -> !command.isEmpty()).toList();
    }

    @Override
    public String toString() {
        return steps.stream().map(step -> step.lead() + step.commandLine()).collect(Collectors.joining("; "));
    }
}
