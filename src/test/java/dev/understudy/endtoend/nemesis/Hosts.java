package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Disk;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Wiring;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The network namespaces, disks and processes of a deployment that runs without Pacemaker. */
final class Hosts implements AutoCloseable {
    /** With more, the servers run without the optimizing compiler, which takes half the CPU time of a new JVM. */
    private static final int HOSTS_PER_CORE = 2;

    private final Deployment.Setup setup;
    private final Wiring wiring;
    private final List<HostedNode> nodes = new CopyOnWriteArrayList<>();
    private final Thread killAtExit = new Thread(() -> nodes.forEach(HostedNode::kill));

    Hosts(Deployment.Setup setup) throws IOException {
        this.setup = setup;
        wiring = new Wiring(setup.directory());
        Runtime.getRuntime().addShutdownHook(killAtExit);
    }

    HostedNode add(String name) throws IOException {
        HostedNode node = new HostedNode(wiring.host(name), setup.firstBuild(), setup.violations(),
                () -> nodes.size() > HOSTS_PER_CORE * Runtime.getRuntime().availableProcessors());
        nodes.add(node);
        return node;
    }

    /** Writes the first schema to a file and returns its name. */
    String schemaFile() throws IOException {
        return Files.writeString(setup.directory().resolve("nemesis.ovsschema"), Queries.schema(0)).toString();
    }

    boolean isOld(HostedNode node) {
        return !node.build().equals(setup.build());
    }

    /** Restarts a node with the build under test. */
    String upgrade(HostedNode node) throws IOException {
        node.stop();
        node.install(setup.build());
        node.start();
        return "upgraded " + node;
    }

    static String restart(Node node) throws IOException {
        HostedNode hosted = (HostedNode) node;
        hosted.stop();
        hosted.start();
        return "restarted " + node;
    }

    void supervise() throws IOException {
        for (HostedNode node : nodes) {
            node.supervise();
        }
    }

    void stop() {
        nodes.forEach(HostedNode::stop);
    }

    void saveEvidence() throws IOException {
        nodes.forEach(HostedNode::dumpThreads);
        nodes.forEach(HostedNode::kill);
        for (HostedNode node : nodes) {
            Disk.free(node.host().disk());
            Shell.run("cp", "--archive", "--sparse=always", node.host().disk().toString(), node.host().runDirectory().resolve("files").toString());
        }
    }

    @Override
    public void close() {
        nodes.forEach(HostedNode::kill);
        wiring.close();
        Runtime.getRuntime().removeShutdownHook(killAtExit);
    }
}
