package dev.understudy.data.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.value.UuidAtom;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which client is charged for the forgotten commits that waiting tasks keep in memory. */
class PinnedHistoryTest {
    private static final int HISTORY_TRANSACTIONS = 20;
    /** An update of more transactions is prepared later. */
    private static final int HELD_TRANSACTIONS = 2;

    private final TheatreDatabase db = new TheatreDatabase(new Random(1), new History(UuidAtom.of(7, 7), HISTORY_TRANSACTIONS, Long.MAX_VALUE),
            new MonitorLimits(HELD_TRANSACTIONS, Long.MAX_VALUE, 0));
    private final PinnedHistory pins = db.monitors.pinnedHistory();
    private final Account client = db.budget.open();
    private int value;

    @BeforeEach
    void fillHistory() {
        db.commit(now -> now.insert("T", 1));
        commit(2 * HISTORY_TRANSACTIONS);
    }

    private void commit(int transactions) {
        for (int i = 0; i < transactions; i++) {
            db.commit(now -> now.update("T", 1, "a", Integer.toString(++value)));
            pins.charge();
        }
    }

    /** The update for a client that misses the next transactions. */
    private TextParts updateAfter(int transactions) {
        Monitor monitor = db.open(MonitorMethod.MONITOR_COND, "['P','m',{'T':{'columns':['a']}}]");
        monitor.begin(db.moment());
        commit(transactions);
        return monitor.flush(db.history.head()).parts(new byte[0], new byte[0], true);
    }

    @Test
    void anUpdateIsFreeWhileTheHistoryHasItsCommits() {
        Commit from = db.history.head();
        int missed = HELD_TRANSACTIONS + 1;
        Runnable unpin = pins.pin(client, updateAfter(missed));
        commit(HISTORY_TRANSACTIONS - missed);
        assertEquals(0, client.bytes());

        commit(HISTORY_TRANSACTIONS);
        assertTrue(client.bytes() > 0);
        assertEquals(db.history.forgottenBytes(from), client.bytes());
        unpin.run();
        assertEquals(0, client.bytes());
    }

    @Test
    void anEncodedUpdateKeepsNoCommit() {
        pins.pin(client, updateAfter(1));
        commit(2 * HISTORY_TRANSACTIONS);
        assertEquals(0, client.bytes());
    }

    @Test
    void theChargePassesToAnotherClientAtTheSameCommit() {
        Account other = db.budget.open();
        Runnable unpin = pins.pin(client, db.moment());
        pins.pin(other, db.moment());
        commit(HISTORY_TRANSACTIONS);
        assertEquals(0, db.budget.bytes(Use.SNAPSHOTS));

        unpin.run();
        commit(HISTORY_TRANSACTIONS);
        assertEquals(0, client.bytes());
        assertTrue(other.bytes() > 0);
    }

    @Test
    void onlyTheClientWithTheOldestCommitIsCharged() {
        Account slower = db.budget.open();
        TextParts older = updateAfter(HELD_TRANSACTIONS + 1);
        pins.pin(client);
        commit(2 * HISTORY_TRANSACTIONS);
        Account resuming = db.budget.open();
        pins.pin(resuming);
        Runnable unpin = pins.pin(slower, older);
        commit(1);
        assertTrue(client.bytes() > 0);
        assertEquals(client.bytes(), db.budget.bytes(Use.SNAPSHOTS));

        client.close();
        commit(1);
        assertTrue(slower.bytes() > 0);
        assertEquals(slower.bytes(), db.budget.bytes(Use.SNAPSHOTS));

        unpin.run();
        commit(1);
        assertTrue(resuming.bytes() > 0);
        assertEquals(resuming.bytes(), db.budget.bytes(Use.SNAPSHOTS));

        pins.pin(slower, older);
        commit(1);
        assertEquals(0, resuming.bytes());
        assertTrue(slower.bytes() > 0);
    }
}
