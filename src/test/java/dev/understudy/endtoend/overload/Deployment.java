package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.LoopbackHost;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Witness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The servers, connections and threads of one test. It ends them after the test, and prints the servers' logs if the test failed. */
final class Deployment implements AfterEachCallback {
    static final Duration LIMIT = Duration.ofSeconds(90);
    /** The longest that is allowed, so that no pause causes an election. */
    static final int NO_ELECTION_TIMER_MS = 600_000;
    /** Long enough that a busy machine alone causes no election. */
    private static final int ELECTION_TIMER_MS = 5_000;

    private final List<ServerProcess> servers = new ArrayList<>();
    private final Map<ServerProcess, Endpoint> ports = new HashMap<>();
    private final List<AutoCloseable> connections = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private Witness witness;
    private Path directory;
    private int heapMib;
    private int electionTimerMs = ELECTION_TIMER_MS;
    private String loopsOption = "";

    enum Kind { STANDALONE, ARCHIVING, PAIR, UNEQUAL_PAIR, FORWARDING_PAIR, PAIR_WITH_WITNESS, CLUSTER, RELAY }

    interface Task {
        void run() throws Exception;
    }

    /** Keeps a cluster's first leader. Call before {@link #start}. */
    void preventElections() {
        electionTimerMs = NO_ELECTION_TIMER_MS;
    }

    /** Call before {@link #start}. */
    void setIoLoops(int count) {
        loopsOption = " -Dunderstudy.ioLoops=" + count;
    }

    /** Starts servers with copies of a database, and waits until all serve it. */
    void start(Kind kind, Path directory, Path contents, int heapMib) throws IOException {
        this.directory = directory;
        this.heapMib = Integer.getInteger("understudy.overload.heap", heapMib);
        switch (kind) {
            case STANDALONE -> add("a", copy(contents, "a"));
            case ARCHIVING -> add("a", copy(contents, "a"), "--archive");
            case PAIR, UNEQUAL_PAIR -> {
                add("a", copy(contents, "a"), "--server-name=a", "--sync-from=unix:" + directory.resolve("b.sock"), "--active");
                this.heapMib /= kind == Kind.UNEQUAL_PAIR ? 4 : 1;
                add("b", copy(contents, "b"), "--server-name=b", "--sync-from=" + leader().remote());
            }
            case FORWARDING_PAIR -> {
                add("a", copy(contents, "a"), "--server-name=a", "--forward-writes", "--sync-from=unix:" + directory.resolve("b.sock"), "--active");
                add("b", copy(contents, "b"), "--server-name=b", "--forward-writes", "--sync-from=" + leader().remote());
            }
            case PAIR_WITH_WITNESS -> startWithWitness(contents);
            case CLUSTER -> startCluster(contents);
            case RELAY -> {
                add("a", copy(contents, "a"));
                add("relay", "relay:db:" + leader().remote());
            }
        }
        awaitReady();
        if (kind == Kind.PAIR_WITH_WITNESS || kind == Kind.CLUSTER) {
            Waiting.until(LIMIT, () -> {
                Collections.rotate(servers, 1);
                return serverRow(leader()).path("leader").asBoolean();
            }, () -> "no server leads");
            // A server reports the epoch a moment after it serves clients in it.
            Waiting.until(LIMIT, () -> statuses().map(status -> status.required("epoch")).distinct().count() == 1
                    && statuses().anyMatch(status -> status.required("role").asText().matches("active|leader")), () -> roles().toString());
        }
    }

    private String copy(Path contents, String name) throws IOException {
        return Files.copy(contents, directory.resolve(name + ".db")).toString();
    }

    private void add(String name, String... arguments) {
        Endpoint port = new Endpoint.Tcp(Ports.free());
        servers.add(ServerProcess.plan(ServerKind.OURS, directory).name(name).listen(port).options(List.of(arguments))
                .jvmOptions("-Xms32m -Xmx" + heapMib + "m" + loopsOption).start());
        ports.put(servers.getLast(), port);
    }

    private void startWithWitness(Path contents) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "a secret that is long enough for a group\n");
        String secret = "--group-secret=" + Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        String group = "--group=a=127.0.0.1:%d,b=127.0.0.1:%d,w=127.0.0.1:%d".formatted(Ports.free(), Ports.free(), Ports.free());
        witness = new Witness(new LoopbackHost(directory, "w"));
        witness.start(List.of("--server-name=w", group, secret));
        for (String name : List.of("a", "b")) {
            add(name, copy(contents, name), "--server-name=" + name, group, secret, "--failover=vote", "--sync-from=group", "--pair-model=clustered");
        }
    }

    private void startCluster(Path contents) {
        String first = "tcp:127.0.0.1:" + Ports.free();
        for (String name : List.of("a", "b", "c")) {
            String file = directory.resolve(name + ".db").toString();
            Program.of(ServerKind.OURS.tool()).with(servers.isEmpty()
                    ? List.of("--election-timer=" + electionTimerMs, "create-cluster", file, contents.toString(), first)
                    : List.of("join-cluster", file, "db", "tcp:127.0.0.1:" + Ports.free(), first)).output();
            add(name, file);
            Waiting.until(LIMIT, () -> hasElectionTimer(servers.getLast(), "db", electionTimerMs), servers.getLast()::tail);
        }
    }

    /** A new member begins with the default timer. Two such members could outvote a slow leader, so each must learn the timer before the next one starts. */
    static boolean hasElectionTimer(ServerProcess member, String database, int timerMs) {
        return Servers.control(member, "cluster/status", database).contains("Election timer: " + timerMs);
    }

    /** Does not wait for the health to be ok, because a server with a half-full heap warns. */
    void awaitReady() {
        for (ServerProcess server : servers) {
            Waiting.until(LIMIT, () -> {
                assertAlive();
                JsonNode row = serverRow(server);
                return row.path("connected").asBoolean() && row.path("schema").isTextual() && !health(server).contains("not joined");
            }, () -> health(server));
        }
    }

    private static JsonNode serverRow(ServerProcess server) {
        try (JsonRpcClient client = server.connect()) {
            return client.transact("['_Server',{'op':'select','table':'Database','where':[['name','==','db']]}]").at("/0/rows/0");
        } catch (UncheckedIOException | AssertionError closed) {
            // A server closes its connections when a database becomes available.
            return MissingNode.getInstance();
        }
    }

    static String health(ServerProcess server) {
        return Servers.control(server, "understudy/health");
    }

    /** The leader comes first. */
    List<ServerProcess> servers() {
        return List.copyOf(servers);
    }

    /** The server that decided on writes at the start. */
    ServerProcess leader() {
        return servers.getFirst();
    }

    /** Each server's role with its epoch or term, which any failover or election changes. A relay has none. */
    List<String> roles() {
        return statuses().map(status -> status.required("role").asText() + " in " + status.required("epoch")).toList();
    }

    private Stream<JsonNode> statuses() {
        return servers.stream().map(server -> Json.parse(Servers.control(server, "understudy/status", "--json")).required("databases"))
                .flatMap(JsonNode::valueStream);
    }

    void assertAlive() {
        servers.forEach(server -> assertTrue(server.isAlive(), () -> "a server has exited: " + server.tail().strip().lines().toList().getLast()));
        assertTrue(witness == null || witness.isRunning(), "the witness has exited");
    }

    JsonRpcClient connect(ServerProcess server) {
        return closeLater(server.connect());
    }

    /** On TCP the server sends inactivity probes. */
    JsonRpcClient connectByTcp(ServerProcess server) throws IOException {
        return closeLater(JsonRpcClient.connect(ports.get(server)));
    }

    RawClient connectRaw(ServerProcess server) throws IOException {
        return closeLater(new RawClient(server));
    }

    private <T extends AutoCloseable> T closeLater(T connection) {
        connections.add(connection);
        return connection;
    }

    /** Runs a task on a thread of its own. Thread-safe. */
    Future<?> background(Task task) {
        return threads.submit(() -> {
            task.run();
            return null;
        });
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        boolean failed = context.getExecutionException().isPresent();
        threads.shutdownNow();
        if (failed) {
            servers.forEach(server -> System.out.printf("=== %s, heap %d MiB, alive: %b%n%s%n", server.log(), heapMib, server.isAlive(), server.tail()));
        }
        if (witness != null) {
            if (failed) {
                System.out.println("=== " + witness);
            }
            witness.close();
        }
        servers.forEach(ServerProcess::kill);
        for (AutoCloseable connection : connections) {
            connection.close();
        }
    }
}
