package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.transact.LockTable;
import dev.understudy.serve.transact.Writer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a lock held by one client of all members of a cluster together: the leader decides. The others tell it who is in line at them, after each request and now
 * and then, and hear who holds. A transaction that asserts a lock is decided by the leader too, so that whoever has lost a lock without having heard of it
 * changes nothing. A request for a lock names no database: of several clusters, that with the first name decides. Any thread may call.
 */
final class ClusterLocks {
    private static final int REPORT_PERIOD_MS = 1_000;
    /** When the leader has not answered for so long, nobody here holds a lock. */
    private static final int HOLD_LIMIT_MS = 3_000;
    /** When a member has said nothing for so long, nobody there holds a lock: longer than the time after which it knows that. */
    private static final int SILENCE_LIMIT_MS = 5_000;
    /** How long a new leader waits to hear who holds locks at the others: who is too late there may lose its lock to somebody else. */
    private static final int GATHERING_LIMIT_MS = 1_000;
    private static final String LAST_REQUEST = "last_request";
    private static final byte[] ASK = ClusterMessage.HOLDERS.alone();
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final LockTable table;
    private final ScheduledExecutorService timer;
    /** The cluster that decides, or null. */
    private final Supplier<Decider> decider;
    /** The other members by their starts, while this one leads. */
    private final Map<String, Other> others = new ConcurrentHashMap<>();
    private volatile boolean leads;
    private long leadsSinceMs;
    /** The last term whose leader has confirmed the holders here. */
    private long confirmedTerm;
    // What the leader was told last.
    private boolean isTelling;
    private boolean isAsked;
    private String toldLeader;
    private long toldVersion;
    private long toldAtMs;
    private long reports;

    /** The cluster whose leader decides on locks. */
    interface Decider {
        ClusterIdentity self();

        MemberSupervisor supervisor();

        boolean leads();

        /** The last term that has begun in this server's copy. */
        long term();

        /** Null when this server is no member. */
        MemberStatus status();

        long nowMs();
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
            soon(() -> {
                Decider cluster = decider.get();
                Member member = cluster == null ? null : cluster.supervisor().member();
                if (member != null) {
                    member.ask(other.server, ASK);
                }
            });
        }
    }

    ClusterLocks(LockTable table, ScheduledExecutorService timer, Supplier<Decider> decider) {
        this.table = table;
        this.timer = timer;
        this.decider = decider;
        table.tellOfRequests(() -> soon(this::look));
    }

    private void soon(Runnable action) {
        try {
            timer.execute(() -> Writer.guarded(action));
        } catch (RejectedExecutionException closing) {
            LOG.debug("nobody is told of locks any more");
        }
    }

    /** Finds out who decides now, and tells the leader who is in line here if it is time for that. */
    synchronized void look() {
        Decider cluster = decider.get();
        if (cluster == null) {
            others.clear();
            table.setDecidedElsewhere(false);
            return;
        }
        long nowMs = cluster.nowMs();
        if (leads != cluster.leads()) {
            leads = !leads;
            leadsSinceMs = nowMs;
            toldAtMs = nowMs;
            table.setDecidedElsewhere(true);
            others.values().forEach(Other::leave);
            others.clear();
            table.noteReleases(leads);
            confirmedTerm = leads ? cluster.term() : confirmedTerm;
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
            table.setDecidedElsewhere(nowMs - leadsSinceMs < GATHERING_LIMIT_MS && lacksReport(cluster));
            if (nowMs - leadsSinceMs > SILENCE_LIMIT_MS) {
                table.noteReleases(false);
            }
        } else {
            table.setDecidedElsewhere(true);
            if (nowMs - toldAtMs > HOLD_LIMIT_MS) {
                table.lose();
            }
            tellLeader(cluster, nowMs);
        }
    }

    /**
     * A term begins. Holders here keep their locks only if the previous leader knew of them: otherwise it may have granted those locks to others.
     *
     * @param previous the latest earlier term that may have had a leader
     */
    synchronized void termBegan(Decider cluster, long previous) {
        if (confirmedTerm < previous && cluster == decider.get()) {
            table.lose();
        }
        isAsked = true;
    }

    /** Whether a member that is reachable, or has confirmed an entry of this term, has yet to report its clients. */
    private boolean lacksReport(Decider cluster) {
        MemberStatus status = cluster.status();
        return status == null || status.members().stream()
                .filter(member -> (member.isConnected() || member.matchIndex() >= 0) && !member.id().equals(cluster.self().id()))
                .anyMatch(member -> others.values().stream().noneMatch(other -> other.server.equals(member.id())));
    }

    private void tellLeader(Decider cluster, long nowMs) {
        String leader = cluster.supervisor().leader();
        Member member = cluster.supervisor().member();
        LockTable.Lines lines = table.lines();
        boolean isDue = isAsked || lines.version() != toldVersion || nowMs - toldAtMs >= REPORT_PERIOD_MS || leader != null && !leader.equals(toldLeader);
        if (!isDue || isTelling || member == null || leader == null || leader.equals(cluster.self().id())) {
            return;
        }
        isTelling = true;
        isAsked = false;
        // A member that lags may be talking to the leader of a later term, which says nothing about the terms in between.
        long term = member.term() == cluster.term() ? member.term() : confirmedTerm;
        JsonWriter report = new JsonWriter().beginObject().name(ClusterMessage.LOCKS.word()).beginArray();
        report.value(cluster.self().id()).value(cluster.self().origin()).value(++reports);
        for (LockTable.Claim claim : lines.claims()) {
            report.beginArray().value(claim.number()).value(claim.lock()).value(claim.state().name()).value(claim.stole()).endArray();
        }
        member.ask(leader, report.endArray().name(LAST_REQUEST).value(lines.version()).endObject().toByteArray()).whenComplete((answer, failure) -> {
            boolean isTaken = failure == null && !Arrays.equals(answer, ClusterMessage.NO);
            answered(leader, term, lines.version(), nowMs, isTaken ? answer : null);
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
    synchronized void ask() {
        isAsked = true;
        soon(this::look);
    }

    /** Another member tells who is in line there; returns what to answer. The reader is at the array. */
    synchronized byte[] take(Decider cluster, JsonReader report) {
        look();
        if (!leads || cluster != decider.get()) {
            return ClusterMessage.NO;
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
            return ClusterMessage.NO;
        }
        other.lastReport = number;
        other.server = server;
        other.heardAtMs = cluster.nowMs();
        enter(other, report);
        other.lastRequest = ClusterMessage.extra(report.text(), LAST_REQUEST, other.clients.keySet().stream().reduce(other.lastRequest, Math::max));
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
                client.isLossUnheard = state == LockTable.ClaimState.HOLDS && !table.isUntouched(lock);
                table.enter(client, new LockTable.Claim(number, lock, state, stole));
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
    enum Verdict {
        HOLDS, LOST,
        /** The member has yet to report its clients, and the lock may have gone to another one. */
        UNREPORTED
    }

    /**
     * Only the deciding cluster knows better than the client's own member.
     *
     * @param origin the start of that member
     * @param number its number for the request. One that no report covers yet is a steal, which always succeeds
     */
    Verdict judge(Decider cluster, String origin, long number, String lock) {
        Other other = others.get(origin);
        if (cluster != decider.get()) {
            return Verdict.HOLDS;
        } else if (other == null) {
            return (leads ? table.isUntouched(lock) : !table.isHeld(lock)) ? Verdict.HOLDS : Verdict.UNREPORTED;
        }
        boolean isCovered = number <= other.lastRequest;
        Remote client = other.clients.get(number);
        return (client == null ? !isCovered : client.holds()) ? Verdict.HOLDS : Verdict.LOST;
    }
}
