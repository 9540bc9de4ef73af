package dev.understudy.store.record;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;

/** Is shown the rows of a transaction that fits a schema; one that does not is refused. */
public abstract class RowVisitor implements TransactionVisitor {
    private final DatabaseSchema schema;
    private TableSchema table;

    protected RowVisitor(DatabaseSchema schema) {
        this.schema = schema;
    }

    /** @param value stands at what the record says of the row and must be left behind it */
    protected abstract void row(TableSchema table, UuidAtom uuid, JsonReader value);

    @Override
    public final void table(String name) {
        table = schema.table(name);
        if (table == null) {
            throw new OvsdbException(ErrorTag.UNKNOWN_TABLE, "No table named " + name + ".");
        }
    }

    @Override
    public final void row(byte[] text, int from, int to, JsonReader value) {
        UuidAtom uuid = UuidAtom.parse(text, from, to);
        if (uuid == null) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "a row of table " + table.name() + " has an invalid UUID");
        }
        row(table, uuid, value);
    }
}
