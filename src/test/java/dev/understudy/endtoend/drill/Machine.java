package dev.understudy.endtoend.drill;

import dev.understudy.support.pair.Disk;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A machine with one server on it, as far as its operator has to do with it: a disk, a port, and the programs that are installed. */
final class Machine {
    private static final long DISK_MIB = 64;
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(60);
    private static final Duration END_LIMIT = Duration.ofSeconds(30);
    private static final int TAIL_CHARACTERS = 3_000;

    private final String name;
    private final String host;
    private final Path home;
    private final Disk disk;
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final int groupPort = Ports.free();
    private final int httpPort = Ports.free();
    private int port = Ports.free();
    private Path programs;
    private Path spare;
    private boolean isExchanged;
    private ProcessHandle server;

    /**
     * Makes one, with its disk.
     *
     * @param number makes its address, which is one of the loopback's
     * @param programs the directory of the programs that are installed at first
     * @param spare that of another build
     */
    Machine(Path parent, String name, int number, Path programs, Path spare) throws IOException {
        this.name = name;
        host = "127.0.0." + number;
        this.programs = programs;
        this.spare = spare;
        home = parent.resolve(name);
        for (String directory : List.of("run", "log", "etc")) {
            Files.createDirectories(home.resolve(directory));
        }
        disk = new Disk(home, DISK_MIB);
        for (String prefix : List.of("OVS_", "OVN_")) {
            environment.put(prefix + "RUNDIR", run().toString());
            environment.put(prefix + "LOGDIR", home.resolve("log").toString());
            environment.put(prefix + "DBDIR", data().toString());
            environment.put(prefix + "SYSCONFDIR", configuration().toString());
        }
        environment.put("UNDERSTUDY_CONFDIR", configuration().toString());
    }

    String name() {
        return name;
    }

    /** Its address, without a port. */
    String host() {
        return host;
    }

    /** Where sockets and pidfiles are. */
    Path run() {
        return home.resolve("run");
    }

    /** Where configuration is. */
    Path configuration() {
        return home.resolve("etc");
    }

    /** Where logs are. */
    Path logDirectory() {
        return home.resolve("log");
    }

    /** Where databases are. */
    Path data() {
        return disk.directory();
    }

    Path programs() {
        return programs;
    }

    /** Installs the other build in the place of that which is there. */
    void exchangePrograms() {
        Path other = spare;
        spare = programs;
        programs = other;
        isExchanged = !isExchanged && !spare.equals(programs);
    }

    /** Whether another build than that of the drill is installed. */
    boolean isExchanged() {
        return isExchanged;
    }

    int port() {
        return port;
    }

    /** Is reached at another port from now on. */
    void move() {
        port = Ports.free();
    }

    int groupPort() {
        return groupPort;
    }

    /** Where its server speaks HTTP. */
    URI page(String path) {
        return URI.create("http://127.0.0.1:" + httpPort + path);
    }

    /** The option that has it do so. */
    String http() {
        return "--http=" + httpPort;
    }

    /** Where clients and the other servers find its server. */
    InetSocketAddress address() {
        return new InetSocketAddress(host, port);
    }

    /** The same as servers name it. */
    String remote() {
        return "tcp:" + host + ":" + port;
    }

    /** The remote that it opens for that. */
    String listener() {
        return "ptcp:" + port + ":" + host;
    }

    private ProcessBuilder builder(List<String> words) {
        // Java looks for programs in the PATH of this process.
        List<String> command = new ArrayList<>(List.of("/usr/bin/env"));
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command).directory(data().toFile()).redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")));
        builder.environment().putAll(environment);
        builder.environment().put("PATH", programs + ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        return builder;
    }

    /** What a command ended with, and what it said. */
    record Outcome(int status, String said) {}

    /** Runs a command there, with our programs first in PATH. */
    Outcome run(List<String> command) throws IOException {
        Path output = Files.createTempFile(home, "command", ".txt");
        try {
            Process process = builder(command).redirectOutput(output.toFile()).start();
            if (!process.waitFor(COMMAND_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new IOException("does not end: " + String.join(" ", command));
            }
            return new Outcome(process.exitValue(), Files.readString(output));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Trouble("interrupted", e);
        } finally {
            Files.delete(output);
        }
    }

    /** The same for one that has to succeed; returns what it said. */
    String command(List<String> command) throws IOException {
        Outcome outcome = run(command);
        if (outcome.status() != 0) {
            throw new IOException(String.join(" ", command) + ": status " + outcome.status() + ": " + outcome.said().strip());
        }
        return outcome.said();
    }

    String command(String... command) throws IOException {
        return command(List.of(command));
    }

    /** Starts a server in the foreground; what it says on its console is kept. */
    ProcessHandle launch(List<String> command) throws IOException {
        return builder(command).redirectOutput(ProcessBuilder.Redirect.appendTo(home.resolve("console").toFile())).start().toHandle();
    }

    /** The process that a pidfile in {@link #run} names. */
    ProcessHandle process(String pidfile) throws IOException {
        long number = Long.parseLong(Files.readString(run().resolve(pidfile)).strip());
        return ProcessHandle.of(number).orElseThrow(() -> new IOException(pidfile + " is out of date"));
    }

    /** This is its server from now on. */
    void runs(ProcessHandle process) {
        server = process;
    }

    boolean isRunning() {
        return server != null && server.isAlive();
    }

    void signal(String signal) throws IOException {
        command("/bin/kill", "-" + signal, Long.toString(server.pid()));
    }

    /** Ends the server with SIGTERM, as an init system does. */
    void stop() {
        server.destroy();
        awaitEnd();
    }

    void kill() {
        server.destroyForcibly();
        awaitEnd();
    }

    void awaitEnd() {
        Waiting.until(END_LIMIT, () -> !server.isAlive(), () -> "the server does not end on " + this);
    }

    /** The power is cut: what was not synced is lost. Whoever calls kills the server, which can do no more harm. */
    void cutPower() throws IOException {
        disk.cutPower();
    }

    /** After {@link #cutPower} and the end of the server. */
    void restorePower() throws IOException {
        disk.restorePower();
    }

    /** Takes all space of the disk. */
    void fill() throws IOException {
        Disk.fill(data());
    }

    void free() throws IOException {
        Disk.free(data());
    }

    /** All files beside its database whose names hold this. */
    List<Path> files(String part) throws IOException {
        try (Stream<Path> files = Files.list(data())) {
            return files.filter(file -> Files.isRegularFile(file) && file.getFileName().toString().contains(part)).sorted().toList();
        }
    }

    /** The log files that servers write. */
    List<Path> logs() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("log"))) {
            return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
        }
    }

    /** Who it is, and the last that its server said. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("machine " + name);
        List<Path> logs = new ArrayList<>(List.of(home.resolve("console")));
        try {
            logs.addAll(logs());
            for (Path log : logs) {
                String said = Files.exists(log) ? Files.readString(log, StandardCharsets.ISO_8859_1) : "";
                text.append("\n--- ").append(log).append('\n').append(said.substring(Math.max(0, said.length() - TAIL_CHARACTERS)));
            }
        } catch (IOException e) {
            text.append(": ").append(e);
        }
        return text.toString();
    }

    /** Takes the disk away; what is on it is copied beside it if it is to be kept. No server may run. */
    void close(boolean keep) throws IOException {
        if (keep) {
            Path kept = Files.createDirectories(home.resolve("data"));
            command("cp", "-a", data() + "/.", kept.toString());
        }
        disk.close();
    }
}
