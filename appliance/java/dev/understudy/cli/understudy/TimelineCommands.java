package dev.understudy.cli.understudy;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.vlog.PlainText;
import dev.understudy.cli.Command;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.cli.ProgressBar;
import dev.understudy.cli.Terminal;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.timeline.Request;
import dev.understudy.serve.timeline.TimeText;
import dev.understudy.serve.timeline.Timeline;
import dev.understudy.serve.verify.Check;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchiveReplay;
import dev.understudy.store.archive.BackupPlace;
import dev.understudy.store.disk.FilePaths;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The commands log, show, diff, undo, restore, backup and verify. A server carries them out, unless they need only an archive. */
final class TimelineCommands {
    private static final List<String> VALUES = List.of("since", "until", "table", "client", "to", "db", "archive", "output", "row", "exclude", "plan");

    private final String program;
    private final ServerCommands servers;
    private final DefaultDirectories directories;
    private final RcloneAccess remotes;
    private final Supplier<List<String>> commandLine;
    private final BufferedReader in;
    private final PrintStream out;
    private final Map<String, String> given = new LinkedHashMap<>();
    /** The options for the server, in their order. */
    private final List<String> passed = new ArrayList<>();
    private boolean isConfirmed;
    private boolean prunes;
    private boolean forgets;

    TimelineCommands(String program, ServerCommands servers, DefaultDirectories directories, Supplier<List<String>> commandLine, BufferedReader in,
            PrintStream out) {
        this.program = program;
        this.servers = servers;
        this.directories = directories;
        this.remotes = new RcloneAccess(directories);
        this.commandLine = commandLine;
        this.in = in;
        this.out = out;
    }

    List<Option> options() {
        return Stream.concat(VALUES.stream().map(name -> Option.required(name, value -> give(name, value))),
                Stream.of(Option.flag("yes", () -> isConfirmed = true), Option.flag("keep-later", () -> passed.add("--keep-later")),
                        Option.flag("summary", () -> passed.add("--summary")), Option.flag("prune", () -> prunes = true),
                        Option.flag("forget", () -> forgets = true))).map(Option::yielding).toList();
    }

    private void give(String name, String value) {
        given.put(name, value);
        if (!name.equals("archive") && !name.equals("output")) {
            passed.add("--" + name + "=" + value);
        }
    }

    List<Subcommand> tasks() {
        List<Subcommand> tasks = new ArrayList<>();
        for (Request.Kind kind : Request.Kind.values()) {
            List<String> options = new ArrayList<>(List.of("target", "timeout", "db", "limit", "json"));
            options.addAll(kind.options());
            options.addAll(switch (kind) {
                case LOG, SHOW, DIFF -> List.of("archive");
                case UNDO -> List.of("dry-run");
                case RESTORE -> List.of("dry-run", "archive", "output");
            });
            tasks.add(new Subcommand(new Command(kind.word(), kind.usage(), 0, Command.ANY, words -> refusable(() -> run(kind, words))), options));
        }
        tasks.add(new Subcommand(new Command("verify", "[--json] [DB|--archive=DIRECTORY]", 0, 1, words -> refusable(() -> verify(words))),
                List.of("target", "timeout", "json", "archive")));
        tasks.add(new Subcommand(new Command("backup", "[DESTINATION] [--prune|--forget]", 0, 1, words -> refusable(() -> backUp(words))),
                List.of("target", "timeout", "db", "archive", "prune", "forget")));
        return tasks;
    }

    private int refusable(IntSupplier command) {
        if (given.containsKey("archive") && servers.hasTarget()) {
            warn("warning: -t has no effect with --archive, which reads the archive without contacting a server");
        }
        try (remotes) {
            return command.getAsInt();
        } catch (ArchiveException e) {
            warn(e.getMessage());
            return ServerCommands.REFUSED;
        } catch (NoRoomException e) {
            throw new FatalException("the command needs more memory than it has; raise -Xmx in UNDERSTUDY_JVM_OPTIONS, or ask for less", e);
        } catch (OvsdbException e) {
            throw new FatalException(e.getMessage(), e);
        } finally {
            out.flush();
        }
    }

    private int run(Request.Kind kind, List<String> operands) {
        String archive = given.get("archive");
        String output = given.get("output");
        List<String> arguments = new ArrayList<>(servers.flags());
        boolean isDryRun = arguments.remove("--dry-run");
        if (isDryRun && (isConfirmed || output != null)) {
            throw new FatalException("--dry-run cannot be used with " + (isConfirmed ? "--yes" : "--output"));
        }
        arguments.addAll(passed);
        // The confirmed command must mean the same transactions as the one that was shown.
        arguments.addAll(List.of("--zone=" + ZoneId.systemDefault(), "--now=" + System.currentTimeMillis(),
                "--user=" + Objects.requireNonNullElse(System.getenv("SUDO_USER"), System.getProperty("user.name"))));
        arguments.addAll(operands);
        Request request = new Request(kind, arguments);
        if (archive != null || output != null) {
            ProgressBar.enable();
            Source source = source();
            if (source.lag != null && request.option("to").equals("now")) {
                throw new ArchiveException("nothing was written: the archive may lack the latest writes; retry later, or restore what it has by adding "
                        + "--archive=" + FilePaths.shellWord(source.directory));
            }
            Timeline timeline = archive != null ? Timeline.of(source.directory) : Timeline.of(source.directory, source.lag);
            String answer = output == null ? timeline.answer(request) : timeline.restore(request, Path.of(output));
            ProgressBar.end();
            return print(answer);
        }
        return kind.writes() && !isDryRun ? change(kind, arguments) : print(ask(kind.word(), arguments));
    }

    /** @param lag why its server says that it is not up to date; or null */
    private record Source(Path directory, String lag) {}

    private Source source() {
        if (given.containsKey("archive")) {
            Path directory = remotes.directory(given.get("archive"));
            Optional.ofNullable(given.get("db")).ifPresent(name -> Timeline.of(directory).requireDatabase(name));
            return new Source(directory, null);
        }
        List<String> lines = ask("archive", Stream.ofNullable(given.get("db")).toList()).lines().toList();
        lines.stream().skip(1).forEach(this::warn);
        return new Source(Path.of(lines.getFirst()), lines.size() > 1 ? lines.get(1) : null);
    }

    private void warn(String text) {
        System.err.println(program + ": " + remotes.original(text));
    }

    private int change(Request.Kind kind, List<String> arguments) {
        List<String> confirmed = Stream.concat(arguments.stream(), Stream.of("--yes")).toList();
        while (!isConfirmed) {
            String plan = ask(kind.word(), arguments);
            print(plan);
            if (plan.endsWith("-- " + Timeline.NOTHING_TO_CHANGE + "\n")) {
                return 0;
            }
            String fingerprint = arguments.contains("--json") ? null : fingerprint(plan);
            if (fingerprint == null || !confirms()) {
                throw new FatalException("nothing was changed, because the plan was not confirmed; to confirm it in advance, add --yes");
            }
            try {
                return print(ask(kind.word(), Stream.concat(confirmed.stream(), Stream.of(fingerprint)).toList()).lines().toList().getLast() + "\n");
            } catch (ArchiveException e) {
                if (!e.getMessage().equals(Timeline.PLAN_CHANGED)) {
                    throw e;
                }
                warn("nothing was changed yet: clients wrote to the database after the plan was shown, so here is the new plan"
                        + "; if this repeats, pause those clients, or narrow the change with --row or --keep-later");
            }
        }
        return print(ask(kind.word(), confirmed));
    }

    /** The option with which the server commits only this plan. */
    private static String fingerprint(String plan) {
        return plan.lines().filter(line -> line.startsWith("-- " + Timeline.CONFIRMATION)).map(line -> line.substring(line.lastIndexOf(' ') + 1)).findFirst()
                .orElseThrow(() -> new FatalException("nothing was changed, because the plan has no fingerprint"));
    }

    private int backUp(List<String> operands) {
        ArchiveBackupCommand backup = new ArchiveBackupCommand(this::ask, directories, remotes, given.get("db"), prunes, out, this::warn);
        if (forgets && (prunes || !operands.isEmpty() || given.containsKey("archive"))) {
            throw new FatalException("backup: --forget copies nothing, so it takes no destination, --prune or --archive");
        } else if (operands.contains("")) {
            throw new FatalException("backup: the directory name is empty; give the directory to back up to");
        } else if (given.containsKey("archive") && operands.isEmpty()) {
            throw new FatalException("backup: with --archive, give the directory or REMOTE:PATH to back up to");
        } else if (operands.isEmpty()) {
            return forgets ? backup.forget() : backup.toDefault(commandLine.get());
        }
        BackupPlace place = new BackupPlace(operands.getFirst());
        return given.containsKey("archive") ? backup.copy(source().directory, place) : backup.to(place);
    }

    private static String describeEnd(Path archive) {
        return Timeline.of(archive).describeEnd(new TimeText(ZoneId.systemDefault(), System.currentTimeMillis()));
    }

    private static List<Check> verifyArchive(Path directory) {
        List<String> faults = new ArrayList<>();
        ProgressBar.enable();
        try {
            Archive archive = Archive.open(directory);
            faults.addAll(archive.check().values());
            if (faults.isEmpty()) {
                return List.of(new Check("archive", Check.Outcome.SAME, "restores " + ArchiveReplay.run(archive) + " rows: " + describeEnd(directory)));
            }
        } catch (ArchiveException e) {
            faults.add(e.getMessage());
        } finally {
            ProgressBar.end();
        }
        return faults.stream().map(fault -> new Check("archive", Check.Outcome.DIFFERENT, "cannot be fully restored: " + fault)).toList();
    }

    private boolean confirms() {
        System.err.print("Make this change? [yes/no] ");
        try {
            String answer = in.readLine();
            if (!Terminal.is(0) || answer == null) {
                System.err.println();
            }
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException e) {
            throw new FatalException("cannot read the answer: " + e.getMessage() + "; nothing was changed", e);
        }
    }

    private int verify(List<String> operands) {
        String archive = given.get("archive");
        if (archive != null && !operands.isEmpty()) {
            throw new FatalException("verify takes a database or --archive, but not both");
        }
        if (archive == null) {
            operands.forEach(servers::chooseByDatabase);
        }
        String answer = archive == null ? ask("verify", Stream.concat(servers.flags().stream(), operands.stream()).toList())
                : Check.report(new TreeMap<>(Map.of(archive, verifyArchive(remotes.directory(archive)))), servers.flags().contains("--json"));
        print(answer);
        String result = answer.substring(answer.lastIndexOf("result"));
        boolean differs = result.contains("different");
        if (differs && archive == null) {
            warn("for advice, run: understudy status");
        }
        return differs ? ServerCommands.FAILED : result.contains("unknown") ? ServerCommands.DEGRADED : 0;
    }

    private int print(String text) {
        out.print(PlainText.block(remotes.original(text)));
        out.flush();
        return 0;
    }

    private String ask(String command, List<String> arguments) {
        Optional.ofNullable(given.get("db")).ifPresent(servers::chooseByDatabase);
        JsonRpcMessage answer = servers.callWithProgress("understudy/" + command, arguments);
        if (answer.kind() == JsonRpcMessage.Kind.ERROR) {
            throw new ArchiveException(ServerCommands.text(answer).strip());
        }
        return ServerCommands.text(answer);
    }
}
