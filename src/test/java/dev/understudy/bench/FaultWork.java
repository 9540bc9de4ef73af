package dev.understudy.bench;

import dev.understudy.support.pair.Contents;
import dev.understudy.support.pair.Fault;
import dev.understudy.support.pair.Pair;
import dev.understudy.support.pair.Round;
import dev.understudy.support.pair.Trouble;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * Four writers, one fault a round, and what became of the writes that had been acknowledged.
 *
 * @param name the name on the command line
 * @param label the fault in words
 * @param fault what it is
 * @param goalSeconds until the next acknowledged write, or NaN
 * @param goalPauseMs the longest pause of a writer, or NaN
 * @param pairs makes the pairs
 * @param seed decides when faults come
 */
record FaultWork(String name, String label, Fault fault, double goalSeconds, double goalPauseMs, Pairs pairs, long seed) implements Work {
    private static final int ROUNDS = 50;
    private static final double PAUSE_SHARE = 0.5;

    private Figure acknowledged() {
        return Figure.higher(label, "acknowledged in all rounds", "writes").total();
    }

    private Figure lost() {
        return Figure.lower(label, "of these lost", "writes").goal(0).total();
    }

    private Figure roundsWithLoss() {
        return Figure.lower(label, "in so many of the rounds", "rounds").goal(0).total();
    }

    private Figure unequal() {
        return Figure.lower(label, "copies differ afterwards", "rounds").goal(0).total();
    }

    private Figure failed() {
        return Figure.lower(label, "no takeover or no return", "rounds").goal(0).total();
    }

    private Figure next() {
        return Figure.lower(label, "to the next acknowledged write", "s").goal(goalSeconds);
    }

    private Figure pause() {
        return Figure.lower(label, "longest pause of a writer", "ms").goalOfPeer(fault == Fault.SWITCHOVER ? PAUSE_SHARE : Double.NaN);
    }

    private Figure worstPause() {
        return Figure.lower(label, "longest pause of a writer, worst round", "ms").goal(goalPauseMs).worst();
    }

    @Override
    public List<Figure> figures() {
        return List.of(acknowledged(), lost(), roundsWithLoss(), unequal(), failed(), next(), pause(), worstPause());
    }

    @Override
    public int rounds() {
        return ROUNDS;
    }

    @Override
    public double roundsLimitSeconds() {
        return Double.POSITIVE_INFINITY;
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        return new FaultStand(kind);
    }

    private Pair pair(ServerKind kind) throws IOException {
        return pairs.wired(kind, Contents.LEDGER, Contents::create);
    }

    private final class FaultStand implements Stand {
        private final ServerKind kind;
        private Pair pair;
        private int round;

        FaultStand(ServerKind kind) throws IOException {
            this.kind = kind;
            pair = pair(kind);
        }

        @Override
        public void round(Sample sample) throws IOException {
            round++;
            try {
                Round.Outcome outcome = Round.play(pair, fault, round, new Random(seed + round));
                sample.record(acknowledged(), outcome.acknowledged());
                sample.record(lost(), outcome.lost().size());
                sample.record(roundsWithLoss(), outcome.lost().isEmpty() ? 0 : 1);
                sample.record(unequal(), outcome.copiesAreEqual() ? 0 : 1);
                sample.record(failed(), 0);
                sample.record(next(), outcome.secondsToNext());
                sample.record(pause(), outcome.longestPauseMs());
                sample.record(worstPause(), outcome.longestPauseMs());
            } catch (Trouble | IOException e) {
                System.err.println(name + ", " + kind.name() + ", round " + round + ": " + e.getMessage());
                sample.record(failed(), 1);
                pair.close();
                pair = pair(kind);
            }
        }

        @Override
        public void close() {
            pair.close();
        }
    }
}
