package dev.understudy.pair.host;

import dev.understudy.base.timer.IdleTimer;
import dev.understudy.pair.forward.Forwarder;
import dev.understudy.serve.transact.Writer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/** The periodic work on one database's writer: its index, its forwarded writes and locks, and reads that wait. It shares one timer. Thread-safe. */
final class WriterReviews {
    private static final int PERIOD_MS = Forwarder.REVIEW_PERIOD_MS;
    private static final int IDLE_PERIOD_MS = 500;

    private final List<Runnable> reviews = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final IdleTimer timer;

    WriterReviews(ScheduledExecutorService thread, Executor writer) {
        this.timer = new IdleTimer(IdleTimer.Scheduler.of(thread), PERIOD_MS, IDLE_PERIOD_MS, _ -> writer.execute(() -> reviews.forEach(Writer::guarded)));
    }

    void add(Runnable review) {
        reviews.add(review);
        if (isStarted.compareAndSet(false, true)) {
            timer.start();
        }
        timer.stir();
    }

    void remove(Runnable review) {
        reviews.remove(review);
    }

    /** The database or its replication is busy. */
    void stir() {
        timer.stir();
    }

    void close() {
        timer.close();
    }
}
