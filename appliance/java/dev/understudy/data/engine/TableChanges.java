package dev.understudy.data.engine;

import dev.understudy.data.schema.TableSchema;
import java.util.List;

/** What happened to the rows of one table; each row occurs once. */
public record TableChanges(TableSchema table, List<RowChange> rows) {
    /** A short copy is one object and no array: the history keeps it, so the collector has to move it. */
    public TableChanges {
        rows = List.copyOf(rows);
    }
}
