package dev.understudy.endtoend.nemesis;

import dev.understudy.endtoend.pacemaker.NetworkNamespace;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Servers that share the workload's database, and the operator actions on them. */
interface Deployment extends AutoCloseable {
    Duration COMMAND_LIMIT = Duration.ofSeconds(10);
    /** The maintenance that suits every deployment with automatic failover. */
    List<Action> COMMON_MAINTENANCE = List.of(Action.PROVE_READY, Action.RESTORE_ONLINE, Action.ROTATE_SECRET, Action.BREAK_DNS, Action.RESTART_WITHOUT_DNS,
            Action.BLOCK_CONNECTS);

    /** The kinds of deployment. */
    enum Kind { WITNESS, CLUSTER3, PACEMAKER, CLUSTER2, CLUSTER5, COMMAND_LINE, INSTALLED, CONFIG_FILE, OVN_CTL, AGENT }

    /**
     * What a deployment is made from.
     *
     * @param directory for logs and disks
     */
    record Setup(Path directory, Options options, History history, Consumer<Violation> violations) {}

    /** The part of an action that overlaps the fault. An IOException means that a server has refused or not answered. */
    interface Operation {
        /** Returns what was done, for the log. */
        String run(Node victim) throws IOException;
    }

    static Deployment of(Kind kind, Setup setup) throws IOException {
        return switch (kind) {
            case WITNESS -> new WitnessDeployment(setup);
            case PACEMAKER -> new PacemakerDeployment(setup);
            case CLUSTER2 -> new ClusterDeployment(setup, 2);
            case CLUSTER3 -> new ClusterDeployment(setup, 3);
            case CLUSTER5 -> new ClusterDeployment(setup, 5);
            case COMMAND_LINE -> new PairDeployment(setup);
            case INSTALLED -> new InstalledDeployment(setup);
            case CONFIG_FILE -> new ConfigFileDeployment(setup);
            case OVN_CTL -> new OvnCtlDeployment(setup);
            case AGENT -> new AgentDeployment(setup);
        };
    }

    /** @param beginning one of the actions that suit {@link Situation#NEW} */
    void start(Action beginning) throws IOException;

    /** Runs code where it reaches the servers. Threads that the code starts stay there. */
    default <T> T asClient(NetworkNamespace.Step<T> code) throws IOException {
        return code.run();
    }

    /** The nodes that should serve the database now. Never empty. Thread-safe. */
    List<Node> servers();

    /** The servers and the witness. Thread-safe. */
    default List<Node> nodes() {
        return servers();
    }

    default boolean isPair() {
        return true;
    }

    /** Whether only one server takes writes. */
    default boolean clientsNeedLeader() {
        return isPair();
    }

    boolean hasOldNodes();

    /** The actions that suit the current membership. One that is listed several times is chosen more often. */
    List<Action> actions();

    /** Whether the other nodes can take writes without any single one, even while this action runs. */
    boolean canSpareOne(Action action);

    /** Whether the deployment should recover from this combination without further help. */
    default boolean survives(Action action, Fault fault, Target target) {
        return fault != Fault.ERASE;
    }

    /** Called before each step that starts with all servers healthy. */
    default void prepareStep() throws IOException {
    }

    /** Does the part of an action that needs healthy servers, and returns the rest. */
    Operation prepare(Action action, Node leader, Workload workload, Random random) throws IOException;

    /** Makes a server of a pair active, even if it lacks acknowledged writes. */
    void forcePromotion(Node server) throws IOException;

    /** Called after the fault has healed. The recovery deadline counts from the return. */
    default void awaitMachines() throws IOException {
    }

    /** Does what a service manager does, and retires removed members. Returns what is still wrong with the membership. */
    List<String> reconcile() throws IOException;

    /** Ends all servers in order. */
    void stop();

    /** Saves logs, thread dumps and databases in the directory of the setup. */
    void saveEvidence() throws IOException;

    @Override
    void close();

    /** The server that reports itself as the connected leader. If a deposed one does so too, the higher index wins. */
    default Optional<Node> leader() {
        Node leader = null;
        long highestIndex = -1;
        for (Node server : servers()) {
            try (Client client = server.connect()) {
                Queries.ServerRow row = Queries.serverRow(client, Node.CONNECT_LIMIT);
                if (row.isConnected() && row.isLeader() && row.index() > highestIndex) {
                    leader = server;
                    highestIndex = row.index();
                }
            } catch (IOException e) {
                // A server that does not answer is no leader for clients.
            }
        }
        return Optional.ofNullable(leader);
    }

    default Node awaitLeader(Duration limit) {
        AtomicReference<Node> leader = new AtomicReference<>();
        Waiting.until(limit, () -> leader.updateAndGet(_ -> leader().orElse(null)) != null, () -> "a leader");
        return leader.get();
    }

    default List<Node> victims(Target target, Node leader, Random random) {
        List<Node> candidates = switch (target) {
            case LEADER -> List.of(leader);
            // A server that is about to join has no files to damage. Another may still be degraded by the previous fault.
            case FOLLOWER -> servers().stream().filter(node -> node != leader && Set.of(Node.OK, Node.DEGRADED).contains(node.health())).toList();
            case WITNESS -> nodes().stream().filter(node -> !servers().contains(node)).toList();
            case ANY, ALL -> nodes();
        };
        if (candidates.isEmpty() && target == Target.WITNESS) {
            throw new IllegalArgumentException("this deployment has no witness");
        }
        return target == Target.ALL ? candidates : List.of(candidates.isEmpty() ? leader : Planner.pick(candidates, random));
    }

    static Operation command(Node node, String... words) {
        return _ -> String.join(" ", words) + " on " + node + ": " + node.control(COMMAND_LIMIT, words).strip();
    }

    static Operation conversion(Node server, Random random) throws IOException {
        String schema = Queries.schema(random.nextInt(1, Short.MAX_VALUE));
        return _ -> {
            try (Client client = server.connect()) {
                client.call("set_db_change_aware", "[true]", COMMAND_LIMIT);
                client.call("convert", "['" + Queries.DATABASE + "'," + schema + "]", COMMAND_LIMIT);
                return "converted on " + server;
            }
        };
    }
}
