package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** Pieces make an entry only with the other pieces of their term. */
class EntryChunksTest {
    private final byte[] entry = new byte[2 * EntryChunks.LIMIT_BYTES + 1];
    private final List<ByteString> pieces = EntryChunks.split(entry);
    private final EntryChunks chunks = new EntryChunks();

    @Test
    void piecesOfTwoLeadersAreNeverJoined() {
        assertNull(chunks.add(1, pieces.get(0)));
        assertNull(chunks.add(2, pieces.get(1)));
        assertNull(chunks.add(2, pieces.get(2)));
        assertFalse(chunks.hasBegun());
    }

    @Test
    void anEntryThatALeaderLeftUnfinishedDoesNotSpoilTheNext() {
        assertNull(chunks.add(1, pieces.get(0)));
        assertNull(chunks.add(2, pieces.get(0)));
        assertNull(chunks.add(2, pieces.get(1)));
        assertArrayEquals(entry, chunks.add(2, pieces.get(2)));
    }
}
