package dev.understudy.store.archive;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.Sha1;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;

/** The file of a closed segment: a {@link SummaryLine}, the filter of its {@link SearchKeys}, and its compressed {@link SegmentText}. */
final class ClosedSegment {
    /** Higher levels are slower, and no better on random ids. */
    private static final int ZSTD_LEVEL = 1;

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
        body.write(filter);
        try (OutputStream compressed = new ZstdOutputStreamNoFinalizer(body, ZSTD_LEVEL)) {
            compressed.write(text.array(), 0, text.length());
        }
        Segment closed = open.stamped(open.uptimeMs(), hash(open, body.toByteArray(), 0));
        JsonWriter summary = closed.writeMembers(new JsonWriter().beginObject());
        summary.name("filter_bytes").value(filter.length).name("filter_crc").value(SummaryLine.crc(filter, 0, filter.length)).endObject();
        files.create(open.number(), ArchiveFiles.Kind.CLOSED, out -> {
            out.write(SummaryLine.encode(summary));
            body.writeTo(out);
        });
        return closed;
    }

    private static String hash(Segment segment, byte[] bytes, int from) {
        MessageDigest digest = Sha1.digest();
        digest.update(segment.previousHash().getBytes(StandardCharsets.US_ASCII));
        digest.update(bytes, from, bytes.length - from);
        return HexFormat.of().formatHex(digest.digest());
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

    static byte[] text(Path file, Segment segment) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (!hash(segment, bytes, Math.min(bodyStart(bytes), bytes.length)).equals(segment.hash())) {
            throw new IOException("it is damaged (wrong checksum)");
        }
        int from = bodyStart(bytes) + summaryLine(bytes).number("filter_bytes", 1, bytes.length - bodyStart(bytes));
        InputStream body = new ByteArrayInputStream(bytes, from, bytes.length - from);
        try (InputStream text = summaryLine(bytes).number("format") == 1 ? new GZIPInputStream(body, ArchiveFiles.BUFFER_BYTES)
                : new ZstdInputStreamNoFinalizer(body)) {
            return text.readAllBytes();
        }
    }
}
