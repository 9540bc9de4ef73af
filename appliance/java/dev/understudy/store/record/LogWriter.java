package dev.understudy.store.record;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.LogFile;
import java.io.IOException;

/**
 * Adds records to a file, in two steps: they are encoded one by one and written together. Follows their positions and keeps the index. Used by the
 * database's writer, but for {@link #file} and what that and the index allow.
 */
public final class LogWriter {
    private final AppendBuffer buffer = new AppendBuffer();
    private final HashChain chain;
    private final RecordIndex index;
    private volatile LogFile file;
    /** The position after the last record that is in the file. */
    private Position written;
    private long recordCount;

    /** @param recordCount how many records the file has, the schema's included */
    public LogWriter(LogFile file, HashChain chain, RecordIndex index, long recordCount) {
        this.file = file;
        this.chain = chain;
        this.index = index;
        this.written = chain.position();
        this.recordCount = recordCount;
        index.publish(written, file);
    }

    /** The file that is in use. Any thread. */
    public LogFile file() {
        return file;
    }

    /** Where the records lie. Any thread. */
    public RecordIndex index() {
        return index;
    }

    /** The position after the last record, written or not. */
    public Position position() {
        return chain.position();
    }

    /** The position after the last record that is in the file. */
    public Position written() {
        return written;
    }

    /** How many records there are, written or not, the schema's included. */
    public long recordCount() {
        return recordCount;
    }

    /** How much waits to be written. */
    public int waitingBytes() {
        return buffer.length();
    }

    /** Adds the record of a transaction, and returns the position after it. */
    public Position append(Changes changes, Provenance provenance, boolean columnDiffs) {
        return advance(buffer.add(changes, provenance, columnDiffs, recordCount == 1));
    }

    /** Adds the record that says that an epoch begins, and returns the position after it. */
    public Position append(Fork fork) {
        return advance(buffer.add(fork, recordCount == 1));
    }

    /**
     * Adds a record as it stands in another file.
     *
     * @throws OvsdbException when it does not lead to the position that it should; nothing is added then
     */
    public void append(LogRecord record) {
        int start = buffer.length();
        Position before = chain.position();
        Position position = chain.advance(record.addTo(buffer));
        if (!position.equals(record.position())) {
            chain.reset(before);
            buffer.truncate(start);
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, file.path() + ": a replicated record does not match this server's history after " + before.text()
                    + ": it yields position " + position.text() + " instead of " + record.position().text());
        }
        added(position);
    }

    private Position advance(byte[] hash) {
        Position position = chain.advance(hash);
        added(position);
        return position;
    }

    private void added(Position position) {
        index.add(position, file.length() + buffer.length());
        recordCount++;
    }

    /** Forgets what was added after a moment and not written. */
    public void rewind(Position toPosition, int toWaitingBytes) {
        recordCount -= chain.position().index() - toPosition.index();
        buffer.truncate(toWaitingBytes);
        chain.reset(toPosition);
    }

    /** Writes what was added; when that fails, nothing of it is in the file. */
    public void flush() throws IOException {
        try {
            file.write(buffer.bytes(), buffer.length());
        } catch (IOException e) {
            file.cleanQuietly();
            throw e;
        }
        written = chain.position();
        buffer.truncate(0);
        index.publish(written, file);
    }

    /** Lets the index forget the oldest records if it has too many, but none after a position that is still needed. */
    public void trim(Position needed) {
        index.trim(written.index(), needed.index());
    }

    /** Removes the records after a position, which are all written; when that fails, none. */
    public void cut(Position end) throws IOException {
        LogView before = index.view();
        index.cut(end);
        index.publish(end, file);
        try {
            file.cut(before.end(end.index()));
        } catch (IOException e) {
            index.restore(before);
            index.publish(written, file);
            throw e;
        }
        recordCount -= written.index() - end.index();
        chain.reset(end);
        written = end;
    }

    /** Uses a file to which the records after a position were copied. */
    public void move(LogFile newFile, Position start, long toOffset, long newRecordCount) {
        file = newFile;
        recordCount = newRecordCount;
        index.move(start, toOffset);
        index.publish(written, newFile);
    }

    /** Uses a file that holds a database at a position and no other records. */
    public void begin(LogFile newFile, Position position, long newRecordCount) {
        file = newFile;
        recordCount = newRecordCount;
        chain.reset(position);
        written = position;
        index.begin(position, newFile.length());
        index.publish(position, newFile);
    }

    /** The position to which a record of a text would lead. */
    public Position positionAfter(byte[] text) {
        Position before = chain.position();
        Position position = chain.advance(text, 0, text.length);
        chain.reset(before);
        return position;
    }
}
