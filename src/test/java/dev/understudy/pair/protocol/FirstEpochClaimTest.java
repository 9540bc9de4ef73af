package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import org.junit.jupiter.api.Test;

/** Who begins the first epoch. */
class FirstEpochClaimTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");

    private static FirstEpochClaim claim(ServerId server, long records, Epoch epoch, boolean isWritten) {
        return new FirstEpochClaim(server, records, epoch, isWritten);
    }

    /** Its disk was replaced, and its options still say that it is to be active. */
    @Test
    void whoHasLostEverythingLeavesItToWhoHasNot() {
        assertEquals("b has already seen a promotion, in epoch 3/a", claim(A, 0, Epoch.NONE, true).obstacle(claim(B, 100, new Epoch(3, A), false)));
        assertEquals("the local database is empty, and b has data", claim(A, 0, Epoch.NONE, true).obstacle(claim(B, 100, Epoch.NONE, false)));
    }

    @Test
    void aNewBackupDoesNotObject() {
        assertNull(claim(A, 0, Epoch.NONE, true).obstacle(claim(B, 0, Epoch.NONE, false)));
        assertNull(claim(B, 7, Epoch.NONE, true).obstacle(claim(A, 0, Epoch.NONE, false)));
        assertNull(claim(B, 7, Epoch.NONE, true).obstacle(claim(A, 7, Epoch.NONE, false)));
    }

    @Test
    void ofTwoThatAreToBeActiveOneGivesWay() {
        for (long records : new long[] {0, 7}) {
            for (long others : new long[] {0, 9}) {
                FirstEpochClaim a = claim(A, records, Epoch.NONE, true);
                FirstEpochClaim b = claim(B, others, Epoch.NONE, true);
                assertNotEquals(a.obstacle(b) == null, b.obstacle(a) == null, () -> a + " " + b);
            }
        }
    }
}
