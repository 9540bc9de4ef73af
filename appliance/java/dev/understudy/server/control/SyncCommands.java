package dev.understudy.server.control;

import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.ExcludedTables;
import dev.understudy.serve.configuration.SyncSettings;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.Configurator;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Commands about the server that this one has its databases from. */
final class SyncCommands {
    private final Configurator configurator;

    private SyncCommands(Configurator configurator) {
        this.configurator = configurator;
    }

    /**
     * Adds the commands.
     *
     * @param changing makes of a handler that changes the configuration one that knows when this is not allowed
     */
    static void register(CommandTable commands, Administration server, Configurator configurator, UnaryOperator<Command.Handler> changing) {
        SyncCommands self = new SyncCommands(configurator);
        SyncStatus status = new SyncStatus(server, configurator);
        commands.add(new Command("ovsdb-server/set-active-ovsdb-server", "", 1, 1, changing.apply((options, arguments) ->
                self.change(sync -> sync.withSource(arguments.getFirst().isEmpty() ? null : arguments.getFirst())))));
        commands.add(new Command("ovsdb-server/get-active-ovsdb-server", "", 0, 0, (options, arguments) ->
                CommandReply.text(self.sync().source() == null ? "" : self.sync().source())));
        commands.add(new Command("ovsdb-server/connect-active-ovsdb-server", "", 0, 0, changing.apply((options, arguments) -> self.connect())));
        commands.add(new Command("ovsdb-server/disconnect-active-ovsdb-server", "", 0, 0, changing.apply((options, arguments) ->
                self.setBackup(false))));
        commands.add(new Command("ovsdb-server/set-active-ovsdb-server-probe-interval", "", 1, 1, changing.apply((options, arguments) ->
                self.change(sync -> sync.withProbeInterval(interval(arguments))))));
        commands.add(new Command("ovsdb-server/set-relay-source-probe-interval", "", 1, 1, changing.apply((options, arguments) ->
                self.changeAll(configuration -> configuration.withRelayProbeInterval(interval(arguments))))));
        commands.add(new Command("ovsdb-server/set-sync-exclude-tables", "", 0, 1, changing.apply((options, arguments) ->
                self.exclude(arguments.isEmpty() ? "" : arguments.getFirst()))));
        commands.add(new Command("ovsdb-server/get-sync-exclude-tables", "", 0, 0, (options, arguments) ->
                CommandReply.text(self.sync().excludedTables().toString())));
        commands.add(new Command("ovsdb-server/sync-status", "", 0, 0, (options, arguments) -> CommandReply.text(status.text())));
    }

    private SyncSettings sync() {
        return configurator.present().sync();
    }

    private CommandReply changeAll(UnaryOperator<Configuration> change) {
        configurator.change(change);
        return CommandReply.empty();
    }

    private CommandReply change(Function<SyncSettings, SyncSettings> change) {
        return changeAll(configuration -> configuration.withSync(change.apply(configuration.sync())));
    }

    private CommandReply connect() {
        if (sync().source() == null) {
            return CommandReply.text("Unable to connect: active server is not specified.\n");
        }
        return setBackup(true);
    }

    private CommandReply setBackup(boolean backup) {
        configurator.setBackup(backup);
        return CommandReply.empty();
    }

    /** As the peer does it, a mistake is answered as if it were none. */
    private CommandReply exclude(String text) {
        try {
            ExcludedTables tables = ExcludedTables.parse(text);
            return change(sync -> sync.withExcludedTables(tables));
        } catch (AdministrationException e) {
            return CommandReply.text(e.getMessage());
        }
    }

    private static int interval(List<String> arguments) {
        try {
            return Integer.parseInt(arguments.getFirst());
        } catch (NumberFormatException e) {
            throw new CommandException("Invalid probe interval, integer value expected");
        }
    }
}
