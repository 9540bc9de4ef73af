package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.protocol.Ancestry.Basis;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a server that keeps its own register needs in order to become active. */
class EvidenceTest extends ParticipantStage {
    private static final Epoch EPOCH = new Epoch(2, B);
    private static final long DATE_MS = Instant.parse("2026-01-02T00:00:00Z").toEpochMilli();
    private static final long DATED_EPOCH = 86_400;
    private static final Event PROMOTE = new Event.Promote(false, "operator");
    private static final Event FORCE = new Event.Promote(true, "operator");
    private static final Event APPOINT = new Event.Appoint("manager");

    private CommitPolicy policy = new CommitPolicy.Sync(1);
    private long confirmation;

    private void restart(Register register) {
        log.add(1, 5);
        facts = new PersistentFacts(register.epoch(), register, register.epoch(), new TreeSet<>(register.inSync()), log.last(), register.epoch(), 1, false,
                false);
        server = new Participant(new Settings(A, policy, timing, false, InitialRole.PARTNER), log, facts, nowMs, DATE_MS);
        run(new Event.Tick());
    }

    private void follow(ServerId... inSync) {
        restart(register(3, 2, B, inSync));
        Message.Follow question = said(Message.Follow.class, take(new Event.Connected(B)));
        confirmation = question.question();
        hear(B, new Message.Common(EPOCH, confirmation, log.last(), false, List.of()));
        hear(B, new Message.Committed(EPOCH, 5, true, server.register()));
    }

    /** Takes an event, and does what the own register and the disk would do. Returns what was said. */
    private String run(Event event) {
        List<Event> events = new ArrayList<>(List.of(event));
        StringBuilder said = new StringBuilder();
        while (!events.isEmpty()) {
            for (Effect effect : take(events.removeFirst())) {
                switch (effect) {
                    case Effect.ReadRegister _ -> events.add(new Event.Answered(server.register(), nowMs));
                    case Effect.Propose(Register next) -> events.addAll(List.of(new Event.Answered(next, nowMs), new Event.Drained(log.last())));
                    case Effect.AppendFork _ -> events.add(new Event.Durable(log.last()));
                    case Effect.Say(boolean _, String text) -> said.append(text);
                    default -> { }
                }
            }
        }
        return said.toString();
    }

    /** Gives an order that nobody answers. */
    private String runUnanswered(Event order) {
        String said = run(order);
        nowMs += PromotingRole.ASKING_LIMIT_MS;
        return said + run(new Event.Tick());
    }

    private void hearResignation() {
        hear(B, new Message.Resigned(EPOCH, confirmation, server.register(), log.last()));
        take(new Event.Disconnected(B));
    }

    private Message.Follow followQuestion() {
        return new Message.Follow(server.epoch(), 7, List.of(log.at(5)), false, null);
    }

    private Message.Follow promotionQuestion(boolean asReplica) {
        return followQuestion().forPromotion(asReplica);
    }

    private void confirm(ServerId standby, List<Effect> asked) {
        run(new Event.Received(standby, new Message.Common(server.epoch(), questionTo(standby, asked), log.last(), true, List.of())));
    }

    private void assertActive(long epoch, Basis basis) {
        assertEquals(RoleStatus.Role.ACTIVE, server.role());
        assertEquals(new Epoch(epoch, A), server.epoch());
        assertEquals(basis, facts.ancestry().branches().getLast().basis());
    }

    private void assertRefused(String words) {
        String said = runUnanswered(PROMOTE);
        assertTrue(said.contains(words) && said.endsWith("understudy promote --force"), said);
        assertEquals(RoleStatus.Role.BACKUP, server.role());
    }

    @Test
    void aResignationIsEvidenceForGood() {
        follow(A, B);
        hearResignation();
        nowMs += 3_600_000;
        take(new Event.Paused(1_000));
        run(PROMOTE);
        assertActive(3, Basis.PROVEN);
    }

    @Test
    void aLostConnectionIsNoneAndTheRefusalSaysFromWhenWritesMayBeMissing() {
        follow(A, B);
        take(new Event.Disconnected(B));
        assertRefused("after record 5 (2026-01-02T00:00:00Z)");
    }

    @Test
    void theOwnPolicySaysNothingOfThePartner() {
        policy = new CommitPolicy.SyncStrict(1);
        follow(A, B);
        take(new Event.Disconnected(B));
        assertRefused("b, which was active last, does not answer");
    }

    @Test
    void anotherBackupMayHaveBeenPromoted() {
        follow(A, B, C);
        hearResignation();
        assertRefused("c has not confirmed that it is still a backup");
        take(new Event.Connected(C));
        confirm(C, take(PROMOTE));
        assertActive(3, Basis.PROVEN);
    }

    @Test
    void itsConnectionIsNoEvidenceAndNeitherIsItsAnswerToAnEarlierPromotion() {
        follow(A, B, C);
        take(new Event.Connected(C));
        hearResignation();
        List<Effect> first = take(PROMOTE);
        assertTrue(runUnanswered(new Event.Tick()).contains("c has not confirmed that it is still a backup"));
        take(PROMOTE);
        confirm(C, first);
        assertRefused("c has not confirmed that it is still a backup");
    }

    @Test
    void aBackupAnswersAnotherOnlyUntilItsOwnPromotionBegins() {
        follow(A, B, C);
        take(new Event.Connected(C));
        hearResignation();
        assertEquals(7, said(Message.Common.class, hear(C, promotionQuestion(true))).question());
        take(PROMOTE);
        assertFalse(has(Effect.Send.class, hear(C, promotionQuestion(true))));
    }

    @Test
    void itDoesNotAnswerAServerThatItWouldNotAskItself() {
        follow(A, B);
        take(new Event.Connected(C));
        assertFalse(has(Effect.Send.class, hear(C, promotionQuestion(true))));
    }

    @Test
    void aResignationIsNoEvidenceAfterThatServerHasAskedForItsOwnPromotion() {
        follow(A, B);
        said(Message.Common.class, hear(B, promotionQuestion(true)));
        hearResignation();
        assertRefused("b, which was active last, does not answer");
    }

    @Test
    void theQuestionOfAPromotionWithdrawsTheConsentToResume() {
        restart(register(3, 2, A, A, B, C));
        take(new Event.Connected(B));
        take(new Event.Connected(C));
        hear(B, followQuestion());
        assertEquals(server.register(), said(Message.Resigned.class, hear(B, promotionQuestion(false))).register());
        hear(C, followQuestion());
        assertRefused("takes no writes until b answers");
        nowMs += timing.heartbeatMs();
        hear(B, new Message.Follow(server.epoch(), questionTo(B, take(new Event.Tick())), List.of(log.last()), false, null));
        assertActive(2, Basis.PROVEN);
    }

    @Test
    void aDemotedServerNeedsTheAnswerOfItsPartner() {
        restart(register(3, 2, A, A, B));
        take(new Event.Connected(B));
        hear(B, new Message.Follow(server.epoch(), 1, List.of(log.last()), false, null));
        run(new Event.Demote());
        run(new Event.Drained(log.last()));
        runUnanswered(new Event.Tick());
        assertRefused("b has not confirmed that it is still a backup");
        confirm(B, take(PROMOTE));
        assertActive(3, Basis.PROVEN);
    }

    @Test
    void aClusterManagerIsNotStoppedByASilentBackup() {
        follow(A, B, C);
        take(new Event.Connected(C));
        hearResignation();
        runUnanswered(APPOINT);
        assertActive(DATED_EPOCH + 1, Basis.ASSUMED);
    }

    @Test
    void aClusterManagerNeedsNoneAlsoAfterARestart() {
        restart(register(3, 2, B, A, B));
        assertRefused("b, which was active last, does not answer");
        runUnanswered(APPOINT);
        assertActive(DATED_EPOCH + 3, Basis.ASSUMED);
    }

    @Test
    void itCannotPromoteAServerThatIsKnownToLackWrites() {
        restart(register(3, 2, B, B));
        assertTrue(runUnanswered(APPOINT).contains("it may lack acknowledged writes"));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        run(FORCE);
        assertActive(DATED_EPOCH + 3, Basis.LOSSY);
    }

    @Test
    void theLastActiveServerBeginsANewEpochIfItIsAppointedWithoutItsPartner() {
        restart(register(3, 2, A, A, B));
        assertRefused("takes no writes until b answers");
        runUnanswered(APPOINT);
        assertActive(DATED_EPOCH + 3, Basis.ASSUMED);
    }

    @Test
    void forceOnTheActiveServerOvertakesAPartnerThatIsAway() {
        follow(A, B);
        hearResignation();
        run(PROMOTE);
        run(FORCE);
        assertActive(DATED_EPOCH + 1, Basis.ASSUMED);
    }

    @Test
    void aForceOvertakesAnAbsentPartnerAlsoWithEvidence() {
        follow(A, B);
        hearResignation();
        run(FORCE);
        assertActive(DATED_EPOCH + 1, Basis.ASSUMED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"as a replica", "for a copy"})
    void aPartnerConsentsHoweverItAsksButNotWithAnEmptyDisk(String how) {
        restart(register(3, 2, A, A, B));
        take(new Event.Connected(B));
        hear(B, new Message.Follow(server.epoch(), 1, List.of(log.first()), false, null));
        runUnanswered(new Event.Tick());
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        hear(B, how.equals("for a copy") ? new Message.Copy(server.epoch(), false) : new Message.Follow(server.epoch(), 2, List.of(log.last()), true, null));
        assertActive(2, Basis.PROVEN);
    }

    @Test
    void aWaitingServerForgetsItsPartnerOnlyAfterAForcedPromotion() {
        restart(register(3, 2, A, A, B));
        runUnanswered(new Event.Tick());
        assertTrue(run(new Event.Forget(B)).endsWith("first run: understudy promote --force"));
        assertEquals(RoleStatus.Role.BACKUP, server.role());
        run(FORCE);
        run(new Event.Forget(B));
        assertActive(DATED_EPOCH + 3, Basis.ASSUMED);
        server = new Participant(new Settings(A, policy, timing, false, InitialRole.STANDALONE), log, facts, nowMs, DATE_MS);
        assertEquals(RoleStatus.Role.ACTIVE, server.role());
    }

    @Test
    void anActiveServerForgetsABackupThatSyncStrictKeepsInSync() {
        lead(new CommitPolicy.SyncStrict(1));
        join(B);
        assertTrue(run(new Event.Forget(B)).contains("still connected"));
        assertTrue(run(new Event.Forget(C)).contains("no such partner, only [b]"));
        take(new Event.Disconnected(B));
        run(new Event.Forget(B));
        assertEquals(Set.of(A), facts.members());
        assertFalse(server.register().inSync().contains(B));
    }
}
