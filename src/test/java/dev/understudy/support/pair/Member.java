package dev.understudy.support.pair;

import dev.understudy.support.Launch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One server of a pair: a program on a host, with a database file. It can be started again and again, with other options each time. */
public final class Member implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(90);
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(3);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
    private static final long STOP_LIMIT_SECONDS = 30;
    private static final long END_LIMIT_SECONDS = 20;
    private static final int TAIL_CHARACTERS = 3_000;

    private final Product program;
    private final Host host;
    private final Path database;
    private final Thread endWithUs = new Thread(this::end);
    private Process process;
    private List<String> options = List.of();
    private Map<String, String> environment = Map.of();

    /** @param database the file's name, on the host's disk */
    public Member(Product program, Host host, String database) {
        this.program = program;
        this.host = host;
        this.database = host.disk().resolve(database);
        Runtime.getRuntime().addShutdownHook(endWithUs);
    }

    public Product program() {
        return program;
    }

    /** Sets extra environment variables for later starts, such as those of a {@link SickDisk}. */
    public void setEnvironment(Map<String, String> variables) {
        environment = Map.copyOf(variables);
    }

    public Host host() {
        return host;
    }

    public String name() {
        return host.name();
    }

    public Path database() {
        return database;
    }

    public Path control() {
        return host.runDirectory().resolve("ctl");
    }

    public Path socket() {
        return host.runDirectory().resolve("sock");
    }

    public Path log() {
        return host.runDirectory().resolve("log");
    }

    public InetSocketAddress address() {
        return host.forClients();
    }

    /** This server as the others name it. */
    public String remote() {
        return "tcp:" + host.forMembers() + ":" + host.port();
    }

    /** Starts with these options, and returns when it answers a client. */
    public void start(List<String> with) {
        launch(with);
        Waiting.until(START_LIMIT, this::answersOrEnded, () -> "start of " + this);
        if (!process.isAlive()) {
            throw new Trouble("ended at its start: " + this);
        }
    }

    /** The same without waiting. */
    public void launch(List<String> with) {
        options = List.copyOf(with);
        List<String> command = new ArrayList<>(host.prefix());
        command.addAll(List.of(program.server().toString(), database.toString(), "--remote=punix:" + socket(),
                "--remote=ptcp:" + host.port() + ":" + host.listen(), "--unixctl=" + control(), "--pidfile=" + host.runDirectory().resolve("pid"),
                "--log-file=" + log(), "--no-chdir", "-vconsole:off"));
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(command).directory(host.runDirectory().toFile())
                .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")))
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(host.runDirectory().resolve("console").toFile()));
        builder.environment().putAll(environment);
        builder.environment().put("OVS_RUNDIR", host.runDirectory().toString());
        builder.environment().put("OVS_LOGDIR", host.runDirectory().toString());
        builder.environment().put("OVS_DBDIR", host.disk().toString());
        try {
            process = Launch.server(builder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts again as the last time. */
    public void start() {
        start(options);
    }

    private boolean answersOrEnded() throws IOException {
        if (!process.isAlive()) {
            return true;
        }
        try (Client client = connect()) {
            client.call("list_dbs", "[]", ANSWER_LIMIT);
            control("version");
            return true;
        }
    }

    public Client connect() throws IOException {
        return Client.open(address(), CONNECT_LIMIT);
    }

    /** Sends a control command and returns what it says; an error is an IOException with its text. */
    public String control(String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("/usr/bin/ovs-appctl", "--timeout=20", "-t", control().toString()));
        words.addAll(List.of(command));
        return Shell.run(words);
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** SIGKILL. */
    public void kill() {
        Launch.kill(process);
        awaitEnd();
    }

    /** SIGTERM. */
    public void stop() {
        process.destroy();
        awaitEnd();
    }

    /** SIGSTOP: the process does nothing more, and nobody is told. */
    public void pause() throws IOException {
        Shell.run("/bin/kill", "-STOP", Long.toString(pid()));
    }

    /** SIGCONT. */
    public void resume() throws IOException {
        Shell.run("/bin/kill", "-CONT", Long.toString(pid()));
    }

    private void awaitEnd() {
        try {
            if (!process.waitFor(STOP_LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new Trouble("does not end: " + this);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Trouble("interrupted", e);
        }
    }

    /** Everything in the log so far. */
    public String logText() {
        return read(log());
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String tail(String text) {
        return text.substring(Math.max(0, text.length() - TAIL_CHARACTERS));
    }

    /** Who it is, and the last it said. */
    @Override
    public String toString() {
        return program.name() + " " + name() + " " + options + lastWords(host);
    }

    static String lastWords(Host host) {
        return "\n--- log of " + host.name() + "\n" + tail(read(host.runDirectory().resolve("log"))) + "--- console of " + host.name() + "\n"
                + tail(read(host.runDirectory().resolve("console")));
    }

    private void endPolitely() {
        process.destroy();
        try {
            if (!process.waitFor(END_LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                awaitEnd();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private void end() {
        if (process != null) {
            process.destroyForcibly();
        }
    }

    @Override
    public void close() {
        if (isRunning()) {
            endPolitely();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(endWithUs);
        } catch (IllegalStateException e) {
            // The machine is ending, and the hook runs.
        }
    }
}
