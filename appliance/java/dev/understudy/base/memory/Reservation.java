package dev.understudy.base.memory;

/**
 * Memory for one piece of the server's own work, such as a plan or a page. The work grows the reservation before it allocates, and closes it when the memory is garbage.
 * Growing may drop caches, so the caller must not hold the lock of a cache.
 */
public final class Reservation implements AutoCloseable {
    private final Account account;
    private final String work;

    Reservation(Account account, String work) {
        this.account = account;
        this.work = work;
    }

    public long bytes() {
        return account.bytes();
    }

    /** Returns false, and keeps its size, if the budget has no room. A closed reservation never grows. */
    public boolean tryGrow(long moreBytes) {
        return account.budget().admit(account, moreBytes);
    }

    /** @throws NoRoomException if the budget has no room. The reservation keeps its size */
    public void grow(long moreBytes) {
        if (!tryGrow(moreBytes)) {
            MemoryBudget budget = account.budget();
            throw new NoRoomException(work, bytes() + moreBytes, bytes() + budget.workRoomBytes(), budget.bytes(Use.WORK) - bytes());
        }
    }

    public void shrink(long lessBytes) {
        account.add(Use.WORK, -lessBytes);
    }

    /** Releases everything. May be called again, and on any thread. */
    @Override
    public void close() {
        account.close();
    }
}
