package dev.understudy.pair.host;

import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.relay.host.SourceCalls;
import dev.understudy.relay.host.SourceLink;
import dev.understudy.relay.replication.Event;
import dev.understudy.relay.replication.SourceCheck;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a recorder adds to a {@link PlainBackup}: it remembers its place at the source across restarts, and takes an operator's undo there
 * (docs/record.md). Thread-safe, except where noted.
 */
final class Recorder implements Copies, Copies.Source, AutoCloseable {
    private static final int SAVE_PERIOD_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger("replication");

    private final DatabaseHost host;
    private final SmallFile file;
    private final Supplier<String> obstacle;
    /** What serves a file that has never had the source's contents; or null. */
    private final ServedDatabase blank;
    /** Those that have held the source's contents. A converted copy has not, until the download that follows has ended. */
    private final Set<ServedDatabase> confirmed = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private final ScheduledFuture<?> saving;
    private final AtomicBoolean isSaveQueued = new AtomicBoolean();
    /** Changed on the writer. */
    private volatile SourceMark mark;
    /** Null until the first connection is set up. */
    private volatile SourceLink link;
    private volatile SourceCalls calls;
    /** Guarded by this. */
    private SourceMark saved;
    private boolean hasSaveFailed;
    private boolean isClosed;

    /**
     * @param host was just opened
     * @param obstacle why the source is not being followed; or null
     * @param background may wait for the disk
     */
    Recorder(DatabaseHost host, Supplier<String> obstacle, ScheduledExecutorService timer, Executor background) {
        this.host = host;
        this.obstacle = obstacle;
        this.file = SmallFile.beside(host.path(), SourceMark.ENDING, new LocalDisk());
        this.blank = host.file().position().index() == 0 ? host.served() : null;
        this.mark = blank != null ? SourceMark.provisional(SourceCheck.Seen.NOTHING) : SourceMark.find(file, host.file());
        if (!mark.isProvisional()) {
            confirmed.add(host.served());
        }
        this.saving = timer.scheduleWithFixedDelay(() -> {
            if (isSaveQueued.compareAndSet(false, true)) {
                background.execute(this::save);
            }
        }, SAVE_PERIOD_MS, SAVE_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Takes a link that has not connected yet. It downloads everything if an earlier link may still have changes on their way, or if the file lacks
     * ephemeral values that the source's updates would build on. Open vSwitch's clusters have no ephemeral columns.
     */
    void followThrough(SourceLink next, SourceCalls nextCalls) {
        DatabaseSchema schema = host.served().schema();
        boolean resumes = link == null && schema.tables().stream().flatMap(table -> table.columns().stream()).noneMatch(ColumnSchema::isEphemeral);
        next.resume(schema, resumes ? mark.id() : UuidAtom.ZERO, seen());
        calls = nextCalls;
        link = next;
    }

    private SourceCheck.Seen seen() {
        return link == null ? mark.seen() : link.seen();
    }

    /** For the next record. Call on the writer. A repair leads to an id that an earlier record has, and so does not get it. */
    Provenance provenance(long dateMs, UuidAtom id, boolean isMissed) {
        return new Provenance(dateMs, Provenance.UNREPORTED, isMissed ? Provenance.NET_CHANGE : "",
                id.equals(UuidAtom.ZERO) || id.equals(mark.id()) ? null : new Provenance.Source(id, seen().index()));
    }

    /** The file holds the source's contents up to this transaction. Call on the writer. */
    void reached(UuidAtom id) {
        mark = new SourceMark(host.file().position().id(), id, seen());
        confirmed.add(host.served());
    }

    /** The source may report its index after the transaction, so that is read again. */
    private synchronized void save() {
        isSaveQueued.set(false);
        SourceMark last = mark;
        SourceMark now = new SourceMark(last.position(), last.id(), seen());
        try {
            if (!isClosed && !now.equals(saved)) {
                file.replace(now.text());
                saved = now;
                hasSaveFailed = false;
            }
        } catch (OvsdbException e) {
            if (!hasSaveFailed) {
                LOG.warn("{}; recording continues, but a restart may have to download the whole database; check the disk", e.getMessage());
            }
            hasSaveFailed = true;
        }
    }

    /** The file that holds the cluster's id and index. */
    Path markFile() {
        return file.path().toAbsolutePath();
    }

    boolean isBlank(ServedDatabase database) {
        return database == blank;
    }

    @Override
    public boolean isProvisional(ServedDatabase database) {
        return !confirmed.contains(database);
    }

    @Override
    public Map<String, Channel> others() {
        return Map.of();
    }

    @Override
    public void discard(String reason) {
        Optional.ofNullable(link).ifPresent(present -> present.step(new Event.ApplyFailed(reason)));
    }

    @Override
    public Source recordedSource() {
        return this;
    }

    /** A server sends the updates that it owes before any reply. The source takes no reservation. */
    @Override
    public CompletableFuture<Void> catchUp(ServedDatabase database, long reserveMs) {
        String why = obstacle.get();
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (why != null) {
            done.completeExceptionally(new IOException("this recorder is not recording: " + why));
            return done;
        }
        transact(new JsonWriter().beginArray().value(database.name()).endArray().toByteArray()).whenComplete((_, failure) -> {
            if (failure != null) {
                done.completeExceptionally(new IOException("the source does not respond: " + failure.getMessage()));
            } else {
                host.execution().execute(() -> done.complete(null), null);
            }
        });
        return done;
    }

    @Override
    public CompletableFuture<JsonRpcMessage> transact(byte[] params) {
        return calls.call("transact", params);
    }

    @Override
    public synchronized void close() {
        saving.cancel(false);
        save();
        isClosed = true;
    }
}
