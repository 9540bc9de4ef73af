package dev.understudy.server.assembly;

import dev.understudy.data.monitor.OlderHistory;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.serve.transact.Writer;
import dev.understudy.store.storage.HistoryFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the history of one database to its {@link HistoryFiles}, on a thread of its own, so that a slow disk holds up no transaction. Thread-safe. */
final class HistoryWriter implements AutoCloseable {
    /** A commit is written after this time, or as soon as this many wait: well before the history in memory forgets it. */
    private static final int DELAY_MS = 250;
    private static final int BATCH_TRANSACTIONS = 2_000;
    /** How often the files of an idle database are checked for their age. */
    private static final int EXPIRY_PERIOD_MS = 60_000;
    /** How long a command or the server's end waits for the files. */
    private static final int WAIT_LIMIT_MS = 1_000;
    /** The pause between attempts to import a history doubles from {@link #DELAY_MS}, and they end at this one. */
    private static final int IMPORT_PAUSE_LIMIT_MS = 4_000;
    /** How many requests of other servers may wait for the thread. */
    private static final int EXPORT_LIMIT_REQUESTS = 16;
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final HistoryFiles files;
    private final Executor thread;
    private final ScheduledExecutorService timer;
    private final ScheduledFuture<?> expiry;
    private final AtomicBoolean isPlanned = new AtomicBoolean();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    /** Null while there is nothing to write. */
    private volatile OlderHistory history;
    private volatile ServedDatabase served;
    private final Semaphore exports = new Semaphore(EXPORT_LIMIT_REQUESTS);
    private volatile boolean isImporting;
    /** Timer tasks name a database by this count, because a reference would keep its rows in memory after it has been replaced. */
    private final AtomicLong follows = new AtomicLong();

    /** @param database null for a relay, which has no file */
    HistoryWriter(Path database, WorkerThreads threads) {
        this.files = database != null ? HistoryFiles.beside(database, System::currentTimeMillis)
                : HistoryFiles.temporary(Path.of(System.getProperty("java.io.tmpdir")), System::currentTimeMillis);
        this.thread = threads.database("history");
        this.timer = threads.timer();
        this.expiry = timer.scheduleWithFixedDelay(this::writeSoon, EXPIRY_PERIOD_MS, EXPIRY_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    /** Writes the history of this database from now on. A conversion brings another one. */
    void follow(ServedDatabase database, Copies copies) {
        OlderHistory followed = database.monitors().extendHistory(files);
        boolean isReplacement = history != null;
        AtomicLong lastCopy = new AtomicLong();
        long number = follows.incrementAndGet();
        served = database;
        history = followed;
        database.observe(changes -> {
            if (followed.committed() >= BATCH_TRANSACTIONS) {
                writeSoon();
            } else if (!isPlanned.get() && isPlanned.compareAndSet(false, true)) {
                timer.schedule(this::writeSoon, DELAY_MS, TimeUnit.MILLISECONDS);
            }
            if (lastCopy.get() != followed.copySequence()) {
                lastCopy.set(followed.copySequence());
                database.monitors().setAwaitsHistory(true);
                importLater(number, copies, DELAY_MS);
            }
        });
        writeSoon();
        // At an ordinary start, the files of the last run lead to the contents.
        if (isReplacement || !files.isInUse()) {
            database.monitors().setAwaitsHistory(isReplacement);
            importLater(number, copies, DELAY_MS);
        }
    }

    /** Clients that resume wait only for the first attempt. */
    private void importLater(long number, Copies copies, int pauseMs) {
        if (pauseMs <= IMPORT_PAUSE_LIMIT_MS) {
            timer.schedule(() -> thread.execute(() -> {
                ServedDatabase database = served;
                OlderHistory followed = history;
                if (followed == null || follows.get() != number) {
                    return;
                }
                // A joining member has its copy before it can reach the others.
                boolean isAvailable = database.model().isAvailable();
                if (isAvailable) {
                    Writer.guarded(() -> importMissing(followed, copies));
                    database.monitors().setAwaitsHistory(false);
                }
                importLater(number, copies, isAvailable ? 2 * pauseMs : pauseMs);
            }), pauseMs, TimeUnit.MILLISECONDS);
        }
    }

    private void importMissing(OlderHistory followed, Copies copies) {
        if (history == followed) {
            followed.importMissing(id -> copies.others().entrySet().stream().anyMatch(other -> importFrom(other.getKey(), other.getValue(), id)));
        }
    }

    private boolean importFrom(String name, Copies.Channel server, UuidAtom id) {
        isImporting = true;
        try {
            files.importFiles(HistoryTransfer.source(server, id));
            LOG.info("copied the recent history from {}; its clients can resume here without a full download", name);
            return true;
        } catch (IOException e) {
            LOG.debug("cannot copy the recent history from {}: {}", name, e.getMessage());
            return false;
        } finally {
            isImporting = false;
        }
    }

    /** Answers the requests for the history, and passes on all others. */
    Copies.Channel answering(Copies.Channel next) {
        return request -> HistoryTransfer.isRequest(request) ? export(request) : next.ask(request);
    }

    private CompletableFuture<byte[]> export(byte[] request) {
        OlderHistory now = history;
        // Two servers that import must not wait for each other's thread.
        if (now == null || isImporting || !exports.tryAcquire()) {
            return CompletableFuture.completedFuture(HistoryTransfer.NONE);
        }
        return CompletableFuture.supplyAsync(() -> HistoryTransfer.answer(request, now, files), thread).whenComplete((_, _) -> exports.release());
    }

    private void writeSoon() {
        if (!isQueued.get() && isQueued.compareAndSet(false, true)) {
            thread.execute(() -> {
                isQueued.set(false);
                isPlanned.set(false);
                write();
            });
        }
    }

    private void write() {
        OlderHistory now = history;
        if (now != null) {
            Writer.guarded(now::write);
        }
    }

    /** Writes what is committed, and waits a little for that. */
    void flush() {
        await(this::write);
    }

    /** Stops, and deletes the files. */
    void delete() {
        stop();
        await(files::delete);
    }

    private void await(Runnable work) {
        CompletableFuture.runAsync(work, thread).completeOnTimeout(null, WAIT_LIMIT_MS, TimeUnit.MILLISECONDS).join();
    }

    private void stop() {
        expiry.cancel(false);
        history = null;
    }

    @Override
    public void close() {
        flush();
        stop();
    }
}
