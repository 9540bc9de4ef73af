package dev.understudy.store.record;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.store.disk.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.EnumSet;

/**
 * The layout of a standalone file that has just two records, the schema and all rows. Such a file can be turned in place into the first record of a clustered
 * file, and be read back from there byte for byte: the rows stay where they are, and the two header lines make room for the JSON around them.
 *
 * @param schemaLine the header line of the first record, without its newline
 * @param rowsLine that of the second record
 * @param schemaOffset where the text of the schema is
 * @param position the position after the rows
 */
public record CompactFile(String schemaLine, String rowsLine, long schemaOffset, Position position) {
    /** The rows state their position within this much of their text. */
    private static final int HEAD_LIMIT_BYTES = 1 << 20;
    private static final int PIECE_BYTES = 64 << 10;

    /** The rows of a snapshot, in memory. */
    public record Contents(Database database, EphemeralColumns ephemeral) {}

    /** Returns null when the file has another layout. Hashes are not checked. */
    public static CompactFile of(FileChannel channel, String name) throws IOException {
        RecordReader records = new RecordReader(channel, name, EnumSet.of(FileKind.STANDALONE));
        RecordHeader schema = records.next();
        records.skip();
        RecordHeader rows = records.next();
        if (rows == null) {
            return null;
        }
        CompactFile layout = new CompactFile(line(schema), line(rows), line(schema).length() + 1, null);
        if (layout.lengthBytes() != channel.size() || LogFile.read(channel, layout.schemaOffset + schema.length() - 1, 1)[0] != '\n'
                || LogFile.read(channel, channel.size() - 1, 1)[0] != '\n') {
            return null;
        }
        Position stated = statedPosition(LogFile.read(channel, layout.rowsOffset(), (int) Math.min(rows.length(), HEAD_LIMIT_BYTES)));
        return new CompactFile(layout.schemaLine, layout.rowsLine, layout.schemaOffset,
                stated == null ? new HashChain(schema.hash()).advance(rows.hash()) : stated);
    }

    private static String line(RecordHeader header) {
        return "OVSDB " + header.magic() + " " + header.length() + " " + header.hashText();
    }

    private static Position statedPosition(byte[] head) {
        JsonReader reader = new JsonReader(head);
        Position stated = null;
        reader.beginObject();
        while (stated == null && reader.nextMember() && reader.name().startsWith("_")) {
            stated = PositionText.read(reader);
        }
        return stated;
    }

    private static int digits(long number) {
        return Long.toString(number).length();
    }

    private static RecordHeader header(String line) {
        byte[] bytes = line.getBytes(StandardCharsets.US_ASCII);
        return RecordHeader.parse(bytes, 0, bytes.length);
    }

    private static long textBytes(String line) {
        return header(line).length() - 1;
    }

    /** Whether this is a valid layout that ends within a number of bytes. Check one that was read from a file before using it. */
    public boolean isWithin(long bytes) {
        return header(schemaLine) != null && header(rowsLine) != null && lengthBytes() <= bytes
                && schemaOffset >= 0 && schemaOffset <= rowsOffset() - textBytes(schemaLine);
    }

    private long rowsOffset() {
        return schemaLine.length() + 1 + textBytes(schemaLine) + 1 + rowsLine.length() + 1;
    }

    /** The length of the standalone file. */
    public long lengthBytes() {
        return rowsOffset() + textBytes(rowsLine) + 1;
    }

    /**
     * Turns the standalone file into a clustered file of one record: some text, the schema, a comma, the rows, and some more text. Does not sync.
     *
     * @param before shorter than 30 bytes
     * @return the new layout
     */
    public CompactFile embed(FileChannel channel, byte[] before, String after, Pace pace) throws IOException {
        byte[] end = (after + "\n").getBytes(StandardCharsets.UTF_8);
        long fileBytes = lengthBytes() - 1 + end.length;
        int lineBytes = RecordHeader.writtenBytes(FileKind.CLUSTERED, digits(fileBytes - RecordHeader.writtenBytes(FileKind.CLUSTERED, digits(fileBytes))));
        if (lineBytes != RecordHeader.writtenBytes(FileKind.CLUSTERED, digits(fileBytes - lineBytes))) {
            // Just at a power of ten, no header line fits.
            return embed(channel, before, after + " ", pace);
        }
        byte[] start = new byte[(int) rowsOffset()];
        Arrays.fill(start, (byte) ' ');
        ByteBuffer.wrap(start).position(lineBytes).put(before).put(schema(channel)).put((byte) ',');
        write(channel, start, 0);
        write(channel, end, lengthBytes() - 1);
        MessageDigest digest = Sha1.digest();
        for (long at = lineBytes; at < fileBytes; at += PIECE_BYTES) {
            digest.update(LogFile.read(channel, at, (int) Math.min(PIECE_BYTES, fileBytes - at)));
            pace.step();
        }
        byte[] line = new byte[lineBytes];
        RecordHeader.write(FileKind.CLUSTERED, line, lineBytes, fileBytes - lineBytes, digest.digest());
        write(channel, line, 0);
        return new CompactFile(schemaLine, rowsLine, lineBytes + before.length, position);
    }

    /** The text of the schema. */
    public byte[] schema(FileChannel channel) throws IOException {
        return LogFile.read(channel, schemaOffset, (int) textBytes(schemaLine));
    }

    /** A part of the standalone file, whether or not it has been embedded. */
    public byte[] readStandalone(FileChannel channel, long offset, int count) throws IOException {
        byte[] part = LogFile.read(channel, offset, count);
        if (offset < rowsOffset()) {
            byte[] start = ByteBuffer.allocate((int) rowsOffset()).put((schemaLine + "\n").getBytes(StandardCharsets.US_ASCII)).put(schema(channel))
                    .put(("\n" + rowsLine + "\n").getBytes(StandardCharsets.US_ASCII)).array();
            System.arraycopy(start, (int) offset, part, 0, (int) Math.min(count, start.length - offset));
        }
        if (offset + count == lengthBytes()) {
            part[count - 1] = '\n';
        }
        return part;
    }

    /** Reads the rows. Their hash is not checked. */
    public Contents load(FileChannel channel, DatabaseSchema schema, UuidSource uuids, Predecessor predecessor) throws IOException {
        long rowsBytes = textBytes(rowsLine);
        if (rowsBytes >= RecordReader.LARGE_BYTES) {
            Database database = new Database(schema, uuids);
            try (LongWork work = LongWork.begin("reading " + schema.name(), lengthBytes());
                    LargeRecord rows = new LargeRecord(channel, rowsOffset(), rowsBytes, work)) {
                LargeRecordLoader loader = new LargeRecordLoader(rows, database, predecessor);
                if (loader.read()) {
                    return contents(database, loader.ephemeral());
                }
            }
        }
        Database database = new Database(schema, uuids);
        TransactionReader reader = new TransactionReader(database, predecessor);
        reader.apply(new JsonReader(LogFile.read(channel, rowsOffset(), Math.toIntExact(rowsBytes))));
        return contents(database, reader.ephemeral());
    }

    /** Shows the rows to a visitor, in little memory. Their hash is not checked. */
    public void visit(FileChannel channel, TransactionVisitor visitor) throws IOException {
        long rowsBytes = textBytes(rowsLine);
        if (rowsBytes < RecordReader.LARGE_BYTES) {
            TransactionScan.scan(new JsonReader(LogFile.read(channel, rowsOffset(), (int) rowsBytes)), visitor);
            return;
        }
        try (LargeRecord rows = new LargeRecord(channel, rowsOffset(), rowsBytes, LongWork.NONE)) {
            TransactionScan.scan(rows, visitor);
        }
    }

    private static Contents contents(Database database, EphemeralColumns named) {
        return new Contents(database, named == null ? EphemeralColumns.NONE : named.in(database.schema()));
    }

    private static void write(FileChannel channel, byte[] bytes, long offset) throws IOException {
        for (ByteBuffer buffer = ByteBuffer.wrap(bytes); buffer.hasRemaining(); ) {
            channel.write(buffer, offset + buffer.position());
        }
    }
}
