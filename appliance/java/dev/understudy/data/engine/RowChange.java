package dev.understudy.data.engine;

import dev.understudy.data.value.UuidAtom;

/**
 * What happened to one row: inserted when {@code before} is null, deleted when {@code after} is null, else modified. Never are both null.
 */
public record RowChange(Row before, Row after) {
    public RowChange {
        if (before == null && after == null) {
            throw new IllegalArgumentException("a row change needs an old or a new row");
        }
    }

    public UuidAtom uuid() {
        return after != null ? after.uuid() : before.uuid();
    }

    public boolean isInsert() {
        return before == null;
    }

    public boolean isDelete() {
        return after == null;
    }

    public boolean isModify() {
        return before != null && after != null;
    }
}
