package dev.understudy.base.vlog;

/** The threads on which a server warms up, and all that these start. What they do is neither logged nor counted: it has not happened to any database. */
public final class WarmUpThreads {
    private static final ThreadGroup GROUP = new ThreadGroup("warm-up");

    private WarmUpThreads() {}

    /** Starts one. */
    public static void start(Runnable work) {
        Thread.ofPlatform().group(GROUP).daemon().name("warm-up").start(work);
    }

    /** Whether the thread that calls is one. */
    public static boolean isHere() {
        return GROUP.parentOf(Thread.currentThread().getThreadGroup());
    }
}
