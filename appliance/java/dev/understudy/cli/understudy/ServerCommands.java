package dev.understudy.cli.understudy;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.cli.Command;
import dev.understudy.cli.ControlSocket;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.cli.Teardown;
import dev.understudy.cli.Terminal;
import dev.understudy.cli.Timeout;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.instance.ResourceServers;
import dev.understudy.data.json.JsonRecords;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.client.Dialer;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.group.Health;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.server.control.SiteTable;
import dev.understudy.server.manage.SiteRow;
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
import java.util.function.Supplier;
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
    private final ResourceServers resources;
    private final Timeout timeout;
    private final PrintStream out;
    /** Options that are handed on to the server. */
    private final List<String> flags = new ArrayList<>();
    /** The server as it was given, or null. */
    private String target;
    private boolean isSiteOnly;

    ServerCommands(String program, DefaultDirectories directories, Instances instances, Timeout timeout, PrintStream out) {
        this.program = program;
        this.directories = directories;
        this.instances = instances;
        resources = new ResourceServers(directories);
        this.timeout = timeout;
        this.out = out;
    }

    /** @param to returns the value of {@code --to}, an option that other commands take too */
    List<Subcommand> tasks(Supplier<String> to) {
        return List.of(
                new Subcommand(new Command("status", "[--check] [--json] [--site] [DB]", 0, 1, this::status),
                        List.of("target", "timeout", "check", "json", "site")),
                new Subcommand(new Command("check", "[--json]", 0, 0, _ -> check()), List.of("target", "timeout", "json")),
                asking("reset-votes", "", 0),
                asking("history", "[DB]", 1),
                asking("clients", "[--sort=KEY] [--limit=N] [--json]", 0, "sort", "limit", "json"),
                asking("promote", "[--force] [DB]", 1, "force"),
                asking("demote", "[DB]", 1),
                new Subcommand(new Command("forget", "SERVER [DB]", 1, 2, arguments -> ask("forget", arguments)), ASKING),
                new Subcommand(new Command("switchover", "[--to=SERVER] [DB] [SERVER]", 0, 2, arguments -> switchOver(arguments, to.get())),
                        List.of("target", "timeout", "to")),
                new Subcommand(new Command("drain", "[--cancel|--force] [SERVER]", 0, 1, this::drain), List.of("target", "timeout", "cancel", "force")),
                new Subcommand(new Command("rebalance", "", 0, 0, _ -> isWholeSite() ? site().rebalance() : move("understudy/rebalance", flags)), ASKING),
                asking("rejoin", "[--dry-run|--replace] [DB]", 1, "dry-run", "replace"),
                new Subcommand(new TopCommand(this::figures, timeout::limitSeconds, out).command(), ASKING));
    }

    List<Option> options() {
        return List.of(
                Option.required("target", 't', name -> target = name),
                timeout.option(),
                Option.required("sort", key -> flags.add("--sort=" + key)).yielding(),
                Option.required("limit", count -> flags.add("--limit=" + count)).yielding(),
                Option.flag("site", () -> isSiteOnly = true).yielding(),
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
        timeout.start();
        return callWithProgress(server(), method, arguments);
    }

    private JsonRpcMessage callWithProgress(String server, String method, List<String> arguments) {
        CompletableFuture<JsonRpcMessage> answer = CompletableFuture.supplyAsync(() -> call(server, method, arguments), Thread.ofPlatform().daemon()::start);
        try {
            boolean isDrawn = false;
            while (answer.copy().completeOnTimeout(null, PROGRESS_PERIOD_MS, TimeUnit.MILLISECONDS).join() == null) {
                JsonRpcMessage progress = Terminal.is(STANDARD_ERROR) ? call(server, "understudy/progress", List.of()) : null;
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

    /** Whether the command is for several instances. */
    private boolean isWholeSite() {
        timeout.start();
        return isAmbiguous(servers());
    }

    private SiteCommands site() {
        return new SiteCommands(this, instances, servers(), List.of());
    }

    /** Without a target, a database or {@code --check}, the site table follows the status of this host. */
    private int status(List<String> database) {
        if (isSiteOnly) {
            return siteStatus(database);
        } else if (target != null || !database.isEmpty() || flags.contains(CHECK)) {
            return ask("status", database);
        } else if (flags.contains(JSON)) {
            String own = isWholeSite() ? "{}" : answer(server(), STATUS, flags.toArray(String[]::new)).strip();
            print(own.substring(0, own.length() - 1) + (own.equals("{}") ? "" : ",") + json(site()).substring(1));
            return 0;
        }
        int status = ask("status", database);
        SiteCommands site = site();
        print(status == 0 && site.isKnown() ? "\n" + SiteTable.text(site.rows()) : "");
        return status;
    }

    private int siteStatus(List<String> database) {
        if (isWholeSite() && !database.isEmpty()) {
            chooseByDatabase(database.getFirst());
        }
        if (servers().size() == 1 || !database.isEmpty()) {
            // Fails for a server that is not running, or lacks the database.
            answer(server(), STATUS, database.toArray(String[]::new));
        }
        SiteCommands site = new SiteCommands(this, instances, database.isEmpty() ? servers() : List.of(server()), database);
        if (!site.isKnown()) {
            throw new FatalException("only a running data server shows the site; for this host, run: understudy status");
        }
        print(flags.contains(JSON) ? json(site) : SiteTable.text(site.rows()));
        return flags.contains(CHECK) ? site.status() : 0;
    }

    private static String json(SiteCommands site) {
        return PlainText.block(new String(JsonRecords.write(new SiteRow.Site(site.rows())), StandardCharsets.UTF_8));
    }

    private int switchOver(List<String> arguments, String to) {
        List<String> words = Stream.concat(arguments.stream(), Stream.ofNullable(to)).toList();
        if (words.size() > 2) {
            throw new FatalException("name the server once, with --to or as an argument");
        } else if (!flags.isEmpty()) {
            throw new FatalException("'switchover' does not take " + flags.getFirst());
        }
        boolean isDatabase = !arguments.isEmpty() && (words.size() == 2 || isWholeSite() && servers().stream().anyMatch(one -> serves(one, words.getFirst())));
        return isWholeSite() && !isDatabase ? site().switchOver(words.isEmpty() ? null : words.getFirst()) : ask("switchover", words);
    }

    private int drain(List<String> server) {
        if (!isWholeSite()) {
            return move("understudy/drain", Stream.concat(flags.stream(), server.stream()).toList());
        }
        Teardown interruption = new Teardown();
        timeout.cleanUpWith(interruption);
        return site().drain(server.isEmpty() ? null : server.getFirst(), flags, interruption);
    }

    private int move(String method, List<String> arguments) {
        return show(server(), callWithProgress(method, arguments), false);
    }

    /** Puts the instance's name before each line of its answer, and returns the exit status. */
    int askOneOfSeveral(String instance, String method, List<String> arguments) {
        try {
            JsonRpcMessage answer = callWithProgress(instance, method, arguments);
            PrintStream stream = answer.hasResult() ? out : System.err;
            text(answer).lines().forEach(line -> stream.println((answer.hasResult() ? "" : program + ": ") + instance + ": " + line));
            stream.flush();
            return answer.hasResult() ? 0 : REFUSED;
        } catch (FatalException e) {
            System.err.println(program + ": " + e.getMessage());
            return REFUSED;
        }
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

    /** The server that was named; else all of this machine, the one that was started by hand before the instances; else Pacemaker's. */
    private List<String> servers() {
        if (target != null) {
            return List.of(target);
        }
        List<String> servers = new ArrayList<>(instances.names());
        if (Files.exists(directories.run().resolve(DEFAULT_TARGET + ".pid")) && (servers.isEmpty() && resources.names().isEmpty() || isOurs(DEFAULT_TARGET))) {
            servers.addFirst(DEFAULT_TARGET);
        }
        if (servers.isEmpty()) {
            servers.addAll(resources.names());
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

    /** The text of a reply or a refusal, safe for a terminal. */
    static String text(JsonRpcMessage answer) {
        return PlainText.block((answer.kind() == JsonRpcMessage.Kind.ERROR ? answer.error() : answer.result()).readString());
    }

    void print(String text) {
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

    JsonRpcMessage call(String server, String method, List<String> arguments) {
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
            if (!names.contains(server) && resources.names().contains(server)) {
                return resources.controlSocket(server);
            }
            throw names.isEmpty() || names.contains(server) ? e
                    : new FatalException(e.getMessage() + "; this host has no instance " + server + ", only: " + String.join(", ", names), e);
        }
    }
}
