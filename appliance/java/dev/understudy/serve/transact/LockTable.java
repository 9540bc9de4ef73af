package dev.understudy.serve.transact;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The lines for locks (RFC 7047 section 4.1.8 to 4.1.10). Of those who want a lock the first in line
 * holds it, unless the leader of a cluster decides that for all its members. Any thread may call; clients are told under the table's
 * own lock, so that each hears of its locks in order, and must not call back.
 */
public final class LockTable {
    /** Somebody who may hold locks; told by any thread. */
    public interface Client {
        /** The client holds the lock now. */
        void locked(String lock);

        /** The lock was taken away from the client. */
        void stolen(String lock);
    }

    /** How somebody stands in a line. */
    public enum ClaimState {
        WAITS,
        HOLDS,
        /** It has just taken the lock from whoever had it. */
        STEALS
    }

    /**
     * What another server has to know of somebody in line.
     *
     * @param number another one for each request for a lock
     * @param stole whether it came by stealing; then it leaves the line when it is robbed
     */
    public record Claim(long number, String lock, ClaimState state, boolean stole) {}

    /**
     * All who are in line, at one moment.
     *
     * @param version another one after each request
     */
    public record Lines(long version, List<Claim> claims) {}

    private static final class Waiter {
        private final long number;
        private final Client client;
        private final boolean stole;
        private boolean holds;
        /** Whether whoever decides elsewhere has yet to hear that the lock was stolen. */
        private boolean isNews;

        Waiter(long number, Client client, boolean stole) {
            this.number = number;
            this.client = client;
            this.stole = stole;
        }

        void set(String lock, boolean now) {
            if (now != holds) {
                holds = now;
                if (now) {
                    client.locked(lock);
                } else {
                    client.stolen(lock);
                }
            }
        }
    }

    /** A client is in a line at most once, and is found there by its hash code, which must not change. */
    private final Map<String, SequencedMap<Client, Waiter>> locks = new HashMap<>();
    private final AtomicLong numbers;
    /** The number of the last request. */
    private long requests;
    /** Whether nobody holds a lock. */
    private boolean suspended;
    /** Whether whoever holds a lock keeps it, and others get one only when {@link #decided} says so. */
    private boolean decidedElsewhere;
    private BooleanSupplier isExpired = () -> false;
    private Runnable listener = () -> {};
    /** The locks that a holder has released since {@link #noteReleases}; null while that is not recorded. */
    private Set<String> released;

    public LockTable() {
        this(new AtomicLong());
    }

    private LockTable(AtomicLong numbers) {
        this.numbers = numbers;
    }

    /** An empty table, whose requests have other numbers than those here. */
    public LockTable another() {
        return new LockTable(numbers);
    }

    /** Has somebody told after each request, under the table's own lock. */
    public synchronized void tellOfRequests(Runnable next) {
        listener = next;
    }

    private long request() {
        requests = numbers.incrementAndGet();
        listener.run();
        return requests;
    }

    /** Once the condition holds, another server may decide, as after {@link #setDecidedElsewhere}. A steal still succeeds. */
    public synchronized void expireWhen(BooleanSupplier condition) {
        isExpired = condition;
    }

    public synchronized boolean isDecidedHere() {
        return isFirstComeFirstServed();
    }

    private boolean isFirstComeFirstServed() {
        decidedElsewhere |= isExpired.getAsBoolean();
        return !suspended && !decidedElsewhere;
    }

    /**
     * From now on nobody holds a lock; or again whoever is the first in line, since the line stays. Those who lose or get one are told. Who asks meanwhile
     * gets in line: clients ask once, as soon as they are connected, which may be a moment before this server is active.
     */
    public synchronized void setSuspended(boolean now) {
        if (now != suspended) {
            suspended = now;
            settle();
        }
    }

    /** From now on another server decides who holds a lock, and until it has, those who hold one keep it; or this server decides again. */
    public synchronized void setDecidedElsewhere(boolean now) {
        if (now != decidedElsewhere) {
            decidedElsewhere = now;
            settle();
        }
    }

    private void settle() {
        if (suspended) {
            locks.forEach((lock, line) -> line.values().forEach(waiter -> waiter.set(lock, false)));
        } else if (!decidedElsewhere) {
            locks.forEach((lock, line) -> {
                Waiter holder = holderOrFirst(line);
                line.putFirst(holder.client, holder);
                holder.set(lock, true);
                line.values().forEach(waiter -> waiter.isNews = false);
            });
        }
    }

    /**
     * Puts a client in line for a lock.
     *
     * @param steal whether it is to be the first in line
     * @return whether the client holds the lock now
     */
    public boolean lock(Client client, String lock, boolean steal) {
        return lock(client, lock, steal, steal);
    }

    /** @param leavesIfRobbed see {@link Claim#stole} */
    public synchronized boolean lock(Client client, String lock, boolean steal, boolean leavesIfRobbed) {
        SequencedMap<Client, Waiter> line = locks.computeIfAbsent(lock, name -> LinkedHashMap.newLinkedHashMap(1));
        Waiter waiter = new Waiter(request(), client, leavesIfRobbed);
        if (steal) {
            rob(lock, line);
            line.putFirst(client, waiter);
            waiter.holds = !suspended;
            waiter.isNews = decidedElsewhere;
        } else {
            line.putLast(client, waiter);
            waiter.holds = line.size() == 1 && isFirstComeFirstServed();
        }
        return waiter.holds;
    }

    private static Waiter holderOrFirst(SequencedMap<Client, Waiter> line) {
        return line.values().stream().filter(waiter -> waiter.holds).findFirst().orElse(line.firstEntry().getValue());
    }

    private static void rob(String lock, SequencedMap<Client, Waiter> line) {
        if (!line.isEmpty()) {
            Waiter victim = holderOrFirst(line);
            if (victim.stole) {
                line.remove(victim.client);
            }
            victim.isNews = false;
            victim.set(lock, false);
        }
    }

    /** Takes a client out of the line for a lock; the first of those who are left is told that it holds the lock. */
    public synchronized void unlock(Client client, String lock) {
        SequencedMap<Client, Waiter> line = locks.get(lock);
        Waiter leaving = find(client, lock);
        if (leaving == null) {
            return;
        }
        line.remove(client);
        if (leaving.holds && released != null) {
            released.add(lock);
        }
        if (line.isEmpty()) {
            locks.remove(lock);
        } else if (isFirstComeFirstServed()) {
            Waiter next = line.firstEntry().getValue();
            next.holds = true;
            next.client.locked(lock);
        }
        request();
    }

    /** Whether a client is in line for a lock, be it the first or not. */
    public synchronized boolean isInLine(Client client, String lock) {
        return find(client, lock) != null;
    }

    public synchronized boolean isHeld(String lock) {
        return locks.containsKey(lock) && holderOrFirst(locks.get(lock)).holds;
    }

    public synchronized boolean isHeldBy(Client client, String lock) {
        return numberOfHolder(client, lock) != 0;
    }

    /** The number of the request by which a client holds a lock; 0 when it does not. */
    public synchronized long numberOfHolder(Client client, String lock) {
        Waiter waiter = find(client, lock);
        return waiter != null && waiter.holds ? waiter.number : 0;
    }

    private Waiter find(Client client, String lock) {
        return locks.containsKey(lock) ? locks.get(lock).get(client) : null;
    }

    // ---- with other servers ----

    /** Starts or stops recording which locks have had a holder. */
    public synchronized void noteReleases(boolean isOn) {
        released = isOn ? new HashSet<>() : null;
    }

    /** Whether nobody has held a lock since the recording started. False while nothing is recorded. */
    public synchronized boolean isUntouched(String lock) {
        return released != null && !released.contains(lock) && !isHeld(lock);
    }

    /** Whether a client holds a lock and the server that decides knows that; or is not in line for it. */
    public synchronized boolean isDecided(Client client, String lock) {
        Waiter waiter = find(client, lock);
        return waiter == null || waiter.holds && !waiter.isNews;
    }

    /** Who is in line, for the server that decides. */
    public synchronized Lines lines() {
        List<Claim> claims = new ArrayList<>();
        locks.forEach((lock, line) -> line.values().forEach(waiter -> claims.add(new Claim(waiter.number, lock,
                !waiter.holds ? ClaimState.WAITS : waiter.isNews ? ClaimState.STEALS : ClaimState.HOLDS, waiter.stole))));
        return new Lines(requests, claims);
    }

    /**
     * The other server has decided; those who lose or get a lock are told.
     *
     * @param version what it knew of the lines; later requests are not affected, and a later steal overrides the decision
     * @param holders the numbers of those who hold their locks
     * @param gone the numbers of those who are not in line any more
     */
    public synchronized void decided(long version, Set<Long> holders, Set<Long> gone) {
        locks.forEach((lock, line) -> {
            boolean isStolenSince = line.values().stream().anyMatch(waiter -> waiter.number > version && waiter.holds);
            line.values().stream().filter(waiter -> waiter.number <= version).forEach(waiter -> {
                waiter.isNews = false;
                waiter.set(lock, !suspended && !isStolenSince && holders.contains(waiter.number));
            });
        });
        locks.values().removeIf(line -> line.values().removeIf(waiter -> gone.contains(waiter.number)) && line.isEmpty());
    }

    /** Nobody knows who holds a lock now, so nobody here does. A steal that has yet to be decided stays. */
    public synchronized void lose() {
        locks.forEach((lock, line) -> line.values().stream().filter(waiter -> !waiter.isNews).forEach(waiter -> waiter.set(lock, false)));
    }

    /** Puts a client of another server in line. If it holds the lock already, it keeps that if nothing is decided yet and nobody else does. */
    public synchronized void enter(Client client, Claim claim) {
        if (claim.state == ClaimState.STEALS) {
            lock(client, claim.lock, true, claim.stole);
            return;
        }
        SequencedMap<Client, Waiter> line = locks.computeIfAbsent(claim.lock, name -> LinkedHashMap.newLinkedHashMap(1));
        Waiter waiter = new Waiter(request(), client, claim.stole);
        if (claim.state == ClaimState.HOLDS && decidedElsewhere && line.values().stream().noneMatch(other -> other.holds)) {
            line.putFirst(client, waiter);
            waiter.holds = true;
        } else {
            line.putLast(client, waiter);
            waiter.holds = line.size() == 1 && isFirstComeFirstServed();
        }
    }
}
