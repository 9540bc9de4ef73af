package dev.understudy.server.control;

import dev.understudy.server.drain.Drain;
import java.util.List;
import java.util.function.Supplier;

/** The control commands that move clients. They return when that is done; {@code understudy/progress} shows how far it is. */
public final class DrainCommands {
    private DrainCommands() {}

    public static void register(CommandTable commands, Supplier<Drain> drain) {
        commands.add(new Command("understudy/drain", "[--cancel|--force]", 0, 1, (_, arguments) -> {
            if (!List.of("--cancel", "--force").containsAll(arguments)) {
                throw new CommandException("unknown option " + arguments.getFirst());
            }
            return CommandReply.text(arguments.contains("--cancel") ? drain.get().cancel() : drain.get().run(arguments.contains("--force")));
        }));
        commands.add(new Command("understudy/rebalance", "", 0, 0, (_, _) -> CommandReply.text(drain.get().rebalance())));
    }
}
