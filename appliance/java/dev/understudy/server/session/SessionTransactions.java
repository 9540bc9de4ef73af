package dev.understudy.server.session;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.monitor.PinnedSnapshots;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.WireLimits;
import dev.understudy.serve.access.Authentication;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.transact.LongAnswer;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transactions of one session that are not answered yet. Lives on the session's I/O loop; what others may call says so. */
final class SessionTransactions implements PendingTransaction.Client {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_jsonrpc_server");
    private static final RateLimit LOG_LIMIT = new RateLimit(5, 5);
    /** When the answers that wait for their turn are this long together, the client's next requests wait too. */
    private static final long KEPT_HIGH_BYTES = WireLimits.SEND_QUEUE_HIGH_BYTES;
    /** The transactions of a client that has gone are still executed, as by Open vSwitch, unless they take more than this together. */
    private static final int ORPHANS_LIMIT_BYTES = 32 << 10;
    /** How long a client that says nothing more is kept for answers that wait for others: it may have gone altogether, and hold locks. */
    private static final int END_PATIENCE_MS = 5_000;

    private static final int CLAIM_LIMIT_CHARACTERS = 1_024;
    private static final CloseReason ELSEWHERE = CloseReason.local("this server no longer accepts writes; the client must use another");
    private static final CloseReason MOVED = CloseReason.local("moved by drain or rebalance");
    private static final CloseReason UNKNOWN = CloseReason.local("the outcome of a write is unknown: the active server or leader was lost");

    private final Session session;
    private final Connection connection;
    private final SessionLocks locks;
    private final SessionMonitors monitors;
    private final Map<MessageId, ReplyOrder.Place> pending = new HashMap<>();
    private final ReplyOrder order;
    private final SessionOutput output;
    private final TransactionWindow window;
    private final ForwardedWrites forwarded;
    private final long openedNs = System.nanoTime();
    /** The places of requests to withdraw transactions that are not answered yet. */
    private final Map<PendingTransaction, ReplyOrder.Place> withdrawals = new HashMap<>(0);
    private final AtomicLong count = new AtomicLong();
    private long keptBytes;
    private boolean keepsMuch;
    private volatile boolean isGone;
    /** Whether the client has changed something here. */
    private boolean hasWritten;
    /** Whether the client is to find another server once it has its answers. */
    private boolean goesElsewhere;
    /** Whether the client will ask for nothing more. */
    private boolean inputEnded;
    /** The origin of the next transactions, if the client is a relay that has named its own client; else null. */
    private String relayedOrigin;
    /** The principal of the next transactions: the session's own, or that of a relay's client with a role. */
    private Principal principal;

    SessionTransactions(Session session, ReplyOrder order, SessionOutput output, Connection connection, SessionLocks locks, SessionMonitors monitors) {
        this.output = output;
        this.window = new TransactionWindow(session, order, connection);
        this.forwarded = new ForwardedWrites(session, connection);
        this.session = session;
        this.order = order;
        this.connection = connection;
        this.principal = session.principal();
        this.locks = locks;
        this.monitors = monitors;
    }

    /** Has a transaction executed that came in just now; returns false when one of the same id is about to be answered, for which it has to wait. */
    boolean transact(JsonRpcMessage request, ServedDatabase database, long nowNs) {
        MessageId id = new MessageId(request.text(), request.idFrom(), request.idTo());
        PendingTransaction transaction = new PendingTransaction(this, database, request, id, nowNs);
        transaction.setOrigin(relayedOrigin);
        ReplyOrder.Place place = new ReplyOrder.Place(transaction);
        if (pending.putIfAbsent(id, place) != null) {
            if (!order.isEmpty()) {
                return false;
            }
            throw OvsdbException.syntax(request.params(), request.paramsFrom(), "transact: duplicate request ID");
        }
        order.add(place);
        count.incrementAndGet();
        boolean isRefused = request.workBytes() > 0 && isWriterOverloaded(transaction.heldBytes());
        connection.account().add(Use.REQUESTS, transaction.chargedBytes());
        window.enter(place);
        forwarded.submitted(transaction);
        if (isRefused) {
            transaction.refuse(new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, "the server has too little memory for more long transactions; retry later"));
        } else {
            database.model().transact(transaction, session.loop());
        }
        return true;
    }

    /** Disconnecting clients would not help then, because their requests stay in memory until the writer comes to them. */
    private boolean isWriterOverloaded(long neededBytes) {
        MemoryBudget budget = connection.account().budget();
        return budget.freeBytes() < neededBytes && budget.bytes(Use.UNCOMMITTED) > budget.partBytes();
    }

    /** Takes a transaction out of those that are not answered. Returns its place, or null if it was not among them. */
    private ReplyOrder.Place remove(PendingTransaction transaction) {
        ReplyOrder.Place place = pending.remove(transaction.id());
        if (place != null) {
            connection.account().add(Use.REQUESTS, -transaction.chargedBytes());
            window.leave(place);
            forwarded.ended(transaction);
        }
        return place;
    }

    ForwardedWrites forwarded() {
        return forwarded;
    }

    /** How many transactions the client has asked for. Any thread may call. */
    long count() {
        return count.get();
    }

    @Override
    public void addWork(long durationNs) {
        connection.addWork(durationNs);
    }

    @Override
    public String description() {
        String name = connection.clientName();
        return name.isEmpty() ? connection.name() : connection.name() + " (" + name + ")";
    }

    @Override
    public String origin() {
        return connection.clientIdentity();
    }

    /** A relay names the client whose transactions follow. Its origin is recorded as a claim, and its role restricts those transactions. */
    void claimOrigin(JsonReader params, Authentication authentication) {
        params.beginArray();
        String claim = params.nextElement() ? params.readString() : null;
        String role = claim != null && params.nextElement() ? params.readString() : "";
        String name = !role.isEmpty() && params.nextElement() ? params.readString() : null;
        relayedOrigin = claim == null || claim.length() > CLAIM_LIMIT_CHARACTERS ? null : ClientIdentity.withClaim(origin(), claim);
        principal = role.isEmpty() ? session.principal() : authentication.ofRemote(true, false, role, name);
    }

    /** Does "cancel". */
    void cancel(JsonReader params) {
        params.beginArray();
        if (!params.nextElement()) {
            return;
        }
        int from = params.position();
        params.skipValue();
        ReplyOrder.Place asked = pending.get(new MessageId(params.text(), from, params.position()));
        if (asked != null && !withdrawals.containsKey(asked.transaction())) {
            PendingTransaction transaction = asked.transaction();
            ReplyOrder.Place place = new ReplyOrder.Place(null);
            withdrawals.put(transaction, place);
            order.add(place);
            cancel(transaction);
            // When that is done and the transaction is not answered, it is too late to withdraw it, and too early for an answer.
            transaction.database().model().execution().executeBehind(transaction, () -> connection.execute(() -> endWithdrawal(transaction)), session.loop());
        }
    }

    private void endWithdrawal(PendingTransaction transaction) {
        ReplyOrder.Place place = withdrawals.remove(transaction);
        if (place != null) {
            place.letPass();
            goOn();
        }
    }

    private void cancel(PendingTransaction transaction) {
        transaction.database().model().cancel(transaction, session.loop());
    }

    @Override
    public void canceled(PendingTransaction transaction) {
        connection.execute(() -> {
            ReplyOrder.Place place = pending.get(transaction.id());
            if (place != null && place.transaction() == transaction) {
                remove(transaction);
                place.letPass();
                ReplyOrder.Place asked = withdrawals.get(transaction);
                order.reply(asked == null ? place : asked, () -> tellCanceled(transaction, asked != null));
                leaveIfDone();
            }
        });
    }

    private void tellCanceled(PendingTransaction transaction, boolean isAskedFor) {
        if (session.isDatabaseChangeAware() && (isAskedFor || !inputEnded)) {
            monitors.catchUp();
            session.refuse(transaction.request(), "canceled");
        }
    }

    @Override
    public void outcomeUnknown(PendingTransaction transaction) {
        // Its later writes must not succeed without this one.
        isGone = true;
        if (LOG_LIMIT.allows(LOG, Level.INFO)) {
            LOG.info("{}: disconnecting the client, because {}; the client must check whether its write took effect", connection.name(), UNKNOWN.text());
        }
        connection.execute(() -> connection.closeWhenSent(UNKNOWN));
    }

    @Override
    public void blocked(PendingTransaction transaction) {
        connection.execute(() -> {
            ReplyOrder.Place place = pending.get(transaction.id());
            if (place != null && place.transaction() == transaction) {
                window.leave(place);
                forwarded.ended(transaction);
                leaveIfDone();
            }
        });
    }

    @Override
    public boolean isGone() {
        return isGone;
    }

    @Override
    public boolean hasLeft() {
        return isGone || connection.hasEnded();
    }

    @Override
    public boolean holdsLock(String lock) {
        return locks.holds(lock);
    }

    @Override
    public Principal principal() {
        return principal;
    }

    @Override
    public Map<String, Long> heldLocks(ServedDatabase database) {
        return locks.held(database);
    }

    @Override
    public void answer(PendingTransaction transaction, byte[] text, int from, int to) {
        if (!connection.isOnLoop()) {
            byte[] copy = Arrays.copyOfRange(text, from, to);
            connection.account().add(Use.REPLIES, copy.length);
            connection.execute(() -> {
                connection.account().add(Use.REPLIES, -copy.length);
                answer(transaction, copy, 0, copy.length);
            });
            return;
        }
        ReplyOrder.Place place = remove(transaction);
        if (place == null) {
            return;
        }
        note(transaction);
        if (isMisled(transaction)) {
            goesElsewhere = true;
            place.letPass();
            goOn();
        } else if (order.isTurnOf(place)) {
            monitors.flushAll();
            output.send(text, from, to);
            goOn();
        } else {
            keep(place, Arrays.copyOfRange(text, from, to));
        }
    }

    /** Keeps an answer until it is its turn. */
    private void keep(ReplyOrder.Place place, byte[] answer) {
        long bytes = answer.length + place.transaction().heldBytes();
        keptBytes += bytes;
        connection.account().add(Use.REPLIES, bytes);
        if (keptBytes > KEPT_HIGH_BYTES && !keepsMuch) {
            keepsMuch = true;
            session.pause();
        }
        order.reply(place, () -> {
            keptBytes -= bytes;
            connection.account().add(Use.REPLIES, -bytes);
            monitors.flushAll();
            output.send(answer, 0, answer.length);
            if (keepsMuch && keptBytes <= KEPT_HIGH_BYTES) {
                keepsMuch = false;
                session.resume();
            }
        });
    }

    @Override
    public void othersMayPass() {
        if (order.blocks()) {
            connection.execute(this::goOn);
        }
    }

    /** Sends what waited for what was sent just now, or does not wait for it any more. */
    private void goOn() {
        order.advance();
        leaveIfDone();
    }

    @Override
    public void answer(PendingTransaction transaction, LongAnswer answer) {
        PinnedSnapshots.Pin pin = transaction.database().monitors().snapshots().pin(answer.snapshot().tables(), connection.account(), Use.SNAPSHOTS);
        Runnable send = () -> {
            monitors.flushAll();
            output.send(answer, transaction.database(), pin::release);
        };
        connection.execute(() -> {
            ReplyOrder.Place place = remove(transaction);
            if (place == null) {
                pin.release();
            } else if (order.isTurnOf(place)) {
                send.run();
            } else {
                order.reply(place, send);
            }
        });
    }

    private void note(PendingTransaction transaction) {
        switch (transaction.fate()) {
            case PLAIN -> { }
            case CHANGED -> hasWritten = true;
            // Clients such as ovn-controller expect every member of a cluster to take writes, and would try here for ever.
            case FOR_ANOTHER_SERVER -> goesElsewhere |= hasWritten || !transaction.database().model().isLeader();
            // A client that is not told who leads has perhaps no other server to try, and this one may be confirmed again.
            case PERHAPS_FOR_ANOTHER_SERVER -> goesElsewhere |= !transaction.database().model().isLeader();
        }
    }

    /**
     * Whether a write was refused that came here because this server called itself the leader. Such a client takes a refusal as final, but after a lost
     * connection it tries again at the next leader, so it gets no answer.
     */
    private boolean isMisled(PendingTransaction transaction) {
        return switch (transaction.fate()) {
            case PLAIN, CHANGED -> false;
            case FOR_ANOTHER_SERVER, PERHAPS_FOR_ANOTHER_SERVER -> transaction.database().model().wasShownAsLeaderSince(openedNs) && monitors.watchesServer();
        };
    }

    /** The client will ask for nothing more, but may still listen: it gets its answers, but for those that wait for others to change something. */
    void endInput() {
        inputEnded = true;
        for (ReplyOrder.Place place : List.copyOf(pending.values())) {
            PendingTransaction transaction = place.transaction();
            transaction.database().model().execution().cancel(transaction, () -> {
                if (transaction.isBlocked()) {
                    cancel(transaction); // It waits on another server.
                }
            }, session.loop());
        }
        leaveIfDone();
        if (!pending.isEmpty()) {
            connection.executeIn(END_PATIENCE_MS, this::endWaiting);
        }
    }

    private void endWaiting() {
        if (connection.isClosed()) {
            return;
        } else if (order.isEmpty() && !pending.isEmpty()) {
            connection.close(CloseReason.END_OF_FILE);
        } else {
            connection.executeIn(END_PATIENCE_MS, this::endWaiting);
        }
    }

    /**
     * Ends the session when all is answered of a client that will ask for nothing more; or that writes, as soon as it knows that it cannot any more: it may
     * have another server to try. Those who only read stay.
     */
    void leaveIfDone() {
        if (goesElsewhere && order.isEmpty()) {
            connection.closeWhenSent(ELSEWHERE);
        } else if (session.isMoved() && !owesReplies()) {
            connection.closeWhenSent(MOVED);
        } else if (inputEnded && pending.isEmpty() && order.isEmpty() && !forwarded.isHolding()) {
            monitors.close();
            connection.closeWhenSent(CloseReason.END_OF_FILE);
        }
    }

    boolean owesReplies() {
        return !order.isEmpty() || pending.values().stream().anyMatch(place -> !place.transaction().isBlocked());
    }

    /** The session is over. */
    void close() {
        boolean holdsMuch = pending.values().stream().mapToLong(place -> place.transaction().heldBytes()).sum() > ORPHANS_LIMIT_BYTES;
        if (holdsMuch) {
            isGone = true;
        }
        pending.values().forEach(place -> cancel(place.transaction()));
        if (holdsMuch) {
            pending.values().forEach(place -> chargeUntilWithdrawn(place.transaction()));
        }
        pending.clear();
        forwarded.close();
        withdrawals.clear();
        order.clear();
    }

    /** The writer may be busy for long, on a follower with the leader's writes, while the client reconnects and sends the same again. */
    private void chargeUntilWithdrawn(PendingTransaction transaction) {
        Account orphan = connection.account().budget().open();
        // The collector rounds a long array up to whole regions, which can double it.
        orphan.add(Use.UNCOMMITTED, 2 * transaction.heldBytes());
        transaction.database().model().execution().executeBehind(transaction, orphan::close, session.loop());
    }
}
