package dev.understudy.store.archive;

import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.store.record.ExactDatumWriter;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A line of a segment: {@code [ID,DATE,CLIENT,COMMENT,{TABLE:{UUID:[REMOVED,ADDED]}}]}, where the last two are as in {@link RowDelta}. Its rows are parsed on
 * request.
 */
public final class ArchivedTransaction {
    private final Path file;
    private final Point after;
    private final String id;
    private final Provenance provenance;
    private final Supplier<JsonReader> reader;
    /** From the start of the line, which moves when its segment is closed. */
    private final int rowsOffset;

    ArchivedTransaction(Path file, Point after, JsonReader line, Supplier<JsonReader> again) {
        this.file = file;
        this.after = after;
        this.reader = again;
        int lineStart = line.position();
        line.beginArray();
        line.nextElement();
        id = line.readString();
        if (id.length() < TransactionId.MIN_DIGITS || !id.chars().allMatch(HexFormat::isHexDigit)) {
            throw new JsonException("a transaction has an invalid id");
        }
        line.nextElement();
        long dateMs = line.readLong();
        line.nextElement();
        String client = line.readString();
        line.nextElement();
        provenance = new Provenance(dateMs, client, line.readString());
        line.nextElement();
        rowsOffset = line.position() - lineStart;
    }

    /** @param rows table by table */
    static void write(JsonWriter out, String id, Provenance provenance, List<RowDelta> rows) {
        out.beginArray().value(id).value(provenance.dateMs()).value(provenance.client()).value(provenance.comment()).beginObject();
        TableSchema table = null;
        for (RowDelta row : rows) {
            if (row.table() != table) {
                (table == null ? out : out.endObject()).name(row.table().encodedName()).beginObject();
                table = row.table();
            }
            out.uuidName(row.uuid().high(), row.uuid().low()).beginArray();
            write(out, row, row.removed());
            write(out, row, row.added());
            out.endArray();
        }
        out.endObject().endObject().endArray().put('\n');
    }

    private static void write(JsonWriter out, RowDelta row, Datum[] columns) {
        if (columns == null) {
            out.nullValue();
            return;
        }
        out.beginObject();
        for (ColumnSchema column : row.table().columns()) {
            if (row.concerns(column)) {
                ExactDatumWriter.write(out.name(column.encodedName()), column.type(), columns[column.index()]);
            }
        }
        out.endObject();
    }

    public Point before() {
        return new Point(after.segment(), after.count() - 1);
    }

    public Point after() {
        return after;
    }

    public String id() {
        return id;
    }

    public Provenance provenance() {
        return provenance;
    }

    /**
     * Parses one row at a time, as the stream is consumed.
     *
     * @throws ArchiveException when they are malformed
     * @throws OvsdbException when a value does not match the parser's schema
     */
    public Stream<RowDelta> rows(RowParser parser) {
        return rows(parser, _ -> true);
    }

    /** Skips the values of the rows that are not wanted. */
    public Stream<RowDelta> rows(RowParser parser, Predicate<RowKey> isWanted) {
        return Stream.of(rowsText()).mapMulti((text, consumer) -> parse(() -> parser.forEachDelta(text, isWanted, consumer)));
    }

    /** Is faster than {@link #rows}, because it skips all values. */
    public void forEachSize(RowParser parser, Predicate<RowKey> isWanted, Consumer<RowSize> consumer) {
        parse(() -> parser.forEachSize(rowsText(), isWanted, consumer));
    }

    private JsonReader rowsText() {
        JsonReader line = reader.get();
        line.seek(line.position() + rowsOffset);
        return line;
    }

    private void parse(Runnable parsing) {
        try {
            parsing.run();
        } catch (JsonException e) {
            throw Archive.damaged(file, e.getMessage());
        }
    }
}
