package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonWriter;
import java.lang.ref.WeakReference;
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
    /** A longer text is not kept, because it would have to be encoded in one piece. */
    private static final int TEXT_LIMIT_BYTES = 256 << 10;
    /** What an entry takes beside its text, and what a table of a spec takes. */
    private static final int ENTRY_BYTES = 256;

    private final long limitBytes;
    private final Account account;
    private final MonitorStatistics statistics;
    private final IdleClock idle = new IdleClock();
    private final Set<MonitorSpec> specs = new HashSet<>();
    private Map<Name, Piece> pieces = new HashMap<>();
    private long usedBytes;

    private record Name(RowWriter writer, MonitorSelect kind, RowIndexes.Place place) {}

    /** Its lock is held while it is encoded, so that two dumps do not both do that. */
    private static final class Piece {
        /** Weak, so that the cache keeps no deleted rows in memory. */
        private final WeakReference<Row[]> rows;
        private ByteBuffer text;
        private boolean isTooLong;
        // Guarded by the cache's lock.
        private int uses;
        private int keptBytes;

        Piece(Row[] rows) {
            this.rows = new WeakReference<>(rows);
        }
    }

    DumpCache(long limitBytes, Account account, MonitorStatistics statistics) {
        this.account = account;
        this.limitBytes = limitBytes;
        this.statistics = statistics;
    }

    synchronized void begin(MonitorSpec spec) {
        idle.touch();
        if (!specs.contains(spec) && account.tryCache((1L + spec.size()) * ENTRY_BYTES)) {
            specs.add(spec);
        }
    }

    /**
     * The text of a part: a comma and a member for each row. Its position must not be changed. Null if it is not worth keeping, or there is no room.
     *
     * @param scratch the caller's; it may hold the text
     */
    ByteBuffer text(RowWriter writer, MonitorSelect kind, RowIndexes.Part part, JsonWriter scratch) {
        Name name = new Name(writer, kind, part.place());
        Piece piece = part.isWanted() == null || wantsAll(part) ? piece(name, part.rows()) : null;
        if (piece == null) {
            statistics.pagesEncoded.increment();
            return null;
        }
        synchronized (piece) {
            (piece.text != null ? statistics.pagesShared : statistics.pagesEncoded).increment();
            if (piece.text != null || piece.isTooLong || roomBytes(name, piece) <= 0) {
                return piece.text;
            }
            ByteBuffer text = encode(name, part, scratch);
            piece.isTooLong = text == null;
            if (text == null || !keeps(name, piece, text.remaining())) {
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

    /** Null if it is too long. */
    private static ByteBuffer encode(Name name, RowIndexes.Part part, JsonWriter scratch) {
        scratch.truncate(0);
        for (Row row : part.rows()) {
            if (row != null && scratch.length() <= TEXT_LIMIT_BYTES) {
                name.writer().write(scratch.put(','), name.kind(), row);
            }
        }
        return scratch.length() > TEXT_LIMIT_BYTES ? null : ByteBuffer.wrap(scratch.array(), 0, scratch.length());
    }

    /** Null if there is no room for it. */
    private synchronized Piece piece(Name name, Row[] rows) {
        idle.touch();
        Piece piece = pieces.get(name);
        if (piece == null && !account.tryCache(ENTRY_BYTES + name.place().key().footprintBytes())) {
            return null;
        } else if (piece == null || !piece.rows.refersTo(rows)) {
            Piece stale = piece;
            piece = new Piece(rows);
            pieces.put(name, piece);
            if (stale != null) {
                release(stale);
            }
        }
        piece.uses++;
        return piece;
    }

    private synchronized long roomBytes(Name name, Piece piece) {
        boolean isOfTable = name.place().extractor() == KeyExtractor.Test.EVERY_ROW;
        long allowed = piece.uses > 1 ? limitBytes : isOfTable ? Math.min(limitBytes, ALONE_LIMIT_BYTES) : 0;
        return Math.min(allowed - usedBytes, account.budget().spareBytes());
    }

    private synchronized boolean keeps(Name name, Piece piece, int bytes) {
        if (bytes == 0 || pieces.get(name) != piece || bytes > roomBytes(name, piece) || !account.tryCache(bytes)) {
            return false;
        }
        piece.keptBytes = bytes;
        usedBytes += bytes;
        return true;
    }

    private void release(Piece piece) {
        usedBytes -= piece.keptBytes;
        account.add(Use.CACHES, -piece.keptBytes);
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
        if (idle.isIdle(nowMs, idleMs)) {
            drop();
        }
    }

    synchronized void drop() {
        pieces.values().forEach(this::release);
        // G1 would take the old map for live in its next marking, because that has just got a young object: its view of the values.
        pieces.clear();
        pieces = new HashMap<>();
        specs.clear();
        account.set(Use.CACHES, 0);
    }

    void close() {
        account.close();
        drop();
    }
}
