package dev.understudy.cluster.file;

import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.disk.SpareSpace;
import dev.understudy.store.record.AppendBuffer;
import dev.understudy.store.record.CompactFile;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.storage.LoggedDatabase;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * A member's file while it is open: a snapshot that never changes, and the records that are appended to it. Bytes that were written are never changed, so a
 * copy of the file is valid at any moment. One thread at a time changes it; any thread may read meanwhile.
 */
public final class MemberLogFile implements Closeable {
    /** How many entries are written at most before they are synced. */
    public static final int UNSYNCED_LIMIT_ENTRIES = 32;
    static final byte[] COMMIT_PREFIX = "{\"commit_index\":".getBytes(StandardCharsets.US_ASCII);
    /** How much space is kept behind the end, so that a full disk still takes an election and some writes. */
    private static final int SPARE_BYTES = 2 << 20;
    /** How much is copied at once. */
    private static final int COPY_BYTES = 256 << 10;

    private final LogFile file;
    private final EmbeddedSnapshot snapshot;
    /** Those behind the snapshot. Guarded by this object. */
    private final List<StoredEntry> entries;
    private final EntryRecords encoder;
    private volatile boolean hasReplacedData;
    /** The highest index of a record that the file calls committed. */
    private long commitIndex;
    private volatile long reservedEnd;

    /** Writes the records of one entry. */
    public interface Encoding {
        void write(EntryRecords records) throws IOException;
    }

    /**
     * An entry as it is read back.
     *
     * @param line for {@link EntryMark.Form#LINE}, the text of the mark and the transactions, each with a newline; else null
     */
    public record Found(long term, EntryMark mark, byte[] line) {}

    private MemberLogFile(LogFile file, EmbeddedSnapshot snapshot, List<StoredEntry> entries) {
        this.file = file;
        this.snapshot = snapshot;
        this.entries = entries;
        this.encoder = new EntryRecords(snapshot.layout().position());
    }

    /** Opens a file that was scanned, cuts off its torn end, and makes the rest durable. */
    static MemberLogFile resume(Disk disk, Path path, MemberScan scan) throws IOException {
        FileChannel channel = disk.open(path, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
        try {
            channel.truncate(scan.end);
            // The last sync may have failed, and Linux marks such pages clean: another sync alone would prove nothing.
            long unsure = scan.entries.size() > UNSYNCED_LIMIT_ENTRIES ? scan.entries.get(scan.entries.size() - UNSYNCED_LIMIT_ENTRIES).offset()
                    : scan.snapshot.layout().lengthBytes();
            LogFile.transfer(channel, unsure, scan.end - unsure, channel, unsure);
            MemberLogFile log = new MemberLogFile(new LogFile(disk, path, channel, scan.end, null), scan.snapshot, scan.entries);
            log.hasReplacedData = scan.hasReplacedData;
            log.commitIndex = scan.commitIndex;
            log.sync();
            disk.syncDirectory(FilePaths.directory(path));
            return log;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Turns a compact standalone file into a member's file that has no entries yet. Does not sync.
     *
     * @param members an entry of the log that names the members
     * @param servers the same members, for Open vSwitch
     */
    public static MemberLogFile create(Disk disk, Path path, long term, long index, byte[] members, SortedMap<UuidAtom, String> servers,
            MemberIdentity identity, Pace pace) throws IOException {
        FileChannel channel = disk.open(path, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
        try {
            CompactFile layout = CompactFile.of(channel, path.toString());
            if (layout == null) {
                throw new IOException(path + ": invalid snapshot: expected one schema record and one data record");
            }
            EmbeddedSnapshot snapshot = new EmbeddedSnapshot(term, index, members, layout).embed(channel, identity, servers, pace);
            MemberLogFile log = new MemberLogFile(new LogFile(disk, path, channel, channel.size(), null), snapshot, new ArrayList<>());
            log.append(MemberNotes.record(MemberNotes.SNAPSHOT, snapshot.text()));
            log.append(identity);
            return log;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    public EmbeddedSnapshot snapshot() {
        return snapshot;
    }

    /** The index of the last entry, or of the snapshot. */
    public synchronized long lastIndex() {
        return snapshot.index() + entries.size();
    }

    /** Null when the file does not have that entry. */
    public synchronized StoredEntry stored(long index) {
        return index <= snapshot.index() || index > lastIndex() ? null : entries.get((int) (index - snapshot.index() - 1));
    }

    /** The entry with an index, or else the nearest one: the snapshot's or the last. */
    public synchronized LogMark mark(long index) {
        long nearest = Math.clamp(index, snapshot.index(), lastIndex());
        StoredEntry entry = stored(nearest);
        Position after = entry == null ? snapshot.layout().position() : entry.after();
        return new LogMark(entry == null ? snapshot.term() : entry.term(), nearest, after.index(), after.id());
    }

    /** Whether an entry with that term and index follows the snapshot. */
    public boolean has(long term, long index) {
        StoredEntry entry = stored(index);
        return entry != null && entry.term() == term;
    }

    /** Whether the file has transactions that were replaced. Open vSwitch's {@code cluster-to-standalone} would copy them, so it should be compacted. */
    public boolean hasReplacedData() {
        return hasReplacedData;
    }

    /** Appends the next entry. */
    public void append(long term, Encoding encoding) throws IOException {
        StoredEntry last = stored(lastIndex());
        encoder.begin(term, lastIndex() + 1, last == null ? snapshot.layout().position() : last.after());
        encoding.write(encoder);
        StoredEntry entry = encoder.storedAt(file.length());
        file.write(encoder.records().bytes(), encoder.records().length());
        encoder.shrink();
        add(entry);
    }

    private synchronized void add(StoredEntry entry) {
        entries.add(entry);
    }

    /** Drops the entries from an index on. They stay in the file, until the next entry replaces them by having their index. */
    synchronized void cut(long index) {
        while (lastIndex() >= index && !entries.isEmpty()) {
            hasReplacedData |= entries.removeLast().hasData();
        }
    }

    /** Copies the entries that another file has behind those of this one, after dropping those that it has replaced meanwhile. */
    public void catchUpWith(MemberLogFile source) throws IOException {
        while (lastIndex() > snapshot.index() && !source.has(stored(lastIndex()).term(), lastIndex())) {
            cut(lastIndex());
        }
        List<StoredEntry> missing = source.storedAfter(lastIndex());
        for (int first = 0, next; first < missing.size(); first = next) {
            long start = missing.get(first).offset();
            long end = start;
            for (next = first; next < missing.size() && missing.get(next).offset() == end && end - start < COPY_BYTES; next++) {
                end += missing.get(next).lengthBytes();
            }
            long shift = file.length() - start;
            byte[] records = source.readVerified(start, (int) (end - start)).getFirst().array();
            file.write(records, records.length);
            missing.subList(first, next).forEach(entry -> add(entry.at(entry.offset() + shift)));
        }
    }

    private synchronized List<StoredEntry> storedAfter(long index) {
        return List.copyOf(entries.subList(Math.clamp(index - snapshot.index(), 0, entries.size()), entries.size()));
    }

    /** The last entry that the file calls committed. */
    public synchronized long committed() {
        long index = lastIndex();
        while (index > snapshot.index() && index + stored(index).after().index() > commitIndex) {
            index--;
        }
        return index;
    }

    /** Appends that an entry is committed, unless the file says so already. */
    void appendCommitted(long index) throws IOException {
        StoredEntry entry = stored(index);
        if (entry != null && index + entry.after().index() > commitIndex) {
            append(new JsonWriter().raw(COMMIT_PREFIX).value(index + entry.after().index()).endObject().toByteArray());
            commitIndex = index + entry.after().index();
        }
    }

    public void append(Vote vote) throws IOException {
        append(vote.record());
    }

    void append(MemberIdentity identity) throws IOException {
        append(MemberNotes.record(MemberNotes.IDENTITY, identity.text()));
    }

    /** Appends that the server has left its cluster. */
    public void appendLeft() throws IOException {
        append(MemberNotes.record(ClusterRecord.Note.LEFT, null));
    }

    private void append(byte[] text) throws IOException {
        AppendBuffer record = encoder.records();
        record.truncate(0);
        record.add(text);
        file.write(record.bytes(), record.length());
    }

    /** Renews the spare space when half of it is used. Any thread that may wait for the disk. */
    public void reserve() {
        long length = file.length();
        if (length + SPARE_BYTES / 2 > reservedEnd && SpareSpace.reserve(file.path(), length, SPARE_BYTES)) {
            reservedEnd = length + SPARE_BYTES;
        }
    }

    /** Removes what a failed write has left. */
    void cleanQuietly() {
        file.cleanQuietly();
    }

    public void sync() throws IOException {
        file.sync();
    }

    /** Null when the file does not have that entry. */
    public Found read(long index) throws IOException {
        StoredEntry entry = stored(index);
        if (entry == null) {
            return null;
        }
        ByteBuffer first = readVerified(entry.offset(), entry.markBytes()).getFirst();
        EntryMark mark = EntryMark.parse(ClusterReader.record(new JsonReader(first.array(), first.position(), first.limit())).comment());
        if (mark.form() != EntryMark.Form.LINE) {
            return new Found(entry.term(), mark, null);
        }
        byte[] line = mark.text().getBytes(StandardCharsets.UTF_8);
        JsonWriter text = new JsonWriter(entry.lengthBytes()).append(line, 0, line.length).put('\n');
        for (ByteBuffer record : readVerified(entry.offset() + entry.markBytes(), entry.lengthBytes() - entry.markBytes())) {
            EntryRecords.appendTransaction(record, text);
        }
        return new Found(entry.term(), mark, text.toByteArray());
    }

    private List<ByteBuffer> readVerified(long offset, int count) throws IOException {
        List<ByteBuffer> records = RecordFile.split(file.read(offset, count));
        if (records == null) {
            throw new DamagedFileException(file.path(), "is damaged at offset " + offset);
        }
        return records;
    }

    /**
     * Reads the database of the snapshot.
     *
     * @param served the schema of the database that this one replaces, or null; it is reused if it is the same
     */
    public LoggedDatabase load(UuidSource uuids, DatabaseSchema served, Predecessor predecessor) throws IOException {
        try {
            DatabaseSchema schema = SchemaReader.read(new JsonReader(snapshot.layout().schema(file.channel())));
            CompactFile.Contents contents = snapshot.layout().load(file.channel(),
                    served != null && Arrays.equals(schema.text(), served.text()) ? served : schema, uuids, predecessor);
            return new LoggedDatabase(contents.database(), contents.ephemeral(), snapshot.layout().position());
        } catch (JsonException e) {
            throw new DamagedFileException(path(), "is damaged: its snapshot is not JSON: " + e.getMessage());
        }
    }

    Path path() {
        return file.path();
    }

    /** The same file under the name that it has been given. This object is not used any more. */
    MemberLogFile renamed(Path path) {
        MemberLogFile log = new MemberLogFile(file.renamed(path), snapshot, entries);
        log.hasReplacedData = hasReplacedData;
        return log;
    }

    /** Whether its name still leads to it. Waits for the disk. */
    public boolean isInPlace() {
        return file.isInPlace();
    }

    boolean isGone() {
        return file.isGone();
    }

    void replaceWith(Path successor) throws IOException {
        file.replaceWith(successor);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
