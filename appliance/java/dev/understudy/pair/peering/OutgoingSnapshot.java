package dev.understudy.pair.peering;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.pair.protocol.LocalCopy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.Spool;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of a database on its way to another server: its schema, its rows in parts, and the end. Parts are encoded from a snapshot as the receiver takes them.
 * If the snapshot keeps too many overwritten rows in memory, the rest is encoded at once and waits on disk. Any thread may call.
 */
final class OutgoingSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger("failover");

    private final String database;
    private final long number;
    private final Consumer<byte[]> send;
    private final LongSupplier windowBytes;
    private final Executor workers;
    /** How far it is, in rows; nothing before it has begun. */
    private LongWork progress = LongWork.NONE;
    private int partBytes;
    private long parts;
    private long taken;
    private boolean isHurried;
    /** True until the start too. Only the thread that has set it uses the fields after {@link #over}. */
    private boolean working = true;
    private boolean over;
    /** Null when all rows are encoded. */
    private SnapshotParts unencoded;
    private Runnable release;
    private Spool encoded;
    /** For each part in the spool, the number of rows up to its end. */
    private final ArrayDeque<Long> rowCounts = new ArrayDeque<>();

    /**
     * @param number distinguishes it from other copies on the same connection
     * @param windowBytes how much may be under way at present; one part always may
     */
    OutgoingSnapshot(String database, long number, Consumer<byte[]> send, LongSupplier windowBytes, Executor workers) {
        this.database = database;
        this.number = number;
        this.send = send;
        this.windowBytes = windowBytes;
        this.workers = workers;
    }

    long number() {
        return number;
    }

    /** Call once, before the other methods. */
    void start(String receiver, Epoch epoch, Position position, DatabaseSnapshot snapshot, LocalCopy origin) {
        JsonWriter out = begin(PeerMethod.CONTENTS);
        MessageWriter.position(MessageWriter.epoch(out, epoch), position).raw(snapshot.schema().text()).value(snapshot.rowCount());
        send.accept(end(out));
        unencoded = new SnapshotParts(snapshot);
        encoded = origin.newSpool();
        release = origin.hold(snapshot, this::hurry);
        synchronized (this) {
            progress = LongWork.begin("sending " + database + " to " + receiver, snapshot.rowCount());
            partBytes = MessageLimits.bytesWithin(windowBytes.getAsLong(), MessageLimits.COPY_PART_BYTES);
            working = false;
            goOn();
        }
    }

    /** The other side has taken so many parts. */
    synchronized void taken(long upTo) {
        taken = Math.max(taken, upTo);
        goOn();
    }

    private synchronized void hurry() {
        isHurried = true;
        goOn();
    }

    /** Nobody wants it any more. */
    synchronized void cancel() {
        over = true;
        progress.close();
        goOn();
    }

    private synchronized boolean hasRoom() {
        return parts - taken < Math.clamp(windowBytes.getAsLong() / partBytes, 1, MessageLimits.COPY_WINDOW_PARTS);
    }

    private synchronized void goOn() {
        if (!working && (over || hasRoom() || isHurried && unencoded != null)) {
            working = true;
            workers.execute(over ? this::free : this::workGuarded);
        }
    }

    /** The last task: {@link #working} stays set. */
    private void free() {
        letGo();
        encoded.close();
    }

    private void letGo() {
        unencoded = null;
        if (release != null) {
            release.run();
            release = null;
        }
    }

    private void workGuarded() {
        try {
            work();
        } catch (OvsdbException e) {
            LOG.error("{}: cannot send a full copy: {}; the other server will request another; check the disk and its free space", database, e.getMessage());
            cancel();
        } catch (RuntimeException | Error bug) {
            LOG.error("{}: internal error while sending a full copy; please report this bug", database, bug);
            cancel();
        }
        synchronized (this) {
            working = false;
            goOn();
        }
    }

    private void work() {
        if (!hasRoom()) {
            if (unencoded != null) {
                encoded.add(encode());
            }
            return;
        }
        send.accept(encoded.isEmpty() ? encode() : encoded.remove());
        boolean isLast = unencoded == null && encoded.isEmpty();
        synchronized (this) {
            parts++;
            progress.reach(rowCounts.remove());
            if (!isLast || over) {
                return;
            }
        }
        cancel();
        send.accept(end(begin(PeerMethod.CONTENTS_END).value(parts)));
    }

    private byte[] encode() {
        JsonWriter out = begin(PeerMethod.ROWS);
        boolean hasMore = unencoded.write(out, partBytes);
        rowCounts.add(unencoded.rowCount());
        if (!hasMore) {
            letGo();
        }
        return end(out);
    }

    private JsonWriter begin(String method) {
        JsonWriter out = new JsonWriter(method.equals(PeerMethod.ROWS) ? partBytes + partBytes / 4 : 1024);
        JsonRpcWriter.beginNotification(out, method);
        return out.beginArray().value(database).value(number);
    }

    private static byte[] end(JsonWriter out) {
        out.endArray();
        JsonRpcWriter.endNotification(out);
        return out.toByteArray();
    }
}
