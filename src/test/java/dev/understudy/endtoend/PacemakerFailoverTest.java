package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.endtoend.pacemaker.Agent;
import dev.understudy.endtoend.pacemaker.Cluster;
import dev.understudy.endtoend.pacemaker.Incident;
import dev.understudy.endtoend.pacemaker.Trial;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One failover under real Pacemaker, with writers and OVN's daemons connected. {@link PacemakerTest} covers the other incidents, outside CI. */
@Tag("long")
class PacemakerFailoverTest {
    private static final Duration TAKEOVER_LIMIT = Duration.ofMinutes(2);
    /** Long, so that corosync does not declare a node dead because other tests keep the machine busy. */
    private static final int TOKEN_MS = 10_000;

    @TempDir
    Path directory;

    @Test
    void theBackupReplacesAKilledServerAndNothingIsLost() throws IOException {
        try (Cluster cluster = new Cluster(Agent.OURS, "failover", 2, "--token=" + TOKEN_MS)) {
            cluster.lab().client(() -> {
                failOverUnderOvn(cluster);
                return null;
            });
        }
    }

    private void failOverUnderOvn(Cluster cluster) throws IOException {
        try (OvnNetwork network = new OvnNetwork(directory, Cluster.REMOTE, Cluster.REMOTE);
                Hypervisor hypervisor = new Hypervisor(directory, network)) {
            network.north("ls-add", "switch");
            bind(network, hypervisor, "before");
            String binding = network.south("get", "Port_Binding", "before", "_uuid", "chassis");

            Random random = new Random(Seed.of(PacemakerFailoverTest.class));
            Trial.Outcome outcome = Trial.play(cluster, Incident.KILL, Trial.Load.LIGHT, 0, random, TAKEOVER_LIMIT);
            PacemakerTest.checkTakeover(cluster, outcome);
            assertTrue(outcome.moved(), () -> "the server was restarted in place; " + cluster.lab().lastWords());

            bind(network, hypervisor, "after");
            // The daemons would recreate lost southbound rows, but with new UUIDs.
            assertEquals(binding, network.south("get", "Port_Binding", "before", "_uuid", "chassis"));
        }
    }

    /** A port comes up only after both daemons have read from and written to the active server. */
    private static void bind(OvnNetwork network, Hypervisor hypervisor, String port) {
        network.north("lsp-add", "switch", port);
        hypervisor.plug(port);
        network.north("wait-until", "Logical_Switch_Port", port, "up=true");
    }
}
