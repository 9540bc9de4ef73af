package dev.understudy.support.pair;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Hosts that are network namespaces of this machine, joined by two switches: one for the members among themselves, one for clients, on which this machine
 * has an address too. Needs root. Closing it takes everything away.
 *
 * <p>A cable is pulled at the switch, so nobody sees the carrier go: packets vanish, as when a switch or a host in between dies.
 */
public final class Wiring implements AutoCloseable {
    private static final int FIRST_NET = 64;
    private static final int NETS = 128;
    private static final int SUBNETS = 256;

    private final String name;
    private final String clientNet;
    private final String memberNet;
    private final Path directory;
    private final List<NamespaceHost> hosts = new ArrayList<>();
    private int made;

    public Wiring(Path directory) throws IOException {
        this.directory = directory;
        long pid = ProcessHandle.current().pid();
        name = "us" + pid;
        String net = "10." + (FIRST_NET + pid / SUBNETS % NETS) + "." + pid % SUBNETS;
        clientNet = net;
        memberNet = "10.63." + pid % SUBNETS;
        takeAwayAtTheEnd();
        ip("netns", "add", name);
        try {
            inSwitch("link", "set", "lo", "up");
            for (String bridge : List.of("members", "clients")) {
                inSwitch("link", "add", bridge, "type", "bridge", "forward_delay", "0", "stp_state", "0");
                inSwitch("link", "set", bridge, "up");
            }
            inSwitch("link", "add", "us", "type", "veth", "peer", "name", name, "netns", Long.toString(pid));
            inSwitch("link", "set", "us", "master", "clients");
            inSwitch("link", "set", "us", "up");
            ip("addr", "add", clientNet + ".254/24", "dev", name);
            ip("link", "set", name, "up");
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private final Thread end = new Thread(this::close);

    private void takeAwayAtTheEnd() {
        Runtime.getRuntime().addShutdownHook(end);
    }

    /** Adds a host with a disk of its own. */
    public Host host(String hostName) throws IOException {
        NamespaceHost host = new NamespaceHost(this, directory, hostName, ++made);
        hosts.add(host);
        host.make();
        return host;
    }

    String namespace(String host) {
        return name + "-" + host;
    }

    String clientNet() {
        return clientNet;
    }

    String memberNet() {
        return memberNet;
    }

    static void ip(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(words));
        Shell.run(command);
    }

    void inSwitch(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip", "-n", name));
        command.addAll(List.of(words));
        Shell.run(command);
    }

    void forget(NamespaceHost host) {
        hosts.remove(host);
    }

    @Override
    public void close() {
        List.copyOf(hosts).forEach(NamespaceHost::close);
        NamespaceHost.attempt(() -> ip("link", "del", name));
        NamespaceHost.attempt(() -> ip("netns", "del", name));
        try {
            Runtime.getRuntime().removeShutdownHook(end);
        } catch (IllegalStateException e) {
            // The machine is ending, and this is the hook.
        }
    }
}
