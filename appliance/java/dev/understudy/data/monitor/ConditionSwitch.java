package dev.understudy.data.monitor;

import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonWriter;
import java.util.List;
import java.util.function.Consumer;

/**
 * A monitor on its way from one set of conditions to another (monitor_cond_change). On the session's thread: {@link #catchUp}, whose update is sent under the
 * old id; then {@link #run}, on any thread; then on the session's thread {@link #finish}, whose update is sent under the new id, and the reply.
 */
public final class ConditionSwitch {
    private final Monitor monitor;
    private final Monitors monitors;
    private final ConditionChange change;
    private final SharedViewKey next;
    private final SharedView view;
    private HistorySnapshot moment;
    private byte[] body;

    ConditionSwitch(Monitors monitors, Monitor monitor, ConditionChange change, List<RowFilter> filters) {
        this.monitors = monitors;
        this.monitor = monitor;
        this.change = change;
        this.view = monitor.view();
        this.next = new SharedViewKey(view.spec(), filters, view.key().format());
    }

    /** Whether no condition changes, so that {@link #finish} may follow at once, without a moment. */
    public boolean isEmpty() {
        return next.equals(view.key());
    }

    /**
     * Sets the moment at which the conditions change, which must not have been taken before the switch was prepared.
     *
     * @return what the client is to be told first, or null when that is nothing
     */
    public Update catchUp(HistorySnapshot atMoment) {
        moment = atMoment;
        return monitor.catchUp(atMoment);
    }

    /** Whether {@link #run} takes so little time that it may run on the session's thread. Known after {@link #catchUp}. */
    public boolean isSmall() {
        int rows = 0;
        for (int i = 0; i < view.spec().size(); i++) {
            rows += isChanged(i) ? view.table(moment, i).rowCount() : 0;
        }
        return rows <= monitors.limits().scannedRows();
    }

    /** Finds the rows that come into sight and go out of it. */
    public void run() {
        JsonWriter writer = new JsonWriter(1 << 10);
        writer.put('{');
        for (int i = 0; i < view.spec().size(); i++) {
            if (isChanged(i)) {
                writeTable(writer, i);
            }
        }
        if (writer.length() > 1) {
            body = writer.put('}').toByteArray();
        }
    }

    private void writeTable(JsonWriter writer, int position) {
        RowFilter before = view.filter(position);
        RowFilter after = next.filters().get(position);
        RowWriter rows = view.writer(position);
        int start = view.openTable(writer, position);
        int empty = writer.length();
        forEachSeenOnlyBy(after, before, position, row -> rows.writeChange(writer, null, row));
        forEachSeenOnlyBy(before, after, position, row -> rows.writeChange(writer, row, null));
        view.closeTable(writer, start, empty);
    }

    private void forEachSeenOnlyBy(RowFilter one, RowFilter other, int position, Consumer<Row> consumer) {
        if (other == RowFilter.ALL) {
            return;
        }
        for (RowIndexes.Part part : monitors.indexes().select(view.table(moment, position), one.without(other))) {
            for (Row row : part.rows()) {
                if (part.wants(row) && !other.sees(row)) {
                    consumer.accept(row);
                }
            }
        }
    }

    private boolean isChanged(int position) {
        return !view.filter(position).equals(next.filters().get(position));
    }

    /**
     * Makes the new conditions and the new id those of the monitor.
     *
     * @return what the client is to be told under the new id, which may be a transaction id without any row, or null when that is nothing
     */
    public Update finish() {
        return monitor.change(change, next, moment == null ? null : moment.commit(), body);
    }
}
