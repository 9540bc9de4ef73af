package dev.understudy.serve.transact;

import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Runs the tasks of clients on a pool, by the turns of a {@link FairQueue}. Those of one client run one at a time, in their order. Thread-safe. */
public final class FairExecutor {
    private final FairQueue<Runnable> queue = new FairQueue<>();
    private final Executor pool;
    private final int threads;
    private final LongSupplier clockNs;
    private int running;

    FairExecutor(Executor pool, int threads, LongSupplier clockNs) {
        this.pool = pool;
        this.threads = threads;
        this.clockNs = clockNs;
    }

    public synchronized void execute(Object client, Runnable task) {
        queue.add(client, task);
        if (running < threads) {
            running++;
            pool.execute(this::work);
        }
    }

    private void work() {
        for (FairQueue.Lane<Runnable> lane = next(null, 0); lane != null; ) {
            long startNs = clockNs.getAsLong();
            Writer.guarded(lane.item());
            lane = next(lane, clockNs.getAsLong() - startNs);
        }
    }

    private synchronized FairQueue.Lane<Runnable> next(FairQueue.Lane<Runnable> last, long costNs) {
        if (last != null) {
            queue.served(last, costNs);
        }
        FairQueue.Lane<Runnable> lane = queue.poll();
        running -= lane == null ? 1 : 0;
        return lane;
    }
}
