package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The site of docs/ovn-site.md, installed from the package, confines its hypervisor and recovers from reboots in every order without an operator.
 * Commands on {@code control} use the shell variables that the page sets. A failed test leaves the hosts' logs in its temporary directory.
 */
class OvnSiteIT {
    private static final List<String> SERVERS = List.of("nb1", "nb2");
    private static final List<String> VOTERS = List.of("nb1", "nb2", "witness");
    private static final List<String> DATABASES = List.of("nb", "sb");
    private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(3);
    private static final String NBCTL = "ovn-nbctl $keys --timeout=30 ";
    private static final String HYPERVISOR_KEYS = " -p /etc/ovn/hv1-privkey.pem -c /etc/ovn/hv1-cert.pem -C /etc/ovn/cacert.pem --timeout=30 ";
    /** Writes numbered keys and records the acknowledged ones. Unlike most southbound data, ovn-northd cannot recreate them. */
    private static final String WRITERS = """
            for db in nb sb; do
                for ((n = 0; ; n++)); do
                    ovn-${db}ctl $keys --timeout=5 set ${db^^}_Global . external_ids:write$n=done && echo write$n >> /tmp/$db.acknowledged
                    sleep 0.5
                done &> /dev/null &
            done""";

    private enum Outage { SHUTDOWN, POWER_LOSS }

    @TempDir
    Path packages;
    @TempDir
    Path disks;
    private Readers site;
    private int ports;

    @BeforeEach
    void followThePage() throws IOException {
        BuiltPackages.copyTo(packages);
        site = new Readers(packages, Map.of());
        for (String host : VOTERS) {
            site.addDisk(host, disks.resolve(host));
            run(host, "sed -i 's/.* " + host + "$/127.0.1.1 " + host + "/' /etc/hosts");
            // apt would spend seconds reading these.
            run(host, "rm -rf /var/lib/apt/lists/*");
        }
        site.follow(Page.commands(Path.of("docs/ovn-site.md")));
        for (String host : VOTERS) {
            run(host, "sync --file-system /disk");
        }
    }

    @AfterEach
    void saveLogsAndStop() throws IOException {
        try (Readers running = site) {
            for (String host : List.of("nb1", "nb2", "witness", "control", "hv1")) {
                running.machine(host).type("{ journalctl; tail -n +1 /var/log/{understudy,ovn}/*.log; } > /packages/" + host + ".log");
            }
        }
    }

    @Test
    void survivesRebootsInEveryOrder() throws IOException {
        List<String> daemons = daemons();
        run("control", WRITERS);
        assertRecovered();

        rebootInTurn(Outage.SHUTDOWN, List.of("nb1", "nb2", "witness"));
        rebootTogether(Outage.POWER_LOSS, List.of("nb1", "witness", "nb2"));
        rebootTogether(Outage.SHUTDOWN, List.of("nb2", "nb1", "witness"));
        rebootInTurn(Outage.POWER_LOSS, List.of("nb2", "witness", "nb1"));
        rebootTogether(Outage.SHUTDOWN, List.of("witness", "nb1", "nb2"));
        rebootTogether(Outage.POWER_LOSS, List.of("witness", "nb2", "nb1"));

        assertEquals(daemons, daemons(), "systemd restarted ovn-northd or ovn-controller");
    }

    @Test
    void bindsAPortThroughAFailoverAndConfinesTheHypervisor() throws IOException {
        awaitHealth();
        bindPort();
        assertHypervisorConfined();
        String active = run("nb1", "understudy status -t ovn-sb").contains("nb1 is active") ? "nb1" : "nb2";
        stop(Outage.POWER_LOSS, List.of(active));
        bindPort();
        site.boot(active);
        awaitHealth();
        assertHypervisorConfined();
    }

    private void rebootInTurn(Outage outage, List<String> order) throws IOException {
        for (String host : order) {
            stop(outage, List.of(host));
            bindPort();
            site.boot(host);
            awaitHealth();
        }
        assertRecovered();
    }

    private void rebootTogether(Outage outage, List<String> order) throws IOException {
        stop(outage, order);
        for (String host : order) {
            site.boot(host);
        }
        assertRecovered();
    }

    private void stop(Outage outage, List<String> hosts) throws IOException {
        System.out.println(outage + " of " + hosts);
        switch (outage) {
            case SHUTDOWN -> site.shutDown(hosts);
            case POWER_LOSS -> site.cutPower(hosts);
        }
    }

    private void assertRecovered() throws IOException {
        awaitHealth();
        bindPort();
        assertEquals(ports, await("control", NBCTL + "lsp-list first").lines().filter(line -> line.contains("(port")).count());
        for (String database : DATABASES) {
            assertNothingLost(database);
        }
        assertHypervisorConfined();
    }

    private void awaitHealth() {
        VOTERS.forEach(host -> await(host, "understudy status --check"));
        await("nb1", "understudy check");
    }

    /** A port comes up only after ovn-northd and ovn-controller have both read and written. */
    private void bindPort() throws IOException {
        ports++;
        String port = "port" + ports;
        await("control", NBCTL + "--may-exist lsp-add first " + port);
        run("hv1", "ovs-vsctl add-port br-int %1$s -- set Interface %1$s type=dummy external-ids:iface-id=%1$s".formatted(port));
        await("control", NBCTL + "wait-until Logical_Switch_Port " + port + " up=true");
        await("control", NBCTL + "--wait=hv sync");
    }

    private void assertNothingLost(String database) throws IOException {
        List<String> acknowledged = await("control", "grep write /tmp/" + database + ".acknowledged").lines().toList();
        for (String server : SERVERS) {
            String read = "ovn-%1$sctl --db=unix:/run/understudy/ovn-%1$s.sock --no-leader-only get %1$s_global . external_ids".formatted(database);
            // A backup shows the last write a moment after its acknowledgement.
            String stored = await(server, read + " | grep " + acknowledged.getLast() + "=");
            assertEquals(List.of(), acknowledged.stream().filter(key -> !stored.contains(key + "=")).toList(), "lost from " + database + " on " + server);
        }
    }

    private void assertHypervisorConfined() {
        String write = "ovn-sbctl" + HYPERVISOR_KEYS + "--no-leader-only --db=%s set SB_Global . external_ids:forbidden=yes";
        for (String server : SERVERS) {
            assertRefused(write.formatted("ssl:" + server + ":6642"), "RBAC rules for client");
            assertRefused("ovsdb-client" + HYPERVISOR_KEYS + "list-dbs ssl:" + server + ":6641", "admits only the certificates in --ssl-admin-certificates");
        }
    }

    /** Repeats a command that fails for another reason, such as a slow handshake. It must never succeed. */
    private void assertRefused(String command, String reason) {
        Waiting.until(RECOVERY_LIMIT, () -> {
            Machine.Answer answer = site.machine("hv1").type(command);
            assertNotEquals(0, answer.status(), command);
            return answer.said().contains(reason);
        }, () -> command + " fails with: " + reason);
    }

    private List<String> daemons() throws IOException {
        return List.of(run("control", "pidof ovn-northd"), run("hv1", "pidof ovn-controller"));
    }

    private String run(String host, String command) throws IOException {
        return site.machine(host).run(command);
    }

    /** Repeats a command until it succeeds, and returns its output. */
    private String await(String host, String command) {
        StringBuilder output = new StringBuilder();
        Waiting.until(RECOVERY_LIMIT, () -> {
            output.append(run(host, command + " || { sleep 1; false; }"));
            return true;
        }, () -> host + "# " + command + " (logs are in " + packages + ")");
        return output.toString();
    }
}
