package dev.understudy.endtoend.pacemaker;

import dev.understudy.support.Json;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Servers of OVN's northbound database on the nodes of a lab, run by Pacemaker, and an address that is where the active one is. Closing it takes all away. */
public final class Cluster implements AutoCloseable {
    public static final InetSocketAddress ADDRESS = new InetSocketAddress("10.231.0.100", 6641);
    public static final String REMOTE = "tcp:" + ADDRESS.getHostString() + ":" + ADDRESS.getPort();
    private static final Duration READY_LIMIT = Duration.ofMinutes(3);
    /** Each query of Pacemaker starts a dozen processes. Without a pause, polling would take a core from the cluster. */
    private static final long POLL_PAUSE_MS = 250;
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(20);
    private static final String MARK = "mark ";
    private static final int OWN_WRITER = 1_000_000;

    private final Agent agent;
    private final Lab lab;
    private final Set<String> nodes = new TreeSet<>();
    private int marks;

    /**
     * Returns when one server is active and the others follow it.
     *
     * @param name what tells this cluster's lab from others of this process
     * @param options of the lab's command "up"
     */
    public Cluster(Agent agent, String name, int count, String... options) throws IOException {
        this.agent = agent;
        for (int node = 1; node <= count; node++) {
            nodes.add("n" + node);
        }
        lab = new Lab(name + "-" + ProcessHandle.current().pid(), count, List.of(options));
        try {
            lab.run("load", Files.writeString(lab.directory().resolve("resources.crm"), agent.configuration()).toString());
            awaitReady();
        } catch (IOException | RuntimeException e) {
            lab.close();
            throw e;
        }
    }

    Agent agent() {
        return agent;
    }

    /** What the cluster is made of. */
    public Lab lab() {
        return lab;
    }

    /** All nodes, also those that are off. */
    public Set<String> nodes() {
        return nodes;
    }

    /** What Pacemaker says now. */
    public View view() throws IOException {
        return View.of(lab.run("view"));
    }

    /** The node whose server is active. */
    public String promoted() {
        List<String> found = new ArrayList<>();
        Waiting.until(READY_LIMIT, () -> {
            found.clear();
            found.addAll(view().promoted());
            return found.size() == 1;
        }, () -> "active on " + found + "\n" + lab.lastWords());
        return found.getFirst();
    }

    /** Returns when all nodes are online, one server is active, and each other has all that was written, and may be promoted. */
    public void awaitReady() {
        Waiting.until(READY_LIMIT, this::pollSettled, () -> "the cluster does not settle: " + said() + "\n" + lab.lastWords());
        String mark = MARK + ++marks;
        Waiting.until(READY_LIMIT, () -> transact("{'op':'insert','table':'DHCP_Options','row':{'cidr':'" + mark + "'}}").committed(),
                () -> "nobody to write to: " + said() + "\n" + lab.lastWords());
        for (String node : nodes) {
            Waiting.until(READY_LIMIT, () -> lab.on(node, "ovsdb-client", "--timeout=5", "transact", agent.socket(),
                    "[\"OVN_Northbound\",{\"op\":\"select\",\"table\":\"DHCP_Options\",\"where\":[[\"cidr\",\"==\",\"" + mark + "\"]]}]").contains(mark),
                    () -> node + " does not follow: " + said() + "\n" + lab.lastWords());
        }
    }

    private boolean pollSettled() throws IOException {
        if (isSettled(view())) {
            return true;
        }
        Waiting.pause(POLL_PAUSE_MS);
        return false;
    }

    private boolean isSettled(View view) {
        return !view.pending() && view.online().equals(nodes) && view.promoted().size() == 1 && view.unpromoted().size() == nodes.size() - 1
                && view.promotable().equals(nodes);
    }

    private String said() {
        try {
            return lab.run("status");
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    /** Operations on the northbound database, sent to the address that moves. */
    public Client.Reply transact(String operations) throws IOException {
        return lab.client(() -> {
            try (Client client = Client.open(ADDRESS, CONNECT_LIMIT)) {
                client.send("transact", "['OVN_Northbound'," + operations + "]");
                return client.reply(ANSWER_LIMIT);
            }
        });
    }

    /** What the server at the address that moves answers to "get_server_id"; one that was started anew is another one. */
    public Object server() throws IOException {
        return lab.client(() -> {
            try (Client client = Client.open(ADDRESS, CONNECT_LIMIT)) {
                return client.call("get_server_id", "[]", ANSWER_LIMIT);
            }
        });
    }

    /** The writers' transaction. Its table has no index to hide a duplicate, and {@code ovn-northd} makes no flows from unused rows of it. */
    public static String insert(int writer, int serial) {
        return "['OVN_Northbound',{'op':'insert','table':'DHCP_Options','row':{'cidr':'" + writer + ":" + serial + "'}}]";
    }

    /** Writes what is known by this number afterwards; fails if it is not acknowledged. */
    public Ledger.Entry write(int serial) throws IOException {
        Client.Reply reply = transact("{'op':'insert','table':'DHCP_Options','row':{'cidr':'" + OWN_WRITER + ":" + serial + "'}}");
        if (!reply.committed()) {
            throw new IOException("not written: " + reply);
        }
        return new Ledger.Entry(OWN_WRITER, serial);
    }

    /** The process of each node's server, as the node numbers it. */
    public Map<String, String> processes() throws IOException {
        Map<String, String> processes = new TreeMap<>();
        for (String node : nodes) {
            processes.put(node, lab.on(node, "cat", agent.pidfile()).strip());
        }
        return processes;
    }

    /** All that writers wrote and the active server shows. */
    public Set<Ledger.Entry> entries() throws IOException {
        Client.Reply reply = transact("{'op':'select','table':'DHCP_Options','where':[],'columns':['cidr']}");
        if (!reply.committed()) {
            throw new IOException("select: " + reply);
        }
        Set<Ledger.Entry> entries = new HashSet<>();
        for (Object row : Json.list(Json.map(Json.list(reply.result()).getFirst()).get("rows"))) {
            String name = (String) Json.map(row).get("cidr");
            int colon = name.indexOf(':');
            if (colon > 0 && !entries.add(new Ledger.Entry(Long.parseLong(name.substring(0, colon)), Long.parseLong(name.substring(colon + 1))))) {
                throw new Trouble("twice: " + name);
            }
        }
        return entries;
    }

    /** Removes what was written, so that the database stays small. */
    void clear() throws IOException {
        Client.Reply reply = transact("{'op':'delete','table':'DHCP_Options','where':[]}");
        if (!reply.committed()) {
            throw new IOException("delete: " + reply);
        }
    }

    @Override
    public void close() {
        lab.close();
    }
}
