package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * A task that refers to a commit keeps all later ones in memory while it waits for its turn. The client with the oldest such task is charged for those that the
 * history has forgotten. Thread-safe.
 */
public final class PinnedHistory {
    private final History history;
    private final SequencedSet<Pin> pins = new LinkedHashSet<>();

    private static final class Pin {
        private final Account account;
        private final long startBytes;
        private long chargedBytes;

        Pin(Account account, long startBytes) {
            this.account = account;
            this.startBytes = startBytes;
        }
    }

    PinnedHistory(History history) {
        this.history = history;
    }

    /** Announces a task. Run the result when it has ended. */
    public synchronized Runnable pin(Account account) {
        Pin pin = new Pin(account, history.releasedBytes());
        pins.add(pin);
        return () -> release(pin);
    }

    private synchronized void release(Pin pin) {
        pins.remove(pin);
        pin.account.add(Use.SNAPSHOTS, -pin.chargedBytes);
    }

    /** Call as the history advances. */
    public synchronized void charge() {
        while (!pins.isEmpty()) {
            Pin oldest = pins.getFirst();
            long bytes = history.forgottenBytes(oldest.startBytes);
            oldest.account.add(Use.SNAPSHOTS, bytes - oldest.chargedBytes);
            oldest.chargedBytes = bytes;
            if (!oldest.account.isClosed()) {
                return;
            }
            pins.removeFirst();
        }
    }
}
