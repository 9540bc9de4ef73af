package dev.understudy.server.control;

import dev.understudy.serve.readiness.CheckReport;
import dev.understudy.serve.readiness.Probe;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** The control commands about failover that servers and witnesses share. */
public final class ReadinessCommands {
    private ReadinessCommands() {}

    /** @param resetVotes discards the votes of this process, or throws the reason not to */
    public static void register(CommandTable commands, Supplier<CheckReport> check, Probe.Test resetVotes) {
        commands.add(new Command("understudy/check", "[--json]", 0, 1, (options, arguments) -> {
            if (!List.of("--json").containsAll(arguments)) {
                throw new CommandException("unknown option " + arguments.getFirst());
            }
            return CommandReply.text(check.get().reply(!arguments.isEmpty()));
        }));
        commands.add(new Command("understudy/reset-votes", "", 0, 0, (options, arguments) -> {
            try {
                resetVotes.run();
                return CommandReply.text("the votes are reset; this voter is rejoining the group");
            } catch (IOException e) {
                throw new CommandException("cannot reset the votes: " + e.getMessage());
            }
        }));
    }
}
