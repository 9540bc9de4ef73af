package dev.understudy.store.storage;

import dev.understudy.base.memory.KeptBuffers;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.FileReplay;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.HistoryEntry;
import dev.understudy.store.record.HistoryLimits;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.RecordWriter;
import dev.understudy.store.record.SnapshotWriter;
import dev.understudy.store.record.TransactionReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;

/**
 * A database whose records stand in a log that somebody else keeps, rather than in a file of its own. Records and positions are those that a {@link
 * DatabaseFile} would have: each record is a JSON text that ends with a newline. Used by the database's writer, apart from what says otherwise.
 */
public final class LoggedDatabase {
    private static final int INITIAL_BYTES = 16 << 10;
    /** A buffer that grew past this is not kept. */
    private static final int KEPT_LIMIT_BYTES = KeptBuffers.limitBytes(1 << 20);
    private static final String COMMENT = "compacting database online";

    private final Database database;
    private final EphemeralColumns ephemeral;
    private final HashChain chain;
    private final TransactionReader reader;
    private JsonWriter text = new JsonWriter(INITIAL_BYTES);

    /** Takes a database that is at a position, and some of whose columns are ephemeral. */
    public LoggedDatabase(Database database, EphemeralColumns ephemeral, Position position) {
        this.database = database;
        this.ephemeral = ephemeral;
        this.chain = new HashChain(position);
        this.reader = new TransactionReader(database);
    }

    /**
     * Reads a file that {@link #write} made, or any standalone database. Takes a time that grows with it; any thread may call.
     *
     * @param uuids where the versions of rows come from
     * @param served the schema of a database that this one may take the place of, or null; it is used if it is the same as that of the file
     * @throws OvsdbException when any of it is damaged
     */
    public static LoggedDatabase read(Path file, UuidSource uuids, DatabaseSchema served) {
        boolean same;
        try (RecordFile records = RecordFile.open(file, EnumSet.of(FileKind.STANDALONE))) {
            same = served != null && records.next() && Arrays.equals(records.schema().text(), served.text());
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            FileReplay replay = new FileReplay(channel, file.toString(), uuids, HistoryLimits.NONE, Long.MAX_VALUE, same ? served : null);
            if (replay.failure() != null) {
                throw replay.failure();
            }
            return new LoggedDatabase(replay.database(), replay.ephemeral(), replay.applied());
        } catch (IOException e) {
            throw IoErrors.of(file + ": open failed", e);
        }
    }

    /**
     * A database as it was some transactions ago.
     *
     * @param present the database
     * @param newestFirst its last transactions, without which it is meant
     * @param ephemeral its columns that are ephemeral
     * @param position the position before those transactions
     */
    public record Past(DatabaseSnapshot present, List<Changes> newestFirst, EphemeralColumns ephemeral, Position position) {}

    /**
     * Writes a standalone file that holds a database and its position, and makes it durable. Takes a time that grows with the database; any thread may call.
     *
     * @param dateMs the time, in ms since 1970
     * @param guessBytes how long the file may be; the better the guess, the less is written
     * @return how long it is, in bytes
     */
    public static long write(Path file, Past database, long dateMs, long guessBytes, Pace pace) throws IOException {
        try (FileChannel channel = LocalDisk.channel(file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            long length = new SnapshotWriter(channel, false, database.ephemeral, pace)
                    .write(database.present, database.newestFirst, database.position, COMMENT, dateMs, guessBytes);
            channel.force(true);
            return length;
        }
    }

    public Database database() {
        return database;
    }

    /** The columns whose values are not to outlive the cluster's servers. */
    public EphemeralColumns ephemeral() {
        return ephemeral;
    }

    /** The position after the last record, whether that was executed here or applied. */
    public Position position() {
        return chain.position();
    }

    /** The position to which a conversion to a schema leads from here. */
    public Position positionAfterConversion(DatabaseSchema schema) {
        return new HashChain(chain.position()).advance(schema.text(), 0, schema.text().length);
    }

    /**
     * Encodes a transaction that was executed on the database.
     *
     * @return the position after it
     */
    public Position append(Changes changes, Provenance provenance) {
        boolean differences = RecordWriter.canBeDifferences(changes);
        int start = text.length();
        try {
            text.beginObject();
            RecordWriter.writeMembers(text, provenance, differences);
            RecordWriter.writeChanges(text, changes, differences);
            text.endObject().put('\n');
        } catch (RuntimeException | Error e) {
            text.truncate(start);
            throw e;
        }
        return chain.advance(text.array(), start, text.length() - 1);
    }

    /** The records that were appended since this was asked last, one behind the other. */
    public byte[] takeAppended() {
        byte[] records = text.toByteArray();
        if (text.array().length > KEPT_LIMIT_BYTES) {
            text = new JsonWriter(INITIAL_BYTES);
        } else {
            text.truncate(0);
        }
        return records;
    }

    /** The database was brought back to where it was at a position: forgets what was appended after it. */
    public void rewind(Position toPosition) {
        text.truncate(0);
        chain.reset(toPosition);
    }

    /** Applies a transaction whose position is given, and not derived from its text. */
    public HistoryEntry applyAt(Position position, byte[] transaction) {
        Changes changes = reader.apply(new JsonReader(transaction));
        chain.reset(position);
        return new HistoryEntry(position, changes, reader.provenance());
    }

    /**
     * Applies records to the database.
     *
     * @return what each changed, and the position after it
     * @throws OvsdbException when one does not fit the database
     */
    public List<HistoryEntry> apply(byte[] records, int from, int to) {
        List<HistoryEntry> applied = new ArrayList<>();
        for (int start = from, end; start < to; start = end) {
            end = start;
            while (records[end++] != '\n') { }
            Changes changes = reader.apply(new JsonReader(records, start, end));
            applied.add(new HistoryEntry(chain.advance(records, start, end - 1), changes, reader.provenance()));
        }
        return applied;
    }
}
