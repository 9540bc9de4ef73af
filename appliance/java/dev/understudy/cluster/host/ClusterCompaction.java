package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.monitor.History;
import dev.understudy.serve.transact.CommitListener;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.Timings;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.Position;
import dev.understudy.store.storage.LoggedDatabase;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Replaces the log of a clustered database by a snapshot when it has grown, while everything goes on. The last transactions stay in the log, and the snapshot
 * is of the time before them: so a client may resume after this server was restarted, and a member that was away for a moment needs no snapshot. Hears of
 * every transaction that is shown. Used on the database's writer.
 */
final class ClusterCompaction {
    /** How many times longer than otherwise the log may be while another member needs it. */
    static final long NEEDED_FACTOR = 8;
    /** By how much of these limits a compaction comes sooner at most, by chance. Else all members would compact at once, and no majority would be fast. */
    private static final double SPREAD = 0.25;
    /** How many times its limits the log may be before a compaction stops resting. */
    static final double URGENT_FACTOR = 1.25;
    /** How much of the log stays in any case. */
    private static final long KEPT_LIMIT_BYTES = 4L << 20;
    /** No client resumes from further back, and a start has to apply them all. */
    private static final int KEPT_LIMIT_TRANSACTIONS = History.TRANSACTIONS_LIMIT;
    /** A compaction that takes longer is logged. */
    private static final int REPORT_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    /**
     * An entry of the log.
     *
     * @param position the position after it
     * @param changes what it changed
     * @param bytes how long it is
     * @param retainedBytes the memory of the earlier versions of its rows
     */
    private record Passed(long term, long index, Position position, List<Changes> changes, long bytes, long retainedBytes) {
        /** One without any counts as one, so that those do not pile up. */
        int transactions() {
            return Math.max(1, changes.size());
        }
    }

    private final ClusterWriter writer;
    private final MemberSupervisor supervisor;
    private final BooleanSupplier isAvailable;
    private final Runnable onCompacted;
    private final LogGrowth growth = new LogGrowth();
    private final ArrayDeque<Passed> kept = new ArrayDeque<>();
    /** The entry before those. */
    private Passed start;
    private EphemeralColumns ephemeral;
    private long keptBytes;
    private long retainedBytes;
    private int keptTransactions;
    private List<Changes> changes = new ArrayList<>();
    private long entryBytes;
    /** Done when the snapshot that is being written is in use; or null. */
    private CompletableFuture<Void> running;
    /** Whether an operator waits for it, or the log has grown well past its limits, which would make a start slow. */
    private volatile boolean isUrgent;
    /** At how much of the limits the next compaction comes. */
    private double share = share();
    /** Whether a compaction is to come though the log is short. */
    private boolean isOwed;
    /** The last entry that a compaction has replaced. */
    private long compactedIndex;

    /**
     * @param isAvailable whether the start is over
     * @param onCompacted called after each replacement, on any thread
     */
    ClusterCompaction(ClusterWriter writer, MemberSupervisor supervisor, BooleanSupplier isAvailable, Runnable onCompacted) {
        this.writer = writer;
        this.supervisor = supervisor;
        this.isAvailable = isAvailable;
        this.onCompacted = onCompacted;
    }

    private static double share() {
        return 1 - ThreadLocalRandom.current().nextDouble(SPREAD);
    }

    /** The database is known as it is after an entry, and not how it came there. */
    void begin(long term, long index, Position position, EphemeralColumns columns) {
        ephemeral = columns;
        kept.clear();
        keptBytes = 0;
        retainedBytes = 0;
        keptTransactions = 0;
        growth.forgetEntries();
        changes = new ArrayList<>();
        start = new Passed(term, index, position, List.of(), 0, 0);
    }

    /** Notes what a database is told, and tells it. */
    CommitListener before(CommitListener database) {
        return new CommitListener() {
            @Override
            public void committed(Journal.Entry entry, Changes change) {
                changes.add(change);
                database.committed(entry, change);
            }

            @Override
            public void batchEnded() {
                database.batchEnded();
            }

            @Override
            public Timings timings() {
                return database.timings();
            }
        };
    }

    /** The log has so many bytes more. */
    void grown(long bytes) {
        entryBytes += bytes;
        growth.addBytes(bytes);
    }

    /** All is done that an entry said. */
    void passed(long term, long index, Position position) {
        kept.addLast(new Passed(term, index, position, changes, entryBytes, changes.stream().mapToLong(Footprint::retainedBy).sum()));
        retainedBytes += kept.getLast().retainedBytes();
        keptBytes += entryBytes;
        keptTransactions += kept.getLast().transactions();
        changes = new ArrayList<>();
        entryBytes = 0;
        while (keptTransactions - kept.getFirst().transactions() >= KEPT_LIMIT_TRANSACTIONS
                || (keptBytes > KEPT_LIMIT_BYTES || retainedBytes > writer.budget().partMinBytes()) && kept.size() > 1) {
            start = kept.removeFirst();
            keptBytes -= start.bytes();
            retainedBytes -= start.retainedBytes();
            keptTransactions -= start.transactions();
            growth.addReplaceableEntry(start.transactions());
        }
        // While a start goes through the log, each snapshot would be out of date at once.
        if (running == null && growth.exceeds(isLogNeeded() ? NEEDED_FACTOR : share) && isAvailable.getAsBoolean()) {
            compact(false);
        }
        if (running != null && !isUrgent && growth.exceeds(URGENT_FACTOR)) {
            isUrgent = true;
        }
    }

    /** Has the file rewritten as soon as that is possible. */
    void compactSoon() {
        if (!isOwed) {
            isOwed = true;
            writer.run(this::payOwed);
        }
    }

    private void payOwed() {
        if (running == null && supervisor.member() != null) {
            isOwed = false;
            // After an operator's compaction, the snapshot is later than the transactions that would stay.
            compact(start.index() < compactedIndex);
        } else {
            writer.later(this::payOwed);
        }
    }

    /** Hurries a compaction that is under way. The result completes when that has let go of its rows. */
    CompletableFuture<?> hurry() {
        isUrgent = true;
        return running == null ? CompletableFuture.completedFuture(null) : running.handle((_, _) -> null);
    }

    private boolean isLogNeeded() {
        Member member = supervisor.member();
        return member != null && member.isLogNeeded();
    }

    /** A snapshot of so many bytes was read. Any thread. */
    void restored(long bytes) {
        growth.setSnapshotBytes(bytes);
    }

    /**
     * Begins to replace the log, while nothing else does.
     *
     * @param all whether nothing of it is to stay
     * @return done when that is durable; fails with an {@link IOException}
     */
    private CompletableFuture<Void> compact(boolean all) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        running = done;
        isUrgent = all;
        share = share();
        Passed base = all && !kept.isEmpty() ? kept.getLast() : start;
        compactedIndex = Math.max(compactedIndex, base.index());
        growth.beginReplacing(all ? 0 : keptBytes);
        List<Changes> newestFirst = new ArrayList<>();
        if (base == start) {
            for (Iterator<Passed> backward = kept.descendingIterator(); backward.hasNext(); ) {
                newestFirst.addAll(backward.next().changes().reversed());
            }
        } else {
            kept.forEach(entry -> growth.replaceEarly(entry.transactions()));
        }
        LoggedDatabase.Past database = new LoggedDatabase.Past(writer.transactor().releasedContents(), newestFirst, ephemeral, base.position());
        Thread.ofPlatform().daemon().name("raft-compact").start(() -> run(base, all, database, done));
        return done;
    }

    /** Replaces all of the log by a snapshot. The result is done when that is durable. Thread-safe. */
    CompletableFuture<Void> compactAll() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        writer.run(() -> compactAll(done));
        return done;
    }

    private void compactAll(CompletableFuture<Void> done) {
        if (running != null) {
            // That one leaves some of the log, and may fail.
            isUrgent = true;
            running.whenComplete((nothing, failure) -> writer.run(() -> compactAll(done)));
            return;
        }
        compact(true).whenComplete((nothing, failure) -> {
            if (failure == null) {
                done.complete(null);
            } else {
                done.completeExceptionally(failure);
            }
        });
    }

    private void run(Passed base, boolean all, LoggedDatabase.Past database, CompletableFuture<Void> done) {
        Throwable failure = null;
        try {
            Member member = supervisor.member();
            if (member == null) {
                throw new IOException("this server is not running as a cluster member; see \"understudy status\"");
            }
            Pace pace = new Pace(() -> isUrgent || isLogNeeded());
            long startMs = writer.nowMs();
            member.compact(base.term(), base.index(), pace,
                    file -> growth.setSnapshotBytes(LoggedDatabase.write(file, database, writer.dateMs(), growth.snapshotBytes(), pace)));
            long tookMs = writer.nowMs() - startMs;
            // Open vSwitch's line, which diagnostic tools count.
            LoggerFactory.getLogger("ovsdb").atLevel(tookMs > REPORT_MS ? Level.INFO : Level.DEBUG)
                    .log("{}: Database compaction took {}ms", writer.served().name(), tookMs);
            onCompacted.run();
        } catch (IOException | RuntimeException e) {
            LOG.warn("{}: cannot compact the Raft log: {}{}", writer.served().name(), Member.rootMessage(e),
                    supervisor.member() == null ? "" : "; check the disk and its free space");
            failure = e;
        }
        Throwable reason = failure;
        writer.run(() -> {
            running = null;
            growth.endReplacing();
            // The entries that were to stay have rotted on the disk. A snapshot of everything does without them.
            if (reason instanceof DamagedFileException && !all) {
                compactAll();
            }
        });
        if (reason == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(reason);
        }
    }
}
