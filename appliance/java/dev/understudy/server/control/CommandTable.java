package dev.understudy.server.control;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.serve.configuration.AdministrationException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands there are. Commands may be added at any time, from any thread. */
public final class CommandTable {
    private static final Logger LOG = LoggerFactory.getLogger("unixctl");

    private final ConcurrentSkipListMap<String, Command> commands = new ConcurrentSkipListMap<>();

    /** Adds a command; its name must be new. */
    public void add(Command command) {
        Command before = commands.putIfAbsent(command.name(), command);
        if (before != null) {
            throw new IllegalArgumentException("command " + command.name() + " exists twice");
        }
    }

    /** Puts something around a command that is there. */
    public void wrap(String name, UnaryOperator<Command.Handler> wrapper) {
        commands.computeIfPresent(name, (same, command) -> new Command(name, command.usage(), command.fewest(), command.most(),
                wrapper.apply(command.handler())));
    }

    /** All commands, in byte order of their names. */
    public Collection<Command> all() {
        return Collections.unmodifiableCollection(commands.values());
    }

    /**
     * Runs a command.
     *
     * @param arguments its arguments; a null stands for one that was not a string
     * @throws CommandException with the text of the refusal
     */
    public CommandReply run(ReplyOptions options, String name, List<String> arguments) {
        Command command = commands.get(name);
        if (command == null) {
            throw new CommandException("\"" + name + "\" is not a valid command (use \"list-commands\" to see a list of valid commands)");
        }
        if (arguments.size() < command.fewest()) {
            throw new CommandException("\"" + name + "\" command requires at least " + command.fewest() + " arguments");
        }
        if (arguments.size() > command.most()) {
            throw new CommandException("\"" + name + "\" command takes at most " + command.most() + " arguments");
        }
        if (arguments.stream().anyMatch(Objects::isNull)) {
            throw new CommandException("\"" + name + "\" command has non-string argument");
        }
        try {
            return command.handler().run(options, arguments);
        } catch (AdministrationException | NoRoomException e) {
            throw new CommandException(e.getMessage());
        } catch (CommandException e) {
            throw e;
        } catch (RuntimeException e) {
            LOG.error("command {} failed unexpectedly; please report this bug", name, e);
            throw new CommandException("command " + name + " failed unexpectedly: " + e + "; please report this bug, with the server's log");
        }
    }
}
