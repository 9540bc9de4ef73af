package dev.understudy.serve.forward;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.transact.LockTable;
import dev.understudy.serve.transact.Writer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a lock to one client among all members: the leader decides. The others report their clients after each request and once a second, and get the
 * holders. The leader also decides a transaction that asserts a lock, so a client that has not heard of its loss changes nothing.
 * A request for a lock names no database, so the leader of one database decides all locks. Thread-safe.
 */
public final class SharedLocks {
    private static final int REPORT_PERIOD_MS = 1_000;
    /** When the leader has not answered for so long, nobody here holds a lock. */
    private static final int HOLD_LIMIT_MS = 3_000;
    /** When a member has said nothing for so long, nobody there holds a lock: longer than the time after which it knows that. */
    private static final int SILENCE_LIMIT_MS = 5_000;
    /** How long a new leader waits to hear who holds locks at the others: who is too late there may lose its lock to somebody else. */
    private static final int GATHERING_LIMIT_MS = 1_000;
    private static final String LAST_REQUEST = "last_request";
    private static final byte[] ASK = new JsonWriter().beginObject().name(ForwardMessage.HOLDERS).nullValue().endObject().toByteArray();
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final LockTable table;
    private final ScheduledExecutorService timer;
    /** Returns null if this server decides alone. */
    private final Supplier<Decider> decider;
    /** The other members by their starts, while this one leads. */
    private final Map<String, Other> others = new ConcurrentHashMap<>();
    private volatile boolean leads;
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
    private long reports;

    /** The database whose leader decides locks. Thread-safe. */
    public interface Decider extends Endpoint {
        /** The other server that leads, or null. */
        String otherLeader();

        boolean leads();

        /** The last term that has begun in this server's copy. */
        long term();

        /** Whether {@link #otherLeader} leads that term, and not a later one. */
        boolean isCurrent();

        /** Whether a member that a new leader should wait for has yet to report its clients. */
        boolean lacksReport(Predicate<String> hasReported);
    }

    /** Another member, as the leader sees it. */
    private final class Other {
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
            clients.values().forEach(client -> table.unlock(client, client.lock));
            clients.clear();
        }
    }

    /** A client of another member, in line for one lock. */
    private final class Remote implements LockTable.Client {
        private final Other other;
        private final String lock;
        /** Whether the client lost the lock and may not know it. It must hear {@code stolen} before it holds the lock again. */
        private volatile boolean isLossUnheard;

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
            isLossUnheard = true;
            tell();
        }

        boolean holds() {
            return table.isHeldBy(this, lock) && !isLossUnheard;
        }

        private void tell() {
            soon(() -> Optional.ofNullable(decider.get()).ifPresent(database -> database.ask(other.server, ASK)));
        }
    }

    public SharedLocks(LockTable table, ScheduledExecutorService timer, Supplier<Decider> decider) {
        this.table = table;
        this.timer = timer;
        this.decider = decider;
        table.tellOfRequests(() -> soon(this::look));
    }

    private void soon(Runnable action) {
        try {
            timer.execute(() -> Writer.guarded(action));
        } catch (RejectedExecutionException closing) {
            LOG.debug("lock update dropped because the database is closing");
        }
    }

    /** Finds out who decides now, and tells the leader who is in line here if it is time for that. */
    public synchronized void look() {
        Decider database = decider.get();
        if (database == null) {
            others.values().forEach(Other::leave);
            others.clear();
            table.expireWhen(() -> false);
            table.setDecidedElsewhere(false);
            return;
        }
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
            table.setDecidedElsewhere(true);
            others.values().forEach(Other::leave);
            others.clear();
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
            table.setDecidedElsewhere(true);
            if (nowMs - toldAtMs > HOLD_LIMIT_MS) {
                table.lose();
            }
            tellLeader(database, nowMs);
        }
    }

    /**
     * A term begins. Holders here keep their locks only if the previous leader knew of them: otherwise it may have granted those locks to others.
     *
     * @param previous the latest earlier term that may have had a leader
     */
    public synchronized void termBegan(Decider database, long previous) {
        if (confirmedTerm < previous && database == decider.get()) {
            table.lose();
        }
        isAsked = true;
    }

    private boolean hasReported(String member) {
        return others.values().stream().anyMatch(other -> other.server.equals(member));
    }

    private void tellLeader(Decider database, long nowMs) {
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
        report.value(database.id()).value(database.origin()).value(++reports);
        for (LockTable.Claim claim : lines.claims()) {
            report.beginArray().value(claim.number()).value(claim.lock()).value(claim.state().name()).value(claim.stole()).endArray();
        }
        database.ask(leader, report.endArray().name(LAST_REQUEST).value(lines.version()).endObject().toByteArray()).whenComplete((answer, failure) -> {
            // A grant that is this late would be revoked again at once.
            boolean isTaken = failure == null && !Arrays.equals(answer, ForwardMessage.NO) && database.nowMs() - nowMs < HOLD_LIMIT_MS;
            answered(leader, reportedTerm, lines.version(), nowMs, isTaken ? answer : null);
        });
    }

    /** @param answer who holds locks and who is not in line any more; null when the leader did not take the report */
    private synchronized void answered(String leader, long term, long version, long atMs, byte[] answer) {
        isTelling = false;
        if (answer != null && !leads) {
            toldLeader = leader;
            toldVersion = version;
            toldAtMs = atMs;
            JsonReader reader = new JsonReader(answer);
            reader.beginArray();
            reader.nextElement();
            Set<Long> holders = readNumbers(reader);
            reader.nextElement();
            if (table.decided(version, holders, readNumbers(reader))) {
                confirmedTerm = Math.max(confirmedTerm, term);
            }
            soon(this::look);
        }
    }

    private static Set<Long> readNumbers(JsonReader reader) {
        Set<Long> numbers = new HashSet<>();
        reader.beginArray();
        while (reader.nextElement()) {
            numbers.add(reader.readLong());
        }
        return numbers;
    }

    /** The leader has something to say of locks. */
    public synchronized void ask() {
        isAsked = true;
        soon(this::look);
    }

    /** Another member tells who is in line there; returns what to answer. The reader is at the array. */
    public synchronized byte[] take(Decider database, JsonReader report) {
        look();
        if (!leads || database != decider.get()) {
            return ForwardMessage.NO;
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
            return ForwardMessage.NO;
        }
        long lastRequest = ForwardMessage.extra(report.text(), LAST_REQUEST);
        other.lastReport = number;
        other.server = server;
        other.heardAtMs = database.nowMs();
        enter(other, report);
        other.lastRequest = lastRequest;
        other.isEntered = true;
        look();
        return answer(other);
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
                    client.isLossUnheard = state == LockTable.ClaimState.HOLDS && !table.isUntouched(lock);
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
                table.unlock(client.getValue(), client.getValue().lock);
            }
            return isGone;
        });
    }

    private byte[] answer(Other other) {
        JsonWriter holders = new JsonWriter().beginArray();
        JsonWriter gone = new JsonWriter().beginArray();
        other.clients.forEach((number, client) -> {
            if (client.holds()) {
                holders.value(number.longValue());
            } else if (table.isHeldBy(client, client.lock)) {
                // This answer tells it of its loss, and the next one grants the lock again.
                client.tell();
            } else if (!table.isInLine(client, client.lock)) {
                gone.value(number.longValue());
            }
        });
        return new JsonWriter().beginArray().raw(holders.endArray().toByteArray()).raw(gone.endArray().toByteArray()).endArray().toByteArray();
    }

    /** What a leader knows of a client that held a lock when its member forwarded a transaction. */
    public enum Verdict {
        HOLDS, LOST,
        /** The member has yet to report its clients, and the lock may have gone to another one. */
        UNREPORTED
    }

    /**
     * Only the deciding database knows better than the client's own member.
     *
     * @param origin the start of that member
     * @param number its number for the request. One that no report covers yet is a steal, which always succeeds
     */
    public Verdict judge(Decider database, String origin, long number, String lock) {
        Other other = others.get(origin);
        if (database != decider.get()) {
            return Verdict.HOLDS;
        } else if (other == null || !other.isEntered) {
            return (leads ? table.isUntouched(lock) : !table.isHeld(lock)) ? Verdict.HOLDS : Verdict.UNREPORTED;
        }
        boolean isCovered = number <= other.lastRequest;
        Remote client = other.clients.get(number);
        return (client == null ? !isCovered : client.holds()) ? Verdict.HOLDS : Verdict.LOST;
    }
}
