package dev.understudy.server.control;

import dev.understudy.base.vlog.Vlog;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commands about logging: {@code vlog/*}. */
public final class LogCommands {
    private static final Logger LOG = LoggerFactory.getLogger("vlog");

    private final Vlog vlog;

    private LogCommands(Vlog vlog) {
        this.vlog = vlog;
    }

    /** Adds the commands. */
    public static void register(CommandTable commands, Vlog vlog) {
        LogCommands self = new LogCommands(vlog);
        commands.add(new Command("vlog/set", "{spec | PATTERN:destination:pattern}", 0, Command.ANY_NUMBER, self::set));
        commands.add(new Command("vlog/list", "", 0, 0, (options, arguments) -> CommandReply.text(vlog.list())));
        commands.add(new Command("vlog/list-pattern", "", 0, 0, (options, arguments) -> CommandReply.text(vlog.listPatterns())));
        commands.add(new Command("vlog/enable-rate-limit", "[module]...", 0, Command.ANY_NUMBER,
                (options, arguments) -> self.setRateLimited(arguments, true)));
        commands.add(new Command("vlog/disable-rate-limit", "[module]...", 0, Command.ANY_NUMBER,
                (options, arguments) -> self.setRateLimited(arguments, false)));
        commands.add(new Command("vlog/reopen", "", 0, 0, self::reopen));
        commands.add(new Command("vlog/close", "", 0, 0, self::close));
        commands.add(new Command("vlog/message", null, 1, Command.ANY_NUMBER, LogCommands::message));
    }

    private CommandReply set(ReplyOptions options, List<String> arguments) {
        try {
            for (String spec : arguments.isEmpty() ? List.of("") : arguments) {
                vlog.set(spec);
            }
        } catch (IllegalArgumentException e) {
            throw new CommandException(e.getMessage());
        }
        return CommandReply.empty();
    }

    private CommandReply setRateLimited(List<String> modules, boolean limited) {
        if (modules.isEmpty()) {
            vlog.setRateLimited(null, limited);
        }
        for (String module : modules) {
            if (!vlog.setRateLimited(module, limited)) {
                throw new CommandException("unknown module");
            }
        }
        return CommandReply.empty();
    }

    private CommandReply reopen(ReplyOptions options, List<String> arguments) {
        String reason = vlog.reopenFile();
        if (reason != null) {
            throw new CommandException(reason);
        }
        return CommandReply.empty();
    }

    private CommandReply close(ReplyOptions options, List<String> arguments) {
        vlog.closeFile();
        return CommandReply.empty();
    }

    private static CommandReply message(ReplyOptions options, List<String> arguments) {
        LOG.info("user-message: {}", String.join(" ", arguments));
        return CommandReply.empty();
    }
}
