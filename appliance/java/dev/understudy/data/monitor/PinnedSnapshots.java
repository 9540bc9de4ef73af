package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Footprint;
import dev.understudy.data.engine.TableSnapshot;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Charges the readers of snapshots for the rows that the database has replaced since. Each pays for the rows that the next newer snapshot lacks, so a row is
 * counted once, however many snapshots have it. Thread-safe.
 */
public final class PinnedSnapshots {
    private final Set<Pin> pins = new LinkedHashSet<>();

    /** The use of a snapshot. It also ends when its account is closed. */
    public final class Pin {
        private final List<TableSnapshot> tables;
        private final Account account;
        private final Use use;
        private final Runnable letGo;
        /** Negative once it is released. */
        private final AtomicLong bytes = new AtomicLong();

        private Pin(List<TableSnapshot> tables, Account account, Use use, Runnable letGo) {
            this.tables = tables;
            this.account = account;
            this.use = use;
            this.letGo = letGo;
        }

        private void charge(long now) {
            long before = bytes.getAndUpdate(present -> present < 0 ? present : now);
            account.add(use, before < 0 ? 0 : Math.max(now, 0) - before);
        }

        public void release() {
            charge(-1);
            synchronized (PinnedSnapshots.this) {
                pins.remove(this);
            }
        }
    }

    public Pin pin(List<TableSnapshot> tables, Account account, Use use) {
        return pin(tables, account, use, () -> { });
    }

    /** @param letGo runs when the database is not served any more, because nothing is charged from then on. It must not block */
    public synchronized Pin pin(List<TableSnapshot> tables, Account account, Use use, Runnable letGo) {
        Pin pin = new Pin(tables, account, use, letGo);
        pins.add(pin);
        return pin;
    }

    void close() {
        open().forEach(pin -> pin.letGo.run());
    }

    private synchronized List<Pin> open() {
        pins.removeIf(pin -> pin.account.isClosed());
        return List.copyOf(pins);
    }

    public boolean isEmpty() {
        return open().isEmpty();
    }

    /** Brings the charges up to date. Not for the writer or an I/O loop. */
    public void measure(DatabaseSnapshot present) {
        TableSnapshot[] newer = present.tables().toArray(TableSnapshot[]::new);
        for (Pin pin : open().reversed()) {
            pin.charge(pin.tables.stream().mapToLong(table -> Footprint.onlyIn(table, newer[table.schema().index()])).sum());
            // If the charge has disconnected this reader, the next older one still holds the same rows.
            if (!pin.account.isClosed()) {
                pin.tables.forEach(table -> newer[table.schema().index()] = table);
            }
        }
    }
}
