package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.group.DatabaseReport.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What becomes of what is heard of members, without a network. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RosterTest {
    private static final long RUN = 7;

    private final List<String> heard = new ArrayList<>();
    /** The log blocks throughout each test. */
    private final CompletableFuture<Void> logWorks = new CompletableFuture<>();
    private long nowMs = 1;
    private Roster roster;

    @BeforeEach
    void threeOfFourMembers() throws GroupException {
        roster = new Roster(GroupSettings.of("a", "a=h1:1,b=h2:1,c=h3:1,d=h4:1", Path.of("secret")), RUN, () -> nowMs++,
                new GroupLog((_, _) -> logWorks.join()));
        hear("b", Publication.NONE);
        hear("c", Publication.NONE);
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

    @AfterEach
    void releaseLog() {
        logWorks.complete(null);
    }

    private void hear(String name, Publication publication, String... missed) {
        roster.heard(name, new Heartbeat(RUN, publication, Set.of(missed), false));
    }

    private void hear(String name, long epoch, String active) {
        hear(name, Lab.publication(name, epoch, active, 5));
    }

    private void suspect(String name, Suspicion.Cause cause) {
        roster.suspected(new Suspicion(name, cause));
    }

    private static Publication copy(Role role, String lineage, long epoch, String active) {
        return new Publication(List.of(), "manual",
                List.of(new DatabaseReport("D", role, lineage, epoch, active, 5, 5, true, "sync:1", Health.GOOD, "", 0, "", "", true)));
    }

    @Test
    void anUnrelatedHistoryCountsOnlyWhileThisOneHasNoActiveServer() {
        roster.published(copy(Role.BACKUP, "ours", 1, "b"));
        hear("b", copy(Role.ACTIVE, "ours", 1, "b"));
        hear("c", copy(Role.ACTIVE, "unrelated", 3, "c"));
        assertEquals("b", roster.active("D").name());

        suspect("b", Suspicion.Cause.SILENT);
        assertEquals("c", roster.active("D").name());
        hear("b", copy(Role.ACTIVE, "ours", 1, "b"));
        assertEquals("b", roster.active("D").name());
        hear("b", copy(Role.BACKUP, "ours", 1, "b"));
        assertEquals("c", roster.active("D").name());
    }

    @Test
    void aSuspicionIsReportedOnceAndEndsWithAHeartbeat() {
        suspect("b", Suspicion.Cause.SILENT);
        suspect("b", Suspicion.Cause.SILENT);
        assertEquals(Set.of("b"), roster.missed());
        hear("b", Publication.NONE);
        hear("b", Publication.NONE);
        assertEquals(List.of("suspicion of b SILENT", "b suspected", "b present"), heard);
        assertEquals(Set.of(), roster.missed());
    }

    @Test
    void aSilentMemberThatRefusesConnectionsLaterIsReportedOnceAsClosed() {
        for (int i = 0; i < 2; i++) {
            suspect("b", Suspicion.Cause.SILENT);
            suspect("b", Suspicion.Cause.CLOSED);
        }
        assertEquals(List.of("suspicion of b SILENT", "b suspected", "suspicion of b CLOSED", "b suspected"), heard);
    }

    @Test
    void aMemberThatWasNeverHeardIsMissedOnlyAfterAFailure() {
        assertEquals(Set.of(), roster.missing("d"));
        suspect("d", Suspicion.Cause.CLOSED);
        assertEquals(Set.of("a"), roster.missing("d"));
        assertEquals(List.of("d unseen"), heard);
    }

    @Test
    void onlyThePresentMembersCountAsMissingAnother() {
        hear("c", Publication.NONE, "b");
        assertEquals(List.of("c present"), heard);
        assertEquals(Set.of("c"), roster.missing("b"));
        suspect("b", Suspicion.Cause.SILENT);
        assertEquals(Set.of("a", "c"), roster.missing("b"));
        suspect("c", Suspicion.Cause.SILENT);
        assertEquals(Set.of("a"), roster.missing("b"));
    }

    @Test
    void aNewRunOfAMemberMeansThatTheOldOneHasEnded() {
        assertTrue(roster.isPresentAsAnotherRun("b", RUN + 1));
        roster.heard("b", new Heartbeat(RUN + 1, Publication.NONE, Set.of(), false));
        assertEquals(List.of("suspicion of b RESTARTED", "b suspected", "b present"), heard);
        assertFalse(roster.isPresentAsAnotherRun("b", RUN + 1));
    }

    @Test
    void aMemberThatHasLeftIsMissedAndNotSuspected() {
        roster.heard("b", new Heartbeat(RUN, Publication.NONE, Set.of(), true));
        suspect("b", Suspicion.Cause.SILENT);
        suspect("b", Suspicion.Cause.CLOSED);
        assertEquals(List.of("b left"), heard);
        assertEquals(Set.of("b"), roster.missed());
        assertFalse(roster.isPresentAsAnotherRun("b", RUN + 1));
    }

    @Test
    void theLatestEpochCountsWhicheverMemberReportsIt() {
        assertNull(roster.active("db"));
        hear("b", 3, "b");
        assertEquals(new ActiveServer("b", 3, List.of("tcp:b.example:6641")), roster.active("db"));
        hear("c", 4, "c");
        hear("b", 3, "b");
        assertEquals(new ActiveServer("c", 4, List.of("tcp:c.example:6641")), roster.active("db"), "b does not know that it was deposed");
        hear("b", 5, "a");
        assertEquals(new ActiveServer("a", 5, List.of()), roster.active("db"), "a backup may be the first to tell");
        assertEquals(List.of("b present", "db at b epoch 3", "c present", "db at c epoch 4", "b present", "db at a epoch 5"), heard);
    }

    @Test
    void aPublicationStaysWhenItsMemberIsSuspected() {
        hear("b", 3, "b");
        suspect("b", Suspicion.Cause.SILENT);
        assertEquals(5, roster.member("b").publication().report("db").durable());
        assertEquals("b", roster.active("db").name());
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
        suspect("b", Suspicion.Cause.SILENT);
        assertEquals(List.of("b"), late);
    }
}
