package dev.understudy.cli.understudy;

import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.cli.ProgressBar;
import dev.understudy.cli.Terminal;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.timeline.Request;
import dev.understudy.serve.timeline.Timeline;
import dev.understudy.store.archive.ArchiveException;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** The commands log, show, diff, undo, restore and verify. A server carries them out, unless they need only an archive. */
final class TimelineCommands {
    private static final List<String> VALUES = List.of("since", "until", "table", "client", "to", "db", "archive", "output");
    private static final int PROGRESS_PERIOD_MS = 700;
    private static final int STANDARD_ERROR = 2;
    private static final String CLEAR_LINE = "\r\033[K";

    private final String program;
    private final ServerCommands servers;
    private final BufferedReader in;
    private final PrintStream out;
    private final Map<String, String> given = new LinkedHashMap<>();
    private boolean isConfirmed;

    TimelineCommands(String program, ServerCommands servers, BufferedReader in, PrintStream out) {
        this.program = program;
        this.servers = servers;
        this.in = in;
        this.out = out;
    }

    List<Option> options() {
        return Stream.concat(VALUES.stream().map(name -> Option.required(name, value -> given.put(name, value))),
                Stream.of(Option.flag("yes", () -> isConfirmed = true))).map(Option::yielding).toList();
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
        tasks.add(new Subcommand(new Command("verify", "[--json] [DB]", 0, 1, words -> refusable(() -> verify(words))), List.of("target", "timeout", "json")));
        return tasks;
    }

    private int refusable(IntSupplier command) {
        try {
            return command.getAsInt();
        } catch (ArchiveException e) {
            System.err.println(program + ": " + e.getMessage());
            return ServerCommands.REFUSED;
        } catch (OvsdbException e) {
            throw new FatalException(e.getMessage(), e);
        } finally {
            out.flush();
        }
    }

    private int run(Request.Kind kind, List<String> operands) {
        String archive = given.remove("archive");
        String output = given.remove("output");
        List<String> arguments = new ArrayList<>(servers.flags());
        boolean isDryRun = arguments.remove("--dry-run");
        if (isDryRun && (isConfirmed || output != null)) {
            throw new FatalException("--dry-run does not go with " + (isConfirmed ? "--yes" : "--output"));
        }
        given.forEach((name, value) -> arguments.add("--" + name + "=" + value));
        // The confirmed command must mean the same transactions as the one that was shown.
        arguments.addAll(List.of("--zone=" + ZoneId.systemDefault(), "--now=" + System.currentTimeMillis(),
                "--user=" + Objects.requireNonNullElse(System.getenv("SUDO_USER"), System.getProperty("user.name"))));
        arguments.addAll(operands);
        Request request = new Request(kind, arguments);
        if (archive != null || output != null) {
            ProgressBar.enable();
            Timeline timeline = Timeline.of(Path.of(archive != null ? archive : archiveOfServer(request.option("db"))));
            String answer = output == null ? timeline.answer(request) : timeline.restore(request, Path.of(output));
            ProgressBar.end();
            out.print(answer);
            return 0;
        }
        return kind.writes() && !isDryRun ? change(kind, arguments) : print(ask(kind.word(), arguments));
    }

    private String archiveOfServer(String database) {
        List<String> lines = ask("archive", database == null ? List.of() : List.of(database)).lines().toList();
        lines.stream().skip(1).forEach(lag -> System.err.println(program + ": " + lag));
        return lines.getFirst();
    }

    private int change(Request.Kind kind, List<String> arguments) {
        if (!isConfirmed) {
            String plan = ask(kind.word(), arguments);
            print(plan);
            if (plan.endsWith("-- " + Timeline.NOTHING_TO_CHANGE + "\n")) {
                return 0;
            } else if (arguments.contains("--json") || !confirms()) {
                throw new FatalException("nothing was changed; answer yes, or add --yes");
            }
        }
        String answer = ask(kind.word(), Stream.concat(Stream.of("--yes"), arguments.stream()).toList());
        return print(isConfirmed ? answer : answer.lines().toList().getLast() + "\n");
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
            throw new FatalException("cannot read the answer: " + e.getMessage(), e);
        }
    }

    private int verify(List<String> operands) {
        String answer = ask("verify", Stream.concat(servers.flags().stream(), operands.stream()).toList());
        print(answer);
        String result = answer.substring(answer.lastIndexOf("result"));
        return result.contains("different") ? ServerCommands.FAILED : result.contains("unknown") ? ServerCommands.DEGRADED : 0;
    }

    private int print(String text) {
        out.print(text);
        out.flush();
        return 0;
    }

    /** Shows the server's progress while it waits, if a person watches. */
    private String ask(String command, List<String> arguments) {
        CompletableFuture<JsonRpcMessage> answer = CompletableFuture.supplyAsync(() -> servers.call("understudy/" + command, arguments),
                task -> Thread.ofPlatform().daemon().start(task));
        try {
            boolean isDrawn = false;
            while (answer.copy().completeOnTimeout(null, PROGRESS_PERIOD_MS, TimeUnit.MILLISECONDS).join() == null) {
                JsonRpcMessage progress = Terminal.is(STANDARD_ERROR) ? servers.call("understudy/progress", List.of()) : null;
                if (progress != null && progress.hasResult()) {
                    System.err.print(CLEAR_LINE + progress.result().readString().lines().findFirst().orElse(""));
                    isDrawn = true;
                }
            }
            System.err.print(isDrawn ? CLEAR_LINE : "");
        } catch (CompletionException e) {
            throw e.getCause() instanceof FatalException fatal ? fatal : e;
        }
        if (answer.join().kind() == JsonRpcMessage.Kind.ERROR) {
            throw new ArchiveException(answer.join().error().readString().strip());
        }
        return answer.join().result().readString();
    }
}
