package dev.understudy.net.group;

import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.event.Level;

/** The group's lines of the log. A thread of its own writes them, so that a log that blocks delays no heartbeat and no suspicion. Thread-safe. */
final class GroupLog {
    /** Further lines are dropped while the log blocks. */
    private static final int WAITING_LIMIT_LINES = 256;
    private static final int SUBJECTS_LIMIT = 256;
    private static final int THREAD_IDLE_SECONDS = 10;

    private final Executor thread = new ThreadPoolExecutor(0, 1, THREAD_IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_LIMIT_LINES),
            Thread.ofPlatform().daemon().name("group-log").factory(), new ThreadPoolExecutor.DiscardPolicy());
    private final Map<String, String> faults = new ConcurrentHashMap<>();
    private final BiConsumer<Level, String> writer;

    GroupLog(BiConsumer<Level, String> writer) {
        this.writer = writer;
    }

    void write(Level level, String text) {
        thread.execute(() -> writer.accept(level, text));
    }

    /** Warns of a fault that each retry meets again, unless it was the last one logged about its subject. */
    void about(String subject, String text) {
        if (faults.size() >= SUBJECTS_LIMIT) {
            faults.clear();
        }
        if (!text.equals(faults.put(subject, text))) {
            write(Level.WARN, text);
        }
    }

    /** A subject has no fault any more. */
    void settle(String subject) {
        faults.remove(subject);
    }
}
