package dev.understudy.serve.transact;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The transactions that another server decides on, in the order of the numbers under which it knows them. Not safe for several threads. */
public final class UnansweredTransactions {
    /** How many there may be. */
    private static final int LIMIT_TRANSACTIONS = 100_000;
    /** How long their texts may be together; one that is longer may be there alone. */
    private static final long LIMIT_BYTES = 64L << 20;

    private final NavigableMap<Long, PendingTransaction> byNumber = new TreeMap<>();
    private final Map<PendingTransaction, Long> numbers = new HashMap<>();
    private long bytes;

    private static long sizeOf(PendingTransaction transaction) {
        return transaction.request().text().length;
    }

    /** Whether there is room for one more. */
    public boolean hasRoomFor(PendingTransaction transaction) {
        return byNumber.isEmpty() || byNumber.size() < LIMIT_TRANSACTIONS && bytes + sizeOf(transaction) <= LIMIT_BYTES;
    }

    /** Adds one under a number that none has. */
    public void add(long number, PendingTransaction transaction) {
        byNumber.put(number, transaction);
        numbers.put(transaction, number);
        bytes += sizeOf(transaction);
    }

    /** The number of a transaction; null when it is not here. */
    public Long numberOf(PendingTransaction transaction) {
        return numbers.get(transaction);
    }

    /** Those with higher numbers than this. */
    public NavigableMap<Long, PendingTransaction> after(long number) {
        return byNumber.tailMap(number, false);
    }

    /** Takes one out; null when there is none of that number any more. */
    public PendingTransaction take(long number) {
        PendingTransaction transaction = byNumber.remove(number);
        if (transaction != null) {
            numbers.remove(transaction);
            bytes -= sizeOf(transaction);
        }
        return transaction;
    }

    /** Those up to a number, as they are now. */
    public List<PendingTransaction> upTo(long number) {
        return List.copyOf(byNumber.headMap(number, true).values());
    }

    /** Takes out all up to a number. */
    public List<PendingTransaction> takeUpTo(long number) {
        List<PendingTransaction> taken = upTo(number);
        taken.forEach(transaction -> take(numbers.get(transaction)));
        return taken;
    }

    /** Takes out all. */
    public List<PendingTransaction> takeAll() {
        return takeUpTo(Long.MAX_VALUE);
    }
}
