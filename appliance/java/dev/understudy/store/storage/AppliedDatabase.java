package dev.understudy.store.storage;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.RowChange;
import dev.understudy.data.engine.TableChanges;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.FileReplay;
import dev.understudy.store.record.Fork;
import dev.understudy.store.record.HistoryEntry;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecentRecords;
import dev.understudy.store.record.TransactionReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The database that the records of a file make, as far as they are applied, and what the last of them changed. Used by the database's writer. */
final class AppliedDatabase {
    private final RecentRecords recent;
    private final List<Fork> forks;
    private Database database;
    private volatile Position applied;
    /** Applies records to {@link #database}; made when there is one to apply. */
    private TransactionReader reader;

    AppliedDatabase(FileReplay replay) {
        this.recent = replay.recent();
        this.forks = new ArrayList<>(replay.forks());
        this.database = replay.database();
        this.applied = replay.applied();
    }

    Database database() {
        return database;
    }

    /** The position up to which records are applied. */
    Position applied() {
        return applied;
    }

    /** What the last records changed. */
    RecentRecords recent() {
        return recent;
    }

    List<Fork> forks() {
        return List.copyOf(forks);
    }

    /** A transaction that was executed here became a record. */
    void executed(Position position, Changes changes, Provenance provenance, long lengthBytes) {
        applied = position;
        recent.add(position, changes, provenance, lengthBytes);
    }

    /** An epoch that begins here became a record. */
    void executed(Position position, Fork fork, long lengthBytes) {
        executed(position, Changes.NONE, Provenance.NONE, lengthBytes);
        forks.add(fork);
    }

    /** Refuses what is only possible when all records are applied. */
    void requireApplied(Position end) {
        if (applied.index() != end.index()) {
            throw new IllegalStateException("the log is at position " + end.text() + ", but the database is at " + applied.text());
        }
    }

    /** Applies the next record; when it does not fit, nothing of it. */
    HistoryEntry apply(LogRecord record) {
        if (record.position().index() != applied.index() + 1) {
            throw new IllegalStateException("record " + record.position().text() + " cannot be applied after " + applied.text());
        }
        reader = reader == null ? new TransactionReader(database) : reader;
        try {
            Changes changes = reader.apply(record.reader());
            Provenance provenance = reader.provenance();
            executed(record.position(), changes, provenance, record.size());
            if (reader.fork() != null) {
                forks.add(reader.fork());
            }
            return new HistoryEntry(record.position(), changes, provenance);
        } catch (JsonException e) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "record " + record.position().text() + " is not valid JSON (" + e.getMessage() + ")");
        }
    }

    /** The database was brought back to where it was at a position. */
    void rewind(Position toPosition) {
        if (applied.index() > toPosition.index()) {
            applied = toPosition;
            recent.rewind(toPosition);
            forks.removeIf(fork -> fork.parent().index() >= toPosition.index());
        }
    }

    /**
     * Brings the database back to where it was at a position, if it is known what came after.
     *
     * @return what that changed, as one transaction; null when it is not known or something else changed rows in between, and nothing happened
     */
    Changes recede(Position toPosition) {
        List<Changes> newestFirst = recent.after(toPosition.index());
        if (newestFirst == null) {
            return null;
        }
        Changes back = back(newestFirst);
        try {
            database.revert(back.inverse());
        } catch (OvsdbException e) {
            return null;
        }
        rewind(toPosition);
        return back;
    }

    /** What leads from the database back to what it was before its last records, as one transaction, whatever left no record since. */
    private Changes back(List<Changes> newestFirst) {
        Map<TableSchema, Map<UuidAtom, Row>> past = new LinkedHashMap<>();
        for (Changes changes : newestFirst) {
            for (TableChanges table : changes.tables()) {
                Map<UuidAtom, Row> rows = past.computeIfAbsent(table.table(), schema -> new LinkedHashMap<>());
                table.rows().forEach(row -> rows.put(row.uuid(), row.before()));
            }
        }
        List<TableChanges> tables = new ArrayList<>();
        past.forEach((schema, rows) -> {
            List<RowChange> changes = new ArrayList<>();
            rows.forEach((uuid, then) -> {
                Row now = database.row(schema, uuid);
                if (now != then) {
                    changes.add(new RowChange(now, then));
                }
            });
            if (!changes.isEmpty()) {
                tables.add(new TableChanges(schema, changes));
            }
        });
        return tables.isEmpty() ? Changes.NONE : new Changes(tables);
    }

    /** Another database, which may be of another schema, takes its place, and nothing is known of how it came about. */
    void replace(Database next, Position position) {
        recent.reset(position);
        forks.clear();
        applied = position;
        use(next);
    }

    /** Another object holds the database as it was at a position that this one has reached. */
    void use(Database past, Position position) {
        rewind(position);
        use(past);
    }

    private void use(Database next) {
        database = next;
        reader = null;
    }
}
