package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** A pair that fails over by vote, with a witness. */
final class WitnessDeployment extends HostedDeployment {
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
        String group = hosts.stream().map(voter -> voter + "=" + voter.groupAddress()).collect(Collectors.joining(","));
        List<String> options = List.of("--server-name=" + node, "--group=" + group, "--group-secret=" + secretFile());
        return node.spawn((members.contains(node) ? node.server().with("--failover=vote", "--sync-from=group", "--pair-model=clustered")
                : node.daemon("witness").with(node.host().disk().resolve("vote").toString())).with(options));
    }

    @Override
    public List<Node> nodes() {
        return List.copyOf(hosts);
    }

    @Override
    public List<Action> actions() {
        return List.of(Action.BEGIN, Action.NONE, Action.SWITCHOVER, Action.TRY_PROMOTE, Action.COMPACT, Action.CONVERT, Action.RESTART);
    }

    @Override
    public boolean canSpareOne(Action action) {
        return action.keepsRedundancy();
    }
}
