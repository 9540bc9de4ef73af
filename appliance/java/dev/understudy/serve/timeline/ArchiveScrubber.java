package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.Window;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Rereads an archive in the background, so that damage is found before a restore needs the files. Thread-safe. */
final class ArchiveScrubber {
    /** It rests this many times as long as it has worked, and at least the period between two passes. */
    private static final int REST_FACTOR = 200;
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Path directory;
    private final Executor thread;
    /** By the numbers of the files. */
    private final NavigableMap<Long, String> damage = new ConcurrentSkipListMap<>();
    private volatile boolean isBusy;
    private volatile long dueNs = System.nanoTime() + PERIOD_NS;
    /** Null between passes. Used by the thread, like the next two. */
    private Archive archive;
    private int index;
    private final Set<Long> foundInPass = new HashSet<>();

    ArchiveScrubber(Path directory, Executor thread) {
        this.directory = directory;
        this.thread = thread;
    }

    /** For the timer. Does not block. */
    void tick() {
        if (!isBusy && System.nanoTime() - dueNs >= 0) {
            isBusy = true;
            thread.execute(this::step);
        }
    }

    /** Newest first, because a restore most likely needs those files. */
    private void step() {
        long startNs = System.nanoTime();
        try {
            if (archive == null) {
                archive = Archive.open(directory, Reservation.unlimited());
                index = archive.segments().size();
                foundInPass.clear();
            }
            do {
                long number = archive.segments().get(--index).number();
                archive.check(index).ifPresent(fault -> {
                    damage.put(number, fault);
                    foundInPass.add(number);
                });
            } while (index > 0 && System.nanoTime() - startNs < STEP_NS);
            archive.releaseText();
            if (index == 0) {
                damage.keySet().retainAll(foundInPass);
            }
        } catch (ArchiveException e) {
            // The archiver reports a directory that cannot be read.
            index = 0;
        } finally {
            archive = index == 0 ? null : archive;
            dueNs = startNs + Math.max(REST_FACTOR * (System.nanoTime() - startNs), index == 0 ? PERIOD_NS : 0);
            isBusy = false;
        }
    }

    /** Reads every file now, and forgets the damage that has been mended. Blocks. */
    void checkAll() {
        CompletableFuture.runAsync(() -> {
            archive = null;
            Map<Long, String> found = Archive.open(directory, Reservation.unlimited()).check();
            damage.keySet().retainAll(found.keySet());
            damage.putAll(found);
        }, thread).join();
    }

    /** The directory may hold other files now. */
    void reset() {
        damage.clear();
        thread.execute(() -> archive = null);
    }

    /** What is damaged or missing, by the numbers of the files. */
    NavigableMap<Long, String> damage(Window window) {
        damage.headMap(window == null ? 0 : window.firstNumber()).clear();
        return new TreeMap<>(damage);
    }
}
