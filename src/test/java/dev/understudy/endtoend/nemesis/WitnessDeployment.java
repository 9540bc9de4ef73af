package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A pair that fails over by vote, with a witness. */
final class WitnessDeployment extends HostedDeployment {
    /** The value of --group in each node's configuration. A node without an entry gets the current voters at its next start. */
    private final Map<HostedNode, String> groups = new ConcurrentHashMap<>();
    private int witnesses = 1;

    WitnessDeployment(Setup setup) throws IOException {
        super(setup);
    }

    @Override
    public void start(Action beginning) throws IOException {
        members.addAll(List.of(addHost("a"), addHost("b")));
        addHost("w").start();
        for (HostedNode node : members) {
            node.createDatabase(schemaFile(0));
            node.start();
        }
    }

    @Override
    ProcessHandle launch(HostedNode node) throws IOException {
        String group = groups.computeIfAbsent(node, _ -> hosts.stream().map(voter -> voter + "=" + voter.groupAddress()).collect(Collectors.joining(",")));
        List<String> options = List.of("--server-name=" + node, "--group=" + group, "--group-secret=" + node.secretFile());
        return node.spawn((members.contains(node) ? node.server().with("--failover=vote", "--sync-from=group", "--pair-model=clustered", "--forward-writes")
                : node.daemon("witness").with(node.host().disk().resolve("vote").toString())).with(options));
    }

    @Override
    public boolean clientsNeedLeader() {
        return false;
    }

    @Override
    boolean hasMaintenance() {
        return setup.options().hasMaintenance();
    }

    HostedNode witness() {
        return hosts.getLast();
    }

    /** Removes the witness's host for good, and returns a host with a new name and address. The caller starts it. */
    HostedNode exchangeWitnessHost() throws IOException {
        witness().kill();
        hosts.removeLast().host().close();
        return addHost("w" + ++witnesses);
    }

    /** Takes effect at the node's next start. */
    void updateGroup(HostedNode node) {
        groups.remove(node);
    }

    /** Kills a node, and sets it up again on an empty disk. The caller revives it. */
    void loseDisk(HostedNode node) throws IOException {
        node.kill();
        if (members.contains(node)) {
            node.createDatabase(schemaFile(0));
        } else {
            node.wipe();
        }
    }

    @Override
    public List<Node> nodes() {
        return List.copyOf(hosts);
    }

    @Override
    public List<Action> actions() {
        return Stream.concat(Stream.of(Action.BEGIN, Action.NONE, Action.SWITCHOVER, Action.TRY_PROMOTE, Action.COMPACT, Action.CONVERT, Action.RESTART),
                Stream.of(Action.values()).filter(Action::isMaintenance)).toList();
    }

    @Override
    public boolean canSpareOne(Action action) {
        return action.keepsRedundancy();
    }

    /** The members of a group restart together: the witness, the active server, and the standby. */
    @Override
    List<HostedNode> nextUpgrades(HostedNode leader, HostedNode wanted) {
        return oldNodes().stream().sorted(Comparator.comparingInt(node -> !members.contains(node) ? 0 : node == leader ? 1 : 2)).toList();
    }
}
