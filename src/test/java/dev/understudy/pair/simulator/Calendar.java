package dev.understudy.pair.simulator;

/** What is to happen in a story, by the millisecond, and within one in the order in which it was planned. */
final class Calendar {
    /** More actions than this in one millisecond are a livelock. */
    private static final int ACTIONS_LIMIT = 100_000;

    private static final class Entry {
        final Runnable action;
        Entry next;

        Entry(Runnable action) {
            this.action = action;
        }
    }

    private final Entry[] first;
    private final Entry[] last;
    private int nowMs;

    /** @param endMs when the story is over: what is planned for later never happens */
    Calendar(int endMs) {
        first = new Entry[endMs + 1];
        last = new Entry[endMs + 1];
    }

    long nowMs() {
        return nowMs;
    }

    /** Plans something, for now if its time is over. */
    void at(long ms, Runnable action) {
        int when = (int) Math.max(ms, nowMs);
        if (when < first.length) {
            Entry entry = new Entry(action);
            if (first[when] == null) {
                first[when] = entry;
            } else {
                last[when].next = entry;
            }
            last[when] = entry;
        }
    }

    /** Has everything happen that is planned for a time up to another, which it is then. */
    void runUntil(int endMs) {
        for (;; nowMs++) {
            for (int done = 0; first[nowMs] != null; done++) {
                if (done == ACTIONS_LIMIT) {
                    throw new AssertionError("a server is busy without end at " + nowMs + " ms");
                }
                Entry entry = first[nowMs];
                first[nowMs] = entry.next;
                entry.action.run();
            }
            if (nowMs == endMs) {
                return;
            }
        }
    }
}
