package dev.understudy.data.monitor;

import java.util.ArrayDeque;

/** The threads of an audience, whose work waits for the test. */
final class QueuedThreads implements Audience.Threads {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    @Override
    public int loopCount() {
        return 1;
    }

    @Override
    public void offLoop(Runnable work) {
        tasks.add(work);
    }

    @Override
    public void onLoop(Runnable action) {
        tasks.add(action);
    }

    void runAll() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
