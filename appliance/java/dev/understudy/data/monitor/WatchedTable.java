package dev.understudy.data.monitor;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import java.util.List;

/** Which columns of a table are told about, and when. Immutable; equal when the same is told. */
final class WatchedTable {
    private final TableSchema table;
    private final int selects;
    private final List<WatchedColumn> columns;
    private final ColumnSchema[][] bySelect = new ColumnSchema[MonitorSelect.values().length][];
    private final long columnMask;
    private final boolean ephemeral;
    private final int hash;

    /** A column and the kinds of things it is part of. */
    record WatchedColumn(ColumnSchema column, int selects) {}

    /**
     * @param selects the kinds of things that are told at all
     * @param columns in the order in which they are written
     */
    WatchedTable(TableSchema table, int selects, List<WatchedColumn> columns) {
        this.table = table;
        this.selects = selects;
        this.columns = List.copyOf(columns);
        long mask = 0;
        int selectsOfAll = MonitorSelect.ALL;
        boolean anyEphemeral = false;
        ColumnSchema[] all = new ColumnSchema[columns.size()];
        for (int i = 0; i < all.length; i++) {
            all[i] = columns.get(i).column();
            mask |= all[i] == ColumnSchema.UUID ? 0 : Commit.bit(all[i].index());
            selectsOfAll &= columns.get(i).selects();
            anyEphemeral |= all[i].isEphemeral();
        }
        for (MonitorSelect select : MonitorSelect.values()) {
            bySelect[select.ordinal()] = select.isIn(selectsOfAll) ? all
                    : columns.stream().filter(c -> select.isIn(c.selects())).map(WatchedColumn::column).toArray(ColumnSchema[]::new);
        }
        this.columnMask = mask;
        this.hash = (table.index() * 31 + selects) * 31 + this.columns.hashCode();
        this.ephemeral = anyEphemeral;
    }

    TableSchema table() {
        return table;
    }

    boolean tells(MonitorSelect select) {
        return select.isIn(selects);
    }

    /** Whether anything is told after the initial contents. */
    boolean tellsChanges() {
        return tells(MonitorSelect.INSERT) || tells(MonitorSelect.DELETE) || tells(MonitorSelect.MODIFY);
    }

    /** The columns that are written when a thing of this kind is told. */
    ColumnSchema[] columns(MonitorSelect select) {
        return bySelect[select.ordinal()];
    }

    /**
     * The columns that are told at all, as bits of {@link Commit#bit}. A column that is told only when a row comes counts too, as the change may
     * be merged with the coming.
     */
    long columnMask() {
        return columnMask;
    }

    /** Whether a column is told about whose contents end with the server. */
    boolean hasEphemeral() {
        return ephemeral;
    }

    @Override
    public boolean equals(Object object) {
        return object == this || object instanceof WatchedTable other && other.table == table && other.selects == selects && other.columns.equals(columns);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
