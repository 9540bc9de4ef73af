package dev.understudy.net.wire;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks on an I/O loop, one at a time and in the order of submission across all threads. A task never runs inside another. One that the loop submits
 * while nothing waits runs at once, so a message does not queue behind the loop's other work.
 */
final class OrderedTasks implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger("jsonrpc");
    /** After this many tasks, the loop's other work gets a turn. */
    private static final int TURN_LIMIT_TASKS = 256;

    private final IoLoop loop;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    /** Counts the queued tasks and the running one. The thread that raises it from 0 starts them. */
    private final AtomicInteger unfinished = new AtomicInteger();

    OrderedTasks(IoLoop loop) {
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        queue.add(task);
        if (unfinished.getAndIncrement() > 0) {
            return;
        } else if (loop.isHere()) {
            work();
        } else {
            loop.execute(this::work);
        }
    }

    private void work() {
        for (int done = 0; done < TURN_LIMIT_TASKS; done++) {
            try {
                queue.remove().run();
            } catch (RuntimeException | Error bug) {
                LOG.error("internal error in a task of an I/O loop; please report this bug", bug);
            }
            if (unfinished.decrementAndGet() == 0) {
                return;
            }
        }
        loop.execute(this::work);
    }
}
