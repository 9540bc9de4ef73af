package dev.understudy.store.record;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import java.io.IOException;

/** Shows the text of a transaction to a visitor, row by row. */
final class TransactionScan extends RecordWalk {
    private final TransactionVisitor visitor;
    /** The table entered by the current step, or null. */
    private String table;
    /** The text with the name of the row read by the current step, or null. */
    private byte[] row;
    private int rowFrom;
    private int rowTo;
    private int rowStart;

    private TransactionScan(LargeRecord record, TransactionVisitor visitor) {
        super(record);
        this.visitor = visitor;
    }

    private TransactionScan(JsonReader text, TransactionVisitor visitor) {
        super(text);
        this.visitor = visitor;
    }

    /**
     * Shows the object that comes next in a text, and goes behind it.
     *
     * @throws JsonException when it is none
     */
    static void scan(JsonReader text, TransactionVisitor visitor) {
        try {
            new TransactionScan(text, visitor).walk();
        } catch (IOException e) {
            throw new IllegalStateException("unexpected I/O error while reading a record from memory", e);
        }
    }

    /**
     * Shows a whole record.
     *
     * @throws JsonException when it is not the text of an object
     */
    static void scan(LargeRecord record, TransactionVisitor visitor) throws IOException {
        new TransactionScan(record, visitor).walk();
    }

    @Override
    boolean readMember(JsonReader reader) {
        String name = reader.name();
        JsonToken token = reader.peek();
        if (name.equals(RecordMember.DATE.word()) && token == JsonToken.NUMBER) {
            if (reader.readNumber()) {
                visitor.date(reader.longValue());
            }
        } else if (name.equals(RecordMember.COMMENT.word()) && token == JsonToken.STRING) {
            visitor.comment(reader.readString());
        } else if (name.equals(RecordMember.IS_DIFF.word()) && token == JsonToken.BOOLEAN) {
            visitor.differences(reader.readBoolean());
        } else if (!name.startsWith("_") && token == JsonToken.OBJECT) {
            table = name;
            return true;
        } else {
            reader.skipValue();
            if (name.equals(RecordMember.COMMENT.word())) {
                visitor.comment(null);
            }
        }
        return false;
    }

    @Override
    void readRow(JsonReader reader) {
        row = reader.spanEscaped() ? reader.spanUtf8() : reader.text();
        rowFrom = reader.spanEscaped() ? 0 : reader.spanStart();
        rowTo = reader.spanEscaped() ? row.length : reader.spanEnd();
        rowStart = reader.position();
        if (isInBlocks()) {
            // The row must be there as a whole before it is shown.
            reader.skipValue();
        }
    }

    @Override
    void take(JsonReader reader) {
        if (table != null) {
            visitor.table(table);
        } else if (row != null) {
            reader.seek(rowStart);
            visitor.row(row, rowFrom, rowTo, reader);
        }
        table = null;
        row = null;
    }
}
