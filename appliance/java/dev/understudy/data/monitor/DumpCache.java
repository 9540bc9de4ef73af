package dev.understudy.data.monitor;

import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonWriter;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * The encoded rows of a database's pages and index chunks, shared by all dumps that want the same columns of them. So the rows of a clause are encoded once,
 * whatever other clauses a client has. Thread-safe.
 */
final class DumpCache {
    /** How much is kept of whole tables that only one client has asked for. All else is kept from its second use. */
    static final long ALONE_LIMIT_BYTES = 40L << 20;
    /** As {@link Monitors#droppedDirectBytes}. */
    static final LongAdder DROPPED_BYTES = new LongAdder();
    /** From this size on a text that is kept lies outside the heap, so that sockets take it from there without a copy for each client, in bytes. */
    private static final int DIRECT_MIN_BYTES = 8 << 10;
    private static final ByteBuffer NO_ROWS = ByteBuffer.allocate(0);

    private final long limitBytes;
    private final MonitorStatistics statistics;
    private final IdleClock idle = new IdleClock();
    private final Set<MonitorSpec> specs = new HashSet<>();
    private Map<Name, Piece> pieces = new HashMap<>();
    private long usedBytes;
    private int running;

    private record Name(RowWriter writer, RowIndexes.Place place) {}

    /** Its lock is held while it is encoded, so that two dumps do not both do that. */
    private static final class Piece {
        private final Row[] rows;
        private ByteBuffer text;
        // Guarded by the cache's lock.
        private int uses;
        private int keptBytes;

        Piece(Row[] rows) {
            this.rows = rows;
        }
    }

    DumpCache(long limitBytes, MonitorStatistics statistics) {
        this.limitBytes = limitBytes;
        this.statistics = statistics;
    }

    /** Announces a dump, during which nothing is released. */
    synchronized void begin(MonitorSpec spec) {
        running++;
        specs.add(spec);
    }

    synchronized void end() {
        running--;
        idle.touch();
    }

    /**
     * The text of a part: a comma and a member for each row that is wanted. Its position must not be changed.
     *
     * @param scratch the caller's; it holds the text if that is not shared
     */
    ByteBuffer text(RowWriter writer, RowIndexes.Part part, JsonWriter scratch) {
        if (part.isWanted() != null && !wantsAll(part)) {
            return encode(writer, part, scratch);
        }
        Name name = new Name(writer, part.place());
        Piece piece = piece(name, part.rows());
        synchronized (piece) {
            if (piece.text != null) {
                statistics.pagesShared.increment();
                return piece.text;
            }
            ByteBuffer text = encode(writer, part, scratch);
            if (!keeps(name, piece, text.remaining())) {
                return text;
            }
            ByteBuffer copy = text.remaining() < DIRECT_MIN_BYTES ? ByteBuffer.allocate(text.remaining()) : ByteBuffer.allocateDirect(text.remaining());
            piece.text = copy.put(text).flip();
            return piece.text;
        }
    }

    private static boolean wantsAll(RowIndexes.Part part) {
        for (Row row : part.rows()) {
            if (row != null && !part.wants(row)) {
                return false;
            }
        }
        return true;
    }

    private ByteBuffer encode(RowWriter writer, RowIndexes.Part part, JsonWriter scratch) {
        scratch.truncate(0);
        for (Row row : part.rows()) {
            if (part.wants(row)) {
                writer.writeInitial(scratch.put(','), row);
            }
        }
        statistics.pagesEncoded.increment();
        return scratch.length() == 0 ? NO_ROWS : ByteBuffer.wrap(scratch.array(), 0, scratch.length());
    }

    private synchronized Piece piece(Name name, Row[] rows) {
        Piece piece = pieces.get(name);
        if (piece == null || piece.rows != rows) {
            Piece stale = piece;
            piece = new Piece(rows);
            pieces.put(name, piece);
            if (stale != null) {
                drop(stale);
            }
        }
        piece.uses++;
        return piece;
    }

    private synchronized boolean keeps(Name name, Piece piece, int bytes) {
        boolean isOfTable = name.place().extractor() == KeyExtractor.Test.EVERY_ROW;
        long allowed = piece.uses > 1 ? limitBytes : isOfTable ? Math.min(limitBytes, ALONE_LIMIT_BYTES) : 0;
        if (bytes == 0 || pieces.get(name) != piece || usedBytes + bytes > allowed) {
            return false;
        }
        piece.keptBytes = bytes;
        usedBytes += bytes;
        return true;
    }

    private void drop(Piece piece) {
        usedBytes -= piece.keptBytes;
        DROPPED_BYTES.add(piece.keptBytes < DIRECT_MIN_BYTES ? 0 : piece.keptBytes);
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    /** How many different sets of tables and columns have been dumped since the last release. */
    synchronized int specCount() {
        return specs.size();
    }

    /** Releases everything when no dump has run for a time. */
    synchronized void releaseIdle(long nowMs, long idleMs) {
        if (running == 0 && idle.isIdle(nowMs, idleMs) && !specs.isEmpty()) {
            pieces.values().forEach(this::drop);
            // G1 would take the old map for live in its next marking, because that has just got a young object: its view of the values.
            pieces.clear();
            pieces = new HashMap<>();
            specs.clear();
        }
    }
}
