package dev.understudy.support.pair;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A network namespace with two cables and a disk. */
final class NamespaceHost implements Host {
    private static final int PORT = 6641;
    private static final int GROUP_PORT = 6651;
    private static final long DISK_MIB = 1_024;
    private static final String TO_MEMBERS = "m";
    private static final String TO_CLIENTS = "c";

    private final Wiring wiring;
    private final String name;
    private final String namespace;
    private final int number;
    private final Path directory;
    private Disk disk;

    NamespaceHost(Wiring wiring, Path parent, String name, int number) throws IOException {
        this.wiring = wiring;
        this.name = name;
        this.number = number;
        namespace = wiring.namespace(name);
        directory = Files.createDirectories(parent.resolve(name));
    }

    /** Makes what has to be taken away again. */
    void make() throws IOException {
        Wiring.ip("netns", "add", namespace);
        Wiring.ip("-n", namespace, "link", "set", "lo", "up");
        cable(TO_MEMBERS, "members", wiring.memberNet());
        cable(TO_CLIENTS, "clients", wiring.clientNet());
        disk = new Disk(directory, DISK_MIB);
    }

    private void cable(String kind, String bridge, String net) throws IOException {
        wiring.inSwitch("link", "add", kind + number, "type", "veth", "peer", "name", bridge, "netns", namespace);
        Wiring.ip("-n", namespace, "addr", "add", net + "." + number + "/24", "dev", bridge);
        Wiring.ip("-n", namespace, "link", "set", bridge, "up");
        wiring.inSwitch("link", "set", kind + number, "master", bridge);
        wiring.inSwitch("link", "set", kind + number, "up");
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Path runDirectory() {
        return directory;
    }

    @Override
    public Path disk() {
        return disk.directory();
    }

    @Override
    public List<String> prefix() {
        // Not "ip netns exec": that makes a copy of all mounts, in which the disks of other hosts would stay mounted for ever.
        return List.of("nsenter", "--net=/run/netns/" + namespace);
    }

    @Override
    public String listen() {
        return "0.0.0.0";
    }

    @Override
    public InetSocketAddress forClients() {
        return new InetSocketAddress(wiring.clientNet() + "." + number, PORT);
    }

    @Override
    public String forMembers() {
        return wiring.memberNet() + "." + number;
    }

    @Override
    public int port() {
        return PORT;
    }

    @Override
    public int groupPort() {
        return GROUP_PORT;
    }

    @Override
    public void cutFromMembers() throws IOException {
        wiring.inSwitch("link", "set", TO_MEMBERS + number, "nomaster");
    }

    @Override
    public void reconnect() throws IOException {
        wiring.inSwitch("link", "set", TO_MEMBERS + number, "master", "members");
        wiring.inSwitch("link", "set", TO_CLIENTS + number, "master", "clients");
    }

    @Override
    public void cutPower() throws IOException {
        wiring.inSwitch("link", "set", TO_CLIENTS + number, "nomaster");
        wiring.inSwitch("link", "set", TO_MEMBERS + number, "nomaster");
        disk.cutPower();
    }

    @Override
    public void restorePower() throws IOException {
        disk.restorePower();
        reconnect();
    }

    interface Step {
        void run() throws IOException;
    }

    /** Goes on when a thing that is to be taken away is not there. */
    static void attempt(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            System.err.println("left behind: " + e.getMessage());
        }
    }

    @Override
    public long receivedBytes() throws IOException {
        // The line after the one that begins with RX: has the bytes first.
        String said = Shell.run("ip", "-n", namespace, "-s", "link", "show", "members");
        return Long.parseLong(said.substring(said.indexOf("RX:")).lines().skip(1).findFirst().orElseThrow().strip().split(" +")[0]);
    }

    @Override
    public void close() {
        wiring.forget(this);
        if (disk != null) {
            attempt(disk::close);
        }
        attempt(() -> Wiring.ip("netns", "del", namespace));
    }
}
