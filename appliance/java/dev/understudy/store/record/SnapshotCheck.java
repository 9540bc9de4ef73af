package dev.understudy.store.record;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Row;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.EnumSet;

/** Reads a compact file again, and compares each row with the database from which it was written. Holds one row at a time. */
public final class SnapshotCheck extends RowVisitor {
    private final Database written;
    private final RowReader rows;
    private long rowCount;
    private boolean differs;

    private SnapshotCheck(Database written) {
        super(written.schema());
        this.written = written;
        this.rows = new RowReader(written.schema(), written.interner());
    }

    /**
     * Whether a file holds just this database, at this position. The database must not change meanwhile.
     *
     * @throws dev.understudy.data.schema.OvsdbException when the file is damaged
     */
    public static boolean matches(FileChannel channel, String name, Database written, Position position) throws IOException {
        RecordReader records = new RecordReader(channel, name, EnumSet.of(FileKind.STANDALONE));
        records.next();
        records.whole();
        if (records.next() == null) {
            return false;
        }
        SnapshotCheck check = new SnapshotCheck(written);
        try (LargeRecord record = records.large()) {
            TransactionScan.scan(record, check);
            records.finishLarge(record);
        } catch (JsonException e) {
            return false;
        }
        CompactFile layout = CompactFile.of(channel, name);
        return !check.differs && check.rowCount == written.schema().tables().stream().mapToLong(written::rowCount).sum()
                && layout != null && layout.position().equals(position);
    }

    @Override
    protected void row(TableSchema table, UuidAtom uuid, JsonReader value) {
        rows.use(value);
        Datum[] read = rows.readNew(table);
        Row row = written.row(table, uuid);
        rowCount++;
        for (ColumnSchema column : table.columns()) {
            differs |= row == null || !column.isEphemeral() && !row.holds(column, read[column.index()]);
        }
    }
}
