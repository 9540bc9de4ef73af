package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Program;
import dev.understudy.support.Seed;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A minute of random schedules, in a JVM of its own. */
@Tag("release")
class ClusterSimulationTest {

    /** The last rounds take the rest of the minute. */
    private static final String STARTING_SECONDS = "45";

    @Test
    void noScheduleViolatesACheck() {
        String script = Path.of("src/test/bin/simulate-cluster").toAbsolutePath().toString();
        Program.Outcome outcome = Program.of(script, Long.toString(Seed.of(getClass())), STARTING_SECONDS, "6")
                .limit(Duration.ofMinutes(10)).run();
        System.out.print(outcome.out());
        assertEquals(0, outcome.status(), outcome::toString);
    }
}
