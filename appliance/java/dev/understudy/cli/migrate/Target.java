package dev.understudy.cli.migrate;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.FatalSignals;
import dev.understudy.cli.ProgramExit;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.TextFiles;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.store.disk.FileLocks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The instance that a migration fills or empties, and the tools to work on it. */
final class Target {
    private static final Duration CONTROL_LIMIT = Duration.ofSeconds(30);
    static final int CLIENT_LIMIT_SECONDS = 60;
    private static final Duration LISTEN_LIMIT = Duration.ofSeconds(5);
    private static final Duration POLL_PERIOD = Duration.ofMillis(100);
    /** The service ignores this process's environment, which may describe Open vSwitch's directories. */
    private static final DefaultDirectories DIRECTORIES = new DefaultDirectories(Map.of("OVS_RUNDIR", "/run/understudy"));

    final String name;
    final Path configuration;
    final Path database;
    final Path socket;
    final ControlClient control;
    final ProgramRunner programs = new ProgramRunner();
    final ServiceAccount account = new ServiceAccount(programs);
    private final Instances instances = new Instances(DIRECTORIES);
    private final AtomicBoolean isSignalled = new AtomicBoolean();

    Target(String name) {
        if (!account.isRoot()) {
            throw new FatalException("this command must be run as root");
        }
        this.name = name;
        configuration = instances.description(name);
        database = DIRECTORIES.instancesData().resolve(name + ".db");
        socket = DIRECTORIES.instancesRun().resolve(name + ".sock");
        control = controlOf(name);
        FatalSignals.note(isSignalled);
    }

    static ControlClient controlOf(String target) {
        return new ControlClient(target, DIRECTORIES, CONTROL_LIMIT);
    }

    static List<String> databases(ControlClient server) {
        return server.ask("ovsdb-server/list-dbs").stream().filter(name -> !name.equals("_Server")).toList();
    }

    String unit() {
        return "understudy@" + name;
    }

    List<String> arguments() {
        return instances.read(name).arguments();
    }

    boolean isMember() {
        return isClustered(database);
    }

    boolean isClustered(Path file) {
        return programs.succeeds(programs.own("ovsdb-tool", "db-is-clustered", file.toString()));
    }

    void checkUnused() {
        if (Files.exists(configuration)) {
            throw new FatalException("instance " + name + " already exists; choose another name");
        } else if (Files.exists(database)) {
            throw new FatalException(database + " already exists, perhaps from a removed instance; move it away, or choose another instance name");
        }
    }

    /** Hands a database that root has created to the service's user. */
    void adoptDatabase() {
        account.own(database);
        TextFiles.delete(lockFile());
    }

    private Path lockFile() {
        return FileLocks.lockFile(database);
    }

    /** Removes an instance that this migration has created. */
    void discard() {
        TextFiles.delete(configuration, database, lockFile(), facts());
    }

    Path facts() {
        return database.resolveSibling(database.getFileName() + ".understudy");
    }

    void tool(String... arguments) {
        programs.ask(programs.own("ovsdb-tool", arguments));
    }

    List<String> clientCommand(String... arguments) {
        List<String> command = programs.own("ovsdb-client", arguments);
        command.add(1, "--timeout=" + CLIENT_LIMIT_SECONDS);
        return command;
    }

    List<String> client(String... arguments) {
        return programs.ask(clientCommand(arguments));
    }

    void systemctl(String... arguments) {
        programs.ask(Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList());
    }

    /** Fails if the user has interrupted the migration. Called wherever it can still be rolled back. */
    void checkpoint() {
        if (isSignalled.get()) {
            throw new FatalException("interrupted");
        }
    }

    void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            isSignalled.set(true);
        }
        checkpoint();
    }

    void await(Duration limit, String complaint, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        checkpoint();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos > limit.toNanos()) {
                throw new FatalException(complaint);
            }
            pause(POLL_PERIOD);
        }
    }

    /** The instance retries the ports that the old server held only once a second. A failure is just a warning, because the database has moved. */
    void awaitRemotes() {
        try {
            await(LISTEN_LIMIT, "clients cannot connect to one of the instance's remotes; for the cause, run: understudy status -t " + name,
                    () -> control.ask("understudy/status").stream().noneMatch(line -> line.contains(FindingCode.REMOTE_UNAVAILABLE.name())));
        } catch (FatalException e) {
            warn(e.getMessage());
        }
    }

    /** Runs the steps, and the rollback if they fail. The cause is reported before the rollback's own messages. */
    void attempt(Runnable steps, Runnable rollback) {
        if (ProgramExit.statusOf(MigrateMain.PROGRAM, () -> {
            steps.run();
            return 0;
        }) != 0) {
            rollback.run();
            throw new FatalException("");
        }
    }

    /** Gives the old server its remotes back after a failure. Returns false, with a warning, unless it took them all. */
    static boolean restoreRemotes(ControlClient old, List<String> remotes) {
        List<String> failed = remotes.stream().filter(remote -> !old.attempt("ovsdb-server/add-remote", remote)).toList();
        if (!failed.isEmpty()) {
            warn("the old server did not take back its remotes (" + String.join(" ", failed) + "), so clients cannot connect there; restart it");
        }
        return failed.isEmpty();
    }

    static void warn(String message) {
        System.err.println(MigrateMain.PROGRAM + ": " + message);
    }
}
