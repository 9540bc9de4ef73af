package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * On the way from backup to active (rule 5). From its first moment this server follows nobody and reports nothing, so that nothing can be
 * acknowledged with its help under the old epoch. It changes the register, then adds the fork to its log; when that is on disk, it is active.
 */
final class PromotingRole implements Role {
    private sealed interface Phase {
        /** Was active before a restart, and asks whether another server was promoted since. */
        record Asking() implements Phase {}

        /**
         * Was in sync when it last heard. Asks its {@link Rivals}, and then the server that was active last for its resignation and its last records.
         *
         * @param active the server that was active last
         * @param asked the index after which it was last asked for records; -1 before the first time
         * @param sinceMs since when nothing came
         */
        record Hearing(ServerId active, long asked, long sinceMs) implements Phase {}

        /** Asked what the register says. */
        record Reading() implements Phase {}

        /**
         * Asked for a new value; whether it was accepted is not known.
         *
         * @param isGuess whether the register was not asked before: when it refuses, it may only be ahead of what is known here, or have been set up anew
         */
        record Proposed(Register next, boolean isGuess) implements Phase {}

        /** The register says that this server is active; writes that began before are still under way. */
        record Draining(Register register) implements Phase {}

        /** The register says that this server is active; the fork is on its way to the disk. */
        record Forking(Register register, Position parent) implements Phase {}
    }

    /** For how long a server waits for the word of others. */
    static final long ASKING_LIMIT_MS = InitialRole.ASKING_LIMIT_MS;
    /** The beginning of 2026, from which the numbers of epochs that must win are counted in seconds. */
    private static final long EPOCH_ZERO_MS = 1_767_225_600_000L;
    private static final long DATED_EPOCH_LIMIT = 1L << 32;

    private static final ClientService BACKUP = new ClientService.Backup("being promoted");
    private static final ClientService STALE_BACKUP = new ClientService.Backup("being promoted", true);

    private final ParticipantState self;
    private final Set<ServerId> connected;
    private final Rivals rivals;
    private final String reason;
    private final long beganMs;
    private Phase phase;
    private long askedMs;
    /** May become stronger while this server waits for the register. */
    private Warrant warrant = Warrant.EVIDENCE;
    private Ancestry.Basis basis = Ancestry.Basis.PROVEN;
    /** The date that marks the branch; 0 after a switchover, where the other server must arrive at the same branch by itself. */
    private long branchMs;
    /** Whether the options, and not a command, have this server begin an epoch. */
    private boolean isConfigured;
    /** Whether this server was active until the promotion began, so that clients may be waiting for its last records. */
    private boolean wasActive;
    /** Whether no write is under way. */
    private boolean isDrained;
    /** Whether it was told to stop being active before it was. */
    private boolean isCalledOff;
    /** The last question of each server that wants to follow this one, to be answered once it is active. */
    private final Map<ServerId, Event.Received> questions = new TreeMap<>();

    private PromotingRole(ParticipantState self, Set<ServerId> connected, String reason, boolean isDrained, long nowMs) {
        this.self = self;
        this.connected = connected;
        this.rivals = new Rivals(self);
        this.reason = reason;
        this.isDrained = isDrained;
        this.beganMs = nowMs;
        this.branchMs = self.dateMs(nowMs);
    }

    /** Begins an epoch without asking anybody, on a server that may be written already. */
    static Role start(ParticipantState self, Set<ServerId> connected, String reason, long nowMs) {
        PromotingRole promoting = renew(self, connected, reason, nowMs);
        promoting.isConfigured = true;
        promoting.wasActive = false;
        return promoting;
    }

    /** Forces a new epoch on a server that may be written already. */
    static PromotingRole renew(ParticipantState self, Set<ServerId> connected, String reason, long nowMs) {
        PromotingRole promoting = new PromotingRole(self, connected, reason, false, nowMs);
        promoting.wasActive = true;
        promoting.warrant = Warrant.FORCE;
        self.serve(new ClientService.Draining(self.seen().next(self.id)));
        promoting.enter(new Phase.Reading(), nowMs);
        return promoting;
    }

    /** Begins an epoch in a register that was empty a moment ago. Only the first value is proposed: it is refused if another server was promoted since. */
    static Role refill(ParticipantState self, Set<ServerId> connected, Register empty, long nowMs) {
        PromotingRole promoting = new PromotingRole(self, connected, "the failover register had lost its record of the active server", false, nowMs);
        promoting.wasActive = true;
        promoting.enter(promoting.proposal(empty, false, nowMs), nowMs);
        return promoting;
    }

    /** Goes on with the epoch of before a restart, once those who could have been promoted since say that they were not, and have no more of that epoch. */
    static Role goOn(ParticipantState self, Set<ServerId> connected, Warrant warrant, String reason, long nowMs) {
        PromotingRole promoting = new PromotingRole(self, connected, reason, false, nowMs);
        promoting.warrant = warrant;
        self.serve(new ClientService.Draining(self.seen()));
        promoting.enter(new Phase.Asking(), nowMs);
        return promoting.goOn(nowMs);
    }

    /**
     * Goes on with the epoch of before a restart if this server's was the last. Else begins by asking what the register says, or, where all share it, at once
     * with a new value if the one that is known allows it: an old one is refused.
     */
    static Role begin(ParticipantState self, Set<ServerId> connected, Warrant given, String reason, long nowMs) {
        // Where other software decides, any promotion comes from it.
        Warrant warrant = given == Warrant.EVIDENCE && self.settings.beginning() == InitialRole.BACKUP ? Warrant.APPOINTMENT : given;
        boolean force = warrant == Warrant.FORCE;
        if (!force && self.isReturning()) {
            return goOn(self, connected, warrant, "resumed after a restart: " + reason, nowMs);
        }
        PromotingRole promoting = new PromotingRole(self, connected, reason, true, nowMs);
        promoting.warrant = warrant;
        Register known = self.register();
        ServerId last = known.epoch().active();
        boolean mayAsk = self.isWithoutNews() && !promoting.knowsLastActive() ? connected.contains(last) || !self.reached().isEmpty()
                : promoting.isInSync(known) && (promoting.knowsLastActive() ? promoting.awaitsRival() : warrant == Warrant.EVIDENCE && !last.equals(self.id));
        if (!force && mayAsk) {
            self.serve(BACKUP);
            promoting.enter(new Phase.Hearing(last, -1, nowMs), nowMs);
            return promoting;
        }
        boolean mayGuess = !force && !self.isAlone() && !self.mayHaveMissedNote() && promoting.isInSync(known);
        self.serve(BACKUP);
        promoting.enter(mayGuess ? promoting.proposal(known, true, nowMs) : new Phase.Reading(), nowMs);
        return promoting;
    }

    /** Begins with what this server knows of the register: if there is a later value, the first proposal is refused, and that is the end of it. */
    static Role succeed(ParticipantState self, Set<ServerId> connected, String reason, long nowMs) {
        PromotingRole promoting = new PromotingRole(self, connected, reason, true, nowMs);
        promoting.phase = new Phase.Reading();
        self.serve(BACKUP);
        return promoting.answered(self.register(), nowMs);
    }

    /** Begins with a value of the register that the last active server has had accepted. */
    static Role takeOver(ParticipantState self, Set<ServerId> connected, Register register, long nowMs) {
        PromotingRole promoting = new PromotingRole(self, connected, "switchover", true, nowMs);
        promoting.branchMs = 0;
        self.serve(new ClientService.Draining(register.epoch())); // Writers who come before the fork is on disk need not look elsewhere again.
        promoting.accepted(register, nowMs);
        return promoting;
    }

    private void enter(Phase next, long nowMs) {
        phase = next;
        askedMs = nowMs;
        switch (next) {
            case Phase.Asking asking -> {
                if (!connected.containsAll(self.partners()) && !self.settings.beginning().isToldOfPartner()) {
                    self.add(new Effect.Seek(self.reached()));
                }
                connected.forEach(this::ask);
            }
            case Phase.Hearing(ServerId active, long asked, long sinceMs) -> {
                if (!connected.contains(active) && self.isWithoutNews()) {
                    self.add(new Effect.Seek(self.reached()));
                }
                connected.forEach(this::ask); // Anybody may know of a later epoch.
            }
            case Phase.Reading reading -> {
                self.add(new Effect.ReadRegister());
                if (isCutOff(nowMs)) {
                    self.serve(STALE_BACKUP);
                }
            }
            case Phase.Proposed(Register value, boolean isGuess) -> {
                self.add(new Effect.Propose(value));
                // Writers who come now would be refused by every server. They wait, and are served in a moment, unless the register does not answer.
                boolean isLate = nowMs - beganMs >= self.timing.switchoverLimitMs();
                self.serve(isCutOff(nowMs) ? STALE_BACKUP : isLate ? BACKUP : new ClientService.Draining(value.epoch()));
            }
            case Phase.Draining draining -> { }
            case Phase.Forking(Register register, Position parent) -> {
                branch(register.epoch());
                self.add(new Effect.AppendFork(register.epoch(), parent, reason));
            }
        }
    }

    /** With async, the operator has accepted that the newest writes are lost whenever the active server is. */
    private void branch(Epoch epoch) {
        boolean isLossy = self.policy() instanceof CommitPolicy.Async && branchMs != 0;
        self.branch(new Ancestry.Branch(epoch, self.lastShared(), branchMs, isLossy ? Ancestry.Basis.LOSSY : basis));
    }

    /** When the register has not answered for a lease, others have found an active server if there can be one. */
    private boolean isCutOff(long nowMs) {
        return self.timing.leaseMs() > 0 && nowMs - beganMs >= self.timing.leaseMs();
    }

    @Override
    public boolean awaits(Register value) {
        return phase instanceof Phase.Reading || awaits(value.epoch());
    }

    @Override
    public boolean awaits(Epoch epoch) {
        return phase instanceof Phase.Reading && epoch.active().equals(self.id)
                || phase instanceof Phase.Proposed(Register next, boolean isGuess) && next.epoch().equals(epoch);
    }

    @Override
    public Role step(Event event, long nowMs) {
        return switch (phase) {
            case Phase.Asking asking -> ask(event, nowMs);
            case Phase.Hearing hearing -> hear(event, hearing, nowMs);
            default -> promote(event, nowMs);
        };
    }

    private Role ask(Event event, long nowMs) {
        return switch (event) {
            case Event.Promote(boolean force, String why) when force -> begin(self, connected, Warrant.FORCE, why, nowMs);
            case Event.Demote demote -> {
                self.setDemoted(true);
                yield new FollowingRole(self, null, connected, nowMs);
            }
            case Event.Rejoin rejoin -> new FollowingRole(self, null, connected, nowMs).step(rejoin, nowMs);
            // Only a following server resigns.
            case Event.Received(ServerId from, Message.Follow follow) when follow.isPromoting() && warrant == Warrant.EVIDENCE ->
                    stay(from + " is being promoted; for the outcome, run: understudy status", nowMs).step(event, nowMs);
            case Event.Connected(ServerId peer) -> {
                ask(peer);
                yield this;
            }
            default -> {
                Role next = promote(event, nowMs);
                yield next == this ? goOn(nowMs) : next;
            }
        };
    }

    private Role hear(Event event, Phase.Hearing hearing, long nowMs) {
        ServerId active = hearing.active();
        switch (event) {
            case Event.Promote(boolean force, String why) when force -> {
                return begin(self, connected, Warrant.FORCE, why, nowMs);
            }
            case Event.Connected(ServerId peer) -> ask(peer);
            case Event.Received(ServerId from, Message.Common common) -> {
                if (rivals.take(from, common) && connected.contains(active)) {
                    ask(active);
                }
            }
            case Event.Received(ServerId from, Message.Records(Epoch _, Position before, List<? extends LogEntry> entries, long _))
                    when from.equals(active) && before.equals(self.log.last()) -> self.add(new Effect.Append(entries));
            case Event.Received(ServerId from, Message.Committed committed) when from.equals(active) -> {
                self.learn(committed.register());
                if (!self.register().inSync().contains(self.id)) {
                    return stay(lacking("may lack", "has"), nowMs);
                }
            }
            case Event.Tick _ when nowMs - hearing.sinceMs() >= ASKING_LIMIT_MS -> {
                if (self.resignations.received() != null && !knowsLastActive() && connected.contains(active)) {
                    return stay(lacking("lacks", "may have"), nowMs);
                }
                enter(new Phase.Reading(), nowMs);
                return this;
            }
            default -> {
                Role next = promote(event, nowMs);
                if (next != this) {
                    return next;
                }
            }
        }
        return weigh(hearing, nowMs);
    }

    /** Continues once this server has every record that the last active server may have acknowledged. */
    private Role weigh(Phase.Hearing hearing, long nowMs) {
        Message.Resigned resigned = self.resignations.received();
        Position last = self.log.last();
        if (knowsLastActive()) {
            // A cluster manager waits less, because the rivals' answers would only improve the basis.
            if (!awaitsRival() || warrant != Warrant.EVIDENCE && nowMs - beganMs >= self.timing.retryMs()) {
                enter(new Phase.Reading(), nowMs);
            }
        } else if (resigned != null && !resigned.register().inSync().contains(self.id)) {
            return stay(lacking("may lack", "has"), nowMs);
        } else if (resigned != null && self.register().isAfter(resigned.register())) {
            return stay(hearing.active() + " has older failover state than it once sent to this server, as if its disk was replaced"
                    + "; compare both servers with ovsdb-client dump, then run on the one with the right data: understudy promote --force", nowMs);
        } else if (resigned != null && last.index() > hearing.asked() && connected.contains(hearing.active())) {
            phase = new Phase.Hearing(hearing.active(), last.index(), nowMs);
            self.send(hearing.active(), new Message.Start(self.seen(), false, last));
        }
        return this;
    }

    private String lacking(String lacks, String has) {
        ServerId active = self.seen().active();
        return "it " + lacks + " writes that " + active + " " + has + " acknowledged; promote " + active + " instead";
    }

    private Role stay(String obstacle, long nowMs) {
        self.warn("not promoted: " + obstacle);
        return lost(self.register(), nowMs);
    }

    /** The active server is asked last, because it stops acknowledging. */
    private void ask(ServerId peer) {
        if (!(phase instanceof Phase.Hearing hearing)) {
            self.resignations.requestConfirmation(peer);
        } else if (!peer.equals(hearing.active())) {
            rivals.ask(peer);
        } else if (warrant != Warrant.EVIDENCE || rivals.unanswered().isEmpty()) {
            self.resignations.request();
        }
    }

    /** Is active again as soon as nobody can object, or a promotion that was interrupted goes on. */
    private Role goOn(long nowMs) {
        if (self.hasLost()) {
            return new FollowingRole(self, null, connected, nowMs);
        } else if (!self.unheard().isEmpty()) {
            return nowMs - beganMs < ASKING_LIMIT_MS ? this : unanswered(nowMs);
        } else if (self.hasBegun()) {
            branch(self.seen());
            return lead(self.register(), nowMs, nowMs);
        }
        accepted(self.register(), nowMs);
        return this;
    }

    /** Silence is not consent. */
    private Role unanswered(long nowMs) {
        if (warrant == Warrant.EVIDENCE) {
            return stay(awaiting(self), nowMs);
        }
        enter(new Phase.Reading(), nowMs);
        return this;
    }

    /** What a server that was active last waits for, in words. */
    static String awaiting(ParticipantState self) {
        String partners = names(self.unheard());
        return "this server was active last, and takes no writes until " + partners + " answers with its data, as it may have been promoted"
                + "; start " + partners + ", or accept the loss of any writes made there with: understudy promote --force";
    }

    private static String names(Set<ServerId> servers) {
        return servers.stream().map(ServerId::name).collect(Collectors.joining(", "));
    }

    /** Is active, and answers those who have asked to follow meanwhile. */
    private ActiveRole lead(Register register, long confirmedMs, long nowMs) {
        ActiveRole active = new ActiveRole(self, connected, register, reason, wasActive, confirmedMs, nowMs);
        questions.values().forEach(question -> active.step(question, nowMs));
        return active;
    }

    private Role promote(Event event, long nowMs) {
        return switch (event) {
            case Event.Answered(Register current, long asked) -> answered(current, nowMs);
            case Event.Durable(Position upTo) when phase instanceof Phase.Forking(Register register, Position parent)
                    && upTo.index() > parent.index() -> {
                ActiveRole active = lead(register, askedMs, nowMs);
                self.begin(); // Nobody need wait for this: without it, a restart adds another fork.
                yield isCalledOff ? active.step(new Event.Demote(), nowMs) : active;
            }
            case Event.Received question when question.message() instanceof Message.Follow || question.message() instanceof Message.Start -> {
                questions.put(question.from(), question);
                yield this;
            }
            case Event.Drained(Position last) -> {
                isDrained = true;
                if (phase instanceof Phase.Draining(Register register)) {
                    enter(new Phase.Forking(register, self.log.last()), nowMs);
                }
                yield this;
            }
            case Event.Failed(String failure) -> {
                self.warn("promotion failed: " + failure);
                if (self.isAlone() && phase instanceof Phase.Proposed(Register next, boolean isGuess)) {
                    // The own register has accepted it, so this server must not report itself as a backup of the old epoch.
                    branch(next.epoch());
                    self.learn(next);
                }
                yield FollowingRole.broken(self, connected, failure, nowMs);
            }
            case Event.Tick tick -> {
                if (!(phase instanceof Phase.Forking) && nowMs - askedMs >= self.timing.retryMs()) {
                    enter(phase, nowMs);
                }
                yield this;
            }
            case Event.Promote(boolean force, String why) -> {
                warrant = force ? Warrant.FORCE : warrant;
                yield this;
            }
            case Event.Appoint appoint -> {
                warrant = warrant == Warrant.EVIDENCE ? Warrant.APPOINTMENT : warrant;
                yield this;
            }
            case Event.Demote demote -> callOff(nowMs);
            default -> this;
        };
    }

    /**
     * As long as a shared register has not answered, this server may go back: had it crashed, it would be a backup, too, whatever the register says now.
     * Its own register accepts a proposal at once, and following would then tell the last active server that the promotion has failed.
     */
    private Role callOff(long nowMs) {
        isCalledOff = true;
        self.setDemoted(true);
        boolean mayGoBack = phase instanceof Phase.Hearing || phase instanceof Phase.Reading || phase instanceof Phase.Proposed && !self.isAlone();
        return mayGoBack ? new FollowingRole(self, null, connected, nowMs) : this;
    }

    private Role answered(Register current, long nowMs) {
        switch (phase) {
            case Phase.Asking asking -> { }
            case Phase.Hearing hearing -> { }
            case Phase.Reading reading -> {
                self.learn(current);
                Register latest = self.isAlone() ? self.register() : current; // An answer may be older than what others have said since.
                if (!mayPropose(latest)) {
                    return stay(obstacle(latest), nowMs);
                }
                enter(proposal(latest, false, nowMs), nowMs);
            }
            case Phase.Proposed(Register next, boolean isGuess) -> {
                if (current.equals(next)) {
                    accepted(next, nowMs);
                } else if ((isGuess || warrant == Warrant.FORCE && current.version() == 0) && current.version() != next.version() - 1) {
                    // A proposal that follows a lost value would never be accepted.
                    enter(new Phase.Reading(), nowMs);
                } else if (current.version() >= next.version()) {
                    self.learn(current);
                    return lost(current, nowMs);
                }
            }
            case Phase.Draining draining -> { }
            case Phase.Forking forking -> { }
        }
        return this;
    }

    private Phase proposal(Register present, boolean isGuess, long nowMs) {
        boolean isFirst = isConfigured && !self.hasLost();
        boolean isProven = hasEverything(present);
        basis = isFirst || isProven && warrant != Warrant.FORCE ? Ancestry.Basis.PROVEN : isInSync(present) ? Ancestry.Basis.ASSUMED : Ancestry.Basis.LOSSY;
        Epoch after = self.seen();
        if (self.isAlone() && !isConfigured && basis != Ancestry.Basis.PROVEN && (connected.isEmpty() || !self.hearsAll(nowMs))) {
            // A server that is away may have begun epochs of which nothing is known here. Only the date can put this one after them.
            long seconds = Math.clamp((branchMs - EPOCH_ZERO_MS) / 1_000, 0, DATED_EPOCH_LIMIT);
            after = new Epoch(Math.max(after.number(), seconds), after.active());
        }
        return new Phase.Proposed(present.promoting(self.id, new TreeSet<>(Set.of(self.id)), after, self.held()), isGuess);
    }

    private boolean mayPropose(Register current) {
        return switch (warrant) {
            case EVIDENCE -> hasEverything(current);
            case APPOINTMENT -> isInSync(current);
            case FORCE -> true;
        };
    }

    /** Whether this server is in sync, as far as is known: of a later epoch than the register's it knows nothing. */
    private boolean isInSync(Register current) {
        boolean isLatest = !self.seen().isAfter(current.epoch()) || self.seen().active().equals(self.id);
        return isLatest && current.inSync().contains(self.id) && !self.hasLost();
    }

    /** Whether there is evidence for that. A register that all share is evidence by itself. */
    private boolean hasEverything(Register current) {
        return isInSync(current) && knowsLastActive() && rivals.unanswered().isEmpty();
    }

    /**
     * Whether it is known that the server that was active last has acknowledged nothing without this one. The policy sync-strict does not prove that: the
     * server may have another policy, or another backup.
     */
    private boolean knowsLastActive() {
        Message.Resigned resigned = self.resignations.received();
        return resigned == null ? self.mayKnowRegister() && (!self.isAlone() || self.seen().active().equals(self.id))
                : resigned.register().inSync().contains(self.id) && !self.register().isAfter(resigned.register()) && self.log.hasHad(resigned.end());
    }

    /** Whether a rival that has not answered yet is connected, and so may still do that. */
    private boolean awaitsRival() {
        return !Collections.disjoint(rivals.unanswered(), connected);
    }

    private String obstacle(Register current) {
        if (current.version() == 0) {
            return "no server was active before; to choose this one, run: understudy promote --force";
        }
        if (current.inSync().contains(self.id) && self.hasLost()) {
            return ParticipantState.LOSS + "; promote a server that has them, or force the promotion to accept the loss";
        }
        if (!isInSync(current)) {
            return "it may lack acknowledged writes; promote one of the servers in sync: " + current.inSync();
        }
        ServerId active = current.epoch().active();
        String since = " after record " + self.log.last().index() + self.resignations.lastHeard().map(time -> " (" + time + ")").orElse("");
        return (knowsLastActive() || connected.contains(active) && !rivals.unanswered().isEmpty()
                ? names(rivals.unanswered()) + " has not confirmed that it is still a backup, and may have been promoted and have acknowledged writes"
                        + since + (awaitsRival() ? "; check it and the network" : "; start it with this server as its source")
                : active + ", which was active last, does not answer, and may have acknowledged writes without this server" + since + "; start it")
                + ", or make sure that it is down or has lost its data, and accept the loss with: understudy promote --force";
    }

    String state() {
        return switch (phase) {
            case Phase.Asking asking -> "was active before the restart; checking whether another server was promoted since this one stopped";
            case Phase.Hearing hearing when awaitsRival() -> "being promoted: checking that " + names(rivals.unanswered()) + " is still a backup";
            case Phase.Hearing hearing -> "being promoted: checking for newer writes on " + hearing.active() + ", which was active last";
            case Phase.Reading reading -> self.awaitingRegister("being promoted: asks the register");
            case Phase.Proposed proposed -> self.awaitingRegister("being promoted: asks the register");
            case Phase.Draining draining -> "being promoted: waiting for writes in progress";
            case Phase.Forking forking -> "being promoted: writing its first record";
        };
    }

    private Role lost(Register current, long nowMs) {
        ServerId active = current.epoch().active();
        return new FollowingRole(self, current.version() == 0 || active.equals(self.id) ? null : active, connected, nowMs);
    }

    private void accepted(Register register, long nowMs) {
        branch(register.epoch()); // A restart would finish this promotion, and must know its basis.
        self.learn(register);
        enter(isDrained ? new Phase.Forking(register, self.log.last()) : new Phase.Draining(register), nowMs);
    }
}
