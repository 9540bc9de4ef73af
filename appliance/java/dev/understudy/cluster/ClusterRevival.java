package dev.understudy.cluster;

import dev.understudy.raft.Member;
import dev.understudy.schema.OvsdbException;
import dev.understudy.transact.Writer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a member of a cluster, and says what becomes of it when it cannot go on: it ceases to be one, so that the others neither count on it nor have it
 * lead. When that may pass, as when its disk was full, it begins anew after a time. Any thread may call.
 */
final class ClusterRevival implements AutoCloseable {
    private static final int WATCH_PERIOD_MS = 200;
    private static final int PAUSE_MS = 5_000;
    /** Whether there is space again costs little to find out. */
    private static final int FULL_PAUSE_MS = 1_000;
    /** How much space there must be, more than the log takes in advance. */
    private static final long SPACE_MIN_BYTES = 4 << 20;
    /** How the system says that nothing more can be written. */
    private static final List<String> FULL = List.of("No space left on device", "Disk quota exceeded");
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterHost host;
    private final Path directory;
    private final ScheduledExecutorService timer;
    private ScheduledFuture<?> watching;
    /** Looks after the member, since that could not go on for the first time. */
    private Thread thread;
    private volatile boolean isOver;

    /** @param directory where the log is */
    ClusterRevival(ClusterHost host, Path directory, ScheduledExecutorService timer) {
        this.host = host;
        this.directory = directory;
        this.timer = timer;
    }

    void start() {
        watching = timer.scheduleWithFixedDelay(() -> Writer.guarded(this::watch), WATCH_PERIOD_MS, WATCH_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private void watch() {
        Member member = host.member();
        String trouble = member == null || host.membership().isLeaving() || host.isClosed() ? null : member.trouble();
        if (trouble != null) {
            failed(trouble, true);
        }
    }

    /** Whether what went wrong ends by itself, as when somebody makes space. */
    static boolean mayPass(OvsdbException failure) {
        return isFull(failure.getMessage());
    }

    private static boolean isFull(String failure) {
        return FULL.stream().anyMatch(failure::contains);
    }

    /** @param mayReturn whether this server's copy of the database is still worth something */
    synchronized void failed(String reason, boolean mayReturn) {
        isOver |= !mayReturn;
        host.availability().failed(reason);
        if (thread == null) {
            thread = Thread.ofPlatform().daemon().name("raft-revival").start(this::run);
        }
    }

    private void run() {
        try {
            while (!host.isClosed()) {
                String failure = host.availability().failure();
                if (failure == null) {
                    Thread.sleep(WATCH_PERIOD_MS);
                    continue;
                }
                host.endMember();
                Thread.sleep(isFull(failure) ? FULL_PAUSE_MS : PAUSE_MS);
                if (!isOver && !host.isClosed()) {
                    beginAnew();
                }
            }
        } catch (InterruptedException closing) {
            LOG.debug("{}: no member any more", host.name());
        }
    }

    private void beginAnew() throws InterruptedException {
        try {
            if (Files.getFileStore(directory).getUsableSpace() >= SPACE_MIN_BYTES) {
                // What the log has told already must have been taken in, as it is not told again.
                CompletableFuture<Void> settled = new CompletableFuture<>();
                host.onWriter(() -> settled.complete(null));
                settled.join();
                host.availability().recovers();
                host.membership().goOn();
                host.availability().recovered();
            }
        } catch (IOException | OvsdbException e) {
            host.availability().failed(e.getMessage());
        }
        if (host.isClosed()) {
            host.endMember();
        }
    }

    @Override
    public synchronized void close() {
        isOver = true;
        if (watching != null) {
            watching.cancel(false);
        }
        if (thread != null) {
            thread.interrupt();
        }
    }
}
