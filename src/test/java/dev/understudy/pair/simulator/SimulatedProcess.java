package dev.understudy.pair.simulator;

import dev.understudy.pair.peering.LocalServer;
import dev.understudy.pair.peering.PeerClock;
import dev.understudy.pair.peering.Peers;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** The clock and the threads of one life of a server, and its real {@link Peers}. */
final class SimulatedProcess implements PeerClock {
    static final String DATABASE = "D";
    private static final int LOOP_LIMIT_MS = 10;
    private static final int WORKER_LIMIT_MS = 50;
    private static final int LOOK_EVERY_MS = 1_000;

    private final Story story;
    private final SimulatedServer server;
    private final int life;
    private final Peers peers;

    /** @param instance distinguishes it from all other processes */
    SimulatedProcess(Story story, SimulatedServer server, String instance, LocalServer home) {
        this.story = story;
        this.server = server;
        this.life = server.incarnation();
        this.peers = new Peers(server::id, instance, newThread(LOOP_LIMIT_MS), newThread(WORKER_LIMIT_MS), this, home);
        every(LOOK_EVERY_MS, peers::look);
    }

    SimulatedServer server() {
        return server;
    }

    Peers peers() {
        return peers;
    }

    /** Runs a task now, or when a pause ends; never if the process has died. */
    void run(Runnable task) {
        server.runIn(life, task);
    }

    /** An executor that runs its tasks in order: most within the same millisecond, and some after a delay of up to the limit. */
    Executor newThread(int delayLimitMs) {
        long[] lastMs = {0};
        return task -> {
            lastMs[0] = Math.max(lastMs[0], story.nowMs() + (story.random().nextInt(8) == 0 ? story.random().nextInt(delayLimitMs) : 0));
            story.at(lastMs[0], () -> run(task));
        };
    }

    void every(int intervalMs, Runnable task) {
        schedule(intervalMs, () -> {
            every(intervalMs, task);
            task.run();
        });
    }

    @Override
    public long nowMs() {
        return server.localMs();
    }

    @Override
    public Runnable schedule(long delayMs, Runnable task) {
        AtomicBoolean isCanceled = new AtomicBoolean();
        story.in(delayMs, () -> run(() -> {
            if (!isCanceled.get()) {
                task.run();
            }
        }));
        return () -> isCanceled.set(true);
    }
}
