package dev.understudy.data.engine;

import dev.understudy.data.schema.TableSchema;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The rows of one table at one moment. Immutable; any thread may read it. Its pages keep their identity from one snapshot to the next as long as no row in
 * them changed, so that what was made of a page may be used again.
 */
public final class TableSnapshot {
    private final TableSchema schema;
    /** Null if they are computed. */
    private final Row[][] pages;
    private final int pageCount;
    private final IntFunction<Row[]> computer;
    private final int rowCount;

    TableSnapshot(TableSchema schema, Row[][] pages, int rowCount) {
        this(schema, pages, pages.length, null, rowCount);
    }

    private TableSnapshot(TableSchema schema, Row[][] pages, int pageCount, IntFunction<Row[]> computer, int rowCount) {
        this.schema = schema;
        this.pages = pages;
        this.pageCount = pageCount;
        this.computer = computer;
        this.rowCount = rowCount;
    }

    /** A snapshot whose pages and rows are not in memory, but are new objects whenever they are read. It cannot execute requests. */
    static TableSnapshot computed(TableSchema schema, int pageCount, IntFunction<Row[]> computer, int rowCount) {
        return new TableSnapshot(schema, null, pageCount, computer, rowCount);
    }

    public TableSchema schema() {
        return schema;
    }

    public int rowCount() {
        return rowCount;
    }

    Row[][] pages() {
        return pages;
    }

    public int pageCount() {
        return pageCount;
    }

    /** A page of rows; unused places are null. Must not be changed. */
    public Row[] page(int index) {
        return pages != null ? pages[index] : computer.apply(index);
    }

    public void forEach(Consumer<? super Row> consumer) {
        for (int index = 0; index < pageCount; index++) {
            for (Row row : page(index)) {
                if (row != null) {
                    consumer.accept(row);
                }
            }
        }
    }
}
