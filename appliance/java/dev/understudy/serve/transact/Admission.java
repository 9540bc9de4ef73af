package dev.understudy.serve.transact;

import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Which transactions are executed for the moment: what clients may do, and which transactions wait until they may, with those that came behind them from the
 * same clients.
 */
final class Admission {
    private final ReleaseGate gate;
    private final ArrayDeque<PendingTransaction> deferred = new ArrayDeque<>();
    private final Map<Object, Integer> counts = new HashMap<>();
    private ClientService service = new ClientService.Active(Epoch.NONE);
    private boolean paused;
    private BooleanSupplier backpressure = () -> false;
    /** Not null while writers wait for an operator's transaction. */
    private Object reservation;
    private long reservedUntilMs = Long.MIN_VALUE;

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

    /** Writers wait while the condition holds. It is checked again after each batch. */
    void setBackpressure(BooleanSupplier condition) {
        backpressure = condition;
    }

    /** Admits an operator's transaction until a time. Other writers wait until it comes, or the returned action runs. */
    Runnable reserve(long untilMs) {
        reservedUntilMs = untilMs;
        Object own = new Object();
        reservation = own;
        return () -> reservation = reservation == own ? null : reservation;
    }

    /** Whether an operator's transaction comes too late, or was meant for another leader. Its command may have been abandoned by now. */
    boolean isExpired(PendingTransaction transaction, LongSupplier clockMs) {
        return transaction.needsReservation() && clockMs.getAsLong() >= reservedUntilMs;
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
        return paused || reservation != null || service instanceof ClientService.Draining
                || (gate.isFull() || backpressure.getAsBoolean()) && !refusesWriters();
    }

    /** Keeps a transaction for later, if it is not to be executed for the moment. */
    boolean defers(PendingTransaction transaction) {
        if (reservation != null && transaction.needsReservation()) {
            reservation = null;
        }
        boolean defers = !deferred.isEmpty() && counts.containsKey(transaction.client().lane())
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

    /** Whether the transactions that were kept for later may be executed now. */
    boolean isDue() {
        return !deferred.isEmpty() && !defersWriters();
    }

    /** Has a transaction wait. */
    void defer(PendingTransaction transaction) {
        deferred.addLast(transaction);
        counts.merge(transaction.client().lane(), 1, Integer::sum);
    }

    /** Has a transaction wait no more; returns whether it did. */
    boolean remove(PendingTransaction transaction) {
        boolean here = !deferred.isEmpty() && deferred.remove(transaction);
        if (here) {
            counts.computeIfPresent(transaction.client().lane(), (client, count) -> count == 1 ? null : count - 1);
        }
        return here;
    }

    /** Has none wait any more; returns them, oldest first. */
    List<PendingTransaction> takeAll() {
        List<PendingTransaction> all = List.copyOf(deferred);
        deferred.clear();
        counts.clear();
        return all;
    }
}
