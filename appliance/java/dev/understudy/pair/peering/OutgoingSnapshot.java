package dev.understudy.pair.peering;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.serve.role.Epoch;
import dev.understudy.store.record.ExactDatumWriter;
import dev.understudy.store.record.Position;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of a database on its way to another server: its schema, its rows in parts, as &lt;table-updates2&gt; objects without what is ephemeral, and the
 * end. No more than some parts are under way, and what is held in memory beside them is a snapshot. Any thread may call.
 */
final class OutgoingSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    private static final byte[] INITIAL = JsonWriter.encodeName("initial");

    private final String database;
    private final long number;
    private final Epoch epoch;
    private final Position position;
    private final DatabaseSnapshot snapshot;
    private final Consumer<byte[]> send;
    private final Executor workers;
    /** How far it is, in rows; nothing before it has begun. */
    private LongWork progress = LongWork.NONE;
    private long rows;
    private int table;
    private int page;
    private long parts;
    private long taken;
    private boolean working;
    private boolean over;

    /** @param number distinguishes it from other copies on the same connection */
    OutgoingSnapshot(String database, long number, Epoch epoch, Position position, DatabaseSnapshot snapshot, Consumer<byte[]> send, Executor workers) {
        this.database = database;
        this.number = number;
        this.epoch = epoch;
        this.position = position;
        this.snapshot = snapshot;
        this.send = send;
        this.workers = workers;
    }

    long number() {
        return number;
    }

    /** @param to who gets it, for people */
    void start(String to) {
        long total = snapshot.tables().stream().mapToLong(TableSnapshot::rowCount).sum();
        synchronized (this) {
            if (over) {
                return;
            }
            progress = LongWork.begin("sending " + database + " to " + to, total);
        }
        JsonWriter out = begin(PeerMethod.CONTENTS);
        MessageWriter.position(MessageWriter.epoch(out, epoch), position).raw(snapshot.schema().text()).value(total);
        end(out);
        goOn();
    }

    /** The other side has taken so many parts. */
    synchronized void taken(long upTo) {
        taken = Math.max(taken, upTo);
        goOn();
    }

    /** Nobody wants it any more. */
    synchronized void cancel() {
        over = true;
        progress.close();
    }

    private synchronized void goOn() {
        if (!working && !over && parts - taken < MessageLimits.COPY_WINDOW_PARTS) {
            working = true;
            workers.execute(this::sendPartGuarded);
        }
    }

    private void sendPartGuarded() {
        try {
            sendPart();
        } catch (RuntimeException | Error bug) {
            LOG.error("{}: internal error while sending a full copy; please report this bug", database, bug);
            cancel();
        }
    }

    private void sendPart() {
        JsonWriter out = begin(PeerMethod.ROWS);
        boolean more = writeRows(out);
        end(out);
        synchronized (this) {
            parts++;
            working = false;
            progress.reach(rows);
            if (more) {
                goOn();
                return;
            } else if (over) {
                return;
            }
            over = true;
            progress.close();
        }
        JsonWriter last = begin(PeerMethod.CONTENTS_END);
        last.value(parts);
        end(last);
    }

    private JsonWriter begin(String method) {
        JsonWriter out = new JsonWriter(method.equals(PeerMethod.ROWS) ? MessageLimits.COPY_PART_BYTES + MessageLimits.COPY_PART_BYTES / 4 : 1024);
        JsonRpcWriter.beginNotification(out, method);
        return out.beginArray().value(database).value(number);
    }

    private void end(JsonWriter out) {
        out.endArray();
        JsonRpcWriter.endNotification(out);
        send.accept(out.toByteArray());
    }

    /** Writes the next rows; returns whether there are more. Used by one thread at a time. */
    private boolean writeRows(JsonWriter out) {
        out.beginObject();
        while (table < snapshot.tables().size() && out.length() < MessageLimits.COPY_PART_BYTES) {
            TableSnapshot next = snapshot.tables().get(table);
            if (page < next.pageCount()) {
                writeRows(next, out);
            }
            if (page == next.pageCount()) {
                page = 0;
                table++;
            }
        }
        out.endObject();
        return table < snapshot.tables().size();
    }

    private void writeRows(TableSnapshot table, JsonWriter out) {
        out.name(table.schema().name()).beginObject();
        while (page < table.pageCount() && out.length() < MessageLimits.COPY_PART_BYTES) {
            for (Row row : table.page(page)) {
                if (row != null) {
                    write(table, row, out);
                    rows++;
                }
            }
            page++;
        }
        out.endObject();
    }

    private static void write(TableSnapshot rows, Row row, JsonWriter out) {
        out.uuidName(row.uuid().high(), row.uuid().low()).put('{').name(INITIAL).put('{');
        for (ColumnSchema column : rows.schema().columns()) {
            Datum datum = row.get(column);
            if (!column.isEphemeral() && !datum.equals(column.defaultDatum())) {
                out.name(column.encodedName());
                ExactDatumWriter.write(out, column.type(), datum);
            }
        }
        out.endObject().endObject();
    }
}
