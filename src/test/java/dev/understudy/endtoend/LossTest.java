package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Seed;
import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Fault;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Pair;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Round;
import dev.understudy.support.pair.VotingPair;
import dev.understudy.support.pair.Wiring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the benchmark counts, in a few rounds: writers at full speed, a fault, a takeover, the return of the lost server; and no acknowledged write is missing.
 * The hosts are network namespaces with disks, so that power can be cut; that needs root.
 */
@Tag("release")
class LossTest {
    private static final int ROUNDS = 2;

    @TempDir
    Path directory;

    @Test
    void nothingAcknowledgedIsLostWhenAPersonPromotes() throws IOException {
        play(List.of(Fault.KILL, Fault.SWITCHOVER, Fault.POWER_CUT, Fault.BLACKOUT),
                (wiring, members) -> new ManualPair(Contents.LEDGER, members, List.of()));
    }

    @Test
    void nothingAcknowledgedIsLostWhenServersAndAWitnessVote() throws IOException {
        play(List.of(Fault.KILL, Fault.PARTITION, Fault.SWITCHOVER, Fault.POWER_CUT, Fault.BLACKOUT),
                (wiring, members) -> new VotingPair(Contents.LEDGER, members, wiring.host("w"), List.of()));
    }

    private interface Kind {
        Pair of(Wiring wiring, List<Member> members) throws IOException;
    }

    private void play(List<Fault> faults, Kind kind) throws IOException {
        Random random = new Random(Seed.of(LossTest.class));
        try (Wiring wiring = new Wiring(directory)) {
            List<Member> members = new ArrayList<>();
            for (String name : List.of("a", "b")) {
                members.add(new Member(Product.OURS, wiring.host(name), "ledger.db"));
                Contents.create(members.getLast());
            }
            try (Pair pair = kind.of(wiring, members)) {
                pair.start();
                int number = 0;
                for (int round = 0; round < ROUNDS; round++) {
                    for (Fault fault : faults) {
                        check(pair, fault, Round.playWhenInSync(pair, fault, ++number, random));
                    }
                }
            }
        }
    }

    private static void check(Pair pair, Fault fault, Round.Outcome outcome) {
        assertEquals(List.of(), outcome.lost(), () -> fault + " lost some of " + outcome.acknowledged() + "; " + pair);
        assertTrue(outcome.copiesAreEqual(), () -> "copies differ after " + fault + "; " + pair);
        assertTrue(outcome.acknowledged() > 0, fault::toString);
    }
}
