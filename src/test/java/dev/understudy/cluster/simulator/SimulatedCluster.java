package dev.understudy.cluster.simulator;

import dev.understudy.cluster.file.ClusterCreator;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.server.assembly.Server;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/** Whole servers with one or two clustered databases in this JVM, what an operator does to them, and what must hold of them. Used by one thread. */
final class SimulatedCluster implements AutoCloseable {

    static final int POLL_MS = 40;

    /** Longer than two joins that Ratis gives up after 20 s each. */
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(50);
    private static final int BACKOFF_LIMIT_POLLS = 8;
    private static final Path MEMORY = Path.of(System.getProperty("simulator.directory", "/dev/shm"));

    final Trace trace = new Trace();
    final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("simulator").factory());
    final SimulatedNetwork network = new SimulatedNetwork(trace, threads);
    final List<String> databases;
    final List<Node> nodes;
    final Path directory = Files.createTempDirectory(MEMORY, "simulator");
    /** The ids of the members that were asked to leave. */
    final Set<String> dismissed = new HashSet<>();
    /** The ids of the members that have a reason to repair themselves. */
    final Set<String> harmed = new HashSet<>();

    private final int electionTimerMs;
    private final ClusterCreator creator = new ClusterCreator(new FileLocks(), new LocalDisk(), new RandomUuids());
    private final Map<String, Clients> clients = new HashMap<>();
    /** The id that each node had last in each database. */
    private final Map<String, String> ids = new HashMap<>();

    /** Returns what is still missing, or null. */
    interface Goal {
        String missing() throws IOException;
    }

    /** Creates the first node's files, and starts nothing. */
    SimulatedCluster(List<String> databases, int electionTimerMs) throws IOException {
        this.databases = databases;
        this.electionTimerMs = electionTimerMs;
        this.nodes = Stream.of("a", "b", "c", "d", "e").map(name -> new Node(name, directory, network, trace, threads)).toList();
        for (String database : databases) {
            clients.put(database, new Clients(database, trace));
            found(nodes.getFirst(), database);
        }
    }

    /** Gives a node the first file of a cluster. No other node joins it unless it is one of {@link #databases}. */
    void found(Node node, String database) throws IOException {
        String address = node.address(database);
        create(node, database, file -> creator.create(file, SchemaReader.read(Clients.schema(database, 0).getBytes(StandardCharsets.UTF_8)),
                EphemeralColumns.NONE, null, address, electionTimerMs));
    }

    private void create(Node node, String database, Consumer<Path> tool) throws IOException {
        Path file = directory.resolve("created.db");
        tool.accept(file);
        put(node, database, new SimulatedDisk.Image(Files.readAllBytes(file), null));
        Files.delete(file);
    }

    /** Kills a node, and replaces its files. */
    void put(Node node, String database, SimulatedDisk.Image image) throws IOException {
        node.put(database, image);
        ids.remove(database + node);
    }

    Clients clients(String database) {
        return clients.get(database);
    }

    /** Starts the first nodes, and returns when they are members. */
    void grow(int count) throws IOException {
        for (Node node : nodes.subList(0, count)) {
            join(node);
        }
        settle();
    }

    /** Starts a node, with a new file for each database that it has left or never had. */
    void join(Node node) throws IOException {
        for (String database : databases) {
            StoredMember stored = node.stored(database);
            if (stored == null ? node.image(database).hint() == null : stored.hasLeft()) {
                String address = node.address(database);
                List<String> remotes = nodes.stream().filter(other -> other != node).map(other -> "unix:" + database + "-" + other)
                        .flatMap(first -> Stream.of(first, first + "2")).toList();
                create(node, database, file -> creator.join(file, database, address, remotes, null, null));
            }
        }
        node.start();
    }

    /** Runs a control command in the background. It may be refused. */
    CompletableFuture<Void> command(Node node, Consumer<Server> command) {
        return CompletableFuture.runAsync(() -> {
            try {
                command.accept(node.server());
            } catch (AdministrationException | OvsdbException e) {
                trace.add("-- " + node + " refuses: " + e.getMessage());
            }
        }, threads);
    }

    /** The node that leads in the latest term; or null. */
    Node leader(String database) {
        TreeMap<Long, Node> leaders = new TreeMap<>();
        for (Node node : nodes) {
            Optional.ofNullable(node.state(database)).map(ClusterState::member).filter(member -> member.role().equals("leader"))
                    .ifPresent(member -> leaders.put(member.term(), node));
        }
        return leaders.isEmpty() ? null : leaders.lastEntry().getValue();
    }

    /** The running nodes that are members, and were not asked to leave. */
    List<Node> members(String database) {
        return nodes.stream().filter(node -> Optional.ofNullable(node.state(database))
                .filter(state -> state.condition() == MemberCondition.MEMBER && !dismissed.contains(state.serverId().toString())).isPresent()).toList();
    }

    void await(Goal goal) throws IOException {
        long leftMs = RECOVERY_LIMIT.toMillis();
        for (int polls = 1; true; polls++) {
            trace.check();
            String missing = missing(goal);
            if (missing == null) {
                return;
            }
            trace.require(leftMs > 0, () -> missing);
            check();
            int pauseMs = POLL_MS * Math.min(polls, BACKOFF_LIMIT_POLLS);
            Waiting.pause(pauseMs);
            leftMs -= polls > BACKOFF_LIMIT_POLLS && isOverloaded() ? POLL_MS : pauseMs;
        }
    }

    /** A JVM starts one thread at a time, and each election needs several. While that is slow no cluster can keep a leader, so the deadlines run slower. */
    private static boolean isOverloaded() {
        long startNs = System.nanoTime();
        Thread.ofPlatform().start(() -> { });
        return System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(POLL_MS);
    }

    private static String missing(Goal goal) {
        try {
            return goal.missing();
        } catch (IOException e) {
            return "RECOVERY: " + e;
        }
    }

    /** Waits, without writing, until every running node has caught up with a leader, or was removed. */
    void settle() throws IOException {
        for (String database : databases) {
            await(() -> unsettled(database));
        }
    }

    String unsettled(String database) throws IOException {
        Node leader = leader(database);
        ClusterState led = leader == null ? null : leader.state(database);
        if (led == null || led.member().committed() != led.member().last()) {
            return "ELECTION: no leader of " + database + " commits";
        }
        List<Node> members = new ArrayList<>();
        for (Node node : nodes.stream().filter(Node::isUp).toList()) {
            ClusterState state = node.state(database);
            String id = state == null ? ids.get(database + node) : state.serverId().toString();
            if (dismissed.contains(id) && !servers(led).containsKey(id)) {
                continue;
            } else if (state == null || !servers(led).containsKey(id) || state.member().applied() != led.member().committed()
                    || !servers(state).equals(servers(led)) || state.condition() != MemberCondition.MEMBER && state.condition() != MemberCondition.LEAVING) {
                return "RECOVERY: " + node + " does not catch up with " + leader + " in " + database;
            }
            members.add(node);
        }
        for (Node node : members) {
            String fault = clients(database).fault(node);
            if (fault != null) {
                return fault;
            }
        }
        return null;
    }

    private static Map<String, String> servers(ClusterState state) {
        return state.member().members().stream().collect(Collectors.toMap(MemberStatus.Peer::id, MemberStatus.Peer::address));
    }

    /** Whether some nodes are a majority by the list of the one with the longest log. */
    boolean isMajority(String database, Collection<Node> some) throws IOException {
        List<StoredMember> members = new ArrayList<>();
        for (Node node : some) {
            Optional.ofNullable(node.stored(database)).filter(stored -> !stored.hasLeft() && stored.index() > 0).ifPresent(members::add);
        }
        return members.stream().max(StoredMember.BY_LOG).filter(best -> best.isMajority(members)).isPresent();
    }

    /** No member has left or given up its file without a reason, or has found an invariant violated. */
    void check() throws IOException {
        for (String database : databases) {
            for (Node node : nodes) {
                String status = node.storageStatus(database);
                trace.require(!status.contains("invariant"), () -> "RAFT: " + node + ": " + status);
                ClusterState state = node.state(database);
                StoredMember stored = state == null && node.isUp() ? node.stored(database) : null;
                trace.require(stored == null || !stored.hasLeft() || dismissed.contains(stored.id()), () -> "EVIDENCE: " + node + " has left " + database);
                String id = state != null ? state.serverId().toString() : stored != null ? stored.id() : null;
                String before = id == null ? null : ids.put(database + node, id);
                trace.require(before == null || before.equals(id) || harmed.contains(before) || harmed.contains(id),
                        () -> "EVIDENCE: " + node + " has given up its file of " + database);
            }
        }
        trace.check();
    }

    /** Saves the trace with the state of each node, and their files. */
    void save(Path to) throws IOException {
        Files.createDirectories(to);
        for (String database : databases) {
            for (Node node : nodes) {
                byte[] file = node.image(database).file();
                if (file != null) {
                    trace.add("== " + StoredMember.of(file) + "; " + node.storageStatus(database) + "; " + node.state(database));
                    Files.write(to.resolve(database + "-" + node + ".db"), file);
                }
            }
        }
        trace.save(to.resolve("trace"));
    }

    @Override
    public void close() throws IOException {
        for (Node node : nodes) {
            node.kill(1);
        }
        // A server that is closing may still create a file.
        Waiting.until("the directory is removed", () -> {
            FileUtils.deleteFully(directory);
            return true;
        });
    }
}
