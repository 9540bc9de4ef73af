package dev.understudy.base.vlog;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A part of the program whose logging is set as one: a name, a level for each destination, and whether its repeated lines are limited.
 * Levels change only under the lock of the owning {@link Vlog}; {@link #isEnabled} may be asked from any thread.
 */
public final class LogModule {
    private final String name;
    /** No line below this level is worth an operator's time unless he names the module. */
    private final Level quietest;
    private final Level[] levels = new Level[Destination.values().length];
    private volatile Level threshold = Level.OFF;
    private volatile boolean rateLimited = true;
    private final AtomicLongArray lines = new AtomicLongArray(Level.values().length);

    LogModule(String name, boolean library) {
        this.name = name;
        this.quietest = library ? LogModules.libraryLevel(name) : Level.DBG;
        Arrays.fill(levels, library ? quietest : Level.INFO);
    }

    /** The name as it stands in log lines and in {@code -v}. */
    public String name() {
        return name;
    }

    /** Says whether any open destination takes lines of this level. */
    public boolean isEnabled(Level level) {
        return threshold.takes(level);
    }

    void countLine(Level level) {
        lines.getAndIncrement(level.ordinal());
    }

    /** How many lines of a level there have been, at any destination. */
    public long lines(Level level) {
        return lines.get(level.ordinal());
    }

    /** Says whether {@link RateLimit} applies to this module; turned off by {@code vlog/disable-rate-limit}. */
    public boolean isRateLimited() {
        return rateLimited;
    }

    void setRateLimited(boolean rateLimited) {
        this.rateLimited = rateLimited;
    }

    Level level(Destination destination) {
        return levels[destination.ordinal()];
    }

    /** Sets one destination's level as the user asked for this very module. */
    void setLevel(Destination destination, Level level) {
        levels[destination.ordinal()] = level;
    }

    /**
     * Sets one destination's level as the user asked for all modules. A library stays quiet: {@code -v} is a question about databases,
     * and would drown in what the network library tells its own developers.
     */
    void setLevelAmongAll(Destination destination, Level level) {
        setLevel(destination, quietest.takes(level) ? level : quietest);
    }

    /** Works out anew what is worth formatting, given which destinations are open. */
    void refresh(boolean[] open) {
        Level highest = Level.OFF;
        for (int i = 0; i < levels.length; i++) {
            if (open[i] && levels[i].ordinal() > highest.ordinal()) {
                highest = levels[i];
            }
        }
        threshold = highest;
    }
}
