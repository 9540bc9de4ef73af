package dev.understudy.store.record;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.util.List;

/**
 * Writes the two records of a compact file, the schema's and one with all rows, piece by piece as the rows are encoded. The length of the second stands
 * before it and is known only at its end, so the number of its digits is guessed; if wrong, the record is written once more. Used by one thread.
 */
public final class SnapshotWriter {
    /** How much is hashed and written at once, which is one step for the {@link Pace}. */
    private static final int PIECE_BYTES = 64 << 10;
    /** After how many rows the pace is asked: a look at the clock costs as much as a short row. */
    private static final int STEP_ROWS = 16;
    /** How much may wait in the system's cache for the disk: a final sync of all at once would make the writer's own syncs wait as long. */
    private static final int SYNC_PERIOD_BYTES = 8 << 20;

    private final FileChannel channel;
    private final boolean differences;
    private final EphemeralColumns ephemeral;
    private final Pace pace;
    private final JsonWriter text = new JsonWriter(PIECE_BYTES + PIECE_BYTES / 4);
    private MessageDigest digest;
    private long at;
    private long syncedAt;
    private IOException failure;

    /** Writes the members of a record that hold its tables. It may be asked twice. */
    public interface Rows {
        /** @param afterRow to be called after each row */
        void write(JsonWriter text, Runnable afterRow);
    }

    /** For a snapshot that speaks of neither differences nor ephemeral columns. */
    public SnapshotWriter(FileChannel channel) {
        this(channel, false, EphemeralColumns.NONE);
    }

    /**
     * @param differences whether the second record says, as others do, that differences of columns are written; it holds none
     * @param ephemeral the columns that it calls ephemeral, though the schema does not
     */
    public SnapshotWriter(FileChannel channel, boolean differences, EphemeralColumns ephemeral) {
        this(channel, differences, ephemeral, Pace.full());
    }

    /** For one that is written in the background. */
    public SnapshotWriter(FileChannel channel, boolean differences, EphemeralColumns ephemeral, Pace pace) {
        this.pace = pace;
        this.channel = channel;
        this.differences = differences;
        this.ephemeral = ephemeral;
    }

    /**
     * Writes the file from its beginning.
     *
     * @param present a database
     * @param newestFirst its last transactions, without which it is written
     * @param position what the second record states
     * @param guessBytes how long the second record may be
     * @return the length of the file
     */
    public long write(DatabaseSnapshot present, List<Changes> newestFirst, Position position, String comment, long dateMs, long guessBytes)
            throws IOException {
        PastRows rows = new PastRows(present, newestFirst, pace);
        try (LongWork work = LongWork.begin("writing " + present.schema().name(), rows.rowCount())) {
            return write(present.schema(), (out, afterRow) -> writeTables(rows, work, afterRow), position, comment, dateMs, guessBytes);
        }
    }

    /** The same for rows that are not in memory. */
    public long write(DatabaseSchema schema, Rows rows, Position position, String comment, long dateMs, long guessBytes) throws IOException {
        AppendBuffer first = new AppendBuffer();
        first.add(position == null ? schema.text() : SnapshotMarks.beforeSnapshot(schema.text()));
        writeFully(first.bytes(), 0, first.length());
        long start = at;
        int digits = digits(Math.max(guessBytes, 1));
        while (true) {
            int header = RecordHeader.writtenBytes(FileKind.STANDALONE, digits);
            at = start + header;
            digest = Sha1.digest();
            long length = writeRows(rows, position, comment, dateMs);
            if (digits(length) == digits) {
                writeHeader(start, header, length);
                return at;
            }
            digits = digits(length);
        }
    }

    private void writeHeader(long start, int headerLength, long length) throws IOException {
        byte[] header = new byte[headerLength];
        if (RecordHeader.write(FileKind.STANDALONE, header, headerLength, length, digest.digest()) != 0) {
            throw new IllegalStateException("a header of " + headerLength + " bytes was expected");
        }
        long end = at;
        at = start;
        writeFully(header, 0, headerLength);
        at = end;
        channel.truncate(end);
    }

    private long writeRows(Rows rows, Position position, String comment, long dateMs) throws IOException {
        long start = at;
        // What is left in the text is the last byte written already: it tells whether a comma is needed.
        text.truncate(0);
        text.put('\n');
        text.beginObject();
        ephemeral.write(text);
        RecordWriter.writeMembers(text, dateMs, position, comment, differences);
        rows.write(text, this::writePiece);
        text.endObject().put('\n');
        flush();
        if (failure != null) {
            throw failure;
        }
        return at - start;
    }

    private void writeTables(PastRows rows, LongWork work, Runnable afterRow) {
        long[] written = new long[1];
        for (TableSnapshot table : rows.tables()) {
            boolean[] open = new boolean[1];
            rows.forEachRow(table, row -> {
                if (!open[0]) {
                    text.name(table.schema().encodedName()).beginObject();
                    open[0] = true;
                }
                RecordWriter.writeRow(text, table.schema(), row);
                work.reach(++written[0]);
                if (written[0] % STEP_ROWS == 0) {
                    pace.step();
                }
                afterRow.run();
            });
            if (open[0]) {
                text.endObject();
            }
        }
    }

    private void writePiece() {
        if (text.length() >= PIECE_BYTES) {
            flush();
        }
    }

    private void flush() {
        if (failure != null) {
            text.truncate(1);
            return;
        }
        byte[] bytes = text.array();
        int length = text.length();
        digest.update(bytes, 1, length - 1);
        try {
            writeFully(bytes, 1, length - 1);
            if (at - syncedAt >= SYNC_PERIOD_BYTES) {
                channel.force(false);
                syncedAt = at;
            }
        } catch (IOException e) {
            failure = e;
        }
        bytes[0] = bytes[length - 1];
        text.truncate(1);
    }

    private void writeFully(byte[] bytes, int from, int count) throws IOException {
        for (ByteBuffer buffer = ByteBuffer.wrap(bytes, from, count); buffer.hasRemaining(); ) {
            at += channel.write(buffer, at);
        }
    }

    private static int digits(long number) {
        return Long.toString(number).length();
    }
}
