package dev.understudy.serve.transact;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.OperationSurvey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The transactions of one database whose "wait" is not satisfied (RFC 7047 section 5.2.6), oldest first. */
final class WaitingTransactions {
    private final ScheduledExecutorService timer;
    private final Consumer<PendingTransaction> retry;
    private final Map<PendingTransaction, Alarm> waiting = new LinkedHashMap<>();
    private final Map<Object, Integer> countsByLane = new HashMap<>();
    /** By the tables that they wait for, those that have been executed since these last changed. */
    private final Map<Long, Set<PendingTransaction>> current = new HashMap<>();
    private long lastNumber;

    /**
     * When a transaction is executed again.
     *
     * @param future null when it waits for ever
     * @param tables as {@link OperationSurvey#awaitedTables}
     * @param number lower for one that began to wait earlier
     */
    private record Alarm(long timeoutMillis, Future<?> future, long tables, long number) {
        void cancel() {
            if (future != null) {
                future.cancel(false);
            }
        }
    }

    /** @param retry called on the timer's thread when a transaction has waited for long enough */
    WaitingTransactions(ScheduledExecutorService timer, Consumer<PendingTransaction> retry) {
        this.timer = timer;
        this.retry = retry;
    }

    /**
     * Has a transaction wait, or wait on for something else.
     *
     * @param timeoutMillis for how long after it was made; {@link Long#MAX_VALUE} for ever
     * @param elapsedMillis how long ago it was made
     */
    void add(PendingTransaction transaction, Database database, long timeoutMillis, long elapsedMillis) {
        Alarm known = waiting.get(transaction);
        long tables = known != null ? known.tables : OperationSurvey.awaitedTables(transaction.params(), database);
        current.computeIfAbsent(tables, _ -> new LinkedHashSet<>()).add(transaction);
        if (known != null && known.timeoutMillis == timeoutMillis && elapsedMillis < timeoutMillis) {
            return;
        } else if (known != null) {
            known.cancel();
        } else {
            countsByLane.merge(transaction.client().lane(), 1, Integer::sum);
        }
        Future<?> future = timeoutMillis == Long.MAX_VALUE ? null : schedule(transaction, timeoutMillis - elapsedMillis);
        waiting.put(transaction, new Alarm(timeoutMillis, future, tables, known != null ? known.number : ++lastNumber));
    }

    private Future<?> schedule(PendingTransaction transaction, long delayMillis) {
        try {
            return timer.schedule(() -> retry.accept(transaction), delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            return null;
        }
    }

    /** Has a transaction wait no more; returns whether it did. */
    boolean remove(PendingTransaction transaction) {
        if (waiting.isEmpty()) {
            return false;
        }
        Alarm alarm = waiting.remove(transaction);
        if (alarm != null) {
            current.computeIfPresent(alarm.tables, (_, same) -> same.remove(transaction) && same.isEmpty() ? null : same);
            alarm.cancel();
            countsByLane.compute(transaction.client().lane(), (same, count) -> count == 1 ? null : count - 1);
        }
        return alarm != null;
    }

    boolean contains(PendingTransaction transaction) {
        return waiting.containsKey(transaction);
    }

    /** All as they are now, oldest first. */
    List<PendingTransaction> all() {
        return List.copyOf(waiting.keySet());
    }

    /** Some tables have changed. Returns the transactions to execute again, oldest first, without those that wait for their turn already. */
    List<PendingTransaction> outdate(long changedTables) {
        if (current.isEmpty()) {
            return List.of();
        }
        List<PendingTransaction> outdated = new ArrayList<>();
        current.entrySet().removeIf(group -> (group.getKey() & changedTables) != 0 && outdated.addAll(group.getValue()));
        outdated.sort(Comparator.comparingLong(transaction -> waiting.get(transaction).number));
        return outdated;
    }

    int countOf(PendingTransaction.Client client) {
        return countsByLane.getOrDefault(client.lane(), 0);
    }

    int size() {
        return waiting.size();
    }

    /** Withdraws all. */
    void cancelAll() {
        for (PendingTransaction transaction : all()) {
            remove(transaction);
            Writer.guarded(() -> transaction.client().canceled(transaction));
        }
    }
}
