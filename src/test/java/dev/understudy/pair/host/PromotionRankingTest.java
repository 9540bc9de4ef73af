package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.Presence;
import dev.understudy.net.group.ToldMembers;
import dev.understudy.pair.protocol.Candidate;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Who may be active with nothing lost, as the active server and as backups see it. */
class PromotionRankingTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final ServerId C = new ServerId("c");
    private static final UuidAtom LINEAGE = UuidAtom.of(0, 1);
    private static final UuidAtom OTHER = UuidAtom.of(0, 2);

    private final List<Member> members = new ArrayList<>();

    private ReportedCopies told() {
        return new ReportedCopies(new ToldMembers("a", members), "nb");
    }

    private void member(ServerId id, Presence presence, DatabaseReport.Role role, UuidAtom lineage, long durable) {
        member(id, presence, role, lineage, durable, true);
    }

    private void member(ServerId id, Presence presence, DatabaseReport.Role role, UuidAtom lineage, long durable, boolean isFit) {
        DatabaseReport report = new DatabaseReport("nb", role, lineage.toString(), 1, "a", durable, durable, true, "sync:1", Health.GOOD, "", 0, "", "", isFit);
        members.add(ToldMembers.member(id.name(), id.equals(A), presence, report));
    }

    private static RoleStatus roleStatus(RoleStatus.Role role, Register register, FollowerStatus... followers) {
        return roleStatus(role, register, false, followers);
    }

    private static RoleStatus roleStatus(RoleStatus.Role role, Register register, boolean hasLost, FollowerStatus... followers) {
        return new RoleStatus(role, RoleStatus.Condition.WORKING, "following b", register.epoch(), register,
                new CommitPolicy.Sync(1), null, new Position(LINEAGE, 7, UuidAtom.of(0, 8)), 7, 7,
                hasLost, Set.of(), List.of(followers));
    }

    private static Register register(ServerId active, ServerId... inSync) {
        return new Register(3, new Epoch(2, active), new TreeSet<>(List.of(inSync)), null);
    }

    private PromotionRanking ranking(RoleStatus roleStatus) {
        return ranking(roleStatus, true);
    }

    private PromotionRanking ranking(RoleStatus roleStatus, boolean isFit) {
        return PromotionRanking.of("nb", A, roleStatus, isFit, told());
    }

    /** As it is told to whoever promotes. */
    private static List<ServerId> order(PromotionRanking... rankings) {
        return PromotionRanking.together(List.of(rankings));
    }

    @Test
    void theActiveServerNamesWhoFollowsInSyncBestFirst() {
        PromotionRanking ranking = ranking(roleStatus(RoleStatus.Role.ACTIVE, register(A, A, B, C, new ServerId("d")),
                new FollowerStatus(B, false, true, 5, 2, 0),
                new FollowerStatus(C, false, true, 7, 0, 0), new FollowerStatus(new ServerId("d"), false, false, 7, 0, 0),
                new FollowerStatus(new ServerId("e"), false, true, 7, 0, 0), new FollowerStatus(new ServerId("r"), true, true, 7, 0, 0)));
        assertEquals(new PromotionRanking("nb", "active", A, List.of(A, C, B), Set.of(A)), ranking);
    }

    @Test
    void aBackupLeavesThatToTheActiveServer() {
        member(A, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7);
        member(B, Presence.PRESENT, DatabaseReport.Role.ACTIVE, LINEAGE, 7);
        assertEquals(new PromotionRanking("nb", "backup", B, List.of(), Set.of()), ranking(roleStatus(RoleStatus.Role.BACKUP, register(B, A, B))));
    }

    @Test
    void withoutAnActiveServerThoseInSyncAreNamedWhoAreThere() {
        member(A, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7);
        member(B, Presence.SUSPECTED, DatabaseReport.Role.ACTIVE, LINEAGE, 9);
        member(C, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 8);
        assertEquals(List.of(C, A), ranking(roleStatus(RoleStatus.Role.BACKUP, register(B, A, B, C))).candidates());
        assertEquals(List.of(A), ranking(roleStatus(RoleStatus.Role.BACKUP, register(B, A, B))).candidates());
        assertEquals(List.of(), ranking(roleStatus(RoleStatus.Role.BACKUP, register(B, B))).candidates());
    }

    private static RoleStatus activeWith(ServerId... followers) {
        List<ServerId> inSync = new ArrayList<>(List.of(followers));
        inSync.add(A);
        return roleStatus(RoleStatus.Role.ACTIVE, register(A, inSync.toArray(ServerId[]::new)),
                inSync.stream().filter(one -> one != A).map(one -> new FollowerStatus(one, false, true, 7, 0, 0)).toArray(FollowerStatus[]::new));
    }

    @Test
    void anActiveServerThatCannotWriteComesAfterWhoCan() {
        member(B, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7, false);
        member(C, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7, true);
        assertEquals(List.of(A, C, B), order(ranking(activeWith(B, C), true)));
        assertEquals(List.of(C, A, B), order(ranking(activeWith(B, C), false)));
    }

    /** Else they would hand the role round. */
    @Test
    void whereNobodyCanWriteTheActiveServerStays() {
        member(B, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7, false);
        assertEquals(List.of(A, B), order(ranking(activeWith(B), false)));
        members.clear();
        member(B, Presence.SUSPECTED, DatabaseReport.Role.BACKUP, LINEAGE, 7, true);
        assertEquals(List.of(A, B), order(ranking(activeWith(B), false)), "nobody knows of b");
        members.clear();
        member(B, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7, true);
        assertEquals(List.of(A), order(ranking(activeWith(), false)), "b lacks something");
    }

    @Test
    void ofSeveralDatabasesWhoCanWriteAllComesFirst() {
        PromotionRanking onlyA = new PromotionRanking("nb", "active", A, List.of(A, B), Set.of(A));
        PromotionRanking onlyB = new PromotionRanking("sb", "active", A, List.of(A, B), Set.of(B));
        PromotionRanking both = new PromotionRanking("sb", "active", A, List.of(A, B), Set.of(A, B));
        assertEquals(List.of(A, B), order(onlyA, onlyB));
        assertEquals(List.of(B, A), order(both, onlyB));
        assertEquals(List.of(A, B), order(both, onlyA));
    }

    @Test
    void withoutAnActiveServerWhoCannotWriteIsTheLast() {
        member(C, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 6, true);
        RoleStatus roleStatus = roleStatus(RoleStatus.Role.BACKUP, register(B, A, B, C));
        assertEquals(List.of(A, C), order(ranking(roleStatus, true)));
        assertEquals(List.of(C, A), order(ranking(roleStatus, false)));
    }

    @Test
    void whoHasLostSomethingIsNotNamed() {
        member(A, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7);
        assertEquals(List.of(), ranking(roleStatus(RoleStatus.Role.BACKUP, register(A, A, B), true)).candidates());
    }

    @Test
    void theFirstIsChosenWhenAllAreThere() {
        RoleStatus roleStatus = roleStatus(RoleStatus.Role.BACKUP, Register.NONE);
        member(A, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7);
        member(B, Presence.UNSEEN, DatabaseReport.Role.BACKUP, LINEAGE, 1);
        assertEquals(List.of(), ranking(roleStatus).candidates());
        members.removeLast();
        member(B, Presence.PRESENT, DatabaseReport.Role.BACKUP, OTHER, 0);
        assertEquals(List.of(A), ranking(roleStatus).candidates());
        member(C, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 8);
        assertEquals(List.of(), ranking(roleStatus).candidates());
        members.removeLast();
        // One record is all that a compaction leaves.
        member(C, Presence.PRESENT, DatabaseReport.Role.BACKUP, OTHER, 1);
        assertEquals(List.of(), ranking(roleStatus).candidates());
        String obstacle = PromotionRanking.obstacleToFirst(ReportedCopies.own(A, roleStatus), told());
        assertTrue(obstacle.contains("c has unrelated data"), obstacle);
        members.removeLast();
        assertNull(PromotionRanking.obstacleToFirst(ReportedCopies.own(A, roleStatus), told()));
    }

    @Test
    void ofThoseThatHaveAsMuchEachCanBeTheFirst() {
        RoleStatus roleStatus = roleStatus(RoleStatus.Role.BACKUP, Register.NONE);
        Candidate own = ReportedCopies.own(B, roleStatus);
        member(A, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7);
        member(C, Presence.PRESENT, DatabaseReport.Role.BACKUP, LINEAGE, 7);
        assertNull(PromotionRanking.obstacleToFirst(own, told()));
    }

    private void remembering(ServerId id, long epoch, ServerId active, long durable) {
        DatabaseReport report = new DatabaseReport("nb", DatabaseReport.Role.BACKUP, LINEAGE.toString(), epoch, active.name(), durable, durable, true, "sync:1",
                Health.GOOD, "", 0, "", "", true);
        members.add(ToldMembers.member(id.name(), false, Presence.PRESENT, report));
    }

    private void checkObstacleToNewRegister(String expected, Register known) {
        String obstacle = PromotionRanking.obstacleToNewRegister(A, roleStatus(RoleStatus.Role.BACKUP, known), told());
        assertEquals(expected == null ? null : "the failover register is empty, and " + expected, obstacle);
        members.clear();
    }

    @Test
    void aRegisterThatIsGoneIsBegunAnewByWhoHasNoLessThanTheLastActiveServer() {
        remembering(B, 2, B, 7);
        remembering(C, 1, B, 9);
        checkObstacleToNewRegister(null, register(B, A, B));
        remembering(B, 2, B, 8);
        checkObstacleToNewRegister("b has more records; promote b instead", register(B, A, B));
        remembering(B, 2, B, 7);
        checkObstacleToNewRegister("this server may lack acknowledged writes; promote a server that was in sync", register(B, B));
        remembering(B, 0, new ServerId(""), 1);
        checkObstacleToNewRegister("b disagrees that b was active last; compare the data before you force a promotion", register(B, A, B));
        remembering(B, 2, B, 7);
        remembering(C, 3, C, 7);
        checkObstacleToNewRegister("c disagrees that b was active last; compare the data before you force a promotion", register(B, A, B));
        member(B, Presence.UNSEEN, DatabaseReport.Role.BACKUP, LINEAGE, 7);
        checkObstacleToNewRegister("not all servers are reachable to compare their data; start the missing ones", register(B, A, B));
        member(B, Presence.PRESENT, DatabaseReport.Role.ACTIVE, LINEAGE, 7);
        checkObstacleToNewRegister("b is active; for advice, run on its host: understudy status", register(B, A, B));
    }
}
