package dev.understudy.endtoend.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.MachineLock;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A short run of {@code make nemesis}, without Pacemaker. Needs root. */
@Tag("long")
@Tag(MachineLock.ALONE)
class NemesisTest {
    private static final int ROUND_SECONDS = 25;

    @ParameterizedTest
    @EnumSource(value = Deployment.Kind.class, names = "PACEMAKER", mode = EnumSource.Mode.EXCLUDE)
    void randomStepsViolateNothing(Deployment.Kind kind) throws IOException {
        long seed = Long.getLong("seed", new Random().nextInt(Integer.MAX_VALUE));
        System.out.printf("seed %d; again: mvn test -DexcludedGroups= -Dtest=NemesisTest -Dseed=%d%n", seed, seed);
        Options options = Options.parse("--seed=" + (seed + kind.ordinal()), "--deployment=" + Words.of(kind), "--round-seconds=" + ROUND_SECONDS);
        assertEquals(List.of(), Nemesis.run(options));
    }
}
