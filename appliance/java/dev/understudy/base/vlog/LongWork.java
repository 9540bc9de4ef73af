package dev.understudy.base.vlog;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Work that may take long, and how far it is, for whoever waits for it. Whoever does it says so at the cost of a plain write; any thread may look. Like the
 * counters of {@link Coverage}, it can be told of from anywhere.
 */
public final class LongWork implements AutoCloseable {
    /** Work that nobody is told of. */
    public static final LongWork NONE = new LongWork("", 0, 0);

    private static final Set<LongWork> ALL = new ConcurrentSkipListSet<>((a, b) -> Long.compare(a.number, b.number));
    private static final AtomicLong NUMBERS = new AtomicLong();
    private static volatile Runnable listener = () -> { };

    /**
     * How far some work is.
     *
     * @param what is done, such as {@code reading a.db}
     * @param done how much of it, in whatever it is counted
     * @param total how much there is
     * @param elapsedMs for how long it has been done
     */
    public record Progress(String what, long done, long total, long elapsedMs) {
        /** From 0 to 100. */
        public long percent() {
            return total <= 0 ? 0 : Math.min(100, 100 * done / total);
        }

        /** How long the rest takes if it goes on as until now; -1 when that cannot be said yet. */
        public long remainingMs() {
            return done <= 0 ? -1 : Math.max(0, (long) (elapsedMs * ((double) total / done - 1)));
        }

        /** In words: what, how far, how fast and how long still. */
        @Override
        public String toString() {
            if (remainingMs() < 0 || elapsedMs == 0) {
                return what + ": " + percent() + "%";
            }
            return String.format(Locale.ROOT, "%s: %d%%, %.0f%% per second, %d s left", what, percent(), 1000.0 * percent() / elapsedMs,
                    TimeUnit.MILLISECONDS.toSeconds(remainingMs() + 999));
        }
    }

    private final String what;
    private final long total;
    private final long number;
    private final long startNs = System.nanoTime();
    private final AtomicLong done = new AtomicLong();

    private LongWork(String what, long total, long number) {
        this.what = what;
        this.total = total;
        this.number = number;
    }

    /** Begins some work; it is under way until it is closed. */
    public static LongWork begin(String what, long total) {
        LongWork work = new LongWork(what, total, NUMBERS.incrementAndGet());
        ALL.add(work);
        listener.run();
        return work;
    }

    /** So much is done now. */
    public void reach(long now) {
        done.setPlain(now);
    }

    /** What is under way, the oldest first. */
    public static List<Progress> all() {
        return ALL.stream().map(work -> new Progress(work.what, work.done.getOpaque(), work.total,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - work.startNs))).toList();
    }

    /** Calls each time that work begins, on the thread that does it; for something short. */
    public static void whenBegun(Runnable action) {
        listener = action;
    }

    @Override
    public void close() {
        ALL.remove(this);
    }
}
