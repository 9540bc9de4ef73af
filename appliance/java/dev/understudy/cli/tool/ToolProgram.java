package dev.understudy.cli.tool;

import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.Command;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.LocalManuals;
import dev.understudy.cli.LogOptions;
import dev.understudy.cli.Option;
import dev.understudy.cli.OptionParser;
import dev.understudy.cli.ProgramExit;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.server.control.Version;
import java.util.List;
import java.util.Map;

/** ovsdb-tool: makes, reads and changes database files without a server. */
final class ToolProgram {
    /** How wide the names of commands are in their list. */
    private static final int NAME_CHARACTERS = 23;

    private final String program;
    private final DefaultDirectories directories;
    private final ToolEnvironment surroundings;
    private final List<Option> options;
    private final List<Command> commands;

    ToolProgram(String program, Map<String, String> environment) {
        this.program = program;
        this.directories = new DefaultDirectories(environment);
        this.surroundings = ToolEnvironment.of(directories, new RandomUuids());
        FileCommands files = new FileCommands(surroundings);
        ClusterCommands clusters = new ClusterCommands(surroundings);
        InfoCommands questions = new InfoCommands(surroundings);
        TransactionCommands transactions = new TransactionCommands(surroundings);
        ShowLogCommand log = new ShowLogCommand(surroundings);
        this.commands = List.of(
                files.create(), clusters.create(), clusters.join(), files.compact(), files.convert(), questions.needsConversion(),
                questions.databaseName(), questions.databaseVersion(), questions.databaseChecksum(), clusters.clusterIdOf(), clusters.serverIdOf(),
                clusters.localAddressOf(), questions.isClustered(), questions.isStandalone(), questions.schemaName(), questions.schemaVersion(),
                questions.schemaChecksum(), transactions.query(), transactions.transact(), log.showLog(), ClusterCheck.command(surroundings),
                questions.compareVersions(),
                new Command("help", "", 0, Command.ANY, arguments -> print(help())),
                new Command("list-commands", "", 0, Command.ANY, arguments -> print(listCommands())),
                clusters.toStandalone(), clusters.recover(), clusters.raftHeader(), clusters.rejoin(), new AddressCommand(surroundings).command());
        this.options = List.of(log.more(), transactions.role(), clusters.clusterId(), clusters.serverId(), clusters.electionTimer(),
                new LogOptions(Vlog.system(), directories, program).verbose(),
                Option.answer("help", 'h', this::help),
                Option.answer("option", 'o', () -> Option.list(options())),
                Option.answer("version", 'V', () -> Version.lines(program)));
    }

    /** Runs one command; returns the exit status. */
    int run(List<String> arguments) {
        return ProgramExit.statusOf(program, () -> command(new OptionParser(options, arguments, true).parse()));
    }

    /** All options. */
    List<Option> options() {
        return options;
    }

    /** All commands. */
    List<Command> commands() {
        return commands;
    }

    private int command(List<String> words) {
        Command command = Command.of(words, commands);
        List<String> arguments = words.subList(1, words.size());
        if (arguments.size() < command.fewest()) {
            throw new FatalException("'" + command.name() + "' command requires at least " + command.fewest() + " arguments");
        }
        if (arguments.size() > command.most()) {
            throw new FatalException("'" + command.name() + "' command takes at most " + command.most() + " arguments");
        }
        return command.action().run(arguments);
    }

    private int print(String text) {
        surroundings.out().print(text);
        return 0;
    }

    private String listCommands() {
        StringBuilder text = new StringBuilder("The available commands are:\n");
        for (Command command : commands) {
            text.append("  ").append(command.name()).repeat(' ', Math.max(0, NAME_CHARACTERS - command.name().length()));
            text.append(' ').append(command.usage()).append('\n');
        }
        return text.toString();
    }

    private String help() {
        return LocalManuals.of("ovsdb-tool", program, directories);
    }
}
