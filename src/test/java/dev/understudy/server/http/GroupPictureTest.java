package dev.understudy.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.group.Presence;
import dev.understudy.net.group.Publication;
import dev.understudy.net.group.ToldMembers;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.server.metrics.CopyStatus;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Who follows whom, as a backup draws it that knows of the others only what they tell. */
class GroupPictureTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final UuidAtom LINEAGE = UuidAtom.of(0, 1);

    private static DatabaseReport report(DatabaseReport.Role role, Health health, String state, String source) {
        return new DatabaseReport("nb", role, LINEAGE.toString(), 1, "a", 7, 7, true, "sync:1", health, state, 0, "", source, true);
    }

    /** The page of server b, which follows a, as another member c reports. */
    private static String picture(DatabaseReport ofC) {
        return picture(ToldMembers.member("c", false, Presence.PRESENT, ofC));
    }

    private static String picture(Publication ofC) {
        return picture(new Member(new MemberAddress("c", "c", 1), false, Presence.PRESENT, 0, ofC, 0));
    }

    private static String picture(Member c) {
        Epoch epoch = new Epoch(1, A);
        RoleStatus own = new RoleStatus(RoleStatus.Role.BACKUP, RoleStatus.Condition.WORKING, "following a", epoch,
                new Register(1, epoch, new TreeSet<>(List.of(A, B)), null), new CommitPolicy.Sync(1), A, new Position(LINEAGE, 7, UuidAtom.of(0, 8)), 7, 7,
                false, Set.of(), List.of());
        ToldMembers group = new ToldMembers("b", List.of(
                ToldMembers.member("a", false, Presence.PRESENT, report(DatabaseReport.Role.ACTIVE, Health.GOOD, "read and write", "")), c));
        Html page = new Html(Reservation.unlimited());
        GroupPicture.draw(new DatabaseStatus("nb", own, List.of(), 0, ""), new CopyStatus("nb", "backup", true, true, 0, Health.GOOD, true, ""), B, group,
                page);
        return page.toString();
    }

    private static int followers(String picture) {
        return picture.split("class=\"follows\"", -1).length - 1;
    }

    @Test
    void itIsSaidWhomAServerFollowsHoweverItFares() {
        assertEquals(2, followers(picture(report(DatabaseReport.Role.BACKUP, Health.GOOD, "following a", "a"))));
        String broken = picture(report(DatabaseReport.Role.BACKUP, Health.BROKEN, "clients cannot connect to ptcp:6641", "a"));
        assertEquals(2, followers(broken));
        assertTrue(broken.contains(">clients cannot connect to ptcp:6641</span>"), broken);
        assertEquals(2, followers(picture(report(DatabaseReport.Role.REPLICA, Health.GOOD, "following b", "b"))));
        assertEquals(1, followers(picture(report(DatabaseReport.Role.BACKUP, Health.GOOD, "copying from a", ""))));
    }

    @Test
    void aMemberWithoutACopyIsAWitnessOnlyIfItSaysSo() {
        String witness = picture(new Publication(List.of(), "witness", List.of()));
        assertTrue(witness.contains("data-server=\"c\" data-role=\"witness\""), witness);
        String silent = picture(Publication.NONE);
        assertTrue(silent.contains("data-server=\"c\" data-role=\"unknown\""), silent);
    }
}
