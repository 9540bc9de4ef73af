package dev.understudy.cli;

import dev.understudy.base.vlog.LongWork;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Shows on a terminal how far work is that takes longer than a moment, in a line that goes when it is done. */
public final class ProgressBar {
    private static final int STANDARD_ERROR = 2;
    private static final int PATIENCE_MS = 700;
    private static final int REDRAW_MS = 200;
    private static final int WIDTH = 30;
    private static final String CLEAR = "\r\033[K";

    private static final AtomicBoolean WATCHES = new AtomicBoolean();
    private static volatile boolean isDrawn;

    private ProgressBar() {
    }

    /** From now on such work is shown, if a person sits at standard error. */
    public static void enable() {
        LongWork.whenBegun(() -> {
            if (WATCHES.compareAndSet(false, true) && Terminal.is(STANDARD_ERROR)) {
                Thread.ofPlatform().daemon().name("progress").start(ProgressBar::watch);
            }
        });
    }

    /** Takes away what is shown; for the end of the process. */
    public static void end() {
        if (isDrawn) {
            System.err.print(CLEAR);
        }
    }

    private static void watch() {
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(REDRAW_MS);
                List<LongWork.Progress> all = LongWork.all();
                if (!all.isEmpty() && all.getFirst().elapsedMs() >= PATIENCE_MS) {
                    System.err.print(CLEAR + line(all.getFirst()));
                    isDrawn = true;
                } else if (isDrawn) {
                    System.err.print(CLEAR);
                    isDrawn = false;
                }
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    static String line(LongWork.Progress work) {
        int full = (int) (work.percent() * WIDTH / 100);
        return "[" + "#".repeat(full) + " ".repeat(WIDTH - full) + "] " + work;
    }
}
