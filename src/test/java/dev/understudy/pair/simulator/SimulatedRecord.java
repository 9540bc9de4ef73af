package dev.understudy.pair.simulator;

import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;

/**
 * A record of a simulated log.
 *
 * @param position the position after it
 * @param size how many bytes it is said to take
 */
record SimulatedRecord(Position position, int size) implements LogEntry {
    static SimulatedRecord after(Position before, long content, int size) {
        long id = mix(before.id().low() ^ mix(content));
        return new SimulatedRecord(new Position(before.lineage(), before.index() + 1, Story.uuid(id)), size);
    }

    private static long mix(long value) {
        long z = value + 0x9e3779b97f4a7c15L;
        z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}
