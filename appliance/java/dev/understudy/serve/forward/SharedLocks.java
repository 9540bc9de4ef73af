package dev.understudy.serve.forward;

import dev.understudy.data.json.JsonReader;
import dev.understudy.serve.transact.LockTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The locks of a server. A request for a lock names no database, so a {@link LockClaim} obtains it from the leader of each database that this server shares
 * with others. All servers take the databases in the same order, which prevents deadlock. Thread-safe.
 */
public final class SharedLocks {
    private final ScheduledExecutorService timer;
    private final Supplier<List<Decider>> deciders;
    private final LockTable first = new LockTable();
    /** A table keeps its position when databases come and go, so that clients keep their places in line. */
    private final List<LockTable> tables = new ArrayList<>(List.of(first));
    private final Set<LockClaim> claims = ConcurrentHashMap.newKeySet();
    private final AtomicLong reports = new AtomicLong();
    /** Empty while this server decides alone. */
    private volatile List<DatabaseLocks> databases = List.of();

    /** A database whose leader decides locks. Thread-safe. */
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

        /** Whether this server only copies the database, from one that takes no forwarded writes or locks. It must not hold up the other databases. */
        default boolean isMereCopy() {
            return false;
        }

        /** Completes once this server shows every write that the leader had executed before the call. If it fails, try again. */
        CompletableFuture<Void> catchUp();
    }

    /** What a leader knows of a client that held a lock when its member forwarded a transaction. */
    public enum Verdict {
        HOLDS, LOST,
        /** The member has yet to report this client, and the lock may have gone to another one. */
        UNREPORTED
    }

    /** @param deciders clusters before pairs, each by name */
    public SharedLocks(ScheduledExecutorService timer, Supplier<List<Decider>> deciders) {
        this.timer = timer;
        this.deciders = deciders;
    }

    /** See {@link LockTable#setSuspended}. */
    public void setSuspended(boolean now) {
        first.setSuspended(now);
    }

    LockTable firstTable() {
        return first;
    }

    List<DatabaseLocks> databases() {
        return databases;
    }

    Set<LockClaim> claims() {
        return claims;
    }

    /** Finds out who decides now, and does what is due in each database. */
    public void look() {
        refresh();
        databases.forEach(DatabaseLocks::look);
    }

    private synchronized void refresh() {
        List<Decider> all = deciders.get();
        List<Decider> writable = all.stream().filter(database -> !database.isMereCopy()).toList();
        List<Decider> now = writable.isEmpty() ? all : writable;
        List<DatabaseLocks> before = databases;
        int kept = 0;
        while (kept < now.size() && kept < before.size() && now.get(kept) == before.get(kept).decider()) {
            kept++;
        }
        if (kept == now.size() && kept == before.size()) {
            return;
        }
        before.subList(kept, before.size()).forEach(DatabaseLocks::close);
        List<DatabaseLocks> next = new ArrayList<>(before.subList(0, kept));
        for (int i = kept; i < now.size(); i++) {
            if (i == tables.size()) {
                tables.add(first.another());
            }
            next.add(new DatabaseLocks(now.get(i), tables.get(i), reports, timer));
        }
        databases = List.copyOf(next);
        if (next.isEmpty()) {
            first.setDecidedElsewhere(false);
        }
        claims.forEach(LockClaim::databasesChanged);
    }

    private Optional<DatabaseLocks> find(Decider database) {
        return databases.stream().filter(each -> each.decider() == database).findFirst();
    }

    /** See {@link DatabaseLocks#termBegan}. */
    public void termBegan(Decider database, long previous) {
        find(database).ifPresent(locks -> locks.termBegan(previous));
    }

    /** A leader has something to say of locks. */
    public void ask() {
        databases.forEach(DatabaseLocks::ask);
    }

    /** Another member tells who is in line there; returns what to answer. The reader is at the array. */
    public byte[] take(Decider database, JsonReader report) {
        refresh();
        return find(database).map(locks -> locks.take(report)).orElse(LockDecision.REFUSAL);
    }

    /** See {@link DatabaseLocks#judge}. */
    public Verdict judge(Decider database, String origin, long number, String lock) {
        return find(database).map(locks -> locks.judge(origin, number, lock)).orElse(Verdict.UNREPORTED);
    }
}
