package dev.understudy.serve.forward;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.forward.SharedLocks.Decider;
import dev.understudy.serve.forward.SharedLocks.Verdict;
import dev.understudy.serve.transact.LockTable;
import dev.understudy.serve.transact.Writer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a lock to one client among the members of one database: the leader decides. The others report their clients after each request and once a second,
 * and get the holders. The leader also decides a transaction that asserts a lock, so a client that has not heard of its loss changes nothing. Thread-safe.
 */
final class DatabaseLocks {
    private static final int REPORT_PERIOD_MS = 1_000;
    /** When the leader has not answered for so long, nobody here holds a lock. */
    private static final int HOLD_LIMIT_MS = 3_000;
    /** For so long after a loss, the former holder's member may still count it as the holder. The margin is for clocks that run at different rates. */
    private static final int CONTEST_LIMIT_MS = HOLD_LIMIT_MS + 100;
    /** When a member has said nothing for so long, nobody there holds a lock: longer than the time after which it knows that. */
    private static final int SILENCE_LIMIT_MS = 5_000;
    /** How long a new leader waits for the members to report their holders. A holder that is reported later may lose its lock. */
    private static final int GATHERING_LIMIT_MS = 1_000;
    private static final String LAST_REQUEST = "last_request";
    /** Every report has this member. Only a leader of release 1.1.0 reads it. */
    private static final String EVERY_DATABASE = "every_database";
    private static final byte[] ASK = new JsonWriter().beginObject().name(ForwardMessage.HOLDERS).nullValue().endObject().toByteArray();
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Decider database;
    private final LockTable table;
    private final AtomicLong reports;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean isLookDue = new AtomicBoolean();
    private final Map<LockTable.Client, Grant> grants = new ConcurrentHashMap<>();
    /** The clients of other members that have lost a lock recently. */
    private final Set<Remote> losers = ConcurrentHashMap.newKeySet();
    /** The other members by their starts, while this one leads. */
    private final Map<String, Other> others = new ConcurrentHashMap<>();
    private volatile boolean leads;
    /** When the holders here lose their locks, unless the leader confirms them again. */
    private volatile long leaseEndMs;
    private boolean isClosed;
    private boolean isCatchingUp;
    /** As in the leader's last decision. */
    private Set<String> contested = Set.of();
    private long leadsSinceMs;
    private long lookedAtMs;
    /** After a pause, a leader grants nothing until it has had time to hear of a successor. */
    private long doubtsUntilMs = Long.MIN_VALUE;
    /** The last term whose leader has confirmed the holders here. */
    private long confirmedTerm;
    // What the leader was told last.
    private boolean isTelling;
    private boolean isAsked;
    private String toldLeader;
    private long toldVersion;
    private long toldAtMs;

    /** A client that waits for {@link #whenGrantable}. */
    private record Grant(LockTable.Client client, String lock, Runnable action) {}

    /** Another member, as the leader sees it. */
    private static final class Other {
        /** Its id, which changes if it repairs itself. */
        private volatile String server;
        private final Map<Long, Remote> clients = new ConcurrentHashMap<>();
        private long lastReport;
        private long heardAtMs;
        /** The last request for a lock that its reports cover. */
        private volatile long lastRequest;
        /** False while its first report is being entered, which {@link #judge} does not wait for. */
        private volatile boolean isEntered;

        Other(String server) {
            this.server = server;
        }

        void leave() {
            clients.values().forEach(Remote::leave);
            clients.clear();
        }
    }

    /** A client of another member, in line for one lock. */
    private final class Remote implements LockTable.Client {
        private final Other other;
        private final String lock;
        /** Whether the client lost the lock and may not know it. It must hear {@code stolen} before it holds the lock again. */
        private volatile boolean isLossUnheard;
        private volatile long lostAtMs;

        Remote(Other other, String lock) {
            this.other = other;
            this.lock = lock;
        }

        @Override
        public void locked(String name) {
            tell();
        }

        @Override
        public void stolen(String name) {
            lose();
            tell();
        }

        void lose() {
            lostAtMs = database.nowMs();
            isLossUnheard = true;
            losers.add(this);
        }

        void leave() {
            table.unlock(this, lock);
            losers.remove(this);
        }

        boolean holds() {
            return table.isHeldBy(this, lock) && !isLossUnheard;
        }

        private void tell() {
            soon(() -> database.ask(other.server, ASK));
        }
    }

    /** @param reports numbers the reports of this start of the server */
    DatabaseLocks(Decider database, LockTable table, AtomicLong reports, ScheduledExecutorService timer) {
        this.database = database;
        this.table = table;
        this.reports = reports;
        this.timer = timer;
        this.leaseEndMs = database.nowMs() + HOLD_LIMIT_MS;
        table.setDecidedElsewhere(true);
        table.tellOfRequests(this::lookSoon);
    }

    Decider decider() {
        return database;
    }

    LockTable table() {
        return table;
    }

    /** Gives the table back, with only this server's clients in it. */
    synchronized void close() {
        isClosed = true;
        leaseEndMs = Long.MAX_VALUE;
        table.tellOfRequests(() -> { });
        table.expireWhen(() -> false);
        table.noteReleases(false);
        forgetOthers();
    }

    private void forgetOthers() {
        table.setDecidedElsewhere(true);
        others.values().forEach(Other::leave);
        others.clear();
    }

    private void lookSoon() {
        if (isLookDue.compareAndSet(false, true)) {
            soon(() -> {
                isLookDue.set(false);
                look();
            });
        }
    }

    private void soon(Runnable action) {
        try {
            timer.execute(() -> Writer.guarded(action));
        } catch (RejectedExecutionException closing) {
            LOG.debug("lock update dropped because the database is closing");
        }
    }

    /** Finds out who decides now, and tells the leader who is in line here if it is time for that. */
    synchronized void look() {
        if (isClosed) {
            return;
        }
        checkLease();
        long nowMs = database.nowMs();
        // A sole member can have no successor.
        boolean isContested = !others.isEmpty();
        if (isContested && nowMs - lookedAtMs > HOLD_LIMIT_MS) {
            // This process has paused, so the others' silence proves nothing.
            others.values().forEach(other -> other.heardAtMs = nowMs);
            doubtsUntilMs = nowMs + GATHERING_LIMIT_MS;
            table.setDecidedElsewhere(true);
        }
        lookedAtMs = nowMs;
        table.expireWhen(() -> isContested && database.nowMs() - nowMs > HOLD_LIMIT_MS);
        if (leads != database.leads()) {
            leads = !leads;
            leadsSinceMs = nowMs;
            toldAtMs = nowMs;
            leaseEndMs = leads ? Long.MAX_VALUE : nowMs + HOLD_LIMIT_MS;
            forgetOthers();
            table.noteReleases(leads);
            confirmedTerm = leads ? database.term() : confirmedTerm;
            // The rest can wait for the next look, unlike the writes behind this one.
            return;
        }
        if (leads) {
            others.values().removeIf(other -> {
                boolean isSilent = nowMs - other.heardAtMs > SILENCE_LIMIT_MS;
                if (isSilent) {
                    other.leave();
                }
                return isSilent;
            });
            table.setDecidedElsewhere(nowMs < doubtsUntilMs || nowMs - leadsSinceMs < GATHERING_LIMIT_MS && database.lacksReport(this::hasReported));
            if (nowMs - leadsSinceMs > SILENCE_LIMIT_MS) {
                table.noteReleases(false);
            }
        } else {
            tellLeader(nowMs);
        }
        catchUp();
    }

    /** Call before relying on a holder, because this process may have paused since the last look. */
    void checkLease() {
        if (database.nowMs() > leaseEndMs) {
            table.lose();
        }
    }

    /**
     * Runs an action once the leader has entered a holder's request, no former holder's member still counts that one as the holder, and this server shows
     * their writes. The second condition keeps a later leader from returning the lock to a former holder that never heard of its loss.
     */
    void whenGrantable(LockTable.Client client, String lock, Runnable action) {
        grants.put(client, new Grant(client, lock, action));
        lookSoon();
    }

    void withdraw(LockTable.Client client) {
        grants.remove(client);
    }

    /** One round serves all grants that are due. */
    private void catchUp() {
        long term = database.term();
        if (isCatchingUp || grants.isEmpty() || !isDecidedIn(term)) {
            return;
        }
        List<Grant> entered = grants.values().stream().filter(grant -> table.isDecided(grant.client, grant.lock)).toList();
        Set<String> waitedFor = leads ? contestedHere() : contested;
        List<Grant> due = entered.stream().filter(grant -> !waitedFor.contains(grant.lock)).toList();
        if (!due.isEmpty()) {
            isCatchingUp = true;
            database.catchUp().whenComplete((_, failure) -> soon(() -> caughtUp(due, term, failure == null)));
        }
    }

    private synchronized void caughtUp(List<Grant> due, long term, boolean hasSucceeded) {
        isCatchingUp = false;
        if (hasSucceeded && isDecidedIn(term)) {
            due.stream().filter(grant -> grants.remove(grant.client, grant)).forEach(grant -> grant.action.run());
            lookSoon();
        } else {
            database.later(this::lookSoon);
        }
    }

    /** Whether the holders here are those of the leader of a term, which is still the present one. */
    private boolean isDecidedIn(long term) {
        return term == database.term() && (leads ? database.leads() && table.isDecidedHere() : confirmedTerm >= term && database.otherLeader() != null);
    }

    private Set<String> contestedHere() {
        long nowMs = database.nowMs();
        // Under the table's lock, so that a new loss is not removed with the old one.
        synchronized (table) {
            losers.removeIf(client -> !client.isLossUnheard || nowMs - client.lostAtMs > CONTEST_LIMIT_MS);
            return losers.stream().map(client -> client.lock).collect(Collectors.toSet());
        }
    }

    /**
     * A term begins. Holders here keep their locks only if the previous leader knew of them: otherwise it may have granted those locks to others.
     *
     * @param previous the latest earlier term that may have had a leader
     */
    synchronized void termBegan(long previous) {
        if (confirmedTerm < previous) {
            table.lose();
        }
        isAsked = true;
    }

    private boolean hasReported(String member) {
        return others.values().stream().anyMatch(other -> other.server.equals(member));
    }

    private void tellLeader(long nowMs) {
        String leader = database.otherLeader();
        LockTable.Lines lines = table.lines();
        boolean isDue = isAsked || lines.version() != toldVersion || nowMs - toldAtMs >= REPORT_PERIOD_MS || leader != null && !leader.equals(toldLeader);
        if (!isDue || isTelling || leader == null) {
            return;
        }
        isTelling = true;
        isAsked = false;
        // A member that lags may be talking to the leader of a later term, which says nothing about the terms in between.
        long term = database.term();
        long reportedTerm = database.isCurrent() ? term : confirmedTerm;
        JsonWriter report = new JsonWriter().beginObject().name(ForwardMessage.LOCKS).beginArray();
        report.value(database.id()).value(database.origin()).value(reports.incrementAndGet());
        for (LockTable.Claim claim : lines.claims()) {
            report.beginArray().value(claim.number()).value(claim.lock()).value(claim.state().name()).value(claim.stole()).endArray();
        }
        report.endArray().name(LAST_REQUEST).value(lines.version()).name(EVERY_DATABASE).value(true).endObject();
        database.ask(leader, report.toByteArray()).whenComplete((answer, failure) -> {
            // A grant that is this late would be revoked again at once.
            boolean isInTime = failure == null && database.nowMs() - nowMs < HOLD_LIMIT_MS;
            answered(leader, reportedTerm, lines.version(), nowMs, isInTime ? LockDecision.read(answer) : null);
        });
    }

    /** @param decision null when the leader did not take the report */
    private synchronized void answered(String leader, long term, long version, long atMs, LockDecision decision) {
        isTelling = false;
        if (decision != null && !leads && !isClosed) {
            toldLeader = leader;
            toldVersion = version;
            toldAtMs = atMs;
            contested = decision.contested();
            table.decided(version, decision.holders(), decision.gone());
            leaseEndMs = atMs + HOLD_LIMIT_MS;
            confirmedTerm = Math.max(confirmedTerm, term);
            if (!contested.isEmpty() && grants.values().stream().anyMatch(grant -> contested.contains(grant.lock))) {
                database.later(this::ask);
            }
            lookSoon();
        }
    }

    /** The leader has something to say of locks. */
    synchronized void ask() {
        isAsked = true;
        lookSoon();
    }

    /** See {@link SharedLocks#take}. */
    synchronized byte[] take(JsonReader report) {
        look();
        if (!leads || isClosed) {
            return LockDecision.REFUSAL;
        }
        report.beginArray();
        report.nextElement();
        String server = report.readString();
        report.nextElement();
        String origin = report.readString();
        Other other = others.get(origin);
        if (other == null) {
            List<Other> before = others.values().stream().filter(one -> one.server.equals(server)).toList();
            before.forEach(Other::leave);
            others.values().removeAll(before);
            other = new Other(server);
            others.put(origin, other);
        }
        report.nextElement();
        long number = report.readLong();
        if (number <= other.lastReport) {
            return LockDecision.REFUSAL;
        }
        long lastRequest = ForwardMessage.extra(report.text(), LAST_REQUEST);
        other.lastReport = number;
        other.server = server;
        other.heardAtMs = database.nowMs();
        enter(other, report);
        other.lastRequest = lastRequest;
        other.isEntered = true;
        look();
        return decide(other).encode();
    }

    private void enter(Other other, JsonReader report) {
        Set<Long> there = new HashSet<>();
        while (report.nextElement()) {
            report.beginArray();
            report.nextElement();
            long number = report.readLong();
            report.nextElement();
            String lock = report.readString();
            report.nextElement();
            LockTable.ClaimState state = LockTable.ClaimState.valueOf(report.readString());
            report.nextElement();
            boolean stole = report.readBoolean();
            report.nextElement();
            there.add(number);
            Remote known = other.clients.computeIfAbsent(number, unknown -> {
                Remote client = new Remote(other, lock);
                // No local client may take the lock between these two steps.
                synchronized (table) {
                    if (state == LockTable.ClaimState.HOLDS && !table.isUntouched(lock)) {
                        client.lose();
                    }
                    table.enter(client, new LockTable.Claim(number, lock, state, stole));
                }
                return client;
            });
            if (state == LockTable.ClaimState.WAITS) {
                known.isLossUnheard = false;
            }
        }
        other.clients.entrySet().removeIf(client -> {
            boolean isGone = !there.contains(client.getKey());
            if (isGone) {
                client.getValue().leave();
            }
            return isGone;
        });
    }

    private LockDecision decide(Other other) {
        Set<Long> holders = new HashSet<>();
        Set<Long> gone = new HashSet<>();
        other.clients.forEach((number, client) -> {
            if (client.holds()) {
                holders.add(number);
            } else if (!table.isInLine(client, client.lock)) {
                gone.add(number);
            }
            if (client.isLossUnheard) {
                // This answer tells it of its loss, and the next report confirms that.
                client.tell();
            }
        });
        return new LockDecision(holders, gone, contestedHere());
    }

    /**
     * Judges the {@code assert} of another member's client.
     *
     * @param origin the start of that member
     * @param number its number for the request
     */
    Verdict judge(String origin, long number, String lock) {
        Other other = others.get(origin);
        if (other == null || !other.isEntered) {
            boolean isFree = leads ? table.isUntouched(lock) : !table.isHeld(lock);
            return isFree ? Verdict.HOLDS : Verdict.UNREPORTED;
        }
        boolean isCovered = number <= other.lastRequest;
        Remote client = other.clients.get(number);
        if (client == null) {
            return isCovered ? Verdict.LOST : Verdict.UNREPORTED;
        }
        return client.holds() ? Verdict.HOLDS : Verdict.LOST;
    }
}
