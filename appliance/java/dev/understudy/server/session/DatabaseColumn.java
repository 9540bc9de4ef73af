package dev.understudy.server.session;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.schema.BaseType;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.ColumnName;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A column of a database that configures the server: the form {@code db:DB,TABLE,COLUMN} (ovsdb-server(1), "--remote"). */
record DatabaseColumn(String text, ServedDatabase database, TableSchema table, ColumnSchema column) {
    static boolean looksLike(String text) {
        return ColumnName.looksLike(text);
    }

    /**
     * Finds a column; returns null while the database is not available and its copy lacks the column, which a later schema may have.
     *
     * @throws AdministrationException in the peer's words, when there is no such column
     */
    static DatabaseColumn find(String text, Databases databases) {
        ColumnName name = ColumnName.parse(text);
        ServedDatabase database = databases.get(name.database());
        if (database == null) {
            throw name.noDatabase();
        }
        TableSchema table = database.schema().table(name.table());
        if (!database.model().hasContents() || !database.model().isAvailable() && (table == null || table.column(name.column()) == null)) {
            return null;
        }
        return new DatabaseColumn(text, database, table, name.in(database.schema()));
    }

    /** The table to which the column refers, or null. */
    TableSchema referredTable() {
        BaseType key = column.type().key();
        return key.reference() == null ? null : database.schema().table(key.reference().table());
    }

    /** Whether a transaction touched what this column says. */
    boolean isTouchedBy(Changes changes) {
        TableSchema referred = referredTable();
        for (TableChanges change : changes.tables()) {
            if (change.table() == table || change.table() == referred) {
                return true;
            }
        }
        return false;
    }

    /** The database as it is. Waits for its writer, so not for I/O loops. */
    DatabaseSnapshot snapshot() {
        CompletableFuture<DatabaseSnapshot> snapshot = new CompletableFuture<>();
        database.model().withSnapshot(snapshot::complete, null);
        return snapshot.join();
    }

    /** All atoms that the column holds in any row. */
    List<Atom> atoms(DatabaseSnapshot snapshot) {
        List<Atom> atoms = new ArrayList<>();
        snapshot.tables().get(table.index()).forEach(row -> row.get(column).forEachAtom(atoms::add));
        return atoms;
    }

    /** The first string in the column that is not empty, or null. */
    String firstString() {
        for (Atom atom : atoms(snapshot())) {
            if (atom instanceof StringAtom string && string.utf8().length > 0) {
                return string.text();
            }
        }
        return null;
    }
}
