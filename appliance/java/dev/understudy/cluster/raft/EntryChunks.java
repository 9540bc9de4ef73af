package dev.understudy.cluster.raft;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Puts entries together of the pieces in which they are in the log: what is large would otherwise keep the members from hearing of each other while it is on
 * its way, and each would need buffers of that size. Pieces are joined only within one term, so those of two leaders never are.
 */
final class EntryChunks {
    /** How long a piece may be. */
    static final int LIMIT_BYTES = 1 << 20;

    private static final byte WHOLE = 'W';
    private static final byte FIRST = 'F';
    private static final byte NEXT = 'N';
    private static final byte LAST = 'L';

    private ByteString begun;
    private long begunTerm;

    /** The pieces of an entry. */
    static List<ByteString> split(byte[] entry) {
        List<ByteString> chunks = new ArrayList<>(1);
        int from = 0;
        do {
            int to = Math.min(entry.length, from + LIMIT_BYTES);
            byte kind = to == entry.length ? from == 0 ? WHOLE : LAST : from == 0 ? FIRST : NEXT;
            chunks.add(UnsafeByteOperations.unsafeWrap(new byte[] {kind}).concat(UnsafeByteOperations.unsafeWrap(entry, from, to - from)));
            from = to;
        } while (from < entry.length);
        return chunks;
    }

    /** An entry as one piece, however long it is. */
    static ByteString whole(byte[] entry) {
        return UnsafeByteOperations.unsafeWrap(new byte[] {WHOLE}).concat(UnsafeByteOperations.unsafeWrap(entry));
    }

    static boolean isWhole(ByteString chunk) {
        return chunk.byteAt(0) == WHOLE;
    }

    static boolean isStart(ByteString chunk) {
        return isWhole(chunk) || chunk.byteAt(0) == FIRST;
    }

    static boolean isEnd(ByteString chunk) {
        return isWhole(chunk) || chunk.byteAt(0) == LAST;
    }

    /** Adds a piece that is in the log under a term; returns the entry that it completes, or null. */
    byte[] add(long term, ByteString chunk) {
        byte kind = chunk.byteAt(0);
        ByteString text = chunk.substring(1);
        if (kind == WHOLE) {
            begun = null;
            return text.toByteArray();
        } else if (kind == FIRST) {
            begun = ByteString.EMPTY;
            begunTerm = term;
        } else if (begun == null || term != begunTerm) {
            // A log that a 0.1.0 build has stored can have the rest of an old entry, from a leader that lost the lead and regained it.
            begun = null;
            return null;
        }
        begun = begun.concat(text);
        if (kind != LAST) {
            return null;
        }
        byte[] whole = begun.toByteArray();
        begun = null;
        return whole;
    }

    /** Whether the next piece belongs to an entry that has others. */
    boolean hasBegun() {
        return begun != null;
    }

    /** Drops an entry that will never be complete. */
    void drop() {
        begun = null;
    }
}
