package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of docs/site-file.md keep every acknowledged write and OVN's running daemons. */
class SiteChangesIT {
    private static final String LEAVE = "understudy apply --leave";
    private static final String ADMINISTRATORS = "\nadministrators: [control]";
    private static final String MANUAL = "failover: manual\nservers: [nb1, nb2]" + ADMINISTRATORS;
    private static final String WITNESS = "failover: witness\nservers: [nb1, nb2]\nwitness: witness" + ADMINISTRATORS;
    private static final String CLUSTER = "failover: cluster\nservers: [nb1, nb2, witness]" + ADMINISTRATORS;
    private static final String WIPE = "systemctl stop 'understudy@*' && rm -rf /etc/understudy/*.conf && find /var/lib/understudy -mindepth 1 -delete";
    private static final List<String> PAIR = List.of("nb1", "nb2");
    private static final List<String> ALL = List.of("nb1", "nb2", "witness");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path packages;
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
    void growsFromAManualPairToAClusterAndBack() throws IOException {
        site.followThePage("manual", "witness");
        List<String> daemons = site.daemons();
        site.startWriters();
        assertServes(PAIR, PAIR);

        change(WITNESS, "witness", "nb2", "nb1");
        assertServes(PAIR, ALL);

        site.edit(CLUSTER, "nb1");
        site.assertRefused("nb1", OvnSite.APPLY, "only when all other servers are waiting");
        site.run("nb2", LEAVE);
        site.run("witness", LEAVE);
        change(CLUSTER, "nb2", "witness", "nb1");
        assertServes(ALL, ALL);

        // A rebuilt member must not found a cluster while the survivors are stopped.
        site.run("nb1", WIPE);
        site.run("nb2", "systemctl stop 'understudy@*'");
        site.run("witness", "systemctl restart 'understudy@*'");
        assertFalse(site.run("nb1", OvnSite.APPLY).contains("new cluster"));
        site.apply("nb2");
        assertServes(ALL, ALL);

        site.run("nb2", LEAVE);
        site.run("witness", LEAVE);
        change(WITNESS, "nb2", "witness", "nb1");
        assertServes(PAIR, ALL);
        assertEquals(daemons, site.daemons(), "systemd restarted ovn-northd or ovn-controller");
    }

    @Test
    void replacesAddsAndRemovesHosts() throws IOException {
        site.followThePage("witness", "nb3");
        site.startWriters();
        assertServes(PAIR, ALL);

        site.hosts.destroy("nb2");
        site.install("nb3");
        site.bindPort();
        site.edit(WITNESS.replace("nb2", "nb3"), "nb1", "nb3", "witness");
        site.apply("nb3", "witness", "nb1");
        site.awaitHealth(List.of("nb1", "nb3", "witness"));
        site.assertNothingLost(List.of("nb1", "nb3"));

        site.install("nb2");
        site.edit(WITNESS.replace("nb2", "nb3") + "\nrelays: [nb2]", "nb1", "nb2", "nb3");
        site.apply("nb1", "nb3", "nb2");
        site.assertHypervisorHasItsRole("nb2");
        site.run("nb2", LEAVE);
        change("servers: [nb2]\nfollow: [nb1, nb3]", "nb2");
        site.await("nb2", "understudy log -t ovn-nb --limit=1 | grep NB_Global");
        site.run("nb2", LEAVE);

        site.edit(WITNESS.replace("nb2", "nb2, nb3"), "nb1", "nb2", "nb3", "witness");
        site.apply("nb2", "witness", "nb3", "nb1");
        site.awaitHealth(List.of("nb1", "nb2", "nb3", "witness"));

        site.edit(WITNESS, "nb1");
        site.assertRefused("nb1", OvnSite.APPLY, "nb3 is not in the site file, but still runs");
        site.run("nb3", LEAVE);
        change(WITNESS, "witness", "nb2", "nb1");
        assertServes(PAIR, ALL);
    }

    @Test
    void foundsOneClusterFromAllHostsAtOnceAndReplacesAMember() throws IOException {
        site.followThePage("cluster", "witness");
        List<String> first = List.of("nb1", "nb2", "nb3");
        for (String host : first) {
            site.run(host, WIPE);
        }
        for (String host : first) {
            site.run(host, OvnSite.APPLY + " &> /tmp/apply.log &");
        }
        for (String host : first) {
            System.out.println(site.run(host, "wait $!; status=$?; cat /tmp/apply.log; (exit $status)"));
        }
        site.await("control", "ovn-nbctl $keys --timeout=30 --may-exist ls-add first");
        site.startWriters();
        assertServes(first, first);

        site.hosts.destroy("nb3");
        site.install("witness");
        change(CLUSTER, "witness", "nb1", "nb2");
        assertServes(ALL, ALL);

        site.run("nb2", LEAVE);
        site.run("witness", LEAVE);
        site.edit(MANUAL, "nb1", "nb2");
        site.apply("nb2", "nb1");
        assertServes(PAIR, PAIR);

        // The rebuilt server must not become active beside its stopped partner. It stops first, so that it acknowledges nothing alone.
        site.run("nb1", WIPE);
        site.run("nb2", "systemctl stop 'understudy@*'");
        site.apply("nb1", "nb2");
        site.run("nb2", "understudy promote --force -t ovn-nb && understudy promote --force -t ovn-sb");
        assertServes(PAIR, PAIR);
    }

    private void change(String file, String... order) throws IOException {
        site.edit(file, order);
        site.apply(order);
    }

    private void assertServes(List<String> servers, List<String> members) throws IOException {
        site.awaitHealth(members);
        site.bindPort();
        site.assertNothingLost(servers);
    }
}
