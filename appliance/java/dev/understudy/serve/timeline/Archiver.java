package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.monitor.HistoryCursor;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.ServiceModel;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchiveLimits;
import dev.understudy.store.archive.ArchiveWriter;
import dev.understudy.store.archive.Window;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the archive of one database up to date, on a thread of its own. Thread-safe. */
public final class Archiver implements AutoCloseable {
    /** A commit is archived after this time, or as soon as this many wait: long before a restart could not read it from the database's file any more. */
    private static final int PERIOD_MS = 1_000;
    private static final int BATCH_TRANSACTIONS = 2_000;
    /** For how long the commits that a failing archive has not taken may exceed its part of the memory budget. Then they become a gap. */
    private static final int BACKLOG_PATIENCE_PERIODS = 5;
    /** Each schema that waits holds a whole database in memory. */
    private static final int BACKLOG_LIMIT_SCHEMAS = 3;
    /** A backup that has followed for this long has been shown all that was committed before. */
    private static final long SETTLE_MS = 2_000;
    private static final long STALL_MS = 10_000;
    private static final int MOMENT_LIMIT_MS = 2_000;
    private static final int FLUSH_LIMIT_MS = 5_000;
    /** On the database's file system, the archive leaves this much free (a share of a small one), and room for two more copies of the database. */
    private static final long RESERVE_BYTES = 64 << 20;
    private static final int RESERVE_LIMIT_PERCENT = 20;
    private static final int RESERVE_COPIES = 2;
    private static final String BEHIND = "this server is disconnected, catching up or busy, so its archive may lack the latest transactions";
    private static final Logger LOG = LoggerFactory.getLogger("archive");

    private final Path directory;
    private final Path file;
    private final ArchiveLimits limits;
    private final Account backlog;
    private final Copies copies;
    private final BooleanSupplier isCurrent;
    private final ArchiveScrubber scrubber;
    private final Executor thread;
    private final Executor snapshots;
    private final ScheduledFuture<?> ticking;
    /** Oldest first. A conversion adds one. */
    private final Deque<Source> sources = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    /** When the thread, and the one for periodic snapshots, last made progress; 0 while they are idle. */
    private final AtomicLong progressMs = new AtomicLong();
    private final AtomicLong snapshotProgressMs = new AtomicLong();
    private volatile String failure;
    private volatile String snapshotFailure;
    private volatile Window window;
    private volatile boolean isLinked;
    private volatile boolean isClosed;
    /** Used by the timer. */
    private int backlogPeriods;
    /** Used by the thread. Null after a failure. */
    private ArchiveWriter writer;
    private boolean hasDirectory;
    private long unsettledAtMs = nowMs();
    private CompletableFuture<Void> snapshot = CompletableFuture.completedFuture(null);

    /** @param lastChange as in {@link Continuation}; null before the first steps */
    private record Source(ServedDatabase database, HistoryCursor cursor, AtomicReference<UuidAtom> lastChange) {}

    /**
     * @param file the database's
     * @param isCurrent whether the server has what the other servers commit
     */
    public Archiver(Path directory, Path file, ArchiveLimits limits, Copies copies, BooleanSupplier isCurrent, WorkerThreads threads) {
        this.directory = directory;
        this.file = file;
        this.limits = limits;
        this.copies = copies;
        this.isCurrent = isCurrent;
        this.scrubber = new ArchiveScrubber(directory, threads.database("archive-scrub"));
        this.backlog = threads.budget().open();
        this.thread = threads.database("archive");
        this.snapshots = threads.database("archive-snapshot");
        this.ticking = threads.timer().scheduleWithFixedDelay(this::tick, PERIOD_MS, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    /** Archives this database from now on. A conversion brings another one. */
    public void follow(ServedDatabase database) {
        HistoryCursor cursor = new HistoryCursor(database.history());
        sources.add(new Source(database, cursor, new AtomicReference<>()));
        database.observe(changes -> {
            if (database.history().head().sequence() % BATCH_TRANSACTIONS == 0 || cursor.pinnedBytes() > 0) {
                chargeBacklog();
                runSoon();
            }
        });
        runSoon();
    }

    public Path directory() {
        return directory;
    }

    /** Why the archive is not kept as it should be; or null. Does not wait. */
    public String trouble() {
        long nowMs = nowMs();
        boolean isStalled = Stream.of(progressMs.get(), snapshotProgressMs.get()).anyMatch(ms -> ms != 0 && nowMs - ms > STALL_MS);
        String reason = isStalled ? "its disk does not respond" : failure != null ? failure : snapshotFailure;
        return reason == null ? null : "the archive " + directory + " is not up to date: " + reason;
    }

    /** Null while nothing can be restored. Does not wait. */
    public Window window() {
        return window;
    }

    /** The files that were found damaged or missing, oldest first. Does not wait. */
    public List<String> damage() {
        return List.copyOf(scrubber.damage(window).values());
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Archives what is committed. Returns why that may not be done when it returns, or null. */
    public String flush() {
        boolean wasCurrent = isCurrent.getAsBoolean();
        boolean isDone = CompletableFuture.runAsync(this::run, thread).thenApply(done -> true)
                .completeOnTimeout(false, FLUSH_LIMIT_MS, TimeUnit.MILLISECONDS).join();
        String trouble = trouble();
        return trouble != null ? trouble : !isDone ? "the archive is busy, and lacks the latest transactions"
                : isLinked && wasCurrent ? null : BEHIND;
    }

    /** The same, but first catches up with the leader, because a server notices only after seconds that it is cut off. A backup cannot do that. */
    public String catchUpAndFlush(BooleanSupplier isAbandoned) {
        boolean isBackup = copies.recordedSource() == null && sources.getLast().database().model().service() instanceof ClientService.Backup;
        try {
            if (!isBackup && isCurrent.getAsBoolean()) {
                leader(isAbandoned).catchUp(0);
            }
        } catch (ArchiveException unconfirmed) {
            return Objects.requireNonNullElse(flush(), BEHIND);
        }
        return flush();
    }

    private Leader leader(BooleanSupplier isAbandoned) {
        return new Leader(copies, () -> sources.getLast().database(), isAbandoned);
    }

    /** Passes the archive, with all that is committed, and the database to a reader. It waits for the disk. */
    public <T> T read(Reservation memory, Function<Timeline, T> reader) {
        return withTimeline(sources.getLast().database(), null, memory, reader);
    }

    /** @param leader null unless the database may be changed */
    private <T> T withTimeline(ServedDatabase database, Leader leader, Reservation memory, Function<Timeline, T> reader) {
        String lag = flush();
        try (Reservation work = memory.part()) {
            // Busy clients can make the old rows that a command keeps grow. Then the budget ends it, as it would end a slow client.
            Account pins = backlog.budget().open(_ -> work.close());
            pins.setClient(true);
            Runnable unpin = leader == null ? () -> { } : database.monitors().pinnedHistory().pin(pins);
            try {
                return reader.apply(new Timeline(Archive.open(directory, work), database, lag, leader, pins));
            } finally {
                unpin.run();
                pins.close();
            }
        }
    }

    /** For one command and its answer. */
    public Reservation reserve(Request request) {
        return backlog.budget().reserve(request.kind().writes() ? "the plan" : "the " + request.kind().word() + " command");
    }

    /**
     * Carries out a command, as {@link Timeline#answer} does. Blocks.
     *
     * @param isAbandoned whether the operator has left; called on this thread. An undo or a restore then ends, and withdraws its transaction
     * @param memory stays charged for the answer
     */
    public String answer(Request request, BooleanSupplier isAbandoned, Reservation memory) {
        Leader leader = request.kind().writes() ? leader(isAbandoned) : null;
        // First, so that the archive has the leader's transactions when ids and times are looked up.
        ServedDatabase database = leader == null ? sources.getLast().database() : leader.catchUp(0);
        try {
            return withTimeline(database, leader, memory, timeline -> timeline.answer(request, memory));
        } catch (NoRoomException e) {
            throw new ArchiveException((leader == null ? "" : "nothing was changed: ") + e.getMessage() + "\n" + switch (request.kind()) {
                case LOG, SHOW, DIFF -> "Or ask for less, or let the command read the archive itself by adding --archive=" + FilePaths.shellWord(directory);
                case UNDO -> "Or undo fewer transactions at a time, newest first.";
                case RESTORE -> "Or restore a part with --table or --row, go back in several steps, or write that state to a file with --output.";
            }, e);
        }
    }

    /** Reads every file. Returns what is damaged or missing. */
    public List<String> check() {
        try {
            scrubber.checkAll();
            return damage();
        } catch (CompletionException e) {
            return List.of(e.getCause().getMessage());
        }
    }

    private void tick() {
        chargeBacklog();
        boolean isFull = sources.size() > BACKLOG_LIMIT_SCHEMAS || backlog.bytes() > backlog.budget().partBytes();
        backlogPeriods = isFull ? backlogPeriods + 1 : 0;
        if (backlogPeriods > BACKLOG_PATIENCE_PERIODS) {
            skipBacklog();
        }
        runSoon();
        if (window != null && failure == null) {
            scrubber.tick();
        }
    }

    private void chargeBacklog() {
        backlog.set(Use.ARCHIVE, sources.stream().mapToLong(each -> each.cursor().pinnedBytes()).sum());
        if (backlog.bytes() > backlog.budget().singleLimitBytes() && backlog.budget().freeBytes() < 0) {
            skipBacklog();
        }
    }

    private void skipBacklog() {
        LOG.warn("{}: the archive is too far behind and skips transactions, so it will have a gap; check its disk", directory);
        Source last = sources.getLast();
        sources.removeIf(each -> each != last && each != sources.getLast());
        last.cursor().skipAll();
        last.lastChange().set(UuidAtom.ZERO);
        backlog.set(Use.ARCHIVE, 0);
    }

    private void runSoon() {
        if (isQueued.compareAndSet(false, true)) {
            thread.execute(() -> {
                isQueued.set(false);
                run();
            });
        }
    }

    private void run() {
        if (isClosed || sources.isEmpty()) {
            return;
        }
        progressMs.set(nowMs());
        try {
            open();
            for (Source first = sources.getFirst(); first != sources.getLast() && archive(first); first = sources.getFirst()) {
                sources.remove(first);
            }
            if (sources.size() == 1) {
                archive(sources.getFirst());
            }
            writer.flush();
            window = writer.window();
            report(null);
        } catch (IOException | RuntimeException e) {
            LOG.debug("{}: cannot write to the archive", directory, e);
            report(e instanceof IOException io ? IoErrors.reason(io) : e.toString());
            closeWriter();
        } finally {
            progressMs.set(0);
        }
    }

    private void report(String reason) {
        if (reason != null && !reason.equals(failure)) {
            LOG.warn("the archive {} is not up to date: {}; writes continue, and archiving is retried; for advice, run: understudy status", directory, reason);
        } else if (reason == null && failure != null) {
            LOG.info("writing to the archive {} has resumed", directory);
        }
        failure = reason;
    }

    /** A directory that goes away while the server runs may be an unmounted disk, so only a start creates it. */
    private void open() throws IOException {
        if (writer != null && !writer.isInPlace()) {
            LOG.warn("the files of the archive {} were removed or replaced; reopening the archive; check it with: understudy verify", directory);
            closeWriter();
        }
        if (!hasDirectory) {
            boolean isShared = Files.exists(file) && Files.getPosixFilePermissions(file).contains(PosixFilePermission.GROUP_READ);
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(isShared ? "rwxr-x---" : "rwx------")));
            hasDirectory = true;
        }
        if (Files.notExists(directory)) {
            throw new IOException("the directory is missing (mount or create it)");
        }
        long reserveBytes = Math.min(RESERVE_BYTES, directory.toFile().getTotalSpace() / 100 * RESERVE_LIMIT_PERCENT) + RESERVE_COPIES * file.toFile().length();
        if (directory.toFile().getUsableSpace() < reserveBytes
                && Files.getAttribute(directory, "unix:dev").equals(Files.getAttribute(FilePaths.directory(file), "unix:dev"))) {
            throw new IOException("the disk is nearly full, and the remaining space is reserved for the database");
        }
        if (writer == null) {
            // A snapshot of the last writer must not appear among the files of the next.
            snapshot.join();
            scrubber.reset();
            writer = new ArchiveWriter(directory, limits, System::currentTimeMillis, Archiver::nowMs);
        }
    }

    /** Returns false if it has to be tried again. */
    private boolean archive(Source source) throws IOException {
        ServedDatabase database = source.database();
        if (!database.model().hasContents()) {
            return true;
        } else if (copies.isProvisional(database)) {
            isLinked = false;
            return true;
        }
        HistoryCursor.Steps steps = source.cursor().peek(database.history().head());
        NavigableMap<Long, String> damage = scrubber.damage(window);
        long damagedNumber = damage.isEmpty() ? 0 : damage.lastKey();
        boolean isSnapshotDue = snapshot.isDone() && writer.needsSnapshot(damagedNumber);
        DatabaseSnapshot contents = null;
        boolean isPlain = Continuation.isPlain(writer, steps);
        unsettledAtMs = isPlain || !isCurrent.getAsBoolean() ? nowMs() : unsettledAtMs;
        boolean isSettled = source == sources.getLast() && (isSettled(database.model()) || nowMs() - unsettledAtMs >= SETTLE_MS);
        if (isSnapshotDue || !isPlain) {
            HistorySnapshot moment = database.awaitMoment(MOMENT_LIMIT_MS);
            if (moment == null) {
                isLinked = false;
                return false;
            }
            steps = source.cursor().peek(moment.commit());
            contents = moment.snapshot();
        }
        Continuation continuation = new Continuation(writer, steps, contents, Objects.requireNonNullElse(source.lastChange().get(), steps.start()),
                new Pace(() -> noteProgress(progressMs, true)), backlog.budget());
        int done = continuation.append(isSettled);
        writer.flush();
        source.lastChange().set(continuation.lastChange(done));
        source.cursor().pass(steps.first(done));
        isLinked = steps.end().equals(writer.end());
        if (isSnapshotDue && isLinked && writer.needsSnapshot(damagedNumber)) {
            beginSnapshot(database, contents);
        }
        return true;
    }

    /** Whether the server has everything that was committed before it started. */
    private static boolean isSettled(ServiceModel model) {
        return model.service() == null ? model.isAvailable() : model.service() instanceof ClientService.Active && !model.execution().holdsCommits();
    }

    private static boolean noteProgress(AtomicLong progress, boolean result) {
        progress.set(nowMs());
        return result;
    }

    /** The snapshot is charged for the rows that clients replace meanwhile, and stops resting when those become many. */
    private void beginSnapshot(ServedDatabase database, DatabaseSnapshot contents) throws IOException {
        ArchiveWriter.PendingSnapshot pending = writer.beginSnapshot(new PastRows(contents, List.of(), Pace.full()));
        Account oldRows = backlog.budget().open();
        database.monitors().snapshots().pin(contents.tables(), oldRows, Use.ARCHIVE);
        snapshot = CompletableFuture.runAsync(() -> {
            try {
                snapshotProgressMs.set(nowMs());
                pending.write(new Pace(() -> noteProgress(snapshotProgressMs, isClosed || failure != null || database.isReleased()
                        || oldRows.bytes() > oldRows.budget().windowBytes())));
                snapshotFailure = null;
            } catch (IOException | RuntimeException e) {
                snapshotFailure = "cannot write an archive snapshot: " + (e instanceof IOException io ? IoErrors.reason(io) : e.toString());
                LOG.warn("{}: {}; retrying; check its disk, free space and permissions", directory, snapshotFailure);
                snapshotProgressMs.set(0);
                // The next attempt waits for this one, and closes a segment.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(STALL_MS));
            } finally {
                oldRows.close();
                snapshotProgressMs.set(0);
            }
        }, snapshots);
    }

    private void closeWriter() {
        try (ArchiveWriter _ = writer) {
            writer = null;
        } catch (IOException e) {
            LOG.debug("{}: cannot close the archive", directory, e);
        }
    }

    /** Waits a little for what is committed. */
    @Override
    public void close() {
        ticking.cancel(false);
        backlog.close();
        CompletableFuture.runAsync(() -> {
            run();
            isClosed = true;
            closeWriter();
        }, thread).completeOnTimeout(null, FLUSH_LIMIT_MS, TimeUnit.MILLISECONDS).join();
    }
}
