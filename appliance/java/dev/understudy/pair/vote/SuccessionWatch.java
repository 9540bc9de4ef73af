package dev.understudy.pair.vote;

import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a {@link Succession} look at its surroundings, and does what it says, until closed. */
public final class SuccessionWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    /** How often it looks without a call of {@link #look}: while the succession waits for a time to pass, and otherwise. */
    private static final long LOOK_EVERY_MS = 100;
    private static final long IDLE_LOOK_EVERY_MS = 500;

    private final String database;
    private final ServerId self;
    private final Succession succession;
    private final SuccessionEnvironment surroundings;
    private final RegisterStore store;
    private final ScheduledExecutorService thread;
    private volatile boolean isClosed;

    /** Used on the thread; null before the first turn. */
    private ScheduledFuture<?> next;

    SuccessionWatch(String database, Electorate electorate, long pauseMs, SuccessionEnvironment surroundings, RegisterStore store,
            ScheduledExecutorService thread) {
        this.database = database;
        this.self = new ServerId(electorate.self());
        this.succession = new Succession(electorate, pauseMs);
        this.surroundings = surroundings;
        this.store = store;
        this.thread = thread;
        look();
    }

    /** Says that there is something to be seen: a member was lost, say. Any thread may call. */
    public void look() {
        if (!thread.isShutdown()) {
            thread.execute(this::turn);
        }
    }

    private void turn() {
        if (next != null) {
            next.cancel(false);
        }
        if (isClosed) {
            return;
        }
        try {
            SuccessionView sight = surroundings.look();
            if (sight != null) {
                run(succession.look(sight, nowMs()));
            }
        } catch (RuntimeException e) {
            LOG.error("{}: internal error while monitoring the active server; please report this bug", database, e);
        }
        next = thread.schedule(this::turn, succession.isWaiting() ? LOOK_EVERY_MS : IDLE_LOOK_EVERY_MS, TimeUnit.MILLISECONDS);
    }

    private void run(List<Succession.Step> steps) {
        for (Succession.Step step : steps) {
            switch (step) {
                case Succession.Step.Promote(String reason) -> {
                    LOG.warn("{}: {}; starting a failover to this server", database, reason);
                    surroundings.succeed(reason);
                }
                case Succession.Step.Begin begin -> begin();
                case Succession.Step.GiveUp giveUp -> surroundings.giveUp();
                case Succession.Step.Say(String text) -> LOG.info("{}: {}", database, text);
            }
        }
    }

    /** The voters take one first value: of two servers that begin, one loses. */
    private void begin() {
        Register first = new Register(1, Epoch.NONE.next(self), new TreeSet<>(Set.of(self)), null);
        store.propose(first, current -> {
            if (current.equals(first)) {
                surroundings.promote("the first active server of its group");
            }
        });
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
