package dev.understudy.store.archive;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.util.Locale;

/**
 * The summary of a segment.
 *
 * @param before the id of the database's position before its transactions
 * @param after the id after them
 * @param startMs from when on it describes the database, in ms since 1970
 * @param endMs the latest date of a transaction in it, and at least its start
 * @param textBytes the size of its transactions before compression
 * @param previousHash the hash of the segment before it; empty if that is not known
 * @param hash covers its contents and the previous hash; empty while it is open
 */
public record Segment(long number, Start start, UuidAtom before, UuidAtom after, long startMs, long endMs, int count, long textBytes, String previousHash,
        String hash) {
    private static final int FORMAT_VERSION = 1;

    /** How a segment follows the one before it. Unless it continues that one, it has a snapshot. */
    public enum Start {
        CONTINUES,
        /** The archive begins here. */
        FIRST,
        /** The database was converted to another schema. */
        CONVERSION,
        /** The database changed by transactions that this server has missed. */
        GAP,
        /** Stands for segments that are damaged or missing. It is never stored. */
        FAULT
    }

    /** A segment without transactions. */
    static Segment empty(long number, Start start, UuidAtom id, long dateMs, String previousHash) {
        return new Segment(number, start, id, id, dateMs, dateMs, 0, 0, previousHash, "");
    }

    Segment with(UuidAtom nextAfter, long nextEndMs, int nextCount, long nextTextBytes, String nextHash) {
        return new Segment(number, start, before, nextAfter, startMs, nextEndMs, nextCount, nextTextBytes, previousHash, nextHash);
    }

    boolean isOpen() {
        return hash.isEmpty();
    }

    JsonWriter writeMembers(JsonWriter out) {
        return out.name("format").value(FORMAT_VERSION).name("number").value(number).name("start").value(start.name().toLowerCase(Locale.ROOT))
                .name("before").value(before.toString()).name("after").value(after.toString()).name("start_ms").value(startMs).name("end_ms").value(endMs)
                .name("count").value(count).name("text_bytes").value(textBytes).name("previous").value(previousHash).name("hash").value(hash);
    }

    static Segment of(SummaryLine line) throws IOException {
        if (line.number("format") != FORMAT_VERSION) {
            throw new IOException("it has format version " + line.number("format") + ", which needs a later Understudy");
        }
        return new Segment(line.number("number"), Start.valueOf(line.text("start").toUpperCase(Locale.ROOT)), UuidAtom.parse(line.text("before")),
                UuidAtom.parse(line.text("after")), line.number("start_ms"), line.number("end_ms"), (int) line.number("count"), line.number("text_bytes"),
                line.text("previous"), line.text("hash"));
    }
}
