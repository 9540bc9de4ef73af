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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The servers of a southbound database in one service model. The first one is measured, and has all clients unless they are {@link #spread}. */
final class FleetServers implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final int CLUSTER_SIZE = 3;

    enum Model { STANDALONE, PAIR, CLUSTER, RELAY }

    private final ServerKind kind;
    private final Path directory;
    private final FleetCertificates certificates;
    private final List<Node> nodes = new ArrayList<>();
    private Witness witness;
    private int nodesWithClients = 1;

    /** A configuration file gives each server a port of its own with RBAC, which the Connection table cannot do on one machine. */
    private final class Node {
        final Path place;
        final int tlsPort = Ports.free();
        final List<String> options = new ArrayList<>();
        volatile MeasuredServer server;

        /** @param database a member of the configuration's "databases" */
        Node(Path place, String database, List<String> more) throws IOException {
            this.place = place;
            String remotes = "'punix:%s':{},'ptcp:%d:127.0.0.1':{}".formatted(place.resolve("sock"), Ports.free());
            if (certificates != null) {
                remotes += ",'pssl:%d:127.0.0.1':{'role':'ovn-controller'}".formatted(tlsPort);
                options.addAll(certificates.serverOptions());
            }
            String configuration = "{'remotes':{%s},'databases':{%s}}".formatted(remotes, database).replace('\'', '"');
            options.add("--config-file=" + Files.writeString(place.resolve("configuration"), configuration));
            options.addAll(more);
            start();
        }

        void start() throws IOException {
            server = MeasuredServer.start(kind, place, options);
        }

        /** False also if the server is down. */
        boolean reports(String column) {
            try (FleetRpc rpc = new FleetRpc(server.socket(), "_Server")) {
                return rpc.select("Database", "[['name','==','" + FleetCloud.SOUTH + "']]", "'" + column + "'").path(0).path(column).asBoolean();
            } catch (IOException e) {
                return false;
            }
        }

        boolean isOk() {
            try {
                return kind.isOurs() ? server.control("understudy/status", "--check").startsWith("ok") : reports("connected");
            } catch (IOException e) {
                return false;
            }
        }
    }

    /** @param certificates null if the hypervisors use the UNIX socket */
    FleetServers(ServerKind kind, Path directory, FleetCertificates certificates) {
        this.kind = new JvmPauses(directory).logging(kind);
        this.directory = directory;
        this.certificates = certificates;
    }

    void start(Model model, Path file) throws IOException {
        switch (model) {
            case STANDALONE -> add(copy(file, "a"));
            case RELAY -> {
                add(copy(file, "source"));
                nodes.addFirst(new Node(Files.createDirectory(directory.resolve("a")),
                        "'%s':{'service-model':'relay','source':{'unix:%s':{}}}".formatted(FleetCloud.SOUTH, measured().socket()), List.of()));
            }
            case PAIR -> startPair(file);
            case CLUSTER -> startCluster(file);
        }
        awaitOk();
        if (model != Model.RELAY) {
            Collections.swap(nodes, 0, nodes.indexOf(leader()));
        }
    }

    private void add(Path place) throws IOException {
        nodes.add(new Node(place, "'" + place.resolve("db") + "':{}", List.of()));
        Waiting.until(START_LIMIT, () -> nodes.getLast().reports("connected"), () -> place + " does not serve");
    }

    private Path copy(Path file, String name) throws IOException {
        return Files.copy(file, Files.createDirectories(directory.resolve(name)).resolve("db")).getParent();
    }

    private void startPair(Path file) throws IOException {
        List<LoopbackHost> hosts = Stream.of("a", "b", "w").map(name -> new LoopbackHost(directory, name)).toList();
        Path secret = Files.writeString(Files.createFile(directory.resolve("secret"), PosixFilePermissions.asFileAttribute(
                PosixFilePermissions.fromString("rw-------"))), UUID.randomUUID() + "\n");
        String group = hosts.stream().map(host -> host.name() + "=127.0.0.1:" + host.groupPort()).collect(Collectors.joining(","));
        Function<LoopbackHost, Stream<String>> ofGroup = host -> Stream.of("--server-name=" + host.name(), "--group=" + group, "--group-secret=" + secret);
        witness = new Witness(hosts.getLast());
        witness.start(Stream.concat(ofGroup.apply(hosts.getLast()), certificates == null ? Stream.empty() : certificates.serverOptions().stream()).toList());
        for (LoopbackHost host : hosts.subList(0, 2)) {
            Path place = copy(file, host.name());
            nodes.add(new Node(place, "'" + place.resolve("db") + "':{'service-model':'active-backup','backup':true,'source':{'group':null}}",
                    Stream.concat(ofGroup.apply(host), Stream.of("--failover=vote", "--pair-model=clustered", "--forward-writes")).toList()));
        }
    }

    private void startCluster(Path file) throws IOException {
        String tool = kind.isOurs() ? kind.program().resolveSibling("ovsdb-tool").toString() : kind.program().resolveSibling("../bin/ovsdb-tool").toString();
        String first = "tcp:127.0.0.1:" + Ports.free();
        Path founder = Files.createDirectory(directory.resolve("a"));
        Program.of(tool, "--election-timer=16000", "create-cluster", founder.resolve("db").toString(), file.toString(), first).limit(START_LIMIT).output();
        add(founder);
        for (int i = 1; i < CLUSTER_SIZE; i++) {
            Path joiner = Files.createDirectory(directory.resolve("member" + i));
            Program.of(tool, "join-cluster", joiner.resolve("db").toString(), FleetCloud.SOUTH, "tcp:127.0.0.1:" + Ports.free(), first).output();
            add(joiner);
        }
    }

    boolean areOk() {
        return nodes.stream().allMatch(Node::isOk);
    }

    void awaitOk() {
        Waiting.until(START_LIMIT, this::areOk, () -> "the servers in " + directory + " are not ok");
    }

    private Node leader() {
        List<Node> leaders = new ArrayList<>();
        Waiting.until(START_LIMIT, () -> leaders.addAll(nodes.stream().filter(node -> node.reports("leader")).toList()), () -> "no server leads");
        return leaders.getFirst();
    }

    MeasuredServer measured() {
        return nodes.getFirst().server;
    }

    List<ProcessFigures> figures() {
        return nodes.stream().map(node -> node.server.figures()).filter(one -> ProcessHandle.of(one.pid()).isPresent()).toList();
    }

    FleetRpc rpc() throws IOException {
        return new FleetRpc((nodesWithClients == 1 ? measured() : leader().server).socket(), FleetCloud.SOUTH);
    }

    /** Gives each client the addresses of all servers. */
    void spread() {
        nodesWithClients = nodes.size();
    }

    int addresses() {
        return nodesWithClients;
    }

    /** @param attempt counts the client's connections. It tries its addresses in turn, in an order of its own */
    FleetLink link(int hypervisor, int attempt, Selector selector, Object owner, FleetLink.Buffers buffers) throws IOException {
        List<Node> order = new ArrayList<>(nodes.subList(0, nodesWithClients));
        Collections.shuffle(order, new SplittableRandom(hypervisor));
        Node node = order.get(attempt % order.size());
        return certificates == null || hypervisor < 0 ? new FleetLink(UnixDomainSocketAddress.of(node.server.socket()), null, selector, owner, buffers)
                : new FleetLink(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.tlsPort), certificates.engine(hypervisor), selector, owner,
                        buffers);
    }

    void restart() throws IOException {
        restart(nodes.getFirst());
    }

    private void restart(Node node) throws IOException {
        node.server.close();
        node.start();
        awaitOk();
    }

    void switchOver() throws IOException {
        Node leader = leader();
        String command = witness != null ? "understudy/switchover" : kind.isOurs() ? "cluster/transfer-leadership " + FleetCloud.SOUTH
                : "cluster/failure-test transfer-leadership";
        leader.server.control(command.split(" "));
        Waiting.until(START_LIMIT, () -> !leader().equals(leader), () -> "the leader has not changed");
    }

    /** Follows the manual's upgrade. Open vSwitch's servers are only restarted. */
    void restartInTurn() throws IOException {
        for (Node node : nodes) {
            if (kind.isOurs()) {
                awaitOk();
                node.server.control("understudy/drain");
            }
            restart(node);
        }
        if (kind.isOurs()) {
            measured().control("understudy/rebalance");
        }
    }

    /** Returns an action that kills the present leader. */
    Runnable leaderKill() {
        return leader().server::force;
    }

    JvmPauses pauses() {
        return new JvmPauses(directory);
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.server.close());
        if (witness != null) {
            witness.close();
        }
    }
}
