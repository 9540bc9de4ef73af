package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** A cluster with one spare host. Actions change the number of members, and the choice of actions steers it back to the nominal size. */
final class ClusterDeployment extends HostedDeployment {
    private static final Duration COMMIT_LIMIT = Duration.ofSeconds(3);
    private static final long LEAVE_LIMIT_MS = 5_000;
    private static final long LEAVE_POLL_MS = 200;
    private static final String NO_STATUS = "cluster/status fails: ";
    /** Long enough for a joining server to ask for the snapshot before the next write. */
    private static final long QUIET_JOIN_MS = 2_000;
    /** With longer logs, the time to recover from two joins would measure how slowly six new JVMs share two cores. */
    private static final long FILES_LIMIT_BYTES = 20 << 20;
    /** A cluster of this many voters can spare one even after another one is removed. */
    private static final int AMPLE_VOTERS = 4;

    private final int size;
    private final List<HostedNode> spares = new ArrayList<>();
    /** Only these members may disappear from the configuration. A removal can take effect long after its command has failed. */
    private final Set<HostedNode> removalRequested = new HashSet<>();
    private List<String> listeners = List.of();
    private int voters;

    ClusterDeployment(Setup setup, int size) throws IOException {
        super(setup);
        this.size = size;
    }

    static String address(HostedNode node) {
        return "tcp:" + node.groupAddress();
    }

    @Override
    public void start(Action beginning) throws IOException {
        for (int i = 1; i <= size + 1; i++) {
            spares.add(addHost("s" + i));
        }
        HostedNode first = spares.removeFirst();
        first.tool("create-cluster", first.database().toString(), schemaFile(0), address(first));
        members.add(first);
        startAndAwait(first);
        while (members.size() < size) {
            startAndAwait(enlistSpare());
        }
    }

    private static void startAndAwait(HostedNode node) throws IOException {
        node.start();
        Recovery.poll("the start of " + node, () -> ClusterStatus.of(node).condition().equals(ClusterStatus.MEMBER));
    }

    /** Creates the file with which a spare joins, and counts the spare as a member. The caller starts it. */
    private HostedNode enlistSpare() throws IOException {
        HostedNode node = spares.removeFirst();
        shareSecret(node);
        if (!hasOldNodes()) {
            node.install(setup.options().build());
        }
        node.tool(Stream.concat(Stream.of("join-cluster", node.database().toString(), Queries.DATABASE, address(node)),
                members.stream().map(ClusterDeployment::address)).toArray(String[]::new));
        members.add(node);
        return node;
    }

    private void retire(HostedNode node) throws IOException {
        members.remove(node);
        removalRequested.remove(node);
        node.stop();
        node.wipe();
        spares.add(node);
    }

    @Override
    ProcessHandle launch(HostedNode node) throws IOException {
        return node.spawn(node.server().with(hasMaintenance() ? List.of("--cluster-secret=" + node.secretFile()) : List.of()));
    }

    /** Clusters of other sizes keep covering IP addresses and plain TCP. */
    @Override
    boolean hasMaintenance() {
        return size == 3 && setup.options().hasMaintenance();
    }

    @Override
    public boolean isPair() {
        return false;
    }

    @Override
    void switchOver(HostedNode from) throws IOException {
        from.control(COMMAND_LIMIT, "cluster/transfer-leadership", Queries.DATABASE);
    }

    @Override
    public boolean survives(Action action, Fault fault, Target target) {
        return fault != Fault.ERASE || action == Action.NONE;
    }

    @Override
    public List<Action> actions() {
        List<Action> actions = new ArrayList<>(List.of(Action.NONE, Action.TRANSFER_LEADERSHIP, Action.COMPACT, Action.CONVERT, Action.RESTART,
                Action.RECOVER_CLUSTER));
        int weightOfRepair = actions.size();
        if (!spares.isEmpty()) {
            for (int i = 0; i < (voters < size ? weightOfRepair : 1); i++) {
                actions.addAll(List.of(Action.JOIN, Action.COMPACT_TWICE));
            }
        }
        if (voters >= size) {
            actions.addAll(List.of(Action.LEAVE, Action.KICK, Action.KICK_LEADER, Action.ADD_LISTENER));
        }
        if (spares.isEmpty()) {
            actions.addAll(Collections.nCopies(weightOfRepair / 2, Action.KICK));
            actions.addAll(Collections.nCopies(weightOfRepair / 2, Action.LEAVE));
        }
        if (canSpareOne(Action.NONE)) {
            actions.addAll(BASIC_PROCEDURES);
            actions.addAll(hasMaintenance() ? COMMON_MAINTENANCE : List.of());
        }
        actions.add(Action.BEGIN);
        return actions;
    }

    @Override
    public boolean canSpareOne(Action action) {
        return action.removesVoter() ? voters >= AMPLE_VOTERS : voters >= AMPLE_VOTERS - 1 && action.keepsRedundancy();
    }

    @Override
    public Operation prepare(Action action, Node leader, Workload workload, Random random) throws IOException {
        if (spares.isEmpty() && (action == Action.JOIN || action == Action.COMPACT_TWICE)) {
            return _ -> "no spare host is left to join";
        }
        HostedNode any = Planner.pick(members, random);
        HostedNode follower = other((HostedNode) leader, random);
        // Only a removal turns a listener into a spare again.
        HostedNode leaving = members.stream().filter(node -> listeners.contains(address(node)) && random.nextBoolean()).findFirst().orElse(any);
        return switch (action) {
            case JOIN -> join(List.of(enlistSpare()));
            case LEAVE -> removal(leaving, leaving, "cluster/leave", Queries.DATABASE);
            case KICK -> removal(leaving, other(leaving, random), "cluster/kick", Queries.DATABASE, address(leaving));
            case KICK_LEADER -> removal((HostedNode) leader, follower, "cluster/kick", Queries.DATABASE, address((HostedNode) leader));
            case ADD_LISTENER -> Deployment.command(leader, "cluster/add-listener", Queries.DATABASE, address(follower));
            case COMPACT_TWICE -> compactTwice(workload);
            case RECOVER_CLUSTER -> recover(any, workload);
            default -> super.prepare(action, leader, workload, random);
        };
    }

    /** A random other member, or the same one if it is alone. */
    private HostedNode other(HostedNode node, Random random) {
        return members.size() == 1 ? node : Planner.pick(members.stream().filter(member -> member != node).toList(), random);
    }

    private static Operation join(List<HostedNode> nodes) {
        return _ -> {
            for (HostedNode node : nodes) {
                node.start();
            }
            return "started " + nodes + " to join";
        };
    }

    private Operation removal(HostedNode removed, HostedNode asked, String... command) {
        removalRequested.add(removed);
        return Deployment.command(asked, command);
    }

    @Override
    public void prepareStep() throws IOException {
        for (Node member : members) {
            if (Files.size(member.database()) * members.size() > FILES_LIMIT_BYTES) {
                member.control(COMMAND_LIMIT, "ovsdb-server/compact");
            }
        }
    }

    private Operation compactTwice(Workload workload) throws IOException {
        workload.pauseWriters();
        for (HostedNode member : members) {
            member.control(COMMAND_LIMIT, "ovsdb-server/compact");
            member.control(COMMAND_LIMIT, "ovsdb-server/compact");
        }
        Operation join = join(List.of(enlistSpare()));
        return victim -> {
            try {
                String result = join.run(victim);
                Waiting.pause(QUIET_JOIN_MS);
                return result;
            } finally {
                workload.resumeWriters();
            }
        };
    }

    /** The survivor has every acknowledged write before the servers stop, so the recovery may lose nothing. */
    private Operation recover(HostedNode survivor, Workload workload) throws IOException {
        workload.pauseWriters();
        Recovery.poll(survivor + " catches up", () -> Recovery.position(survivor) >= setup.history().highestAcknowledged());
        stop();
        for (HostedNode member : members) {
            if (member != survivor) {
                retire(member);
            }
        }
        removalRequested.clear();
        survivor.tool("recover-cluster", survivor.database().toString());
        Files.delete(Path.of(survivor.database() + ".lost"));
        startAndAwait(survivor);
        workload.resumeWriters();
        List<HostedNode> joining = new ArrayList<>();
        while (members.size() < size) {
            joining.add(enlistSpare());
        }
        return join(joining);
    }

    @Override
    public List<String> reconcile() throws IOException {
        super.reconcile();
        Optional<Node> leader = leader();
        if (leader.isEmpty()) {
            return Stream.concat(Stream.of("there is no leader"), members.stream().map(node -> node + ": " + condition(node))).toList();
        }
        ClusterStatus status = ClusterStatus.of(leader.get());
        List<String> problems = new ArrayList<>();
        for (HostedNode node : members) {
            boolean isListed = status.addresses().contains(address(node));
            if (!isListed && node != leader.get() && removalRequested.contains(node) && isRemovalCommitted(node)) {
                letItLeave(node);
                setup.history().note(node + " has left, and is wiped");
                retire(node);
                continue;
            }
            String condition = condition(node);
            if (!isListed || !condition.equals(ClusterStatus.MEMBER)) {
                problems.add(node + (isListed ? " is listed by the leader: " : " is not listed by the leader: ") + condition);
            }
        }
        if (problems.isEmpty() && status.addresses().size() != members.size()) {
            problems.add("the leader lists " + status.addresses() + ", but the members are " + members);
        }
        listeners = status.listeners();
        voters = status.addresses().size() - listeners.size();
        return problems;
    }

    /** A member that is stopped at once would not get to act on its removal. */
    private void letItLeave(HostedNode node) {
        long endMs = setup.history().nowMs() + LEAVE_LIMIT_MS;
        while (setup.history().nowMs() < endMs && !condition(node).startsWith(NO_STATUS)) {
            Waiting.pause(LEAVE_POLL_MS);
        }
    }

    private static String condition(HostedNode node) {
        try {
            return ClusterStatus.of(node).condition();
        } catch (IOException e) {
            return NO_STATUS + e.getMessage().replaceFirst("^.*: status \\d+: ", "").lines().findFirst().orElse("");
        }
    }

    /** A leader lists a new configuration before it is committed. A later write that is acknowledged commits it too. */
    private boolean isRemovalCommitted(HostedNode node) throws IOException {
        if (!setup.history().awaitNewWrite(COMMIT_LIMIT)) {
            return false;
        }
        Optional<Node> leader = leader();
        return leader.isPresent() && !ClusterStatus.of(leader.get()).addresses().contains(address(node));
    }
}
