package dev.understudy.serve.transact;

import dev.understudy.data.monitor.Audience;
import dev.understudy.data.monitor.Monitors;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Sends the updates of one database on one I/O loop, in rounds. A round covers all commits since the last one, and writes once to each client that they
 * concern. It begins as soon as the loop is free, so an idle loop sends at once, and a busy one merges more commits. Thread-safe.
 */
final class DeliveryRounds implements Audience.Threads {
    private final Executor loop;
    private final Executor nextPass;
    private final FairExecutor workers;
    private final IntSupplier loopCount;
    private final Audience audience;
    /** The requests that no finished round has covered. The thread that raises it from 0 starts a round. */
    private final AtomicInteger requests = new AtomicInteger();
    private final Runnable begin = this::begin;
    private final Runnable end = this::end;
    /** How many requests the running round covers. Used on the loop. */
    private int covered;

    /** @param nextPass as {@link Watcher#nextPass} */
    DeliveryRounds(Executor loop, Executor nextPass, FairExecutor workers, IntSupplier loopCount, Monitors monitors) {
        this.loop = loop;
        this.nextPass = nextPass;
        this.workers = workers;
        this.loopCount = loopCount;
        this.audience = new Audience(monitors, this);
    }

    Audience audience() {
        return audience;
    }

    /** Requests a round. */
    void changed() {
        if (requests.getAndIncrement() == 0) {
            execute(begin);
        }
    }

    /** As {@link Audience#refreshIds}. */
    void refreshIds() {
        onLoop(audience::refreshIds);
    }

    @Override
    public int loopCount() {
        return loopCount.getAsInt();
    }

    @Override
    public void offLoop(Runnable work) {
        workers.execute(this, work);
    }

    @Override
    public void onLoop(Runnable action) {
        execute(() -> {
            action.run();
            changed();
        });
    }

    /** A loop that has stopped has no clients left. */
    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            return;
        }
    }

    private void begin() {
        covered = requests.get();
        try {
            audience.takeDue().forEach(Writer::guarded);
        } finally {
            // The task that writes to the sockets is queued by now, and takes most of the round's time.
            execute(end);
        }
    }

    /** Netty reads its sockets only after 64 tasks, so rounds that follow each other directly would starve the requests of this loop's clients. */
    private void end() {
        if (requests.addAndGet(-covered) > 0) {
            nextPass.execute(begin);
        }
    }
}
