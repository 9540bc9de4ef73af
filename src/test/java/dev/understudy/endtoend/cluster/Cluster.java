package dev.understudy.endtoend.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.understudy.cluster.file.ClusterCreator;
import dev.understudy.cluster.file.MemberIdentity;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.support.Endpoint;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.SickDisk;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** Servers on the loopback that have one database in common, called by numbers from 0. */
final class Cluster implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(90);
    static final int PATIENT_TIMER_MS = 5_000;

    private final Path directory;
    private final List<Member> members = new ArrayList<>();
    private final ClusterCreator creator = new ClusterCreator(new FileLocks(), new LocalDisk(), new RandomUuids());
    /** How members reach each other: tcp, ssl, or unix with the beginning of a file name. */
    private String scheme;
    private final List<String> options;
    /** Whether the members run with disks that a test can make sick. */
    private boolean hasSickDisks;

    /** @param address where the other members reach it */
    record Member(Path file, String address, Endpoint.Tcp clients, ServerProcess server) {
        int port() {
            return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        }
    }

    private Cluster(Path directory, String scheme, List<String> options) {
        this.directory = directory;
        this.scheme = scheme;
        this.options = options;
    }

    /** Makes the first server, of a schema or a database file, and starts it. */
    static Cluster begin(Path directory, Path contents) {
        return begin(directory, contents, "tcp", List.of());
    }

    /**
     * The same.
     *
     * @param scheme how members reach each other: tcp, ssl, or unix with the beginning of a file name
     * @param options further options for each server
     */
    static Cluster begin(Path directory, Path contents, String scheme, List<String> options) {
        Cluster cluster = new Cluster(directory, scheme, options);
        cluster.add((file, address) -> tool("create-cluster", file.toString(), contents.toString(), address).output());
        return cluster.grown(1);
    }

    /** Makes a cluster of so many servers with an empty ledger. */
    static Cluster ofLedger(Path directory, int count) {
        return ofLedger(directory, count, MemberIdentity.ELECTION_TIMER_DEFAULT_MS);
    }

    /** The same, but nobody takes a leader for dead that is only slow. */
    static Cluster ofPatientLedger(Path directory, int count, String... options) {
        return ofLedger(directory, count, PATIENT_TIMER_MS, options);
    }

    static Cluster ofLedger(Path directory, int count, int electionTimerMs, String... options) {
        Cluster cluster = new Cluster(directory, "tcp", List.of(options));
        cluster.addFounder(electionTimerMs);
        return cluster.grown(count);
    }

    /** A cluster with an empty ledger, whose members have a {@link #disk} each. */
    static Cluster withSickDisks(Path directory, int count, int electionTimerMs) {
        Cluster cluster = new Cluster(directory, "tcp", List.of());
        cluster.hasSickDisks = true;
        cluster.addFounder(electionTimerMs);
        return cluster.grown(count);
    }

    SickDisk disk(int number) {
        return new SickDisk(directory.resolve("sick-" + number));
    }

    private Cluster grown(int count) {
        try {
            awaitConnected(0);
            while (members.size() < count) {
                join();
            }
            return this;
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** A member has a disk of its own if there is one with its number. */
    private Path file(int number) {
        Path disk = directory.resolve("disk-" + number);
        return (Files.isDirectory(disk) ? disk : directory).resolve("member-" + number + ".db");
    }

    private void addFounder(int electionTimerMs) {
        byte[] schema = LedgerSchema.TEXT.getBytes(StandardCharsets.UTF_8);
        add((file, address) -> creator.create(file, SchemaReader.read(schema), EphemeralColumns.NONE, null, address, electionTimerMs));
    }

    /** @param createFile takes the new member's file and address */
    private int add(BiConsumer<Path, String> createFile) {
        int number = members.size();
        Path file = file(number);
        String address = scheme + (scheme.startsWith("unix:") ? "member-" + number + ".raft" : ":127.0.0.1:" + Ports.free());
        createFile.accept(file, address);
        Endpoint.Tcp clients = new Endpoint.Tcp(Ports.free());
        ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).name("member-" + number).database(file).listen(clients).options(options)
                .environment(hasSickDisks ? disk(number).environment() : Map.of()).start();
        members.add(new Member(file, address, clients, server));
        return number;
    }

    /** Adds a server, and returns its number when it has the database. */
    int join() {
        int number = beginToJoin();
        awaitConnected(number);
        return number;
    }

    /** Members that join from now on listen with another method. */
    void useScheme(String next) {
        scheme = next;
    }

    /** The same, but returns when the server looks for the cluster. */
    int beginToJoin() {
        return add((file, address) -> creator.join(file, "Ledger", address, members.stream().map(Member::address).toList(), null, null));
    }

    static Program tool(String... words) {
        return Program.of(ServerKind.OURS.tool()).with(words);
    }

    Member member(int number) {
        return members.get(number);
    }

    /** Cuts off the second half of a stopped member's log, as a disk that lies about its syncs would. Returns the file. */
    Path loseEnd(int number) throws IOException {
        Path file = members.get(number).file;
        byte[] whole = Files.readAllBytes(file);
        int log = new String(whole, StandardCharsets.ISO_8859_1).indexOf("understudy member");
        return Files.write(file, Arrays.copyOf(whole, (log + whole.length) / 2));
    }

    /** The first line of a member's file, which changes with each snapshot. */
    static String snapshotLine(Path file) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            return lines.readLine();
        }
    }

    ServerProcess server(int number) {
        return members.get(number).server;
    }

    /** Starts stopped members at the same time, because a member without a majority delays its start by seconds. */
    void start(int... numbers) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Arrays.stream(numbers).mapToObj(number -> CompletableFuture.runAsync(server(number)::start, threads)).toList().forEach(CompletableFuture::join);
        }
    }

    /** Prepares a shared cluster for the next test: all members run, are healthy, and have an empty ledger. */
    void reset() {
        if (hasSickDisks) {
            IntStream.range(0, size()).forEach(number -> disk(number).heal());
        }
        start(IntStream.range(0, size()).filter(number -> !server(number).isAlive()).toArray());
        IntStream.range(0, size()).forEach(this::awaitConnected);
        Waiting.until("a leader empties the ledger", () -> {
            try (JsonRpcClient client = server(leader()).connect()) {
                return client.transact("['Ledger',{'op':'delete','table':'Entry','where':[]}]").findValue("error") == null;
            } catch (UncheckedIOException closed) {
                throw closed.getCause();
            }
        });
        IntStream.range(0, size()).forEach(number -> {
            Waiting.until(LIMIT, () -> entries(number).isEmpty(), server(number)::tail);
            awaitOk(number);
        });
    }

    int size() {
        return members.size();
    }

    /** Where clients reach the servers, in their order. */
    List<InetSocketAddress> forClients() {
        return members.stream().map(member -> new InetSocketAddress("127.0.0.1", member.clients.port())).toList();
    }

    /** Asks a server by its control socket. */
    String control(int number, String... words) {
        return Program.of(ServerKind.PEER.appctl(), "-t", server(number).control().toString()).with(words).output();
    }

    String status(int number) {
        return control(number, "cluster/status", "Ledger");
    }

    /** Returns when a server reports that it is ok. */
    void awaitOk(int number) {
        Waiting.until(LIMIT, () -> control(number, "understudy/status", "--check").startsWith("ok"), () -> control(number, "understudy/status"));
    }

    /** The peer's client for the database of one server, whether that leads or not. */
    String client(int number, String... words) {
        return Program.of(ServerKind.PEER.client(), "--no-leader-only", "--timeout=30").with(words).output();
    }

    /** What "_Server" says of the database; nothing when the server closes connections just then, as it does when a database becomes available. */
    JsonNode row(int number) {
        try (JsonRpcClient client = server(number).connect()) {
            return client.transact("['_Server',{'op':'select','table':'Database','where':[['name','==','Ledger']]}]").path(0).path("rows").path(0);
        } catch (UncheckedIOException | AssertionError closed) {
            return MissingNode.getInstance();
        }
    }

    void awaitConnected(int number) {
        Waiting.until(LIMIT, () -> row(number).path("connected").asBoolean() && row(number).path("schema").isTextual(),
                () -> "server " + number + " has no leader: " + row(number) + server(number).tail());
    }

    /** The number of the server that leads, as soon as there is one; those that are not alive are not asked. */
    int leader() {
        int[] leader = {-1};
        Waiting.until(LIMIT, () -> {
            for (int i = 0; i < members.size(); i++) {
                if (server(i).isAlive() && row(i).path("leader").asBoolean()) {
                    leader[0] = i;
                    return true;
                }
            }
            return false;
        }, () -> "nobody leads");
        return leader[0];
    }

    static void awaitWrites(Writers writers) {
        int before = writers.acknowledged();
        Waiting.until(LIMIT, () -> writers.acknowledged() > before + 20, () -> "no writes: " + writers.refusals());
    }

    /** All that writers wrote and this server shows. */
    Set<Ledger.Entry> entries(int number) {
        Set<Ledger.Entry> entries = new HashSet<>();
        try (JsonRpcClient client = server(number).connect()) {
            JsonNode rows = client.transact("['Ledger',{'op':'select','table':'Entry','where':[],'columns':['writer','serial']}]").get(0).get("rows");
            for (JsonNode row : rows) {
                if (!entries.add(new Ledger.Entry(row.get("writer").asLong(), row.get("serial").asLong()))) {
                    throw new AssertionError("twice at server " + number + ": " + row);
                }
            }
        }
        return entries;
    }

    /** Adds an entry by a server, which must acknowledge it. */
    void write(int number, int writer, int serial) {
        try (JsonRpcClient client = server(number).connect()) {
            JsonNode result = client.transact("['Ledger',{'op':'insert','table':'Entry','row':{'writer':" + writer + ",'serial':" + serial + "}}]");
            if (result.toString().contains("error")) {
                throw new AssertionError("server " + number + ": " + result);
            }
        }
    }

    @Override
    public void close() {
        // A clean stop of each member in turn would have the others hold elections.
        members.stream().map(Member::server).forEach(members.size() > 1 ? ServerProcess::kill : ServerProcess::close);
    }
}
