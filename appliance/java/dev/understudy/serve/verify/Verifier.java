package dev.understudy.serve.verify;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.serve.transact.Writer;
import dev.understudy.store.record.Pace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares one database with its other copies and with its file, in the background and on request. Thread-safe. */
public final class Verifier implements AutoCloseable {
    private static final int COMPARE_PERIOD_SECONDS = 10;
    /** A check of the file begins after this many periods. */
    private static final int FILE_PERIODS = 60;
    /** A check of the file holds rows of up to this fraction of the limit on data. */
    private static final int FILE_CHECK_DIVISOR = 8;
    /** The next slice is checked after this many. So is one that differed, or could not be read. */
    private static final int RECHECK_PERIODS = 6;
    /** How long the command waits for a server that computes its digest, and for one that is far behind or ahead, or for a compaction. */
    private static final int SCAN_PATIENCE_MS = 60_000;
    private static final int PATIENCE_MS = 3_000;
    private static final int RETRY_MS = 100;
    private static final int QUESTIONS_LIMIT = 64;
    private static final Logger LOG = LoggerFactory.getLogger("verify");

    private final Copies copies;
    private final boolean hasFile;
    private final long dataLimitBytes;
    private final Map<String, Long> othersLimits = new ConcurrentSkipListMap<>();
    /** Each kind of work can take long, and must not hold up the others. */
    private final Executor digests;
    private final Executor answers;
    private final Executor comparisons;
    private final Executor files;
    private final ScheduledFuture<?> ticking;
    private final Semaphore questions = new Semaphore(QUESTIONS_LIMIT);
    private final AtomicBoolean isScanning = new AtomicBoolean();
    private final AtomicBoolean isComparing = new AtomicBoolean();
    private final AtomicBoolean isReading = new AtomicBoolean();
    /** How many commands wait. */
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile LiveDigest digest;
    private volatile boolean isAwaitedElsewhere;
    /** The last conclusive result for each server. */
    private volatile Map<String, Comparison> results = Map.of();
    /** How many copies there were then, with this one. */
    private volatile int copyCount = Integer.MAX_VALUE;
    private volatile int outvotedRounds;
    /** What the file's check has found, and where; or null. */
    private volatile Check fileFault;
    /** The bucket at which the next check of the file begins. */
    private volatile int nextBucket;
    /** Whether slices remain, or the last check was inconclusive, as after a compaction. */
    private volatile boolean isFileCheckPartway;
    /** Used by the timer. */
    private int periodsSinceFile;

    /**
     * What is wrong, as of the last checks.
     *
     * @param copies the servers whose contents differ from those here
     * @param isOutvoted whether this server is the one that is wrong
     * @param file null if nothing is wrong with it
     */
    public record Findings(List<Check> copies, boolean isOutvoted, Check file) {
        public static final Findings NONE = new Findings(List.of(), false, null);
    }

    public Verifier(Copies copies, boolean hasFile, WorkerThreads threads) {
        this.copies = copies;
        this.hasFile = hasFile;
        this.dataLimitBytes = threads.budget().dataLimitBytes();
        this.digests = threads.database("digest");
        this.answers = threads.database("verify-answers");
        this.comparisons = threads.database("verify");
        this.files = threads.database("verify-file");
        this.ticking = threads.timer().scheduleWithFixedDelay(this::tick, COMPARE_PERIOD_SECONDS, COMPARE_PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    /** Verifies this database from now on. A conversion brings another one. */
    public void follow(ServedDatabase database) {
        digest = new LiveDigest(database, digests);
        database.setVerifier(this::answer);
    }

    /** Does not wait. */
    public Findings findings() {
        List<Check> different = results.values().stream().filter(Comparison::differs).map(Comparison::check).toList();
        return new Findings(different, outvotedRounds > 0 && !different.isEmpty(), fileFault);
    }

    /** How large the databases of the other servers may become, as they last reported. Does not wait. */
    public Map<String, Long> othersLimits() {
        return new TreeMap<>(othersLimits);
    }

    private void tick() {
        once(isComparing, comparisons, () -> compare(false));
        int periods = fileFault != null || isFileCheckPartway ? RECHECK_PERIODS : FILE_PERIODS;
        if (hasFile && ++periodsSinceFile >= periods) {
            periodsSinceFile = 0;
            once(isReading, files, this::checkNextSlice);
        }
    }

    private static void once(AtomicBoolean isRunning, Executor thread, Runnable task) {
        if (isRunning.compareAndSet(false, true)) {
            thread.execute(() -> {
                Writer.guarded(task);
                isRunning.set(false);
            });
        }
    }

    private boolean isUrgent() {
        return waiting.get() > 0 || isAwaitedElsewhere;
    }

    /** Starts the first scan if need be. */
    private boolean isReady(LiveDigest present) {
        if (!present.isReady()) {
            once(isScanning, digests, () -> {
                present.scan(this::isUrgent);
                isAwaitedElsewhere = false;
            });
        }
        return present.isReady();
    }

    private CompletableFuture<byte[]> answer(byte[] text) {
        if (!questions.tryAcquire()) {
            return CompletableFuture.completedFuture(DigestMessage.NOT_READY.encode());
        }
        return CompletableFuture.supplyAsync(() -> {
            DigestMessage question = DigestMessage.decode(text);
            LiveDigest present = digest;
            if (question.isUrgent() && !present.isReady()) {
                isAwaitedElsewhere = true;
            }
            return (question.mark() != null && isReady(present) ? Comparison.answer(question, present, isMajority()) : DigestMessage.NOT_READY)
                    .withDataLimit(dataLimitBytes).encode();
        }, answers).whenComplete((answer, failure) -> questions.release());
    }

    private boolean isMajority() {
        Map<String, Comparison> known = results;
        return 2 * (1 + known.values().stream().filter(result -> !result.differs()).count()) > copyCount;
    }

    private List<Check> compare(boolean isThorough) {
        LiveDigest present = digest;
        Map<String, Copies.Channel> others = present.database().model().isAvailable() ? new TreeMap<>(copies.others()) : Map.of();
        othersLimits.keySet().retainAll(others.keySet());
        if (isThorough && !others.isEmpty()) {
            present.scan(() -> true);
        }
        if (present.isReady()) {
            // Even with nobody to compare with, the digest must not keep old commits in memory.
            present.current();
        }
        Map<String, Comparison> round = new TreeMap<>();
        if (!others.isEmpty() && isReady(present)) {
            others.forEach((server, channel) -> round.put(server, compare(server, channel, present, isThorough)));
        }
        conclude(round, others.size() + 1, isThorough);
        return round.values().stream().map(Comparison::check).toList();
    }

    private Comparison compare(String server, Copies.Channel channel, LiveDigest present, boolean isThorough) {
        for (long startNs = System.nanoTime(); ; LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS))) {
            Comparison result = Comparison.with(server, channel, present, results.get(server), isThorough, limit -> othersLimits.put(server, limit));
            int patienceMs = switch (result.retry()) {
                case DIGEST -> SCAN_PATIENCE_MS;
                case COMMON_TRANSACTION -> PATIENCE_MS;
                case NONE -> 0;
            };
            if (!isThorough || System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(patienceMs)) {
                return result;
            }
        }
    }

    /** A difference stays until a comparison shows that it is gone, or the server is no longer among the copies. */
    private void conclude(Map<String, Comparison> round, int count, boolean isThorough) {
        String name = digest.database().name();
        Map<String, Comparison> known = new TreeMap<>();
        round.forEach((server, result) -> {
            Comparison last = results.get(server);
            if (result.check().outcome() != Check.Outcome.UNKNOWN || last != null && last.differs()) {
                known.put(server, result.check().outcome() == Check.Outcome.UNKNOWN ? last : result);
            }
            if (result.differs() && (last == null || !last.check().equals(result.check()))) {
                LOG.error("{}: {} {}; for advice, run: understudy status", name, server, result.check().text());
            }
        });
        copyCount = count;
        results = known;
        List<Comparison> different = round.values().stream().filter(Comparison::differs).toList();
        boolean isOutvoted = count == 2 ? !different.isEmpty() && (copies.isCache() || different.getFirst().isMajority())
                : different.stream().anyMatch(one -> 2 * different.stream().filter(other -> other.delta() == one.delta()).count() > count);
        outvotedRounds = isOutvoted ? outvotedRounds + 1 : 0;
        // What another server says of the majority may be one round old.
        if (isOutvoted && (count > 2 || copies.isCache() || outvotedRounds > 1 && !isThorough)) {
            copies.discard("its contents differ from those of " + (copies.isCache() ? "its source" : "the majority") + " in "
                    + different.getFirst().check().text().replaceFirst("^differs in ", ""));
        }
    }

    private void checkNextSlice() {
        noteFile(checkSlice(new Pace(this::isUrgent)));
    }

    private Check checkSlice(Pace pace) {
        FileCheck.Result result = new FileCheck(digest.database(), dataLimitBytes / FILE_CHECK_DIVISOR, pace).run(nextBucket % Buckets.COUNT);
        nextBucket = result.next();
        isFileCheckPartway = result.check().outcome() == Check.Outcome.UNKNOWN || nextBucket < Buckets.COUNT;
        return result.check();
    }

    private Check noteFile(Check check) {
        if (check.outcome() == Check.Outcome.DIFFERENT && !check.equals(fileFault)) {
            LOG.error("{}: the file {}; for advice, run: understudy status", digest.database().name(), check.text());
        }
        fileFault = check.outcome() == Check.Outcome.DIFFERENT ? check : check.outcome() == Check.Outcome.SAME ? null : fileFault;
        return check;
    }

    /** The file has been written again, which may have mended it. */
    public void fileRewritten() {
        if (fileFault != null) {
            once(isReading, files, this::checkNextSlice);
        }
    }

    /** Stops at the first slice that is not the same. */
    private Check checkFile() {
        nextBucket = 0;
        Check check;
        try (LongWork work = LongWork.begin("verifying the file of " + digest.database().name(), Buckets.COUNT)) {
            do {
                check = checkSlice(Pace.full());
                for (int waitedMs = 0; check.outcome() == Check.Outcome.UNKNOWN && waitedMs < PATIENCE_MS; waitedMs += RETRY_MS) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
                    check = checkSlice(Pace.full());
                }
                work.reach(nextBucket);
            } while (check.outcome() == Check.Outcome.SAME && nextBucket < Buckets.COUNT);
        }
        return noteFile(check);
    }

    /** Reads all rows here, in the file and on the other servers. Blocks. */
    public List<Check> verify() {
        if (!digest.database().model().isAvailable()) {
            return List.of(new Check("database", Check.Outcome.UNKNOWN, "is not available"));
        }
        waiting.incrementAndGet();
        try {
            List<Check> checks = new ArrayList<>(hasFile ? List.of(CompletableFuture.supplyAsync(this::checkFile, files).join()) : List.of());
            checks.addAll(CompletableFuture.supplyAsync(() -> compare(true), comparisons).join());
            copies.absent().forEach(server -> checks.add(new Check(server, Check.Outcome.UNKNOWN,
                    "was not compared, because it is not connected; see \"understudy status\"")));
            return checks;
        } finally {
            waiting.decrementAndGet();
        }
    }

    @Override
    public void close() {
        ticking.cancel(false);
    }
}
