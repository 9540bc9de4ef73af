package dev.understudy.store.archive;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.schema.TableSchema;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;

/** The deltas of a transaction. They are several times as large as its packed rows, so only the first ones are kept, and the others are made on each access. */
final class UnpackingDeltas extends AbstractList<RowDelta> {
    private static final int KEPT_LIMIT_BYTES = 256 << 10;

    private final List<RowDelta> kept = new ArrayList<>();
    private final List<TableSchema> otherTables = new ArrayList<>();
    private final List<RowChange> otherRows = new ArrayList<>();

    UnpackingDeltas(Changes changes) {
        long keptBytes = 0;
        for (TableChanges table : changes.tables()) {
            for (RowChange row : table.rows()) {
                RowDelta delta = RowDelta.of(table.table(), row);
                if (delta != null && keptBytes < KEPT_LIMIT_BYTES) {
                    keptBytes += delta.footprintBytes();
                    kept.add(delta);
                } else if (delta != null) {
                    otherTables.add(table.table());
                    otherRows.add(row);
                }
            }
        }
    }

    @Override
    public RowDelta get(int index) {
        return index < kept.size() ? kept.get(index) : RowDelta.of(otherTables.get(index - kept.size()), otherRows.get(index - kept.size()));
    }

    @Override
    public int size() {
        return kept.size() + otherRows.size();
    }
}
