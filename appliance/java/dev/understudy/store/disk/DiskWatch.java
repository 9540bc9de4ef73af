package dev.understudy.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the disk operations that are outstanding in this process, so that a disk that hangs is noticed. Every service model takes its policy from here.
 * Thread-safe; only {@link #run} and {@link #call} block.
 *
 * <p>Durations are counted in ticks of a thread and not read from a clock: a pause of the process is not the disk's fault.
 */
public final class DiskWatch {
    /** An operation that has been outstanding for this long is a stall: the server reports it, and gives up its role if a healthy server can take it. */
    public static final int STALL_MS = 2_000;
    /** A disk that takes this long is not healthy enough to take a role over. Well below a stall, so that equally slow disks never swap roles. */
    public static final int SLOW_MS = 1_000;
    /** How long a disk counts as slow after its last slow operation. */
    private static final int SLOW_MEMORY_MS = 5_000;
    private static final int TICK_MS = 100;
    private static final int PROBE_BYTES = 4 << 10;

    private static final Logger LOG = LoggerFactory.getLogger("storage");

    private static final Set<Operation> OUTSTANDING = ConcurrentHashMap.newKeySet();
    /** The operations that were found slow, until they have been over for {@link #SLOW_MEMORY_MS}. */
    private static final Set<Operation> SLOW = ConcurrentHashMap.newKeySet();
    private static final List<Runnable> LISTENERS = new CopyOnWriteArrayList<>();

    private static final Thread TICKER = Thread.ofPlatform().daemon().name("disk-watch").unstarted(DiskWatch::tickWhileBusy);

    /** Whether an operation has begun since the last tick. */
    private static volatile boolean isBusy;

    static {
        TICKER.start();
    }

    /** Disk I/O with a result. */
    public interface Io<T> {
        T call() throws IOException;
    }

    /** Disk I/O without a result. */
    public interface Action {
        void run() throws IOException;
    }

    private static final class Operation {
        private final String name;
        private final Path path;
        /** Starts one tick below zero, because the first tick may come at once. */
        private volatile int waitedMs = -TICK_MS;
        private int overMs;

        Operation(String name, Path path) {
            this.name = name;
            this.path = path;
        }

        boolean isIn(Path directory) {
            return directory == null || path.toAbsolutePath().normalize().startsWith(directory.toAbsolutePath().normalize());
        }

        String describe() {
            return name + " of " + path + " has not returned for " + waitedMs / 1_000 + " s";
        }
    }

    private DiskWatch() {}

    /** @param name what the log calls the operation, such as "fsync" */
    public static <T> T call(String name, Path path, Io<T> io) throws IOException {
        Operation operation = new Operation(name, path);
        OUTSTANDING.add(operation);
        if (!isBusy) {
            isBusy = true;
            LockSupport.unpark(TICKER);
        }
        try {
            return io.call();
        } finally {
            OUTSTANDING.remove(operation);
        }
    }

    public static void run(String name, Path path, Action action) throws IOException {
        call(name, path, () -> {
            action.run();
            return null;
        });
    }

    private static void tickWhileBusy() {
        while (!Thread.currentThread().isInterrupted()) {
            if (!isBusy && OUTSTANDING.isEmpty() && SLOW.isEmpty()) {
                LockSupport.park();
                continue;
            }
            try {
                Thread.sleep(TICK_MS);
            } catch (InterruptedException e) {
                return;
            }
            isBusy = false;
            tick();
        }
    }

    private static void tick() {
        boolean hasChanged = false;
        for (Operation operation : OUTSTANDING) {
            int waitedMs = operation.waitedMs + TICK_MS;
            operation.waitedMs = waitedMs;
            hasChanged |= waitedMs == STALL_MS || waitedMs == SLOW_MS && SLOW.add(operation);
            if (waitedMs == STALL_MS) {
                log(() -> LOG.warn("the disk is stalled: {}; check dmesg and iostat -x 1", operation.describe()));
            }
        }
        for (Operation operation : SLOW) {
            if (!OUTSTANDING.contains(operation)) {
                hasChanged |= age(operation);
            }
        }
        if (hasChanged) {
            LISTENERS.forEach(Runnable::run);
        }
    }

    /** Counts a tick for a slow operation that is over. Returns whether that changes what is reported. */
    private static boolean age(Operation operation) {
        boolean endsStall = operation.overMs == 0 && operation.waitedMs >= STALL_MS;
        if (endsStall) {
            log(() -> LOG.info("the disk responds again: {} of {} took {} ms", operation.name, operation.path, operation.waitedMs));
        }
        operation.overMs += TICK_MS;
        return endsStall || operation.overMs >= SLOW_MEMORY_MS && SLOW.remove(operation);
    }

    /** On a thread of its own, since the log may be on the disk that hangs. */
    private static void log(Runnable line) {
        Thread.ofPlatform().daemon().name("disk-log").start(line);
    }

    /**
     * Calls a listener whenever {@link #stall} or {@link #isSlow} may have changed. It must not block or throw.
     *
     * @return removes the listener
     */
    public static Runnable listen(Runnable listener) {
        LISTENERS.add(listener);
        return () -> LISTENERS.remove(listener);
    }

    private static Optional<Operation> oldest(Path directory) {
        return OUTSTANDING.stream().filter(operation -> operation.waitedMs > 0 && operation.isIn(directory))
                .max(Comparator.comparingInt(operation -> operation.waitedMs));
    }

    /** How long the oldest outstanding operation in a directory has taken so far, in ms. */
    public static long waitedMs(Path directory) {
        return oldest(directory).map(operation -> operation.waitedMs).orElse(0);
    }

    /**
     * Describes the stall of a directory's disk; null when there is none.
     *
     * @param directory null for any
     */
    public static String stall(Path directory) {
        return oldest(directory).filter(operation -> operation.waitedMs >= STALL_MS).map(operation -> "the disk is stalled: " + operation.describe())
                .orElse(null);
    }

    /** Whether a directory's disk is stalled, or was in the last seconds. */
    public static boolean wasStalled(Path directory) {
        return SLOW.stream().anyMatch(operation -> operation.waitedMs >= STALL_MS && operation.isIn(directory));
    }

    /** Whether an operation in a directory is slow now, or was in the last seconds. */
    public static boolean isSlow(Path directory) {
        return SLOW.stream().anyMatch(operation -> operation.isIn(directory));
    }

    /** Writes and syncs a scratch file in a directory. Completes within {@link #SLOW_MS}: with null if the disk is healthy, else with the reason. */
    public static CompletableFuture<String> probe(Path directory) {
        String slow = "its disk is slow or stalled";
        if (isSlow(directory)) {
            return CompletableFuture.completedFuture(slow);
        }
        return CompletableFuture.supplyAsync(() -> writeScratch(directory), task -> Thread.ofPlatform().daemon().name("disk-probe").start(task))
                .completeOnTimeout(slow, SLOW_MS, TimeUnit.MILLISECONDS);
    }

    private static String writeScratch(Path directory) {
        Path file = directory.resolve(".probe-" + Long.toHexString(ThreadLocalRandom.current().nextLong()));
        try (FileChannel channel = LocalDisk.channel(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW, StandardOpenOption.DELETE_ON_CLOSE)) {
            channel.write(ByteBuffer.allocate(PROBE_BYTES));
            channel.force(false);
            return null;
        } catch (IOException e) {
            return "a test write to its disk failed: " + IoErrors.reason(e);
        }
    }
}
