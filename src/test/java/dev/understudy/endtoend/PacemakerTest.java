package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.endtoend.pacemaker.Agent;
import dev.understudy.endtoend.pacemaker.Cluster;
import dev.understudy.endtoend.pacemaker.Incident;
import dev.understudy.endtoend.pacemaker.Trial;
import dev.understudy.pair.register.RegisterDialogue;
import dev.understudy.support.Seed;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A real Pacemaker runs our servers on three nodes with fencing: whatever befalls the active one, another takes over by itself, no acknowledged write is
 * missing, and never do two acknowledge at once. All tests share one cluster, each leaves it whole.
 */
@Tag("release")
class PacemakerTest {
    private static final Duration TAKEOVER_LIMIT = Duration.ofSeconds(90);
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final long LONG_ENOUGH_TO_PROMOTE_MS = 4_000;
    private static final int FAILOVERS = 20;
    private static final String RESOURCE = "server";
    private static final String CLONE = "servers";
    private static final String FORCED = "understudy-force-" + RESOURCE;
    private static final String REGISTERS = "//cluster_property_set[@id='understudy-" + RESOURCE + "']";

    private static long seed;
    private static Cluster cluster;
    private static int trials;
    private static int serial;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() throws IOException {
        seed = Seed.of(PacemakerTest.class);
        cluster = new Cluster(Agent.OURS, "test", 3);
    }

    @AfterAll
    static void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void awaitReady() {
        cluster.awaitReady();
    }

    private static void check(Cluster of, Trial.Outcome outcome) {
        assertTrue(outcome.acknowledged() > 0);
        assertEquals(List.of(), outcome.lost(), () -> "lost of " + outcome.acknowledged() + "; " + of.lab().lastWords());
        assertEquals(0, outcome.whileAnotherServed(), () -> "two servers acknowledged at once; " + of.lab().lastWords());
    }

    static void checkTakeover(Cluster of, Trial.Outcome outcome) {
        check(of, outcome);
        assertTrue(outcome.recovered(), () -> "nobody took over; " + of.lab().lastWords());
    }

    @ParameterizedTest
    @EnumSource(value = Incident.class, names = "HUNG_DISK", mode = EnumSource.Mode.EXCLUDE)
    void anotherServerTakesOverAndNothingIsLost(Incident incident) throws IOException {
        Trial.Outcome outcome = Trial.play(cluster, incident, ++trials, new Random(seed + trials), TAKEOVER_LIMIT);
        checkTakeover(cluster, outcome);
    }

    @Test
    void writesResumeWhileTheActiveServersDiskHangs() throws IOException {
        Trial.Outcome outcome = Trial.play(cluster, Incident.HUNG_DISK, ++trials, new Random(seed + trials), TAKEOVER_LIMIT);
        System.out.printf("hung disk on the active node: no write for %.1f s (goal 10 s), %d writes lost%n", outcome.silenceSeconds(), outcome.lost().size());
        checkTakeover(cluster, outcome);
    }

    /** Writes on, as long as somebody is there who acknowledges. */
    private static Ledger.Entry write() throws IOException {
        return cluster.write(++serial);
    }

    private static void checkPresent(Set<Ledger.Entry> written) throws IOException {
        Set<Ledger.Entry> missing = new HashSet<>(written);
        missing.removeAll(cluster.entries());
        assertEquals(Set.of(), missing);
    }

    private static List<String> backups(String active) {
        return cluster.nodes().stream().filter(node -> !node.equals(active)).toList();
    }

    /** The option --wait of newer versions of crm asks systemd whether Pacemaker runs, and the lab has no systemd. */
    private static void changeAndWait(String node, String command) throws IOException {
        cluster.lab().on(node, "crm", "resource", command, CLONE);
        cluster.lab().on(node, "crm_resource", "--wait");
    }

    private static void tell(String command, List<String> nodes) throws IOException {
        cluster.lab().run(Stream.concat(Stream.of(command), nodes.stream()).toArray(String[]::new));
    }

    @Test
    void nodesStopAndStartInAnyOrder() throws IOException {
        Set<Ledger.Entry> written = new HashSet<>();
        for (boolean activeFirst : List.of(true, false)) {
            List<String> order = new ArrayList<>(backups(cluster.promoted()));
            order.add(activeFirst ? 0 : order.size(), cluster.promoted());
            written.add(write());
            cluster.lab().run("shutdown", order.getFirst());
            Waiting.until(LIMIT, () -> written.add(write()),
                    () -> "nobody to write to after " + order.getFirst() + " was stopped; " + cluster.lab().lastWords());
            tell("shutdown", order.subList(1, order.size()));
            // The one that stopped first lacks something, and starts first.
            tell("boot", order);
            cluster.awaitReady();
            checkPresent(written);
        }
    }

    /** Writes what only the active server has, has all nodes lose their power, and starts the others. */
    private static void blackOut(Set<Ledger.Entry> written, String active, List<String> others) throws IOException {
        written.add(write());
        tell("standby", others);
        Waiting.until(LIMIT, () -> status(active).contains("\"in_sync\":[\"" + active + "\"]"), () -> "others count as in sync; " + cluster.lab().lastWords());
        written.add(write());
        tell("crash", List.copyOf(cluster.nodes()));
        tell("boot", others);
        cluster.lab().run("wait-online", "2");
        tell("online", others);
        Waiting.until(LIMIT, () -> cluster.view().unpromoted().equals(Set.copyOf(others)), () -> "servers do not start; " + cluster.lab().lastWords());
        Waiting.pause(LONG_ENOUGH_TO_PROMOTE_MS);
        assertEquals(Set.of(), cluster.view().promoted(), "promoted without the last writes");
    }

    @Test
    void afterABlackoutNobodyIsPromotedWhoMayLackSomething() throws IOException {
        Set<Ledger.Entry> written = new HashSet<>();
        String last = cluster.promoted();
        blackOut(written, last, backups(last));
        cluster.lab().run("boot", last);
        cluster.awaitReady();
        checkPresent(written);
    }

    @Test
    void anOperatorSaysOnceWhichCopyCountsWhenWhoHasEverythingIsGone() throws IOException {
        String last = cluster.promoted();
        List<String> others = backups(last);
        blackOut(new HashSet<>(), last, others);
        for (String node : others) {
            cluster.lab().on(node, "attrd_updater", "--name", FORCED, "--node", node, "--update", "yes");
        }
        Set<Ledger.Entry> written = new HashSet<>();
        Waiting.until(LIMIT, () -> written.add(write()), () -> "nobody to write to; " + cluster.lab().lastWords());
        Waiting.until(LIMIT, () -> !cluster.lab().on(others.getFirst(), "attrd_updater", "--name", FORCED, "--query", "--all").contains("yes"),
                () -> "it would be promoted again; " + cluster.lab().lastWords());
        cluster.lab().run("boot", last);
        cluster.awaitReady();
        assertNotEquals(last, cluster.promoted());
        checkPresent(written);
    }

    @Test
    void aRequestToForceDoesNotOutlastTheActiveServer() throws IOException {
        String active = cluster.promoted();
        cluster.lab().on(active, "attrd_updater", "--name", FORCED, "--node", backups(active).getFirst(), "--update", "yes");
        changeAndWait(active, "stop");
        String requests = cluster.lab().on(active, "attrd_updater", "--name", FORCED, "--query", "--all");
        cluster.lab().on(active, "crm", "resource", "start", CLONE);
        cluster.awaitReady();
        assertFalse(requests.contains("yes"), requests);
    }

    @Test
    void serversThatHaveLostTheirDisksLeaveThatToTheCopyThatShallCount() throws IOException {
        String active = cluster.promoted();
        String behind = backups(active).getFirst();
        Set<Ledger.Entry> kept = Set.of(write());
        tell("standby", List.of(behind));
        Waiting.until(LIMIT, () -> !status(active).replaceFirst("(?s).*\"in_sync\":\\[([^]]*)].*", "$1").contains(behind),
                () -> behind + " counts as in sync; " + cluster.lab().lastWords());
        write();
        changeAndWait(active, "stop");
        for (String node : backups(behind)) {
            cluster.lab().on(node, "sh", "-c", "rm -r /var/lib/understudy/* /var/lib/understudy/.[!.]*");
        }
        tell("online", List.of(behind));
        cluster.lab().on(active, "crm", "resource", "start", CLONE);
        Waiting.pause(LONG_ENOUGH_TO_PROMOTE_MS);
        cluster.lab().on(active, "attrd_updater", "--name", FORCED, "--node", behind, "--update", "yes");
        cluster.awaitReady();
        assertEquals(behind, cluster.promoted());
        checkPresent(kept);
    }

    @Test
    void inMaintenanceModeServersGoOnWithoutPacemaker() throws IOException {
        String active = cluster.promoted();
        Map<String, String> processes = cluster.processes();
        cluster.lab().on(active, "crm_attribute", "--name", "maintenance-mode", "--update", "true");
        Set<Ledger.Entry> written = new HashSet<>(Set.of(write()));
        cluster.lab().run("restart-pacemaker", active);
        written.add(write());
        cluster.lab().run("wait-online", "3");
        cluster.lab().on(active, "crm_attribute", "--name", "maintenance-mode", "--delete");
        cluster.awaitReady();
        assertEquals(active, cluster.promoted());
        assertEquals(processes, cluster.processes());
        checkPresent(written);
    }

    @Test
    void theResourceRestarts() throws IOException {
        Set<Ledger.Entry> written = Set.of(write());
        Map<String, String> processes = cluster.processes();
        cluster.lab().on("n1", "crm_resource", "--restart", "--resource", CLONE);
        cluster.awaitReady();
        cluster.processes().forEach((node, process) -> assertNotEquals(processes.get(node), process, node));
        checkPresent(written);
    }

    /** What the new cluster does not know is who was active in the old one. */
    @Test
    void aClusterThatWasSetUpAnewServesTheOldDatabases() throws IOException {
        Set<Ledger.Entry> written = Set.of(write());
        changeAndWait("n1", "stop");
        cluster.lab().on("n1", "cibadmin", "--delete", "--xpath", REGISTERS);
        changeAndWait("n1", "start");
        cluster.awaitReady();
        checkPresent(written);
    }

    @Test
    void theServersOutliveTheLossOfTheRegister() throws IOException {
        Set<Ledger.Entry> written = new HashSet<>(Set.of(write()));
        cluster.lab().on("n1", "cibadmin", "--delete", "--xpath", REGISTERS);
        Waiting.pause(LONG_ENOUGH_TO_PROMOTE_MS);
        Waiting.until(LIMIT, () -> written.add(write()), () -> "nobody to write to; " + cluster.lab().lastWords());
        cluster.awaitReady();
        checkPresent(written);
    }

    @Test
    void aChangedParameterIsTakenOverByTheRunningServers() throws IOException {
        Map<String, String> processes = cluster.processes();
        try {
            set("commit_policy", "async");
            for (String node : cluster.nodes()) {
                Waiting.until(LIMIT, () -> status(node).contains("async"), () -> node + " has another policy: " + cluster.lab().lastWords());
            }
        } finally {
            set("commit_policy", "sync");
        }
        cluster.awaitReady();
        assertEquals(processes, cluster.processes());
    }

    /** As after two nodes could not see each other, and both had it. */
    @Test
    void neighboursThatLookForTheAddressElsewhereAreToldWhereItIs() throws IOException {
        String elsewhere = "02:00:00:00:00:01";
        String address = Cluster.ADDRESS.getHostString();
        String route = cluster.lab().run("client", "ip", "-oneline", "route", "get", address);
        String network = route.replaceFirst("(?s).* dev (\\S+).*", "$1");
        cluster.lab().run("client", "ip", "neighbour", "replace", address, "lladdr", elsewhere, "nud", "stale", "dev", network);
        Waiting.until(LIMIT, () -> !cluster.lab().run("client", "ip", "neighbour", "show", address).contains(elsewhere),
                () -> "nobody says where the address is; " + cluster.lab().lastWords());
        write();
    }

    /** Asks the registers, for a resource of its own. */
    private static String ask(String... questions) throws IOException {
        return cluster.lab().on("n1", "sh", "-c", "printf '%s\\n' \"$@\" | " + RegisterDialogue.command("/run/understudy", "tried", "n1"), "ask",
                String.join("\n", questions)).strip();
    }

    @Test
    void somebodyIsAlwaysInSyncForAllDatabasesOfAResource() throws IOException {
        assertEquals("nb 1 1 n1 n1\nsb 1 1 n1 n1", ask("propose nb 1 1 n1 n1", "propose sb 1 1 n1 n1"));
        assertEquals("nb 2 1 n1 n1,n2\nsb 1 1 n1 n1", ask("propose nb 2 1 n1 n1,n2", "read sb"));
        assertEquals("nb 2 1 n1 n1,n2\nsb 1 1 n1 n1", ask("propose nb 3 2 n2 n2", "read sb"));
        assertEquals("nb 2 1 n1 n1,n2\nsb 2 1 n1 n1,n2", ask("read nb", "propose sb 2 1 n1 n1,n2"));
        assertEquals("nb 3 2 n2 n2\nsb 2 1 n1 n1,n2", ask("propose nb 3 2 n2 n2", "read sb"));
        assertEquals("nb 3 2 n2 n2\nsb 2 1 n1 n1,n2", ask("read nb", "propose sb 3 1 n1 n1"));
        assertEquals("nb 4 3 n1 n1\nsb 2 1 n1 n1,n2", ask("propose nb 4 3 n1 n1", "read sb"), "by force, a server that was not in sync");
        cluster.lab().on("n1", "cibadmin", "--delete", "--xpath", "//cluster_property_set[@id='understudy-tried']");
    }

    @Test
    void pacemakersOwnToolsAcceptTheAgent() throws IOException {
        String agent = "/usr/lib/ocf/resource.d/understudy/ovsdb";
        List<String> parameters = List.of("databases=/var/lib/understudy/tried.db", "schemas=/usr/share/ovn/ovn-nb.ovsschema", "remotes=ptcp:6699",
                "group_port=6698", "members=n1=10.231.0.1");
        Stream<String> options = parameters.stream().flatMap(parameter -> Stream.of("-o", parameter));
        cluster.lab().on("n1", Stream.concat(Stream.concat(Stream.of("env", "OCF_ROOT=/usr/lib/ocf", "ocf-tester", "-n", "tried"), options), Stream.of(agent))
                .toArray(String[]::new));
        Stream<String> validate = Stream.of("crm_resource", "--validate", "--class", "ocf", "--provider", "understudy", "--agent", "ovsdb");
        cluster.lab().on("n1", Stream.concat(validate, parameters.stream()).toArray(String[]::new));
        IOException refusal = assertThrows(IOException.class, () -> cluster.lab().on("n1", "crm_resource", "--validate", "--class", "ocf",
                "--provider", "understudy", "--agent", "ovsdb", "databases=here.db"));
        assertTrue(refusal.getMessage().contains("here.db is not an absolute path"), refusal::getMessage);
    }

    private static void set(String parameter, String value) throws IOException {
        cluster.lab().on("n1", "crm_resource", "--resource", RESOURCE, "--set-parameter", parameter, "--parameter-value", value);
    }

    private static String status(String node) throws IOException {
        return cluster.lab().on(node, "ovs-appctl", "-t", "/run/resource-agents/understudy-server/control", "understudy/status", "--json", "OVN_Northbound");
    }

    @Test
    void ovnStaysThroughFailovers() throws IOException {
        List<Incident> incidents = List.of(Incident.MOVE, Incident.KILL, Incident.STANDBY);
        cluster.lab().client(() -> {
            try (OvnNetwork network = new OvnNetwork(directory, Cluster.REMOTE, Cluster.REMOTE)) {
                network.build();
                for (int turn = 0; turn < FAILOVERS; turn++) {
                    String active = cluster.promoted();
                    Object server = cluster.server();
                    incidents.get(turn % incidents.size()).happen(cluster, active);
                    // The tools connect once, and give up when the server goes away under them.
                    Waiting.until(LIMIT, () -> !cluster.server().equals(server) && write() != null, () -> "nobody took over; " + cluster.lab().lastWords());
                    network.north("--wait=sb", "ls-add", "after" + turn);
                    assertTrue(network.south("lflow-list", "after" + turn).contains("Datapath"));
                    incidents.get(turn % incidents.size()).mend(cluster, active);
                    cluster.awaitReady();
                }
                network.check();
            }
            return null;
        });
    }

    @Test
    void twoNodesWithoutFencingNeverBothAcknowledge() throws IOException {
        try (Cluster pair = new Cluster(Agent.OURS, "pair", 2, "--no-fencing")) {
            check(pair, Trial.play(pair, Incident.UNPLUG, 0, new Random(seed), Duration.ofSeconds(10)));
            assertTrue(pair.lab().run("log", "n1").contains("fencing is off"));
        }
    }
}
