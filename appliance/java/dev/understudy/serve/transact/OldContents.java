package dev.understudy.serve.transact;

import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.TableSnapshot;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Contents that a load may have to drop. A select, a scan or a page that is running then keeps all their rows in memory, so the load must wait for it. Any
 * thread can hold a snapshot, and only the garbage collector knows when the last one has let go. One thread at a time.
 */
public final class OldContents {
    private static final long FIRST_PAUSE_MS = 20;
    private static final long PAUSE_LIMIT_MS = 2_000;
    /** The database is not served meanwhile, so a reader that hangs must not stop the load for ever. */
    private static final long WAIT_LIMIT_SECONDS = 120;
    private static final Logger LOG = LoggerFactory.getLogger("memory");

    private final String name;
    /** New contents may share rows with the old ones, but never a page. */
    private final List<WeakReference<Object>> pages = new ArrayList<>();

    /** Create it before the load: G1's marking clears only references that have reached the old generation. */
    public OldContents(DatabaseSnapshot contents) {
        name = contents.schema().name();
        for (TableSnapshot table : contents.tables()) {
            for (int index = 0; index < table.pageCount(); index++) {
                pages.add(new WeakReference<>(table.page(index)));
            }
        }
    }

    /** Call after dropping them. Blocks until their memory is free, so not for a writer or an I/O loop. */
    public void awaitCollection() {
        long startNs = System.nanoTime();
        WeakReference<Object> garbage = new WeakReference<>(new Object());
        for (long pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_LIMIT_MS)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
            System.gc();
            // The JVM's options can disable explicit collections. Then there is nothing to wait for.
            boolean isDisabled = pauseMs == PAUSE_LIMIT_MS && !garbage.refersTo(null);
            if (isDisabled || pages.stream().allMatch(page -> page.refersTo(null))) {
                return;
            } else if (System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(WAIT_LIMIT_SECONDS)) {
                LOG.warn("{}: the old contents are still in use after {} s; loading the new ones anyway, which may exhaust the heap", name, WAIT_LIMIT_SECONDS);
                return;
            }
        }
    }
}
