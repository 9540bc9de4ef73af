package dev.understudy.endtoend.nemesis;

import dev.understudy.support.Program;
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
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A server or witness process on a host of the harness. The nemesis plays its service manager. */
final class HostedNode implements Node {
    private static final Duration EXIT_REPLY_LIMIT = Duration.ofSeconds(1);
    private static final long DUMP_LIMIT_SECONDS = 15;
    private static final long POLL_INTERVAL_MS = 50;
    private static final long RESTART_INTERVAL_MS = 1_000;
    private static final int HTTP_PORT = 8080;
    private static final String JVM_OPTIONS = "UNDERSTUDY_JVM_OPTIONS";
    /** Prints the status of a page. Plain HTTP is served only on the host's own loopback. */
    private static final String HTTP_GET = "import http.client, sys; c = http.client.HTTPConnection(sys.argv[1], timeout=5); c.request('GET', sys.argv[2]); "
            + "print(c.getresponse().status)";

    private final Host host;
    private final SickDisk disk;
    private final Consumer<Violation> violations;
    private final HostedDeployment deployment;
    private volatile Path build;
    private volatile boolean awaitsUpgrade;
    private volatile InetSocketAddress address;
    private ProcessHandle process;
    /** The same process if the nemesis is its parent and can read its exit status; else null. */
    private Process child;
    private volatile ProcessHandle supervisor;
    private long startNs;
    private boolean isWanted;
    private boolean isHeldDown;
    private boolean isPowerOff;
    private boolean isServing;
    private volatile boolean isPaused;

    HostedNode(Host host, HostedDeployment deployment) {
        this.host = host;
        this.deployment = deployment;
        violations = deployment.setup.violations();
        build = deployment.setup.options().from();
        awaitsUpgrade = !build.equals(deployment.setup.options().build());
        address = host.forClients();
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
        awaitsUpgrade = false;
    }

    boolean awaitsUpgrade() {
        return awaitsUpgrade;
    }

    /** Changes the port for the next start. Ports go down, because the group's ports lie above. */
    void move() {
        address = new InetSocketAddress(address.getAddress(), address.getPort() - 1);
    }

    String listener() {
        return "ptcp:" + address.getPort() + ":" + host.listen();
    }

    String groupAddress() {
        return (deployment.hasMaintenance() ? HostsFile.name(this) : memberAddress()) + ":" + host.groupPort();
    }

    @Override
    public String memberAddress() {
        return host.forMembers();
    }

    @Override
    public Path hostsFile() {
        return file("hosts");
    }

    @Override
    public Path secretFile() {
        return file("secret");
    }

    /** HTTP costs a second JVM for each server, so only an audit enables it. */
    List<String> httpOptions() {
        return deployment.setup.options().audits() ? List.of("--http=" + HTTP_PORT) : List.of();
    }

    /** The path of a program of the installed build. */
    String program(String name) {
        return build.resolve("appliance/bin").resolve(name).toString();
    }

    /** @param kind "server" or "witness" */
    Program daemon(String kind) {
        return Program.of(program("understudy"), kind, "--unixctl=" + file("ctl"), "--log-file=" + file("log"), "-vconsole:off");
    }

    /** The command that serves this node's database to clients. */
    Program server() {
        return daemon("server").with(database().toString(), "--remote=" + listener()).with(httpOptions());
    }

    /** Confines a command to this host's network and directories. */
    private List<String> onHost(Program command, Map<String, String> environment) {
        List<String> words = new ArrayList<>(host.prefix());
        Path directory = host.runDirectory();
        words.addAll(List.of("env", "--chdir=" + directory, "UNDERSTUDY_CONFDIR=" + directory));
        for (String prefix : List.of("OVS_", "OVN_")) {
            Stream.of("RUNDIR=", "LOGDIR=", "SYSCONFDIR=").forEach(name -> words.add(prefix + name + directory));
            words.add(prefix + "DBDIR=" + host.disk());
        }
        words.add(JVM_OPTIONS + "=" + deployment.compilerOptions() + " "
                + (deployment.hasMaintenance() ? "-Djdk.net.hosts.file=" + hostsFile() + " " : "") + System.getenv().getOrDefault(JVM_OPTIONS, ""));
        environment.forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(command.words());
        return words;
    }

    /** Runs a command on this host, and returns its output. It must succeed. */
    String run(Program command) throws IOException {
        return run(command, Map.of());
    }

    private String run(Program command, Map<String, String> environment) throws IOException {
        Program.Outcome outcome = Program.of(onHost(command, environment)).run();
        if (outcome.status() != 0) {
            throw new IOException(String.join(" ", command.words()) + ": status " + outcome.status() + ": " + (outcome.out() + outcome.err()).strip());
        }
        return outcome.out();
    }

    /** Runs a command that leaves the server running in the background. */
    void runStartScript(Program command) throws IOException {
        run(command, disk.environment());
    }

    /** Starts a server that stays in the foreground. */
    synchronized ProcessHandle spawn(Program command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(onHost(command, disk.environment())).redirectInput(new File("/dev/null")).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file("console").toFile()));
        child = builder.start();
        return child.toHandle();
    }

    ProcessHandle processIn(String pidfile) throws IOException {
        return ProcessHandle.of(Long.parseLong(Files.readString(file(pidfile)).strip())).orElseThrow(() -> new IOException(pidfile + " is stale on " + this));
    }

    /** Names a process that would restart the server, and must therefore be killed before it. */
    void setSupervisor(ProcessHandle handle) {
        supervisor = handle;
    }

    void tool(String... words) throws IOException {
        run(Program.of(program("ovsdb-tool")).with(words));
    }

    /** Replaces all files by an empty database. */
    void createDatabase(String schemaFile) throws IOException {
        wipe();
        tool("create", database().toString(), schemaFile);
    }

    /** Runs the operator's command for this server. It starts a JVM, so poll with {@link #control} instead. */
    void understudy(String... words) throws IOException {
        run(operatorCommand(words));
    }

    int exitStatusOf(String... words) {
        return Program.of(onHost(operatorCommand(words), Map.of())).run().status();
    }

    private Program operatorCommand(String... words) {
        return Program.of(program("understudy")).with(words).with("-t", deployment.target(this));
    }

    boolean passesProbe(String path) throws IOException {
        return run(Program.of("/usr/bin/python3", "-c", HTTP_GET, "127.0.0.1:" + HTTP_PORT, path)).strip().equals("200");
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public Path database() {
        return host.disk().resolve("nemesis.db");
    }

    @Override
    public SickDisk disk() {
        return disk;
    }

    Path file(String name) {
        return host.runDirectory().resolve(name);
    }

    @Override
    public String control(Duration limit, String... command) throws IOException {
        return run(Program.of("/usr/bin/ovs-appctl", "--timeout=" + limit.toSeconds(), "-t", deployment.target(this)).with(command));
    }

    @Override
    public String status() {
        ProcessHandle asked = process();
        String status = Node.super.status();
        synchronized (this) {
            isServing |= asked != null && asked.equals(process) && shouldRun() && status.startsWith(OK + "\n");
        }
        return status;
    }

    private synchronized ProcessHandle process() {
        return process;
    }

    @Override
    public synchronized boolean isServing() {
        return isServing;
    }

    synchronized boolean shouldRun() {
        return isWanted && !isHeldDown;
    }

    /** Starts the process, now or as soon as a fault lets it. */
    synchronized void start() throws IOException {
        isWanted = true;
        if (isHeldDown || (process != null && process.isAlive())) {
            return;
        }
        reportCrash();
        process = deployment.launch(this);
        startNs = System.nanoTime();
    }

    private void reportCrash() {
        if (isServing) {
            String status = child == null ? "" : " with status " + child.onExit().join().exitValue();
            violations.accept(new Violation(Check.PROCESS, this + " ended by itself" + status));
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
        ProcessHandle stopped;
        boolean mustObey;
        destroy(supervisor);
        synchronized (this) {
            stopped = process;
            mustObey = isServing;
            isWanted = false;
            isServing = false;
        }
        if (mustObey) {
            requireEnd(stopped, this::acceptsExit, "the command exit");
        }
        destroy(stopped);
    }

    @Override
    public void terminate() throws IOException {
        ProcessHandle stopped = holdDown();
        if (stopped != null && stopped.isAlive()) {
            deployment.requestStop(this, stopped);
            requireEnd(stopped, () -> true, "the request to stop");
            destroy(stopped);
        }
    }

    @Override
    public void shutDown() throws IOException {
        terminate();
    }

    private void requireEnd(ProcessHandle stopped, BooleanSupplier request, String description) {
        if (!exits(stopped, request)) {
            violations.accept(new Violation(Check.PROCESS, this + " did not end within " + exitLimitMs() + " ms of " + description));
            dumpThreads();
        }
    }

    /** Time for which the process is paused does not count. */
    private long exitLimitMs() {
        return deployment.setup.options().deadline().toMillis();
    }

    /** Repeats the request until it is accepted. */
    private boolean exits(ProcessHandle stopped, BooleanSupplier request) {
        boolean isAccepted = false;
        for (long sinceNs = System.nanoTime(); stopped.isAlive(); Waiting.pause(POLL_INTERVAL_MS)) {
            if (isPaused) {
                sinceNs = System.nanoTime();
            } else if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNs) > exitLimitMs()) {
                return false;
            } else if (!isAccepted) {
                isAccepted = request.getAsBoolean();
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

    private static void destroy(ProcessHandle ended) {
        if (ended != null) {
            ended.destroyForcibly();
            Waiting.until("the end of process " + ended, () -> !ended.isAlive());
        }
    }

    /** Saves the stacks of all threads to the file "threads", if the process is still able to report them. */
    void dumpThreads() {
        ProcessHandle running = process();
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

    private synchronized ProcessHandle holdDown() {
        isHeldDown = true;
        if (process != null && !process.isAlive()) {
            reportCrash();
        }
        isServing = false;
        return process;
    }

    @Override
    public synchronized void kill() {
        destroy(supervisor);
        destroy(holdDown());
        isPaused = false;
    }

    @Override
    public void takeDown() {
        kill();
    }

    @Override
    public synchronized void cutPower() throws IOException {
        isServing = false;
        if (!isPowerOff) {
            isPowerOff = true;
            host.cutPower();
        }
        kill();
        disk.forget();
    }

    synchronized void restorePower() throws IOException {
        if (isPowerOff) {
            host.restorePower();
        }
        isPowerOff = false;
    }

    @Override
    public synchronized void revive() throws IOException {
        restorePower();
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
        ProcessHandle target = process();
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
    public synchronized void reconnect() throws IOException {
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
