package dev.understudy.store.archive;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import dev.understudy.store.record.RecordWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/**
 * A snapshot in gzip's format. Its first line is the id of its position. Then each table has a line with its name, and a line for each row as the row stands
 * in a database file.
 */
final class SnapshotFile {
    /** After how many rows the pace is asked. */
    private static final int STEP_ROWS = 16;
    /** Where the values of a row begin in its line, behind the quoted UUID and the colon. */
    static final int VALUES_OFFSET_BYTES = UuidAtom.TEXT_LENGTH + 3;

    private SnapshotFile() {
    }

    interface Visitor {
        default void table(String name) {
        }

        /** The line is valid only during the call. */
        default void row(UuidAtom uuid, byte[] line, int from, int to) {
        }
    }

    static void write(ArchiveFiles files, long number, UuidAtom id, PastRows rows, Pace pace) throws IOException {
        files.create(number, ArchiveFiles.Kind.SNAPSHOT, file -> {
            try (OutputStream out = new BufferedOutputStream(ArchiveFiles.compress(file), ArchiveFiles.BUFFER_BYTES)) {
                out.write((id + "\n").getBytes(StandardCharsets.US_ASCII));
                for (TableSnapshot table : rows.tables()) {
                    out.write((table.schema().name() + "\n").getBytes(StandardCharsets.US_ASCII));
                    writeRows(out, rows, table, pace);
                }
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        });
    }

    private static void writeRows(OutputStream out, PastRows rows, TableSnapshot table, Pace pace) {
        JsonWriter line = new JsonWriter();
        int[] count = {0};
        rows.forEachRow(table, row -> {
            line.truncate(0);
            RecordWriter.writeRow(line, table.schema(), row);
            try {
                out.write(line.put('\n').array(), 0, line.length());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (++count[0] % STEP_ROWS == 0) {
                pace.step();
            }
        });
    }

    /** Its size before compression, as gzip's trailer has it: modulo 4 GB. */
    static long textBytes(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return channel.size() < Integer.BYTES ? 0 : Integer.toUnsignedLong(
                    ByteBuffer.wrap(LogFile.read(channel, channel.size() - Integer.BYTES, Integer.BYTES)).order(ByteOrder.LITTLE_ENDIAN).getInt());
        }
    }

    /** What the visitor has seen counts only when this returns, because the checksum comes last. */
    static void read(Path file, UuidAtom id, Visitor visitor) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file), ArchiveFiles.BUFFER_BYTES);
                LongWork work = LongWork.begin("reading " + file.getFileName(), textBytes(file))) {
            if (!new String(in.readNBytes(UuidAtom.TEXT_LENGTH + 1), StandardCharsets.US_ASCII).equals(id + "\n")) {
                throw new IOException("it is damaged, or belongs to another archive");
            }
            byte[] buffer = new byte[ArchiveFiles.BUFFER_BYTES];
            long doneBytes = 0;
            for (int kept = 0, count; (count = in.readNBytes(buffer, kept, buffer.length - kept)) > 0; work.reach(doneBytes += count)) {
                int limit = kept + count;
                int start = readLines(buffer, limit, visitor);
                kept = limit - start;
                System.arraycopy(buffer, start, buffer, 0, kept);
                buffer = kept == buffer.length ? Arrays.copyOf(buffer, 2 * kept) : buffer;
            }
        }
    }

    /** Returns where the first incomplete line begins. */
    private static int readLines(byte[] buffer, int limit, Visitor visitor) throws IOException {
        String searched = new String(buffer, 0, limit, StandardCharsets.ISO_8859_1);
        int start = 0;
        for (int end; (end = searched.indexOf('\n', start)) >= 0; start = end + 1) {
            if (buffer[start] != '"') {
                visitor.table(searched.substring(start, end));
                continue;
            }
            UuidAtom uuid = end - start < VALUES_OFFSET_BYTES ? null : UuidAtom.parse(buffer, start + 1, start + 1 + UuidAtom.TEXT_LENGTH);
            if (uuid == null) {
                throw new IOException("it is damaged");
            }
            visitor.row(uuid, buffer, start, end);
        }
        return start;
    }
}
