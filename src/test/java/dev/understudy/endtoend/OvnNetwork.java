package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Endpoint;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** OVN's central part: a running {@code ovn-northd} and the two command line tools. */
final class OvnNetwork implements AutoCloseable {
    private static final Duration SYNC_LIMIT = Duration.ofSeconds(60);

    private final Path directory;
    private final String north;
    private final String south;
    private final List<String> options;
    private final Program northdCommand;
    private Program.Running northd;

    OvnNetwork(Path directory, Endpoint north, Endpoint south) {
        this(directory, north.active(), south.active(), north.active(), south.active(),
                north instanceof Endpoint.Tls tls ? tls.certificates().options("client") : List.of());
    }

    /** Both databases at these remotes; {@code ovn-northd} goes another way than the tools. */
    OvnNetwork(Path directory, String remotes, String remotesOfNorthd) {
        this(directory, remotes, remotes, remotesOfNorthd, remotesOfNorthd, List.of());
    }

    OvnNetwork(Path directory, String north, String south, String northOfNorthd, String southOfNorthd, List<String> options) {
        this.directory = directory;
        this.north = north;
        this.south = south;
        this.options = options;
        northdCommand = ovn("ovn-northd", "--ovnnb-db=" + northOfNorthd, "--ovnsb-db=" + southOfNorthd,
                "--unixctl=" + directory.resolve("northd.ctl"), "--pidfile=" + directory.resolve("northd.pid"),
                "--log-file=" + directory.resolve("northd.log"), "--no-chdir", "-vconsole:off");
        northd = northdCommand.start();
    }

    void restartNorthd() {
        northd.close();
        northd = northdCommand.start();
    }

    private Program ovn(String program, String... arguments) {
        return Program.of(ServerKind.installed("/usr/bin/" + program)).with(arguments).in(directory).limit(SYNC_LIMIT)
                .environment("OVN_RUNDIR", directory.toString()).environment("OVS_RUNDIR", directory.toString()).with(options);
    }

    String southRemotes() {
        return south;
    }

    String north(String... arguments) {
        return ovn("ovn-nbctl", "--db=" + north, "--timeout=50").with(arguments).output();
    }

    String south(String... arguments) {
        return ovn("ovn-sbctl", "--db=" + south, "--timeout=50").with(arguments).output();
    }

    /** Three switches with ports, joined by a router, with ACLs and a load balancer. */
    void build() {
        for (int i = 1; i <= 3; i++) {
            String name = "ls" + i;
            north("ls-add", name);
            for (int port = 1; port <= 3; port++) {
                north("lsp-add", name, name + "-p" + port, "--", "lsp-set-addresses", name + "-p" + port,
                        "00:00:00:00:0%d:0%d 10.0.%d.1%d".formatted(i, port, i, port));
            }
        }
        north("lr-add", "lr1");
        for (int i = 1; i <= 3; i++) {
            north("lrp-add", "lr1", "lr1-ls" + i, "00:00:00:00:ff:0" + i, "10.0." + i + ".1/24", "--",
                    "lsp-add", "ls" + i, "ls" + i + "-lr1", "--",
                    "lsp-set-type", "ls" + i + "-lr1", "router", "--",
                    "lsp-set-addresses", "ls" + i + "-lr1", "router", "--",
                    "lsp-set-options", "ls" + i + "-lr1", "router-port=lr1-ls" + i);
        }
        north("acl-add", "ls1", "to-lport", "1000", "ip4.src == 10.0.2.0/24", "drop");
        north("--log", "--severity=info", "--name=web", "acl-add", "ls1", "from-lport", "1001", "tcp.dst == 80",
                "allow-related");
        north("lb-add", "lb1", "10.0.9.9:80", "10.0.1.11:80,10.0.2.11:80", "tcp", "--",
                "ls-lb-add", "ls1", "lb1", "--", "lr-lb-add", "lr1", "lb1");
        north("--wait=sb", "sync");
    }

    /** What must be seen in both databases after {@link #build}. */
    void check() {
        north("--wait=sb", "sync");
        assertEquals(3, north("ls-list").lines().filter(line -> line.contains("(ls")).count());
        assertEquals(4, north("lsp-list", "ls2").lines().count());
        assertTrue(north("lr-list").contains("(lr1)"));
        assertEquals(2, north("acl-list", "ls1").lines().count());
        assertTrue(north("lb-list").contains("10.0.9.9:80"));
        String flows = south("lflow-list");
        for (String expected : List.of("Datapath: \"ls1\"", "Datapath: \"ls3\"", "Datapath: \"lr1\"",
                "10.0.9.9", "ls_in_acl", "tcp.dst == 80")) {
            assertTrue(flows.contains(expected), () -> expected + " is not in\n" + flows);
        }
        assertEquals(15, south("--bare", "--columns=_uuid", "list", "Port_Binding").lines()
                .filter(line -> !line.isEmpty()).map(UUID::fromString).count());
        assertTrue(northd.process().isAlive());
    }

    @Override
    public void close() {
        northd.close();
    }
}
