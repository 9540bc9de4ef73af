package dev.understudy.pair.simulator;

import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;

/** What a server has on its disk, and the copies of it that people keep for bad times. */
final class SimulatedDisk {
    /** A copy, or what a new disk holds. */
    private record State(SimulatedLog log, PersistentFacts facts, int number, Map<ServerId, String> partners) {}

    final SimulatedLog log;
    PersistentFacts facts = PersistentFacts.NONE;
    /** Identifies the server's key, which is stored with its facts. A new disk has a new one. */
    int number;
    /** The fingerprints of the partners' keys. */
    Map<ServerId, String> partners = Map.of();
    private int disks;
    private final SimulatedLog blank;
    private final List<State> copies = new ArrayList<>();
    private boolean isSame = true;
    private long heldBefore;

    SimulatedDisk(Position start) {
        log = new SimulatedLog(start);
        blank = log.copy();
    }

    void backUp() {
        copies.add(new State(log.copy(), facts, number, partners));
    }

    /** While the server is down, everything is replaced by an empty disk, or the log by an empty one. */
    void lose(SplittableRandom random) {
        become(new State(blank, PersistentFacts.NONE, ++disks, Map.of()), random.nextBoolean());
    }

    /**
     * While the server is down, everything becomes as it was once, or the log alone.
     *
     * @param known an index that the copy must not have come to, given what the server remembers then
     * @return what it remembers if everything is as it was once; else null
     */
    PersistentFacts restore(SplittableRandom random, ToLongFunction<PersistentFacts> known) {
        boolean whole = random.nextBoolean();
        List<State> old = copies.stream().filter(copy -> copy.log.last().index() < known.applyAsLong(whole ? copy.facts : facts)).toList();
        if (old.isEmpty()) {
            return null;
        }
        State copy = old.get(random.nextInt(old.size()));
        become(copy, whole);
        return whole ? copy.facts : null;
    }

    private void become(State state, boolean whole) {
        isSame = false;
        heldBefore = Math.max(heldBefore, log.synced());
        log.become(state.log);
        if (whole) {
            facts = state.facts;
            number = state.number;
            partners = state.partners;
        }
    }

    /** Whether the log is behind what the facts say, and so may show what was never committed: whoever restores an old copy sees all of it. */
    boolean isBehind() {
        return facts.hasLost() || facts.committed() != null && !log.hasHad(facts.committed());
    }

    /** Whether the disk was never replaced. */
    boolean isSame() {
        return isSame;
    }

    /** Whether it has, or had before it was replaced, everything up to an index. */
    boolean hasHeld(long index) {
        return index <= Math.max(heldBefore, log.synced());
    }
}
