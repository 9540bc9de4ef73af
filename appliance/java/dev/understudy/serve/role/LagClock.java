package dev.understudy.serve.role;

import java.util.ArrayDeque;

/** When a log grew, in order to tell for how long somebody has been behind. Any thread may call. */
public final class LagClock {
    private static final int MARKS_LIMIT = 1_024;

    /** The log ended there then. */
    private record Mark(long index, long atMs) {}

    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    /** Remembers where the log ends now. */
    public synchronized void mark(long index, long nowMs) {
        if (marks.isEmpty() || marks.getLast().index() < index) {
            marks.add(new Mark(index, nowMs));
        }
        if (marks.size() > MARKS_LIMIT) {
            marks.poll();
        }
    }

    /** For about how long, in ms, there has been something that who has the log up to an index does not have; 0 when there is nothing. */
    public synchronized long lackingMs(long held, long nowMs) {
        for (Mark mark : marks) {
            if (mark.index() > held) {
                return nowMs - mark.atMs();
            }
        }
        return 0;
    }
}
