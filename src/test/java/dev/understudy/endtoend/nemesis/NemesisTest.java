package dev.understudy.endtoend.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Seed;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short run of {@code make nemesis}, without Pacemaker. Its longer deadline detects a stall, whatever the speed of the host. Needs root. */
@Tag("release")
class NemesisTest {
    /** Each deployment gets another seed, so that clusters of different sizes meet different steps. */
    @ParameterizedTest
    @CsvSource({"witness, 3, 0", "cluster3, 3, 1", "cluster2, 2, 3", "cluster5, 2, 4"})
    void randomStepsViolateNothing(String deployment, int count, int seedOffset) throws IOException {
        String actions = Stream.of(Action.values()).filter(action -> !action.isProcedure).map(Words::of).collect(Collectors.joining(","));
        long seed = Seed.of(NemesisTest.class) + seedOffset;
        assertEquals(List.of(), Nemesis.run(Options.parse("--seed=" + seed, "--deployment=" + deployment, "--count=" + count, "--actions=" + actions,
                "--deadline=45", "--save-cpu")));
    }
}
