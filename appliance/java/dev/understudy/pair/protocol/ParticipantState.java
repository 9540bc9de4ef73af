package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** What the roles of a server share: who it is, what it remembers, and what is to be done after the present step. */
final class ParticipantState {
    /** How often the committed index is remembered, at most. */
    private static final long COMMITTED_SAVED_EVERY_MS = 1_000;

    /** Why a server is not promoted that has lost something. */
    static final String LOSS = "this server has lost records, as if its disk was replaced or an older copy restored, and has not caught up since";

    final ServerId id;
    final Settings settings;
    final Timeouts timing;
    final RecordLog log;
    final Resignations resignations = new Resignations(this);
    /** What is added to the time to get the date. */
    private final long dateOffsetMs;
    private final List<Effect> effects = new ArrayList<>();
    private PersistentFacts facts;
    /** Everything up to here may be shown. */
    private long released;
    /** The latest epoch whose active server has said that all of this is committed. */
    private Epoch releasedIn;
    /** Everything up to here is on this server's disk. */
    private long durable;
    private long committedSavedMs;
    private int questions;
    private ClientService service;
    private CommitPolicy policy;
    /** Whether this server has had, in this life, everything that an active server had committed when it was first heard of. */
    private boolean hasCaughtUp;
    private String registerTrouble;
    /** Who is connected and has asked to follow, in the epoch that this server knows: it was not promoted after that. */
    private final Set<ServerId> agreeing = new TreeSet<>();
    /** When each partner spoke last on its present connection. */
    private final Map<ServerId, Long> heardMs = new HashMap<>();

    ParticipantState(Settings settings, RecordLog log, PersistentFacts facts, long nowMs, long dateMs) {
        this.dateOffsetMs = dateMs - nowMs;
        this.id = settings.id();
        this.settings = settings;
        this.timing = settings.timing();
        this.log = log;
        this.facts = facts;
        this.policy = settings.policy();
        // A log that begins later was converted to another schema while this server was down: nobody has said that this is committed.
        this.releasedIn = facts.committedIndex() < log.first().index() ? Epoch.NONE : facts.committedIn();
        this.released = Math.clamp(facts.committedIndex(), log.first().index(), log.last().index());
        Position missing = lacks(facts.committed()) ? facts.committed() : lacks(held(facts.register())) ? held(facts.register()) : null;
        if (missing != null) {
            warn("the database file has lost records: it ends at record " + log.last().index() + ", and lacks this server's former record " + missing.index()
                    + ", so it is an older copy or a different database; a backup in this state is promoted only by force until it has caught up"
                    + "; for advice, run: understudy status");
            this.facts = facts.withCommitted(null);
            lose();
        }
        // A promotion may come before the disk was asked.
        setDurable(facts.committed());
        setDurable(held(facts.register()));
        releaseHeld();
    }

    /** What all in sync held is committed. A backup must go on knowing that when a server that was restored has told it of another value of the register. */
    private void releaseHeld() {
        Position held = held(facts.register());
        boolean isFollowed = facts.register().epoch().equals(facts.seen()) && !isOwnEpoch();
        if (isFollowed && !hasLost() && held != null && held.index() >= released && log.holds(held)) {
            release(held.index());
            confirm();
        }
    }

    /** What a value of the register says that this server had on disk, as one of those in sync; null when it does not say. */
    private Position held(Register counted) {
        return counted.inSync().contains(id) ? counted.held() : null;
    }

    private boolean lacks(Position had) {
        return had != null && !log.hasHad(had);
    }

    /** The log lacks something that it once had. What is left may have been acknowledged, although nothing shows that any more. */
    private void lose() {
        setLosesWrites(true);
        lose(true);
    }

    private void lose(boolean hasLost) {
        if (hasLost) {
            releasedIn = Epoch.NONE; // It is not known of what is here now.
        }
        if (facts.hasLost() != hasLost) {
            facts = facts.withLoss(hasLost);
            add(new Effect.SaveFacts(facts));
        }
    }

    /** Whether the log lacks something that it once had, and has not caught up since. */
    boolean hasLost() {
        return facts.hasLost();
    }

    /**
     * A number for a question that no earlier one had, not even before a restart, unless that was about the same log: an answer may come very late, and the
     * disk may have been put back to an older state since.
     */
    long nextQuestion() {
        if (questions == 0) {
            save(facts.seen(), facts.register(), facts.begun(), facts.lives() + 1);
        }
        return ((long) facts.lives() << Integer.SIZE | ++questions) ^ (log.last().id().low() & Long.MAX_VALUE);
    }

    void add(Effect effect) {
        if (effect instanceof Effect.SaveFacts && !effects.isEmpty() && effects.getLast() instanceof Effect.SaveFacts) {
            effects.removeLast();
        }
        effects.add(effect);
    }

    void send(ServerId to, Message message) {
        if (to.equals(facts.seen().active())) {
            resignations.noteSent(message);
        }
        add(new Effect.Send(to, message));
    }

    void say(String text) {
        add(new Effect.Say(false, text));
    }

    void warn(String text) {
        add(new Effect.Say(true, text));
    }

    /** Takes what is to be done. */
    List<Effect> take() {
        if (effects.isEmpty()) {
            return List.of();
        }
        List<Effect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    CommitPolicy policy() {
        return policy;
    }

    void setPolicy(CommitPolicy next) {
        policy = next;
    }

    /** Why the register does not answer; null when nothing is known to be wrong. */
    void setRegisterTrouble(String reason) {
        registerTrouble = reason;
    }

    /** That something waits for the register, and why, in words. */
    String awaitingRegister(String what) {
        return registerTrouble == null ? what : what + ": " + registerTrouble;
    }

    /** Takes note that this server has everything that an active server had committed when it was first heard of in this life, or is active itself. */
    void catchUp() {
        hasCaughtUp = true;
        lose(false);
    }

    /** This server has resigned on request. From now on it waits for its standbys as after a restart. */
    void suspend() {
        hasCaughtUp = false;
    }

    /** Whether what this server knows of the register is as new as can be. */
    boolean mayKnowRegister() {
        boolean isUnfinished = facts.seen().active().equals(id) && !facts.begun().equals(facts.seen());
        return !isAlone() || hasCaughtUp || isUnfinished;
    }

    /** Whether each server keeps a register of its own. */
    boolean isAlone() {
        return settings.beginning().isAlone();
    }

    /** Whether voters keep the register, and decide on failovers. */
    boolean hasVoters() {
        return settings.beginning() == InitialRole.REGISTERED;
    }

    /** Whether somebody has ended the latest epoch that this server knows of, its own, and nobody was promoted since. */
    boolean isDemoted() {
        return facts.demoted();
    }

    /** Remembers that somebody has ended the epoch of this server, or that it is active. */
    void setDemoted(boolean isDemoted) {
        if (facts.demoted() != isDemoted) {
            facts = facts.withDemotion(isDemoted);
            add(new Effect.SaveFacts(facts));
        }
    }

    /** Where the server was found that this one followed last. */
    SortedSet<String> reached() {
        return facts.reached();
    }

    /** Remembers where the server was found that this one is to follow. */
    void reach(SortedSet<String> remotes) {
        if (!facts.reached().equals(remotes)) {
            facts = facts.withReached(remotes);
            add(new Effect.SaveFacts(facts));
        }
    }

    Epoch seen() {
        return facts.seen();
    }

    /** Whether the latest epoch that this server knows of is its own. */
    boolean isOwnEpoch() {
        return facts.seen().active().equals(id) && facts.register().epoch().equals(facts.seen());
    }

    /** Whether the fork of the latest epoch of its own is on disk. */
    boolean hasBegun() {
        return facts.begun().equals(facts.register().epoch());
    }

    /** Another server has asked to follow, and knows of no later epoch. */
    void agree(ServerId other) {
        agreeing.add(other);
    }

    /** Another server is being promoted, or may be. */
    void withdrawAgreement(ServerId other) {
        agreeing.remove(other);
    }

    /** What another server said may not be so any more: it is not connected. */
    void disagree(ServerId other) {
        agreeing.remove(other);
        heardMs.remove(other);
        resignations.lose(other);
    }

    /** Whether this server was the last to be active, as far as it knows, has not been since it started, and has lost nothing. */
    boolean isReturning() {
        return isAlone() && !hasCaughtUp && !hasLost() && isOwnEpoch();
    }

    /** Whether the last epoch that this server knows of was another's, with which it has not caught up since it started. */
    boolean isWithoutNews() {
        return isAlone() && !mayKnowRegister() && !hasLost()
                && facts.register().epoch().equals(facts.seen()) && !facts.seen().active().equals(id);
    }

    void hear(ServerId other, long nowMs) {
        if (facts.members().contains(other)) {
            heardMs.put(other, nowMs);
        }
    }

    /** Whether each partner has spoken a moment ago. A connection shows less, because it outlasts a host that has lost power. */
    boolean hearsAll(long nowMs) {
        return partners().stream().allMatch(partner -> heardMs.containsKey(partner) && nowMs - heardMs.get(partner) < timing.graceMs());
    }

    /** Whose word this server still needs before it goes on with its epoch. */
    SortedSet<ServerId> unheard() {
        return missing(agreeing);
    }

    /**
     * Who may have been promoted without force or is to confirm that nobody was, and is not among some servers: everybody in sync, or if no other is, any one
     * of the partners.
     */
    SortedSet<ServerId> missing(Set<ServerId> present) {
        SortedSet<ServerId> missing = new TreeSet<>(facts.register().inSync());
        missing.remove(id);
        if (missing.isEmpty()) {
            return Collections.disjoint(partners(), present) ? partners() : missing;
        }
        missing.removeAll(present);
        return missing;
    }

    /** The other servers that were ever active or in sync. */
    SortedSet<ServerId> partners() {
        SortedSet<ServerId> partners = new TreeSet<>(facts.members());
        partners.addAll(facts.register().inSync());
        partners.remove(id);
        return partners;
    }

    /** Takes a server that is not in sync for a partner no more. */
    void forget(ServerId server) {
        SortedSet<ServerId> members = new TreeSet<>(facts.members());
        members.remove(server);
        facts = facts.withMembers(members);
        add(new Effect.SaveFacts(facts));
        say("forgot " + server + " on request");
    }

    /** Milliseconds since 1970. */
    long dateMs(long nowMs) {
        return nowMs + dateOffsetMs;
    }

    Ancestry ancestry() {
        return facts.ancestry();
    }

    /** Remembers who writes the next records, before any of them is in the log. */
    void branch(Ancestry.Branch next) {
        setAncestry(facts.ancestry().with(next));
    }

    /** The log is the beginning of its source's, so it has the same ancestry. Returns whether that is news. */
    boolean descend(List<Ancestry.Branch> branches) {
        boolean isNews = !branches.equals(facts.ancestry().branches());
        setAncestry(isNews ? new Ancestry(branches) : facts.ancestry().losingWrites(false));
        return isNews;
    }

    /** Remembers whether what is about to be discarded holds acknowledged writes. */
    void setLosesWrites(boolean loses) {
        setAncestry(facts.ancestry().losingWrites(loses));
    }

    private void setAncestry(Ancestry next) {
        Ancestry held = next.heldBy(facts.register());
        if (!held.equals(facts.ancestry())) {
            facts = facts.withAncestry(held);
            add(new Effect.SaveFacts(facts));
        }
    }

    /** Remembers that the fork of its epoch is on disk. */
    void begin() {
        save(facts.seen(), facts.register(), facts.register().epoch(), facts.lives());
    }

    Register register() {
        return facts.register();
    }

    /** Remembers an epoch, if it is later than those seen. */
    void see(Epoch epoch) {
        if (epoch.isAfter(facts.seen())) {
            save(epoch, facts.register());
        }
    }

    /** Others know of an epoch: if it is one of this server's own, which keeps the register of that for itself, it has lost its memory of it. */
    void hearOf(Epoch epoch) {
        if (epoch.active().equals(id) && isAlone()) {
            lose();
        }
    }

    /** Whether a note may show that this server has lost records. A note keeps the version, so only reading the register reveals it. */
    boolean mayHaveMissedNote() {
        return timing.notesHeld() && !hasCaughtUp;
    }

    /** Remembers a value of the register, if it is later than the one known, and its epoch. */
    void learn(Register register) {
        Epoch latest = register.epoch().isAfter(facts.seen()) ? register.epoch() : facts.seen();
        boolean isNews = register.isAfter(facts.register()) || RegisterStore.isNote(register, facts.register());
        if (isNews && lacks(held(register))) {
            lose();
        } else if (isNews && !hasLost()) { // Otherwise it had that on disk before a copy took the place of its log, and is being sent it again.
            setDurable(held(register));
        }
        if (isNews || latest != facts.seen()) {
            save(latest, isNews ? register : facts.register());
        }
    }

    /**
     * Whether the active server of the latest epoch has lost something: all in sync had a position in this very epoch that this server has and that one, which
     * has only what comes up to another, has not; or that one has said itself that more was committed.
     */
    boolean isSetBack(long common) {
        Position held = facts.register().held();
        Position told = told();
        return held != null && facts.register().epoch().equals(facts.seen()) && common < held.index() && has(held)
                || told != null && common < told.index();
    }

    /** Whether the log has the register's position, or had it before a compaction. */
    private boolean has(Position held) {
        return log.holds(held) || held.index() < log.first().index() && facts.register().inSync().contains(id);
    }

    /** The active server of the latest epoch has said that everything that is released here is committed. */
    void confirm() {
        releasedIn = facts.seen();
    }

    /**
     * Up to where this server has what the active server of the latest epoch had said to be committed; null when it has said nothing. With async that server
     * may have lost it in good order, when its power failed.
     */
    Position told() {
        long index = Math.min(released, durable);
        boolean isToLast = !(policy instanceof CommitPolicy.Async) && releasedIn.equals(facts.seen()) && !releasedIn.equals(Epoch.NONE);
        return isToLast && index >= log.first().index() ? log.at(index) : null;
    }

    /**
     * The newest position that the active server of the latest epoch must have, as far as is known here: what it told, or what its register says that it held.
     * This server need not have that itself.
     */
    Position vouched() {
        Position told = told();
        Position held = told != null && facts.register().epoch().equals(facts.seen()) ? facts.register().held() : null;
        return held != null && held.index() > told.index() ? held : told;
    }

    /** Another server has something that was committed in the epoch of this one: if it is not here, it was lost. */
    void compare(Position committed) {
        if (committed != null && lacks(committed)) {
            lose();
        }
    }

    private void save(Epoch seen, Register register) {
        save(seen, register, facts.begun(), facts.lives());
    }

    private void save(Epoch seen, Register register, Epoch begun, int lives) {
        SortedSet<ServerId> members = facts.members();
        if (!members.containsAll(register.inSync())) {
            members = new TreeSet<>(members);
            members.addAll(register.inSync());
        }
        boolean isForgotten = !hasCaughtUp && facts.register().version() == 0 && register.version() > 1 && register.inSync().contains(id);
        facts = new PersistentFacts(seen, register, begun, members, committed(), committedIn(), lives, facts.demoted() && seen.equals(facts.seen()),
                facts.hasLost() || isForgotten, facts.reached(), facts.ancestry().heldBy(register));
        add(new Effect.SaveFacts(facts));
    }

    /** The newest position that is committed and on this server's disk, as far as is known. */
    private Position committed() {
        long index = Math.min(released, durable);
        return index > facts.committedIndex() && index >= log.first().index() && !isUnconfirmed() ? log.at(index) : facts.committed();
    }

    /** The latest epoch whose active server has said that of it; {@link Epoch#NONE} if none has. */
    Epoch committedIn() {
        return isUnconfirmed() ? facts.committedIn() : releasedIn;
    }

    /** Whether the log begins after what is known to be committed, as after a conversion while this server was down, and nothing was released since. */
    boolean isUnconfirmed() {
        return releasedIn.equals(Epoch.NONE) && !hasLost() && released <= log.first().index() && facts.committedIndex() < log.first().index();
    }

    /**
     * The index of the last record that other servers may have too. A file that was converted while this server was down has a position of its own after
     * that, and of a restored one nothing is known.
     */
    long lastShared() {
        long last = log.last().index();
        return log.first().index() < last ? last : hasLost() ? 0 : isUnconfirmed() ? last - 1 : last;
    }

    /** Up to where everything is known to be committed, whether on disk or not. */
    long committedIndex() {
        return isUnconfirmed() ? facts.committedIndex() : released;
    }

    PersistentFacts remembered() {
        return facts.withCommitted(committed(), committedIn());
    }

    SortedSet<ServerId> members() {
        return facts.members();
    }

    /** Remembers now and then how far things are committed, so that a restart can show that much at once. */
    void saveCommitted(long nowMs) {
        boolean isNews = !isUnconfirmed() && (Math.min(released, durable) > facts.committedIndex() || !releasedIn.equals(facts.committedIn()));
        if (isNews && nowMs - committedSavedMs >= COMMITTED_SAVED_EVERY_MS) {
            committedSavedMs = nowMs;
            save(facts.seen(), facts.register());
        }
    }

    long released() {
        return released;
    }

    /** Releases everything up to an index, as far as the log goes. Never takes back. */
    void release(long index) {
        long upTo = Math.min(index, log.last().index());
        if (upTo > released) {
            released = upTo;
            add(new Effect.Release(upTo));
        }
    }

    /** The log is about to be cut or replaced, and will end at an index: what was kept beyond is not missed after a crash. */
    void giveUp(long end) {
        released = Math.min(released, end);
        if (facts.committedIndex() > end) {
            facts = facts.withCommitted(end < log.first().index() ? null : log.at(end));
            add(new Effect.SaveFacts(facts));
        }
    }

    /**
     * The log is about to be replaced by a copy of what its source knows to be committed, which is too little when that has just started: some of what was here
     * may be missing until this server has caught up.
     *
     * @param end where the copy ends
     */
    void makeRoom(Position end) {
        lose(hasLost() || log.last().lineage().equals(end.lineage()) && log.last().index() > end.index());
        releasedIn = Epoch.NONE;
        giveUp(0);
    }

    /** The log was cut, and ends at an index. */
    void logEnds(long index) {
        released = Math.min(released, index);
        durable = Math.min(durable, index);
    }

    /** The log was replaced by a copy of something committed, which is on disk. */
    void logBegins(long index) {
        released = index;
        durable = index;
    }

    /** The own database was converted: the log begins anew after its last record, and what it holds is on disk, but not yet committed. */
    void logConverted(long index) {
        durable = index;
    }

    long durable() {
        return durable;
    }

    /** Up to where everything is on this server's disk, as far as the log goes back. */
    Position held() {
        return log.at(Math.max(durable, log.first().index()));
    }

    /** Everything up to a position is on disk, unless that is null or was cut off meanwhile. */
    void setDurable(Position upTo) {
        if (upTo != null && log.holds(upTo)) {
            durable = Math.max(durable, upTo.index());
        }
    }

    void serve(ClientService next) {
        if (!next.equals(service)) {
            service = next;
            add(new Effect.Serve(next));
        }
    }
}
