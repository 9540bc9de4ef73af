package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The active server: sends its records to those who follow, and releases what rule 1 allows. While a proposal to the register is under way, it
 * waits for the servers of both values (rule 4), so it need not know whether the proposal was accepted in order to be safe.
 */
final class ActiveRole implements Role {
    /** While the backups renew the lease, the register is read only to learn of a forced promotion. Without its answer they renew it for a limited time. */
    private static final int ASK_EVERY_LEASES = 3;
    private static final int UNREGISTERED_LIMIT_LEASES = 10;

    private final ParticipantState self;
    private final Set<ServerId> connected;
    /** Where this epoch begins: what came before may have been acknowledged, whether this server knows of it or not. */
    private final long begin;
    /** Up to where sync-strict releases without a backup. A server that was active just before knows that the rest was never acknowledged. */
    private final long inherited;
    private final Followers followers;
    private final long sinceMs;
    /** The last value known to be accepted. */
    private Register register;
    /** A value that was proposed and neither seen nor refused; or null. */
    private Register proposed;
    private long proposedMs;
    /** When it was proposed for the first time. */
    private long waitingSinceMs;
    /** When the register was asked that last confirmed this epoch. */
    private long registeredMs;
    /** When the lease was last renewed: at that time, or later by the backups. */
    private long confirmedMs;
    private long askedMs;
    private long heartbeatMs;
    /** Until when backups may stay disconnected, because they may have given up on this server during its pause. */
    private long reconnectMs = Long.MIN_VALUE;
    /** Whom to hand over to; or null. */
    private ServerId successor;
    /** Whether it was told to stop being active, whoever comes after it. */
    private boolean isResigning;
    private long drainingSinceMs;
    /** Whether no write is under way any more that the successor might miss. */
    private boolean isDrained;
    /** A server that is to be forgotten as soon as the register does not name it; or null. */
    private ServerId forgotten;
    /** Whether fewer backups are in sync than wanted, and that was said. */
    private boolean isShort;

    /**
     * @param reason why it is active
     * @param wasActive whether it comes straight from an earlier epoch of its own
     * @param confirmedMs when the register was asked that accepted this epoch
     */
    ActiveRole(ParticipantState self, Set<ServerId> connected, Register register, String reason, boolean wasActive, long confirmedMs, long nowMs) {
        this.sinceMs = nowMs;
        self.catchUp();
        self.setDemoted(false);
        this.self = self;
        this.connected = connected;
        this.begin = self.log.last().index();
        this.inherited = wasActive && self.released() < begin - 1 ? self.released() : begin;
        this.followers = new Followers(self, true);
        this.register = register;
        this.registeredMs = confirmedMs;
        this.confirmedMs = confirmedMs;
        this.askedMs = nowMs;
        this.waitingSinceMs = nowMs; // How far all in sync have come was said with the promotion.
        for (ServerId server : register.inSync()) {
            if (!server.equals(self.id)) {
                followers.expect(server, register.held() == null ? 0 : register.held().index(), nowMs);
            }
        }
        this.isShort = register.backups() < wanted();
        self.say("active in epoch " + register.epoch() + ": " + reason);
        advance(nowMs);
        connected.forEach(followers::tell);
        show(nowMs);
    }

    @Override
    public boolean awaits(Register value) {
        return proposed != null && proposed.equals(value);
    }

    @Override
    public Role step(Event event, long nowMs) {
        Role next = switch (event) {
            case Event.Tick tick -> tick(nowMs);
            case Event.Paused(long durationMs) -> {
                followers.all().forEach(follower -> follower.getValue().excuse(durationMs, nowMs));
                reconnectMs = durationMs >= self.timing.answerLimitMs() ? nowMs + self.timing.answerLimitMs() : reconnectMs;
                yield this;
            }
            case Event.Written written -> {
                followers.feed();
                yield this;
            }
            case Event.Connected(ServerId peer) -> {
                followers.tell(peer);
                yield this;
            }
            case Event.Disconnected(ServerId peer) -> {
                followers.lose(peer, nowMs);
                yield this;
            }
            case Event.Left(ServerId peer) -> {
                followers.leave(peer);
                yield this;
            }
            case Event.Replaced(ServerId peer) -> {
                if (proposed == null && !isLeaving() && register.inSync().contains(peer)) {
                    self.warn("continuing without " + peer + ", which reconnected with another key; it is out of sync until it catches up"
                            + "; if you did not rebuild it, check who can connect to this server");
                    propose(holding(register.without(List.of(peer))), nowMs);
                }
                yield this;
            }
            case Event.Received(ServerId from, Message.Follow request) when isRequestToResign(from, request) -> {
                if (proposed != null) {
                    yield this; // The proposal may drop the candidate or hand over. The candidate asks again.
                }
                self.say("not active any more: " + from + " is being promoted");
                self.resignations.send(from::equals, finish()); // Stepping down may wait for the disk, so this comes first.
                yield new FollowingRole(self, null, connected, nowMs);
            }
            case Event.Received(ServerId from, Message message) -> {
                followers.hear(from, message, nowMs);
                if (message instanceof Message.Held) {
                    renewByBackups(nowMs);
                }
                yield this;
            }
            case Event.Answered(Register current, long asked) -> answered(current, asked, nowMs);
            case Event.SwitchOver(ServerId target) -> switchOver(target, nowMs);
            case Event.Promote(boolean force, String reason) when force && mayBeOvertaken(nowMs) -> PromotingRole.renew(self, connected, reason, nowMs);
            case Event.Demote demote -> {
                if (!isResigning) {
                    isResigning = true;
                    drain(nowMs);
                }
                yield this;
            }
            case Event.Failed(String reason) -> {
                self.warn("not active any more: " + reason + "; if no other server takes over, promote one; for advice, run: understudy status");
                if (self.isAlone() && proposed != null && !isHandingOver()) {
                    self.learn(proposed); // The own register has accepted it, and must not change after the resignation.
                }
                yield FollowingRole.broken(self, connected, reason, nowMs);
            }
            case Event.Drained(Position last) -> {
                isDrained = isLeaving() && last.equals(self.log.last());
                yield this;
            }
            case Event.Installed(Position at) -> {
                self.logConverted(at.index());
                followers.askAgain(nowMs);
                yield this;
            }
            default -> this;
        };
        if (next == this) {
            advance(nowMs);
            show(nowMs);
            next = isResigning ? resign(nowMs) : handOver(nowMs);
        }
        return next;
    }

    private boolean isRequestToResign(ServerId from, Message.Follow request) {
        return request.isPromoting() && !request.replica() && self.isAlone() && request.epoch().equals(register.epoch()) && register.inSync().contains(from);
    }

    /** Sends the last records. Returns the index of the last record that may have been acknowledged. */
    long finish() {
        followers.feed();
        return Math.max(Math.max(self.released(), begin), self.log.first().index());
    }

    /** Whether a partner that is away may have begun a later epoch. */
    private boolean mayBeOvertaken(long nowMs) {
        return self.isAlone() && !isLeaving() && !self.hearsAll(nowMs);
    }

    /** Releases what rule 1 allows, and tells those who follow. */
    private void advance(long nowMs) {
        long before = self.released();
        long committable = committable(nowMs);
        self.release(committable);
        if (committable >= Math.max(begin, self.released())) {
            self.confirm();
        }
        followers.setSure(self.released() >= begin);
        if (self.released() > before) {
            followers.advance();
        }
    }

    private long committable(long nowMs) {
        // Without the register's word another server may be active, as after a pause of this process: then only what all in sync have is sure to last.
        if (self.policy() instanceof CommitPolicy.Async(long maximumLag) && isConfirmed(nowMs)) {
            return Math.min(self.log.last().index(), leastHeld(self.log.last().index()) + maximumLag);
        }
        boolean isWaiting = self.policy() instanceof CommitPolicy.SyncStrict(int backups) && register.backups() < backups;
        return isWaiting ? Math.min(inherited, self.durable()) : leastHeld(self.durable());
    }

    /** The least index that is on disk at all servers that count, given that of this one. */
    private long leastHeld(long ownIndex) {
        long least = followers.leastHeld(register, ownIndex);
        return proposed == null ? least : followers.leastHeld(proposed, least);
    }

    private Role tick(long nowMs) {
        followers.mark(nowMs);
        if (proposed == null) {
            followers.forgetGone(nowMs);
        }
        if (nowMs - heartbeatMs >= self.timing.heartbeatMs()) {
            heartbeatMs = nowMs;
            followers.feed();
            connected.forEach(followers::tell);
        }
        long leaseMs = self.timing.leaseMs();
        if (leaseMs > 0 && (nowMs - Math.max(askedMs, confirmedMs) >= leaseMs / 3 || nowMs - askedMs >= ASK_EVERY_LEASES * leaseMs)) {
            askedMs = nowMs;
            self.add(new Effect.ReadRegister());
        }
        if (proposed != null && nowMs - proposedMs >= self.timing.retryMs()) {
            proposedMs = nowMs;
            self.add(new Effect.Propose(proposed));
        }
        if (successor != null && !isHandingOver() && nowMs - drainingSinceMs >= self.timing.switchoverLimitMs()) {
            self.warn("switchover to " + successor + " canceled: it did not catch up in time, so this server stays active; try again later");
            successor = null;
        }
        if (proposed == null && !isLeaving()) {
            shrink(nowMs);
        }
        if (proposed == null && !isLeaving()) {
            grow(nowMs);
        }
        if (proposed == null && !isLeaving()) {
            note(nowMs);
        }
        return this;
    }

    /** Proposes to go on without the servers that do not keep up (rule 3); with sync-strict only as far as enough are left. */
    private void shrink(long nowMs) {
        List<ServerId> deprived = new ArrayList<>();
        for (ServerId server : register.inSync()) {
            if (!server.equals(self.id) && followers.of(server).hasLost) {
                deprived.add(server);
            }
        }
        if (!deprived.isEmpty()) {
            self.warn("continuing without " + deprived + ", which reconnected with records missing; it is out of sync until it catches up"
                    + "; if this repeats, check its disk");
            deprived.forEach(server -> followers.of(server).hasLost = false);
            propose(holding(register.without(deprived)), nowMs);
            return;
        }
        List<ServerId> late = new ArrayList<>();
        int spare = self.policy() instanceof CommitPolicy.SyncStrict(int backups) ? register.backups() - backups : register.backups();
        for (ServerId server : register.inSync()) {
            if (!server.equals(self.id) && late.size() < spare && isLate(server, nowMs)) {
                late.add(server);
            }
        }
        if (!late.isEmpty()) {
            self.warn("continuing without " + late + (Collections.disjoint(late, connected)
                    ? ", which is disconnected; it is out of sync until it returns and catches up; if you did not stop it, check its host and the network"
                    : ", which did not keep up; it is out of sync until it catches up; if this repeats, check its load, its disk and the network"));
            propose(holding(register.without(late)), nowMs);
        }
    }

    private boolean isLate(ServerId server, long nowMs) {
        Follower follower = followers.of(server);
        if (!follower.isStreaming) {
            return nowMs - follower.heardMs >= self.timing.graceMs() && nowMs >= reconnectMs;
        }
        return nowMs - Math.min(follower.heardMs, follower.progressMs) >= self.timing.answerLimitMs()
                || self.policy() instanceof CommitPolicy.Async(long maximumLag) && self.log.last().index() - follower.held > maximumLag;
    }

    /** Proposes to count on a backup that has caught up (rule 4). In an idle pair, one that is frozen lacks nothing either. */
    private void grow(long nowMs) {
        for (Map.Entry<ServerId, Follower> entry : followers.all()) {
            Follower follower = entry.getValue();
            if (follower.isStreaming && !follower.isReplica && !register.inSync().contains(entry.getKey()) && hasCaughtUp(follower)
                    && nowMs - follower.heardMs < self.timing.answerLimitMs()) {
                self.say(entry.getKey() + " has caught up");
                follower.hasLost = false;
                propose(holding(register.with(entry.getKey())), follower.heardMs);
                return;
            }
        }
    }

    /**
     * Has the register say how far all in sync have come, so that one that comes back with less is not promoted: now and then, and before long when one is
     * gone that stays in sync, as nothing more is acknowledged then.
     */
    private void note(long nowMs) {
        boolean isAnyLate = register.inSync().stream().anyMatch(server -> !server.equals(self.id) && isLate(server, nowMs));
        if (Objects.equals(heldByAll(register), register.held()) || !isAnyLate && nowMs - waitingSinceMs < self.timing.heldKnownMs()) {
            return;
        }
        if (!isAnyLate && self.timing.notesHeld() && RegisterStore.isNote(holding(register), register)) {
            waitingSinceMs = nowMs;
            self.add(new Effect.Propose(holding(register)));
        } else {
            propose(holding(register.without(Set.of())), nowMs);
        }
    }

    /** A value of this epoch with how far those in sync have everything on disk. */
    private Register holding(Register next) {
        return next.holding(heldByAll(next));
    }

    /** Up to where all who are in sync by a value have everything on disk; null when nothing is known. */
    private Position heldByAll(Register next) {
        long index = followers.leastHeld(next, self.durable());
        Position known = register.held() == null || register.held().index() > index ? null : register.held();
        return index >= self.log.first().index() ? self.log.at(index) : known;
    }

    /** The register cannot name a position that was compacted away, and without one it would not reveal that this follower was restored. */
    private boolean hasCaughtUp(Follower follower) {
        return self.policy() instanceof CommitPolicy.Async(long maximumLag)
                ? self.log.last().index() - follower.held <= maximumLag / 2 && follower.held >= self.log.first().index()
                : follower.held >= Math.max(self.released(), begin);
    }

    private void propose(Register next, long nowMs) {
        proposed = next;
        proposedMs = nowMs;
        waitingSinceMs = nowMs;
        self.add(new Effect.Propose(next));
    }

    /** Takes what the register says. If that has forgotten everything, just now, nobody else can have been promoted. */
    private Role answered(Register current, long asked, long nowMs) {
        if (proposed != null && current.equals(proposed)) {
            register = proposed;
            proposed = null;
            self.learn(register);
            if (!register.epoch().active().equals(self.id)) {
                ServerId target = register.epoch().active();
                self.branch(new Ancestry.Branch(register.epoch(), self.log.last().index(), 0, Ancestry.Basis.PROVEN));
                self.say("handed over to " + target);
                return new FollowingRole(self, target, connected, new Message.HandOver(self.seen(), register, self.log.last()), nowMs);
            }
            if (self.isAlone()) { // A cluster manager promotes a backup unless that knows of its removal.
                connected.forEach(followers::tell);
            }
            if (forgotten != null) {
                forget(forgotten);
            }
        } else if (RegisterStore.isNote(current, register)) {
            register = current;
            self.learn(register);
        }
        if (current.epoch().equals(register.epoch())) {
            registeredMs = Math.max(registeredMs, asked);
            confirmedMs = Math.max(confirmedMs, asked);
        } else if (current.version() == 0 && asked >= sinceMs && isConfirmed(nowMs) && !isLeaving()) {
            return PromotingRole.refill(self, connected, current, nowMs);
        }
        return this;
    }

    /** Proposes to go on without a server that is gone for good, whatever the policy. Returns why it cannot, or null. */
    String drop(ServerId server, long nowMs) {
        if (proposed != null || isLeaving()) {
            return "the roles are changing; try again";
        }
        propose(holding(register.without(List.of(server))), nowMs);
        return null;
    }

    /** Forgets a server now, or when the register has dropped it. */
    void forget(ServerId server) {
        boolean isNamed = register.inSync().contains(server) || proposed != null && proposed.inSync().contains(server);
        forgotten = isNamed ? server : null;
        if (!isNamed) {
            followers.forget(server);
            self.forget(server);
        }
    }

    private Role switchOver(ServerId target, long nowMs) {
        // One that is connected and does not follow at this moment will soon: two servers that change from one connection to another begin anew.
        if (followers.of(target) == null || !connected.contains(target) || !register.inSync().contains(target)
                || proposed != null && !proposed.inSync().contains(target) || isLeaving()) {
            self.warn("no switchover: " + (isLeaving() ? "another switchover or a demotion is under way; for its result, run: understudy status"
                    : target.equals(self.id) ? target + " is this server, which is already active"
                    : !connected.contains(target) ? "no backup named " + target + " is connected; to list the servers, run: understudy status"
                    : followers.of(target) != null && followers.of(target).isReplica ? target + " is a read-only replica; choose a backup"
                    : target + " is not in sync; retry when \"understudy status\" shows that it is"));
        } else {
            successor = target;
            drain(nowMs);
        }
        return this;
    }

    private void drain(long nowMs) {
        drainingSinceMs = nowMs;
        isDrained = false;
    }

    private boolean isLeaving() {
        return successor != null || isResigning;
    }

    /** Whether the register was asked to make the successor active. That cannot be called off. */
    private boolean isHandingOver() {
        return proposed != null && !proposed.epoch().equals(register.epoch());
    }

    /** Stops being active once all that shall stay in sync have everything, or when that takes too long. */
    private Role resign(long nowMs) {
        long end = self.log.last().index();
        if (self.isAlone() && proposed != null) {
            return this; // The own register must not change after the resignation.
        } else if (isDrained && self.released() >= end && leastHeld(end) >= end) {
            self.say("not active any more: demoted on request");
        } else if (nowMs - drainingSinceMs >= self.timing.switchoverLimitMs()) {
            self.warn("not active any more: demoted on request, before all in-sync backups had confirmed the last writes"
                    + "; before you promote a server, run: understudy status");
        } else {
            return this;
        }
        return new FollowingRole(self, null, connected, nowMs);
    }

    /** Hands over once the successor and every server that shall stay in sync has everything. */
    private Role handOver(long nowMs) {
        long end = self.log.last().index();
        if (successor == null || proposed != null || !isDrained || self.released() < end || !followers.hasAll(successor, end)) {
            return this;
        }
        TreeSet<ServerId> holders = new TreeSet<>(Set.of(self.id, successor));
        register.inSync().stream().filter(server -> followers.hasAll(server, end)).forEach(holders::add);
        propose(register.promoting(successor, holders, self.seen(), self.log.last()), nowMs);
        return this;
    }

    private void show(long nowMs) {
        self.serve(serviceNow(nowMs));
        watchBackups();
    }

    /**
     * Voters promote only a server that is in sync, so none is active elsewhere while all of those follow this one. Their heartbeats then renew the lease, and
     * slow voters stop no write. A report that has waited through a pause renews it once more, but acknowledges no later write.
     */
    private void renewByBackups(long nowMs) {
        if (self.hasVoters() && !(self.policy() instanceof CommitPolicy.Async)
                && nowMs - registeredMs < UNREGISTERED_LIMIT_LEASES * self.timing.leaseMs()) {
            register.inSync().stream().filter(server -> !server.equals(self.id)).map(followers::of)
                    .mapToLong(follower -> follower.isStreaming && !follower.isComparing ? follower.heardMs : Long.MIN_VALUE).min()
                    .ifPresent(heardMs -> confirmedMs = Math.max(confirmedMs, heardMs));
        }
    }

    /** Whether the lease lasts. */
    private boolean isConfirmed(long nowMs) {
        return self.timing.leaseMs() == 0 || nowMs - confirmedMs < self.timing.leaseMs();
    }

    private ClientService serviceNow(long nowMs) {
        Epoch epoch = register.epoch();
        if (isLeaving() && (isConfirmed(nowMs) || !isHandingOver())) {
            return new ClientService.Draining(epoch);
        }
        if (!isConfirmed(nowMs)) {
            return new ClientService.Refusing(epoch, self.awaitingRegister("the failover register has not recently confirmed this server as active"), true);
        }
        if (self.policy() instanceof CommitPolicy.SyncStrict(int backups) && followers.streaming(register) < backups) {
            return new ClientService.Refusing(epoch,
                    followers.streaming(register) + " of " + backups + " backups in sync, and the commit policy sync-strict requires them", false);
        }
        return new ClientService.Active(epoch);
    }

    /** Tells people when fewer backups are in sync than the policy wants, and when they are again as many. */
    private void watchBackups() {
        boolean isShortNow = register.backups() < wanted();
        if (isShortNow && !isShort) {
            self.warn(inSync() + ": " + (self.policy() instanceof CommitPolicy.SyncStrict ? "writes are refused, as the commit policy sync-strict demands"
                    : "writes are acknowledged without the missing backups, which cannot be promoted until they have caught up")
                    + "; for advice, run: understudy status");
        } else if (isShort && !isShortNow) {
            self.say(inSync());
        }
        isShort = isShortNow;
    }

    private int wanted() {
        return switch (self.policy()) {
            case CommitPolicy.Async async -> 0;
            case CommitPolicy.Sync(int backups) -> backups;
            case CommitPolicy.SyncStrict(int backups) -> backups;
        };
    }

    private String inSync() {
        int backups = register.backups();
        int wanted = wanted();
        return backups < wanted ? backups + " of " + wanted + " backups in sync" : backups + (backups == 1 ? " backup" : " backups") + " in sync";
    }

    /** Whether it has been active for so long that every server that it is connected to should know. */
    boolean isSettled(long nowMs) {
        return nowMs - sinceMs >= self.timing.answerLimitMs();
    }

    /** What this server does, or what is wrong, in words. */
    Activity activity(long nowMs) {
        if (successor != null) {
            return new Activity(RoleStatus.Condition.WAITING, "handing over to " + successor);
        } else if (isResigning) {
            return new Activity(RoleStatus.Condition.WAITING, "being demoted to backup");
        } else if (proposed != null && nowMs - waitingSinceMs >= self.timing.answerLimitMs()) {
            return new Activity(RoleStatus.Condition.REFUSING, self.awaitingRegister("writes wait: the failover register does not answer"));
        }
        return serviceNow(nowMs) instanceof ClientService.Refusing refusing
                ? new Activity(RoleStatus.Condition.REFUSING, "writes are refused: " + refusing.reason())
                : new Activity(RoleStatus.Condition.WORKING, "read and write; " + inSync());
    }

    Followers followers() {
        return followers;
    }
}
