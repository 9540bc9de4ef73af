package dev.understudy.store.record;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database file of either kind as the records that stand in it, one after the other, for programs that look at the file rather than at the database.
 * It is neither locked nor changed. Every {@link OvsdbException} is in the peer's words. Used by one thread.
 */
public final class RecordFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("storage");

    private final FileChannel channel;
    private RecordReader records;
    private final FileKind kind;
    /** The text of the current record, once it was asked for. */
    private JsonReader text;
    private int start;
    /** Null until {@link #read} needs it. */
    private FileWindow spans;

    private RecordFile(FileChannel channel, RecordReader records) {
        this.channel = channel;
        this.records = records;
        this.kind = records.identify();
    }

    /**
     * Opens a file before its first record.
     *
     * @param accepted the kinds of files that the caller can use
     * @throws OvsdbException when it cannot be opened or its first line is not that of an accepted kind
     */
    public static RecordFile open(Path given, Set<FileKind> accepted) {
        try {
            return openChecked(given, accepted);
        } catch (IOException e) {
            throw IoErrors.of(given + ": open failed", e);
        }
    }

    /** As {@link #open}, but a file that cannot be opened throws IOException, so that the caller can distinguish it from a damaged one. */
    public static RecordFile openChecked(Path given, Set<FileKind> accepted) throws IOException {
        FileChannel channel = new LocalDisk().open(given, EnumSet.of(StandardOpenOption.READ));
        try {
            return new RecordFile(channel, new RecordReader(channel, given.toString(), accepted));
        } catch (OvsdbException e) {
            closeQuietly(channel);
            throw e;
        }
    }

    /** Whether a file could not be used as a standalone database because it is that of a member of a cluster. */
    public static boolean isOfCluster(OvsdbException failure) {
        return failure.details().endsWith(RecordReader.CLUSTERED);
    }

    private static void closeQuietly(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("closing a database file failed", e);
        }
    }

    /** Goes back to before the first record. It is the same file, even if another one has its name by now. */
    public void rewind() {
        records = records.fromStart();
        text = null;
    }

    /** What kind of file it is, as its first line says. */
    public FileKind kind() {
        return kind;
    }

    /** Goes to the next record; false at the end of the file. Of one that was not asked for only the header is checked. */
    public boolean next() {
        records.skip();
        text = null;
        return records.next() != null;
    }

    /** Whether the current record is so long that it should not be held as a whole. */
    public boolean isLarge() {
        return records.isLarge();
    }

    /** Where the header line of the current record begins; after an error, that of the damaged record. */
    public long offset() {
        return records.recordOffset();
    }

    /** Where the current record ends, once it has been read or verified. */
    public long end() {
        return records.end();
    }

    /** Whether the text of the current record begins with some bytes. Its hash is not checked. */
    public boolean beginsWith(byte[] prefix) {
        return records.beginsWith(prefix);
    }

    /** Checks the hash of the current record. Needs little memory. */
    public void verify() {
        if (!records.isLarge()) {
            records.whole();
            return;
        }
        try (LargeRecord record = records.large()) {
            records.finishLarge(record);
        }
    }

    /** The text of the current record with its newline. Only its hash is checked. */
    public byte[] bytes() {
        JsonReader whole = records.whole();
        return Arrays.copyOfRange(whole.text(), whole.position(), whole.position() + (int) records.header().length());
    }

    /** Counts the intact records that follow a damaged one and pass a test. Nothing can be read afterwards. */
    public int countAfterDamage(Predicate<RecordFile> isCounted) {
        int count = 0;
        while (records.skipDamage()) {
            try {
                records.next();
                boolean counts = isCounted.test(this);
                verify();
                count += counts ? 1 : 0;
            } catch (OvsdbException damaged) {
                LOG.debug("{}", damaged.getMessage());
            }
        }
        return count;
    }

    /** The texts of records that stand one after the other in an array, without their newlines; null when one is damaged. */
    public static List<ByteBuffer> split(byte[] records) {
        List<ByteBuffer> texts = new ArrayList<>();
        MessageDigest digest = Sha1.digest();
        for (int at = 0; at < records.length; ) {
            int lineEnd = at;
            while (lineEnd < records.length && records[lineEnd] != '\n') {
                lineEnd++;
            }
            RecordHeader header = RecordHeader.parse(records, at, lineEnd);
            if (header == null || header.length() >= records.length - lineEnd) {
                return null;
            }
            digest.update(records, lineEnd + 1, (int) header.length());
            if (!Arrays.equals(digest.digest(), header.hash())) {
                return null;
            }
            texts.add(ByteBuffer.wrap(records, lineEnd + 1, (int) header.length() - 1));
            at = lineEnd + 1 + (int) header.length();
        }
        return texts;
    }

    /** The text of the current record, which is an object, hash and form checked. Valid until {@link #next}. */
    public JsonReader text() {
        if (text == null) {
            text = checked(records.whole());
            start = text.position();
        }
        text.seek(start);
        return text;
    }

    /**
     * As {@link #text}, but of a large record one object is left out, so that little memory is needed.
     *
     * @param seek moves a reader from the beginning of the record to that object, or returns false
     */
    public RecordOutline outline(Predicate<JsonReader> seek) {
        RecordOutline outline = records.isLarge() ? outlineLarge(seek) : null;
        return outline != null ? outline : new RecordOutline(text(), start, records.end() - records.header().length(), null);
    }

    /**
     * Parses the {@link #outline}, and saves the pass that checks its form.
     *
     * @param parser must read a whole object, and leave the reader behind it
     */
    public <T> T parse(Predicate<JsonReader> seek, Function<RecordOutline, T> parser) {
        if (records.isLarge()) {
            return parser.apply(outline(seek));
        }
        JsonReader whole = records.whole();
        try {
            T parsed = parser.apply(new RecordOutline(whole, whole.position(), records.end() - records.header().length(), null));
            whole.expectEnd();
            return parsed;
        } catch (JsonException | OvsdbException e) {
            // A fault in the form is reported first.
            text();
            throw e;
        }
    }

    /** Null if the record has to be read as a whole, which also finds the right words for an error. */
    private RecordOutline outlineLarge(Predicate<JsonReader> seek) {
        records.skip();
        FileSpan whole = new FileSpan(records.end() - records.header().length(), records.header().length());
        try (LargeRecord record = records.large()) {
            FileSpan object = RecordOutline.find(record, whole.offset(), seek);
            records.finishLarge(record);
            if (object == null) {
                return null;
            }
            RecordOutline outline = RecordOutline.around(channel, whole, object);
            outline.reader().skipValue();
            outline.reader().expectEnd();
            outline.reader().seek(0);
            return outline;
        } catch (JsonException malformed) {
            return null;
        } catch (IOException e) {
            throw records.readError(e);
        }
    }

    /** Reads a part of the file again. No hash is checked. Parts in ascending order take few system calls. */
    public byte[] read(FileSpan span) {
        try {
            int length = Math.toIntExact(span.lengthBytes());
            spans = spans == null ? new FileWindow(channel, records.fileSize()) : spans;
            spans.seek(span.offset());
            if (spans.fill(length) < length) {
                throw new EOFException("End of file");
            }
            return Arrays.copyOfRange(spans.bytes(), spans.position(), spans.position() + length);
        } catch (IOException e) {
            throw records.readError(e);
        }
    }

    private JsonReader checked(JsonReader whole) {
        try {
            JsonToken token = whole.peek();
            int beginning = whole.position();
            whole.skipValue();
            whole.expectEnd();
            if (token != JsonToken.OBJECT) {
                throw records.reject("a JSON object");
            }
            whole.seek(beginning);
            return whole;
        } catch (JsonException e) {
            throw records.rejectText(e);
        }
    }

    /** The current record as the schema that it should be, if it is the first of a standalone database. */
    public DatabaseSchema schema() {
        return SchemaReader.read(text());
    }

    /**
     * Shows the current record, that of a transaction, to a visitor; may be called again for another. However large the record is, little memory is
     * needed. What was shown counts only when this returns: the hash of a large record is known at its end.
     */
    public void visit(TransactionVisitor visitor) {
        if (!records.isLarge()) {
            visitWhole(visitor);
            return;
        }
        try (LargeRecord record = records.large()) {
            TransactionScan.scan(record, visitor);
            records.finishLarge(record);
        } catch (JsonException e) {
            text();
            throw records.reject("valid JSON (" + e.getMessage() + ")");
        } catch (IOException e) {
            throw records.readError(e);
        }
    }

    /** Shows the transaction that {@link #outline} left out of the current record to a visitor. Needs little memory. */
    public void visit(FileSpan omitted, TransactionVisitor visitor) {
        try (LargeRecord transaction = new LargeRecord(channel, omitted.offset(), omitted.lengthBytes(), LongWork.NONE)) {
            TransactionScan.scan(transaction, visitor);
        } catch (JsonException e) {
            throw records.reject("valid JSON (" + e.getMessage() + ")");
        } catch (IOException e) {
            throw records.readError(e);
        }
    }

    private void visitWhole(TransactionVisitor visitor) {
        if (text == null) {
            text = records.whole();
            start = text.position();
        }
        text.seek(start);
        try {
            TransactionScan.scan(text, visitor);
            text.expectEnd();
        } catch (JsonException e) {
            text.seek(start);
            text = checked(text);
            throw records.reject("valid JSON (" + e.getMessage() + ")");
        }
    }

    /** Shows a transaction within a text to a visitor, and goes behind it. */
    public static void visit(JsonReader transaction, TransactionVisitor visitor) {
        TransactionScan.scan(transaction, visitor);
    }

    @Override
    public void close() {
        closeQuietly(channel);
    }
}
