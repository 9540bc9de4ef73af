package dev.understudy.serve.timeline;

import dev.understudy.store.archive.BackupState;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link BackupState} of one archive across restarts. Backups are expected from {@code --backup-to}, or from the first report, on. Thread-safe. */
public final class BackupWatch {
    private static final Logger LOG = LoggerFactory.getLogger("archive");

    private final Path archive;
    private final String destination;
    private final LongSupplier dateMs;
    private final Executor thread;
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private volatile BackupState state;
    /** False until the file agrees with the state. The archive's directory may not exist yet. */
    private volatile boolean isLoaded;

    /** @param destination as in {@link BackupState} */
    public BackupWatch(Path archive, String destination, LongSupplier dateMs, Executor thread) {
        this.archive = archive;
        this.destination = destination;
        this.dateMs = dateMs;
        this.thread = thread;
        this.state = initial();
        loadSoon();
    }

    private BackupState initial() {
        return destination.isEmpty() ? null : BackupState.expected(destination, dateMs.getAsLong());
    }

    /** Null if no backups are expected. Does not wait. */
    public BackupState state() {
        loadSoon();
        return state;
    }

    private void loadSoon() {
        if (!isLoaded && isQueued.compareAndSet(false, true)) {
            thread.execute(() -> {
                try {
                    load();
                } catch (IOException e) {
                    LOG.debug("{}: cannot store the state of backups; retrying", archive, e);
                } finally {
                    isQueued.set(false);
                }
            });
        }
    }

    private synchronized void load() throws IOException {
        if (isLoaded || !Files.isDirectory(archive)) {
            return;
        }
        try {
            BackupState stored = BackupState.read(archive);
            // A backup to another destination says nothing about this one.
            state = stored != null && stored.destination().equals(destination) ? stored : state;
            isLoaded = state == stored;
        } catch (IOException e) {
            state = BackupState.expected(destination, dateMs.getAsLong()).failed("the record of it cannot be read: " + IoErrors.reason(e));
        }
        if (!isLoaded) {
            store();
        }
    }

    private void store() throws IOException {
        if (state == null) {
            BackupState.delete(archive);
        } else {
            state.write(archive);
        }
        isLoaded = true;
    }

    /** Applies the result of an attempt. Waits for the disk. */
    public synchronized void report(UnaryOperator<BackupState> result) throws IOException {
        load();
        state = result.apply(state != null ? state : BackupState.expected(destination, dateMs.getAsLong()));
        store();
    }

    /** Forgets all attempts. Without a destination, that ends the watch. Waits for the disk. */
    public synchronized void forget() throws IOException {
        state = initial();
        store();
    }
}
