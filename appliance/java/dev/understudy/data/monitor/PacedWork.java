package dev.understudy.data.monitor;

/**
 * Work in many short steps at the pace of whoever takes what it makes. It holds no thread while it waits, and lets others have their turn. Any thread may
 * call {@link #start}, {@link #resume} and {@link #cancel}.
 */
public final class PacedWork {
    /** What is to be done. Called by the threads of {@link EncoderThreads}, by one at a time. */
    public interface Steps {
        /** Does the next step. */
        Next step();

        /** There is no further step: all are done, or the work was canceled or has failed. Called once, unless the work was never started. */
        void ended(boolean complete);

        /** A step has failed; called after {@link #ended}. */
        void failed(RuntimeException reason);
    }

    /** What is to happen after a step. */
    public enum Next {
        /** Another step. */
        STEP,
        /** Another step after what else is to be done by the same threads. */
        OTHERS_FIRST,
        /** Another step after {@link PacedWork#resume}, which may have been called meanwhile. */
        WAIT,
        /** Nothing. */
        END
    }

    /** Whether a turn is running or coming, and if not, why. */
    private enum State {
        /** Not started yet. */
        NEW,
        /** A turn runs, or was given to the encoders. */
        RUNNING,
        /** As {@link #RUNNING}, and it was asked to go on before the turn stopped. */
        RESUMED,
        /** Waits to be resumed. */
        PAUSED,
        /** All was done, or nobody wants it any more. */
        DONE
    }

    private final EncoderThreads encoders;
    private final Steps steps;
    private State state = State.NEW;
    private volatile boolean canceled;

    public PacedWork(EncoderThreads encoders, Steps steps) {
        this.encoders = encoders;
        this.steps = steps;
    }

    /** Begins. To be called once. */
    public synchronized void start() {
        if (state != State.NEW) {
            throw new IllegalStateException("work is started once");
        }
        state = State.RUNNING;
        encoders.run(this::turn);
    }

    /** Goes on after a step that said to wait. */
    public synchronized void resume() {
        if (state == State.PAUSED) {
            state = State.RUNNING;
            encoders.run(this::turn);
        } else if (state == State.RUNNING) {
            state = State.RESUMED;
        }
    }

    /** Ends it; a step that is under way may still be done. */
    public void cancel() {
        canceled = true;
        resume();
    }

    private void turn() {
        try {
            while (!canceled) {
                switch (steps.step()) {
                    case STEP -> { }
                    case OTHERS_FIRST -> {
                        encoders.run(this::turn);
                        return;
                    }
                    case WAIT -> {
                        if (pause()) {
                            return;
                        }
                    }
                    case END -> {
                        finish(true);
                        return;
                    }
                }
            }
            finish(false);
        } catch (RuntimeException | Error e) {
            finish(false);
            steps.failed(e instanceof RuntimeException exception ? exception : new IllegalStateException(e));
        }
    }

    /** Stops unless it was asked to go on meanwhile. */
    private synchronized boolean pause() {
        if (state == State.RESUMED || canceled) {
            state = State.RUNNING;
            return false;
        }
        state = State.PAUSED;
        return true;
    }

    private void finish(boolean complete) {
        synchronized (this) {
            if (state == State.DONE) {
                return;
            }
            state = State.DONE;
        }
        steps.ended(complete);
    }
}
