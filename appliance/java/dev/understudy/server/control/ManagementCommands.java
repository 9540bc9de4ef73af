package dev.understudy.server.control;

import dev.understudy.data.json.JsonRecords;
import dev.understudy.server.manage.Management;
import dev.understudy.server.manage.SiteRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** The control commands that work on any server of a site. They return when they are done; {@code understudy/progress} shows how far this server is. */
public final class ManagementCommands {
    private static final String JSON = "--json";
    private static final String CANCEL = "--cancel";
    private static final String FORCE = "--force";

    private ManagementCommands() {}

    public static void register(CommandTable commands, Supplier<Management> management) {
        commands.add(new Command("understudy/site", "[--json] [DB]", 0, 2, (options, arguments) -> {
            Words words = new Words(arguments, List.of(JSON), "database");
            List<SiteRow> rows = management.get().site(words.word());
            byte[] json = JsonRecords.write(new SiteRow.Site(rows));
            return words.has(JSON) ? CommandReply.text(new String(json, StandardCharsets.UTF_8)) : new CommandReply(SiteTable.text(rows), json, () -> { });
        }));
        commands.add(new Command("understudy/switchover", "[DB] [TARGET]", 0, 2, (options, arguments) -> {
            // A single word is a database if there is one of that name, and else a server.
            int databases = arguments.size() > 1 || arguments.size() == 1 && management.get().serves(arguments.getFirst()) ? 1 : 0;
            return CommandReply.text(management.get().switchOver(databases == 0 ? null : arguments.getFirst(),
                    arguments.size() > databases ? arguments.getLast() : null, options::hasClientLeft));
        }));
        commands.add(new Command("understudy/drain", "[--cancel|--force] [SERVER]", 0, 2, (options, arguments) -> {
            Words words = new Words(arguments, List.of(CANCEL, FORCE), "server");
            if (words.has(CANCEL) && words.has(FORCE)) {
                throw new CommandException("--cancel and --force cannot be used together");
            }
            return CommandReply.text(words.has(CANCEL) ? management.get().cancelDrain(words.word(), options::hasClientLeft)
                    : management.get().drain(words.word(), words.has(FORCE), options::hasClientLeft));
        }));
        commands.add(new Command("understudy/rebalance", "", 0, 0, (options, _) -> CommandReply.text(management.get().rebalance(options::hasClientLeft))));
    }
}
