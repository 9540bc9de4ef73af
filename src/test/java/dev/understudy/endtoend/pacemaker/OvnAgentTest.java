package dev.understudy.endtoend.pacemaker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Seed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** OVN's own resource agent, unchanged, runs our servers under a real Pacemaker. Needs root. */
@Tag("release")
class OvnAgentTest {
    private static final Duration TAKEOVER_LIMIT = Duration.ofMinutes(2);

    @ParameterizedTest
    @EnumSource(names = {"OVN_ON_ONE_ADDRESS", "OVN_ON_ALL_ADDRESSES"})
    void itFailsOverWithoutLosingAWrite(Agent agent) throws IOException {
        Random random = new Random(Seed.of(OvnAgentTest.class));
        try (Cluster cluster = new Cluster(agent, "ovn", 2)) {
            assertTrue(cluster.lab().on(cluster.promoted(), "ovs-appctl", "-t", "/run/ovn/ovnnb_db.ctl", "understudy/status").contains("OVN_Northbound"));
            for (Incident incident : List.of(Incident.STANDBY, Incident.POWER_CUT)) {
                Trial.Outcome outcome = Trial.play(cluster, incident, Trial.Load.LIGHT, incident.ordinal() + 1, random, TAKEOVER_LIMIT);
                assertTrue(outcome.recovered() && outcome.moved(), () -> "nobody took over after " + incident + "; " + cluster.lab().lastWords());
                assertEquals(List.of(), outcome.lost(), incident::toString);
            }
        }
    }
}
