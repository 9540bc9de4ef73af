package dev.understudy.endtoend.nemesis;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks the safety properties of a history in one pass. The history may be incomplete, so the check can run after every step. */
final class HistoryChecker {
    static final long STALL_LIMIT_MS = 5_000;
    /** Servers may be ok this long before the next acknowledgement, because clients need time to find them. */
    private static final long RECONNECT_ALLOWANCE_MS = 3_000;
    /** Servers update the index in _Server ten times a second, not with every commit. */
    private static final long INDEX_LAG_LIMIT_MS = 500;
    private static final int REPORT_LIMIT_PER_CHECK = 3;

    private final List<Violation> violations = new ArrayList<>();
    private final SerialOrder order = new SerialOrder(this::report);
    private final Map<String, Long> connectionPositions = new HashMap<>();
    private final Map<Long, Event.Acknowledged> fencedWrites = new TreeMap<>();
    private final Map<String, Event.Replica> replicas = new HashMap<>();
    /** For each monitor, its position when it last saw an index. */
    private final Map<String, Long> downloadFloors = new HashMap<>();
    /** For each write, the highest index that any client had seen when the write started. */
    private final Map<Long, Long> indexFloors = new HashMap<>();
    private final Map<String, IndexDebt> indexDebts = new HashMap<>();
    private long highestIndex;
    private long lastProgressMs;
    private boolean isPaused;
    /** The first sample of the current stall in which all servers were ok too late, or null. */
    private History.Entry falseHealth;

    /** An index that a leader has to report, and has not reported since the given time. */
    private record IndexDebt(long index, long sinceMs) {}

    private HistoryChecker() {
    }

    /** Returns the first few violations of each property. */
    static List<Violation> check(List<History.Entry> history) {
        HistoryChecker checker = new HistoryChecker();
        for (History.Entry entry : history) {
            checker.checkStall(entry.timeMs());
            checker.take(entry);
        }
        checker.order.checkChain();
        checker.checkLocks();
        return checker.violations;
    }

    private void report(Violation violation) {
        if (violations.stream().filter(earlier -> earlier.check() == violation.check()).count() < REPORT_LIMIT_PER_CHECK) {
            violations.add(violation);
        }
    }

    private void take(History.Entry entry) {
        switch (entry.event()) {
            case Event.Invoked invoked -> {
                order.invoked(invoked.write());
                indexFloors.put(invoked.write(), highestIndex);
            }
            case Event.Acknowledged write -> {
                acknowledged(write);
                progress(entry.timeMs());
            }
            case Event.Refused refused -> order.refused(refused.write(), refused.error());
            case Event.Read read -> read(read);
            case Event.Replica replica -> replica(replica);
            case Event.IndexSeen seen -> indexSeen(seen);
            case Event.LeaderIndex leader -> leaderIndex(leader, entry.timeMs());
            case Event.HealthSample sample -> {
                boolean isStalled = !isPaused && entry.timeMs() - lastProgressMs > STALL_LIMIT_MS;
                if (isStalled && falseHealth == null && sample.health().values().stream().allMatch(Node.OK::equals)) {
                    falseHealth = entry;
                }
            }
            case Event.WritersPaused pause -> {
                isPaused = pause.isPaused();
                progress(entry.timeMs());
            }
            case Event.RolledBack rollback -> rollBack(rollback.state());
            case Event.Saved saved -> order.checkSaved(saved.writes());
            case Event.Dump dump -> order.checkDump(dump);
            case Event.Granted _, Event.Note _ -> { }
        }
    }

    private void rollBack(State state) {
        order.rollBack(state);
        checkLocks();
        Stream.of(fencedWrites, replicas, downloadFloors, indexFloors, indexDebts).forEach(Map::clear);
        highestIndex = 0;
    }

    private void acknowledged(Event.Acknowledged write) {
        State after = write.before().after(write.write());
        order.observe(write.before(), Check.WRITES, write.connection());
        order.observe(after, Check.WRITES, write.connection());
        connectionPositions.merge(write.connection(), after.n(), Math::max);
        if (write.grant() != Event.UNFENCED) {
            fencedWrites.put(after.n(), write);
        }
    }

    private void read(Event.Read read) {
        order.observe(read.state(), Check.READS, read.connection());
        long floor = connectionPositions.merge(read.connection(), read.state().n(), Math::max);
        if (read.state().n() < floor) {
            report(new Violation(Check.READS, read.connection() + " read position " + read.state().n() + " after " + floor));
        }
    }

    private void replica(Event.Replica replica) {
        State state = replica.state();
        order.observe(state, Check.MONITORS, replica.connection());
        if (replica.rows() != state.n() || replica.rowSum() != state.sum()) {
            report(new Violation(Check.MONITORS, "the rows of a replica do not match its state: " + replica));
        }
        Event.Replica previous = replicas.put(replica.monitor(), replica);
        long floor = replica.isDownload() || previous == null ? downloadFloors.getOrDefault(replica.monitor(), 0L) : previous.state().n();
        if (state.n() < floor) {
            report(new Violation(Check.MONITORS, "a replica moved back from position " + floor + ": " + replica));
        }
    }

    /** The index that a monitor sees before its replica is on that connection says nothing about the replica. */
    private void indexSeen(Event.IndexSeen seen) {
        highestIndex = Math.max(highestIndex, seen.index());
        Event.Replica replica = replicas.get(seen.monitor());
        if (replica != null && replica.connection().equals(seen.connection())) {
            downloadFloors.put(seen.monitor(), replica.state().n());
        }
    }

    /** A deposed leader may not know it yet. So a leader is held only to the indexes that clients had seen before its latest write started. */
    private void leaderIndex(Event.LeaderIndex leader, long timeMs) {
        IndexDebt debt = indexDebts.computeIfAbsent(leader.server(), _ -> new IndexDebt(indexFloors.getOrDefault(leader.state().last(), 0L), timeMs));
        if (leader.index() >= debt.index) {
            indexDebts.remove(leader.server());
        } else if (timeMs - debt.sinceMs > INDEX_LAG_LIMIT_MS) {
            report(new Violation(Check.INDEX, "the leader " + leader.server() + " reported index " + leader.index() + " after clients had seen " + debt.index));
            indexDebts.remove(leader.server());
        }
        highestIndex = Math.max(highestIndex, leader.index());
    }

    private void progress(long timeMs) {
        lastProgressMs = timeMs;
        falseHealth = null;
    }

    private void checkStall(long timeMs) {
        if (falseHealth != null && timeMs - falseHealth.timeMs() > RECONNECT_ALLOWANCE_MS) {
            report(new Violation(Check.HEALTH, "no write was acknowledged from " + lastProgressMs + " to " + timeMs + " ms, but all were ok: " + falseHealth));
            falseHealth = null;
        }
    }

    private void checkLocks() {
        Set<Long> ended = new HashSet<>();
        Event.Acknowledged previous = null;
        for (Event.Acknowledged write : fencedWrites.values()) {
            if (previous != null && previous.grant() != write.grant()) {
                ended.add(previous.grant());
                if (ended.contains(write.grant())) {
                    report(new Violation(Check.LOCKS, "a grant was used again after another one: " + previous + ", then " + write));
                }
            }
            previous = write;
        }
    }
}
