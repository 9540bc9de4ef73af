package dev.understudy.endtoend.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The small state that every write reads and changes.
 *
 * @param n the number of writes so far, which is the position in the serial order
 * @param last the id of the last write, or 0
 * @param sum the sum of the ids of all writes, as a checksum of the whole prefix
 * @param keys for each key, the id of the last write that changed it
 */
record State(long n, long last, long sum, List<Long> keys) {
    static final int KEYS = 3;
    static final State INITIAL = new State(0, 0, 0, Collections.nCopies(KEYS, 0L));

    static int keyOf(long write) {
        return (int) (write % KEYS);
    }

    /** The sequential model: the state after this write. */
    State after(long write) {
        List<Long> changed = new ArrayList<>(keys);
        changed.set(keyOf(write), write);
        return new State(n + 1, write, sum + write, List.copyOf(changed));
    }
}
