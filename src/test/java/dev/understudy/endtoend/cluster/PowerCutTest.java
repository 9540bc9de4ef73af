package dev.understudy.endtoend.cluster;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All servers lose their power at once, soon after they have joined: each comes back with what it has told the others that it has. Needs root. */
@Timeout(300)
@Tag("long")
class PowerCutTest {
    @Test
    void clusterSurvivesThatAllPowerIsCut() throws IOException {
        try (Faults faults = new Faults()) {
            System.out.println(faults.run(2, List.of(Faults.Fault.POWER_CUT)));
        }
    }
}
