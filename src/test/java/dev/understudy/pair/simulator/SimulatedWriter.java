package dev.understudy.pair.simulator;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeMap;

/** The one writer of a simulated server: what it was told to do gets into the log a little later, in order, and waits there to be committed. */
final class SimulatedWriter {
    private static final int WORK_LIMIT_MS = 3;

    private final Story story;
    /** What was executed and is not yet in the log. */
    private final Deque<Runnable> underway = new ArrayDeque<>();
    /** Grows whenever what is under way is given up. */
    private int tenure;
    /** Writes that wait to be committed, by index. */
    final TreeMap<Long, Integer> pending = new TreeMap<>();

    SimulatedWriter(Story story) {
        this.story = story;
    }

    /** Does something after what it was told before. */
    void execute(Runnable work) {
        underway.add(work);
        int of = tenure;
        story.in(story.random().nextInt(WORK_LIMIT_MS), () -> {
            if (of == tenure && !underway.isEmpty()) {
                underway.poll().run();
            }
        });
    }

    boolean isIdle() {
        return underway.isEmpty() && pending.isEmpty();
    }

    int underway() {
        return underway.size();
    }

    void giveUp() {
        tenure++;
        underway.clear();
        pending.clear();
    }
}
