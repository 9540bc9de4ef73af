package dev.understudy.data.engine;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatumText;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import java.util.List;

/** The error for two rows that agree in all columns of an index, with the history of both. */
final class UniqueViolation {
    private static final String INSERTED = "was inserted by this transaction.";

    private UniqueViolation() {}

    static OvsdbException of(Transaction.TableEdits edits, int index, RowEdit edit, int otherSlot) {
        Table table = edits.table;
        List<ColumnSchema> columns = table.schema().indexes().get(index);
        return of(table.schema(), columns, edit.after(), history(edit, columns), table.row(otherSlot), history(edits.find(otherSlot), columns));
    }

    static OvsdbException ofInserted(TableSchema table, int index, Row row, Row other) {
        return of(table, table.indexes().get(index), row, INSERTED, other, INSERTED);
    }

    /** Names the rows in an order that depends on what they hold, not on which was there first: so the same mistake gives the same text. */
    private static OvsdbException of(TableSchema table, List<ColumnSchema> columns, Row row, String history, Row other, String otherHistory) {
        String names = enumeration(columns.stream().map(column -> '"' + column.name() + '"').toList());
        String one = ", with UUID " + row.uuid() + ", " + history;
        String another = ", with UUID " + other.uuid() + ", " + otherHistory;
        boolean isFirst = compare(table, row, other) >= 0;
        return new OvsdbException(ErrorTag.CONSTRAINT_VIOLATION, "Transaction causes multiple rows in \"" + table.name()
                + "\" table to have identical values (" + values(row, columns) + ") for index on column" + (columns.size() > 1 ? "s " : " ")
                + names + ".  First row" + (isFirst ? one : another) + "  Second row" + (isFirst ? another : one));
    }

    private static int compare(TableSchema table, Row one, Row other) {
        return table.columns().stream().mapToInt(column -> one.get(column).compareTo(other.get(column))).filter(order -> order != 0).findFirst().orElse(0);
    }

    private static String values(Row row, List<ColumnSchema> columns) {
        return enumeration(columns.stream().map(column -> DatumText.of(column.type(), row.get(column))).toList());
    }

    private static String enumeration(List<String> items) {
        int last = items.size() - 1;
        return switch (items.size()) {
            case 1 -> items.getFirst();
            case 2 -> items.getFirst() + " and " + items.getLast();
            default -> String.join(", ", items.subList(0, last)) + ", and " + items.getLast();
        };
    }

    private static String history(RowEdit edit, List<ColumnSchema> columns) {
        if (edit == null || edit.before != null && edit.after().sameContents(edit.before)) {
            return "existed in the database before this transaction and was not modified by the transaction.";
        } else if (edit.before == null) {
            return INSERTED;
        } else if (columns.stream().noneMatch(column -> edit.after().differsIn(column.index(), edit.before))) {
            return "existed in the database before this transaction, which modified some of the row's columns but not any columns in this index.";
        }
        return "had the following index values before the transaction: " + values(edit.before, columns) + ".";
    }
}
