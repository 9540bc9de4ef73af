package dev.understudy.store.storage;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.PositionText;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.TransactionVisitor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Reads what a {@link Truncation} put aside, transaction by transaction. Every {@link OvsdbException} names the file. Used by one thread. */
public final class DiscardedFile implements AutoCloseable {
    private final Path path;
    private final RecordFile file;
    private final DatabaseSchema schema;
    private final FollowedRows rows;
    private final String comment;
    private final Position start;

    private DiscardedFile(Path path, RecordFile file) {
        this.path = path;
        this.file = file;
        if (!file.next()) {
            throw none(false);
        }
        this.schema = file.schema();
        this.rows = new FollowedRows(schema);
        Remark remark = file.next() ? read() : new Remark();
        this.start = remark.position;
        this.comment = remark.comment;
        if (start == null) {
            throw none(comment.contains(Truncation.DISCARDED));
        } else if (!comment.contains(Truncation.DISCARDED)) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, path + ": is a whole database, not a file of discarded writes; read it with ovsdb-tool show-log");
        }
    }

    /**
     * Opens a file.
     *
     * @throws OvsdbException when it cannot be read, or holds no records that were put aside
     */
    public static DiscardedFile open(Path path) {
        RecordFile file = RecordFile.open(path, EnumSet.of(FileKind.STANDALONE));
        try {
            return new DiscardedFile(path, file);
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private OvsdbException none(boolean isUndecoded) {
        return new OvsdbException(ErrorTag.OVSDB_ERROR, path + ": holds no discarded records that can be replayed; " + (isUndecoded
                ? "the server could not decode them when it saved them, so read the file as text" : "give a file named like DATABASE.discarded-*.json"));
    }

    /** How many records were put aside, from where, and why, for people. */
    public String comment() {
        return comment;
    }

    /** The position before the first transaction. */
    public Position start() {
        return start;
    }

    /**
     * The next transaction, or null when there are no more.
     *
     * @throws OvsdbException when what follows is damaged or does not fit the schema
     */
    public DiscardedTransaction next() {
        if (!file.next()) {
            return null;
        }
        Remark remark = read();
        return new DiscardedTransaction(schema.name(), remark.dateMs, remark.comment, remark.changes);
    }

    /** What a record says. */
    private static final class Remark implements TransactionVisitor {
        private long dateMs;
        private String comment = "";
        private Position position;
        private final List<RowDifference> changes = new ArrayList<>();

        @Override
        public void date(long time) {
            dateMs = time;
        }

        @Override
        public void comment(String text) {
            comment = text == null ? "" : text;
        }
    }

    private Remark read() {
        Remark remark = new Remark();
        JsonReader text = file.text();
        int from = text.position();
        try {
            RecordFile.visit(text, remark);
            text.seek(from);
            remark.position = PositionText.statedBy(text);
            text.seek(from);
            rows.follow(text, null, remark.changes::add);
            return remark;
        } catch (JsonException e) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, path + ": a record is malformed (" + e.getMessage() + "); replay cannot continue past it");
        } catch (OvsdbException e) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, path + ": " + e.getMessage());
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
