package dev.understudy.server.assembly;

import dev.understudy.data.monitor.OlderHistory;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.serve.transact.Writer;
import dev.understudy.store.storage.HistoryFiles;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Writes the history of one database to its {@link HistoryFiles}, on a thread of its own, so that a slow disk holds up no transaction. Thread-safe. */
final class HistoryWriter implements AutoCloseable {
    /** A commit is written after this time, or as soon as this many wait: well before the history in memory forgets it. */
    private static final int DELAY_MS = 250;
    private static final int BATCH_TRANSACTIONS = 2_000;
    /** How often the files of an idle database are checked for their age. */
    private static final int EXPIRY_PERIOD_MS = 60_000;
    /** How long a command or the server's end waits for the files. */
    private static final int WAIT_LIMIT_MS = 1_000;

    private final HistoryFiles files;
    private final Executor thread;
    private final ScheduledExecutorService timer;
    private final ScheduledFuture<?> expiry;
    private final AtomicBoolean isPlanned = new AtomicBoolean();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    /** Null while there is nothing to write. */
    private volatile OlderHistory history;

    /** @param database null for a relay, which has no file */
    HistoryWriter(Path database, WorkerThreads threads) {
        this.files = database != null ? HistoryFiles.beside(database, System::currentTimeMillis)
                : HistoryFiles.temporary(Path.of(System.getProperty("java.io.tmpdir")), System::currentTimeMillis);
        this.thread = threads.database("history");
        this.timer = threads.timer();
        this.expiry = timer.scheduleWithFixedDelay(this::writeSoon, EXPIRY_PERIOD_MS, EXPIRY_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    /** Writes the history of this database from now on. A conversion brings another one. */
    void follow(ServedDatabase database) {
        OlderHistory followed = database.monitors().extendHistory(files);
        history = followed;
        database.observe(changes -> {
            if (followed.committed() >= BATCH_TRANSACTIONS) {
                writeSoon();
            } else if (!isPlanned.get() && isPlanned.compareAndSet(false, true)) {
                timer.schedule(this::writeSoon, DELAY_MS, TimeUnit.MILLISECONDS);
            }
        });
        writeSoon();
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
