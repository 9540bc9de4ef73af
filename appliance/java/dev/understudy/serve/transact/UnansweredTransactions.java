package dev.understudy.serve.transact;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The transactions that another server decides on, in the order of the numbers under which it knows them. Not safe for several threads. */
public final class UnansweredTransactions {
    private final NavigableMap<Long, PendingTransaction> byNumber = new TreeMap<>();
    private final Map<PendingTransaction, Long> numbers = new HashMap<>();

    /** Adds one under a number that none has. */
    public void add(long number, PendingTransaction transaction) {
        byNumber.put(number, transaction);
        numbers.put(transaction, number);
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
        }
        return transaction;
    }

    /** Those up to a number, as they are now. */
    public List<PendingTransaction> upTo(long number) {
        return List.copyOf(byNumber.headMap(number, true).values());
    }

    /** Takes out all. */
    public List<PendingTransaction> takeAll() {
        List<PendingTransaction> all = List.copyOf(byNumber.values());
        byNumber.clear();
        numbers.clear();
        return all;
    }
}
