package dev.understudy.serve.forward;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.UnansweredTransactions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transactions of this server's clients that the leader decides. Each is sent until the leader has taken it, and again if the next term begins without
 * its answer. Used on the database's writer, but for {@link #takesUnseen}.
 */
public final class OutgoingTransactions implements Execution.Elsewhere {
    /** A message to the leader that is longer takes no further transaction. */
    private static final int MESSAGE_BYTES = 512 << 10;
    /** A longer request travels alone, and only when both servers have room for it. */
    private static final int LONG_BYTES = 128 << 10;
    /** A message exists so many times while it is encoded, escaped and sent. */
    private static final int MESSAGE_COPIES = 4;
    /** Enough for what usually surrounds a request in a message. */
    private static final int ENVELOPE_BYTES = 1024;
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    private static final RateLimit LOG_LIMIT = new RateLimit(5, 5);

    private final Endpoint self;
    private final Route route;
    private final UnansweredTransactions pending = new UnansweredTransactions();
    /** An answer names only this number, so none is used in two runs or two terms. It starts at random, in the lower half of the positive numbers. */
    private long lastSerial = new RandomUuids().nextHigh() >>> 2;
    /** Up to which number the leader of this term has them. */
    private long sent;
    /** Up to which number some leader may have them, whether it has said so or not. */
    private long told;
    /** Whether a message is on its way, or will be after a pause. */
    private boolean isBusy;
    /** Tells that message from those that were given up. */
    private long attempt;

    /** The way to the leader. Called on the writer. */
    public interface Route {
        /** Null while nothing may be sent. */
        String leader();

        long term();

        /** Runs an action once this server shows an index of the database's history. */
        void whenAt(long index, Runnable action);

        /** Transactions are about to be sent. */
        default void sending() {}
    }

    public OutgoingTransactions(Endpoint self, Route route) {
        this.self = self;
        this.route = route;
    }

    /** What only reads, and what may not do more, is for this server. */
    @Override
    public boolean takesUnseen(PendingTransaction transaction) {
        return transaction.principal().mayWrite(transaction.database().schema()) && !OperationSurvey.changesNothing(transaction.params());
    }

    @Override
    public void forward(PendingTransaction transaction) {
        if (transaction.client() instanceof IncomingTransactions.Client) {
            // It was still queued when this server lost the lead. Its own member sends it to the next leader; a second sender would have it applied twice.
            return;
        }
        long lengthBytes = transaction.request().text().length;
        if (lengthBytes > self.limitBytes()) {
            if (LOG_LIMIT.allows(LOG, Level.WARN)) {
                LOG.warn("{}: cannot forward a transaction of {} bytes, because the limit is {} bytes, so it fails; "
                        + "the client must split it, or send it to the active server", transaction.client().description(), lengthBytes, self.limitBytes());
            }
            refuse(transaction, "the transaction has " + lengthBytes + " bytes, but a backup forwards at most " + self.limitBytes()
                    + "; split it, or send it to the active server");
        } else if (lengthBytes > self.memoryLimitBytes()) {
            refuse(transaction, "the transaction has " + lengthBytes + " bytes, but this server has the memory to forward only " + self.memoryLimitBytes()
                    + "; split it, send it to the active server, or give the servers " + MemoryBudget.LARGER_HEAP);
        } else {
            add(transaction);
            send();
        }
    }

    private static void refuse(PendingTransaction transaction, String reason) {
        transaction.refuse(new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, reason));
    }

    private void add(PendingTransaction transaction) {
        pending.add(++lastSerial, transaction);
    }

    /** Takes transactions that come before all others. */
    public void passFirst(List<PendingTransaction> first) {
        if (!first.isEmpty()) {
            List<PendingTransaction> others = takeAll();
            first.forEach(this::add);
            others.forEach(this::add);
            dropAbandoned();
            send();
        }
    }

    /** Gives up all transactions, in their order. */
    public List<PendingTransaction> takeAll() {
        dropAbandoned();
        return pending.takeAll();
    }

    /** Call before transactions get another chance. Their clients may have given up, and done the work in another way. */
    private void dropAbandoned() {
        pending.upTo(lastSerial).stream().filter(transaction -> transaction.client().hasLeft()).forEach(transaction -> {
            withdraw(transaction);
            transaction.client().outcomeUnknown(transaction);
        });
    }

    /** Forgets a transaction; returns whether it was here. What the leader makes of it then does not matter. */
    public boolean withdraw(PendingTransaction transaction) {
        Long serial = pending.numberOf(transaction);
        if (serial == null) {
            return false;
        }
        pending.take(serial);
        String leader = route.leader();
        if (serial <= told && leader != null) {
            self.ask(leader, new JsonWriter().beginObject().name(ForwardMessage.CANCEL).beginArray().value(self.origin()).value((long) serial)
                    .endArray().endObject().toByteArray());
        }
        return true;
    }

    /** Whether a leader may have received a transaction that is not answered. */
    public boolean hasTold() {
        return !pending.upTo(told).isEmpty();
    }

    /** Forgets, and returns, all that a leader may have decided on. */
    public List<PendingTransaction> withdrawTold() {
        List<PendingTransaction> all = pending.upTo(told);
        all.forEach(this::withdraw);
        return all;
    }

    /** Whatever leaders of earlier terms were told, and is not answered, was in vain. Call before anything can be sent in the new term. */
    public void termBegan() {
        takeAll().forEach(this::add);
        // What is on its way is for a leader of the past, which may never answer.
        long next = ++attempt;
        isBusy = true;
        self.run(() -> sendAgain(next));
    }

    /** Takes out the transaction whose answer a cluster's log carries; null if it was withdrawn. */
    public PendingTransaction take(long serial) {
        return pending.take(serial);
    }

    /** The leader has answers; each is given when this server has come as far as the leader had. The reader is at the array. */
    public void answered(JsonReader answers) {
        answers.beginArray();
        while (answers.nextElement()) {
            answers.beginArray();
            answers.nextElement();
            long serial = answers.readLong();
            answers.nextElement();
            long index = answers.readLong();
            answers.nextElement();
            byte[] message = ForwardMessage.raw(answers);
            answers.nextElement();
            route.whenAt(index, () -> {
                PendingTransaction transaction = pending.take(serial);
                if (transaction != null && Arrays.equals(message, ForwardedBatch.REPEAT)) {
                    add(transaction);
                    self.later(this::send);
                } else if (transaction != null && Arrays.equals(message, ForwardedBatch.UNKNOWN)) {
                    transaction.client().outcomeUnknown(transaction);
                } else if (transaction != null) {
                    transaction.client().answer(transaction, message, 0, message.length);
                }
            });
        }
    }

    private void send() {
        if (isBusy || pending.after(sent).isEmpty()) {
            return;
        }
        isBusy = true;
        long thisAttempt = ++attempt;
        String leader = route.leader();
        Map.Entry<Long, PendingTransaction> next = pending.after(sent).firstEntry();
        if (leader == null || isLong(next.getValue()) && !fitsWindow(next.getValue())) {
            self.later(() -> retry(thisAttempt));
        } else if (isLong(next.getValue())) {
            sendLong(leader, next.getKey(), next.getValue(), thisAttempt);
        } else {
            send(leader, shortOnes(), thisAttempt);
        }
    }

    private static boolean isLong(PendingTransaction transaction) {
        return transaction.request().text().length > LONG_BYTES;
    }

    /** The leader holds each request until it answers. Those that may block do not count, because they may be waiting for this one. */
    private boolean fitsWindow(PendingTransaction next) {
        long sentBytes = pending.upTo(sent).stream().filter(one -> isLong(one) && !one.isBlocked()).mapToLong(PendingTransaction::heldBytes).sum();
        return sentBytes == 0 || sentBytes + next.heldBytes() <= self.budget().partBytes() / 2;
    }

    /** The next transactions, as many as go into one message. */
    private SortedMap<Long, PendingTransaction> shortOnes() {
        NavigableMap<Long, PendingTransaction> unsent = pending.after(sent);
        long roomBytes = Math.min(MESSAGE_BYTES, self.budget().windowBytes());
        for (Map.Entry<Long, PendingTransaction> one : unsent.entrySet()) {
            if (roomBytes < 0 || isLong(one.getValue())) {
                return unsent.headMap(one.getKey());
            }
            roomBytes -= one.getValue().request().text().length;
        }
        return unsent;
    }

    private void sendLong(String leader, long serial, PendingTransaction transaction, long thisAttempt) {
        Reservation copies = self.budget().reserve("forwarding the transaction");
        try {
            copies.grow(MESSAGE_COPIES * transaction.chargedBytes());
        } catch (NoRoomException e) {
            // If the leader may have it, a refusal could be wrong. There was room for the first attempt.
            if (serial > told) {
                refuse(pending.take(serial), e.getMessage());
                self.run(() -> sendAgain(thisAttempt));
                return;
            }
        }
        send(leader, pending.after(sent).headMap(serial, true), thisAttempt).whenComplete((_, _) -> copies.close());
    }

    /** The result completes when the message is not needed any more. */
    private CompletableFuture<?> send(String leader, SortedMap<Long, PendingTransaction> transactions, long thisAttempt) {
        long term = route.term();
        long last = transactions.lastKey();
        JsonWriter message = new JsonWriter(transactions.firstEntry().getValue().request().text().length + ENVELOPE_BYTES);
        message.beginObject().name(ForwardMessage.TRANSACTIONS).beginObject();
        message.name("from").value(self.id()).name("origin").value(self.origin()).name("term").value(term).name("all").beginArray();
        transactions.forEach((serial, transaction) -> write(message, serial, transaction));
        told = Math.max(told, last);
        route.sending();
        message.endArray().endObject().endObject();
        return self.ask(leader, message.toByteArray()).whenComplete((answer, failure) -> self.run(() -> {
            boolean isTaken = failure == null && answer.length > 0 && answer[0] == ForwardMessage.YES[0];
            if (isTaken && term == route.term()) {
                sent = Math.max(sent, last);
                sendAgain(thisAttempt);
            } else {
                self.later(() -> retry(thisAttempt));
            }
        }));
    }

    private void retry(long after) {
        dropAbandoned();
        sendAgain(after);
    }

    private void sendAgain(long after) {
        if (after == attempt) {
            isBusy = false;
            send();
        }
    }

    private void write(JsonWriter message, long serial, PendingTransaction transaction) {
        Principal principal = transaction.principal();
        message.beginArray().value(serial).value(self.nowMs() - TimeUnit.NANOSECONDS.toMillis(transaction.startNs())).value(principal.role());
        if (principal.name() == null) {
            message.nullValue();
        } else {
            message.value(principal.name());
        }
        message.beginObject();
        Map<String, Long> locks = transaction.client().heldLocks(transaction.database());
        locks.forEach((lock, number) -> message.name(lock).value(number.longValue()));
        if (!locks.isEmpty()) {
            message.name(ForwardedBatch.REPORTS_MARK).value(1);
        }
        message.name(ForwardedBatch.ORIGIN_MARK + transaction.origin()).value(System.identityHashCode(transaction.client().lane()));
        message.endObject().raw(transaction.request().text()).endArray();
    }
}
