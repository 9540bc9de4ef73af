package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Host;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.SickDisk;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A server or witness process on a host of the harness. The nemesis plays its service manager. */
final class HostedNode implements Node {
    /** Time for which the process is paused does not count. */
    private static final long EXIT_LIMIT_MS = 15_000;
    private static final Duration EXIT_REPLY_LIMIT = Duration.ofSeconds(1);
    private static final long DUMP_LIMIT_SECONDS = 15;
    private static final long POLL_INTERVAL_MS = 50;
    private static final long RESTART_INTERVAL_MS = 1_000;

    private final Host host;
    private final SickDisk disk;
    private final Consumer<Violation> violations;
    private final BooleanSupplier isCrowded;
    private volatile Path build;
    private List<String> arguments;
    private Process process;
    private long startNs;
    private boolean isWanted;
    private boolean isHeldDown;
    private boolean isPowerOff;
    private boolean isServing;
    private volatile boolean isPaused;

    /**
     * @param build a built checkout
     * @param isCrowded whether so many JVMs share the cores that their optimizing compilers would starve the servers
     */
    HostedNode(Host host, Path build, Consumer<Violation> violations, BooleanSupplier isCrowded) {
        this.host = host;
        this.build = build;
        this.violations = violations;
        this.isCrowded = isCrowded;
        disk = new SickDisk(host.runDirectory().resolve("sick-disk"));
    }

    Host host() {
        return host;
    }

    Path build() {
        return build;
    }

    /** Takes effect at the next start. */
    void install(Path newBuild) {
        build = newBuild;
    }

    /** Sets the arguments of the program "understudy", apart from those for logging and control. */
    synchronized void configure(List<String> words) {
        arguments = List.copyOf(words);
    }

    /** The arguments that make this node serve its database to clients. */
    List<String> serverArguments() {
        return List.of("server", database().toString(), "--remote=ptcp:" + host.port() + ":" + host.listen());
    }

    void tool(String... words) throws IOException {
        Shell.run(Stream.concat(Stream.of(build.resolve("appliance/bin/ovsdb-tool").toString()), Stream.of(words)).toList());
    }

    @Override
    public InetSocketAddress address() {
        return host.forClients();
    }

    @Override
    public Path database() {
        return host.disk().resolve("nemesis.db");
    }

    @Override
    public SickDisk disk() {
        return disk;
    }

    private Path file(String name) {
        return host.runDirectory().resolve(name);
    }

    @Override
    public String control(Duration limit, String... command) throws IOException {
        return Shell.run(Stream.concat(Stream.of("/usr/bin/ovs-appctl", "--timeout=" + limit.toSeconds(), "-t", file("ctl").toString()),
                Stream.of(command)).toList());
    }

    @Override
    public String status() {
        Process asked = process();
        String status = Node.super.status();
        synchronized (this) {
            isServing |= asked == process && isWanted && !isHeldDown && status.startsWith(OK + "\n");
        }
        return status;
    }

    private synchronized Process process() {
        return process;
    }

    @Override
    public synchronized boolean isServing() {
        return isServing;
    }

    /** Starts the process, now or as soon as a fault lets it. */
    synchronized void start() throws IOException {
        isWanted = true;
        if (isHeldDown || (process != null && process.isAlive())) {
            return;
        }
        reportCrash();
        List<String> command = new ArrayList<>(host.prefix());
        command.add(build.resolve("appliance/bin/understudy").toString());
        command.addAll(arguments);
        command.addAll(List.of("--unixctl=" + file("ctl"), "--log-file=" + file("log"), "-vconsole:off"));
        ProcessBuilder builder = new ProcessBuilder(command).directory(host.runDirectory().toFile()).redirectInput(new File("/dev/null"))
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(file("console").toFile()));
        builder.environment().putAll(disk.environment());
        builder.environment().put("OVS_RUNDIR", host.runDirectory().toString());
        builder.environment().put("OVS_LOGDIR", host.runDirectory().toString());
        builder.environment().put("OVS_DBDIR", host.disk().toString());
        if (isCrowded.getAsBoolean()) {
            builder.environment().putIfAbsent("UNDERSTUDY_JVM_OPTIONS", "-XX:TieredStopAtLevel=1");
        }
        process = builder.start();
        startNs = System.nanoTime();
    }

    private void reportCrash() {
        if (isServing) {
            violations.accept(new Violation(Check.PROCESS, this + " ended by itself with status " + process.exitValue()));
        }
        isServing = false;
    }

    /** Restarts a process that has ended. A start may fail while the disk is faulty, but a process that was ok must not end. */
    synchronized void supervise() throws IOException {
        if (isWanted && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) > RESTART_INTERVAL_MS) {
            start();
        }
    }

    /** Ends the process with the command "exit", or kills one that has not completed its start. */
    void stop() {
        Process stopped;
        boolean mustObey;
        synchronized (this) {
            stopped = process;
            mustObey = isServing;
            isWanted = false;
            isServing = false;
        }
        if (mustObey && !exits(stopped)) {
            violations.accept(new Violation(Check.PROCESS, this + " did not end within " + EXIT_LIMIT_MS + " ms of the command exit"));
            dumpThreads();
        }
        destroy(stopped);
    }

    private boolean exits(Process stopped) {
        boolean isAccepted = false;
        for (long sinceNs = System.nanoTime(); stopped.isAlive(); Waiting.pause(POLL_INTERVAL_MS)) {
            if (isPaused) {
                sinceNs = System.nanoTime();
            } else if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNs) > EXIT_LIMIT_MS) {
                return false;
            } else if (!isAccepted) {
                isAccepted = acceptsExit();
            }
        }
        return true;
    }

    private boolean acceptsExit() {
        try {
            control(EXIT_REPLY_LIMIT, "exit");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static void destroy(Process ended) {
        if (ended != null) {
            ended.destroyForcibly().onExit().join();
        }
    }

    /** Saves the stacks of all threads to the file "threads", if the process is still able to report them. */
    void dumpThreads() {
        Process running = process();
        if (running != null && running.isAlive()) {
            try {
                String jstack = Path.of(System.getProperty("java.home"), "bin/jstack").toString();
                Files.writeString(file("threads"), Shell.run("timeout", Long.toString(DUMP_LIMIT_SECONDS), jstack, Long.toString(running.pid())));
            } catch (IOException e) {
                System.err.println("no thread dump of " + this + ": " + e.getMessage());
            }
        }
    }

    /** Removes all files, durably. The process must be stopped. */
    void wipe() throws IOException {
        Shell.run("find", host.disk().toString(), "-mindepth", "1", "-delete");
        Shell.run("sync", "--file-system", host.disk().toString());
    }

    @Override
    public synchronized void kill() {
        isHeldDown = true;
        if (process != null && !process.isAlive()) {
            reportCrash();
        }
        isServing = false;
        destroy(process);
    }

    @Override
    public void takeDown() {
        kill();
    }

    @Override
    public synchronized void cutPower() throws IOException {
        isServing = false;
        isPowerOff = true;
        host.cutPower();
        kill();
        disk.forget();
    }

    @Override
    public synchronized void revive() throws IOException {
        if (isPowerOff) {
            host.restorePower();
        }
        isPowerOff = false;
        isHeldDown = false;
        if (isWanted) {
            start();
        }
    }

    @Override
    public void pause() throws IOException {
        isPaused = true;
        signal("-STOP");
    }

    @Override
    public void resume() throws IOException {
        signal("-CONT");
        isPaused = false;
    }

    private void signal(String signal) throws IOException {
        Process target = process();
        try {
            if (target != null && target.isAlive()) {
                Shell.run("/bin/kill", signal, Long.toString(target.pid()));
            }
        } catch (IOException e) {
            // A restart may have ended the process in the meantime.
            Waiting.pause(POLL_INTERVAL_MS);
            if (target.isAlive()) {
                throw e;
            }
        }
    }

    @Override
    public void partition(Direction direction) throws IOException {
        if (direction == Direction.BOTH) {
            host.cutFromMembers();
        } else {
            inNamespace(PacketFilter.drop(direction, host.forMembers().replaceFirst("\\d+$", "0/24")));
        }
    }

    @Override
    public void reconnect() throws IOException {
        host.reconnect();
        inNamespace(PacketFilter.clear());
    }

    private void inNamespace(List<String> command) throws IOException {
        if (host.prefix().isEmpty()) {
            throw new Trouble(this + " has no network namespace of its own");
        }
        Shell.run(Stream.concat(host.prefix().stream(), command.stream()).toList());
    }

    @Override
    public String toString() {
        return host.name();
    }
}
