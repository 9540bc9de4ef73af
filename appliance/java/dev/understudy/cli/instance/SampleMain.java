package dev.understudy.cli.instance;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.FatalSignals;
import dev.understudy.cli.ProgramExit;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * {@code sample [PORT [DIRECTORY]]}: serves a sample database from a pair of servers until it is interrupted, and prints how to use them. Changes to the
 * database persist in DIRECTORY, by default target/sample.
 */
public final class SampleMain {
    private static final Duration START_LIMIT = Duration.ofSeconds(30);
    private static final Duration CONTROL_LIMIT = Duration.ofSeconds(5);
    private static final Duration POLL_PERIOD = Duration.ofMillis(100);
    private static final String INSTRUCTIONS = """
            A pair of servers holds the sample database "Theatre":
              active  tcp:127.0.0.1:%1$d  process %3$d  %5$s
              backup  tcp:127.0.0.1:%2$d  process %4$d  %6$s
            To try them, open another terminal and first type
              export PATH=%9$s:$PATH

            watch the backup
              ovsdb-client monitor tcp:127.0.0.1:%2$d Theatre Role name,lines,actor,understudies
            write to the active server
              ovsdb-client transact tcp:127.0.0.1:%1$d \\
                '["Theatre",{"op":"mutate","table":"Role","where":[["name","==","Hamlet"]],"mutations":[["lines","+=",1]]}]'
            show their roles
              ovs-appctl -t %8$s understudy/status
            let the active server hand over to the backup
              ovs-appctl -t %7$s understudy/switchover
            or stop the active server, and promote the backup
              kill %3$d
              ovs-appctl -t %8$s understudy/promote

            Stop both with Ctrl-C.
            """;

    private final DefaultDirectories environment = new DefaultDirectories(System.getenv());
    private final ProgramRunner programs = new ProgramRunner();
    private final Path bin = Path.of(System.getProperty("understudy.bin"));
    private final AtomicBoolean isSignalled = new AtomicBoolean();
    private final int port;
    private final Path files;
    /** The path of a unix socket must be short, and the checkout's may not be. */
    private final Path sockets;

    private record Server(Path files, int port, Process process, ControlClient control) {
        boolean reports(String command, String pattern) {
            try {
                return control.ask(command).stream().anyMatch(line -> line.matches(pattern));
            } catch (FatalException e) {
                return false;
            }
        }
    }

    private SampleMain(List<String> arguments) {
        if (!arguments.isEmpty() && !arguments.getFirst().matches("\\d{1,5}")) {
            throw new FatalException("'" + arguments.getFirst() + "' is not a port");
        }
        port = arguments.isEmpty() ? 6640 : Integer.parseInt(arguments.getFirst());
        files = (arguments.size() > 1 ? Path.of(arguments.get(1)) : bin.resolve("../../target/sample")).toAbsolutePath().normalize();
        sockets = Path.of(Objects.requireNonNullElse(environment.variable("XDG_RUNTIME_DIR"), "/tmp"), "understudy-sample-" + port);
    }

    public static void main(String[] arguments) {
        ProgramExit.end(ProgramExit.statusOf("sample", () -> {
            new SampleMain(List.of(arguments)).run();
            return 0;
        }));
    }

    private void run() {
        FatalSignals.note(isSignalled);
        programs.ask(List.of("install", "-d", "-m", "700", sockets.toString()));
        Path lastActive = files.resolve("active");
        boolean isSwapped = TextFiles.read(lastActive).contains("second");
        Server active = start(isSwapped, List.of());
        Server backup = start(!isSwapped, List.of("--sync-from=tcp:127.0.0.1:" + active.port()));
        List<Server> both = List.of(active, backup);
        try {
            long startNanos = System.nanoTime();
            while (!backup.reports("understudy/status", ".* yes .* following .*") && pause()) {
                if (System.nanoTime() - startNanos > START_LIMIT.toNanos()) {
                    throw new FatalException("the backup did not start replicating; see " + active.files().resolve("log") + " and "
                            + backup.files().resolve("log") + ("\n" + lastComplaint(active) + lastComplaint(backup)).stripTrailing());
                }
            }
            System.out.printf(INSTRUCTIONS, active.port(), backup.port(), active.process().pid(), backup.process().pid(), active.files(), backup.files(),
                    active.control().target(), backup.control().target(), bin);
            while (both.stream().anyMatch(server -> server.process().isAlive()) && pause()) {
                continue;
            }
        } finally {
            both.stream().filter(server -> server.reports("ovsdb-server/sync-status", "state: active.*"))
                    .forEach(server -> TextFiles.write(lastActive, List.of(server.files().getFileName().toString())));
            both.forEach(server -> server.process().destroy());
            both.forEach(server -> server.process().onExit().join());
            programs.ask(List.of("rm", "-rf", sockets.toString()));
        }
    }

    /** Returns false once the user has interrupted the program. */
    private boolean pause() {
        LockSupport.parkNanos(POLL_PERIOD.toNanos());
        return !isSignalled.get();
    }

    private Server start(boolean isSecond, List<String> options) {
        String name = isSecond ? "second" : "first";
        int ownPort = isSecond ? port + 1 : port;
        Path database = files.resolve(name).resolve("theatre.db");
        if (!Files.exists(database)) {
            Path original = bin.resolve("../resources/dev/understudy").resolve("sample/theatre.db");
            programs.ask(List.of("install", "-D", "-m", "640", original.toString(), database.toString()));
        }
        String control = sockets.resolve(name + ".ctl").toString();
        // Ctrl-C must not reach a server before it was asked for its role.
        List<String> command = new ArrayList<>(List.of("sh", "-c", "trap '' INT && exec \"$@\"", "sh", bin + "/ovsdb-server", database.toString(),
                "--remote=punix:" + sockets.resolve(name + ".sock"), "--remote=ptcp:" + ownPort + ":127.0.0.1", "--unixctl=" + control,
                "--log-file=" + database.resolveSibling("log"), "-vconsole:off"));
        command.addAll(options);
        try {
            Process process = new ProcessBuilder(command).inheritIO().start();
            return new Server(database.getParent(), ownPort, process, new ControlClient(control, environment, CONTROL_LIMIT));
        } catch (IOException e) {
            throw new FatalException("cannot start a server: " + e.getMessage(), e);
        }
    }

    private static String lastComplaint(Server server) {
        return TextFiles.read(server.files().resolve("log")).stream().filter(line -> line.matches(".*\\|(WARN|ERR|EMER)\\|.*"))
                .reduce("", (_, line) -> line + "\n");
    }
}
