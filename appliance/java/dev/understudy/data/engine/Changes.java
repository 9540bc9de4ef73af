package dev.understudy.data.engine;

import dev.understudy.data.schema.ColumnSchema;
import java.util.Arrays;
import java.util.List;

/** What one transaction did to a database: its tables that changed, each once. Immutable. */
public record Changes(List<TableChanges> tables) {
    public static final Changes NONE = new Changes(List.of());

    public Changes {
        tables = List.copyOf(tables);
    }

    public boolean isEmpty() {
        return tables.isEmpty();
    }

    /** Whether anything changed that outlives the server: a row came or went, or a column that is not ephemeral changed. */
    public boolean isPersistent() {
        for (int t = 0; t < tables.size(); t++) {
            TableChanges table = tables.get(t);
            for (int r = 0; r < table.rows().size(); r++) {
                RowChange row = table.rows().get(r);
                if (!row.isModify()) {
                    return true;
                }
                for (int c = 0; c < table.table().columns().size(); c++) {
                    ColumnSchema column = table.table().columns().get(c);
                    if (!column.isEphemeral() && row.changes(column.index())) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** What would lead from the state after these changes to that before them. */
    public Changes inverse() {
        TableChanges[] inverse = new TableChanges[tables.size()];
        for (int t = 0; t < inverse.length; t++) {
            List<RowChange> rows = tables.get(t).rows();
            RowChange[] back = new RowChange[rows.size()];
            Arrays.setAll(back, r -> rows.get(r).inverse());
            inverse[t] = new TableChanges(tables.get(t).table(), List.of(back));
        }
        return new Changes(List.of(inverse));
    }

    public int rowCount() {
        int rows = 0;
        for (TableChanges table : tables) {
            rows += table.rows().size();
        }
        return rows;
    }
}
