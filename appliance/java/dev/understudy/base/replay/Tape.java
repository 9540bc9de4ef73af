package dev.understudy.base.replay;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * How what a process gets from outside reaches it: as it comes; as it comes and written down; or from what was written down. That is
 * connections and their bytes, and with them chance and dates. While there is a recording to make or to replay, things are done one at a
 * time ({@link Turns}), no probes are sent, nobody who reads slowly is spared, and states of remotes are not told, so that the same input
 * makes the same output.
 */
public abstract sealed class Tape permits LiveTape, Recording, Replay {
    /** Neither recorded nor replayed. */
    @SuppressWarnings("ClassInitializationDeadlock") // Nobody else makes one.
    public static final Tape NONE = new LiveTape();

    private Turns turns;

    Tape() {
    }

    /** Whether nothing is recorded or replayed. */
    public boolean isLive() {
        return false;
    }

    /** Sixteen bytes of chance. */
    public abstract byte[] seed();

    /** What time it is, in ms since 1970, for those who write it down. */
    public abstract long dateMs();

    /** What comes in from outside is taken from now on; until then it waits. */
    public abstract void begin();

    /** Nothing more is taken while this says that there is something to be finished. To be said before {@link #begin}. */
    public void waitFor(BooleanSupplier busy) {
        turns.waitFor(busy);
    }

    /**
     * What comes in is taken on this I/O loop, the only one. To be said before all else.
     *
     * @param tasksOfLoop how many tasks wait on the loop
     */
    public void attach(Executor loop, IntSupplier tasksOfLoop) {
        turns = new Turns(loop, tasksOfLoop);
    }

    /** Has something done on the loop when its turn comes. */
    public void take(Runnable turn) {
        turns.take(turn);
    }

    /** As {@link #take}, and waits until it is done. Not on the loop. */
    public void run(Runnable turn) {
        turns.run(turn);
    }

    Turns turns() {
        return turns;
    }
}
