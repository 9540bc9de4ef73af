package dev.understudy.store.archive;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.Sha1;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;

/** The file of a closed segment: a {@link SummaryLine}, the filter of its {@link SearchKeys}, and its compressed {@link SegmentText}. */
final class ClosedSegment {
    /** Higher levels are slower, and no better on random ids. */
    private static final int ZSTD_LEVEL = 1;
    /** A summary that states more is checked before that much is allocated. */
    private static final int TRUSTED_LIMIT_BYTES = 8 << 20;

    /** What can be known of a text without holding it. */
    private record Outline(byte[] schemaText, long lineCount, long lengthBytes) {}

    private ClosedSegment() {
    }

    /** Loads the native library now, because an upgrade may replace its file before the first segment is full. */
    static void loadCodec() throws IOException {
        try {
            Native.load();
        } catch (LinkageError e) {
            throw new IOException("cannot load the Zstandard library, which compresses the archive: " + e.getMessage(), e);
        }
    }

    /** Returns the summary of what it has written. */
    static Segment write(ArchiveFiles files, Segment open, byte[] filter, JsonWriter text) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        MessageDigest digest = digest(open);
        OutputStream hashed = new DigestOutputStream(body, digest);
        hashed.write(filter);
        try (OutputStream compressed = new ZstdOutputStreamNoFinalizer(hashed, ZSTD_LEVEL)) {
            compressed.write(text.array(), 0, text.length());
        }
        Segment closed = open.stamped(open.uptimeMs(), HexFormat.of().formatHex(digest.digest()));
        JsonWriter summary = closed.writeMembers(new JsonWriter().beginObject());
        summary.name("filter_bytes").value(filter.length).name("filter_crc").value(SummaryLine.crc(filter, 0, filter.length)).endObject();
        files.create(open.number(), ArchiveFiles.Kind.CLOSED, out -> {
            out.write(SummaryLine.encode(summary));
            body.writeTo(out);
        });
        return closed;
    }

    private static MessageDigest digest(Segment segment) {
        MessageDigest digest = Sha1.digest();
        digest.update(segment.previousHash().getBytes(StandardCharsets.US_ASCII));
        return digest;
    }

    static Segment summary(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            Segment segment = Segment.of(summaryLine(in.readNBytes(SummaryLine.LIMIT_BYTES)));
            if (segment.isOpen()) {
                throw SummaryLine.invalid("hash");
            }
            return segment;
        }
    }

    private static SummaryLine summaryLine(byte[] bytes) throws IOException {
        SummaryLine line = SummaryLine.parse(bytes, 0, bodyStart(bytes) - 1);
        if (line == null) {
            throw new IOException("its summary is damaged");
        }
        return line;
    }

    private static int bodyStart(byte[] bytes) {
        return SummaryLine.lineEnd(bytes, 0, Math.min(bytes.length, SummaryLine.LIMIT_BYTES)) + 1;
    }

    static byte[] filter(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            byte[] head = LogFile.read(channel, 0, (int) Math.min(channel.size(), SummaryLine.LIMIT_BYTES));
            SummaryLine line = summaryLine(head);
            byte[] filter = LogFile.read(channel, bodyStart(head), line.number("filter_bytes", 1, channel.size()));
            if (SummaryLine.crc(filter, 0, filter.length) != line.number("filter_crc")) {
                throw new IOException("its search filter is damaged");
            }
            return filter;
        }
    }

    /** Checks the hash, and returns the text as a stream. */
    private static InputStream open(FileChannel channel, Segment segment) throws IOException {
        byte[] head = LogFile.read(channel, 0, (int) Math.min(channel.size(), SummaryLine.LIMIT_BYTES));
        MessageDigest digest = digest(segment);
        InputStream body = Channels.newInputStream(channel.position(bodyStart(head)));
        body.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        if (!HexFormat.of().formatHex(digest.digest()).equals(segment.hash())) {
            throw new IOException("it is damaged (wrong checksum)");
        }
        SummaryLine summary = summaryLine(head);
        channel.position((long) bodyStart(head) + summary.number("filter_bytes", 1, channel.size() - bodyStart(head)));
        return summary.number("format") == 1 ? new GZIPInputStream(body, ArchiveFiles.BUFFER_BYTES) : new ZstdInputStreamNoFinalizer(body);
    }

    /** Reads the file without holding its text, and returns the text of its schema. */
    static byte[] check(Path file, Segment segment) throws IOException {
        Outline outline = outline(file, segment);
        if (outline.lineCount() != segment.count() + 1L) {
            throw SegmentText.miscounted(file, segment);
        }
        return outline.schemaText();
    }

    private static Outline outline(Path file, Segment segment) throws IOException {
        try (FileChannel channel = FileChannel.open(file); InputStream in = open(channel, segment)) {
            ByteArrayOutputStream schema = new ByteArrayOutputStream();
            byte[] buffer = new byte[ArchiveFiles.BUFFER_BYTES];
            long lineCount = 0;
            long lengthBytes = 0;
            for (int count; (count = in.read(buffer)) >= 0; lengthBytes += count) {
                schema.write(buffer, 0, lineCount == 0 ? SummaryLine.lineEnd(buffer, 0, count) : 0);
                for (int at = 0; at < count; at++) {
                    lineCount += buffer[at] == '\n' ? 1 : 0;
                }
            }
            return new Outline(schema.toByteArray(), lineCount, lengthBytes);
        }
    }

    /** Allocates the text only once, unless the summary is wrong or the schema is very long. */
    static byte[] text(Path file, Segment segment) throws IOException {
        long measuredBytes = segment.textBytes() > TRUSTED_LIMIT_BYTES ? outline(file, segment).lengthBytes() : 0;
        try (FileChannel channel = FileChannel.open(file); InputStream in = open(channel, segment)) {
            byte[] head = in.readNBytes(ArchiveFiles.BUFFER_BYTES);
            long expectedBytes = measuredBytes > 0 ? measuredBytes : SummaryLine.lineEnd(head, 0, head.length) + 1 + segment.textBytes();
            byte[] text = Arrays.copyOf(head, Math.clamp(expectedBytes, head.length, Integer.MAX_VALUE));
            int count = head.length + in.readNBytes(text, head.length, text.length - head.length);
            byte[] rest = in.readAllBytes();
            return count == text.length && rest.length == 0 ? text : ByteBuffer.allocate(count + rest.length).put(text, 0, count).put(rest).array();
        }
    }

    /** @param index that of the segment in its archive */
    static SegmentText lines(Path file, int index, Segment segment) throws IOException {
        byte[] text = text(file, segment);
        return new SegmentText(file, index, segment, text, text.length);
    }
}
