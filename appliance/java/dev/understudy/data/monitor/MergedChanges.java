package dev.understudy.data.monitor;

import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.RowChange;
import java.util.Collection;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/** What a range of transactions means to one view. Its size is bounded by the number of rows that were touched, not by how often. Not thread safe. */
final class MergedChanges {
    /** What each row takes here. */
    static final int ROW_BYTES = 96;

    private final NetChanges[] tables;
    private long startBytes = Long.MAX_VALUE;

    MergedChanges(MonitorSpec spec) {
        tables = new NetChanges[spec.size()];
    }

    /** How many rows differ. */
    int rowCount() {
        int rows = 0;
        for (NetChanges table : tables) {
            rows += table == null ? 0 : table.rows().size();
        }
        return rows;
    }

    /** The memory that the earlier versions of the rows take. Reads every change. */
    long retainedBytes() {
        return IntStream.range(0, tables.length).mapToLong(position -> Footprint.retainedBy(rows(position))).sum();
    }

    /** The {@link Commit#retainedBytes} of the commit before its changes. */
    long startBytes() {
        return startBytes;
    }

    /** The changes of the table at a position in the spec. */
    NetChanges table(int position) {
        if (tables[position] == null) {
            tables[position] = new NetChanges();
        }
        return tables[position];
    }

    Collection<RowChange> rows(int position) {
        return tables[position] == null ? List.of() : tables[position].rows();
    }

    /** Adds the changes that a view sees, of the commits after {@code from} up to {@code to}. */
    void addSeen(SharedView view, Commit from, Commit to) {
        forEachTouched(view.spec(), from, to, (touched, position) -> {
            if (view.concerns(position, touched)) {
                RowFilter filter = view.filter(position);
                for (RowChange change : touched.changes().rows()) {
                    if (filter.sees(change.before()) || filter.sees(change.after())) {
                        table(position).add(change);
                    }
                }
            }
        });
    }

    /** Adds all changes of the watched tables, for a monitor whose conditions are about to change. */
    void addAll(MonitorSpec spec, Commit from, Commit to) {
        forEachTouched(spec, from, to, (touched, position) -> touched.changes().rows().forEach(table(position)::add));
    }

    private void forEachTouched(MonitorSpec spec, Commit from, Commit to, ObjIntConsumer<Commit.Touched> consumer) {
        startBytes = Math.min(startBytes, from.retainedBytes());
        for (Commit commit = from; commit != to; ) {
            commit = commit.next();
            for (Commit.Touched touched : commit.touched()) {
                int position = spec.position(touched.changes().table());
                if (position >= 0) {
                    consumer.accept(touched, position);
                }
            }
        }
    }
}
