package dev.understudy.serve.verify;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.monitor.PinnedSnapshots;
import dev.understudy.serve.transact.ServedDatabase;

/** Charges the budget, until it is closed, for the rows that clients overwrite while a check reads a snapshot. */
final class SnapshotCharge implements AutoCloseable {
    private final Account account;
    private final PinnedSnapshots.Pin pin;

    SnapshotCharge(ServedDatabase database, DatabaseSnapshot snapshot) {
        account = database.budget().open();
        pin = database.monitors().snapshots().pin(snapshot.tables(), account, Use.WORK);
    }

    @Override
    public void close() {
        pin.release();
        account.close();
    }
}
