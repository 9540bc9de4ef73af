package dev.understudy.pair.protocol;

import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One server's part in the replication of a database: an automaton without clocks, threads or disks, which is told what happened and says what
 * to do. docs/failover-protocol.md has the rules, by number, and why nothing acknowledged is lost. Used by one thread at a time.
 *
 * <table>
 * <caption>What it is, and what becomes of that</caption>
 * <tr><th>is</th><th>becomes</th><th>when</th></tr>
 * <tr><td>{@link FollowingRole}</td><td>{@link PromotingRole}</td><td>it is promoted, handed over to, or goes on with its epoch after a restart</td></tr>
 * <tr><td>{@link PromotingRole}</td><td>{@link ActiveRole}</td><td>the register has it, and its fork is on disk</td></tr>
 * <tr><td>{@link PromotingRole}</td><td>{@link FollowingRole}</td><td>it is refused, called off, or fails, or there is a later epoch</td></tr>
 * <tr><td>{@link ActiveRole}</td><td>{@link FollowingRole}</td><td>it hands over, is demoted, resigns or fails, or there is a later epoch</td></tr>
 * </table>
 */
public final class Participant {
    /** How many records may be under way to one follower, which it has not reported to have on disk. */
    public static final int WINDOW_RECORDS = 32_768;
    /** How many bytes may be under way to one follower if the memory has room; the message that exceeds this is the last. */
    public static final int WINDOW_BYTES = 8 << 20;
    /** What follows the name of the server when {@link Event.Forget} is refused. */
    public static final String NOT_FORGOTTEN = " is not forgotten: ";
    /** For how long it is shown that another server was active at the same time. */
    private static final long RIVAL_SHOWN_MS = 60_000;

    private final ParticipantState self;
    private final TreeSet<ServerId> connected = new TreeSet<>();
    private Role role;
    /** A server that was active in an earlier epoch while this one was already; or null. */
    private Epoch rival;
    private long rivalMs;
    /** Whether the process is ending, or an invariant was violated. No event is processed after that. */
    private boolean isStopped;
    /** Whether it was active last, and becomes active again as soon as it is known that nobody else was. */
    private boolean isReturning;
    /** Whether it has ever met the server that it is told to follow, or is to be active anyway. */
    private boolean hasMet;
    /** When it last asked its standbys to confirm its epoch. */
    private long askedMs;

    /**
     * A server that has just started; what that leads to comes with its first step. What it has on disk it is told as {@link Event.Durable}.
     *
     * @param facts what it remembers
     * @param nowMs a time that never goes back
     * @param dateMs the same moment, in milliseconds since 1970
     */
    public Participant(Settings settings, RecordLog log, PersistentFacts facts, long nowMs, long dateMs) {
        this.self = new ParticipantState(settings, log, facts, nowMs, dateMs);
        this.role = begin(nowMs);
        if (role instanceof FollowingRole) {
            self.add(new Effect.ReadRegister());
        }
    }

    /** What this server is when it starts; docs/failover.md has the table of it. */
    private Role begin(long nowMs) {
        InitialRole told = self.settings.beginning();
        if (!told.isAlone() || self.settings.isReplica()) {
            return new FollowingRole(self, null, connected, nowMs);
        }
        boolean isFirst = self.seen().equals(Epoch.NONE);
        boolean isLast = self.isOwnEpoch();
        if (self.hasLost() && told == InitialRole.STANDALONE && (isFirst || isLast) && self.partners().isEmpty()) {
            return PromotingRole.start(self, connected, "started as active", nowMs);
        }
        String obstacle = self.hasLost() ? ParticipantState.LOSS
                : self.isDemoted() ? "it was demoted"
                : !isFirst && !isLast ? self.seen().active() + " was promoted in epoch " + self.seen()
                : null;
        if (obstacle != null) {
            if (told.begins()) {
                self.warn("stays a backup although it is configured as active: " + obstacle + (self.hasLost()
                        ? "; promote a server that has them, or accept the loss with: understudy promote --force"
                        : "; if no other server is active, run: understudy promote"));
            }
        } else if (isFirst && told.begins()) {
            return PromotingRole.start(self, connected, "started as active", nowMs);
        } else if (isLast && told.isSureOfItself()) {
            isReturning = true;
            hasMet = true;
            return PromotingRole.goOn(self, connected, Warrant.EVIDENCE, "resumed after a restart", nowMs);
        } else {
            isReturning = isLast && told == InitialRole.FOLLOWER;
        }
        return new FollowingRole(self, null, connected, nowMs);
    }

    /**
     * Takes one event.
     *
     * @param nowMs a time that never goes back
     * @return what to do, in this order
     */
    public List<Effect> step(Event event, long nowMs) {
        if (isStopped) {
            return self.take();
        }
        Epoch seen = self.seen();
        switch (event) {
            case Event.Connected(ServerId peer) -> connected.add(peer);
            case Event.Disconnected(ServerId peer) -> {
                connected.remove(peer);
                self.disagree(peer);
            }
            case Event.Received(ServerId from, Message message) -> self.hear(from, nowMs);
            case Event.Durable(Position upTo) -> self.setDurable(upTo);
            case Event.Failed failed -> {
                self.logEnds(self.log.last().index()); // What was to be appended may never be.
                isReturning = false;
            }
            case Event.Rejoin rejoin -> isReturning = false;
            case Event.Demote demote -> {
                isReturning = false;
                if (!(role instanceof PromotingRole) && self.isOwnEpoch()) {
                    self.setDemoted(true);
                }
            }
            case Event.Stop _ -> {
                isStopped = true;
                self.resignations.send(_ -> true, role instanceof ActiveRole active ? active.finish() : self.log.last().index());
                return self.take();
            }
            case Event.Reached(SortedSet<String> remotes) -> {
                hasMet = true;
                self.reach(remotes);
            }
            case Event.Forget(ServerId server) -> forget(server, nowMs);
            case Event.Policy(CommitPolicy policy) -> self.setPolicy(policy);
            case Event.Unanswered(String reason) -> self.setRegisterTrouble(reason);
            default -> { }
        }
        if (!isOutdated(event, nowMs)) {
            if (event instanceof Event.Received(ServerId from, Message.Copy request)) {
                agree(from, request);
            } else if (event instanceof Event.Received(ServerId from, Message.Follow question)) {
                if (question.isPromoting()) {
                    self.withdrawAgreement(from);
                } else if (question.probes().getLast().index() > 0) { // A server with an empty disk cannot know that it was never promoted.
                    agree(from, question);
                }
                if (self.isReturning() && self.members().contains(from)) {
                    self.compare(question.told());
                    if (self.hasLost()) {
                        self.warn("stays a backup although it was active: it lacks writes committed in epoch " + self.seen()
                                + ", as if an older copy was restored; promote the server that has them");
                    }
                }
            }
            if (event instanceof Event.Received(ServerId from, Message message)) {
                self.resignations.hear(from, message, nowMs);
            }
            boolean wasActive = role instanceof ActiveRole;
            role = role.step(event, nowMs);
            if (role instanceof FollowingRole) {
                resign(event, wasActive);
            }
            goOn(nowMs);
        }
        self.saveCommitted(nowMs);
        checkInvariants(seen, nowMs);
        return self.take();
    }

    /** Always on. After a violation the effects of the step are dropped, so that it acknowledges nothing, and the next step reports the copy as broken. */
    private void checkInvariants(Epoch seenBefore, long nowMs) {
        if (!isSound() || seenBefore.isAfter(self.seen())) {
            String violation = "an invariant is violated: " + role() + " in " + self.register() + ", epoch " + self.seen() + " after " + seenBefore
                    + ", released " + self.released() + " of " + self.log.last().index() + "; save the log, restart this server, and report this bug";
            isStopped = true;
            self.take();
            role = FollowingRole.broken(self, connected, violation, nowMs);
            throw new IllegalStateException(violation);
        }
    }

    /** What holds after every step. */
    private boolean isSound() {
        boolean isActive = role instanceof ActiveRole;
        return !self.register().epoch().isAfter(self.seen())
                && self.released() <= self.log.last().index()
                && (!isActive || self.isOwnEpoch() && self.hasBegun() && !self.hasLost());
    }

    private void agree(ServerId from, Message request) {
        if (self.resignations.isDiscardedBy(from, request)) {
            self.agree(from);
        }
    }

    /** A server that waits to resume its epoch resigns only to a standby that asks for that. Otherwise the last active server resigns to all (rule 5). */
    private void resign(Event event, boolean wasActive) {
        ServerId candidate = event instanceof Event.Received(ServerId from, Message.Follow question) && question.isPromoting() ? from : null;
        if (wasActive && candidate != null && !self.isDemoted()) {
            self.suspend();
            isReturning = true;
            hasMet = true;
        }
        boolean mayResume = isReturning && self.isReturning();
        self.resignations.send(standby -> !mayResume || standby.equals(candidate), self.log.last().index());
    }

    /** Has a backup that was active last be so again once its partners have said that none of them was promoted (rule 8). */
    private void goOn(long nowMs) {
        if (isWaiting() && self.unheard().isEmpty()) {
            isReturning = false;
            role = PromotingRole.goOn(self, connected, Warrant.EVIDENCE, "resumed: no other server was active meanwhile", nowMs);
        } else if (isWaiting() && nowMs - askedMs >= self.timing.heartbeatMs()) {
            askedMs = nowMs;
            self.unheard().stream().filter(connected::contains).forEach(self.resignations::requestConfirmation);
        }
    }

    /** Whether this server was active before its restart or resignation, and will be again when its partners have answered. */
    public boolean isResuming() {
        return isReturning && hasMet && self.isReturning();
    }

    private boolean isWaiting() {
        return isResuming() && role instanceof FollowingRole;
    }

    /** Removes a partner that is gone for good. */
    private void forget(ServerId server, long nowMs) {
        boolean isInSync = self.register().inSync().contains(server);
        String obstacle = server.equals(self.id) ? "it is this server; run the command on the servers that remain"
                : !self.partners().contains(server) ? "this server has no such partner" + (self.partners().isEmpty() ? "" : ", only " + self.partners())
                : connected.contains(server) ? "it is still connected; stop it first"
                : role instanceof PromotingRole ? "this server is starting or being promoted; try again"
                : isWaiting() ? "it may have acknowledged writes since this server was active; to accept their loss, first run: understudy promote --force"
                : !isInSync ? null
                : role instanceof ActiveRole active ? active.drop(server, nowMs)
                : "it is in sync; run the command on the active server " + self.seen().active() + " first, or promote this one";
        if (obstacle != null) {
            self.warn(server + NOT_FORGOTTEN + obstacle);
        } else if (role instanceof ActiveRole active) {
            active.forget(server);
        } else {
            self.forget(server);
        }
    }

    /** Refuses what comes from an earlier epoch, and gives way to a later one (rule 6). */
    private boolean isOutdated(Event event, long nowMs) {
        Epoch epoch = switch (event) {
            case Event.Received received -> received.message().epoch();
            case Event.Answered answered -> answered.current().epoch();
            default -> self.seen();
        };
        if (epoch.isAfter(self.seen()) && !isOwnPromotion(event)) {
            if (event instanceof Event.Received(ServerId from, Message message)
                    && !(message instanceof Message.HandOver(Epoch next, Register register, Position end) && self.log.holds(end))) {
                self.hearOf(epoch);
            }
            // Saved after the loss: after a crash in between, an epoch of its own would pass for a promotion that was interrupted.
            self.see(epoch);
            giveWay(epoch, nowMs);
            return event instanceof Event.Received(ServerId from, Message message) && message instanceof Message.Superseded;
        }
        if (event instanceof Event.Received(ServerId from, Message message) && self.seen().isAfter(epoch)) {
            if (!(message instanceof Message.Superseded)) {
                self.send(from, new Message.Superseded(self.seen()));
            }
            if (role instanceof ActiveRole active && active.isSettled(nowMs) && message instanceof Message.Committed && epoch.active().equals(from)) {
                meet(epoch, nowMs);
            }
            return true;
        }
        return false;
    }

    /** Whether the register, or somebody who has read it, speaks of an epoch of this server's own, which it has asked for. */
    private boolean isOwnPromotion(Event event) {
        return event instanceof Event.Answered(Register current, long askedMs) ? role.awaits(current)
                : event instanceof Event.Received(ServerId from, Message message) && role.awaits(message.epoch());
    }

    /** Another server is active in an earlier epoch, and knows only now that it is over. */
    private void meet(Epoch epoch, long nowMs) {
        if (!epoch.equals(rival)) {
            self.warn("two active servers: " + epoch.active() + " was still active in epoch " + epoch + "; it yields to this server, active in epoch "
                    + self.seen() + "; to see whether it discarded writes, run on its host: understudy status");
        }
        rival = epoch;
        rivalMs = nowMs;
    }

    private void giveWay(Epoch epoch, long nowMs) {
        switch (role) {
            case FollowingRole following -> { }
            case PromotingRole promoting -> self.say("promotion canceled: " + epoch.active() + " is active in epoch " + epoch);
            case ActiveRole active -> self.warn("not active any more: " + epoch.active() + " was promoted in epoch " + epoch
                    + " while this server was active in epoch " + self.register().epoch()
                    + "; any unreplicated writes will be removed from the database and saved to a file, which \"understudy status\" names");
        }
        ServerId source = epoch.active().equals(self.id) ? null : epoch.active();
        if (role instanceof FollowingRole following) {
            following.giveWay(source, nowMs);
        } else {
            role = new FollowingRole(self, source, connected, nowMs);
        }
    }

    /** How things stand. */
    public RoleStatus roleStatus(long nowMs) {
        boolean hasRival = rival != null && role instanceof ActiveRole && nowMs - rivalMs < RIVAL_SHOWN_MS;
        Activity activity = switch (role) {
            case FollowingRole following -> isWaiting() ? new Activity(RoleStatus.Condition.WAITING, PromotingRole.awaiting(self)) : following.activity();
            case PromotingRole promoting -> new Activity(RoleStatus.Condition.WAITING, promoting.state());
            case ActiveRole active -> active.activity(nowMs);
        };
        String text = activity.text() + (hasRival ? "; two active servers: " + rival.active() + " was also active, in epoch " + rival : "");
        List<FollowerStatus> followers = switch (role) {
            case FollowingRole following -> following.followers().statuses(nowMs);
            case PromotingRole promoting -> List.of();
            case ActiveRole active -> active.followers().statuses(nowMs);
        };
        return new RoleStatus(role(), activity.condition(), text, self.seen(), self.register(), self.policy(),
                role instanceof FollowingRole following ? following.source() : null,
                self.log.last(), self.durable(), self.released(), self.hasLost(), self.partners(), followers);
    }

    /** Whether it takes no more events. */
    public boolean isStopped() {
        return isStopped;
    }

    /** The role, for those who show it. */
    public RoleStatus.Role role() {
        return switch (role) {
            case FollowingRole following -> self.settings.isReplica() ? RoleStatus.Role.REPLICA : RoleStatus.Role.BACKUP;
            case PromotingRole promoting -> RoleStatus.Role.PROMOTING;
            case ActiveRole active -> RoleStatus.Role.ACTIVE;
        };
    }

    /** The latest epoch that this server knows of. */
    public Epoch epoch() {
        return self.seen();
    }

    /** What is to be remembered when this server stops: as new as can be. */
    public PersistentFacts remembered() {
        return self.remembered();
    }

    /** The last value of the register that this server knows of. */
    public Register register() {
        return self.register();
    }

    /** Everything up to here may be shown. */
    public long released() {
        return self.released();
    }
}
