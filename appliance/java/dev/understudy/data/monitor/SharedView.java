package dev.understudy.data.monitor;

import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/** What all monitors see that ask for the same tables, columns, conditions and format. Thread-safe. */
final class SharedView {
    /** How many updates are remembered for other monitors that are behind by the same range. */
    private static final int RANGES_REMEMBERED = 8;
    private static final int FIRST_BUFFER_BYTES = 1 << 10;

    private final SharedViewKey key;
    private final MonitorSpec spec;
    private final RowWriter[] writers;
    private final long[] interest;
    private final boolean ephemeral;
    private final MonitorStatistics statistics;
    private final ArrayDeque<Range> ranges = new ArrayDeque<>(0);

    /** The update for the commits after one up to another; null when it tells nothing. By number, so as to keep no commit in memory. */
    private record Range(long from, long to, Update update) {}

    SharedView(SharedViewKey key, MonitorStatistics statistics) {
        this.key = key;
        this.spec = key.spec();
        this.statistics = statistics;
        this.writers = new RowWriter[spec.size()];
        this.interest = new long[spec.size()];
        boolean anyEphemeral = spec.hasEphemeral();
        for (int i = 0; i < writers.length; i++) {
            writers[i] = new RowWriter(spec.get(i), key.format());
            interest[i] = spec.get(i).columnMask() | filter(i).columnMask();
            anyEphemeral |= filter(i).hasEphemeral();
        }
        this.ephemeral = anyEphemeral;
    }

    SharedViewKey key() {
        return key;
    }

    MonitorSpec spec() {
        return spec;
    }

    RowFilter filter(int position) {
        return key.filters().get(position);
    }

    RowWriter writer(int position) {
        return writers[position];
    }

    TableSnapshot table(HistorySnapshot moment, int position) {
        return moment.snapshot().tables().get(spec.get(position).table().index());
    }

    /** Whether it depends on columns whose contents end with the server. */
    boolean hasEphemeral() {
        return ephemeral;
    }

    /** The transaction id from which a client may continue that knows all up to a commit. */
    UuidAtom lastId(Commit commit) {
        return ephemeral ? commit.exactId() : commit.lastPersistentId();
    }

    /**
     * Whether the changes of a table may matter to the client. What is not told by itself may matter still when it is merged: a row that goes and comes again
     * has changed.
     */
    boolean concerns(int position, Commit.Touched touched) {
        return spec.get(position).tellsChanges() && (touched.membership() || (touched.columns() & interest[position]) != 0);
    }

    /**
     * What the commits after {@code from} up to {@code to} mean to a client; null when it is nothing.
     *
     * @param merge adds the changes of the range, unless another monitor has just had the same update
     */
    Update update(Commit from, Commit to, Consumer<MergedChanges> merge) {
        Range known = find(from, to);
        if (known != null) {
            statistics.countShared(known.update() == null ? 0 : 1);
            return known.update();
        }
        MergedChanges merged = new MergedChanges(spec);
        merge.accept(merged);
        Update update = encode(merged, lastId(to));
        remember(new Range(from.sequence(), to.sequence(), update));
        return update;
    }

    private synchronized Range find(Commit from, Commit to) {
        for (Range range : ranges) {
            if (range.from() == from.sequence() && range.to() == to.sequence()) {
                return range;
            }
        }
        return null;
    }

    private synchronized void remember(Range range) {
        if (ranges.size() == RANGES_REMEMBERED) {
            ranges.removeFirst();
        }
        ranges.addLast(range);
    }

    synchronized void forgetUpdates() {
        ranges.clear();
    }

    /** What merged changes mean to a client, or null when it is nothing. */
    Update encode(MergedChanges merged, UuidAtom lastId) {
        if (merged.rowCount() == 0) {
            return null;
        }
        JsonWriter writer = new JsonWriter(FIRST_BUFFER_BYTES).put('{');
        for (int position = 0; position < spec.size(); position++) {
            RowFilter filter = filter(position);
            int start = openTable(writer, position);
            int empty = writer.length();
            for (RowChange row : merged.rows(position)) {
                writers[position].writeChange(writer, filter.sees(row.before()) ? row.before() : null, filter.sees(row.after()) ? row.after() : null);
            }
            closeTable(writer, start, empty);
        }
        if (writer.length() == 1) {
            return null;
        }
        statistics.countEncoded();
        return new Update(List.of(writer.put('}').toByteArray()), lastId);
    }

    /** Begins the member of a table, and returns where the text ended before it. */
    int openTable(JsonWriter writer, int position) {
        int start = writer.length();
        writer.name(spec.get(position).table().encodedName()).put('{');
        return start;
    }

    /** Ends the member of a table, or takes it back when nothing was written into it. */
    void closeTable(JsonWriter writer, int start, int empty) {
        if (writer.length() == empty) {
            writer.truncate(start);
        } else {
            writer.put('}');
        }
    }
}
