package dev.understudy.endtoend.nemesis;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reconstructs the serial order from the states that clients have seen. Each state names its position and its last write, so no search is needed. Call the
 * methods in real-time order.
 */
final class SerialOrder {
    private final Consumer<Violation> violations;
    private final Map<Long, Sighting> states = new TreeMap<>(Map.of(0L, new Sighting(State.INITIAL, Check.WRITES, "the initial state")));
    private final Map<Long, Long> positions = new HashMap<>();
    /** For each write, the highest position that any client had seen when the write started. */
    private final Map<Long, Long> floors = new HashMap<>();
    private final Map<Long, String> refusals = new HashMap<>();
    private final Set<Long> discarded = new HashSet<>();
    private Event.Dump previousDump;
    private long highest;

    /** @param check the property that is violated if this state was never committed */
    private record Sighting(State state, Check check, String source) {}

    SerialOrder(Consumer<Violation> violations) {
        this.violations = violations;
    }

    private void report(Check check, String detail) {
        violations.accept(new Violation(check, detail));
    }

    void invoked(long write) {
        floors.put(write, highest);
    }

    void refused(long write, String error) {
        refusals.put(write, error);
    }

    /** A client has seen this state, so it must be committed. */
    void observe(State state, Check check, String source) {
        Sighting earlier = states.putIfAbsent(state.n(), new Sighting(state, check, source));
        if (earlier != null) {
            if (!earlier.state.equals(state)) {
                report(check == Check.WRITES ? earlier.check : check,
                        "two states at one position: " + earlier.source + " saw " + earlier.state + ", then " + source + " saw " + state);
            }
            return;
        }
        Long floor = floors.get(state.last());
        Long otherPosition = positions.put(state.last(), state.n());
        if (floor == null) {
            report(check, source + " saw " + state + " before any client had sent that write");
        } else if (otherPosition != null) {
            report(Check.WRITES, "write " + state.last() + " was applied at both " + otherPosition + " and " + state.n());
        } else if (state.n() <= floor) {
            report(Check.WRITES, "write " + state.last() + " is at " + state.n() + ", but started after a client had seen " + floor);
        }
        highest = Math.max(highest, state.n());
    }

    /** Forgets the states after this one, which must itself be part of the order. */
    void rollBack(State state) {
        observe(state, Check.WRITES, "the forced promotion");
        checkChain();
        states.values().stream().filter(later -> later.state.n() > state.n()).forEach(later -> discarded.add(later.state.last()));
        states.keySet().removeIf(n -> n > state.n());
        positions.values().removeIf(n -> n > state.n());
        highest = state.n();
    }

    void checkSaved(Set<Long> saved) {
        discarded.stream().filter(write -> !saved.contains(write)).forEach(write -> report(Check.DISCARDS, "write " + write + " was discarded, but not saved"));
        discarded.clear();
    }

    /** Checks that neighbouring states follow from each other, and that no refused write has a position. */
    void checkChain() {
        states.forEach((n, sighting) -> {
            Sighting previous = states.get(n - 1);
            if (previous != null && !previous.state.after(sighting.state.last()).equals(sighting.state)) {
                report(sighting.check == Check.WRITES ? previous.check : sighting.check,
                        sighting.state + " of " + sighting.source + " does not follow from " + previous.state + " of " + previous.source);
            }
            if (refusals.containsKey(sighting.state.last())) {
                report(Check.WRITES, "write " + sighting.state.last() + " is at " + n + ", but was refused: " + refusals.get(sighting.state.last()));
            }
        });
    }

    /** Checks a final database against all that clients have seen. */
    void checkDump(Event.Dump dump) {
        Set<Long> present = new HashSet<>();
        for (long write : dump.writes()) {
            if (!present.add(write)) {
                report(Check.WRITES, dump.server() + " has write " + write + " twice");
            } else if (refusals.containsKey(write) || !floors.containsKey(write)) {
                report(Check.WRITES, dump.server() + " has write " + write + ", which was refused or never sent: " + refusals.get(write));
            }
        }
        positions.forEach((write, n) -> {
            if (!present.contains(write)) {
                report(states.get(n).check, dump.server() + " has lost write " + write + ", which " + states.get(n).source + " saw at " + n);
            }
        });
        State state = dump.state();
        Sighting seen = states.get(state.n());
        if (state.n() != dump.writes().size() || state.sum() != dump.writes().stream().mapToLong(Long::longValue).sum()
                || (seen != null && !seen.state.equals(state))) {
            report(Check.WRITES, dump.server() + " ends with " + state + ", which does not match its " + dump.writes().size() + " rows or the history");
        }
        // A write without a reply may still commit between two dumps.
        if (previousDump != null && !present.containsAll(previousDump.writes())) {
            report(Check.WRITES, dump.server() + " lacks writes that " + previousDump.server() + " has");
        }
        previousDump = dump;
        if (!dump.isBlobIntact()) {
            report(Check.WRITES, dump.server() + " has a large value that no client wrote");
        }
    }
}
