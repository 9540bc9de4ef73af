package dev.understudy.pair.peering;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.store.record.RecordWriter;

/** Encodes a snapshot as a series of &lt;table-updates2&gt; objects, without its ephemeral columns. Used by one thread at a time. */
final class SnapshotParts {
    private static final byte[] INITIAL = JsonWriter.encodeName("initial");

    private final DatabaseSnapshot snapshot;
    private int table;
    private int page;
    private int place;
    private long rowCount;

    SnapshotParts(DatabaseSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    /** How many rows have been written. */
    long rowCount() {
        return rowCount;
    }

    /** Writes the next part, which ends with the row that reaches the limit. Returns whether there are more. */
    boolean write(JsonWriter out, int limitBytes) {
        out.beginObject();
        while (table < snapshot.tables().size() && out.length() < limitBytes) {
            TableSnapshot next = snapshot.tables().get(table);
            if (page < next.pageCount()) {
                write(next, out, limitBytes);
            }
            if (page == next.pageCount()) {
                page = 0;
                table++;
            }
        }
        out.endObject();
        return table < snapshot.tables().size();
    }

    private void write(TableSnapshot rows, JsonWriter out, int limitBytes) {
        out.name(rows.schema().name()).beginObject();
        while (page < rows.pageCount() && out.length() < limitBytes) {
            Row[] ofPage = rows.page(page);
            while (place < ofPage.length && out.length() < limitBytes) {
                Row row = ofPage[place++];
                if (row != null) {
                    out.uuidName(row.uuid().high(), row.uuid().low()).put('{').name(INITIAL);
                    RecordWriter.writeValues(out, rows.schema(), row);
                    out.endObject();
                    rowCount++;
                }
            }
            if (place == ofPage.length) {
                place = 0;
                page++;
            }
        }
        out.endObject();
    }
}
