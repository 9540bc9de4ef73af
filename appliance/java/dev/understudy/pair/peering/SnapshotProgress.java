package dev.understudy.pair.peering;

import dev.understudy.serve.role.ServerId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Which databases are being copied here, and whether that is getting on. Any thread may call. */
final class SnapshotProgress {
    /** After what time without another part a copy is not waited for any longer. */
    private static final int SILENCE_LIMIT_MS = 5_000;

    private record Moved(ServerId from, long ms) {}

    private final Map<String, Moved> moved = new ConcurrentHashMap<>();
    private final LongSupplier clockMs;

    SnapshotProgress(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** A copy of a database was asked for, or another part of it has come in. */
    void moves(String database, ServerId from) {
        moved.put(database, new Moved(from, clockMs.getAsLong()));
    }

    /** It is complete, or has been given up. */
    void ended(String database) {
        moved.remove(database);
    }

    /** From whom a copy is coming; null when none is, or none that gets on. */
    ServerId from(String database) {
        Moved last = moved.get(database);
        return last == null || clockMs.getAsLong() - last.ms() >= SILENCE_LIMIT_MS ? null : last.from();
    }
}
