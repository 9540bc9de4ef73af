package dev.understudy.relay.host;

import dev.understudy.data.engine.OperationSurvey;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.relay.replication.Follower;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.transact.FairQueue;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.UnansweredTransactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The transactions of a relay's clients that its source decides on: those that wait for the source, and those that it has not answered yet. A transaction
 * is sent as it came, under an id of our own. Any thread may call.
 */
final class ForwardedTransactions {
    /**
     * The source executes the transactions of a connection in their order, so the clients take their turns here. It gets no more at a time than took this long
     * to execute on the relay.
     */
    private static final long WINDOW_NS = 25_000_000;

    private final LongSupplier requestIds;
    private final LongSupplier clockMs;
    private final FairQueue<PendingTransaction> unsent = new FairQueue<>();
    private final UnansweredTransactions unanswered = new UnansweredTransactions();
    /** By the id of the request whose reply shows that the source has done that work. */
    private final Map<Long, Cost> costs = new HashMap<>();
    private long unansweredNs;
    private long unansweredBytes;
    /** Where to send, or null while no source is followed. */
    private volatile Connection source;
    private long lostAtMs = Long.MIN_VALUE;
    /** The client that was last named to the source. */
    private String origin = "";
    private Principal principal = Principal.ADMINISTRATOR;

    private record Cost(long durationNs, long bytes) {}

    ForwardedTransactions(LongSupplier requestIds, LongSupplier clockMs) {
        this.requestIds = requestIds;
        this.clockMs = clockMs;
    }

    boolean hasSource() {
        return source != null;
    }

    /** Takes a transaction over, and sends it in its turn. */
    synchronized void forward(PendingTransaction transaction) {
        if (source == null && TimeUnit.NANOSECONDS.toMillis(transaction.startNs()) <= lostAtMs) {
            // It arrived while there was a source, so its client's reads are waiting for it.
            transaction.client().blocked(transaction);
        }
        unsent.add(transaction.client(), transaction);
        send();
    }

    /** Requests that the source has not read count against its connection, so their length is limited too. */
    private void send() {
        while (source != null && unansweredNs < WINDOW_NS && unansweredBytes < source.account().budget().windowBytes() && unsent.size() > 0) {
            send(requestIds.getAsLong(), takeUnsent());
        }
    }

    private PendingTransaction takeUnsent() {
        FairQueue.Lane<PendingTransaction> lane = unsent.poll();
        PendingTransaction transaction = lane.item();
        unsent.served(lane, transaction.costNs());
        return transaction;
    }

    private void send(long id, PendingTransaction transaction) {
        if (!transaction.origin().equals(origin) || !transaction.principal().equals(principal)) {
            origin = transaction.origin();
            principal = transaction.principal();
            nameClient();
        }
        JsonRpcMessage request = transaction.request();
        JsonWriter writer = new JsonWriter(request.text().length + 64);
        JsonRpcWriter.beginRequest(writer, id, "transact");
        writer.raw(request.text(), request.paramsFrom(), request.paramsTo());
        JsonRpcWriter.endRequest(writer);
        source.send(ByteBuffer.wrap(writer.array(), 0, writer.length()));
        unanswered.add(id, transaction);
        unansweredNs += transaction.costNs();
        unansweredBytes += request.text().length;
        costs.put(transaction.isBlocked() ? sendEmptyBehind(transaction) : id, new Cost(transaction.costNs(), request.text().length));
    }

    /** The source applies a client's role again, because the transaction may match rows there that this copy lacks. */
    private void nameClient() {
        JsonWriter claim = new JsonWriter();
        JsonRpcWriter.beginNotification(claim, Follower.CLIENT);
        claim.beginArray().value(origin);
        if (!principal.role().isEmpty()) {
            claim.value(principal.role());
            if (principal.name() != null) {
                claim.value(principal.name());
            }
        }
        JsonRpcWriter.endNotification(claim.endArray());
        source.send(claim.toByteArray());
    }

    /** A transaction that blocks has no reply, but an empty one behind it has. Returns the id of that. */
    private long sendEmptyBehind(PendingTransaction transaction) {
        long id = requestIds.getAsLong();
        JsonWriter writer = new JsonWriter();
        JsonRpcWriter.beginRequest(writer, id, "transact");
        JsonRpcWriter.endRequest(writer.beginArray().value(transaction.database().name()).endArray());
        source.sendCopy(writer);
        return id;
    }

    /**
     * Sends a request about a lock, unless its connection has ended. The transactions of the lock's former holder must not run when the relay holds it for
     * another client, so all that are queued go first, and those that assert it and may be waiting at the source are canceled.
     */
    synchronized void sendForLock(Connection connection, String lock, JsonWriter request) {
        if (source != connection) {
            return;
        }
        takeAllUnsent().forEach(transaction -> send(requestIds.getAsLong(), transaction));
        for (PendingTransaction transaction : unanswered.upTo(Long.MAX_VALUE)) {
            if (transaction.isBlocked() && OperationSurvey.asserts(transaction.params(), lock)) {
                sendCancel(unanswered.numberOf(transaction));
            }
        }
        source.sendCopy(request);
    }

    private void sendCancel(long id) {
        JsonWriter writer = new JsonWriter();
        JsonRpcWriter.beginNotification(writer, "cancel");
        JsonRpcWriter.endNotification(writer.beginArray().value(id).endArray());
        source.sendCopy(writer);
    }

    /** From now on the source is there: sends what waits for it. */
    synchronized void begin(Connection connection) {
        source = connection;
        origin = "";
        principal = Principal.ADMINISTRATOR;
        send();
    }

    /** The source is there no more. Returns the transactions that it will not answer. */
    synchronized List<PendingTransaction> end() {
        source = null;
        unansweredNs = 0;
        unansweredBytes = 0;
        costs.clear();
        lostAtMs = clockMs.getAsLong();
        takeAllUnsent().forEach(this::forward);
        return unanswered.takeAll();
    }

    private List<PendingTransaction> takeAllUnsent() {
        List<PendingTransaction> all = new ArrayList<>();
        while (unsent.size() > 0) {
            all.add(takeUnsent());
        }
        return all;
    }

    /** Takes out the transaction that was sent under an id; null when there is none any more. */
    synchronized PendingTransaction take(long id) {
        PendingTransaction transaction = unanswered.take(id);
        Cost cost = costs.remove(id);
        if (cost != null) {
            unansweredNs -= cost.durationNs();
            unansweredBytes -= cost.bytes();
        }
        send();
        return transaction;
    }

    /** Forgets a transaction, wherever it is; returns whether it was here. What the source makes of it then does not matter. */
    synchronized boolean withdraw(PendingTransaction transaction) {
        Long id = unanswered.numberOf(transaction);
        if (id != null && transaction.isBlocked()) {
            sendCancel(id);
        }
        return id != null ? unanswered.take(id) != null : unsent.remove(transaction.client(), transaction);
    }

    /** Forgets all transactions; returns them. */
    synchronized List<PendingTransaction> withdrawAll() {
        List<PendingTransaction> all = new ArrayList<>(end());
        all.addAll(takeAllUnsent());
        return all;
    }

    /** Gives a client the answer of the source, under the id of the client's request. */
    static void answer(PendingTransaction transaction, JsonRpcMessage reply) {
        JsonWriter writer = new JsonWriter(reply.text().length + 64);
        if (reply.hasResult()) {
            JsonRpcWriter.beginReply(writer, transaction.request());
            copy(reply.result(), writer);
            JsonRpcWriter.endReply(writer);
        } else {
            JsonRpcWriter.beginError(writer, transaction.request());
            copy(reply.error(), writer);
            JsonRpcWriter.endError(writer);
        }
        transaction.client().answer(transaction, writer.array(), 0, writer.length());
    }

    private static void copy(JsonReader value, JsonWriter writer) {
        value.peek();
        int from = value.position();
        value.skipValue();
        writer.raw(value.text(), from, value.position());
    }
}
