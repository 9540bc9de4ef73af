package dev.understudy.cli;

import dev.understudy.store.disk.DiskWatch;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What must be undone before the process ends, last made first undone, however it ends. Any thread may use it. */
public final class Teardown {
    /** How often a close that takes long is checked for a stalled disk. */
    private static final Duration STALL_CHECK_PERIOD = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final Deque<AutoCloseable> things = new ArrayDeque<>();
    private boolean begun;

    /** Adds a thing to close; one that comes too late is closed at once. */
    public synchronized <T extends AutoCloseable> T add(T thing) {
        if (begun) {
            close(thing);
        } else {
            things.push(thing);
        }
        return thing;
    }

    /** Closes everything; when it is done already, or being done, waits and returns. */
    public synchronized void run() {
        begun = true;
        while (!things.isEmpty()) {
            closeUnlessStalled(things.pop());
        }
    }

    /** Gives up on a close that waits for a stalled disk. The files are then as after a crash, which loses nothing that was acknowledged. */
    private static void closeUnlessStalled(AutoCloseable thing) {
        Thread closing = Thread.ofPlatform().daemon().name("teardown").start(() -> close(thing));
        try {
            while (!closing.join(STALL_CHECK_PERIOD)) {
                String stall = DiskWatch.stall(null);
                if (stall != null) {
                    LOG.warn("exiting without closing the files: {}; check the disk before you start the server again", stall);
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void close(AutoCloseable thing) {
        try {
            thing.close();
        } catch (Exception e) {
            LOG.warn("cannot close a file, socket or service; shutdown continues", e);
        }
    }
}
