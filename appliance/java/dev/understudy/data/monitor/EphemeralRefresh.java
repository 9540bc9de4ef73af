package dev.understudy.data.monitor;

import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomType;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Corrects the ephemeral columns of a client that resumes with values from another server, or from before a restart.
 *
 * <p>An update holds the new value of a scalar, but only the difference of a map. So the map {@code status} of a remote takes two updates. The first gives
 * every key that a server may write the empty string, whatever the client has. The second is the difference from there. Other sets and maps have no known keys.
 */
final class EphemeralRefresh {
    /** With more rows to correct, the client downloads everything, which is sent in parts. */
    private static final int ROWS_LIMIT = 500_000;
    private static final AtomMap BLANK_STATUS = AtomMap.ofSortedPairs(Stream.of("bound_port", "last_error", "locks_held", "locks_lost", "locks_waiting",
            "n_connections", "sec_since_connect", "sec_since_disconnect", "state").flatMap(key -> Stream.of(key, "")).map(StringAtom::of).toArray(Atom[]::new));
    /** Equal to no value of a scalar column, so that the column is sent. */
    private static final Datum UNKNOWN = BLANK_STATUS;

    private final SharedView view;
    private final HistorySnapshot moment;
    private final boolean versions;

    /** @param versions whether the client's values of {@code _version} are from before a restart */
    EphemeralRefresh(SharedView view, HistorySnapshot moment, boolean versions) {
        this.view = view;
        this.moment = moment;
        this.versions = versions;
    }

    /** Whether a refresh corrects a client that has this value. */
    static boolean canOverwrite(ColumnSchema column, Datum value) {
        if (!isStatus(column)) {
            return !column.type().isComposite() || value.equals(column.defaultDatum());
        }
        AtomMap status = (AtomMap) value;
        return IntStream.range(0, status.size()).allMatch(i -> BLANK_STATUS.get(status.key(i)) != null
                && !BLANK_STATUS.get(status.key(i)).equals(status.value(i)));
    }

    private static boolean isStatus(ColumnSchema column) {
        ColumnType type = column.type();
        return column.name().equals("status") && type.isMap() && type.key().type() == AtomType.STRING && type.value().type() == AtomType.STRING
                && type.min() == 0 && type.max() == ColumnType.UNLIMITED && !type.isConstrained();
    }

    private List<ColumnSchema> columns(int position) {
        return Arrays.stream(view.spec().get(position).columns(MonitorSelect.MODIFY))
                .filter(column -> column.isEphemeral() && (versions || column != ColumnSchema.VERSION)).toList();
    }

    boolean isPossible() {
        long rows = 0;
        for (int position = 0; position < view.spec().size(); position++) {
            List<ColumnSchema> columns = columns(position);
            int count = columns.isEmpty() ? 0 : view.table(moment, position).rowCount();
            if (view.filter(position).hasEphemeral() || count > 0 && columns.stream().anyMatch(column -> column.type().isComposite() && !isStatus(column))) {
                return false;
            }
            rows += count;
        }
        return rows <= ROWS_LIMIT;
    }

    /** Turns what the client has missed into the first update, and returns the second. */
    MergedChanges apply(MergedChanges missed) {
        MergedChanges second = new MergedChanges(view.spec());
        for (int i = 0; i < view.spec().size(); i++) {
            int position = i;
            List<ColumnSchema> columns = columns(position);
            if (!columns.isEmpty()) {
                view.table(moment, position).forEach(row -> refresh(row, view.filter(position), columns, missed.table(position), second.table(position)));
            }
        }
        return second;
    }

    private static void refresh(Row row, RowFilter filter, List<ColumnSchema> columns, NetChanges first, NetChanges second) {
        RowChange missed = first.get(row.uuid());
        Row known = missed == null ? row : missed.before();
        if (!filter.sees(known) || !filter.sees(row)) {
            // An insertion has all values, but the row in it may be from before the last change of an ephemeral column.
            if (filter.sees(row)) {
                first.put(new RowChange(null, row));
            }
            return;
        }
        Datum[] before = new Datum[row.columnCount()];
        Datum[] between = new Datum[before.length];
        for (ColumnSchema column : columns) {
            if (isStatus(column)) {
                before[column.index()] = AtomMap.EMPTY;
                between[column.index()] = BLANK_STATUS;
            } else if (column != ColumnSchema.VERSION) {
                before[column.index()] = UNKNOWN;
            }
        }
        Row blank = row.with(between);
        first.put(new RowChange(known.with(before).withVersion(row.versionLow() ^ 1), blank));
        if (columns.stream().anyMatch(EphemeralRefresh::isStatus)) {
            second.put(new RowChange(blank, row));
        }
    }
}
