package dev.understudy.endtoend.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Seed;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fixed schedules of the nemesis: listed steps, or a few that the seed alone determines. The long deadline detects a stall on any host. Needs root. */
@Tag("release")
class NemesisTest {
    private static void run(int seedOffset, String... options) throws IOException {
        Stream<String> common = Stream.of("--seed=" + (Seed.of(NemesisTest.class) + seedOffset), "--rounds=1", "--deadline=45", "--save-cpu");
        assertEquals(List.of(), Nemesis.run(Options.parse(Stream.concat(common, Stream.of(options)).toArray(String[]::new))));
    }

    /** Each deployment gets another seed, so that clusters of different sizes meet different steps. */
    @ParameterizedTest
    @CsvSource({"witness, 3, 0", "cluster3, 3, 1", "cluster2, 2, 3", "cluster5, 2, 4"})
    void randomStepsViolateNothing(String deployment, int count, int seedOffset) throws IOException {
        String actions = Stream.of(Action.values()).filter(action -> !action.isProcedure).map(Words::of).collect(Collectors.joining(","));
        run(seedOffset, "--deployment=" + deployment, "--count=" + count, "--actions=" + actions);
    }

    @Test
    void aPairWithAWitnessSurvivesOverlappingFaults() throws IOException {
        run(0, "--deployment=witness", "--count=2", "--actions=switchover,try-promote,compact", "--faults=kill,stop,pause,partition,power-cut",
                "--faults-per-step=4");
    }

    @Test
    void aNewClusterSurvivesPowerCutsOfAllMembersAndThenEachFaultOfItsLeader() throws IOException {
        run(0, "--deployment=cluster3", "--steps=none:power-cut:all:0:0,none:power-cut:all:0:0,"
                + "none:kill:leader:0:0,none:pause:leader:0:1500,none:partition:leader:0:1500,none:full:leader:0:0,none:erase:leader:0:0");
    }

    @Test
    void aPairWithAWitnessIsReadyToFailOverAfterMaintenance() throws IOException {
        run(0, "--deployment=witness", "--steps=replace-witness:none:leader,rotate-secret:none:leader");
    }

    @Test
    void anInstalledPairKeepsEveryWriteThroughRestartsAndDemotions() throws IOException {
        run(0, "--deployment=installed", "--audit", "--steps=begin-in-versions,restart-backup,demote,leave-demoted,stop-last,start-both");
    }

    @ParameterizedTest
    @CsvSource({"command-line, 0", "config-file, 1", "ovn-ctl, 2", "agent, 3"})
    void operatorProceduresWorkWithEachWayToStartAPair(String deployment, int seedOffset) throws IOException {
        run(seedOffset, "--deployment=" + deployment, "--audit", "--count=4", "--faults=none,pause,full,power-cut", "--maintenance=0");
    }
}
