package dev.understudy.cluster.file;

import dev.understudy.data.engine.Conversion;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.AppendBuffer;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.FileReplay;
import dev.understudy.store.record.FileSpan;
import dev.understudy.store.record.HistoryLimits;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.SnapshotWriter;
import dev.understudy.store.record.StreamedRecord;
import dev.understudy.store.storage.DatabaseCreator;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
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
        List<ClusterLog.Line> lines = log.lines().stream().filter(line -> line.index() <= upToIndex && line.id() != null).toList();
        creator.create(standalone, channel -> new Writing(clustered.toString(), file, channel, dateMs).write(lines));
    }

    /** The writing of one file. Transactions are copied as they stand, so a value that was written with all its digits keeps them. */
    private final class Writing {
        private final String name;
        private final RecordFile source;
        private final FileChannel channel;
        private final long dateMs;
        private final AppendBuffer unwritten = new AppendBuffer();
        private boolean hasSchema;

        Writing(String name, RecordFile source, FileChannel channel, long dateMs) {
            this.name = name;
            this.source = source;
            this.channel = channel;
            this.dateMs = dateMs;
        }

        void write(List<ClusterLog.Line> lines) throws IOException {
            for (ClusterLog.Line line : lines) {
                if (line.data() == null) {
                    throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": record " + line.number() + " has invalid data"
                            + "; the file is damaged, so use another member's");
                }
                write(line.data());
            }
            if (!hasSchema) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": the log holds no schema, so it has no data; use another member's file");
            }
            flush();
        }

        private void write(ClusterData.Spans data) throws IOException {
            DatabaseSchema schema = data.schema() == null ? null : SchemaReader.read(new JsonReader(source.read(data.schema())));
            if (schema != null && hasSchema && data.transaction() == null) {
                flush();
                convert(schema);
            } else if (schema != null) {
                channel.truncate(0);
                unwritten.truncate(0);
                unwritten.add(schema.text());
                hasSchema = true;
            }
            if (data.transaction() != null) {
                append(data.transaction());
            }
        }

        private void append(FileSpan transaction) throws IOException {
            if (!hasSchema) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": the log begins without a schema; the file is damaged, so use another member's");
            }
            long lengthBytes = transaction.lengthBytes();
            if (unwritten.length() + lengthBytes > StreamedRecord.PIECE_BYTES) {
                flush();
            }
            if (lengthBytes <= StreamedRecord.PIECE_BYTES) {
                unwritten.add(source.read(transaction));
                return;
            }
            StreamedRecord record = new StreamedRecord(channel, FileKind.STANDALONE, lengthBytes);
            for (long done = 0; done < lengthBytes; done += StreamedRecord.PIECE_BYTES) {
                byte[] piece = source.read(new FileSpan(transaction.offset() + done, Math.min(StreamedRecord.PIECE_BYTES, lengthBytes - done)));
                record.add(piece, 0, piece.length);
            }
            record.finish();
        }

        private void flush() throws IOException {
            new LogFile(disk, Path.of(name), channel, channel.size(), null).write(unwritten.bytes(), unwritten.length());
            unwritten.truncate(0);
        }

        /** Reads what was written so far, and writes it anew under another schema. */
        private void convert(DatabaseSchema schema) throws IOException {
            FileReplay replay = new FileReplay(channel, name, uuids, HistoryLimits.NONE);
            if (replay.failure() != null) {
                throw replay.failure();
            }
            Conversion conversion = Conversion.prepare(replay.database(), schema);
            Position position = replay.chain().advance(schema.text(), 0, schema.text().length);
            channel.truncate(0);
            new SnapshotWriter(channel, false, replay.ephemeral().in(schema))
                    .write(conversion.contents(), List.of(), position, CONVERTED, dateMs, 1);
        }
    }
}
