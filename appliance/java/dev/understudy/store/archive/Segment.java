package dev.understudy.store.archive;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.util.Locale;
import java.util.stream.Stream;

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
 * @param uptimeMs for how long servers had kept the archive when the summary was written. Unlike a date, it never jumps
 * @param tally null in a segment of version 1, whose uptime is 0
 */
public record Segment(long number, Start start, UuidAtom before, UuidAtom after, long startMs, long endMs, int count, long textBytes, String previousHash,
        String hash, long uptimeMs, Tally tally) {
    private static final int FORMAT_VERSION = 2;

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
        return new Segment(number, start, id, id, dateMs, dateMs, 0, 0, previousHash, "", 0, Tally.EMPTY);
    }

    Segment with(UuidAtom nextAfter, int nextCount, long nextTextBytes, Tally nextTally) {
        return new Segment(number, start, before, nextAfter, startMs, Math.max(endMs, nextTally.latestMs()), nextCount, nextTextBytes, previousHash, hash,
                uptimeMs, nextTally);
    }

    Segment stamped(long nextUptimeMs, String nextHash) {
        return new Segment(number, start, before, after, startMs, endMs, count, textBytes, previousHash, nextHash, nextUptimeMs, tally);
    }

    boolean isOpen() {
        return hash.isEmpty();
    }

    JsonWriter writeMembers(JsonWriter out) {
        out.name("format").value(FORMAT_VERSION).name("number").value(number).name("start").value(start.name().toLowerCase(Locale.ROOT))
                .name("before").value(before.toString()).name("after").value(after.toString()).name("start_ms").value(startMs).name("end_ms").value(endMs)
                .name("count").value(count).name("text_bytes").value(textBytes).name("previous").value(previousHash).name("hash").value(hash);
        return tally.writeMembers(out.name("uptime_ms").value(uptimeMs));
    }

    static Segment of(SummaryLine line) throws IOException {
        if (line.number("format") > FORMAT_VERSION) {
            throw new IOException("it has format version " + line.number("format") + ", which needs a newer release of Understudy");
        }
        boolean hasTally = line.number("format") > 1;
        long textBytes = line.number("text_bytes");
        return new Segment(line.number("number"), start(line.text("start")), line.uuid("before"), line.uuid("after"), line.number("start_ms"),
                line.number("end_ms"), line.number("count", 0, textBytes), textBytes, line.text("previous"), line.text("hash"),
                hasTally ? line.number("uptime_ms") : 0, hasTally ? Tally.read(line) : null);
    }

    private static Start start(String word) throws IOException {
        return Stream.of(Start.values()).filter(start -> start != Start.FAULT && start.name().equalsIgnoreCase(word)).findFirst()
                .orElseThrow(() -> SummaryLine.invalid("start"));
    }
}
