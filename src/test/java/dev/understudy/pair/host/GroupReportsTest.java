package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Health;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A server says of itself to its group what it says to an operator. */
class GroupReportsTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");

    private static DatabaseReport report(ServerId self, RoleStatus.Role role, String state, String fileFailure) {
        Epoch epoch = new Epoch(1, A);
        RoleStatus roleStatus = new RoleStatus(role, RoleStatus.Condition.WORKING, state, epoch, new Register(1, epoch, new TreeSet<>(List.of(A, B)), null),
                new CommitPolicy.Async(100), role == RoleStatus.Role.ACTIVE ? null : A, new Position(UuidAtom.of(0, 1), 7, UuidAtom.of(0, 8)), 7, 7, false,
                Set.of(B), List.of());
        DatabaseStatus status = new DatabaseStatus("T", roleStatus, List.of(), 0, "");
        HealthFacts.Storage storage = new HealthFacts.Storage(Path.of("/data/T.db"), fileFailure, false, false, true, List.of(), null, false);
        HealthJudgement judgement = HealthJudgement.of(new HealthFacts("T", new HealthFacts.Copy(status, self, FailoverMode.VOTE, Set.of(), null, null, null,
                storage), HealthFacts.Disk.HEALTHY, List.of(), true,
                HealthFacts.Audit.CLEAN, HealthFacts.Memory.AMPLE, List.of()));
        return GroupReports.report(self, status, judgement);
    }

    private static void assertSays(Health health, String state, String source, boolean isFit, DatabaseReport report) {
        assertEquals(List.of(health, state, source, isFit), List.of(report.health(), report.state(), report.source(), report.isFit()));
    }

    @Test
    void theGroupIsToldOfTroubles() {
        assertSays(Health.GOOD, "following a", "a", true, report(B, RoleStatus.Role.BACKUP, "following a", null));
        assertSays(Health.DEGRADED, "0 of 1 backups in sync: no backup is connected", "", true, report(A, RoleStatus.Role.ACTIVE, "read and write", null));
        assertSays(Health.BROKEN, "T.db: write failed (No space left on device)", "", false,
                report(A, RoleStatus.Role.ACTIVE, "read and write", "T.db: write failed (No space left on device)"));
    }
}
