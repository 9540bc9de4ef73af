package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The site of docs/ovn-site.md confines its hypervisor, and survives reboots and the loss of a server, with each way of failing over. */
class OvnSiteIT {
    private static final List<String> PAIR = List.of("nb1", "nb2");
    private static final List<String> VOTERS = List.of("nb1", "nb2", "witness");
    private static final List<String> THREE = List.of("nb1", "nb2", "nb3");

    private enum Outage { SHUTDOWN, POWER_LOSS }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path packages;
    @TempDir
    Path disks;
    private OvnSite site;

    @BeforeEach
    void makeTheNetwork() throws IOException {
        site = new OvnSite(packages);
    }

    @AfterEach
    void saveLogsAndStop() throws IOException {
        site.close();
    }

    @Test
    void rebuildsAServerWithAWitness() throws IOException {
        failOverAndRebuild("witness", PAIR, VOTERS);
    }

    @Test
    void rebuildsAServerOfACluster() throws IOException {
        failOverAndRebuild("cluster", THREE, THREE);
    }

    @Test
    void rebuildsAServerUnderPacemaker() throws IOException {
        failOverAndRebuild("pacemaker", THREE, THREE);
    }

    private void failOverAndRebuild(String failover, List<String> servers, List<String> members) throws IOException {
        site.followThePage(failover);
        List<String> daemons = site.daemons();
        site.startWriters();
        site.awaitHealth(members);
        site.assertUnchanged(members);
        site.bindPort();
        site.assertHypervisorConfined(servers);

        String lost = site.active("sb", servers);
        List<String> others = servers.stream().filter(server -> !server.equals(lost)).toList();
        site.hosts.destroy(lost);
        site.bindPort();
        String file = site.run("control", "cat /etc/ovn/site.yaml").replace("[control]", "[control, standby]") + "\nbackup: /mnt";
        site.edit(file, members.stream().filter(member -> !member.equals(lost)).toArray(String[]::new));
        site.assertRefused(others.getFirst(), OvnSite.APPLY, "must wait until " + lost + " runs");

        site.install(lost);
        for (String server : servers) {
            site.run(server, "mount -t tmpfs -o uid=understudy,mode=755 backups /mnt");
        }
        site.apply(lost);
        site.apply(others.toArray(String[]::new));
        site.run(members.getLast(), OvnSite.APPLY);
        site.awaitHealth(members);
        site.run(lost, "systemctl start understudy-backup@ovn-sb && understudy verify --archive=/mnt/" + lost + "/OVN_Southbound");
        assertTrue(site.await("control", "curl -sS --cacert cacert.pem --key control-privkey.pem --cert control-cert.pem https://" + lost + ":9642/metrics")
                .contains("understudy_health"));

        failOverTo(lost, servers, members);
        site.bindPort();
        site.assertNothingLost(List.of(lost));
        site.assertHypervisorConfined(List.of(lost));
        assertEquals(daemons, site.daemons(), "systemd restarted ovn-northd or ovn-controller");
    }

    /** Kills the active southbound server until the given one has taken over. */
    private void failOverTo(String successor, List<String> servers, List<String> members) throws IOException {
        String kill = "kill -KILL $(cat /run/understudy/ovn-sb.pid /run/resource-agents/understudy-ovn-sb/pid 2> /dev/null)";
        Waiting.until(Duration.ofMinutes(10), () -> {
            site.awaitHealth(members);
            String active = site.active("sb", servers);
            site.run(active, kill);
            return !active.equals(successor) && site.active("sb", servers).equals(successor);
        }, () -> successor + " takes over");
    }

    @Test
    void survivesRebootsInEveryOrder() throws IOException {
        for (String host : VOTERS) {
            site.hosts.addDisk(host, disks.resolve(host));
        }
        site.followThePage("witness");
        for (String host : VOTERS) {
            site.run(host, "sync --file-system /disk");
        }
        List<String> daemons = site.daemons();
        site.startWriters();
        assertRecovered();

        rebootInTurn(Outage.SHUTDOWN, List.of("nb1", "nb2", "witness"));
        rebootTogether(Outage.POWER_LOSS, List.of("nb1", "witness", "nb2"));
        rebootTogether(Outage.SHUTDOWN, List.of("nb2", "nb1", "witness"));
        rebootInTurn(Outage.POWER_LOSS, List.of("nb2", "witness", "nb1"));
        rebootTogether(Outage.SHUTDOWN, List.of("witness", "nb1", "nb2"));
        rebootTogether(Outage.POWER_LOSS, List.of("witness", "nb2", "nb1"));

        assertEquals(daemons, site.daemons(), "systemd restarted ovn-northd or ovn-controller");
        site.assertUnchanged(VOTERS);
    }

    private void rebootInTurn(Outage outage, List<String> order) throws IOException {
        for (String host : order) {
            stop(outage, List.of(host));
            site.bindPort();
            site.hosts.boot(host);
            site.awaitHealth(VOTERS);
        }
        assertRecovered();
    }

    private void rebootTogether(Outage outage, List<String> order) throws IOException {
        stop(outage, order);
        for (String host : order) {
            site.hosts.boot(host);
        }
        assertRecovered();
    }

    private void stop(Outage outage, List<String> hosts) throws IOException {
        System.out.println(outage + " of " + hosts);
        switch (outage) {
            case SHUTDOWN -> site.hosts.shutDown(hosts);
            case POWER_LOSS -> site.hosts.cutPower(hosts);
        }
    }

    private void assertRecovered() throws IOException {
        site.awaitHealth(VOTERS);
        site.bindPort();
        site.assertNothingLost(PAIR);
        site.assertHypervisorConfined(PAIR);
    }
}
