package dev.understudy.serve.transact;

import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which transactions are executed for the moment: what clients may do, and which transactions wait until they may, with those that came behind them from the
 * same clients. When many wait, their clients are not read from any more.
 */
final class Admission {
    /** How many transactions may wait before their clients are not read from. */
    static final int READ_LIMIT_TRANSACTIONS = 4096;
    /** How long the requests that wait may be together before their clients are not read from. */
    static final long READ_LIMIT_BYTES = 16L << 20;

    private final ReleaseGate gate;
    private final ArrayDeque<PendingTransaction> deferred = new ArrayDeque<>();
    private final Map<PendingTransaction.Client, Integer> counts = new HashMap<>();
    private final Set<PendingTransaction.Client> unread = new HashSet<>();
    private long deferredBytes;
    private ClientService service = new ClientService.Active(Epoch.NONE);
    private boolean paused;

    Admission(ReleaseGate gate) {
        this.gate = gate;
    }

    /** From now on clients are served so. */
    void serve(ClientService next) {
        service = next;
    }

    /** Has writers wait, whatever the service, or not any more. */
    void setPaused(boolean now) {
        paused = now;
    }

    /** Whether operations that change something are refused. */
    boolean refusesWriters() {
        return switch (service) {
            case ClientService.Active active -> false;
            case ClientService.Draining draining -> false;
            case ClientService.Refusing refusing -> true;
            case ClientService.Backup backup -> true;
        };
    }

    /** Whether a transaction that failed did so because another server is active, or may be. */
    PendingTransaction.Fate fateOfFailed(PendingTransaction transaction) {
        PendingTransaction.Fate ofWrites = switch (service) {
            case ClientService.Backup _ -> PendingTransaction.Fate.FOR_ANOTHER_SERVER;
            case ClientService.Refusing refusing when refusing.mayBeDeposed() -> PendingTransaction.Fate.PERHAPS_FOR_ANOTHER_SERVER;
            case ClientService.Active _, ClientService.Draining _, ClientService.Refusing _ -> PendingTransaction.Fate.PLAIN;
        };
        return ofWrites == PendingTransaction.Fate.PLAIN || OperationSurvey.changesNothing(transaction.params()) ? PendingTransaction.Fate.PLAIN : ofWrites;
    }

    /** Whether the server may change something of its own accord. */
    boolean admitsOwnChanges() {
        return service instanceof ClientService.Active;
    }

    private boolean defersWriters() {
        return paused || service instanceof ClientService.Draining || gate.isFull() && !refusesWriters();
    }

    /** Keeps a transaction for later, if it is not to be executed for the moment. */
    boolean defers(PendingTransaction transaction) {
        boolean defers = !deferred.isEmpty() && counts.containsKey(transaction.client())
                || defersWriters() && !OperationSurvey.changesNothing(transaction.params());
        if (defers) {
            defer(transaction);
        }
        return defers;
    }

    /** Whether a transaction that only reads is to have the state before what is held, as it would wait for too long. */
    boolean readsPast(PendingTransaction transaction, long nowMs) {
        return gate.isStuck(nowMs) && OperationSurvey.onlyReads(transaction.params()) && !gate.holdsChangesOf(transaction.client());
    }

    /** The next transaction that was kept for later and may be executed now, or null. */
    PendingTransaction due() {
        return deferred.isEmpty() || defersWriters() ? null : deferred.peekFirst();
    }

    /** Has a transaction wait. */
    void defer(PendingTransaction transaction) {
        deferred.addLast(transaction);
        deferredBytes += sizeOf(transaction);
        counts.merge(transaction.client(), 1, Integer::sum);
        if ((deferred.size() > READ_LIMIT_TRANSACTIONS || deferredBytes > READ_LIMIT_BYTES) && unread.add(transaction.client())) {
            transaction.client().stopReading();
        }
    }

    private static long sizeOf(PendingTransaction transaction) {
        return transaction.request().text().length;
    }

    /** Has the one wait no more that waits longest. */
    void removeFirst() {
        removed(deferred.removeFirst());
    }

    /** Has a transaction wait no more; returns whether it did. */
    boolean remove(PendingTransaction transaction) {
        boolean here = !deferred.isEmpty() && deferred.remove(transaction);
        if (here) {
            removed(transaction);
        }
        return here;
    }

    private void removed(PendingTransaction transaction) {
        deferredBytes -= sizeOf(transaction);
        counts.computeIfPresent(transaction.client(), (client, count) -> count == 1 ? null : count - 1);
        if (deferred.size() <= READ_LIMIT_TRANSACTIONS / 2 && deferredBytes <= READ_LIMIT_BYTES / 2 && !unread.isEmpty()) {
            unread.forEach(PendingTransaction.Client::goOnReading);
            unread.clear();
        }
    }

    /** Has none wait any more; returns them, oldest first. */
    List<PendingTransaction> takeAll() {
        List<PendingTransaction> all = List.copyOf(deferred);
        all.forEach(transaction -> removeFirst());
        return all;
    }
}
