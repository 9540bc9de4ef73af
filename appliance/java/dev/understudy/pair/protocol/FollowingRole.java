package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.Set;

/**
 * A backup or a replica: keeps its log equal to that of its source. First the two find out where their logs part (a search by equal ids); what
 * this one has beyond that is put aside (rule 7); then records come, are appended as they are, and reported once they are on disk. If the logs
 * have nothing in common, a copy takes the place of the database, whole. Whatever goes wrong, this server stays a backup (rule 8).
 */
final class FollowingRole implements Role {
    /** With manual failover, how long a server may follow nobody before its copy counts as stale. */
    private static final long STALE_WITHOUT_LEASE_MS = 3_000;

    private final ParticipantState self;
    private final Set<ServerId> connected;
    /** Replicas that follow this server. */
    private final Followers followers;
    /** What is said to the server that this one has handed over to, until that one answers as the active server; or null. */
    private Message.HandOver handOver;
    private ServerId source;
    /** Whether the source was named, and is followed whoever is active. */
    private boolean isLed;
    private FollowerPhase phase = FollowerPhase.ALONE;
    private final DivergenceSearch search;
    /** The ancestry of the source, as of its last answer. */
    private List<Ancestry.Branch> branches = List.of();
    private final RetryTimer retryTimer;
    private final FollowerReports reports;
    private String trouble;
    private long heardMs;
    private long lookedMs;
    /** When it was last seen to have a source that it can follow. */
    private long followedMs;
    private boolean isStale;
    /** Whether a copy shall take the place of what there is here, whatever that is. */
    private boolean replacing;
    private long heartbeatMs;
    private Activity activity = new Activity(RoleStatus.Condition.WAITING, "");

    /**
     * @param source whom to follow, or null
     * @param connected to whom there are connections; changes as they do
     */
    FollowingRole(ParticipantState self, ServerId source, Set<ServerId> connected, long nowMs) {
        this(self, source, connected, null, nowMs);
    }

    /** @param handOver what is said to the source, to which this server has handed over; or null */
    FollowingRole(ParticipantState self, ServerId source, Set<ServerId> connected, Message.HandOver handOver, long nowMs) {
        this.self = self;
        this.connected = connected;
        this.handOver = handOver;
        this.followers = new Followers(self, false);
        this.search = new DivergenceSearch(self);
        this.retryTimer = new RetryTimer(self.timing.retryMs());
        this.reports = new FollowerReports(self);
        this.lookedMs = nowMs;
        this.followedMs = nowMs;
        follow(source, nowMs);
        if (handOver != null && phase == FollowerPhase.COMPARING) {
            stream(self.log.last(), nowMs); // It has all that there is here, so the answer need not be waited for.
        }
    }

    /** A server whose own copy has failed it while it was more than a backup. */
    static Role broken(ParticipantState self, Set<ServerId> connected, String reason, long nowMs) {
        FollowingRole following = new FollowingRole(self, null, connected, nowMs);
        following.breakDown(reason);
        return following;
    }

    private void follow(ServerId server, long nowMs) {
        source = server;
        restart(nowMs);
    }

    /** Follows whoever is active now, unless a replica was told whom to follow. */
    void giveWay(ServerId active, long nowMs) {
        follow(isLed ? source : active, nowMs);
    }

    @Override
    public Role step(Event event, long nowMs) {
        switch (event) {
            case Event.Tick tick -> retry(nowMs);
            case Event.Paused(long durationMs) -> heardMs = Math.min(nowMs, heardMs + durationMs);
            case Event.Lead(ServerId active) -> {
                isLed = self.settings.isReplica() && active != null;
                if (active != null && !active.equals(self.id) && !active.equals(source)) {
                    follow(active, nowMs);
                }
            }
            // A server that is stopping closes its connections one by one. Asking to follow on the next one would cancel its resignation.
            case Event.Connected(ServerId peer) when peer.equals(source) && hasResigned(peer) -> rest();
            case Event.Connected(ServerId peer) when peer.equals(source) -> restart(nowMs);
            case Event.Disconnected(ServerId peer) -> {
                followers.lose(peer, nowMs);
                if (peer.equals(source)) {
                    restart(nowMs);
                }
            }
            case Event.Left(ServerId peer) -> followers.leave(peer);
            case Event.Durable durable -> report(nowMs);
            case Event.Rejoin(boolean replace) -> {
                replacing = replace;
                goOn(FollowerPhase.BROKEN, nowMs);
            }
            case Event.Arriving(ServerId from) when from.equals(source) && phase != FollowerPhase.COMPARING -> {
                heardMs = nowMs;
                retryTimer.extend(nowMs);
                report(nowMs); // The source must not take this server for dead meanwhile.
            }
            case Event.Cut(Position end) -> {
                self.logEnds(end.index());
                self.setLosesWrites(false);
                goOn(FollowerPhase.BUSY, nowMs);
            }
            case Event.Installed(Position at) -> {
                replacing = false;
                self.logBegins(at.index());
                self.descend(branches);
                goOn(FollowerPhase.BUSY, nowMs);
            }
            case Event.Failed(String reason) -> breakDown(reason);
            case Event.Recovered recovered when phase == FollowerPhase.BROKEN -> {
                self.say("retrying replication after a failure to write the database file");
                goOn(FollowerPhase.BROKEN, nowMs);
            }
            case Event.Answered(Register current, long asked) -> {
                return learn(current, nowMs);
            }
            case Event.Received(ServerId from, Message message) -> {
                return receive(from, message, nowMs);
            }
            case Event.Promote promote -> {
                return isFit(promote.force()) ? PromotingRole.begin(self, connected, Warrant.of(promote), promote.reason(), nowMs) : this;
            }
            case Event.Appoint(String reason) -> {
                return isFit(false) ? PromotingRole.begin(self, connected, Warrant.APPOINTMENT, reason, nowMs) : this;
            }
            case Event.Succeed(String reason) -> {
                return isFit(false) ? PromotingRole.succeed(self, connected, reason, nowMs) : this;
            }
            case Event.SwitchOver switchOver -> self.warn("no switchover: this server is not active; to see which one is, run: understudy status");
            case Event.Reached _, Event.Recovered _, Event.Arriving _, Event.Connected _, Event.Written _, Event.Drained _, Event.Policy _,
                    Event.Unanswered _, Event.Demote _, Event.Replaced _, Event.Stop _, Event.Forget _ -> { }
        }
        return this;
    }

    /** Whether the copy may be that of an active server; if not, that is said. */
    private boolean isFit(boolean force) {
        String obstacle = self.settings.isReplica() ? "this server is a read-only replica (see --replica); promote a backup instead"
                : phase == FollowerPhase.BUSY ? "this server is still resynchronizing with " + source + "; try again when it has finished"
                : phase == FollowerPhase.BROKEN && !force ? trouble
                : null;
        if (obstacle != null) {
            self.warn("not promoted: " + obstacle);
        }
        return obstacle == null;
    }

    private Role learn(Register current, long nowMs) {
        self.learn(current);
        ServerId active = current.epoch().active();
        if (current.version() == 0 || current.epoch().compareTo(self.seen()) < 0) {
            return this;
        }
        if (active.equals(self.id)) {
            return self.settings.beginning() == InitialRole.REGISTERED && !isSetBack() && isFit(false)
                    ? PromotingRole.begin(self, connected, Warrant.EVIDENCE, "the failover register names this server as active", nowMs) : this;
        }
        if (!active.equals(source) && !isLed) {
            follow(active, nowMs);
        }
        return this;
    }

    /** Whether this copy is not what it was when the register said that this server is active; if so, that is said once. */
    private boolean isSetBack() {
        String obstacle = "not active again: " + ParticipantState.LOSS + "; to accept the loss, run: understudy promote --force";
        if (self.hasLost() && !activity.text().endsWith(obstacle)) {
            self.warn(obstacle);
            show(RoleStatus.Condition.BROKEN, "broken: " + obstacle);
        }
        return self.hasLost();
    }

    /** Begins from the beginning, as after any loss of connection; what is being done to the own copy is done first. */
    private void restart(long nowMs) {
        followers.setSure(false);
        if (phase == FollowerPhase.BUSY || phase == FollowerPhase.BROKEN) {
            return;
        }
        if (source == null || !connected.contains(source)) {
            phase = FollowerPhase.ALONE;
            retryTimer.end();
            show(RoleStatus.Condition.WAITING, source == null ? "no active server to follow"
                    : "not connected to " + source + (hasResigned(source) ? ", which " + RoleStatus.RESIGNED : ""));
        } else {
            if (handOver != null && handOver.register().epoch().active().equals(source)) {
                self.send(source, handOver);
            }
            if (replacing) {
                branches = List.of();
                copy(nowMs);
            } else {
                compare(self.log.first().index(), self.log.last().index(), nowMs);
            }
        }
    }

    private void copy(long nowMs) {
        show(RoleStatus.Condition.WAITING, "copying from " + source);
        ask(FollowerPhase.COPYING, new Message.Copy(self.seen(), self.settings.isReplica()), nowMs);
    }

    /** Begins anew after a phase that nothing else ends. */
    private void goOn(FollowerPhase ended, long nowMs) {
        if (phase == ended) {
            phase = FollowerPhase.ALONE;
        }
        restart(nowMs);
    }

    /** Asks again what was not answered, begins anew when a source has fallen silent, and looks who is active when there is no source. */
    private void retry(long nowMs) {
        if (nowMs - heartbeatMs >= self.timing.heartbeatMs()) {
            heartbeatMs = nowMs;
            followers.mark(nowMs);
            followers.forgetGone(nowMs);
            followers.advance();
        }
        if (retryTimer.isOver(nowMs) || phase == FollowerPhase.STREAMING && nowMs - heardMs >= self.timing.answerLimitMs()) {
            restart(nowMs);
        }
        if (nowMs - Math.max(lookedMs, heardMs) >= self.timing.lookMs()) { // Its source tells it what the register says.
            lookedMs = nowMs;
            self.add(new Effect.ReadRegister());
        }
        noteStaleness(nowMs);
    }

    /** Asks the source for nothing more, which would cancel its resignation. */
    private void rest() {
        if (phase != FollowerPhase.BUSY && phase != FollowerPhase.BROKEN) {
            phase = FollowerPhase.ALONE;
            retryTimer.end();
            followers.setSure(false);
            show(RoleStatus.Condition.WAITING, source + " " + RoleStatus.RESIGNED);
        }
    }

    private boolean hasResigned(ServerId server) {
        return server.equals(self.seen().active()) && self.resignations.received() != null;
    }

    private void noteStaleness(long nowMs) {
        if (phase != FollowerPhase.ALONE && phase != FollowerPhase.BROKEN) {
            followedMs = nowMs;
        }
        boolean isStaleNow = nowMs - followedMs >= (self.timing.leaseMs() > 0 ? self.timing.leaseMs() : STALE_WITHOUT_LEASE_MS);
        if (isStaleNow != isStale) {
            isStale = isStaleNow;
            show(activity.condition(), activity.text());
        }
    }

    private void ask(FollowerPhase next, Message question, long nowMs) {
        phase = next;
        retryTimer.begin(nowMs);
        self.send(source, question);
    }

    private void compare(long from, long to, long nowMs) {
        show(RoleStatus.Condition.WAITING, "comparing with " + source);
        ask(FollowerPhase.COMPARING, search.ask(from, to), nowMs);
    }

    private Role receive(ServerId from, Message message, long nowMs) {
        if (message instanceof Message.HandOver(Epoch epoch, Register register, Position end)) {
            boolean isNews = register.epoch().active().equals(self.id) && register.isAfter(self.register());
            return isNews && phase != FollowerPhase.BUSY && self.log.holds(end) ? PromotingRole.takeOver(self, connected, register, nowMs) : this;
        }
        if (message instanceof Message.Committed(Epoch epoch, long index, boolean isSure, Register register) && epoch.active().equals(from)) {
            self.learn(register);
            if ((!from.equals(source) || hasResigned(from)) && !isLed) {
                follow(from, nowMs);
            }
        }
        if (message instanceof Message.Follow question && from.equals(self.seen().active()) && (question.isPromoting() || !from.equals(source)) && !isLed) {
            if (question.isPromoting()) { // It wants to be active again.
                self.resignations.confirm(question);
            }
            follow(from, nowMs);
        }
        if (message instanceof Message.Start(Epoch _, boolean replica, Position last) && !replica && self.isOwnEpoch() && !self.hasLost()) {
            sendTail(from, last);
        }
        if (from.equals(source)) {
            hear(message, nowMs);
        }
        if (phase != FollowerPhase.BUSY) {
            followers.hear(from, message, nowMs);
        }
        return this;
    }

    /** Nobody has been active since this server was. A standby that is being promoted needs its last records. */
    private void sendTail(ServerId candidate, Position after) {
        List<? extends LogEntry> entries = self.log.holds(after) ? self.log.read(after.index(), self.log.last().index()) : List.of();
        if (!entries.isEmpty()) {
            self.send(candidate, new Message.Records(self.seen(), after, entries, self.released()));
        }
    }

    private void hear(Message message, long nowMs) {
        heardMs = nowMs;
        switch (message) {
            case Message.Common(Epoch epoch, long asked, Position position, boolean behind, List<Ancestry.Branch> ofSource) -> {
                if (phase == FollowerPhase.COMPARING && search.isAsked(asked)) {
                    handOver = null;
                    branches = ofSource;
                    retryTimer.answered();
                    compared(position, behind, nowMs);
                }
            }
            case Message.Contents(Epoch epoch, Position at, Object contents) when phase == FollowerPhase.COPYING -> install(at, contents, nowMs);
            case Message.Records(Epoch epoch, Position before, List<? extends LogEntry> entries, long upTo) -> {
                if (phase == FollowerPhase.STREAMING) {
                    handOver = null;
                    if (activity.condition() != RoleStatus.Condition.WORKING) {
                        show(RoleStatus.Condition.WORKING, "following " + source);
                    }
                    retryTimer.answered();
                    reports.learn(upTo, false);
                    append(before, entries, nowMs);
                }
            }
            case Message.Committed(Epoch epoch, long index, boolean isSure, Register register) -> {
                self.learn(register);
                if (phase == FollowerPhase.STREAMING) {
                    followers.setSure(isSure);
                    retryTimer.answered();
                    reports.learn(index, isSure);
                    report(nowMs);
                }
            }
            case Message.AskAgain _ when phase == FollowerPhase.STREAMING -> restart(nowMs);
            case Message.Resigned _ when hasResigned(source) -> rest();
            case Message.Contents _, Message.AskAgain _, Message.Follow _, Message.Start _, Message.Copy _, Message.Held _, Message.HandOver _,
                    Message.Resigned _, Message.Superseded _ -> { }
        }
    }

    /** Narrows the search for the last common position, or acts on it. */
    private void compared(Position common, boolean behind, long nowMs) {
        if (behind && !self.log.last().equals(common)) {
            // Asked again after a while, as if it had not answered: what only this server has may be committed.
            retryTimer.begin(nowMs);
            show(RoleStatus.Condition.WAITING, "waiting for " + source + ", which is behind");
            return;
        }
        switch (search.read(common)) {
            case DivergenceSearch.Finding.Nothing nothing -> copy(nowMs);
            case DivergenceSearch.Finding.Outdated outdated -> restart(nowMs);
            case DivergenceSearch.Finding.Between(long from, long to) -> compare(from, to, nowMs);
            case DivergenceSearch.Finding.Found(Position found) -> {
                if (found.index() < self.log.last().index()) {
                    cut(found, nowMs);
                } else {
                    if (self.descend(branches)) {
                        // Replicas learn it in the same way, also one that has had its answer and is about to ask for records.
                        connected.stream().filter(peer -> !peer.equals(source)).forEach(peer -> self.send(peer, new Message.AskAgain(self.seen())));
                    }
                    stream(found, nowMs);
                }
            }
        }
    }

    private void cut(Position end, long nowMs) {
        Divergence.Verdict verdict = new Divergence(self, branches).onCut(end.index());
        if (verdict == Divergence.Verdict.KEEP) {
            keep();
            return;
        }
        phase = FollowerPhase.BUSY;
        retryTimer.end();
        show(RoleStatus.Condition.WAITING, "discarding records that " + source + " does not have");
        self.warn("discarding " + (self.log.last().index() - end.index()) + " records that " + source + " does not have, and saving them to a file"
                + "; understudy status names the file and the command to review it");
        followers.askAgain(nowMs);
        self.setLosesWrites(verdict == Divergence.Verdict.DISCARD_WRITES);
        self.giveUp(end.index());
        self.add(new Effect.Cut(end, self.ancestry().losesWrites()));
    }

    private void stream(Position from, long nowMs) {
        reports.begin();
        if (handOver == null) {
            show(RoleStatus.Condition.WORKING, "following " + source);
        } else {
            show(RoleStatus.Condition.WAITING, "handed over to " + source);
        }
        heardMs = nowMs;
        ask(FollowerPhase.STREAMING, new Message.Start(self.seen(), self.settings.isReplica(), from), nowMs);
    }

    private void install(Position at, Object contents, long nowMs) {
        retryTimer.end();
        Position own = self.log.last();
        if (!replacing && own.index() > 0 && !own.lineage().equals(at.lineage())) {
            breakDown("the database of " + source + " has an unrelated history, so it is not a copy of this one (lineage " + at.lineage() + ", here "
                    + own.lineage() + "); check that --sync-from or --group names the right server; if it does, and the local data is not needed, "
                    + "discard that with: understudy rejoin --replace");
            return;
        }
        Divergence.Verdict verdict = replacing ? Divergence.Verdict.DISCARD : new Divergence(self, branches).onCopy(at.index());
        if (verdict == Divergence.Verdict.KEEP) {
            keep();
            return;
        }
        phase = FollowerPhase.BUSY;
        followers.askAgain(nowMs);
        self.setLosesWrites(verdict == Divergence.Verdict.DISCARD_WRITES);
        self.makeRoom(at);
        self.add(new Effect.Install(at, contents, self.ancestry().losesWrites()));
    }

    private void append(Position before, List<? extends LogEntry> entries, long nowMs) {
        List<? extends LogEntry> news = reports.news(before, entries);
        if (news == null) {
            restart(nowMs);
        } else if (news.isEmpty()) {
            report(nowMs);
        } else {
            self.add(new Effect.Append(news));
        }
    }

    /** Tells the source what is on disk, for which writers wait there, and then shows what is committed, which may take a moment. */
    private void report(long nowMs) {
        if (phase == FollowerPhase.STREAMING) {
            reports.report(source, nowMs);
            if (reports.release(source)) {
                followers.advance();
            }
        }
    }

    /** Leaves everything as it is until there is another epoch, or a person decides. */
    private void keep() {
        phase = FollowerPhase.ALONE;
        retryTimer.end();
        String reason = source + " lacks committed writes that this server has, as if an older copy was restored there or both were active; "
                + (self.settings.isReplica() ? "" : "to keep them and discard what only " + source + " has, run here: understudy promote --force; ")
                + "to discard them, run: understudy rejoin --replace";
        self.warn(reason);
        show(RoleStatus.Condition.BROKEN, "broken: " + reason);
    }

    private void breakDown(String reason) {
        phase = FollowerPhase.BROKEN;
        retryTimer.end();
        trouble = reason;
        self.warn("replication stopped: " + reason + "; for advice, run: understudy status");
        show(RoleStatus.Condition.BROKEN, "broken: " + reason);
    }

    private void show(RoleStatus.Condition condition, String text) {
        activity = new Activity(condition, text);
        self.serve(new ClientService.Backup(text, isStale));
    }

    Activity activity() {
        boolean isCutOff = self.settings.isReplica() && phase == FollowerPhase.STREAMING && !followers.isSure();
        return isCutOff ? new Activity(RoleStatus.Condition.WAITING, "following " + source + ", which reports no active server") : activity;
    }

    ServerId source() {
        return source;
    }

    Followers followers() {
        return followers;
    }
}
