package dev.understudy.pair.peering;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Does one thing after the other, in the order in which they were posted, on the threads that post: whoever finds nothing being done does it himself, and
 * what others post meanwhile. Nothing is locked while something is done, so that may post, and waits for nobody. What must not hold up such a thread goes on
 * on a thread of the mailbox's own. Nothing is done before the {@link #start}. Any thread may call.
 */
final class Mailbox {
    /** How many things a thread does that only came to post one; then the mailbox's own thread goes on. */
    private static final int TURN_LIMIT = 64;

    private final Executor own;
    private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();
    /** How many things are in the queue or being done; who makes it 1 does them. */
    private final AtomicInteger waiting = new AtomicInteger(1);
    /** What is left of the thing being done, and who has it done. */
    private Runnable rest;
    private Executor where;
    private boolean mayBlock;

    /** @param own where to go on when the thread that posts must not be held up; runs one thing at a time */
    Mailbox(Executor own) {
        this.own = own;
    }

    /** Begins, with something that is done before all that was posted. Called once. */
    void start(Runnable first) {
        rest = first;
        work(false);
    }

    /** Has something done, now or as soon as what was posted before is done. */
    void post(Runnable action) {
        queue.add(action);
        if (waiting.getAndIncrement() == 0) {
            work(false);
        }
    }

    /** Whether what is being done may keep the thread. For what is being done. */
    boolean mayBlock() {
        return mayBlock;
    }

    /**
     * Has the rest of what is being done done later, when the thread may be kept; everything else waits for it. The last thing that is done here and now.
     *
     * @param through runs the task that goes on, which it is given, on the mailbox's own thread
     */
    void goOn(Runnable remainder, Executor through) {
        rest = remainder;
        where = through;
    }

    private void work(boolean onOwnThread) {
        int done = 0;
        while (onOwnThread || done++ < TURN_LIMIT) {
            Runnable next = rest != null ? rest : queue.poll();
            rest = null;
            mayBlock = onOwnThread;
            next.run();
            if (rest != null) {
                where.execute(() -> work(true));
                return;
            }
            if (waiting.decrementAndGet() == 0) {
                return;
            }
        }
        own.execute(() -> work(true));
    }
}
