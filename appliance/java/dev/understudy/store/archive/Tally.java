package dev.understudy.store.archive;

import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonWriter;
import java.io.IOException;
import java.util.stream.Stream;

/**
 * Figures about the transactions of a segment, so that a search by time or a chart need not read it.
 *
 * @param earliestMs the earliest date, in ms since 1970. Clocks can go back, so it need not be the first
 * @param inserted in rows, like the next two
 */
public record Tally(long earliestMs, long latestMs, long rollbacks, long inserted, long changed, long deleted) {
    public static final Tally EMPTY = new Tally(Long.MAX_VALUE, 0, 0, 0, 0, 0);

    public static Tally of(Provenance provenance, Stream<RowDelta> rows) {
        int[] counts = new int[3];
        rows.forEach(row -> counts[row.isInsert() ? 0 : row.isDelete() ? 2 : 1]++);
        return new Tally(provenance.isDated() ? provenance.dateMs() : Long.MAX_VALUE, provenance.isDated() ? provenance.dateMs() : 0,
                provenance.isRollback() ? 1 : 0, counts[0], counts[1], counts[2]);
    }

    public Tally plus(Tally other) {
        return new Tally(Math.min(earliestMs, other.earliestMs), Math.max(latestMs, other.latestMs), rollbacks + other.rollbacks, inserted + other.inserted,
                changed + other.changed, deleted + other.deleted);
    }

    public long rows() {
        return inserted + changed + deleted;
    }

    JsonWriter writeMembers(JsonWriter out) {
        return out.name("earliest_ms").value(earliestMs).name("latest_ms").value(latestMs).name("rollbacks").value(rollbacks)
                .name("inserted").value(inserted).name("changed").value(changed).name("deleted").value(deleted);
    }

    static Tally read(SummaryLine line) throws IOException {
        return new Tally(line.number("earliest_ms"), line.number("latest_ms"), line.number("rollbacks"), line.number("inserted"), line.number("changed"),
                line.number("deleted"));
    }
}
