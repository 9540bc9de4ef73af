package dev.understudy.endtoend.readiness;

import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One host of a group, with its own directory, secret file and name service. A name that begins with "w" is a witness's. */
final class GroupHost implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(60);

    /** These processes are too short-lived to gain from the optimizing compiler. */
    private static final String JVM_OPTIONS = System.getenv().getOrDefault("UNDERSTUDY_JVM_OPTIONS", "")
            + " -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4";
    private static final String SCHEMA = """
            {"name": "D", "version": "1.0.0", "tables": {"T": {"isRoot": true, "columns": {"n": {"type": "integer"}}},
             "SSL": {"isRoot": true, "columns": {"key": {"type": "string"}, "cert": {"type": "string"}, "ca": {"type": "string"}}}}}""";

    final String name;
    final Path home;
    final int groupPort = Ports.free();

    /** For clients, or for a witness's HTTP. */
    final int port = Ports.free();
    private final StringBuilder earlierLogs = new StringBuilder();
    private List<GroupHost> members = List.of(this);
    private Program.Running running;

    GroupHost(Path directory, String name) throws IOException {
        this.name = name;
        this.home = Files.createDirectories(directory.resolve(name));
        put("schema", SCHEMA);
    }

    void put(String file, String text) throws IOException {
        Files.move(Files.writeString(home.resolve("next"), text), home.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The host's own name has Debian's placeholder, at which no other host looks for it. Nor do they use the source address of its route to them. */
    void resolve(String... others) throws IOException {
        put("hosts", Stream.of(others).map(other -> (other.equals(name) ? "127.0.1.1" : "127.0.0.2") + " host-" + other + "\n").collect(Collectors.joining()));
    }

    Program program(String command, String... arguments) {
        return Program.of(Path.of(ServerKind.OURS.server()).resolveSibling(command).toString()).with(arguments).in(home);
    }

    Program.Outcome understudy(String... arguments) {
        return program("understudy", arguments).with("-t", home.resolve("ctl").toString()).run();
    }

    void start(List<GroupHost> group) {
        members = group;
        boolean isWitness = name.startsWith("w");
        if (!isWitness && Files.notExists(home.resolve("db"))) {
            program("ovsdb-tool", "create", "db", "schema").output();
        }
        // As with ovn-ctl, a table that is still empty names the TLS files.
        Program program = isWitness ? program("understudy-witness", "--http=" + port)
                : program("ovsdb-server", "db", "--remote=punix:sock", "--remote=ptcp:" + port + ":127.0.0.2", "--sync-from=group", "--failover=vote",
                        "--private-key=db:D,SSL,key", "--certificate=db:D,SSL,cert", "--ca-cert=db:D,SSL,ca");
        running = program.with("--server-name=" + name, "--group-secret=secret", "--unixctl=ctl", "-vsyslog:off",
                        "--group=" + group.stream().map(host -> host.name + "=host-" + host.name + ":" + host.groupPort).collect(Collectors.joining(",")))
                .environment("OVS_DBDIR", home.toString()).environment("OVS_RUNDIR", home.toString()).environment("UNDERSTUDY_JVM_OPTIONS",
                        JVM_OPTIONS + " -Djdk.net.hosts.file=" + home.resolve("hosts")).start();
    }

    /** Empty while the process does not answer. */
    String control(String... command) {
        return Program.of("/usr/bin/ovs-appctl", "--timeout=20", "-t", home.resolve("ctl").toString()).with(command).run().out();
    }

    void awaitStatus(String text) {
        Waiting.until(LIMIT, () -> control("understudy/status").contains(text), () -> text + " at " + this);
    }

    boolean isActive() {
        return control("understudy/status").contains(name + " is active since");
    }

    private String transact(String operation) {
        return Program.of("/usr/bin/ovsdb-client", "--timeout=20", "transact", "unix:" + home.resolve("sock"), "[\"D\"," + operation.replace('\'', '"') + "]")
                .run().out();
    }

    void write(int n) {
        Waiting.until(LIMIT, () -> transact("{'op':'insert','table':'T','row':{'n':" + n + "}}").contains("uuid"), this::toString);
    }

    boolean has(int n) {
        return !Json.parse(transact("{'op':'select','table':'T','where':[['n','=='," + n + "]]}")).get(0).get("rows").isEmpty();
    }

    void kill() {
        running.process().destroyForcibly();
        close();
    }

    @Override
    public void close() {
        if (running != null) {
            earlierLogs.append(running.errSoFar()).append("(stopped)\n");
            running.close();
            running = null;
        }
    }

    /** The log of every run on this host. */
    String log() {
        return earlierLogs + (running == null ? "" : running.errSoFar());
    }

    /** This host's name, then the status and log of each member, since the cause of a failure may be on any of them. */
    @Override
    public String toString() {
        return name + members.stream().map(host -> "\n---- " + host.name + " ----\n" + host.control("understudy/status") + host.log())
                .collect(Collectors.joining());
    }
}
