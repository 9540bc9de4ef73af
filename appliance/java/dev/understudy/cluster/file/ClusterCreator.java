package dev.understudy.cluster.file;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.record.AppendBuffer;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordWriter;
import dev.understudy.store.record.StreamedRecord;
import dev.understudy.store.storage.DatabaseCreator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;

/** Makes the files with which servers begin or join a cluster, byte by byte in the peer's format (ovsdb(5), "Clustered Format"). */
public final class ClusterCreator {
    /** The term and the index of the snapshot with which a cluster begins. */
    private static final long FIRST = 1;
    /** More than any database in memory takes as text. */
    private static final long HEADER_LIMIT_BYTES = 1L << 50;

    private final DatabaseCreator creator;
    private final UuidSource uuids;

    public ClusterCreator(FileLocks locks, Disk disk, UuidSource uuids) {
        this.creator = new DatabaseCreator(locks, disk);
        this.uuids = uuids;
    }

    /**
     * What is in a database that becomes one of a cluster.
     *
     * @param rows the rows
     * @param comment where they come from
     * @param dateMs the time, in ms since 1970
     * @param reachedIndex the highest index that clients may have seen of the cluster that the rows come from; 0 when they come from none
     */
    public record Contents(DatabaseSnapshot rows, String comment, long dateMs, long reachedIndex) {}

    /**
     * Makes the file of the first server of a cluster.
     *
     * @param schema the schema; it calls no column ephemeral
     * @param ephemeral the columns that are so all the same
     * @param contents what is in the database, or null when it is empty
     * @param electionTimerMs the election timer in ms, or 0 for the default
     * @throws OvsdbException when the address is none, or the file cannot be made
     */
    public void create(Path file, DatabaseSchema schema, EphemeralColumns ephemeral, Contents contents, String localAddress, long electionTimerMs) {
        ClusterAddress.check(localAddress);
        long index = contents == null ? FIRST : FIRST + contents.reachedIndex();
        creator.create(file, channel -> {
            StreamedRecord record = new StreamedRecord(channel, FileKind.CLUSTERED, HEADER_LIMIT_BYTES);
            new Header(record).write(schema, ephemeral, contents, localAddress, index);
            if (electionTimerMs > 0) {
                JsonWriter timer = new JsonWriter().beginObject().name("election_timer").value(electionTimerMs);
                timer.name("index").value(index + 1).name("term").value(FIRST).endObject();
                record = new StreamedRecord(channel, FileKind.CLUSTERED, timer.length());
                record.add(timer.array(), 0, timer.length());
                record.finish();
            }
        });
    }

    /** The first record of a new cluster, which is written as its rows are encoded. */
    private final class Header {
        private final StreamedRecord record;
        /** Begins with the last byte that is already written, from which it knows whether a comma is needed. */
        private final JsonWriter text = new JsonWriter().put('\n');

        Header(StreamedRecord record) {
            this.record = record;
        }

        void write(DatabaseSchema schema, EphemeralColumns ephemeral, Contents contents, String localAddress, long index) throws IOException {
            UuidAtom server = newUuid();
            writeUuid(text.beginObject(), "cluster_id", newUuid());
            text.name("local_address").value(localAddress);
            text.name("name").value(schema.name());
            text.name("prev_data").beginArray().raw(schema.text()).beginObject();
            ephemeral.write(text);
            if (contents != null) {
                RecordWriter.writeMembers(text, contents.dateMs(), null, contents.comment(), true);
                try {
                    contents.rows().tables().stream().filter(table -> table.rowCount() > 0).forEach(this::writeTable);
                } catch (UncheckedIOException e) {
                    throw e.getCause();
                }
            }
            writeUuid(text.endObject().endArray(), "prev_eid", newUuid());
            text.name("prev_index").value(index);
            text.name("prev_servers").beginObject().uuidName(server.high(), server.low()).value(localAddress).endObject();
            text.name("prev_term").value(FIRST);
            writeUuid(text, "server_id", server);
            text.endObject();
            flush();
            record.finish();
        }

        private void writeTable(TableSnapshot table) {
            text.name(table.schema().encodedName()).beginObject();
            table.forEach(row -> {
                RecordWriter.writeRow(text, table.schema(), row);
                try {
                    if (text.length() >= StreamedRecord.PIECE_BYTES) {
                        flush();
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            text.endObject();
        }

        private void flush() throws IOException {
            record.add(text.array(), 1, text.length() - 1);
            text.beginPart(Integer.MAX_VALUE);
        }
    }

    /**
     * Makes the file of a server that is to join a cluster.
     *
     * @param name the name of the database
     * @param remoteAddresses where to find servers of the cluster
     * @param clusterId which cluster to join, or null for any that is found there
     * @param serverId the id of the server, or null for a new one
     * @throws OvsdbException when an address is none, or the file cannot be made
     */
    public void join(Path file, String name, String localAddress, List<String> remoteAddresses, UuidAtom clusterId, UuidAtom serverId) {
        ClusterAddress.check(localAddress);
        for (String remote : remoteAddresses) {
            ClusterAddress.check(remote);
            if (remote.equals(localAddress)) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, "remote addresses cannot be the same as the local address");
            }
        }
        JsonWriter header = new JsonWriter().beginObject();
        if (clusterId != null) {
            writeUuid(header, "cluster_id", clusterId);
        }
        header.name("local_address").value(localAddress).name("name").value(name).name("remote_addresses").beginArray();
        new LinkedHashSet<>(remoteAddresses).forEach(header::value);
        writeUuid(header.endArray(), "server_id", serverId == null ? newUuid() : serverId);
        AppendBuffer records = new AppendBuffer(FileKind.CLUSTERED);
        records.add(header.endObject().toByteArray());
        creator.create(file, records);
    }

    private UuidAtom newUuid() {
        return UuidAtom.of(uuids.nextHigh(), uuids.nextLow());
    }

    private static void writeUuid(JsonWriter writer, String name, UuidAtom uuid) {
        writer.name(name).put('"').uuidDigits(uuid.high(), uuid.low()).put('"');
    }
}
