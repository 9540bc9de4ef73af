package dev.understudy.data.monitor;

import dev.understudy.data.value.UuidAtom;
import java.util.List;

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
    private Update rows;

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
        int scanned = 0;
        for (int i = 0; i < view.spec().size(); i++) {
            scanned += isChanged(i) ? view.table(moment, i).rowCount() : 0;
        }
        return scanned <= monitors.limits().scannedRows();
    }

    /** Finds the rows that come into sight and go out of it. Returns how many of them are not encoded yet, at most. */
    public int run() {
        monitors.dumps().begin(view.spec());
        rows = Update.now(new Dump(monitors, view, this::plan), UuidAtom.ZERO);
        return rows == null ? 0 : rows.snapshotRows();
    }

    private void plan(Dump dump) {
        for (int i = 0; i < view.spec().size(); i++) {
            if (isChanged(i)) {
                dump.add(moment, i, MonitorSelect.INSERT, next.filters().get(i), view.filter(i));
                dump.add(moment, i, MonitorSelect.DELETE, view.filter(i), next.filters().get(i));
            }
        }
    }

    /** In place of {@link #finish}: leaves the monitor with its old conditions. */
    public void abandon() {
        monitor.keepConditions();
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
        return monitor.change(change, next, moment == null ? null : moment.commit(), rows);
    }
}
