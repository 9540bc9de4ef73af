package dev.understudy.data.monitor;

import dev.understudy.data.engine.RowChange;
import dev.understudy.data.value.UuidAtom;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** What several transactions did together to one table: each row before the first and after the last. A row that came and went is left out. */
final class NetChanges {
    private final Map<UuidAtom, RowChange> rows = new LinkedHashMap<>();

    void add(RowChange change) {
        rows.merge(change.uuid(), change, (first, last) -> first.before() == null && last.after() == null ? null : new RowChange(first.before(), last.after()));
    }

    /** Replaces the change of a row. */
    void put(RowChange change) {
        rows.put(change.uuid(), change);
    }

    /** Null if the row has not changed. */
    RowChange get(UuidAtom uuid) {
        return rows.get(uuid);
    }

    Collection<RowChange> rows() {
        return rows.values();
    }
}
