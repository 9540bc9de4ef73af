package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The servers of one service model, all with the same heap, and the contents that they should have. The first server decides on writes throughout. */
final class FullServers implements AutoCloseable {
    static final int HEAP_MIB = Integer.getInteger("understudy.overload.heap", 64);
    static final String HEAP = "-Xms32m -Xmx" + HEAP_MIB + "m";
    /** All time limits grow with the heap, because the data does. */
    static final int SLOWNESS = 3 + HEAP_MIB / 64;
    static final Duration LIMIT = Deployment.LIMIT.multipliedBy(SLOWNESS);
    static final String TOKEN = "0123456789abcdef";

    private static final int SWITCHES_AT_ONCE = 4;
    /** Each poll opens a connection, and may read every port. */
    private static final int POLL_PAUSE_MS = 200;
    private static final String READ_COUNTER = "{'op':'select','table':'Global','where':[]}";

    enum Model { STANDALONE, PAIR, CLUSTER, RELAY, BACKUP_OF_OPEN_VSWITCH }

    private final Model model;
    private final Path directory;
    private final List<ServerProcess> servers = new ArrayList<>();
    private final Set<ServerProcess> stopped = new HashSet<>();
    private Switches contents;
    private int counter;

    FullServers(Model model, Path directory, Switches contents) {
        this.model = model;
        this.directory = directory;
        this.contents = contents;
    }

    /** Starts the first server on a file with the contents, and the others empty. */
    void start(Path file) throws IOException {
        Path token = Files.setPosixFilePermissions(Files.writeString(directory.resolve("token"), TOKEN), PosixFilePermissions.fromString("rw-------"));
        String[] http = {"--http=127.0.0.1:" + Ports.free(), "--http-token=" + token};
        String source = "unix:" + directory.resolve("a.sock");
        if (model != Model.CLUSTER) {
            Files.copy(file, file("a"));
        }
        switch (model) {
            case STANDALONE -> add(plan("a").database(file("a")).option("--archive").options(List.of(http)));
            case PAIR -> {
                add(plan("a").database(file("a")).options(List.of("--server-name=a", "--forward-writes", "--archive")).options(List.of(http)));
                add(plan("b").database(empty("b")).options(List.of("--server-name=b", "--forward-writes", "--sync-from=" + source)));
                add(plan("r").database(empty("r")).options(List.of("--server-name=r", "--replica", "--sync-from=" + source)));
            }
            case CLUSTER -> {
                String first = "tcp:127.0.0.1:" + Ports.free();
                tool("--election-timer=" + Deployment.NO_ELECTION_TIMER_MS, "create-cluster", file("a").toString(), file.toString(), first);
                add(plan("a").database(file("a")).option("--archive").options(List.of(http)));
                for (String name : List.of("b", "c")) {
                    tool("join-cluster", file(name).toString(), Switches.NAME, "tcp:127.0.0.1:" + Ports.free(), first);
                    add(plan(name).database(file(name)));
                    await(name + " has not joined", () -> Deployment.hasElectionTimer(servers.getLast(), Switches.NAME, Deployment.NO_ELECTION_TIMER_MS));
                }
            }
            case RELAY -> {
                add(plan("a").database(file("a")));
                add(plan("b").option("relay:" + Switches.NAME + ":" + source).options(List.of(http)));
            }
            case BACKUP_OF_OPEN_VSWITCH -> {
                add(ServerProcess.plan(ServerKind.PEER, directory).name("a").slowerBy(SLOWNESS).database(file("a")));
                add(plan("b").database(empty("b")).option("--sync-from=" + source));
            }
        }
        await("the first server takes no write", () -> takesWrite(leader()));
    }

    ServerProcess.Plan plan(String name) {
        return ServerProcess.plan(ServerKind.OURS, directory).name(name).jvmOptions(HEAP).slowerBy(SLOWNESS);
    }

    private void add(ServerProcess.Plan plan) {
        servers.add(plan.start());
    }

    private Path file(String name) {
        return directory.resolve(name + ".db");
    }

    /** A database file without rows. */
    Path empty(String name) throws IOException {
        Path schema = Files.writeString(directory.resolve("schema"), contents.schema().replace('\'', '"'));
        Program.of(ServerKind.PEER.tool(), "create", file(name).toString(), schema.toString()).output();
        return file(name);
    }

    private static void tool(String... arguments) {
        Program.of(ServerKind.OURS.tool()).with(arguments).limit(LIMIT).output();
    }

    static Program understudy(String... arguments) {
        return Program.of(Path.of(ServerKind.OURS.server()).resolveSibling("understudy").toString()).with(arguments).limit(LIMIT);
    }

    Model model() {
        return model;
    }

    List<ServerProcess> all() {
        return List.copyOf(servers);
    }

    ServerProcess leader() {
        return servers.getFirst();
    }

    /** The server that forwards writes, or else the only one. */
    ServerProcess entry() {
        return servers.get(Math.min(1, servers.size() - 1));
    }

    /** The servers that can be away while the first one takes writes. */
    List<ServerProcess> dispensable() {
        return List.copyOf(servers.subList(model == Model.CLUSTER ? 2 : 1, servers.size()));
    }

    void stop(ServerProcess server) {
        stopped.add(server);
        server.stop();
    }

    void kill(ServerProcess server) {
        stopped.add(server);
        server.kill();
    }

    void restart(ServerProcess server) {
        server.start();
        stopped.remove(server);
    }

    Switches contents() {
        return contents;
    }

    /** The contents have changed by other means than this class. */
    void expect(Switches now) {
        contents = now;
    }

    /** Restarts the first server on a file with other contents. */
    void replaceFile(Switches next) throws IOException {
        stop(leader());
        Files.move(next.write(file("next")), file("a"), StandardCopyOption.REPLACE_EXISTING);
        contents = next;
        restart(leader());
    }

    /** Changes every port, unless it has its level already. */
    void setLevels(int all, int first) {
        contents = contents.withLevels(all, first);
        writeAll(contents::setLevel);
    }

    /** Replaces every port. */
    void rewrite() {
        contents = contents.nextGeneration();
        writeAll(contents::rewrite);
    }

    private void writeAll(IntFunction<String> operationsOfSwitch) {
        try (JsonRpcClient client = leader().connect()) {
            for (int from = 0; from < contents.count(); from += SWITCHES_AT_ONCE) {
                int first = from;
                String operations = Flows.join(Math.min(SWITCHES_AT_ONCE, contents.count() - from), i -> operationsOfSwitch.apply(first + i));
                assertNull(client.transact(Switches.params(operations)).findParent("error"));
            }
        }
    }

    /** Tries a write that changes no port. */
    boolean takesWrite(ServerProcess server) throws IOException {
        try (JsonRpcClient client = server.connect()) {
            JsonNode results = client.poll(Switches.params(Flows.BUMP + "," + READ_COUNTER));
            counter = results.at("/1/rows/0/counter").asInt();
            return results.findParent("error") == null;
        }
    }

    /** Waits until every server has a new write, and the expected contents. */
    void check() {
        await("the first server takes no write", () -> takesWrite(leader()));
        for (ServerProcess server : servers) {
            AtomicReference<String> difference = new AtomicReference<>("it lacks the last write");
            await(difference, () -> {
                try (JsonRpcClient client = server.connect()) {
                    return client.poll(Switches.params(READ_COUNTER)).at("/0/rows/0/counter").asInt() >= counter
                            && difference.updateAndGet(_ -> describe(server, client)) == null;
                }
            });
        }
    }

    private String describe(ServerProcess server, JsonRpcClient client) {
        try {
            String difference = contents.difference(client);
            return difference == null ? null : server.log() + ": " + difference;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails at once when a server dies. A server may close a connection or refuse a request while it takes a copy, which counts as not yet. */
    void await(Object description, Callable<Boolean> condition) {
        AtomicReference<Throwable> last = new AtomicReference<>();
        Waiting.until(LIMIT, () -> {
            assertAlive();
            try {
                if (condition.call()) {
                    return true;
                }
            } catch (IOException | UncheckedIOException | AssertionError e) {
                last.set(e);
            }
            Waiting.pause(POLL_PAUSE_MS);
            return false;
        }, () -> description + "; last error: " + last);
    }

    void assertAlive() {
        servers.forEach(server -> assertTrue(server.isAlive() || stopped.contains(server), () -> server.log() + " has exited: " + server.tail()));
    }

    /** A figure of {@code memory/show}. */
    static long kilobytes(ServerProcess server, String use) {
        Matcher figure = Pattern.compile("\\b" + use + "-kB:(\\d+)").matcher(Servers.control(server, "memory/show"));
        return figure.find() ? Long.parseLong(figure.group(1)) : 0;
    }

    String logs() {
        return servers.stream().map(server -> "=== " + server.log() + ", alive: " + server.isAlive() + "\n" + server.tail()).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::kill);
    }
}
