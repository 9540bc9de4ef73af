package dev.understudy.support.pair;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Writers write to a pair, something befalls it, the backup takes over, the other one comes back, and accounts are settled. */
public final class Round {
    /** Long enough for an answer that is late, short enough to find out soon that nobody is there. */
    private static final Duration PATIENCE = Duration.ofMillis(300);
    private static final Duration TAKEOVER_LIMIT = Duration.ofSeconds(30);
    private static final int WRITERS = 4;
    private static final int IN_FLIGHT = 8;
    private static final int SHORTEST_CALM_MS = 300;
    private static final int LONGEST_CALM_MS = 1_000;
    private static final int AFTERWARDS_MS = 300;

    private final Pair pair;
    private final Fault fault;
    private final Random random;
    private final Writers writers;
    private long mark;

    private Round(Pair pair, Fault fault, int number, Random random) {
        this.pair = pair;
        this.fault = fault;
        this.random = random;
        List<InetSocketAddress> servers = pair.members().stream().map(Member::address).toList();
        writers = new Writers(servers, WRITERS, number * WRITERS, IN_FLIGHT, PATIENCE, 0);
    }

    /**
     * How a round ended.
     *
     * @param successor the server that was active after the fault, before the other one returned
     * @param acknowledged how many writes the writers were told to be done
     * @param lost those of them that are in the end not in the active server's database
     * @param secondsToNext from the fault to the first write that was acknowledged by who is active then
     * @param longestPauseMs the longest time between two acknowledgements of one writer around the fault
     * @param copiesAreEqual whether in the end both servers show the same
     * @param refusals with what errors writes were refused
     */
    public record Outcome(Member successor, int acknowledged, List<Ledger.Entry> lost, double secondsToNext, double longestPauseMs, boolean copiesAreEqual,
            Set<String> refusals) {}

    /**
     * Plays a round.
     *
     * @param number the round's number in this pair's life, by which its writes are known
     * @param random decides when the fault comes
     */
    public static Outcome play(Pair pair, Fault fault, int number, Random random) throws IOException {
        return play(pair, fault, number, random, () -> { });
    }

    /** For tests on a busy machine, where the load alone can change the roles or drop the backup: delays the fault until a takeover is possible. */
    public static Outcome playWhenInSync(Pair pair, Fault fault, int number, Random random) throws IOException {
        return play(pair, fault, number, random, pair::awaitInSync);
    }

    private static Outcome play(Pair pair, Fault fault, int number, Random random, Runnable beforeFault) throws IOException {
        pair.awaitReady();
        pair.commit(Contents::clear);
        Round round = new Round(pair, fault, number, random);
        try {
            try (Writers _ = round.writers) {
                round.writers.start();
                round.harm(beforeFault);
            }
            return round.settle();
        } catch (IOException e) {
            throw new IOException(fault + ": " + e.getMessage() + "; " + pair, e);
        }
    }

    private void harm(Runnable beforeFault) throws IOException {
        Waiting.until(TAKEOVER_LIMIT, writers::allWrite, () -> "not all writers get an answer: " + pair);
        Waiting.pause(random.nextInt(SHORTEST_CALM_MS, LONGEST_CALM_MS));
        beforeFault.run();
        Member old = pair.active();
        mark = System.nanoTime();
        switch (fault) {
            case KILL -> {
                old.kill();
                pair.takeOver();
            }
            case PAUSE -> {
                old.pause();
                pair.takeOver();
            }
            case POWER_CUT -> {
                old.host().cutPower();
                old.kill();
                pair.takeOver();
            }
            case PARTITION -> {
                writers.divide(pair.activeNumber());
                old.host().cutFromMembers();
                pair.takeOver();
            }
            case SWITCHOVER -> pair.switchOver();
            case BLACKOUT -> blackOut();
        }
        Waiting.until(TAKEOVER_LIMIT, () -> writers.nanosToNext(mark, pair.activeNumber()) > 0,
                () -> "no write is acknowledged after " + fault + "; refusals " + writers.refusals() + "; " + pair);
        Waiting.pause(AFTERWARDS_MS);
    }

    private void blackOut() throws IOException {
        for (Member member : pair.members()) {
            member.host().cutPower();
        }
        for (Member member : pair.members()) {
            member.kill();
            member.host().restorePower();
        }
        mark = System.nanoTime();
        pair.restartBoth();
    }

    private Outcome settle() throws IOException {
        int successor = pair.activeNumber();
        Set<Ledger.Entry> survived = Contents.entries(pair.active());
        switch (fault) {
            case KILL -> pair.restartBackup();
            case PAUSE -> {
                pair.backup().resume();
                pair.reconcileBackup();
            }
            case POWER_CUT -> {
                pair.backup().host().restorePower();
                pair.restartBackup();
            }
            case PARTITION -> {
                pair.backup().host().reconnect();
                pair.reconcileBackup();
            }
            case SWITCHOVER, BLACKOUT -> {
                // All are there.
            }
        }
        pair.awaitReady();
        Set<Ledger.Entry> active = Contents.entries(pair.active());
        Set<Ledger.Entry> present = new HashSet<>(survived);
        present.retainAll(active);
        return new Outcome(pair.members().get(successor), writers.acknowledged(), writers.missing(present), writers.nanosToNext(mark, successor) / 1e9,
                writers.longestPauseSince(mark) / 1e6, active.equals(Contents.entries(pair.backup())), writers.refusals());
    }
}
