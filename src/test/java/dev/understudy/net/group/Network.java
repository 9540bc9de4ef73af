package dev.understudy.net.group;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Hosts on a switch, each a network namespace: host K has the address 10.77.0.K. All of it lives in namespaces of one process and is gone when that
 * ends, however it ends; nothing is named or mounted on the host. Whoever is not root gets it in a user namespace.
 */
final class Network implements AutoCloseable {
    private static final String SETUP = """
            set -e
            mount -t tmpfs none /run
            ip link set lo up
            ip link add br0 type bridge forward_delay 0 stp_state 0
            ip link set br0 up
            for k in $(seq %d); do
              ip netns add n$k
              ip link add p$k type veth peer name eth0 netns n$k
              ip -n n$k addr add 10.77.0.$k/24 dev eth0
              ip -n n$k link set lo up
              ip -n n$k link set eth0 up
              ip link set p$k master br0
              ip link set p$k up
            done
            echo ready
            exec cat
            """;
    private static final String NOWHERE = "02:00:00:00:00:99";

    private final Process holder;

    private Network(Process holder) {
        this.holder = holder;
    }

    static Network of(int hosts) throws IOException {
        String flags = isRoot() ? "-nm" : "-Urnm";
        Process holder = new ProcessBuilder("unshare", flags, "sh", "-c", SETUP.formatted(hosts)).redirectErrorStream(true).start();
        BufferedReader out = new BufferedReader(new InputStreamReader(holder.getInputStream(), StandardCharsets.UTF_8));
        String line = out.readLine();
        if (!"ready".equals(line)) {
            throw new AssertionError("no network namespaces: " + line);
        }
        return new Network(holder);
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** What a command line begins with that is to run on a host. */
    String[] on(int host) {
        List<String> command = inside();
        command.addAll(List.of("ip", "netns", "exec", "n" + host));
        return command.toArray(String[]::new);
    }

    private List<String> inside() {
        List<String> command = new ArrayList<>(List.of("nsenter", "-t", Long.toString(holder.pid()), "-n", "-m"));
        if (!isRoot()) {
            command.addAll(List.of("-U", "--preserve-credentials"));
        }
        return command;
    }

    /** Pulls a host's cable at the switch; its own link stays up. Returns the time. */
    long pull(int host) throws Exception {
        long now = System.nanoTime();
        run("ip", "link", "set", "p" + host, "nomaster");
        return now;
    }

    long plug(int host) throws Exception {
        long now = System.nanoTime();
        run("ip", "link", "set", "p" + host, "master", "br0");
        return now;
    }

    /** Lets nothing pass between two hosts, without either noticing; they reach the others. Returns the time. */
    long part(int one, int other) throws Exception {
        long now = System.nanoTime();
        run("ip", "-n", "n" + one, "neigh", "replace", "10.77.0." + other, "lladdr", NOWHERE, "dev", "eth0", "nud", "permanent");
        run("ip", "-n", "n" + other, "neigh", "replace", "10.77.0." + one, "lladdr", NOWHERE, "dev", "eth0", "nud", "permanent");
        return now;
    }

    long unite(int one, int other) throws Exception {
        long now = System.nanoTime();
        run("ip", "-n", "n" + one, "neigh", "del", "10.77.0." + other, "dev", "eth0");
        run("ip", "-n", "n" + other, "neigh", "del", "10.77.0." + one, "dev", "eth0");
        return now;
    }

    private void run(String... words) throws Exception {
        List<String> command = inside();
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new AssertionError(String.join(" ", words) + ": " + output);
        }
    }

    @Override
    public void close() throws Exception {
        holder.getOutputStream().close();
        holder.waitFor(5, TimeUnit.SECONDS);
        holder.destroyForcibly();
    }
}
