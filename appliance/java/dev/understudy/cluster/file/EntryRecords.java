package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.AppendBuffer;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.Position;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.SortedMap;

/**
 * Encodes entries of Understudy's log as records that Open vSwitch can read. Its entries hold one transaction each and ours hold many, so an entry becomes a
 * record with an {@link EntryMark} and one record for each transaction. The index of a record is therefore the index of the entry plus the number of
 * transactions so far, which is the index of the {@link Position}. Used by one thread at a time.
 */
public final class EntryRecords {
    /** Open vSwitch never writes the space. It re-encodes the transactions that it copies, which changes their hashes, so those must not pass for ours. */
    static final byte[] DATA_PREFIX = "{\"data\": [".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NO_SCHEMA = "null,".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NO_TRANSACTION = ",null".getBytes(StandardCharsets.US_ASCII);
    private static final int ID_CHARACTERS = 36;
    /** Buffers that grew beyond this are not kept, because the memory budget does not count them. */
    private static final int KEPT_LIMIT_BYTES = 256 << 10;

    private AppendBuffer records = new AppendBuffer(FileKind.CLUSTERED);
    private final HashChain chain;
    private JsonWriter text = new JsonWriter();
    private long term;
    private long index;
    private int markBytes;
    private byte[] members;

    EntryRecords(Position position) {
        this.chain = new HashChain(position);
    }

    /** Prepares for an entry that follows a position. */
    void begin(long entryTerm, long entryIndex, Position before) {
        term = entryTerm;
        index = entryIndex;
        members = null;
        chain.reset(before);
        records.truncate(0);
    }

    /** Call when the records have been written. */
    void shrink() {
        if (records.bytes().length > KEPT_LIMIT_BYTES) {
            records = new AppendBuffer(FileKind.CLUSTERED);
        }
        if (text.array().length > KEPT_LIMIT_BYTES) {
            text = new JsonWriter();
        }
    }

    /** The position after what has been added; at first, the one that the entry follows. */
    public Position position() {
        return chain.position();
    }

    /** Adds the first record of the entry. */
    public void mark(EntryMark mark) {
        beginMark(mark);
        endMark();
    }

    /** The same for an entry that changes the election timer, in ms. */
    public void markTimer(EntryMark mark, long timerMs) {
        beginMark(mark).name("election_timer").value(timerMs);
        endMark();
    }

    /**
     * The same for an entry that names the members.
     *
     * @param servers null while a change is half done, which Open vSwitch cannot express
     */
    public void markMembers(byte[] entry, SortedMap<UuidAtom, String> servers) {
        beginMark(new EntryMark(EntryMark.Form.MEMBERS, 0, Base64.getEncoder().encodeToString(entry)));
        if (servers != null) {
            MemberIdentity.writeServers(text.name("servers"), servers);
        }
        members = entry;
        endMark();
    }

    /** The same for an entry that Open vSwitch's server made. It keeps its data and id in this one record, and so keeps its index. */
    public void markImported(EntryMark mark, UuidAtom id, byte[] data) {
        beginMark(mark).name("data").raw(data).name("eid").value(id.toString());
        endMark();
        chain.reset(new Position(position().lineage(), position().index(), id));
    }

    private JsonWriter beginMark(EntryMark mark) {
        text.truncate(0);
        return text.beginObject().name("comment").value(mark.comment());
    }

    private void endMark() {
        endRecord();
        markBytes = records.length();
    }

    /** Adds a transaction, which is a part of an array. */
    public void transaction(byte[] bytes, int from, int to, UuidAtom id) {
        beginData().append(NO_SCHEMA, 0, NO_SCHEMA.length).append(bytes, from, to - from);
        chain.reset(new Position(position().lineage(), position().index() + 1, id));
        endData(position());
    }

    /** Adds a conversion to a schema. */
    public void conversion(byte[] schema) {
        beginData().append(schema, 0, schema.length).append(NO_TRANSACTION, 0, NO_TRANSACTION.length);
        endData(chain.advance(schema, 0, schema.length));
    }

    private JsonWriter beginData() {
        text.truncate(0);
        return text.append(DATA_PREFIX, 0, DATA_PREFIX.length);
    }

    private void endData(Position after) {
        text.put(']').name("eid").put('"').uuidDigits(after.id().high(), after.id().low()).put('"');
        endRecord();
    }

    private void endRecord() {
        text.name("index").value(index + position().index()).name("term").value(term).endObject();
        records.add(text.array(), 0, text.length());
    }

    AppendBuffer records() {
        return records;
    }

    /** The entry that has been encoded, if it is written at an offset. */
    StoredEntry storedAt(long offset) {
        return new StoredEntry(term, offset, markBytes, records.length(), position(), members);
    }

    /** Where the array of a data record ends. Only the id and two numbers follow it. */
    private static int dataEnd(byte[] bytes, int recordEnd) {
        int at = recordEnd - 1;
        while (at > 0 && bytes[at] != ']') {
            at--;
        }
        return at;
    }

    /** The id in the text of a data record. */
    static UuidAtom id(byte[] record) {
        int dataEnd = dataEnd(record, record.length);
        int from = dataEnd + "],\"eid\":\"".length();
        boolean fits = dataEnd > DATA_PREFIX.length + NO_SCHEMA.length && from + ID_CHARACTERS <= record.length;
        UuidAtom id = fits ? UuidAtom.parse(record, from, from + ID_CHARACTERS) : null;
        if (id == null) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "a record of a log entry lacks its data or its id");
        }
        return id;
    }

    /** Appends the transaction of a data record, and a newline. */
    static void appendTransaction(ByteBuffer record, JsonWriter out) {
        int from = record.position() + DATA_PREFIX.length + NO_SCHEMA.length;
        out.append(record.array(), from, dataEnd(record.array(), record.limit()) - from).put('\n');
    }
}
