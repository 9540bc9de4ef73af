package dev.understudy.serve.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.group.Health;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.health.HealthFacts.DeafRemote;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.serve.role.MemberReport;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.RoleStatus.Condition;
import dev.understudy.serve.role.RoleStatus.Role;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What a server says of itself, by what it knows. */
class HealthJudgementTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final Path FILE = Path.of("/data/T.db");
    private static final HealthFacts.Storage WHOLE = new HealthFacts.Storage(FILE, null, false, false, true, List.of(), null, false);

    private CommitPolicy policy = new CommitPolicy.Sync(1);
    private FailoverMode mode = FailoverMode.MANUAL;
    private String partner;
    private String obstacle;
    private HealthFacts.Storage storage = WHOLE;
    private HealthFacts.Disk disk = HealthFacts.Disk.HEALTHY;
    private final List<PeerStatus> peers = new ArrayList<>();
    private final List<DeafRemote> deaf = new ArrayList<>();
    private boolean isReachable = true;

    private HealthJudgement judge(ServerId self, Role role, Condition condition, String state, ServerId... inSync) {
        return judge(self, role, condition, state, inSync.length == 0 ? Epoch.NONE : new Epoch(1, A), inSync);
    }

    private HealthJudgement judge(ServerId self, Role role, Condition condition, String state, Epoch epoch, ServerId... inSync) {
        Register register = inSync.length == 0 ? Register.NONE : new Register(1, epoch, new TreeSet<>(List.of(inSync)), null);
        return judge(self, role, condition, state, epoch, register);
    }

    private HealthJudgement judge(ServerId self, Role role, Condition condition, String state, Epoch epoch, Register register) {
        RoleStatus roleStatus = new RoleStatus(role, condition, state, epoch, register, policy, role == Role.ACTIVE ? null : A,
                new Position(UuidAtom.of(0, 1), 7, UuidAtom.of(0, 8)), 7, 7, false, register.version() == 0 ? Set.of() : Set.of(B), List.of());
        DatabaseStatus status = new DatabaseStatus("T", roleStatus, peers, 0, "");
        return HealthJudgement.of(new HealthFacts("T", new HealthFacts.Copy(status, self, mode, Set.of("w"), null, partner, obstacle, storage), disk, deaf,
                isReachable,
                HealthFacts.Audit.CLEAN, HealthFacts.Memory.AMPLE, List.of()));
    }

    private HealthJudgement active(ServerId... inSync) {
        return judge(A, Role.ACTIVE, Condition.WORKING, "read and write", inSync);
    }

    private static PeerStatus peer(ServerId id, String role, boolean isConnected, boolean inSync) {
        return new PeerStatus(id, isConnected ? "tcp:192.0.2.2:1" : null, role, null, inSync,
                new FollowerStatus(id, role.equals("replica"), isConnected, 7, 0, 0), null, null);
    }

    private static void assertIs(Health health, boolean isServing, String words, HealthJudgement judgement) {
        assertEquals(health, judgement.health(), judgement::toString);
        assertEquals(isServing, judgement.isServing(), judgement::toString);
        assertTrue(judgement.trouble().contains(words), judgement::toString);
        assertEquals(health == Health.GOOD, judgement.trouble().isEmpty(), judgement::toString);
    }

    @Test
    void aServerAloneIsWell() {
        assertEquals(new HealthJudgement(true, true, HealthJudgement.UNKNOWN, List.of(), Resilience.NONE, null), active());
    }

    @Test
    void aPairIsWellAsLongAsItsBackupIsInSyncAndThere() {
        peers.add(peer(B, "backup", true, true));
        assertIs(Health.GOOD, true, "", active(A, B));
        assertEquals(1, active(A, B).backups());
        peers.set(0, peer(B, "backup", true, false));
        assertIs(Health.DEGRADED, true, "0 of 1 backups in sync: b has not caught up", active(A));
        peers.set(0, peer(B, "backup", false, true));
        assertIs(Health.DEGRADED, true, "b is not connected", active(A, B));
        peers.clear();
        assertIs(Health.DEGRADED, true, "no backup is connected", active(A));
        assertEquals(0, active(A).backups());
    }

    @Test
    void nobodyIsABackupWhoIsOnlyReadFrom() {
        peers.add(peer(B, "replica", true, true));
        assertIs(Health.DEGRADED, true, "0 of 1", active(A));
    }

    @Test
    void noConnectionTestIsAdvisedForAListeningRemote() {
        partner = "ptcp:6645";
        obstacle = "the source has not connected";
        assertIs(Health.DEGRADED, true, "start the backup if it is stopped, then run on its host", active());
    }

    @Test
    void aPartnerThatNeverCameIsMissed() {
        partner = "tcp:nowhere.invalid:6641";
        obstacle = "host not found";
        HealthJudgement judgement = active();
        assertIs(Health.DEGRADED, true, "tcp:nowhere.invalid:6641 is not replicating, and cannot be reached: host not found", judgement);
        assertTrue(judgement.trouble().contains("ovsdb-client list-dbs tcp:nowhere.invalid:6641"), judgement::toString);
        assertEquals(0, judgement.backups());
        policy = new CommitPolicy.Async(100);
        assertIs(Health.DEGRADED, true, "0 of 1", active());
    }

    @Test
    void aServerOfAnotherKindThatFollowsIsABackupToo() {
        partner = "tcp:192.0.2.2:6641";
        peers.add(peer(B, PeerStatus.PLAIN, true, false));
        assertIs(Health.GOOD, true, "", active());
    }

    @Test
    void whenNobodyIsActiveItIsSaidWhoShallBe() {
        peers.add(peer(A, "backup", true, true));
        assertIs(Health.DEGRADED, false, "no server is active: a is a backup too", judge(B, Role.BACKUP, Condition.WAITING, "comparing with a", A, B));
        assertIs(Health.DEGRADED, false, "promote this server: understudy promote T",
                judge(B, Role.BACKUP, Condition.WAITING, "comparing with a", A, B));
        assertIs(Health.DEGRADED, false, "promote the most up-to-date server", judge(B, Role.BACKUP, Condition.WAITING, "comparing with a", A));
        mode = FailoverMode.VOTE;
        assertIs(Health.DEGRADED, false, "comparing with a", judge(B, Role.BACKUP, Condition.WAITING, "comparing with a", A, B));
    }

    @Test
    void aBackupWhoseSourceHasHandedOverToAThirdServerIsPointedAtThat() {
        peers.add(peer(A, "backup", true, true));
        ServerId third = new ServerId("c");
        Register outdated = new Register(1, new Epoch(1, A), new TreeSet<>(List.of(A, B, third)), null);
        assertIs(Health.DEGRADED, false, "--sync-from to the address of c",
                judge(B, Role.BACKUP, Condition.WAITING, "comparing with a", new Epoch(2, third), outdated));
    }

    @Test
    void aBackupIsNotWellWhileTheActiveServerTakesNoWrites() {
        peers.add(new PeerStatus(A, "tcp:192.0.2.1:1", "active", "disk full", true, null, null, null));
        assertIs(Health.DEGRADED, true, "a takes no writes: disk full", judge(B, Role.BACKUP, Condition.WORKING, "following a", A, B));
        assertIs(Health.DEGRADED, true, "or promote this server: understudy promote T",
                judge(B, Role.BACKUP, Condition.WORKING, "following a", A, B));
        assertIs(Health.DEGRADED, true, "for advice, run on a:", judge(B, Role.REPLICA, Condition.WORKING, "following a", A));
    }

    @Test
    void anActiveServerThatTakesNoWritesHasFailed() {
        assertIs(Health.BROKEN, false, "writes are refused", judge(A, Role.ACTIVE, Condition.REFUSING, "writes are refused: why", A));
        assertIs(Health.DEGRADED, true, "handing over", judge(A, Role.ACTIVE, Condition.WAITING, "handing over to b", A, B));
    }

    @Test
    void aFullDiskIsAFailure() {
        storage = new HealthFacts.Storage(FILE, "T.db: write failed (No space left on device)", false, false, true, List.of(), null, false);
        assertIs(Health.BROKEN, false, "No space left on device); check whether the disk is full or read-only: df -h /data", active());
        storage = new HealthFacts.Storage(FILE, "T.db: sync failed", true, false, true, List.of(), null, false);
        assertIs(Health.BROKEN, false, "the server rewrites the file as soon as the disk works", active());
    }

    @Test
    void aStalledDiskIsAFailureThatNamesTheBackupToPromote() {
        disk = new HealthFacts.Disk("the disk is stalled: fsync of T.db", true, true, List.of());
        peers.add(peer(B, "backup", true, true));
        assertIs(Health.BROKEN, false, "fsync of T.db; to fail over, run on b: understudy promote T", active(A, B));
        assertFalse(active().isFit());
    }

    @Test
    void aDiskIsNotHealthyBetweenTwoStalls() {
        disk = new HealthFacts.Disk(null, true, true, List.of());
        peers.add(peer(B, "backup", true, true));
        assertIs(Health.DEGRADED, true, "the disk was stalled a moment ago", active(A, B));
    }

    @Test
    void aFileThatIsGoneIsMissedAndNobodyIsLedToEndTheServer() {
        storage = new HealthFacts.Storage(FILE, null, false, true, true, List.of(), null, false);
        assertIs(Health.DEGRADED, true, "/data/T.db was removed or replaced", active());
    }

    @Test
    void onlyWhatItLacksItselfMakesAServerUnfitToBeActive() {
        assertTrue(active(A).isFit(), "without its backup");
        assertTrue(judge(A, Role.ACTIVE, Condition.REFUSING, "writes are refused: why", A).isFit(), "another one would be refused as much");
        assertTrue(judge(B, Role.BACKUP, Condition.WAITING, "not connected to a", A, B).isFit());
        deaf.add(new DeafRemote("ptcp:6642", DeafRemote.Cause.ADDRESS, "Address already in use"));
        assertTrue(active(A, B).isFit(), "with another remote");
        isReachable = false;
        assertFalse(active(A, B).isFit(), "with no remote");
        isReachable = true;
        storage = new HealthFacts.Storage(FILE, "T.db: write failed (No space left on device)", false, false, true, List.of(), null, false);
        assertFalse(active(A, B).isFit());
        storage = new HealthFacts.Storage(FILE, null, false, true, true, List.of(), null, false);
        assertFalse(active(A, B).isFit(), "without its file");
        storage = new HealthFacts.Storage(FILE, null, false, false, false, List.of(), null, false);
        assertTrue(active(A, B).isFit(), "as long as its writes succeed");
        assertFalse(judge(B, Role.BACKUP, Condition.WORKING, "following a", A, B).isFit(), "its writes would soon fail");
    }

    @Test
    void whatWasPutAsideIsToldAndNoTrouble() {
        storage = new HealthFacts.Storage(FILE, null, false, false, true, List.of(Path.of("/data/T.db.discarded-1.json"),
                Path.of("/data/T.db.discarded-2.json")), null, false);
        HealthJudgement judgement = active();
        assertIs(Health.GOOD, true, "", judgement);
        assertEquals("to see them: understudy replay /data/T.db.discarded-2.json", judgement.findings().getFirst().remedy().toString());
    }

    @Test
    void lostWritesDegradeABackupThatStaysFit() {
        String records = "/data/T.db.discarded-1-lost.json";
        String database = "/data/T.db.replaced-2-lost";
        Map.of(records, List.of("understudy", "replay", records), database, List.of("understudy", "tool", "show-log", "-mm", database))
                .forEach((lost, review) -> {
                    List<Path> kept = List.of(Path.of(lost), Path.of("/data/T.db.discarded-3.json"));
                    storage = new HealthFacts.Storage(FILE, null, false, false, true, kept, null, false);
                    HealthJudgement judgement = judge(B, Role.BACKUP, Condition.WORKING, "following a", A, B);
                    assertIs(Health.DEGRADED, true, "saved them in " + lost, judgement);
                    assertEquals(List.of(review, List.of("rm", lost)), judgement.findings().getFirst().remedy().commands());
                    assertTrue(judgement.isFit());
                });
    }

    @Test
    void aBackupInSyncWhoseActiveServerIsGoneCanBePromoted() {
        assertIs(Health.DEGRADED, false, "start a, or promote this server: understudy promote T",
                judge(B, Role.BACKUP, Condition.WAITING, "not connected to a, which has resigned", A, B));
        assertIs(Health.DEGRADED, false, "if it stays down, accept the loss of any writes that only it has: understudy promote --force T",
                judge(B, Role.BACKUP, Condition.WAITING, "not connected to a", A, B));
        assertIs(Health.DEGRADED, false, "start a, which may have writes that this server lacks", judge(B, Role.BACKUP, Condition.WAITING, "not connected to a",
                A));
        mode = FailoverMode.EXTERNAL;
        assertIs(Health.DEGRADED, false, "crm_mon", judge(B, Role.BACKUP, Condition.WAITING, "not connected to a", A, B));
    }

    @Test
    void aServerThatWasDemotedIsNotAskedWhetherItIsDeadItself() {
        partner = "tcp:192.0.2.2:6641";
        assertIs(Health.DEGRADED, false, "start the partner; if it stays down",
                judge(A, Role.BACKUP, Condition.WAITING, "nobody to follow", A, B));
    }

    @Test
    void aVoterThatIsMissingIsNamedByAll() {
        peers.add(peer(B, "backup", true, true));
        peers.add(new PeerStatus(new ServerId("r"), null, "replica", null, false, null, null, new MemberReport("left", 0, "", null)));
        assertIs(Health.GOOD, true, "", active(A, B));
        peers.add(new PeerStatus(new ServerId("w"), null, "", null, false, null, null, new MemberReport("unseen", 0, "", null)));
        assertIs(Health.DEGRADED, true, "no response from w,", active(A, B));
        assertIs(Health.DEGRADED, true, "no response from w,", judge(B, Role.BACKUP, Condition.WORKING, "following a", A, B));
    }

    @Test
    void aBackupIsWellWhenItFollowsInSync() {
        assertIs(Health.GOOD, true, "", judge(B, Role.BACKUP, Condition.WORKING, "following a", A, B));
        assertIs(Health.DEGRADED, true, "not in sync yet", judge(B, Role.BACKUP, Condition.WORKING, "following a", A));
        assertIs(Health.DEGRADED, true, "not in sync yet", judge(B, Role.BACKUP, Condition.WORKING, "following a", new Epoch(1, A)));
        assertIs(Health.GOOD, true, "", judge(B, Role.REPLICA, Condition.WORKING, "following a", A));
        assertIs(Health.BROKEN, false, "understudy rejoin --dry-run T", judge(B, Role.BACKUP, Condition.BROKEN, "broken: why", A, B));
        peers.add(peer(A, "active", true, true));
        assertIs(Health.DEGRADED, false, "copying from a", judge(B, Role.BACKUP, Condition.WAITING, "copying from a", A));
        assertFalse(judge(B, Role.BACKUP, Condition.WAITING, "copying from a", A).trouble().contains("promote"));
    }

    @Test
    void aRemoteOnWhichNobodyCanConnectIsNamed() {
        deaf.add(new DeafRemote("ptcp:6641", DeafRemote.Cause.ADDRESS, "Address already in use"));
        assertIs(Health.DEGRADED, true, "clients cannot connect to ptcp:6641: Address already in use", active());
        isReachable = false;
        assertIs(Health.BROKEN, false, "ss -ltnp", active());
        deaf.set(0, new DeafRemote("punix:/run/none/sock", DeafRemote.Cause.SOCKET, "No such file or directory"));
        assertIs(Health.BROKEN, false, "ls -ld /run/none", active());
    }

    @Test
    void aPendingRetryDecidesTheAdviceWhateverTheMessage() {
        assertEquals(List.of(FindingCode.REPLICATION_STOPPED), codes(judge(B, Role.BACKUP, Condition.BROKEN, "broken: I/O error", A, B)));
        storage = new HealthFacts.Storage(FILE, null, false, false, true, List.of(), null, true);
        HealthJudgement judgement = judge(B, Role.BACKUP, Condition.BROKEN, "broken: why", A, B);
        assertEquals(List.of(FindingCode.REPLICATION_IO_ERROR), codes(judgement));
        assertIs(Health.BROKEN, false, "the server retries automatically", judgement);
    }

    @Test
    void theWorstComesFirst() {
        partner = "tcp:192.0.2.2:6641";
        storage = new HealthFacts.Storage(FILE, "T.db: write failed", false, false, true, List.of(Path.of("/data/T.db.discarded-1.json")), null, false);
        assertEquals(List.of(Health.BROKEN, Health.DEGRADED, Health.GOOD), active().findings().stream().map(Finding::health).toList());
        assertEquals(List.of(FindingCode.FILE_UNWRITABLE, FindingCode.TOO_FEW_BACKUPS, FindingCode.WRITES_DISCARDED), codes(active()));
    }

    private static List<FindingCode> codes(HealthJudgement judgement) {
        return judgement.findings().stream().map(Finding::code).toList();
    }

    private static HealthJudgement member(MemberCondition condition, Condition doing, Role role, boolean isAvailable, ServerId silent) {
        return member(condition, doing, role, isAvailable, silent, null);
    }

    private static HealthJudgement member(MemberCondition condition, Condition doing, Role role, boolean isAvailable, ServerId silent, ServerId leader) {
        Epoch epoch = new Epoch(3, A);
        RoleStatus roleStatus = new RoleStatus(role, doing, "what it does", epoch, new Register(3, epoch, new TreeSet<>(List.of(A)), null),
                new CommitPolicy.Sync(1), leader, new Position(UuidAtom.of(0, 1), 7, UuidAtom.of(0, 8)), 7, 7, false, Set.of(), List.of());
        List<PeerStatus> peers = List.of(peer(B, "backup", !B.equals(silent), !B.equals(silent)));
        return HealthJudgement.of(new HealthFacts("T", new HealthFacts.Member(new DatabaseStatus("T", roleStatus, peers, 0, "", A), condition, isAvailable,
                "why", List.of("tcp:192.0.2.9:6643"), null, null, List.of("a", "b", "c")), HealthFacts.Disk.HEALTHY, List.of(), true,
                HealthFacts.Audit.CLEAN, HealthFacts.Memory.AMPLE, List.of()));
    }

    @Test
    void aClusterIsWellWhileAllItsMembersKeepUp() {
        assertIs(Health.GOOD, true, "", member(MemberCondition.MEMBER, Condition.WORKING, Role.ACTIVE, true, null));
        assertIs(Health.DEGRADED, true, "b is lagging or unreachable", member(MemberCondition.MEMBER, Condition.WORKING, Role.ACTIVE, true, B));
        assertIs(Health.GOOD, true, "", member(MemberCondition.MEMBER, Condition.WORKING, Role.BACKUP, true, null));
        assertIs(Health.DEGRADED, true, "no response from b", member(MemberCondition.MEMBER, Condition.WORKING, Role.BACKUP, true, B));
        assertIs(Health.BROKEN, false, "no leader, so nothing can be written: no response from b",
                member(MemberCondition.DISCONNECTED, Condition.BROKEN, Role.BACKUP, true, B));
        assertIs(Health.BROKEN, false, "tcp:192.0.2.9:6643", member(MemberCondition.JOINING, Condition.WAITING, Role.BACKUP, false, null));
        assertIs(Health.BROKEN, false, "out of service: why", member(MemberCondition.FAILED, Condition.BROKEN, Role.BACKUP, true, null));
    }

    @Test
    void aMemberThatCatchesUpDoesNotReportAMissingLeader() {
        HealthJudgement starting = member(MemberCondition.DISCONNECTED, Condition.BROKEN, Role.BACKUP, false, null, B);
        assertIs(Health.BROKEN, false, "until it has caught up with the leader, b", starting);
        assertEquals(List.of(FindingCode.CATCHING_UP), codes(starting));
        assertEquals(List.of(FindingCode.NO_LEADER), codes(member(MemberCondition.DISCONNECTED, Condition.BROKEN, Role.BACKUP, false, B, B)));
        assertEquals(List.of(FindingCode.NO_LEADER), codes(member(MemberCondition.DISCONNECTED, Condition.BROKEN, Role.BACKUP, false, null, null)));
    }

    @Test
    void aRelayIsAsWellAsItsConnection() {
        assertIs(Health.GOOD, true, "", relay(true, true));
        assertIs(Health.DEGRADED, false, "clients may read stale data", relay(true, false));
        assertIs(Health.BROKEN, false, "ovsdb-client list-dbs tcp:192.0.2.1:6642", relay(false, false));
    }

    private static HealthJudgement relay(boolean isAvailable, boolean isConnected) {
        return HealthJudgement.of(new HealthFacts("T", new HealthFacts.Relay("tcp:192.0.2.1:6642", isAvailable, isConnected, null), HealthFacts.Disk.HEALTHY,
                List.of(), true,
                HealthFacts.Audit.CLEAN, HealthFacts.Memory.AMPLE, List.of()));
    }
}
