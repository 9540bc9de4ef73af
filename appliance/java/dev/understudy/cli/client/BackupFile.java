package dev.understudy.cli.client;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.RowReader;
import dev.understudy.store.record.RowVisitor;
import dev.understudy.store.storage.DatabaseFile;
import dev.understudy.store.storage.FileOptions;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.EnumSet;

/**
 * The contents of a database file. A file with all rows in one long record, as a backup is, is read row by row. Of any other the rows are held, as later
 * records change what earlier ones say. A file that is damaged is refused, as nothing says what is missing.
 */
interface BackupFile extends AutoCloseable {
    /** Takes the rows of a file. */
    @FunctionalInterface
    interface Taker {
        /** Takes a row, with its contents by column index. */
        void take(TableSchema table, UuidAtom uuid, Datum[] columns);
    }

    DatabaseSchema schema();

    /**
     * Shows all rows. What was shown counts only when this returns: a long file is checked while it is read.
     *
     * @throws OvsdbException when it is damaged
     */
    void forEachRow(Taker taker);

    @Override
    void close();

    /** Opens a file, whose name may be gone afterwards. */
    static BackupFile open(Path path) {
        return isOneLongRecord(path) ? new Streamed(path) : new Held(path);
    }

    private static boolean isOneLongRecord(Path path) {
        try (RecordFile file = RecordFile.open(path, EnumSet.of(FileKind.STANDALONE))) {
            boolean hasSchema = file.next();
            return hasSchema && file.next() && file.isLarge() && !file.next();
        } catch (OvsdbException damaged) {
            return false;
        }
    }

    /** Held as a whole. */
    final class Held implements BackupFile {
        private final DatabaseSnapshot contents;

        private Held(Path path) {
            try (DatabaseFile file = DatabaseFile.openWhole(path, FileOptions.readOnly(new SecureRandom()::nextLong))) {
                contents = file.database().snapshot();
            }
        }

        @Override
        public DatabaseSchema schema() {
            return contents.schema();
        }

        @Override
        public void forEachRow(Taker taker) {
            contents.tables().forEach(table -> table.forEach(row -> taker.take(table.schema(), row.uuid(), row.copyColumns())));
        }

        @Override
        public void close() {}
    }

    /** Read row by row. */
    final class Streamed implements BackupFile {
        private static final int INTERNER_CAPACITY = 1 << 14;

        private final RecordFile file;
        private final DatabaseSchema schema;

        private Streamed(Path path) {
            file = RecordFile.open(path, EnumSet.of(FileKind.STANDALONE));
            file.next();
            schema = file.schema();
            file.next();
        }

        @Override
        public DatabaseSchema schema() {
            return schema;
        }

        @Override
        public void forEachRow(Taker taker) {
            RowReader rows = new RowReader(schema, new Interner(INTERNER_CAPACITY));
            file.visit(new RowVisitor(schema) {
                @Override
                protected void row(TableSchema table, UuidAtom uuid, JsonReader value) {
                    rows.use(value);
                    taker.take(table, uuid, rows.readNew(table));
                }
            });
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
