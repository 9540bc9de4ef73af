package dev.understudy.cluster.simulator;

import dev.understudy.base.replay.Tape;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.ArchiveSettings;
import dev.understudy.serve.configuration.Durability;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.server.assembly.Server;
import dev.understudy.server.control.AuditCommands;
import dev.understudy.server.control.CommandTable;
import dev.understudy.server.control.ControlServer;
import dev.understudy.store.archive.ArchiveLimits;
import dev.understudy.store.disk.FaultyDisk;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A host that runs a whole server. Each start gets a new directory with what the last run has left, so that the threads of a crashed server can end at leisure.
 * Only the schedule's thread starts and stops it.
 */
final class Node {

    private static final int CONNECT_LIMIT_ATTEMPTS = 3;
    private static final String CONTROL = "control";

    final String name;

    private final Path directory;
    private final SimulatedNetwork network;
    private final Trace trace;
    private final ExecutorService threads;
    /** By database, while the node is down. */
    private final Map<String, SimulatedDisk.Image> images = new TreeMap<>();
    /** The sources of the databases that it relays. */
    private final Map<String, SourceSettings> sources = new TreeMap<>();
    private final Set<Thread> closing = ConcurrentHashMap.newKeySet();
    private boolean keepsArchive;
    private int starts;
    private volatile Run run;

    private record Run(Server server, SimulatedDisk disk, Path socket, ControlServer control, Queue<JsonRpcClient> clients, CompletableFuture<Void> started) {}

    Node(String name, Path directory, SimulatedNetwork network, Trace trace, ExecutorService threads) {
        this.name = name;
        this.directory = directory;
        this.network = network;
        this.trace = trace;
        this.threads = threads;
    }

    /** Takes effect at the next start. */
    void keepArchive() {
        keepsArchive = true;
    }

    /** Takes effect at the next start. */
    void relay(String database, SourceSettings source) {
        sources.put(database, source);
    }

    boolean isUp() {
        Run now = run;
        return now != null && !now.disk.hasCrashed();
    }

    boolean hasStarted() {
        return isUp() && run.started.isDone();
    }

    /** Returns at once. Does nothing if the node is up, or has no database. */
    void start() throws IOException {
        if (isUp() || images.isEmpty() && sources.isEmpty()) {
            return;
        }
        kill(1);
        trace.add("-- start " + name);
        Path home = directory.resolve(name + ++starts);
        SimulatedNetwork.Host host = network.new Host(name);
        SimulatedDisk disk = new SimulatedDisk(home, images, () -> {
            host.kill();
            trace.add("-- " + name + " is down");
        });
        Server server = new Server(new ServerOptions(home, Durability.PEER, TlsNames.NONE, true, 1, Tape.NONE, FailoverSettings.DEFAULT, null, true,
                keepsArchive ? new ArchiveSettings(null, ArchiveLimits.DEFAULT) : null), host, new FaultyDisk(disk));
        server.setMemoryTrim(false);
        server.addRemote("punix:" + home.resolve("socket"));
        sources.forEach(server::addRelay);
        CommandTable commands = new CommandTable();
        AuditCommands.register(commands, server::audits);
        List<Path> files = images.keySet().stream().map(disk::file).toList();
        run = new Run(server, disk, home.resolve("socket"), ControlServer.listen(home.resolve(CONTROL), commands), new ConcurrentLinkedQueue<>(),
                CompletableFuture.runAsync(() -> files.forEach(file -> serve(server, file)), threads));
    }

    private void serve(Server server, Path file) {
        try {
            server.addDatabase(file.toString());
        } catch (AdministrationException e) {
            trace.add("-- " + name + " does not start: " + e.getMessage());
        }
    }

    /** @param kept 1 for the end of the process; less for a power cut, as in {@link SimulatedDisk#image} */
    void kill(double kept) throws IOException {
        Run last = run;
        if (last != null) {
            last.disk.crash();
            for (String database : List.copyOf(images.keySet())) {
                images.put(database, last.disk.image(database, kept));
            }
            run = null;
            last.clients.forEach(JsonRpcClient::close);
            threads.execute(() -> {
                closing.add(Thread.currentThread());
                last.started.join();
                last.control.close();
                last.server.close();
                closing.remove(Thread.currentThread());
            });
        }
    }

    /** Where the shutdown of an earlier run is stuck; or null. */
    String unfinishedClose() {
        return closing.stream().map(thread -> "PROCESS: " + name + " does not close: " + Arrays.toString(thread.getStackTrace())).findFirst().orElse(null);
    }

    /** Any thread may call. Does nothing if the node is down. */
    void withDisk(Consumer<SimulatedDisk> action) {
        Optional.ofNullable(run).map(Run::disk).ifPresent(action);
    }

    SimulatedDisk.Image image(String database) throws IOException {
        return run == null ? images.getOrDefault(database, SimulatedDisk.Image.NONE) : run.disk.image(database, 1);
    }

    /** Kills the server, and replaces its files. */
    void put(String database, SimulatedDisk.Image image) throws IOException {
        kill(1);
        images.put(database, image);
    }

    /** Null if it has no such file. */
    StoredMember stored(String database) throws IOException {
        return StoredMember.of(image(database).file());
    }

    String address(String database) throws IOException {
        StoredMember stored = stored(database);
        return stored == null ? "unix:" + database + "-" + name : stored.address();
    }

    /** Any thread may call. */
    Server server() {
        Run now = run;
        if (now == null || now.disk.hasCrashed()) {
            throw new AdministrationException(name + " is down");
        }
        return now.server;
    }

    /** Null unless it serves the database. */
    ClusterState state(String database) {
        try {
            return server().clustering().state(database);
        } catch (AdministrationException absent) {
            return null;
        }
    }

    /** Why its member has failed, if it has. */
    String storageStatus(String database) {
        try {
            return server().storageStatus(database).strip();
        } catch (AdministrationException absent) {
            return absent.getMessage();
        }
    }

    /** Any thread may call. A conversion closes a connection that is not aware of such changes yet, so that is tried again. */
    JsonRpcClient connect() throws IOException {
        for (int attempt = 0; attempt < CONNECT_LIMIT_ATTEMPTS; attempt++) {
            JsonRpcClient client = open(UnaryOperator.identity());
            try {
                if (client.replyUnlessClosed(client.request("set_db_change_aware", Json.of("[true]"))) != null) {
                    return client;
                }
            } catch (UncheckedIOException closed) {
                trace.add("-- " + name + " has closed a new connection");
            }
            client.close();
        }
        throw new ConnectException(name + " closes its connections");
    }

    /** Connects to the control socket, which has the commands about the archive. */
    JsonRpcClient control() throws IOException {
        return open(socket -> socket.resolveSibling(CONTROL));
    }

    /** Where the present run takes clients; null if the node is down. Any thread may call. */
    Path socket() {
        Run now = run;
        return now == null || now.disk.hasCrashed() ? null : now.socket;
    }

    private JsonRpcClient open(UnaryOperator<Path> socket) throws IOException {
        Run now = run;
        if (now == null) {
            throw new ConnectException(name + " is down");
        }
        JsonRpcClient client = JsonRpcClient.connect(socket.apply(now.socket));
        now.clients.add(client);
        if (run != now) {
            client.close();
        }
        return client;
    }

    @Override
    public String toString() {
        return name;
    }
}
