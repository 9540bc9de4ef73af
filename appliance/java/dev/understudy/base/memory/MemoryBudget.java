package dev.understudy.base.memory;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/**
 * The memory that a server may use beside its databases. Caches fill at most half of it. Above three quarters they are dropped, and clients are throttled.
 * When it is exceeded, the client that holds most is disconnected.
 */
public final class MemoryBudget {
    /** The end of every hint that advises more memory. */
    public static final String LARGER_HEAP = "a larger heap: -J-Xmx in its instance file, or -Xmx in UNDERSTUDY_JVM_OPTIONS";

    /** What an empty server takes. */
    private static final long BASE_BYTES = 12L << 20;
    /** The share of the remaining heap for the databases and the budget together. The collector and background work need the rest. */
    private static final int USABLE_PERCENT = 80;
    /** The share of the usable memory that the databases may fill. */
    private static final int DATA_LIMIT_PERCENT = 75;
    /** The share of that limit from which health warns. */
    private static final int DATA_WARNING_PERCENT = 75;
    /** The share of that limit for one row. Several threads may each hold its text at once, before anything is charged. */
    private static final int ROW_LIMIT_PERCENT = 7;
    /** The share of the usable memory that clients keep beside databases that are too large. */
    private static final int BUDGET_MIN_PERCENT = 15;
    // Shares of the budget.
    private static final int CACHES_LIMIT_PERCENT = 50;
    private static final int PRESSURE_PERCENT = 75;
    /** For the history, and again for the archive's backlog. Clients that hold less than this together are not disconnected. */
    private static final int PART_PERCENT = 25;
    /** For one message, which exists twice while it is joined, for one other server, and for the connections themselves. */
    private static final int SINGLE_LIMIT_PERCENT = 50;
    /** For the unanswered transactions of one client, and for those that wait for other servers. */
    private static final int WINDOW_PERCENT = 2;
    /** Reservations leave this much free for clients. Together they can always have as much, so that a flood of clients cannot lock an operator out. */
    private static final int WORK_MARGIN_PERCENT = 12;

    private final long usableBytes;
    private final long directBytes;
    private final AtomicLongArray bytesByUse = new AtomicLongArray(Use.values().length);
    private final AtomicLong usedBytes = new AtomicLong();
    private final Set<Account> connections = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isEvicting = new AtomicBoolean();
    private final AtomicLong evictions = new AtomicLong();
    private volatile Runnable cacheDropper = () -> { };

    /** @param usableBytes for the databases and the budget together */
    public MemoryBudget(long usableBytes) {
        this(usableBytes, usableBytes);
    }

    private MemoryBudget(long usableBytes, long directBytes) {
        this.usableBytes = usableBytes;
        this.directBytes = directBytes;
    }

    /** The budget for these limits of a JVM. Replies and caches may lie outside the heap, so all of it must fit there too. */
    public static MemoryBudget of(long heapBytes, long directBytes) {
        return new MemoryBudget(share(Math.max(heapBytes - BASE_BYTES, heapBytes / 2), USABLE_PERCENT), share(directBytes, USABLE_PERCENT));
    }

    /** For a program that serves no database. */
    public static MemoryBudget unlimited() {
        return new MemoryBudget(Long.MAX_VALUE);
    }

    private static long share(long bytes, int percent) {
        return bytes / 100 * percent;
    }

    /** An account of the server's own. */
    public Account open() {
        return new Account(this, reason -> { });
    }

    /**
     * An account that the budget may close.
     *
     * @param disconnect then frees the memory soon, and logs the reason that it is given. It runs on any thread, and must take no lock
     */
    public Account open(Consumer<String> disconnect) {
        Account account = new Account(this, disconnect);
        connections.add(account);
        return account;
    }

    /**
     * Opens an empty reservation.
     *
     * @param work the subject of a refusal, such as "the plan"
     */
    public Reservation reserve(String work) {
        return new Reservation(open(), work, null);
    }

    /** @throws NoRoomException if the budget has no room */
    public Reservation reserve(String work, long bytes) {
        Reservation reservation = reserve(work);
        reservation.grow(bytes);
        return reservation;
    }

    /** How much more the reservations may take, once the caches are dropped. */
    public long workRoomBytes() {
        return workRoomBytes(bytes(Use.CACHES));
    }

    private long workRoomBytes(long droppedBytes) {
        long marginBytes = share(limitBytes(), WORK_MARGIN_PERCENT);
        return Math.max(0, Math.max(freeBytes() + droppedBytes - marginBytes, marginBytes - bytes(Use.WORK)));
    }

    boolean admit(Account reservation, long moreBytes) {
        boolean isAdmitted = bookWork(reservation, moreBytes) || moreBytes <= workRoomBytes() && dropCaches() && bookWork(reservation, moreBytes);
        if (isAdmitted) {
            relieve();
        }
        return isAdmitted;
    }

    /** Synchronized, so that two reservations cannot take the same room. */
    private synchronized boolean bookWork(Account reservation, long moreBytes) {
        return moreBytes <= workRoomBytes(0) && reservation.book(Use.WORK, moreBytes);
    }

    void remove(Account account) {
        connections.remove(account);
    }

    /** Sets the action that releases all caches. It runs on any thread. */
    public void setCacheDropper(Runnable dropper) {
        cacheDropper = dropper;
    }

    void book(Use use, long deltaBytes) {
        bytesByUse.addAndGet(use.ordinal(), deltaBytes);
        if (use != Use.DATA) {
            usedBytes.addAndGet(deltaBytes);
        }
    }

    public long bytes(Use use) {
        return bytesByUse.get(use.ordinal());
    }

    /** The size beyond which the databases together do not grow. */
    public long dataLimitBytes() {
        return share(usableBytes, DATA_LIMIT_PERCENT);
    }

    public long rowLimitBytes() {
        return share(dataLimitBytes(), ROW_LIMIT_PERCENT);
    }

    /** Whether databases of this size are close enough to a limit that an operator should act. */
    public static boolean isNearlyFull(long dataBytes, long dataLimitBytes) {
        return dataBytes >= share(dataLimitBytes, DATA_WARNING_PERCENT);
    }

    /** The size of the budget. It shrinks as the databases grow. */
    public long limitBytes() {
        return Math.min(directBytes, Math.max(usableBytes - bytes(Use.DATA), share(usableBytes, BUDGET_MIN_PERCENT)));
    }

    public long partBytes() {
        return share(limitBytes(), PART_PERCENT);
    }

    /** The value of {@link #partBytes} when the databases are full. */
    public long partMinBytes() {
        return share(usableBytes - dataLimitBytes(), PART_PERCENT);
    }

    public long singleLimitBytes() {
        return share(limitBytes(), SINGLE_LIMIT_PERCENT);
    }

    public long windowBytes() {
        return share(limitBytes(), WINDOW_PERCENT);
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public long freeBytes() {
        return limitBytes() - usedBytes();
    }

    /** How much more the caches may take. */
    public long spareBytes() {
        return share(limitBytes(), CACHES_LIMIT_PERCENT) - usedBytes();
    }

    public boolean isUnderPressure() {
        return usedBytes() > share(limitBytes(), PRESSURE_PERCENT);
    }

    /** How many holders were disconnected. */
    public long evictions() {
        return evictions.get();
    }

    /** Returns whether there were any. */
    public boolean dropCaches() {
        boolean hasCaches = bytes(Use.CACHES) > 0;
        if (hasCaches) {
            cacheDropper.run();
        }
        return hasCaches;
    }

    /** Frees memory for one request, at the cost of the caches and of a client that holds more than the request needs. Returns whether there is enough. */
    public boolean makeRoom(long neededBytes) {
        if (neededBytes > freeBytes() && neededBytes <= limitBytes()) {
            dropCaches();
            evict(neededBytes);
        }
        return neededBytes <= freeBytes();
    }

    void relieve() {
        if (isUnderPressure()) {
            dropCaches();
            evict(0);
        }
    }

    private void evict(long neededBytes) {
        while (freeBytes() < neededBytes && evictableBytes() > partBytes() && isEvicting.compareAndSet(false, true)) {
            try {
                Account heaviest = heaviest(neededBytes);
                if (heaviest == null) {
                    return;
                }
                evictions.incrementAndGet();
                heaviest.evict("the memory budget of " + limitBytes() + " bytes is exhausted, and this client holds most ("
                        + heaviest.bytes() + " bytes)");
            } finally {
                isEvicting.set(false);
            }
        }
    }

    private long evictableBytes() {
        return bytes(Use.REQUESTS) + bytes(Use.REPLIES) + bytes(Use.MONITORS) + bytes(Use.SNAPSHOTS) + bytes(Use.LOCKS);
    }

    /** Null if none holds more than the minimum. Other servers count only when they hold too much together. */
    private Account heaviest(long minBytes) {
        long serverBytes = connections.stream().filter(account -> !account.isClient()).mapToLong(Account::bytes).sum();
        boolean sparesServers = serverBytes <= singleLimitBytes();
        if (sparesServers && evictableBytes() - serverBytes <= partBytes()) {
            return null;
        }
        return connections.stream().filter(account -> account.bytes() > minBytes && (account.isClient() || !sparesServers))
                .max(Comparator.comparingLong(Account::bytes)).orElse(null);
    }
}
