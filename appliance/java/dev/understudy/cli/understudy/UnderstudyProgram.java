package dev.understudy.cli.understudy;

import dev.understudy.base.replay.Tape;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.Command;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.LocalManuals;
import dev.understudy.cli.LogOptions;
import dev.understudy.cli.Option;
import dev.understudy.cli.OptionParser;
import dev.understudy.cli.ProgramExit;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.Terminal;
import dev.understudy.cli.Timeout;
import dev.understudy.cli.TlsOptions;
import dev.understudy.cli.instance.Instances;
import dev.understudy.net.client.Dialer;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.server.control.Version;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** understudy: from the arguments of a command line to its exit status, as far as no other program is meant. */
final class UnderstudyProgram {
    static final String MANUAL = "understudy";
    /** What the launcher runs in the place of this program. */
    private static final List<String> LAUNCHED = List.of("server", "tool", "client", "appctl", "witness", "migrate", "apply");

    private final String program;
    private final DefaultDirectories directories;
    private final TlsOptions tls = new TlsOptions();
    private final Timeout timeout;
    private final PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    private final List<Option> options = new ArrayList<>();
    private final List<Subcommand> tasks;
    /** The words of the command line. */
    private List<String> arguments = List.of();
    /** The options among them, with their last values. */
    private final Map<String, String> given = new LinkedHashMap<>();
    /** The options that only make instances or take them away. */
    private final Set<String> ofInstances;
    /** The options that only commands about the past take. */
    private final Set<String> ofTimeline;

    UnderstudyProgram(String program, Map<String, String> environment) {
        this.program = program;
        this.directories = new DefaultDirectories(environment);
        this.timeout = new Timeout(directories, 'T');
        options.addAll(tls.options());
        List<String> replayOptions = Stream.concat(Stream.of("timeout"), options.stream().map(Option::name)).toList();
        ProgramRunner programs = new ProgramRunner();
        Instances instances = new Instances(directories);
        ServerCommands servers = new ServerCommands(program, directories, instances, timeout, out);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Dialog dialog = new Dialog(Terminal.is(0), in, System.err);
        TimelineCommands timeline = new TimelineCommands(program, servers, directories, () -> arguments, in, out);
        SetupCommand setup = new SetupCommand(directories, instances, programs, dialog, tls);
        RemoveCommand remove = new RemoveCommand(directories, instances, programs);
        options.addAll(servers.options());
        ofInstances = Stream.of(setup.options(), remove.options()).flatMap(List::stream).map(Option::name).collect(Collectors.toSet());
        options.addAll(setup.options());
        options.addAll(remove.options());
        ofTimeline = timeline.options().stream().map(Option::name).collect(Collectors.toSet());
        options.addAll(timeline.options());
        options.replaceAll(this::noted);
        options.add(new LogOptions(Vlog.system(), directories, program).verbose());
        options.add(Option.answer("help", 'h', () -> help(arguments)));
        options.add(Option.answer("version", 'V', () -> Version.lines(program)));
        this.tasks = new ArrayList<>(servers.tasks(() -> given.get("to")));
        tasks.addAll(List.of(setup.task(), remove.task()));
        tasks.addAll(timeline.tasks());
        tasks.add(new Subcommand(new ReplayCommand(this::connect, out).command(), replayOptions));
        tasks.add(new Subcommand(new MirrorCommand(this::connect, out).command(), replayOptions));
        tasks.add(new Subcommand(new Command("help", "[COMMAND]", 0, Command.ANY, words -> {
            out.print(help(words));
            out.flush();
            return 0;
        }), List.of()));
    }

    /** The same option, which is remembered when it is given. */
    private Option noted(Option option) {
        return new Option(option.name(), option.letter(), option.argument(), value -> {
            given.put(option.name(), value);
            option.action().accept(value);
        }, option.yields());
    }

    /** The help of the command that some words begin with, but for options; or that of the whole program. */
    private String help(List<String> words) {
        return words.stream().filter(word -> LAUNCHED.contains(word) || tasks.stream().anyMatch(task -> task.command().name().equals(word)))
                .findFirst().map(name -> LocalManuals.of(MANUAL, program, directories, name))
                .orElseGet(() -> LocalManuals.of(MANUAL, program, directories));
    }

    /** Runs one command; returns the exit status. */
    int run(List<String> words) {
        arguments = words;
        return ProgramExit.statusOf(program, () -> command(new OptionParser(options, words, true).parse()));
    }

    /** All options. */
    List<Option> options() {
        return options;
    }

    List<Subcommand> tasks() {
        return tasks;
    }

    private int command(List<String> words) {
        if (!words.isEmpty() && LAUNCHED.contains(words.getFirst())) {
            throw new FatalException("'" + words.getFirst() + "' must be the first argument; put the options after it");
        }
        Command command = Command.of(words, tasks.stream().map(Subcommand::command).toList(), LAUNCHED.toArray(String[]::new));
        int count = words.size() - 1;
        String hint = "; see '" + program + " " + command.name() + " --help'";
        if (count < command.fewest() || count > command.most()) {
            throw new FatalException((count < command.fewest() ? "too few" : "too many") + " arguments for '" + command.name() + "'" + hint);
        }
        Subcommand task = tasks.stream().filter(each -> each.command() == command).findFirst().orElseThrow();
        boolean isStrict = !command.name().equals("switchover")
                && task.options().stream().anyMatch(option -> ofInstances.contains(option) || ofTimeline.contains(option));
        for (String option : given.keySet()) {
            // A command that ignored --dry-run would write, and a server would take it for a name. One that ignored --site would do less than it seems.
            boolean isUnsafe = option.equals("dry-run") || option.equals("site");
            // The other commands have always taken the options of each other, and scripts may give them.
            if (!task.options().contains(option) && (isStrict || isUnsafe || ofInstances.contains(option) || ofTimeline.contains(option))) {
                throw new FatalException("'" + command.name() + "' does not take --" + option + hint);
            }
        }
        return command.action().run(words.subList(1, words.size()));
    }

    private RpcConnection connect(String server) throws IOException {
        timeout.start();
        try {
            Remote remote = Remote.parse(server, directories.run());
            if (remote.direction() == Remote.Direction.PASSIVE) {
                throw new FatalException(server + ": cannot connect to a listening remote; use unix:FILE, tcp:HOST:PORT or ssl:HOST:PORT");
            }
            return new Dialer(tls.settings(), Tape.NONE).connect(remote);
        } catch (MalformedRemoteException e) {
            throw new FatalException(server + ": " + e.getMessage());
        }
    }
}
