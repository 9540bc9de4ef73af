package dev.understudy.endtoend.nemesis;

import dev.understudy.endtoend.pacemaker.Lab;
import dev.understudy.endtoend.pacemaker.NetworkNamespace;
import dev.understudy.endtoend.pacemaker.View;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A pair that Pacemaker runs, with fencing and a quorum device. */
final class PacemakerDeployment implements Deployment {
    private static final Duration ONLINE_LIMIT = Duration.ofMinutes(2);
    /** A fenced node can stay online in Pacemaker's view for this long, so the view has to be stable for as long. */
    private static final long STABLE_MS = 2_000;

    private final Setup setup;
    private final List<PacemakerNode> nodes = new CopyOnWriteArrayList<>();
    private final Set<Node> oldNodes = new HashSet<>();
    private Lab lab;
    private volatile boolean hasMoveConstraint;
    private volatile boolean hasStandby;

    PacemakerDeployment(Setup setup) {
        this.setup = setup;
    }

    @Override
    public void start(Action beginning) throws IOException {
        lab = new Lab("nemesis-" + ProcessHandle.current().pid(), 2, List.of("--quorum-device", "--checkout=" + setup.options().from()));
        nodes.addAll(List.of(new PacemakerNode(lab, 1), new PacemakerNode(lab, 2)));
        if (!setup.options().from().equals(setup.options().build())) {
            oldNodes.addAll(nodes);
        }
        Files.writeString(lab.directory().resolve("nemesis.ovsschema"), Queries.schema(0));
        String resources = Files.readString(Path.of("src/test/pacemaker/nemesis.crm"));
        if (setup.options().hasMaintenance()) {
            // Only the servers use the files that a step breaks. The agent and Pacemaker use the lab's.
            HostsFile.publish(nodes);
            Files.writeString(lab.directory().resolve("hosts"), HostsFile.entries(nodes), StandardOpenOption.APPEND);
            String members = nodes.stream().map(node -> node + "=" + HostsFile.name(node)).collect(Collectors.joining(" "));
            resources = resources.replace("params ", "params members=\"" + members + "\" ");
        }
        lab.run("load", Files.writeString(lab.directory().resolve("nemesis.crm"), resources).toString());
    }

    @Override
    public void forcePromotion(Node server) throws IOException {
        lab.on(server.toString(), "attrd_updater", "--name", "understudy-force-server", "--node", server.toString(), "--update", "yes");
        Recovery.poll("the forced promotion of " + server, () -> StatusChecker.isActive(server));
    }

    @Override
    public <T> T asClient(NetworkNamespace.Step<T> code) throws IOException {
        return lab.client(code);
    }

    @Override
    public List<Node> servers() {
        return List.copyOf(nodes);
    }

    @Override
    public boolean clientsNeedLeader() {
        return false;
    }

    @Override
    public boolean hasOldNodes() {
        return !oldNodes.isEmpty();
    }

    @Override
    public List<Action> actions() {
        return Stream.concat(Stream.of(Action.BEGIN, Action.NONE, Action.SWITCHOVER, Action.COMPACT, Action.CONVERT, Action.RESTART, Action.RESTORE_OFFLINE),
                COMMON_MAINTENANCE.stream()).toList();
    }

    /** A move bans the active node, so Pacemaker has no choice left if the other one is the victim. */
    @Override
    public boolean canSpareOne(Action action) {
        return action.keepsRedundancy() && action != Action.SWITCHOVER;
    }

    @Override
    public Operation prepare(Action action, Node leader, Workload workload, Random random) throws IOException {
        return switch (action) {
            case NONE -> _ -> "";
            case SWITCHOVER -> _ -> {
                hasMoveConstraint = true;
                lab.on(leader.toString(), "crm_resource", "--resource", "servers", "--move", "--promoted");
                return "moved the active role away from " + leader;
            };
            case COMPACT -> Deployment.command(Planner.pick(servers(), random), "ovsdb-server/compact");
            case CONVERT -> Deployment.conversion(leader, random);
            case RESTART -> node -> {
                hasStandby = true;
                ((PacemakerNode) node).restart();
                return "restarted " + node;
            };
            case UPGRADE -> upgrade();
            default -> throw new IllegalArgumentException("this deployment has no action " + Words.of(action));
        };
    }

    /** The members of a group restart together. The agent is upgraded with the server, so the nodes are rebooted. The fault follows their return. */
    private Operation upgrade() throws IOException {
        for (Node node : oldNodes) {
            lab.run("shutdown", node.toString());
            lab.run("install", node.toString(), setup.options().build().toString());
        }
        for (Node node : oldNodes) {
            lab.run("boot", node.toString());
        }
        oldNodes.clear();
        // The step's deadline is for a failover, and does not allow for the boot of a whole cluster.
        awaitLeader(Recovery.START_LIMIT);
        return _ -> "upgraded all nodes";
    }

    /** Also completes the operator's action: it removes the constraint of a move, and the standby of a restart that a fault has interrupted. */
    @Override
    public void awaitMachines() throws IOException {
        AtomicLong offlineMs = new AtomicLong(setup.history().nowMs());
        Waiting.until(ONLINE_LIMIT, () -> {
            long lastOfflineMs = offlineMs.getAndSet(setup.history().nowMs());
            if (nodes.stream().noneMatch(PacemakerNode::isBooting) && View.of(lab.run("view")).online().size() == nodes.size()
                    && !lab.run("status").contains(": off")) {
                offlineMs.set(lastOfflineMs);
            }
            return setup.history().nowMs() - offlineMs.get() > STABLE_MS;
        }, () -> "both nodes are online");
        if (hasMoveConstraint) {
            lab.on("n1", "crm_resource", "--resource", "servers", "--clear");
        }
        if (hasStandby) {
            lab.run("online", "n1", "n2");
        }
        hasMoveConstraint = false;
        hasStandby = false;
    }

    @Override
    public List<String> reconcile() throws IOException {
        View view = View.of(lab.run("view"));
        boolean isSettled = !view.pending() && view.promoted().size() == 1 && view.unpromoted().size() == 1 && view.promotable().size() == nodes.size();
        return isSettled ? List.of() : List.of("Pacemaker has not settled: " + view);
    }

    /** Closing the lab ends the servers. */
    @Override
    public void stop() {
    }

    @Override
    public void saveEvidence() throws IOException {
        if (lab == null) {
            return;
        }
        for (PacemakerNode node : nodes) {
            Shell.run("cp", "--archive", lab.directory().resolve(node + "/log").toString(), setup.directory().resolve(node.toString()).toString());
        }
        Files.writeString(setup.directory().resolve("pacemaker-status"), lab.run("status"));
        for (PacemakerNode node : nodes) {
            Shell.run("cp", "--archive", node.database().getParent().toString(), setup.directory().resolve(node + "/files").toString());
        }
    }

    @Override
    public void close() {
        if (lab != null) {
            lab.close();
        }
    }
}
