package dev.understudy.cluster.file;

import dev.understudy.data.engine.Conversion;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.AppendBuffer;
import dev.understudy.store.record.FileReplay;
import dev.understudy.store.record.HistoryLimits;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.SnapshotWriter;
import dev.understudy.store.storage.DatabaseCreator;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Makes a standalone file of what one server of a cluster has, for when the cluster is lost: the snapshot and the entries of its log, whether or not they
 * were committed, but without those that later ones replaced. The records of the new file are the transactions of the entries; where the
 * schema changed, the file begins anew with the database as it was then.
 */
public final class StandaloneExtract {
    private static final String CONVERTED = "converted by ovsdb-server";

    private final DatabaseCreator creator;
    private final Disk disk;
    private final UuidSource uuids;

    public StandaloneExtract(FileLocks locks, Disk disk, UuidSource uuids) {
        this.creator = new DatabaseCreator(locks, disk);
        this.disk = disk;
        this.uuids = uuids;
    }

    /**
     * Makes the file.
     *
     * @param clustered the name of the file that is open
     * @param log its summary
     * @param upToIndex the last entry that is copied
     * @param dateMs the time for a record that has none of its own, in ms since 1970
     * @throws OvsdbException when the clustered file is damaged or has no database, or the new file exists already or cannot be made
     */
    public void write(Path clustered, RecordFile file, ClusterLog log, long upToIndex, Path standalone, long dateMs) {
        if (!(log.header().origin() instanceof ClusterHeader.Member)) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, clustered + ": the server has not joined its cluster yet; use another member's file");
        }
        List<Long> numbers = log.lines().stream().filter(line -> line.index() <= upToIndex && line.id() != null).map(ClusterLog.Line::number).toList();
        creator.create(standalone, channel -> new Writing(clustered.toString(), channel, dateMs).write(file, numbers));
    }

    /** The writing of one file. */
    private final class Writing {
        private final String name;
        private final FileChannel channel;
        private final long dateMs;
        private LogFile log;

        Writing(String name, FileChannel channel, long dateMs) {
            this.name = name;
            this.channel = channel;
            this.dateMs = dateMs;
        }

        void write(RecordFile file, List<Long> numbers) throws IOException {
            int done = 0;
            file.rewind();
            for (long number = 0; done < numbers.size() && file.next(); number++) {
                if (number == numbers.get(done)) {
                    done++;
                    write(data(file, number), number);
                }
            }
            if (log == null) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": the log holds no schema, so it has no data; use another member's file");
            }
        }

        private ClusterData data(RecordFile file, long number) {
            if (number == 0) {
                return ((ClusterHeader.Member) ClusterReader.header(file.text()).origin()).snapshot().data();
            }
            return ((ClusterRecord.Entry) ClusterReader.record(file.text())).data();
        }

        private void write(ClusterData data, long number) throws IOException {
            if (!data.isPair()) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": record " + number + " has invalid data"
                        + "; the file is damaged, so use another member's");
            }
            JsonReader schemaText = data.schema();
            DatabaseSchema schema = schemaText == null ? null : SchemaReader.read(schemaText);
            JsonReader transaction = data.transaction();
            if (transaction == null) {
                if (schema != null && log == null) {
                    begin(schema);
                } else if (schema != null) {
                    convert(schema);
                }
                return;
            }
            if (transaction.peek() != JsonToken.OBJECT) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": record " + number + " has invalid data"
                        + "; the file is damaged, so use another member's");
            }
            if (schema != null) {
                begin(schema);
            }
            append(textOf(data.transaction()));
        }

        /** The next value as it stands: a value that was written with all its digits keeps them. */
        private static byte[] textOf(JsonReader reader) {
            int start = reader.position();
            reader.skipValue();
            return Arrays.copyOfRange(reader.text(), start, reader.position());
        }

        private void begin(DatabaseSchema schema) throws IOException {
            channel.truncate(0);
            log = new LogFile(disk, Path.of(name), channel, 0, null);
            append(schema.text());
        }

        private void append(byte[] record) throws IOException {
            if (log == null) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": the log begins without a schema; the file is damaged, so use another member's");
            }
            AppendBuffer buffer = new AppendBuffer();
            buffer.add(record);
            log.write(buffer.bytes(), buffer.length());
        }

        /** Reads what was written so far, and writes it anew under another schema. */
        private void convert(DatabaseSchema schema) throws IOException {
            FileReplay replay = new FileReplay(channel, name, uuids, HistoryLimits.NONE);
            if (replay.failure() != null) {
                throw replay.failure();
            }
            Database converted = Conversion.convert(replay.database().snapshot(), schema, uuids);
            Position position = replay.chain().advance(schema.text(), 0, schema.text().length);
            channel.truncate(0);
            long length = new SnapshotWriter(channel, false, replay.ephemeral().in(schema))
                    .write(converted.snapshot(), List.of(), position, CONVERTED, dateMs, 1);
            log = new LogFile(disk, Path.of(name), channel, length, null);
        }
    }
}
