package dev.understudy.data.engine;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.IntPredicate;

/**
 * A hash table from the hash of a key to the slots of rows with that key. It knows neither keys nor rows: the caller looks at the
 * row of each slot that it offers. Two ints an entry, so that growing does not touch the rows.
 */
final class SlotIndex {
    private static final int EMPTY = 0;
    private static final SequencedSet<Integer> NO_SLOTS = Collections.emptyNavigableSet();

    /** Hash and slot + 1 of each entry, or zeros; linear probing. */
    private int[] entries = new int[2 * 16];
    private int size;
    /**
     * For a hash with several slots, all but the first, oldest first. Within a transaction any number of rows may have one key. As entries they would form a
     * single run, which every change would have to walk.
     */
    private final Map<Integer, SequencedSet<Integer>> others = new HashMap<>();

    /** Adds an entry; equal keys may be added for several slots. */
    void add(int hash, int slot) {
        if (size * 3 >= entries.length) {
            grow();
        }
        int mixed = mix(hash);
        int at = place(mixed);
        if (entries[at + 1] == EMPTY) {
            entries[at] = mixed;
            entries[at + 1] = slot + 1;
        } else {
            others.computeIfAbsent(hash, _ -> new LinkedHashSet<>()).add(slot);
        }
        size++;
    }

    /** Tells whether the rows in two slots have the same key. */
    interface Keys {
        boolean areEqual(int slot, int other);
    }

    /**
     * Fills an empty index with the slots from 0 on. Much faster than adding them between other work: in so short a loop the processor waits for many places
     * in memory at once.
     *
     * @param hashes by slot
     * @return false when two have the same key; the index is of no use then
     */
    boolean fill(int[] hashes, Keys keys) {
        entries = new int[Math.max(entries.length, Integer.highestOneBit(3 * hashes.length) * 2)];
        for (int slot = 0; slot < hashes.length; slot++) {
            int added = slot;
            if (first(hashes[slot]) >= 0 && find(hashes[slot], other -> keys.areEqual(added, other)) >= 0) {
                return false;
            }
            add(hashes[slot], slot);
        }
        return true;
    }

    /** Removes the entry of a slot, which must be there. */
    void remove(int hash, int slot) {
        int at = place(mix(hash));
        SequencedSet<Integer> more = others.isEmpty() ? null : others.get(hash);
        if (entries[at + 1] != slot + 1) {
            if (more == null || !more.remove(slot)) {
                throw new IllegalStateException("slot " + slot + " is not in the index");
            }
        } else if (more == null) {
            closeGap(at);
        } else {
            entries[at + 1] = more.removeFirst() + 1;
        }
        if (more != null && more.isEmpty()) {
            others.remove(hash);
        }
        size--;
    }

    /** The oldest slot of a hash, which is nearly always the only one; or -1. */
    int first(int hash) {
        return entries[place(mix(hash)) + 1] - 1;
    }

    /** The oldest slot of a hash that passes a test, or -1. */
    int find(int hash, IntPredicate test) {
        int first = first(hash);
        if (first < 0 || test.test(first)) {
            return first;
        }
        for (int slot : others.isEmpty() ? NO_SLOTS : others.getOrDefault(hash, NO_SLOTS)) {
            if (test.test(slot)) {
                return slot;
            }
        }
        return -1;
    }

    /** Where the entry of a hash is, or else the empty place where it belongs. */
    private int place(int mixed) {
        int at = firstPlace(mixed);
        while (entries[at + 1] != EMPTY && entries[at] != mixed) {
            at = next(at);
        }
        return at;
    }

    /** Moves later entries of the probe sequence forward, so that no gap parts an entry from its first place. */
    private void closeGap(int gap) {
        int at = next(gap);
        while (entries[at + 1] != EMPTY) {
            int home = firstPlace(entries[at]);
            boolean movable = gap <= at ? home <= gap || home > at : home <= gap && home > at;
            if (movable) {
                entries[gap] = entries[at];
                entries[gap + 1] = entries[at + 1];
                gap = at;
            }
            at = next(at);
        }
        entries[gap] = 0;
        entries[gap + 1] = EMPTY;
    }

    private void grow() {
        int[] old = entries;
        entries = new int[old.length * 2];
        for (int i = 0; i < old.length; i += 2) {
            if (old[i + 1] != EMPTY) {
                int at = firstPlace(old[i]);
                while (entries[at + 1] != EMPTY) {
                    at = next(at);
                }
                entries[at] = old[i];
                entries[at + 1] = old[i + 1];
            }
        }
    }

    /** How many entries there are. */
    int size() {
        return size;
    }

    /** How many places a lookup may have to read. */
    int longestRun() {
        int longest = 0;
        for (int at = 0, run = 0; at < entries.length; at += 2) {
            run = entries[at + 1] == EMPTY ? 0 : run + 1;
            longest = Math.max(longest, run);
        }
        return longest;
    }

    private int firstPlace(int mixed) {
        return mixed & entries.length - 2;
    }

    private int next(int at) {
        return at + 2 & entries.length - 1;
    }

    private static int mix(int hash) {
        int h = hash * 0x9E3779B1;
        return h ^ h >>> 15;
    }
}
