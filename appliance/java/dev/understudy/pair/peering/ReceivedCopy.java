package dev.understudy.pair.peering;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Predecessor;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.pair.protocol.LocalCopy;
import dev.understudy.relay.replication.InconsistentException;
import dev.understudy.relay.replication.PartwiseStaging;
import dev.understudy.relay.replication.TableUpdates;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.TransactionVisitor;
import dev.understudy.store.storage.Spool;
import java.util.Arrays;

/**
 * The text of a full copy. It waits on disk until it is complete and accepted, so that a failed download never costs the contents that are served. Used by
 * one thread at a time.
 */
final class ReceivedCopy implements LocalCopy.Contents {
    private final ServerId source;
    private final DatabaseSchema schema;
    private final UuidSource uuids;
    private final Spool parts;
    private long rowCount;
    /** Thrown by {@link #load}, because the installation retries after a disk has failed. */
    private OvsdbException diskFault;

    ReceivedCopy(ServerId source, DatabaseSchema schema, UuidSource uuids, Spool parts) {
        this.source = source;
        this.schema = schema;
        this.uuids = uuids;
        this.parts = parts;
    }

    static String unusable(ServerId source, String why) {
        return "the full copy from " + source + " cannot be used: " + why;
    }

    /** @param rows is before a &lt;table-updates2&gt; */
    void add(JsonReader rows) {
        int from = rows.position();
        RecordFile.visit(rows, new TransactionVisitor() {
            @Override
            public void row(byte[] text, int nameFrom, int nameTo, JsonReader value) {
                rowCount++;
                value.skipValue();
            }
        });
        try {
            if (diskFault == null) {
                parts.add(Arrays.copyOfRange(rows.text(), from, rows.position()));
            }
        } catch (OvsdbException e) {
            diskFault = e;
            close();
        }
    }

    long rowCount() {
        return rowCount;
    }

    @Override
    public Database load(Predecessor predecessor) {
        if (diskFault != null) {
            throw diskFault;
        }
        try (LongWork progress = LongWork.begin("loading the copy of " + schema.name(), rowCount)) {
            PartwiseStaging staging = new PartwiseStaging(schema, uuids, predecessor);
            while (!parts.isEmpty()) {
                staging.add(new TableUpdates(true, parts.remove(), 0));
                progress.reach(staging.rowCount());
            }
            return staging.finish();
        } catch (InconsistentException | OvsdbException | JsonException e) {
            throw e instanceof OvsdbException error && error.tag() == ErrorTag.IO_ERROR ? error
                    : new OvsdbException(ErrorTag.OVSDB_ERROR, unusable(source, e.getMessage()));
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        parts.close();
    }
}
