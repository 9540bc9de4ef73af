package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DiskWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Member} running. A member that cannot go on is stopped, so that the others do not count on it, and is restarted when the cause may have
 * passed. Thread-safe.
 *
 * <p>A member whose disk is stalled makes way only if the other voters have a majority with healthy disks. A leader is then stopped. A follower holds up no
 * commit, so it goes on, and is only {@linkplain #isSidelined sidelined}.
 */
public final class MemberSupervisor implements AutoCloseable {
    private static final int WATCH_PERIOD_MS = 200;
    /** The same after a check that found a leader, no new commit and nothing amiss. */
    private static final int IDLE_WATCH_PERIOD_MS = 1_000;
    /** The pause before a restart doubles from the first value to the second while the member keeps failing. */
    private static final int PAUSE_MIN_MS = 1_000;
    private static final int PAUSE_MAX_MS = 4_000;
    /** A member that has run for this long does not keep failing. */
    private static final long STABLE_NS = TimeUnit.SECONDS.toNanos(10);
    /** How much space a restart needs: more than the log takes in advance. */
    private static final long SPACE_MIN_BYTES = 4 << 20;
    /** How the system reports the faults of a disk that may pass. */
    private static final List<String> PASSING = List.of("No space left on device", "Disk quota exceeded", "Input/output error");

    private static final Logger LOG = LoggerFactory.getLogger("raft");

    /** The user of the member. */
    public interface Owner {
        /** Starts the member again and passes it to {@link #adopt}, unless it is not needed any more. May block. */
        void restart() throws IOException, InterruptedException;

        /** The member has been stopped, or is being stopped. Must not block. */
        void stopped();

        /** The member has failed, or is running again if the reason is null. Called once for each reason. */
        void report(String failure);
    }

    private final Path directory;
    private final Owner owner;
    private final Thread thread = Thread.ofPlatform().daemon().name("raft-supervisor").unstarted(this::run);
    private volatile Member member;
    private volatile String failure;
    /** Whether the member has to be stopped and started again. */
    private volatile boolean isDue;
    private volatile boolean isFinal;
    private volatile boolean isSidelined;
    private volatile boolean isClosed;
    private long pauseMs = PAUSE_MIN_MS;
    private long committed;
    private long restartedAtNs = System.nanoTime() - STABLE_NS;

    /** @param directory holds the member's files, directly or further down */
    public MemberSupervisor(Path directory, Owner owner) {
        this.directory = directory;
        this.owner = owner;
    }

    /** Whether an error of the disk may end without a person at this server, as when space is freed. */
    public static boolean mayPass(String error) {
        return PASSING.stream().anyMatch(error::contains);
    }

    public void start() {
        thread.start();
    }

    /** Supervises a member that has just been started. */
    public void adopt(Member started) {
        synchronized (this) {
            member = started;
            notifyAll();
        }
        if (isClosed) {
            stop();
        }
    }

    /** Null while there is none. */
    public Member member() {
        return member;
    }

    /** The id of the leader; null when none is known. */
    public String leader() {
        Member now = member;
        return now == null ? null : now.leader();
    }

    /** Why there is no member at the moment; null when nothing has failed. */
    public String failure() {
        return failure;
    }

    /** Whether the member's disk is stalled or has just been, and the others go on without it. Its copy may be out of date. */
    public boolean isSidelined() {
        return isSidelined;
    }

    /**
     * The member cannot go on. Only the first reason counts until it is restarted.
     *
     * @param mayReturn whether a restart may help
     */
    public synchronized void failed(String reason, boolean mayReturn) {
        if (isClosed || isFinal || isDue && failure != null && mayReturn) {
            return;
        }
        if (!reason.equals(failure)) {
            failure = reason;
            owner.report(reason);
        }
        isFinal = !mayReturn;
        restartSoon();
    }

    /** Starts or restarts a member that has not failed. */
    public synchronized void restartSoon() {
        isDue = true;
        notifyAll();
    }

    /** Whether the member has to be restarted, so that {@link Owner#restart} should return. */
    public boolean isRestartDue() {
        return isDue;
    }

    /** Returns when there is a member. */
    public synchronized void awaitMember() throws InterruptedException {
        while (member == null) {
            wait();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // An early return only brings the next check forward.
    private synchronized void awaitNextWatch(boolean isIdle) throws InterruptedException {
        if (!isDue) {
            wait(isIdle ? IDLE_WATCH_PERIOD_MS : WATCH_PERIOD_MS);
        }
    }

    private synchronized void watchSoon() {
        notifyAll();
    }

    private boolean isIdle(Member running) {
        long before = committed;
        committed = running == null ? 0 : running.committedIndex();
        return running != null && committed == before && running.isCalm() && !DiskWatch.isSlow(directory);
    }

    private void run() {
        Runnable stopListening = DiskWatch.listen(() -> CompletableFuture.runAsync(this::watchSoon));
        try {
            while (!isClosed && !(isFinal && member == null)) {
                if (isDue) {
                    stop();
                    restart();
                } else {
                    awaitNextWatch(isIdle(member));
                    watch(member);
                }
            }
        } catch (InterruptedException closing) {
            LOG.debug("{}: stopped supervising the Raft member because it is closing", directory);
        } finally {
            stopListening.run();
        }
    }

    private void watch(Member running) {
        if (running == null || isDue) {
            return;
        }
        try {
            String stall = DiskWatch.stall(directory);
            isSidelined = (stall != null || isSidelined && DiskWatch.isSlow(directory)) && running.isDispensable();
            String trouble = stall != null && isSidelined && running.leads() ? stall + "; stepping down so that another server can lead" : running.trouble();
            if (trouble != null) {
                failed(trouble, true);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("{}: cannot check the health of the Raft member: {}", directory, e.toString());
        }
    }

    /** The owner is told before the member is closed too, since that waits for the disk. */
    private void stop() {
        Member last = member;
        member = null;
        if (last != null) {
            last.disconnect();
            owner.stopped();
            last.close();
            owner.stopped();
        }
    }

    private void restart() throws InterruptedException {
        if (failure != null) {
            pauseMs = System.nanoTime() - restartedAtNs > STABLE_NS ? PAUSE_MIN_MS : Math.min(2 * pauseMs, PAUSE_MAX_MS);
            Thread.sleep(pauseMs);
        }
        while (failure != null && Files.exists(directory) && directory.toFile().getUsableSpace() < SPACE_MIN_BYTES) {
            Thread.sleep(PAUSE_MIN_MS);
        }
        restartedAtNs = System.nanoTime();
        if (isFinal || isClosed) {
            return;
        }
        isDue = false;
        try {
            owner.restart();
            recovered();
        } catch (IOException | RuntimeException e) {
            failed(String.valueOf(e.getMessage()), true);
        }
    }

    private synchronized void recovered() {
        if (!isDue && failure != null) {
            failure = null;
            owner.report(null);
        }
    }

    /** Returns when the member is closed. */
    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        stop();
    }
}
