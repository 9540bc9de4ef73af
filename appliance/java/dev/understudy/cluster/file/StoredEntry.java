package dev.understudy.cluster.file;

import dev.understudy.store.record.Position;

/**
 * Where an entry of the log is in a member's file.
 *
 * @param markBytes the length of its first record
 * @param lengthBytes the length of all its records
 * @param after the position after it
 * @param members the entry itself if it names the members; else null
 */
public record StoredEntry(long term, long offset, int markBytes, int lengthBytes, Position after, byte[] members) {
    StoredEntry at(long otherOffset) {
        return new StoredEntry(term, otherOffset, markBytes, lengthBytes, after, members);
    }

    boolean hasData() {
        return lengthBytes > markBytes;
    }
}
