package dev.understudy.store.archive;

import dev.understudy.data.schema.TableSchema;

/**
 * How large the text of an archived change to one row is. The UUID counts if the row came or went.
 *
 * @param oldBytes of the values that went; 0 if the row was inserted
 * @param newBytes of the values that came; 0 if the row was deleted
 */
public record RowSize(TableSchema table, long oldBytes, long newBytes) {
    public boolean isInsert() {
        return oldBytes == 0;
    }

    public boolean isDelete() {
        return newBytes == 0;
    }

    /** As {@link RowDelta#action}. */
    public String action() {
        return isInsert() ? "inserted" : isDelete() ? "deleted" : "changed";
    }
}
