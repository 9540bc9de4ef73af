package dev.understudy.relay.host;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.relay.replication.Follower;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.UnansweredTransactions;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The transactions of a relay's clients that its source decides on: those that wait for the source, and those that it has not answered yet. A transaction
 * is sent as it came, under an id of our own. Any thread may call.
 */
final class ForwardedTransactions {
    private final LongSupplier requestIds;
    private final UnansweredTransactions unanswered = new UnansweredTransactions();
    /** Up to which id the source has them. */
    private long sent;
    /** Where to send, or null while no source is followed. */
    private Connection source;
    /** The client that was last named to the source. */
    private String origin = "";

    ForwardedTransactions(LongSupplier requestIds) {
        this.requestIds = requestIds;
    }

    /** Takes a transaction over: sends it, now or when there is a source; or answers it with an error when there are too many. */
    void forward(PendingTransaction transaction) {
        if (!accept(transaction)) {
            transaction.refuse(new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, "too many transactions wait for the source of the relay"));
        }
    }

    private synchronized boolean accept(PendingTransaction transaction) {
        boolean isAccepted = unanswered.hasRoomFor(transaction);
        if (isAccepted) {
            unanswered.add(requestIds.getAsLong(), transaction);
            send();
        }
        return isAccepted;
    }

    private void send() {
        if (source != null) {
            unanswered.after(sent).forEach(this::send);
        }
    }

    private void send(long id, PendingTransaction transaction) {
        if (!transaction.origin().equals(origin)) {
            origin = transaction.origin();
            JsonWriter claim = new JsonWriter();
            JsonRpcWriter.beginNotification(claim, Follower.CLIENT);
            claim.beginArray().value(origin).endArray();
            JsonRpcWriter.endNotification(claim);
            source.send(claim.toByteArray());
        }
        JsonRpcMessage request = transaction.request();
        JsonWriter writer = new JsonWriter(request.text().length + 64);
        JsonRpcWriter.beginRequest(writer, id, "transact");
        writer.raw(request.text(), request.paramsFrom(), request.paramsTo());
        JsonRpcWriter.endRequest(writer);
        source.send(writer.toByteArray());
        sent = id;
    }

    /** From now on the source is there: sends what waits for it. */
    synchronized void begin(Connection connection) {
        source = connection;
        origin = "";
        send();
    }

    /** The source is there no more. Returns the transactions that it will not answer. */
    synchronized List<PendingTransaction> end() {
        source = null;
        return unanswered.takeUpTo(sent);
    }

    /** Takes out the transaction that was sent under an id; null when there is none any more. */
    synchronized PendingTransaction take(long id) {
        return unanswered.take(id);
    }

    /** Forgets a transaction, wherever it is; returns whether it was here. What the source makes of it then does not matter. */
    synchronized boolean withdraw(PendingTransaction transaction) {
        Long id = unanswered.numberOf(transaction);
        return id != null && unanswered.take(id) != null;
    }

    /** Forgets all transactions; returns them. */
    synchronized List<PendingTransaction> withdrawAll() {
        return unanswered.takeAll();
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
