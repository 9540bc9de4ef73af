package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.cli.Command;
import dev.understudy.cli.ControlSocket;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.cli.Terminal;
import dev.understudy.cli.Timeout;
import dev.understudy.cli.instance.Instances;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.client.Dialer;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.group.Health;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Commands that a running server carries out: they are its control commands of the same names. */
final class ServerCommands {
    private static final String DEFAULT_TARGET = "ovsdb-server";
    /** The exit status when the server refused. */
    static final int REFUSED = 2;
    /** The exit statuses when what a server does is asked for with {@code --check}, and all is not well. */
    static final int DEGRADED = 3;
    static final int FAILED = 4;

    private static final String STATUS = "understudy/status";
    private static final String CHECK = "--check";
    private static final String JSON = "--json";
    private static final int PROGRESS_PERIOD_MS = 700;
    private static final int STANDARD_ERROR = 2;
    private static final String CLEAR_LINE = "\r\033[K";
    /** The options that say which server is meant, and how long it may take to answer. */
    private static final List<String> ASKING = List.of("target", "timeout");

    private final String program;
    private final DefaultDirectories directories;
    private final Instances instances;
    private final Timeout timeout;
    private final PrintStream out;
    /** Options that are handed on to the server. */
    private final List<String> flags = new ArrayList<>();
    /** The server as it was given, or null. */
    private String target;

    ServerCommands(String program, DefaultDirectories directories, Instances instances, Timeout timeout, PrintStream out) {
        this.program = program;
        this.directories = directories;
        this.instances = instances;
        this.timeout = timeout;
        this.out = out;
    }

    List<Subcommand> tasks() {
        return List.of(
                asking("status", "[--check] [--json] [DB]", 1, "check", "json"),
                new Subcommand(new Command("check", "[--json]", 0, 0, _ -> check()), List.of("target", "timeout", "json")),
                asking("reset-votes", "", 0),
                asking("history", "[DB]", 1),
                asking("clients", "[--sort=KEY] [--limit=N] [--json]", 0, "sort", "limit", "json"),
                asking("promote", "[--force] [DB]", 1, "force"),
                asking("demote", "[DB]", 1),
                new Subcommand(new Command("forget", "SERVER [DB]", 1, 2, arguments -> ask("forget", arguments)), ASKING),
                asking("switchover", "[DB] [TARGET]", 2),
                moving("drain", "[--cancel|--force]", List.of("target", "timeout", "cancel", "force")),
                moving("rebalance", "", ASKING),
                asking("rejoin", "[--dry-run|--replace] [DB]", 1, "dry-run", "replace"),
                new Subcommand(new TopCommand(this::figures, timeout::limitSeconds, out).command(), ASKING));
    }

    List<Option> options() {
        return List.of(
                Option.required("target", 't', name -> target = name),
                timeout.option(),
                Option.required("sort", key -> flags.add("--sort=" + key)).yielding(),
                Option.required("limit", count -> flags.add("--limit=" + count)).yielding(),
                flag("check"), flag("json"), flag("force"), flag("dry-run"), flag("replace"), flag("cancel").yielding());
    }

    boolean hasTarget() {
        return target != null;
    }

    /** The options that were given for the server. */
    List<String> flags() {
        return flags;
    }

    /** Gives a command to the server that is meant. Thread-safe. */
    JsonRpcMessage call(String method, List<String> arguments) {
        timeout.start();
        return call(server(), method, arguments);
    }

    /** The same, and shows the server's progress while it waits, if a person watches. */
    JsonRpcMessage callWithProgress(String method, List<String> arguments) {
        CompletableFuture<JsonRpcMessage> answer = CompletableFuture.supplyAsync(() -> call(method, arguments), Thread.ofPlatform().daemon()::start);
        try {
            boolean isDrawn = false;
            while (answer.copy().completeOnTimeout(null, PROGRESS_PERIOD_MS, TimeUnit.MILLISECONDS).join() == null) {
                JsonRpcMessage progress = Terminal.is(STANDARD_ERROR) ? call("understudy/progress", List.of()) : null;
                if (progress != null && progress.hasResult()) {
                    System.err.print(CLEAR_LINE + text(progress).lines().findFirst().orElse(""));
                    isDrawn = true;
                }
            }
            System.err.print(isDrawn ? CLEAR_LINE : "");
        } catch (CompletionException e) {
            throw e.getCause() instanceof FatalException fatal ? fatal : e;
        }
        return answer.join();
    }

    /** Without a target, takes the only instance that serves a database. */
    void chooseByDatabase(String database) {
        timeout.start();
        List<String> serving = servers().size() == 1 ? List.of() : servers().stream().filter(server -> serves(server, database)).toList();
        target = serving.size() == 1 ? serving.getFirst() : target;
    }

    private boolean serves(String server, String database) {
        try {
            return answer(server, "ovsdb-server/list-dbs").lines().anyMatch(database::equals);
        } catch (FatalException stopped) {
            return false;
        }
    }

    private Option flag(String name) {
        return Option.flag(name, () -> flags.add("--" + name));
    }

    private Subcommand asking(String name, String usage, int most, String... flags) {
        return new Subcommand(new Command(name, usage, 0, most, arguments -> ask(name, arguments)), Stream.concat(ASKING.stream(), Stream.of(flags)).toList());
    }

    private Subcommand moving(String name, String usage, List<String> options) {
        return new Subcommand(new Command(name, usage, 0, 0, _ -> show(server(), callWithProgress("understudy/" + name, flags), false)), options);
    }

    private int ask(String name, List<String> arguments) {
        List<String> words = new ArrayList<>(flags);
        words.addAll(arguments);
        timeout.start();
        if (!arguments.isEmpty() && isAmbiguous(servers())) {
            chooseByDatabase(arguments.getFirst());
        }
        boolean isOverview = name.equals("status") && arguments.isEmpty() && !flags.contains(JSON);
        List<String> servers = isOverview ? servers() : List.of();
        return servers.size() > 1 ? statusOfAll(servers) : ask(server(), "understudy/" + name, words);
    }

    /** Checks the server that was named, or all of this machine. With {@code --json}, prints one object for each. */
    private int check() {
        timeout.start();
        boolean isJson = flags.contains(JSON);
        List<String> servers = servers();
        int worst = 0;
        for (String server : servers) {
            String[] wordAndReport = check(server, isJson).split("\n", 2);
            print((servers.size() > 1 && !isJson ? "instance " + server + "\n" : "") + wordAndReport[1]);
            worst = Math.max(worst, status(server, wordAndReport[0]));
        }
        return worst;
    }

    private String check(String server, boolean isJson) {
        try {
            instances.checkStarted(server);
        } catch (FatalException stopped) {
            return PlainText.block(new InstanceCheck(server, directories).ofStopped(stopped.getMessage()).reply(isJson));
        }
        String reply = isJson ? answer(server, "understudy/check", JSON) : answer(server, "understudy/check");
        return reply.startsWith(Health.BROKEN.word()) ? reply
                : new InstanceCheck(server, directories).ofRunning().map(report -> PlainText.block(report.reply(isJson))).orElse(reply);
    }

    /** The server that was named; else all of this machine, the one that was started by hand before the instances. */
    private List<String> servers() {
        if (target != null) {
            return List.of(target);
        }
        List<String> servers = new ArrayList<>(instances.names());
        if (Files.exists(directories.run().resolve(DEFAULT_TARGET + ".pid")) && (servers.isEmpty() || isOurs(DEFAULT_TARGET))) {
            servers.addFirst(DEFAULT_TARGET);
        }
        if (servers.isEmpty()) {
            throw new FatalException("no server found on this host; name one with -t, or create one with: understudy setup");
        }
        return servers;
    }

    /** Whether a server is none of Open vSwitch's, which often runs beside ours, with a database of its own. */
    private boolean isOurs(String server) {
        try {
            return answer(server, "list-commands").contains(STATUS);
        } catch (FatalException e) {
            return false;
        }
    }

    private static boolean isAmbiguous(List<String> servers) {
        return servers.size() > 1 && !servers.getFirst().equals(DEFAULT_TARGET);
    }

    private String server() {
        List<String> servers = servers();
        if (isAmbiguous(servers)) {
            throw new FatalException("this host has several instances; name one with -t: " + String.join(", ", servers));
        }
        return servers.getFirst();
    }

    /** A line for each server that is well, and more for each other; returns the status of the one that is worst. */
    private int statusOfAll(List<String> servers) {
        int worst = 0;
        for (String server : servers) {
            try {
                String[] wordAndStatus = answer(server, STATUS, CHECK).split("\n", 2);
                int status = status(server, wordAndStatus[0]);
                print(server + ": " + wordAndStatus[0] + roles(server, wordAndStatus[1]) + (status == 0 ? "" : "\n" + wordAndStatus[1]));
                worst = Math.max(worst, status);
            } catch (FatalException e) {
                print(e.getMessage());
                worst = FAILED;
            }
        }
        return flags.contains(CHECK) ? worst : 0;
    }

    /** What a server is for each of its databases; nothing for a witness, which has none. */
    private String roles(String server, String status) {
        JsonRpcMessage answer = call(server, "understudy/figures", List.of());
        List<TopSample.Database> databases = answer.kind() == JsonRpcMessage.Kind.ERROR ? List.of()
                : TopSample.read(text(answer).getBytes(StandardCharsets.UTF_8), 0).databases();
        return databases.isEmpty() ? "" : " (" + String.join(", ", databases.stream().map(database -> role(database, status)).toList()) + ")";
    }

    private static String role(TopSample.Database database, String status) {
        boolean isStandalone = status.lines().anyMatch(line -> line.startsWith("database " + database.name() + ": ") && line.endsWith(", standalone"));
        return database.name() + " " + (isStandalone ? "standalone" : database.role());
    }

    private int ask(String server, String method, List<String> arguments) {
        return show(server, call(server, method, arguments), arguments.contains(CHECK));
    }

    private int show(String server, JsonRpcMessage answer, boolean isCheck) {
        if (answer.kind() == JsonRpcMessage.Kind.ERROR) {
            System.err.println(program + ": " + text(answer).strip());
            return REFUSED;
        }
        String text = text(answer);
        if (!isCheck) {
            print(text);
            return 0;
        }
        String[] wordAndStatus = text.split("\n", 2);
        print(wordAndStatus[1]);
        return status(server, wordAndStatus[0]);
    }

    private static int status(String server, String word) {
        return switch (Stream.of(Health.values()).filter(health -> health.word().equals(word)).findFirst()
                .orElseThrow(() -> new FatalException(server + " reported the health status '" + word + "', which this command does not know"
                        + "; use the understudy command of the server's release"))) {
            case GOOD -> 0;
            case DEGRADED -> DEGRADED;
            case BROKEN -> FAILED;
        };
    }

    /** The text of a reply or a refusal, safe for a terminal. A server of release 1.0.0 does not escape it. */
    static String text(JsonRpcMessage answer) {
        return PlainText.block((answer.kind() == JsonRpcMessage.Kind.ERROR ? answer.error() : answer.result()).readString());
    }

    private void print(String text) {
        out.print(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
        out.flush();
    }

    private String figures() {
        return answer(server(), "understudy/figures");
    }

    /** What a server answers, if it does not refuse. */
    private String answer(String server, String method, String... arguments) {
        JsonRpcMessage answer = call(server, method, List.of(arguments));
        if (answer.kind() == JsonRpcMessage.Kind.ERROR) {
            throw new FatalException(server + ": " + text(answer).strip());
        }
        return text(answer);
    }

    private JsonRpcMessage call(String server, String method, List<String> arguments) {
        instances.checkStarted(server);
        JsonWriter parameters = new JsonWriter().beginArray();
        arguments.forEach(parameters::value);
        boolean isConnected = false;
        try (RpcConnection connection = Dialer.connect(controlSocket(server))) {
            isConnected = true;
            return connection.call(method, parameters.endArray());
        } catch (IOException e) {
            throw new FatalException(server + (isConnected
                    ? ": no reply on the control socket (" + SystemError.text(e) + "); the command may have been carried out, so check the server's log"
                    : ": cannot reach the control socket (" + SystemError.text(e) + "); check that the server is running, and that you are root or its user"));
        }
    }

    private Path controlSocket(String server) {
        try {
            return ControlSocket.of(server, directories);
        } catch (FatalException e) {
            List<String> names = instances.names();
            throw names.isEmpty() || names.contains(server) ? e
                    : new FatalException(e.getMessage() + "; this host has no instance " + server + ", only: " + String.join(", ", names), e);
        }
    }
}
