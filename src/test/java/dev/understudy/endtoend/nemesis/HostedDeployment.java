package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Disk;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Wiring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** A deployment on network namespaces and disks, where the nemesis is the service manager. Subclasses define how a server is started and operated. */
abstract class HostedDeployment implements Deployment {
    /** With more, the servers run without the optimizing compiler, which takes half the CPU time of a new JVM. */
    private static final int HOSTS_PER_CORE = 2;
    /** The procedures for deployments that choose the active server without an operator. */
    static final List<Action> BASIC_PROCEDURES = List.of(Action.STOP_BACKUP, Action.KILL_BACKUP, Action.CUT_BACKUP, Action.START_AGAIN, Action.STOP_ACTIVE,
            Action.KILL_ACTIVE, Action.CUT_ACTIVE, Action.START_FORMER, Action.RESTART_BACKUP, Action.RESTART_ACTIVE, Action.RESTART_ALL,
            Action.EXCHANGE_BACKUP, Action.EXCHANGE_ACTIVE, Action.ROTATE);

    final Setup setup;
    /** All hosts, including a witness and spares. */
    final List<HostedNode> hosts = new CopyOnWriteArrayList<>();
    /** The hosts that serve the database. */
    final List<HostedNode> members = new CopyOnWriteArrayList<>();
    /** The server that the operator takes for the active one, even while it is down. */
    volatile HostedNode active;
    private final Wiring wiring;
    private final Thread killAtExit = new Thread(() -> hosts.forEach(HostedNode::kill));

    HostedDeployment(Setup setup) throws IOException {
        this.setup = setup;
        wiring = new Wiring(setup.directory());
        Runtime.getRuntime().addShutdownHook(killAtExit);
    }

    /** Starts a node's process, which need not answer yet. */
    abstract ProcessHandle launch(HostedNode node) throws IOException;

    /** The value of the option -t that reaches a node's control socket. */
    String target(HostedNode node) {
        return node.file("ctl").toString();
    }

    void requestStop(HostedNode node, ProcessHandle process) throws IOException {
        process.destroy();
    }

    void switchOver(HostedNode from) throws IOException {
        from.control(COMMAND_LIMIT, "understudy/switchover", Queries.DATABASE);
    }

    /** The situation to which the servers, or the scripts around them, move from the one in which the operator has left them. */
    Situation outcome(Situation left) {
        return left == Situation.HEADLESS ? Situation.ALONE : left;
    }

    HostedNode addHost(String name) throws IOException {
        hosts.add(new HostedNode(wiring.host(name), this));
        HostsFile.publish(hosts);
        shareSecret(hosts.getLast());
        return hosts.getLast();
    }

    /** Whether the nodes are set up for {@link Maintenance}. */
    boolean hasMaintenance() {
        return false;
    }

    @Override
    public void forcePromotion(Node server) throws IOException {
        ((HostedNode) server).understudy("promote", "--force");
    }

    String compilerOptions() {
        if (setup.options().savesCpu()) {
            return "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4";
        }
        return hosts.size() > HOSTS_PER_CORE * Runtime.getRuntime().availableProcessors() ? "-XX:TieredStopAtLevel=1" : "";
    }

    HostedNode partner(HostedNode node) {
        return node == members.getFirst() ? members.getLast() : members.getFirst();
    }

    /** Writes a version of the schema to a file, and returns the file's name. */
    String schemaFile(int version) throws IOException {
        return Files.writeString(setup.directory().resolve(version + ".ovsschema"), Queries.schema(version)).toString();
    }

    /** Creates a file that all hosts share, unless it exists. */
    synchronized Path sharedFile(String name, String text, String permissions) throws IOException {
        Path file = setup.directory().resolve(name);
        return Files.exists(file) ? file : Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString(permissions));
    }

    /** Gives a new node the secret that the members have now. */
    void shareSecret(HostedNode node) throws IOException {
        Path source = members.isEmpty() ? sharedFile("secret", "the secret of a group that is under test\n", "rw-------") : members.getFirst().secretFile();
        Files.copy(source, node.secretFile(), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
    }

    @Override
    public List<Node> servers() {
        return List.copyOf(members);
    }

    List<HostedNode> oldNodes() {
        return hosts.stream().filter(node -> node.awaitsUpgrade() && nodes().contains(node)).toList();
    }

    @Override
    public boolean hasOldNodes() {
        return !oldNodes().isEmpty();
    }

    @Override
    public Operation prepare(Action action, Node leader, Workload workload, Random random) throws IOException {
        HostedNode any = Planner.pick(members, random);
        return switch (action) {
            case NONE -> _ -> "";
            case SWITCHOVER, TRANSFER_LEADERSHIP -> _ -> {
                // If a fault has taken the leader down, another server may have taken over.
                HostedNode from = ((HostedNode) leader).shouldRun() ? (HostedNode) leader : partner((HostedNode) leader);
                switchOver(from);
                return from + " handed over";
            };
            case TRY_PROMOTE -> Deployment.command(any, "understudy/promote", Queries.DATABASE);
            case COMPACT -> Deployment.command(any, "ovsdb-server/compact");
            case CONVERT -> Deployment.conversion(isPair() ? leader : any, random);
            case RESTART -> node -> {
                ((HostedNode) node).stop();
                ((HostedNode) node).start();
                return "restarted " + node;
            };
            case UPGRADE -> upgrade((HostedNode) leader, random);
            default -> throw new IllegalArgumentException("this deployment has no action " + Words.of(action));
        };
    }

    /** The active server of a pair comes last, as in the manual. */
    private Operation upgrade(HostedNode leader, Random random) {
        List<HostedNode> candidates = oldNodes().stream().filter(node -> node != leader || !isPair()).toList();
        HostedNode node = candidates.isEmpty() ? leader : Planner.pick(candidates, random);
        List<HostedNode> step = nextUpgrades(leader, node);
        return _ -> {
            for (HostedNode next : step) {
                next.stop();
                next.install(setup.options().build());
                next.start();
            }
            return "upgraded " + step;
        };
    }

    /** The nodes that are upgraded, in this order, before the deployment must be healthy again. */
    List<HostedNode> nextUpgrades(HostedNode leader, HostedNode wanted) {
        return List.of(wanted);
    }

    @Override
    public List<String> reconcile() throws IOException {
        for (HostedNode node : hosts) {
            node.supervise();
        }
        return List.of();
    }

    @Override
    public void stop() {
        hosts.forEach(HostedNode::stop);
    }

    @Override
    public void saveEvidence() throws IOException {
        hosts.forEach(HostedNode::dumpThreads);
        hosts.forEach(HostedNode::kill);
        for (HostedNode node : hosts) {
            node.restorePower();
            Disk.free(node.host().disk());
            Shell.run("cp", "--archive", "--sparse=always", node.host().disk().toString(), node.file("files").toString());
        }
    }

    @Override
    public void close() {
        hosts.forEach(HostedNode::kill);
        wiring.close();
        Runtime.getRuntime().removeShutdownHook(killAtExit);
    }
}
