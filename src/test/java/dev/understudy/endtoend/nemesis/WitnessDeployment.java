package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** A pair that fails over by vote, with a witness. */
final class WitnessDeployment implements Deployment {
    private static final String SECRET = "the secret of a test group\n";

    private final Setup setup;
    private final Hosts hosts;
    private final List<HostedNode> nodes = new CopyOnWriteArrayList<>();

    WitnessDeployment(Setup setup) throws IOException {
        this.setup = setup;
        hosts = new Hosts(setup);
    }

    @Override
    public void start() throws IOException {
        for (String name : List.of("a", "b", "w")) {
            nodes.add(hosts.add(name));
        }
        Path secret = Files.writeString(setup.directory().resolve("secret"), SECRET);
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        String group = nodes.stream().map(node -> node + "=" + node.host().forMembers() + ":" + node.host().groupPort()).collect(Collectors.joining(","));
        for (HostedNode node : nodes) {
            List<String> arguments = new ArrayList<>();
            if (node == nodes.getLast()) {
                arguments.addAll(List.of("witness", node.host().disk().resolve("vote").toString()));
            } else {
                node.tool("create", node.database().toString(), hosts.schemaFile());
                arguments.addAll(node.serverArguments());
                arguments.addAll(List.of("--failover=vote", "--sync-from=group", "--pair-model=clustered"));
            }
            arguments.addAll(List.of("--server-name=" + node, "--group=" + group, "--group-secret=" + secret));
            node.configure(arguments);
            node.start();
        }
    }

    @Override
    public List<Node> servers() {
        return List.of(nodes.get(0), nodes.get(1));
    }

    @Override
    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    @Override
    public boolean clientsNeedLeader() {
        return true;
    }

    @Override
    public boolean hasOldNodes() {
        return nodes.stream().anyMatch(hosts::isOld);
    }

    @Override
    public List<Action> actions() {
        return List.of(Action.NONE, Action.SWITCHOVER, Action.COMPACT, Action.CONVERT, Action.RESTART);
    }

    @Override
    public boolean canSpareOne(Action action) {
        return action.keepsRedundancy();
    }

    @Override
    public Operation prepare(Action action, Node leader, Workload workload, Random random) {
        return switch (action) {
            case NONE -> _ -> "";
            case SWITCHOVER -> Deployment.command(leader, "understudy/switchover", Queries.DATABASE);
            case COMPACT -> Deployment.command(Planner.pick(servers(), random), "ovsdb-server/compact");
            case CONVERT -> Deployment.conversion(leader, random);
            case RESTART -> Hosts::restart;
            case UPGRADE -> upgrade(leader, random);
            default -> throw new IllegalArgumentException("a pair has no action " + Words.of(action));
        };
    }

    /** The active server comes last, as in the manual. */
    private Operation upgrade(Node leader, Random random) {
        List<HostedNode> others = nodes.stream().filter(node -> node != leader && hosts.isOld(node)).toList();
        HostedNode node = others.isEmpty() ? (HostedNode) leader : Planner.pick(others, random);
        return _ -> hosts.upgrade(node);
    }

    @Override
    public List<String> reconcile() throws IOException {
        hosts.supervise();
        return List.of();
    }

    @Override
    public void stop() {
        hosts.stop();
    }

    @Override
    public void saveEvidence() throws IOException {
        hosts.saveEvidence();
    }

    @Override
    public void close() {
        hosts.close();
    }
}
