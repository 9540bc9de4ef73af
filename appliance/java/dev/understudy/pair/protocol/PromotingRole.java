package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * On the way from backup to active (rule 5). From its first moment this server follows nobody and reports nothing, so that nothing can be
 * acknowledged with its help under the old epoch. It changes the register, then adds the fork to its log; when that is on disk, it is active.
 */
final class PromotingRole implements Role {
    private sealed interface Phase {
        /**
         * Was active before a restart, and asks whether another server was promoted since.
         *
         * @param candidates who may have been
         */
        record Asking(Set<ServerId> candidates) implements Phase {}

        /**
         * Was in sync before all servers were down, and asks the one that was active last whether it went on alone, and for what it lacks.
         *
         * @param active that one
         * @param end up to where it has records, as it says; null as long as it has not
         * @param asked the index after which it was last asked for records; -1 before the first time
         * @param sinceMs since when nothing came
         */
        record Hearing(ServerId active, Position end, long asked, long sinceMs) implements Phase {}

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

    /** For how long a server waits for the word of others before it goes on with its epoch, or gives up. */
    static final long ASKING_LIMIT_MS = InitialRole.ASKING_LIMIT_MS;

    private static final ClientService BACKUP = new ClientService.Backup("being promoted");
    private static final ClientService STALE_BACKUP = new ClientService.Backup("being promoted", true);

    private final ParticipantState self;
    private final Set<ServerId> connected;
    private final String reason;
    private final long beganMs;
    private Phase phase;
    private long askedMs;
    /** Whether this server becomes active although it may lack something: a person says so, perhaps while it waits for the register. */
    private boolean isForced;
    /** Whether the server that was active last has told this one what the register says. */
    private boolean isTold;
    /** Whether no write is under way. */
    private boolean isDrained;
    /** Whether it was told to stop being active before it was. */
    private boolean isCalledOff;
    /** The last question of each server that wants to follow this one, to be answered once it is active. */
    private final Map<ServerId, Event.Received> questions = new TreeMap<>();

    private PromotingRole(ParticipantState self, Set<ServerId> connected, String reason, boolean isDrained, long nowMs) {
        this.self = self;
        this.connected = connected;
        this.reason = reason;
        this.isDrained = isDrained;
        this.beganMs = nowMs;
    }

    /** Begins an epoch without asking anybody, on a server that may be written already. */
    static Role start(ParticipantState self, Set<ServerId> connected, String reason, long nowMs) {
        PromotingRole promoting = new PromotingRole(self, connected, reason, false, nowMs);
        promoting.isForced = true;
        self.serve(new ClientService.Draining(self.seen().next(self.id)));
        promoting.enter(new Phase.Reading(), nowMs);
        return promoting;
    }

    /** Begins an epoch in a register that was empty a moment ago. Only the first value is proposed: it is refused if another server was promoted since. */
    static Role refill(ParticipantState self, Set<ServerId> connected, Register empty, long nowMs) {
        PromotingRole promoting = new PromotingRole(self, connected, "the failover register had lost its record of the active server", false, nowMs);
        promoting.enter(promoting.proposal(empty, false), nowMs);
        return promoting;
    }

    /**
     * Goes on with the epoch of before a restart, unless one of those who could have been promoted since says that it was, or has more of that epoch.
     *
     * @param candidates who they are; their word is waited for, for a while
     */
    static Role goOn(ParticipantState self, Set<ServerId> connected, Set<ServerId> candidates, String reason, long nowMs) {
        PromotingRole promoting = new PromotingRole(self, connected, reason, false, nowMs);
        self.serve(new ClientService.Draining(self.seen()));
        promoting.enter(new Phase.Asking(candidates), nowMs);
        return promoting.goOn(candidates, nowMs);
    }

    /**
     * Goes on with the epoch of before a restart if this server's was the last. Else begins by asking what the register says, or, where all share it, at once
     * with a new value if the one that is known allows it: an old one is refused.
     */
    static Role begin(ParticipantState self, Set<ServerId> connected, boolean force, String reason, long nowMs) {
        if (!force && self.isReturning()) {
            return goOn(self, connected, self.register().inSync(), "resumed after a restart: " + reason, nowMs);
        }
        PromotingRole promoting = new PromotingRole(self, connected, reason, true, nowMs);
        promoting.isForced = force;
        Register known = self.register();
        ServerId last = known.epoch().active();
        if (!force && self.isWithoutNews() && (connected.contains(last) || !self.reached().isEmpty())) {
            self.serve(BACKUP);
            promoting.enter(new Phase.Hearing(last, null, -1, nowMs), nowMs);
            return promoting;
        }
        boolean mayGuess = !force && !self.isAlone() && !self.mayHaveMissedNote() && promoting.mayHaveEverything(known);
        self.serve(BACKUP);
        promoting.enter(mayGuess ? promoting.proposal(known, true) : new Phase.Reading(), nowMs);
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
        self.serve(new ClientService.Draining(register.epoch())); // Writers who come before the fork is on disk need not look elsewhere again.
        promoting.accepted(register, nowMs);
        return promoting;
    }

    private void enter(Phase next, long nowMs) {
        phase = next;
        askedMs = nowMs;
        switch (next) {
            case Phase.Asking(Set<ServerId> candidates) -> {
                boolean isAnyAway = candidates.stream().anyMatch(server -> !server.equals(self.id) && !connected.contains(server));
                if (isAnyAway && !self.settings.beginning().isToldOfPartner()) {
                    self.add(new Effect.Seek(self.reached()));
                }
                connected.forEach(this::ask);
            }
            case Phase.Hearing(ServerId active, Position end, long asked, long sinceMs) -> {
                if (!connected.contains(active)) {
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
            case Phase.Forking(Register register, Position parent) -> self.add(new Effect.AppendFork(register.epoch(), parent, reason));
        }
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
            case Phase.Asking(Set<ServerId> candidates) -> ask(event, candidates, nowMs);
            case Phase.Hearing hearing -> hear(event, hearing, nowMs);
            default -> promote(event, nowMs);
        };
    }

    private Role ask(Event event, Set<ServerId> candidates, long nowMs) {
        return switch (event) {
            case Event.Promote(boolean force, String why) when force -> begin(self, connected, true, why, nowMs);
            case Event.Demote demote -> {
                self.setDemoted(true);
                yield new FollowingRole(self, null, connected, nowMs);
            }
            case Event.Rejoin rejoin -> new FollowingRole(self, null, connected, nowMs).step(rejoin, nowMs);
            case Event.Connected(ServerId peer) -> {
                ask(peer);
                yield this;
            }
            default -> {
                Role next = promote(event, nowMs);
                yield next == this ? goOn(candidates, nowMs) : next;
            }
        };
    }

    private Role hear(Event event, Phase.Hearing hearing, long nowMs) {
        ServerId active = hearing.active();
        switch (event) {
            case Event.Promote(boolean force, String why) when force -> {
                return begin(self, connected, true, why, nowMs);
            }
            case Event.Connected(ServerId peer) -> ask(peer);
            case Event.Received(ServerId from, Message.Records(Epoch epoch, Position before, List<? extends LogEntry> entries, long upTo))
                    when from.equals(active) && before.equals(self.log.last()) -> self.add(new Effect.Append(entries));
            case Event.Received(ServerId from, Message.Held(Epoch epoch, Position end)) when from.equals(active) ->
                    phase = new Phase.Hearing(active, end, hearing.asked(), hearing.sinceMs());
            case Event.Received(ServerId from, Message.Committed committed) when from.equals(active) -> {
                return told(committed, hearing, nowMs);
            }
            case Event.Tick tick when nowMs - hearing.sinceMs() >= ASKING_LIMIT_MS -> {
                return stay(hearing.asked() < 0
                        ? active + ", which was active last, does not answer, and may have acknowledged writes without this server; start and promote it"
                        : "it lacks writes that " + active + " may have acknowledged; promote " + active + " instead", nowMs);
            }
            default -> {
                return promote(event, nowMs);
            }
        }
        return this;
    }

    /** The server that was active last says who was in sync. This one needs each of its records, unless it knows which ones it has acknowledged. */
    private Role told(Message.Committed committed, Phase.Hearing hearing, long nowMs) {
        ServerId active = hearing.active();
        Position last = self.log.last();
        if (!committed.register().inSync().contains(self.id)) {
            self.learn(committed.register());
            return stay("it may lack writes that " + active + " has acknowledged; promote " + active + " instead", nowMs);
        } else if (self.register().isAfter(committed.register())) {
            return stay(active + " has older failover state than it once sent to this server, as if its disk was replaced"
                    + "; compare both servers with ovsdb-client dump, then run on the one with the right data: understudy promote --force", nowMs);
        } else if (committed.isSure() ? committed.index() <= last.index() : hearing.end() != null && self.log.hasHad(hearing.end())) {
            isTold = true;
            self.learn(committed.register());
            enter(new Phase.Reading(), nowMs);
        } else if (hearing.end() != null && last.index() > hearing.asked()) {
            phase = new Phase.Hearing(active, hearing.end(), last.index(), nowMs);
            self.send(active, new Message.Start(self.seen(), false, last));
        }
        return this;
    }

    private Role stay(String obstacle, long nowMs) {
        self.warn("not promoted: " + obstacle);
        return lost(self.register(), nowMs);
    }

    /** Asks as if to follow, which tells the other one in which epoch this server was active: it objects if it knows of a later one. */
    private void ask(ServerId peer) {
        self.send(peer, new DivergenceSearch(self).ask(self.log.last().index(), self.log.last().index()));
    }

    /** Is active again as soon as nobody can object, or a promotion that was interrupted goes on. */
    private Role goOn(Set<ServerId> candidates, long nowMs) {
        if (self.hasLost()) {
            self.warn("stays a backup although it was active: it lacks writes committed in epoch " + self.seen() + ", as if an "
                    + "older copy was restored; promote the server that has them");
            return new FollowingRole(self, null, connected, nowMs);
        } else if (!self.isAgreed(candidates) && nowMs - self.bornMs < ASKING_LIMIT_MS) {
            return this;
        } else if (self.hasBegun()) {
            return lead(self.register(), nowMs, nowMs);
        }
        accepted(self.register(), nowMs);
        return this;
    }

    /** Is active, and answers those who have asked to follow meanwhile. */
    private ActiveRole lead(Register register, long confirmedMs, long nowMs) {
        ActiveRole active = new ActiveRole(self, connected, register, reason, confirmedMs, nowMs);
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
                yield FollowingRole.broken(self, connected, failure, nowMs);
            }
            case Event.Tick tick -> {
                if (!(phase instanceof Phase.Forking) && nowMs - askedMs >= self.timing.retryMs()) {
                    enter(phase, nowMs);
                }
                yield this;
            }
            case Event.Promote(boolean force, String why) -> {
                isForced |= force;
                yield this;
            }
            case Event.Demote demote -> callOff(nowMs);
            default -> this;
        };
    }

    /** As long as the register has not answered, this server may go back: had it crashed, it would be a backup, too, whatever the register says now. */
    private Role callOff(long nowMs) {
        isCalledOff = true;
        self.setDemoted(true);
        boolean mayGoBack = phase instanceof Phase.Hearing || phase instanceof Phase.Reading || phase instanceof Phase.Proposed;
        return mayGoBack ? new FollowingRole(self, null, connected, nowMs) : this;
    }

    private Role answered(Register current, long nowMs) {
        switch (phase) {
            case Phase.Asking asking -> { }
            case Phase.Hearing hearing -> { }
            case Phase.Reading reading -> {
                self.learn(current);
                Register latest = self.isAlone() ? self.register() : current; // An answer may be older than what others have said since.
                if (!isForced && !mayHaveEverything(latest)) {
                    return stay(obstacle(latest), nowMs);
                }
                enter(proposal(latest, false), nowMs);
            }
            case Phase.Proposed(Register next, boolean isGuess) -> {
                if (current.equals(next)) {
                    accepted(next, nowMs);
                } else if ((isGuess || isForced && current.version() == 0) && current.version() != next.version() - 1) {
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

    private Phase proposal(Register present, boolean isGuess) {
        return new Phase.Proposed(present.promoting(self.id, new TreeSet<>(Set.of(self.id)), self.seen(), self.held()), isGuess);
    }

    /** Whether this server is in sync, as far as is known: of a later epoch than the register's it knows nothing. */
    private boolean mayHaveEverything(Register current) {
        boolean isLatest = !self.seen().isAfter(current.epoch()) || self.seen().active().equals(self.id);
        return isLatest && (isTold || self.mayKnowRegister()) && current.inSync().contains(self.id) && !self.hasLost();
    }

    private String obstacle(Register current) {
        if (current.version() == 0) {
            return "no server was active before; to choose this one, run: understudy promote --force";
        }
        if (current.inSync().contains(self.id) && self.hasLost()) {
            return ParticipantState.LOSS + "; promote a server that has them, or force the promotion to accept the loss";
        }
        return isTold || self.mayKnowRegister() ? "it may lack acknowledged writes; promote one of the servers in sync: " + current.inSync()
                : "it has not heard from an active server since it started, so it may lack acknowledged writes"
                + (current.epoch().active().equals(self.id) ? "" : "; promote " + current.epoch().active() + ", which was active last");
    }

    String state() {
        return switch (phase) {
            case Phase.Asking asking -> "was active before the restart; checking whether another server was promoted since this one stopped";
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
        self.learn(register);
        enter(isDrained ? new Phase.Forking(register, self.log.last()) : new Phase.Draining(register), nowMs);
    }
}
