package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A task that refers to a commit keeps all later ones in memory while it waits for its turn. The client that refers to the oldest commit is charged for those
 * that the history has forgotten. Thread-safe.
 */
public final class PinnedHistory {
    /** The start of a task that refers to no commit. */
    static final long NO_COMMIT = Long.MAX_VALUE;

    private final History history;
    private final SortedSet<Pin> pins = new TreeSet<>(Comparator.comparingLong(Pin::startBytes).thenComparingLong(Pin::number));
    private long lastNumber;
    /** Null if no client is charged. */
    private Pin charged;
    private long chargedBytes;

    /** @param startBytes the {@link Commit#retainedBytes} of the commit */
    private record Pin(Account account, long startBytes, long number) {}

    PinnedHistory(History history) {
        this.history = history;
    }

    /** Announces a task that may refer to any remembered commit. Run the result when it has ended. */
    public Runnable pin(Account account) {
        return pin(account, history.releasedBytes());
    }

    /** Announces a task that refers to no commit before that of a moment. */
    public Runnable pin(Account account, HistorySnapshot moment) {
        return pin(account, moment.commit().retainedBytes());
    }

    /** Announces the task that prepares a text. */
    public Runnable pin(Account account, TextParts parts) {
        return pin(account, parts.historyStartBytes());
    }

    private synchronized Runnable pin(Account account, long startBytes) {
        Pin pin = new Pin(account, startBytes, ++lastNumber);
        pins.add(pin);
        return () -> release(pin);
    }

    private synchronized void release(Pin pin) {
        pins.remove(pin);
        if (pin.equals(charged)) {
            refund();
        }
    }

    private void refund() {
        if (charged != null) {
            charged.account.add(Use.SNAPSHOTS, -chargedBytes);
            charged = null;
            chargedBytes = 0;
        }
    }

    /** Call as the history advances. */
    public synchronized void charge() {
        while (!pins.isEmpty()) {
            Pin oldest = pins.getFirst();
            if (!oldest.equals(charged)) {
                refund();
                charged = oldest;
            }
            long moreBytes = history.forgottenBytes(oldest.startBytes) - chargedBytes;
            chargedBytes += moreBytes;
            oldest.account.add(Use.SNAPSHOTS, moreBytes);
            if (!oldest.account.isClosed()) {
                return;
            }
            pins.remove(oldest);
        }
    }
}
