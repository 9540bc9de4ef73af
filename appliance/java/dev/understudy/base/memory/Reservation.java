package dev.understudy.base.memory;

/**
 * Memory for one piece of the server's own work, such as a plan or a page. The work grows the reservation before it allocates, and closes it
 * when the memory is garbage. Growing may drop caches, so the caller must not hold the lock of a cache.
 */
public final class Reservation implements AutoCloseable {
    private final Account account;
    private final String work;
    /** Null unless this is a {@link #part}. */
    private final Reservation whole;
    // The reservation and all its parts lock the account.
    private long bytes;
    private boolean isClosed;

    Reservation(Account account, String work, Reservation whole) {
        this.account = account;
        this.work = work;
        this.whole = whole;
    }

    /** For a command that runs without a server, and may use the heap of its own process. */
    public static Reservation ofProgram() {
        return MemoryBudget.of(Runtime.getRuntime().maxMemory(), Long.MAX_VALUE).reserve("the command");
    }

    /** For work that must not be refused, and is small. */
    public static Reservation unlimited() {
        return MemoryBudget.unlimited().reserve("the command");
    }

    /** An empty part of this reservation, for memory that is released earlier. It ends with this one at the latest. */
    public Reservation part() {
        return new Reservation(account, work, this);
    }

    public long bytes() {
        synchronized (account) {
            return bytes;
        }
    }

    /** By how much it could grow at the moment. */
    public long roomBytes() {
        return account.budget().workRoomBytes();
    }

    /** Returns false, and keeps its size, if the budget has no room. A closed reservation never grows. */
    public boolean tryGrow(long moreBytes) {
        if (!account.budget().admit(account, moreBytes)) {
            return false;
        } else if (!count(moreBytes)) {
            account.add(Use.WORK, -moreBytes);
            return false;
        }
        return true;
    }

    /** Returns false if it is closed. */
    private boolean count(long deltaBytes) {
        synchronized (account) {
            boolean isOpen = !isClosed && (whole == null || whole.count(deltaBytes));
            bytes += isOpen ? deltaBytes : 0;
            return isOpen;
        }
    }

    /** @throws NoRoomException if the budget has no room. The reservation keeps its size */
    public void grow(long moreBytes) {
        if (!tryGrow(moreBytes)) {
            throw refusal(moreBytes);
        }
    }

    /** The error for work that has found out by itself that it would have to grow by more than {@link #roomBytes}. */
    public NoRoomException refusal(long moreBytes) {
        long heldBytes = account.bytes();
        return new NoRoomException(work, heldBytes + moreBytes, heldBytes + roomBytes(), account.budget().bytes(Use.WORK) - heldBytes);
    }

    public void shrink(long lessBytes) {
        if (count(-lessBytes)) {
            account.add(Use.WORK, -lessBytes);
        }
    }

    /** Grows or shrinks to this size. */
    public void resize(long totalBytes) {
        long deltaBytes = totalBytes - bytes();
        if (deltaBytes > 0) {
            grow(deltaBytes);
        } else {
            shrink(-deltaBytes);
        }
    }

    /** Releases everything. May be called again, and on any thread. */
    @Override
    public void close() {
        synchronized (account) {
            shrink(bytes);
            isClosed = true;
        }
        if (whole == null) {
            account.close();
        }
    }
}
