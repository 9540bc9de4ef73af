package dev.understudy.store.archive;

import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.FileIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The segment that is being written. Its file is not compressed, and not synced: after a power failure, the archive continues from the database's own file.
 * Each write ends with a {@link SummaryLine} that holds the CRC of the lines before it, and only such lines count.
 */
final class OpenSegment implements Closeable {
    private static final long REUSE_LIMIT_BYTES = ArchiveLimits.SEGMENT_LIMIT_BYTES * 3 / 2;

    private final ArchiveFiles files;
    private final DatabaseSchema schema;
    private final SearchKeys keys;
    /** All of it as a {@link SegmentText}. */
    private final JsonWriter text;
    private Segment segment;
    private long lastDateMs;
    private int writtenBytes;
    /** The summary as of the last write. */
    private Segment written;
    private FileChannel channel;
    private FileIdentity identity;

    /**
     * The part of a file that counts.
     *
     * @param file all that was read
     * @param isDamaged whether intact lines follow that part, so that it does not just end in a torn write
     */
    record Stored(Segment segment, byte[] file, int lengthBytes, boolean isDamaged) {
        /** @param index that of the segment in its archive */
        SegmentText lines(Path path, int index) {
            return new SegmentText(path, index, segment, file, lengthBytes);
        }
    }

    private OpenSegment(ArchiveFiles files, Segment segment, DatabaseSchema schema, JsonWriter text) {
        this.text = text;
        this.files = files;
        this.segment = segment;
        this.lastDateMs = segment.startMs();
        this.schema = schema;
        this.keys = new SearchKeys(schema);
    }

    /** @param sealed the segment before it, whose buffer it takes; or null */
    static OpenSegment create(ArchiveFiles files, Segment empty, DatabaseSchema schema, OpenSegment sealed) throws IOException {
        OpenSegment open = new OpenSegment(files, empty, schema, sealed == null || sealed.text.length() > REUSE_LIMIT_BYTES ? new JsonWriter() : sealed.text);
        open.text.truncate(0);
        open.text.append(schema.text(), 0, schema.text().length).put('\n');
        files.create(empty.number(), ArchiveFiles.Kind.OPEN, open::writeRest);
        open.attach(Files.size(files.path(empty.number(), ArchiveFiles.Kind.OPEN)));
        return open;
    }

    /**
     * Continues a file behind the part that counts.
     *
     * @throws ArchiveException when that part is malformed
     * @throws OvsdbException when it has a value that does not match its schema
     */
    static OpenSegment resume(ArchiveFiles files, Stored stored) throws IOException {
        SegmentText lines = stored.lines(files.path(stored.segment().number(), ArchiveFiles.Kind.OPEN), 0);
        OpenSegment open = new OpenSegment(files, stored.segment(), lines.schema(), lines.lines());
        RowParser parser = new RowParser(open.schema);
        Tally tally = Tally.EMPTY;
        for (int index = 0; index < lines.count(); index++) {
            ArchivedTransaction transaction = lines.transaction(index, () -> lines);
            List<RowDelta> rows = transaction.rows(parser).toList();
            tally = tally.plus(open.note(transaction.id(), transaction.provenance(), rows));
        }
        open.segment = open.segment.with(open.segment.after(), open.segment.count(), open.segment.textBytes(), tally);
        open.attach(stored.lengthBytes());
        return open;
    }

    private void attach(long lengthBytes) throws IOException {
        Path file = files.path(segment.number(), ArchiveFiles.Kind.OPEN);
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        channel.truncate(lengthBytes).position(lengthBytes);
        identity = FileIdentity.of(file);
        writtenBytes = text.length();
        written = segment;
    }

    static Stored read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Segment segment = null;
        int counted = 0;
        boolean isDamaged = false;
        for (int start = 0, end; (end = SummaryLine.lineEnd(bytes, start, bytes.length)) < bytes.length && !isDamaged; start = end + 1) {
            SummaryLine line = SummaryLine.parse(bytes, start, end);
            isDamaged = line != null && line.number("crc") != SummaryLine.crc(bytes, counted, start);
            if (line != null && !isDamaged) {
                segment = Segment.of(line);
                counted = end + 1;
            }
        }
        if (segment == null) {
            throw new DamagedFileException(file, "its first lines are damaged");
        }
        return new Stored(segment, bytes, counted, isDamaged);
    }

    Segment segment() {
        return segment;
    }

    DatabaseSchema schema() {
        return schema;
    }

    /** Whether its file still has its name. */
    boolean isInPlace() {
        return identity.isInPlace();
    }

    /** @param rows empty for a record that only moves the position */
    void add(UuidAtom after, String id, Provenance provenance, List<RowDelta> rows) {
        int start = text.length();
        Tally tally = segment.tally();
        if (!rows.isEmpty()) {
            ArchivedTransaction.write(text, id, provenance, rows);
            tally = tally.plus(note(id, provenance, rows));
        }
        segment = segment.with(after, segment.count() + (rows.isEmpty() ? 0 : 1), segment.textBytes() + text.length() - start, tally);
    }

    private Tally note(String id, Provenance provenance, List<RowDelta> rows) {
        keys.add(id, rows);
        lastDateMs = provenance.dateMs() > 0 ? provenance.dateMs() : lastDateMs;
        return Tally.of(provenance, rows.stream());
    }

    /** The date of the last transaction, or of the start. */
    long lastDateMs() {
        return lastDateMs;
    }

    private void writeRest(OutputStream out) throws IOException {
        JsonWriter summary = segment.writeMembers(new JsonWriter().beginObject());
        byte[] line = SummaryLine.encode(summary.name("crc").value(SummaryLine.crc(text.array(), writtenBytes, text.length())).endObject());
        out.write(text.array(), writtenBytes, text.length() - writtenBytes);
        out.write(line);
    }

    /** Writes what has been added. After a failure, this object is of no more use. */
    void flush(long uptimeMs) throws IOException {
        if (!segment.equals(written)) {
            segment = segment.stamped(uptimeMs, "");
            writeRest(Channels.newOutputStream(channel));
            writtenBytes = text.length();
            written = segment;
        }
    }

    long sizeBytes() throws IOException {
        return channel.size();
    }

    /** Writes the closed segment. The caller deletes the open file once it has created the next one. */
    Segment seal() throws IOException {
        return ClosedSegment.write(files, segment, keys.filter(), text);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
