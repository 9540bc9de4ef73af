package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import org.junit.jupiter.api.Test;

/** What keeps an active server with voters serving while the register does not answer. */
class LeaseTest extends ParticipantStage {
    private static final int LEASE_MS = 3_000;
    private static final int STEP_MS = 250;

    private int reads;

    private void leadWithBackup(InitialRole beginning, CommitPolicy policy) {
        timing = Timeouts.DEFAULT.withLease(LEASE_MS);
        this.beginning = beginning;
        lead(policy);
        join(B);
    }

    /** Returns how long the server goes on serving. The register answers nothing. */
    private long servesMs(boolean isBackupHeard) {
        long beganMs = nowMs;
        while (service instanceof ClientService.Active) {
            nowMs += STEP_MS;
            reads += has(Effect.ReadRegister.class, take(new Event.Tick())) ? 1 : 0;
            if (isBackupHeard) {
                hear(B, new Message.Held(server.epoch(), log.last()));
            }
        }
        return nowMs - beganMs;
    }

    @Test
    void aBackupInSyncRenewsTheLeaseForALimitedTime() {
        leadWithBackup(InitialRole.REGISTERED, new CommitPolicy.Sync(1));
        assertEquals(11 * LEASE_MS - STEP_MS, servesMs(true));
        assertEquals(6, reads, "three while the backup renews the lease, and then one each second");
    }

    @Test
    void aSilentBackupDoesNot() {
        leadWithBackup(InitialRole.REGISTERED, new CommitPolicy.Sync(1));
        assertEquals(LEASE_MS, servesMs(false));
    }

    @Test
    void aSlowBackupRenewsALeaseThatHasRunOut() {
        leadWithBackup(InitialRole.REGISTERED, new CommitPolicy.Sync(1));
        nowMs += LEASE_MS;
        take(new Event.Written(log.last()));
        assertInstanceOf(ClientService.Refusing.class, service);
        hear(B, new Message.Held(server.epoch(), log.last()));
        assertInstanceOf(ClientService.Active.class, service);
    }

    @Test
    void withAsyncOnlyTheRegisterDoes() {
        leadWithBackup(InitialRole.REGISTERED, new CommitPolicy.Async(10));
        assertEquals(LEASE_MS, servesMs(true));
    }

    @Test
    void underAClusterManagerOnlyTheRegisterDoes() {
        leadWithBackup(InitialRole.EXTERNAL, new CommitPolicy.Sync(1));
        assertEquals(LEASE_MS, servesMs(true));
    }
}
