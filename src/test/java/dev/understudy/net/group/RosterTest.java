package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.net.group.DatabaseReport.Role;
import dev.understudy.net.group.PublicationCodec.Kind;
import dev.understudy.net.group.PublicationCodec.Told;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes of what is heard of members, without a network. */
class RosterTest {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Incarnation a = Incarnation.of("a", RANDOM);
    private final Incarnation b = Incarnation.of("b", RANDOM);
    private final Incarnation c = Incarnation.of("c", RANDOM);
    private final List<String> heard = new ArrayList<>();
    private long nowMs = 1;
    private Roster roster;

    @BeforeEach
    void threeMembers() throws GroupException {
        roster = new Roster(GroupSettings.of("a", "a=h1:1,b=h2:1,c=h3:1", Path.of("secret")), a, () -> nowMs++);
        roster.viewed(Set.of(a, b, c));
        roster.listen(new GroupListener() {
            @Override
            public void changed(Member member) {
                heard.add(member.name() + " " + member.presence().word());
            }

            @Override
            public void suspected(Suspicion suspicion) {
                heard.add("suspicion of " + suspicion.member() + " " + suspicion.cause());
            }

            @Override
            public void activeChanged(String database, ActiveServer active) {
                heard.add(database + " at " + active.name() + " epoch " + active.epoch());
            }
        });
        heard.clear();
    }

    private static Suspicion silence(String name) {
        return new Suspicion(name, Suspicion.Cause.SILENT, 400);
    }

    private static Told publication(String name, long epoch, String active) {
        return new Told(Kind.PUBLICATION, Lab.publication(name, epoch, active, 5));
    }

    private static Publication copy(Role role, String lineage, long epoch, String active) {
        return new Publication(List.of(), "manual",
                List.of(new DatabaseReport("D", role, lineage, epoch, active, 5, 5, true, "sync:1", Health.GOOD, "", 0, "", "", true)));
    }

    @Test
    void anUnrelatedHistoryCountsOnlyWhileThisOneHasNoActiveServer() {
        roster.published(copy(Role.BACKUP, "ours", 1, "b"));
        roster.told(b, new Told(Kind.PUBLICATION, copy(Role.ACTIVE, "ours", 1, "b")));
        roster.told(c, new Told(Kind.PUBLICATION, copy(Role.ACTIVE, "unrelated", 3, "c")));
        assertEquals("b", roster.active("D").name());
        roster.suspected(b, silence("b"));
        assertEquals("c", roster.active("D").name());
        roster.heard(b);
        assertEquals("b", roster.active("D").name());
        roster.told(b, new Told(Kind.PUBLICATION, copy(Role.BACKUP, "ours", 1, "b")));
        assertEquals("c", roster.active("D").name());
    }

    @Test
    void aViewThatLacksAMemberIsNoReasonToSuspectIt() {
        roster.viewed(Set.of(a, c));
        assertEquals(List.of(), heard);
        assertEquals(Presence.PRESENT, roster.member("b").presence());
        assertEquals(Set.of(b), roster.unwatched());
        roster.suspected(b, silence("b"));
        assertEquals(List.of("b suspected", "suspicion of b SILENT"), heard);
    }

    @Test
    void whoIsSuspectedIsToldOfOnceAndIsAskedAgainUntilItIsHeard() {
        roster.suspected(b, silence("b"));
        roster.suspected(b, silence("b"));
        assertEquals(List.of("b suspected", "suspicion of b SILENT"), heard);
        assertEquals(Set.of(b), roster.unwatched());
        roster.heard(b);
        assertEquals(Presence.PRESENT, roster.member("b").presence());
        assertEquals(Set.of(), roster.unwatched());
    }

    @Test
    void aSilentMemberThatRefusesConnectionsLaterIsReportedOnceAsClosed() {
        Suspicion closed = new Suspicion("b", Suspicion.Cause.CLOSED, 0);
        roster.suspected(b, silence("b"));
        roster.suspected(b, closed);
        roster.suspected(b, silence("b"));
        roster.suspected(b, closed);
        assertEquals(List.of("b suspected", "suspicion of b SILENT", "suspicion of b CLOSED"), heard);
    }

    @Test
    void aSilentMemberThatHasLeftSinceIsNotReportedAsClosed() {
        roster.suspected(b, silence("b"));
        roster.left(b);
        roster.suspected(b, new Suspicion("b", Suspicion.Cause.CLOSED, 0));
        assertEquals(List.of("b suspected", "suspicion of b SILENT", "b left"), heard);
    }

    @Test
    void aNewRunOfAMemberMeansThatTheOldOneHasEnded() {
        Incarnation next = Incarnation.of("b", RANDOM);
        roster.viewed(Set.of(a, next, c));
        assertEquals(List.of("b suspected", "suspicion of b RESTARTED", "b present"), heard);
        heard.clear();
        roster.suspected(b, silence("b"));
        roster.heard(b);
        assertEquals(List.of(), heard, "what is said of the old run comes too late");
    }

    @Test
    void aNewRunThatAnswersIsPresentWhateverIsStillToldOfTheOldOne() {
        Incarnation next = Incarnation.of("b", RANDOM);
        roster.suspected(b, silence("b"));
        roster.answered(next);
        roster.viewed(Set.of(a, b));
        roster.told(b, publication("b", 3, "b"));
        assertEquals(List.of("b suspected", "suspicion of b SILENT", "b present"), heard);
        assertEquals(Set.of(next, c), roster.present());
    }

    @Test
    void theRunThatAnswersAtTheAddressCountsAlthoughItWasTakenToHaveEnded() {
        roster.viewed(Set.of(a, Incarnation.of("b", RANDOM), c));
        roster.answered(b);
        assertEquals(Set.of(b, c), roster.present());
    }

    @Test
    void whoSaysGoodbyeHasLeftAndIsNotSuspected() {
        roster.told(b, new Told(Kind.GOODBYE, Publication.NONE));
        roster.viewed(Set.of(a, c));
        roster.suspected(b, silence("b"));
        assertEquals(List.of("b left"), heard);
    }

    @Test
    void whoHasLeftIsAskedUntilANewRunAnswers() {
        roster.told(b, new Told(Kind.GOODBYE, Publication.NONE));
        assertEquals(Set.of(b), roster.unwatched());
        roster.answered(b);
        roster.answered(Incarnation.of("b", RANDOM));
        assertEquals(List.of("b left", "b present"), heard);
    }

    @Test
    void theLatestReignCountsWhoeverTellsOfIt() {
        assertNull(roster.active("db"));
        roster.told(b, publication("b", 3, "b"));
        assertEquals(new ActiveServer("b", 3, List.of("tcp:b.example:6641")), roster.active("db"));
        roster.told(c, publication("c", 4, "c"));
        roster.told(b, publication("b", 3, "b"));
        assertEquals(new ActiveServer("c", 4, List.of("tcp:c.example:6641")), roster.active("db"), "b does not know that it was deposed");
        roster.told(b, publication("b", 5, "a"));
        assertEquals(new ActiveServer("a", 5, List.of()), roster.active("db"), "a backup may be the first to tell");
        assertEquals(List.of("b present", "db at b epoch 3", "c present", "db at c epoch 4", "b present", "db at a epoch 5"), heard);
    }

    @Test
    void whatAMemberToldStaysWhenItIsSuspected() {
        roster.told(b, publication("b", 3, "b"));
        roster.suspected(b, silence("b"));
        assertEquals(5, roster.member("b").publication().report("db").durable());
        assertEquals("b", roster.active("db").name());
    }

    @Test
    void aNewRunHasNoneOfTheCopiesOfTheOldOneUntilItTellsOfThem() {
        roster.told(b, publication("b", 3, "b"));
        Incarnation next = Incarnation.of("b", RANDOM);
        roster.answered(next);
        assertNull(roster.member("b").publication().report("db"));
        roster.published(Lab.publication("a", 4, "b", 5));
        assertEquals(List.of("tcp:b.example:6641"), roster.active("db").remotes(), "it may be promoted before a view has it");
        roster.told(next, publication("b", 4, "b"));
        assertEquals(4, roster.member("b").publication().report("db").epoch());
    }

    @Test
    void aListenerThatFailsDoesNotKeepOthersFromHearing() {
        roster.listen(new GroupListener() {
            @Override
            public void suspected(Suspicion suspicion) {
                throw new IllegalStateException("a mistake");
            }
        });
        heard.clear();
        List<String> late = new ArrayList<>();
        roster.listen(new GroupListener() {
            @Override
            public void suspected(Suspicion suspicion) {
                late.add(suspicion.member());
            }
        });
        roster.suspected(b, silence("b"));
        assertEquals(List.of("b"), late);
    }
}
