package dev.understudy.clusterfile;

import dev.understudy.disk.LocalDisk;
import dev.understudy.disk.LogFile;
import dev.understudy.json.JsonReader;
import dev.understudy.json.JsonWriter;
import dev.understudy.record.AppendBuffer;
import dev.understudy.record.FileKind;
import dev.understudy.record.HashChain;
import dev.understudy.record.Position;
import dev.understudy.record.PositionText;
import dev.understudy.record.RecordFile;
import dev.understudy.schema.ErrorTag;
import dev.understudy.schema.OvsdbException;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.SortedMap;

/**
 * Writes what a member of one of Understudy's clusters has as the file that a server of Open vSwitch would have in its place (ovsdb(5), "Clustered Format"): so
 * every program that reads such files can read it. Each transaction becomes an entry, whose index is one more than that of its position.
 */
public final class ClusterLogWriter implements AutoCloseable {
    private final FileChannel channel;
    private final LogFile log;
    private final HashChain chain;

    /**
     * Begins a file.
     *
     * @param target the file, which is made, or emptied
     * @param servers the servers of the cluster, their addresses by id
     * @param snapshot the database before the entries, as a standalone file
     * @param term the term of the snapshot
     */
    public ClusterLogWriter(Path target, ClusterHeader member, SortedMap<UuidAtom, String> servers, Path snapshot, long term) throws IOException {
        this.channel = FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        this.log = new LogFile(new LocalDisk(), target, channel, 0, null);
        try (RecordFile file = RecordFile.open(snapshot, EnumSet.of(FileKind.STANDALONE))) {
            if (!file.next()) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, snapshot + ": holds no schema");
            }
            byte[] schema = raw(file.text());
            this.chain = HashChain.behind(schema);
            boolean hasRows = file.next();
            byte[] rows = hasRows ? raw(file.text()) : new byte[] {'{', '}'};
            if (hasRows) {
                Position stated = PositionText.statedBy(file.text());
                if (stated == null) {
                    chain.advance(rows, 0, rows.length);
                } else {
                    chain.reset(stated);
                }
            }
            writeHeader(member, servers, schema, rows, term);
            while (file.next()) {
                byte[] transaction = raw(file.text());
                write(term, transaction, 0, transaction.length);
            }
        }
    }

    private static byte[] raw(JsonReader value) {
        value.peek();
        int from = value.position();
        value.skipValue();
        return Arrays.copyOfRange(value.text(), from, value.position());
    }

    private void writeHeader(ClusterHeader member, SortedMap<UuidAtom, String> servers, byte[] schema, byte[] rows, long term) throws IOException {
        JsonWriter header = new JsonWriter(schema.length + rows.length + 1024).beginObject();
        header.name("cluster_id").value(member.clusterId().toString()).name("local_address").value(member.localAddress());
        header.name("name").value(member.name()).name("prev_data").beginArray().raw(schema).raw(rows).endArray();
        header.name("prev_eid").value(chain.position().id().toString()).name("prev_index").value(chain.position().index() + 1);
        header.name("prev_servers").beginObject();
        servers.forEach((id, address) -> header.uuidName(id.high(), id.low()).value(address));
        header.endObject().name("prev_term").value(term).name("server_id").value(member.serverId().toString());
        append(header.endObject());
    }

    private void append(JsonWriter record) throws IOException {
        AppendBuffer buffer = new AppendBuffer(FileKind.CLUSTERED);
        buffer.add(record.array(), 0, record.length());
        log.write(buffer.bytes(), buffer.length());
    }

    /** The id of the position after what was written. */
    public UuidAtom id() {
        return chain.position().id();
    }

    /** Adds the entries of transactions, whose records each end with a newline. */
    public void write(long term, byte[] records, int from, int to) throws IOException {
        for (int start = from, end; start < to; start = end + 1) {
            end = start;
            while (end < to && records[end] != '\n') {
                end++;
            }
            chain.advance(records, start, end);
            JsonWriter data = new JsonWriter(end - start + 16).beginArray().nullValue().raw(records, start, end).endArray();
            writeEntry(term, data);
        }
    }

    /** Adds the entry of a conversion to a schema. */
    public void writeConversion(long term, byte[] schema) throws IOException {
        chain.advance(schema, 0, schema.length);
        writeEntry(term, new JsonWriter(schema.length + 16).beginArray().raw(schema).nullValue().endArray());
    }

    /**
     * Adds the term in which the server is.
     *
     * @param vote for whom it has voted in that term; or null
     */
    public void writeTerm(long term, UuidAtom vote) throws IOException {
        JsonWriter record = new JsonWriter().beginObject().name("term").value(term);
        if (vote != null) {
            record.name("vote").value(vote.toString());
        }
        append(record.endObject());
    }

    /** Adds that the server has left the cluster. */
    public void writeLeft() throws IOException {
        append(new JsonWriter().beginObject().name("note").value(ClusterRecord.Note.LEFT).endObject());
    }

    private void writeEntry(long term, JsonWriter data) throws IOException {
        JsonWriter entry = new JsonWriter(data.length() + 128).beginObject().name("data").raw(data.array(), 0, data.length());
        entry.name("eid").value(id().toString()).name("index").value(chain.position().index() + 1).name("term").value(term);
        append(entry.endObject());
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
