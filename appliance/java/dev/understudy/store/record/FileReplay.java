package dev.understudy.store.record;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/**
 * Makes a database of the records of a file. A record that is torn, damaged or does not fit ends it: the database is then what the records before made
 * of it, and {@link #failure} says why. Only a file without a usable first record, the schema, is refused.
 */
public final class FileReplay {
    /** A record that is longer than this, and than the whole history may be, is applied in blocks. Other servers cannot follow across it. */
    private static final int WHOLE_MIN_BYTES = 4 << 20;

    private final RecordReader records;
    private final UuidSource uuids;
    private final DatabaseSchema schema;
    private final HashChain chain;
    private final RecentRecords recent;
    private final RecordIndex index;
    private final List<Fork> forks = new ArrayList<>();
    private final long memoryEnd;
    private final long wholeLimitBytes;
    private final Predecessor predecessor;
    private Database database;
    private long recordCount = 1;
    private long baseBytes;
    private OvsdbException failure;
    private EphemeralColumns ephemeral = EphemeralColumns.NONE;
    /** The position up to which records are applied. */
    private Position applied;
    /** Whether a record that was not applied is none that another server could write verbatim. */
    private boolean isOdd;

    /**
     * Reads the file and applies all its records.
     *
     * @param name what errors call the file
     * @throws OvsdbException when it has no schema
     */
    public FileReplay(FileChannel channel, String name, UuidSource uuids, HistoryLimits limits) {
        this(channel, name, uuids, limits, Long.MAX_VALUE, null);
    }

    /**
     * Reads the file.
     *
     * @param memoryEnd records after this index are checked and not applied, unless the file begins with a later one
     * @param known the schema, if it is known already, or null
     */
    public FileReplay(FileChannel channel, String name, UuidSource uuids, HistoryLimits limits, long memoryEnd, DatabaseSchema known) {
        this(new RecordReader(channel, name, EnumSet.of(FileKind.STANDALONE)), uuids, limits, memoryEnd, known, Predecessor.NONE);
    }

    /** Reads the file as far as a place, where a record ends, and applies all records, for contents that will replace others. */
    public FileReplay(FileChannel channel, String name, long end, UuidSource uuids, DatabaseSchema known, Predecessor predecessor) {
        this(new RecordReader(channel, name, EnumSet.of(FileKind.STANDALONE), end), uuids, HistoryLimits.NONE, Long.MAX_VALUE, known, predecessor);
    }

    private FileReplay(RecordReader records, UuidSource uuids, HistoryLimits limits, long memoryEnd, DatabaseSchema known, Predecessor predecessor) {
        this.records = records;
        this.predecessor = predecessor;
        this.uuids = uuids;
        this.memoryEnd = memoryEnd;
        this.wholeLimitBytes = Math.max(WHOLE_MIN_BYTES, limits.bytes());
        records.next();
        DatabaseSchema read = readSchema();
        this.schema = known == null ? read : known;
        this.chain = new HashChain(records.header().hash());
        this.recent = new RecentRecords(limits.records(), limits.bytes(), chain.position());
        this.applied = chain.position();
        this.index = new RecordIndex(chain.position(), records.end());
        this.database = new Database(schema, uuids);
        this.baseBytes = records.end();
        try (LongWork work = LongWork.begin("reading " + schema.name(), records.fileSize())) {
            records.tell(work);
            readTransactions();
        } catch (OvsdbException e) {
            failure = e;
        }
    }

    private DatabaseSchema readSchema() {
        JsonReader text = records.whole();
        checkObject(text);
        try {
            DatabaseSchema read = SchemaReader.read(text);
            text.expectEnd();
            return read;
        } catch (JsonException e) {
            throw records.rejectText(e);
        }
    }

    private void checkObject(JsonReader text) {
        try {
            if (text.peek() != JsonToken.OBJECT) {
                text.skipValue();
                throw records.reject("a JSON object");
            }
        } catch (JsonException e) {
            throw records.rejectText(e);
        }
    }

    private void readTransactions() {
        if (records.next() == null) {
            return;
        }
        if (records.isLarge()) {
            readLarge();
        } else {
            apply(new TransactionReader(database, predecessor), true);
            if (memoryEnd < 1 && index.first().index() == 0) {
                // It was no snapshot after all.
                database = new Database(schema, uuids);
                applied = index.first();
                recent.reset(applied);
                forks.clear();
            }
        }
        baseBytes = records.end();
        TransactionReader transactions = new TransactionReader(database, predecessor);
        while (records.next() != null) {
            if (chain.position().index() >= memoryEnd) {
                pass();
            } else if (records.header().length() > wholeLimitBytes) {
                applyInBlocks(transactions);
            } else {
                apply(transactions, false);
            }
        }
    }

    private void applyInBlocks(TransactionReader transactions) {
        boolean[] differences = new boolean[1];
        try (LargeRecord first = records.large(); LargeRecord second = records.large()) {
            TransactionScan.scan(first, new TransactionVisitor() {
                @Override
                public void differences(boolean value) {
                    differences[0] = value;
                }
            });
            records.finishLarge(first);
            transactions.apply(second, differences[0]);
        } catch (IOException e) {
            records.reject();
            throw records.readError(e);
        } catch (JsonException e) {
            throw records.reject("valid JSON (" + e.getMessage() + ")");
        } catch (OvsdbException e) {
            records.reject();
            throw e;
        }
        recordCount++;
        applied = chain.advance(records.header().hash());
        recent.reset(applied);
        index.begin(applied, records.end());
    }

    /** Checks a record and goes behind it. */
    private void pass() {
        JsonReader text = records.whole();
        checkObject(text);
        try {
            int start = text.position();
            text.skipValue();
            text.expectEnd();
            text.seek(start);
        } catch (JsonException e) {
            throw records.rejectText(e);
        }
        isOdd |= !records.isPlain();
        recordCount++;
        index.add(chain.advance(records.header().hash()), records.end());
    }

    /** Reads a large record that comes first, most likely a snapshot. */
    private void readLarge() {
        boolean loaded;
        Position stated;
        EphemeralColumns named;
        try (LargeRecord record = records.large()) {
            LargeRecordLoader snapshot = new LargeRecordLoader(record, database, predecessor);
            loaded = snapshot.read();
            stated = snapshot.position();
            named = snapshot.ephemeral();
            records.finishLarge(record);
        } catch (IOException e) {
            database = new Database(schema, uuids);
            throw records.readError(e);
        } catch (OvsdbException e) {
            database = new Database(schema, uuids);
            throw e;
        }
        if (loaded) {
            note(named);
            follow(stated, null, true, Changes.NONE, Provenance.NONE);
        } else {
            database = new Database(schema, uuids);
            apply(new TransactionReader(database, predecessor), true);
        }
    }

    private void apply(TransactionReader transactions, boolean first) {
        JsonReader text = records.whole();
        checkObject(text);
        Changes changes;
        try {
            changes = transactions.apply(text);
        } catch (JsonException e) {
            throw records.rejectText(e);
        } catch (OvsdbException e) {
            records.reject();
            throw e;
        }
        note(transactions.ephemeral());
        follow(transactions.position(), transactions.fork(), first, changes, transactions.provenance());
    }

    private void note(EphemeralColumns named) {
        ephemeral = named == null ? ephemeral : named.in(schema);
    }

    private void follow(Position stated, Fork fork, boolean first, Changes changes, Provenance provenance) {
        recordCount++;
        boolean isSnapshot = first && stated != null;
        if (isSnapshot) {
            chain.reset(stated);
        } else {
            chain.advance(records.header().hash());
        }
        applied = chain.position();
        if (isSnapshot || first && records.isLarge() || !records.isPlain()) {
            recent.reset(applied);
            index.begin(applied, records.end());
        } else {
            recent.add(applied, changes, provenance, records.end() - records.recordOffset());
            index.add(applied, records.end());
        }
        if (fork != null) {
            forks.add(fork);
        }
    }

    /** The database that the records made. */
    public Database database() {
        return database;
    }

    /** Stands behind the last good record. */
    public HashChain chain() {
        return chain;
    }

    /** The position up to which the database has come. */
    public Position applied() {
        return applied;
    }

    /** The records after the snapshot; not published. */
    public RecordIndex index() {
        return index;
    }

    /** The beginnings of epochs among the records that were applied, oldest first. */
    public List<Fork> forks() {
        return forks;
    }

    /** The columns that a record calls ephemeral. */
    public EphemeralColumns ephemeral() {
        return ephemeral;
    }

    /** Whether a record that was not applied cannot be applied later, because the index cannot have it. */
    public boolean isOdd() {
        return isOdd;
    }

    /** What the last of the applied records changed. */
    public RecentRecords recent() {
        return recent;
    }

    /** How many good records the file has, the schema's included. */
    public long recordCount() {
        return recordCount;
    }

    /** Where the second record ends, or the first if there is no other: the size of the file just after a compaction. */
    public long baseBytes() {
        return baseBytes;
    }

    /** Where the last good record ends. */
    public long end() {
        return records.end();
    }

    /** Where the file ends. */
    public long fileBytes() {
        return records.fileSize();
    }

    /** Whether the record that does not count must be treated as the snapshot, without which the database is not a prefix of its history. */
    public boolean lacksSnapshot() {
        return failure != null && records.endsBeforeSnapshot();
    }

    /** Why the records after {@link #end} do not count, or null when there are none. */
    public OvsdbException failure() {
        return failure;
    }
}
