package dev.understudy.serve.transact;

import dev.understudy.base.memory.HeapRegions;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.access.Right;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A "transact" request that has not been answered yet. */
public final class PendingTransaction {
    /** Who asked for a transaction and gets the answer. */
    public interface Client {
        /** Whether the client holds a lock. */
        boolean holdsLock(String lock);

        /** The rights of the transaction that the client is submitting. */
        Principal principal();

        /** The locks that it holds, by {@link Principal#lockKey}, with the numbers of its requests for them in a database. */
        default Map<String, Long> heldLocks(ServedDatabase database) {
            return Map.of();
        }

        /** Equal for the transactions that must keep their order, and that share their turns on the writer. */
        default Object lane() {
            return this;
        }

        /** Whether its transactions are withdrawn instead of executed. Called on the writer. */
        default boolean isGone() {
            return false;
        }

        /** Whether it has probably exited. Its transactions are then not kept for another leader, which could commit them over later work. Thread-safe. */
        default boolean hasLeft() {
            return isGone();
        }

        /** Counts time that was spent on one of its transactions. Any thread may call. */
        default void addWork(long durationNs) { }

        /** Who the client is, in the form of {@link dev.understudy.data.engine.ClientIdentity}. Any thread may call. */
        default String origin() {
            return "";
        }

        /** What the log calls the client. */
        default String description() {
            return "a client";
        }

        /** A transaction that writes is refused if its answer is longer than this. Called on the writer. */
        default long answerLimitBytes(PendingTransaction transaction) {
            return Long.MAX_VALUE;
        }

        /** Takes the answer: one message in {@code text[from, to)}, which may be used for something else afterwards. Any thread may call. */
        void answer(PendingTransaction transaction, byte[] text, int from, int to);

        /** Takes an answer that is long and still to be made for the most part. Any thread may call. */
        default void answer(PendingTransaction transaction, LongAnswer answer) {
            byte[] text = answer.whole();
            answer(transaction, text, 0, text.length);
        }

        /** The transaction was withdrawn while it waited; there is no answer. Any thread may call. */
        void canceled(PendingTransaction transaction);

        /** Nobody knows whether the transaction outlives a failover, so nothing can be answered any more. Any thread may call. */
        void outcomeUnknown(PendingTransaction transaction);

        /** Replies to later requests may leave before the answer of a transaction, which waits for something that may take long. Any thread may call. */
        default void othersMayPass() {
        }

        /** A transaction may wait for ever, perhaps for a later one of the same client. Called once for each, on the writer. */
        default void blocked(PendingTransaction transaction) {
        }
    }

    /** What became of a transaction, beyond its answer. */
    public enum Fate {
        /** Nothing that anybody but its client must know. */
        PLAIN,
        /** It changed something. */
        CHANGED,
        /** It was refused because it would change something, which another server may do now. */
        FOR_ANOTHER_SERVER,
        /** The same at a server that does not know whether it is still the active one. */
        PERHAPS_FOR_ANOTHER_SERVER
    }

    /** How the {@link #origin} of an operator's undo or restore begins. */
    public static final String OPERATOR_ORIGIN = "socket=control";
    /** Its request id, which reaches the leader unchanged. */
    public static final int OPERATOR_ID = -1;

    /** A request longer than this is not executed on an I/O loop. */
    private static final int LONG_REQUEST_BYTES = 64 << 10;

    /** What a transaction takes beside its request, in all queues and tables. */
    private static final int PENDING_BYTES = 512;
    /** How every answer with results ends. */
    private static final byte[] RESULTS_END = "],\"error\":null}".getBytes(StandardCharsets.US_ASCII);

    private final Client client;
    private final Principal principal;
    private final ServedDatabase database;
    private final JsonRpcMessage request;
    private final MessageId id;
    private final long startNs;
    private final int wastedBytes;
    private volatile boolean passable;
    private boolean takesLong;
    private volatile boolean isBlocked;
    private long costNs;
    private Fate fate = Fate.PLAIN;
    /** Null unless it differs from that of the client. */
    private String origin;

    /** @param startNs when the request came in, on the clock of the database */
    public PendingTransaction(Client client, ServedDatabase database, JsonRpcMessage request, MessageId id, long startNs) {
        this.client = client;
        this.principal = client.principal();
        this.database = database;
        this.request = request;
        this.id = id;
        this.startNs = startNs;
        int wasted = (int) HeapRegions.wastedBytes(request.text().length);
        this.wastedBytes = wasted > 0 && database.model().mayForward() ? wasted : 0;
    }

    public Client client() {
        return client;
    }

    public Principal principal() {
        return principal;
    }

    /** Who has requested this, for its record. */
    public String origin() {
        return origin == null ? client.origin() : origin;
    }

    /** Whether it may only run within a reservation; see {@link Execution#whenDecided}. */
    boolean needsReservation() {
        return request.text()[request.idFrom()] == '-' && origin().startsWith(OPERATOR_ORIGIN);
    }

    /** For a transaction that another server has forwarded. Call before submitting it. */
    public void setOrigin(String forwarded) {
        origin = forwarded;
    }

    public ServedDatabase database() {
        return database;
    }

    public JsonRpcMessage request() {
        return request;
    }

    /** The memory that it takes until it is answered. */
    public long heldBytes() {
        return (long) PENDING_BYTES + request.text().length + id.text().length;
    }

    /** What its client is charged. Forwarded requests wait their turn and can fill the budget, so the heap regions that they waste count too. */
    public long chargedBytes() {
        return heldBytes() + wastedBytes;
    }

    public MessageId id() {
        return id;
    }

    /** When the request came in, on the clock of the database in nanoseconds. */
    public long startNs() {
        return startNs;
    }

    /** Has replies to later requests not wait for the answer, because that waits for something that may take long. */
    void letOthersPass() {
        passable = true;
        client.othersMayPass();
    }

    /** Whether replies to later requests need not wait for the answer. Any thread may ask. */
    public boolean isPassable() {
        return passable;
    }

    void setBlocked() {
        if (!isBlocked) {
            isBlocked = true;
            client.blocked(this);
        }
    }

    /** Whether it has waited for a condition, or may do so on another server. */
    public boolean isBlocked() {
        return isBlocked;
    }

    /** How long its last execution took. */
    public long costNs() {
        return costNs;
    }

    void setCostNs(long durationNs) {
        costNs = durationNs;
    }

    boolean isLong() {
        return takesLong || request.text().length > LONG_REQUEST_BYTES;
    }

    /** Notes that the execution has to look at many rows, or returns much. */
    void setTakesLong() {
        takesLong = true;
    }

    /** Known when it is answered. */
    public Fate fate() {
        return fate;
    }

    public void setFate(Fate known) {
        fate = known;
    }

    public JsonReader params() {
        return request.params();
    }

    TransactionContext context(Database database, boolean databaseReadOnly, boolean reserved, long nowMs, EffortLimit effort, Predicate<String> holdsLock) {
        return new TransactionContext(databaseReadOnly || !principal.may(Right.WRITE), reserved, holdsLock, principal.accessTo(database),
                nowMs - TimeUnit.NANOSECONDS.toMillis(startNs), effort);
    }

    /** Tells the client that nobody knows what became of this. */
    public void giveUp() {
        JsonWriter writer = new JsonWriter(64);
        JsonRpcWriter.beginError(writer, request);
        writer.value("canceled");
        JsonRpcWriter.endError(writer);
        client.answer(this, writer.array(), 0, writer.length());
    }

    /** Tells the client that this is refused, and why. */
    public void refuse(OvsdbException error) {
        JsonWriter writer = new JsonWriter(128);
        JsonRpcWriter.beginError(writer, request);
        error.write(writer);
        JsonRpcWriter.endError(writer);
        client.answer(this, writer.array(), 0, writer.length());
    }

    /** An answer with one more result, the error. */
    static byte[] withError(byte[] answer, OvsdbException error) {
        JsonWriter writer = new JsonWriter(answer.length + 256);
        writer.raw(answer, 0, answer.length - RESULTS_END.length);
        error.write(writer);
        writer.endArray();
        JsonRpcWriter.endReply(writer);
        return writer.toByteArray();
    }
}
