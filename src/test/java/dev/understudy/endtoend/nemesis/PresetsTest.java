package dev.understudy.endtoend.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Seed;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short parts of {@code make chaos}, {@code make chaos-cluster} and {@code make drill}. The deadline allows for a busy machine. Needs root. */
@Tag("release")
class PresetsTest {
    private static void run(String... options) throws IOException {
        Stream<String> common = Stream.of("--seed=" + Seed.of(PresetsTest.class), "--deadline=90", "--save-cpu");
        assertEquals(List.of(), Nemesis.run(Options.parse(Stream.concat(common, Stream.of(options)).toArray(String[]::new))));
    }

    @Test
    void aPairWithAWitnessSurvivesOverlappingFaults() throws IOException {
        run("--deployment=witness", "--count=2", "--actions=switchover,try-promote,compact", "--faults=kill,stop,pause,partition,power-cut",
                "--faults-per-step=4");
    }

    @Test
    void aNewClusterSurvivesPowerCutsOfAllMembers() throws IOException {
        run("--deployment=cluster3", "--steps=none:power-cut:all:0:0,none:power-cut:all:0:0");
    }

    @Test
    void anInstalledPairKeepsEveryWriteThroughRestartsAndDemotions() throws IOException {
        run("--deployment=installed", "--audit", "--steps=begin-in-versions,restart-backup,demote,leave-demoted,stop-last,start-both");
    }
}
