package dev.understudy.bench;

import dev.understudy.support.Program;
import dev.understudy.support.pair.LoopbackHost;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Witness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The servers of a southbound database in one service model. One of them has the fleet's clients, and is measured. */
final class FleetServers implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final int CLUSTER_SIZE = 3;

    enum Model { STANDALONE, PAIR, CLUSTER, RELAY }

    private final ServerKind kind;
    private final Path directory;
    private final FleetCertificates certificates;
    private final int tlsPort = Ports.free();
    private final List<MeasuredServer> others = new ArrayList<>();
    private Witness witness;
    private MeasuredServer measured;
    private Path place;
    private List<String> options;

    /** @param certificates null if the hypervisors use the UNIX socket */
    FleetServers(ServerKind kind, Path directory, FleetCertificates certificates) {
        this.kind = kind;
        this.directory = directory;
        this.certificates = certificates;
    }

    void start(Model model, Path file) throws IOException {
        switch (model) {
            case STANDALONE -> startMeasured(copy(file, "a"), List.of("db"));
            case RELAY -> {
                others.add(MeasuredServer.start(kind, copy(file, "source")));
                startMeasured(Files.createDirectory(directory.resolve("a")), List.of("relay:" + FleetCloud.SOUTH + ":unix:" + others.getFirst().socket()));
            }
            case PAIR -> startPair(file);
            case CLUSTER -> startCluster(file);
        }
        awaitWritable(measured);
        if (certificates != null) {
            // As ovn-sbctl set-connection does. The servers of one machine share the port: the first that can listens on it.
            try (FleetRpc rpc = rpc()) {
                rpc.transact("""
                        {'op':'insert','table':'Connection','uuid-name':'c','row':{'target':'pssl:%d:127.0.0.1','role':'ovn-controller'}},
                        {'op':'update','table':'SB_Global','where':[],'row':{'connections':['named-uuid','c']}}""".formatted(tlsPort));
            }
            Waiting.until(START_LIMIT, () -> {
                SocketChannel.open(tlsAddress()).close();
                return true;
            }, () -> "nobody listens for TLS");
        }
    }

    private Path copy(Path file, String name) throws IOException {
        return Files.copy(file, Files.createDirectories(directory.resolve(name)).resolve("db")).getParent();
    }

    private void startMeasured(Path where, List<String> arguments) throws IOException {
        place = where;
        options = new ArrayList<>(arguments);
        if (certificates != null) {
            options.addAll(certificates.serverOptions());
        }
        measured = MeasuredServer.start(kind, place, options);
        takeRemotes();
    }

    private void takeRemotes() throws IOException {
        Waiting.until(START_LIMIT, () -> {
            if (certificates != null) {
                measured.control("ovsdb-server/add-remote", "db:" + FleetCloud.SOUTH + ",SB_Global,connections");
            }
            return true;
        }, () -> "the server does not take its remotes from the database");
    }

    private void startPair(Path file) throws IOException {
        List<LoopbackHost> hosts = Stream.of("a", "b", "w").map(name -> new LoopbackHost(directory, name)).toList();
        Path secret = Files.writeString(Files.createFile(directory.resolve("secret"), PosixFilePermissions.asFileAttribute(
                PosixFilePermissions.fromString("rw-------"))), UUID.randomUUID() + "\n");
        String group = hosts.stream().map(host -> host.name() + "=127.0.0.1:" + host.groupPort()).collect(Collectors.joining(","));
        Function<LoopbackHost, List<String>> ofGroup = host -> List.of("--server-name=" + host.name(), "--group=" + group, "--group-secret=" + secret);
        Function<LoopbackHost, List<String>> ofServer = host -> Stream.of(List.of("db", "--failover=vote", "--sync-from=group",
                "--remote=ptcp:" + host.port() + ":127.0.0.1"), ofGroup.apply(host), certificates == null ? List.<String>of() : certificates.serverOptions())
                .flatMap(List::stream).toList();
        witness = new Witness(hosts.getLast());
        witness.start(Stream.concat(ofGroup.apply(hosts.getLast()).stream(), certificates == null ? Stream.empty() : certificates.serverOptions().stream())
                .toList());
        for (LoopbackHost host : hosts.subList(0, 2)) {
            others.add(MeasuredServer.start(kind, copy(file, host.name()), ofServer.apply(host)));
        }
        Waiting.until(START_LIMIT, () -> isWritable(others.getFirst()) || isWritable(others.getLast()), () -> "no server is active");
        int active = isWritable(others.getFirst()) ? 0 : 1;
        measured = others.remove(active);
        place = hosts.get(active).disk();
        options = ofServer.apply(hosts.get(active));
        takeRemotes();
        Waiting.until(START_LIMIT, () -> measured.control("understudy/status", "--check").startsWith("ok"), () -> "the backup is not in sync");
    }

    private void startCluster(Path file) throws IOException {
        String tool = kind.isOurs() ? kind.program().resolveSibling("ovsdb-tool").toString() : kind.program().resolveSibling("../bin/ovsdb-tool").toString();
        String first = "tcp:127.0.0.1:" + Ports.free();
        Path founder = Files.createDirectory(directory.resolve("a"));
        Program.of(tool, "--election-timer=16000", "create-cluster", founder.resolve("db").toString(), file.toString(), first).limit(START_LIMIT).output();
        startMeasured(founder, List.of("db"));
        for (int i = 1; i < CLUSTER_SIZE; i++) {
            Path joiner = Files.createDirectory(directory.resolve("member" + i));
            Program.of(tool, "join-cluster", joiner.resolve("db").toString(), FleetCloud.SOUTH, "tcp:127.0.0.1:" + Ports.free(), first).output();
            others.add(MeasuredServer.start(kind, joiner));
            awaitWritable(others.getLast());
        }
    }

    private static void awaitWritable(MeasuredServer server) {
        Waiting.until(START_LIMIT, () -> isWritable(server), () -> server.socket() + " takes no writes");
    }

    private static boolean isWritable(MeasuredServer server) throws IOException {
        try (FleetRpc rpc = new FleetRpc(server.socket(), FleetCloud.SOUTH)) {
            return rpc.call("transact", "['OVN_Southbound',{'op':'insert','table':'Address_Set','row':{}},{'op':'abort'}]").toString().contains("aborted");
        }
    }

    MeasuredServer measured() {
        return measured;
    }

    FleetRpc rpc() throws IOException {
        return new FleetRpc(measured.socket(), FleetCloud.SOUTH);
    }

    private InetSocketAddress tlsAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), tlsPort);
    }

    FleetLink link(int hypervisor, Selector selector, Object owner, FleetLink.Buffers buffers) throws IOException {
        return certificates == null || hypervisor < 0 ? new FleetLink(UnixDomainSocketAddress.of(measured.socket()), null, selector, owner, buffers)
                : new FleetLink(tlsAddress(), certificates.engine(hypervisor), selector, owner, buffers);
    }

    void restart() throws IOException {
        measured.close();
        startMeasured(place, options.stream().filter(option -> certificates == null || !certificates.serverOptions().contains(option)).toList());
        Waiting.until(START_LIMIT, () -> {
            try (FleetRpc rpc = rpc()) {
                return !rpc.select("SB_Global", "[]", "'nb_cfg'").isEmpty();
            }
        }, () -> "the server does not come back");
    }

    /** Kills the active server of a pair. The clients turn to the backup at once, which takes over by itself. */
    void killActive() throws IOException {
        measured.force();
        measured.close();
        measured = others.removeFirst();
        takeRemotes();
    }

    @Override
    public void close() {
        Stream.concat(Stream.ofNullable(measured), others.stream()).forEach(MeasuredServer::close);
        if (witness != null) {
            witness.close();
        }
    }
}
