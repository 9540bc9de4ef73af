package dev.understudy.pair.protocol;

import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;

/** The positions that one question about the common past names. */
final class DivergenceProbes {
    /** How many they are at most. */
    private static final int LIMIT = 64;

    private DivergenceProbes() {}

    /** All positions of a part of a log if they are few, else some, evenly spread, with the ends. */
    static List<Position> of(RecordLog log, long from, long to) {
        long steps = Math.min(to - from, LIMIT - 1);
        List<Position> chosen = new ArrayList<>();
        for (long i = 0; i < steps; i++) {
            chosen.add(log.at(from + (to - from) * i / steps));
        }
        chosen.add(log.at(to));
        return chosen;
    }
}
