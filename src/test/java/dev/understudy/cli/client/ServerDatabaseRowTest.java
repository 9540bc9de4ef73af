package dev.understudy.cli.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Which of several servers will do. */
class ServerDatabaseRowTest {
    private static final String CLUSTER = "11111111-2222-4333-8444-555555555555";

    @Test
    void aFollowerWillDoOnlyIfTheLeaderNeedNotBeIt() {
        ServerDatabaseRow follower = new ServerDatabaseRow(true, "clustered", true, false, CLUSTER);
        assertFalse(follower.isAcceptable(true, null));
        assertTrue(follower.isAcceptable(false, null));
    }

    @Test
    void whatIsNotInAClusterNeedsNoLeader() {
        assertTrue(new ServerDatabaseRow(true, "relay", true, false, "").isAcceptable(true, null));
        assertTrue(new ServerDatabaseRow(true, "standalone", true, true, "").isAcceptable(true, null));
    }

    @Test
    void aServerWithoutTheDatabaseOrItsContentsWillNotDo() {
        assertFalse(new ServerDatabaseRow(true, "clustered", false, true, CLUSTER).isAcceptable(false, null));
        assertFalse(new ServerDatabaseRow(false, "", false, false, "").isAcceptable(false, null));
    }

    @Test
    void theClusterMustBeTheOneThatIsMeant() {
        ServerDatabaseRow leader = new ServerDatabaseRow(true, "clustered", true, true, CLUSTER);
        assertTrue(leader.isAcceptable(true, CLUSTER));
        assertFalse(leader.isAcceptable(true, "99999999-2222-4333-8444-555555555555"));
    }
}
