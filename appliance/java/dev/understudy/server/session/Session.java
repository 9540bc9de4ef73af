package dev.understudy.server.session;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.pair.peering.PeerConnection;
import dev.understudy.pair.peering.PeerLink;
import dev.understudy.pair.peering.PeerMethod;
import dev.understudy.relay.replication.Follower;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.access.Right;
import dev.understudy.serve.readiness.Demand;
import dev.understudy.serve.readiness.RemoteProbe;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.FairExecutor;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Watcher;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What one client asked for and may do (RFC 7047 section 4.1). Lives on the I/O loop of its connection; what others may call says so. */
final class Session implements ConnectionHandler, Watcher {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_jsonrpc_server");

    /** Requests whose answers do not depend on when they are made, between others. */
    private static final Set<String> READING = Set.of("list_dbs", "get_schema", "get_server_id");
    /** How many requests may wait for their turn before the client's next requests are not looked at. */
    private static final int PASSING_LIMIT_REQUESTS = 16;
    /** The next requests also wait for one that is longer than this. */
    private static final int PASSING_LIMIT_BYTES = 1 << 10;
    /** The load of a client that has just connected is spread over this time. */
    private static final long SAMPLE_MIN_NS = 1_000_000_000;

    private final Sessions all;
    private final Connection connection;
    /** The target of the remote on which the client came. */
    private final String remote;
    private final Principal principal;
    private final SessionLocks locks;
    private final SessionMonitors monitors;
    private final SessionTransactions transactions;
    private final ReplyOrder order;
    private final SessionOutput output;
    private volatile boolean databaseChangeAware;
    private volatile boolean isBackup;
    private volatile boolean isMoved;
    private boolean isRelay;
    /** What the client says as another server; null as long as it has not said that it is one. */
    private volatile PeerLink peer;
    /** How many have reason to take no further requests. */
    private int pauses;
    /** How many requests wait for their turn while later ones are taken. */
    private int passed;
    // The load at the last sample.
    private long sampledAtNs = System.nanoTime();
    private long sampledWorkNs;
    private volatile double cpuShare;

    Session(Sessions all, Connection connection, String remote, Principal principal) {
        this.all = all;
        this.connection = connection;
        this.remote = remote;
        this.principal = principal;
        this.output = new SessionOutput(this, connection, all.means().encoders());
        this.monitors = new SessionMonitors(this, output, connection, all);
        this.order = new ReplyOrder(monitors.lockEvents()::isPending);
        this.locks = new SessionLocks(this, connection, monitors.lockEvents(), all);
        this.transactions = new SessionTransactions(this, order, output, connection, locks, monitors);
        connection.account().setClient(true);
    }

    @Override
    public String name() {
        return connection.name();
    }

    Principal principal() {
        return principal;
    }

    /** How the client fares. Any thread may call; numbers may be a moment old. */
    ObservedSession observed() {
        return new ObservedSession(name(), connection.clientName(), connection.ageMs(), monitors.count(), connection.queuedBytes(), connection.sentBytes(),
                connection.receivedBytes(), connection.workNs(), cpuShare, transactions.count(), monitors.conditionChanges(), connection.account().bytes());
    }

    /** Any thread may call. */
    long queuedBytes() {
        return connection.queuedBytes();
    }

    /** As {@link Sessions#sampleLoad}. */
    void sampleLoad(long nowNs) {
        long workNs = connection.workNs();
        cpuShare = (double) (workNs - sampledWorkNs) / Math.max(nowNs - sampledAtNs, SAMPLE_MIN_NS);
        sampledWorkNs = workNs;
        sampledAtNs = nowNs;
    }

    @Override
    public Executor loop() {
        return connection.loopExecutor();
    }

    @Override
    public Executor nextPass() {
        return connection.nextPassExecutor();
    }

    @Override
    public FairExecutor workers() {
        return all.means().encoders();
    }

    /** Whether the client said that it can live with databases that come, go or change. Any thread may call. */
    boolean isDatabaseChangeAware() {
        return databaseChangeAware;
    }

    @Override
    public boolean isBackup() {
        return isBackup;
    }

    @Override
    public ServerId serverId() {
        return peer == null ? null : peer.server();
    }

    @Override
    public long unsent(ServedDatabase database) {
        return monitors.unsent(database);
    }

    /** Any thread may call. */
    void close(CloseReason reason) {
        connection.close(reason);
    }

    /** Whether the client can be expected to reconnect and resume, and was connected so long ago. Thread-safe. */
    boolean isMovable(long ageMs) {
        return !isMoved && !monitors.resumable().isEmpty() && connection.ageMs() >= ageMs;
    }

    /** What the client needs from its next server; nothing unless it is movable. Thread-safe. */
    Stream<Demand> demands() {
        Set<String> administrator = principal.kind() == Principal.Kind.ADMINISTRATOR || principal.kind() == Principal.Kind.SERVER ? certificateNames()
                : Set.of();
        return monitors.resumable().stream().filter(_ -> !isMoved).map(database -> new Demand(database, remote, connection.peerIssuer(), administrator));
    }

    /** Only a server with {@code --ssl-server-certificates} reads a certificate's alternative names. */
    private Set<String> certificateNames() {
        return connection.serverProof().isChecked() || connection.peerCommonName() == null ? connection.serverProof().names()
                : Set.of(connection.peerCommonName());
    }

    /** Takes no more requests, and disconnects the client once it has its replies, so that it tries its next address. Thread-safe. */
    void move() {
        isMoved = true;
        connection.execute(() -> {
            pause();
            transactions.leaveIfDone();
        });
    }

    /** Disconnects the client if it is to leave a database that may be out of date. Thread-safe. */
    void leaveStaleCopy() {
        connection.execute(monitors::leaveStaleCopy);
    }

    boolean isMoved() {
        return isMoved;
    }

    /** A database is not served any more, or no longer the one that it was. Any thread may call. */
    void forget(ServedDatabase database) {
        connection.execute(() -> monitors.cancel(database));
    }

    /** Ends this because the server ends; the client hears first that the databases are gone, as from Open vSwitch's server. */
    void dismiss(Collection<ServedDatabase> databases) {
        connection.execute(() -> {
            databases.forEach(monitors::cancel);
            connection.closeWhenSent(CloseReason.local("the server is shutting down"));
        });
    }

    @Override
    public void onMessage(Connection from, JsonRpcMessage message) {
        boolean isRequest = message.kind() == JsonRpcMessage.Kind.REQUEST;
        if (!isRequest && message.kind() != JsonRpcMessage.Kind.NOTIFICATION) {
            LOG.warn("{}: received unexpected {} message", name(), message.kind().word());
            connection.close(CloseReason.PROTOCOL_ERROR);
        } else if (!isRequest && peer != null && PeerMethod.isOurs(message.method()) && Right.of(message.method()) != Right.RELAY) {
            // The link checks these itself, because the handshake decides whether the client is a server.
            peer.deliver(message);
        } else if (!principal.may(message.method())) {
            deny(isRequest ? message : null);
        } else if (isRequest) {
            onRequest(message);
        } else {
            onNotification(message);
        }
    }

    /** @param request null for a notification, which has no reply */
    private void deny(JsonRpcMessage request) {
        if (!principal.may(Right.READ)) {
            Refusals.dismiss(this, connection, request);
        } else if (request != null) {
            monitors.catchUp();
            inTurn(() -> Refusals.answer(this, connection, request), true);
        } else {
            LOG.debug("{}: received unexpected notification", name());
        }
    }

    private void onRequest(JsonRpcMessage request) {
        if (request.method().equals("transact")) {
            transact(request);
            return;
        }
        monitors.catchUp();
        if (request.method().equals("unlock") && transactions.forwarded().precede(request)) {
            transactions.forwarded().hold(() -> {
                inTurn(request);
                transactions.leaveIfDone();
            });
        } else if (!order.isEmpty()) {
            inTurn(request);
        } else {
            answer(request);
        }
    }

    private void onNotification(JsonRpcMessage notification) {
        switch (notification.method()) {
            case "cancel" -> transactions.cancel(notification.params());
            case Follower.EACH_TRANSACTION -> {
                isRelay = true;
                connection.account().setClient(false);
                monitors.tellEachTransaction();
            }
            case Follower.CLIENT -> transactions.claimOrigin(notification.params(), all.authentication());
            default -> LOG.debug("{}: received unexpected notification", name());
        }
    }

    /** Has a transaction executed; that it is answered in its turn is seen to there. */
    private void transact(JsonRpcMessage request) {
        try {
            ServedDatabase database = database(request.params(), request.method());
            if (transactions.forwarded().precede(request)) {
                transactions.forwarded().hold(() -> transact(request));
            } else if (!transactions.transact(request, database, System.nanoTime())) {
                inTurn(() -> transact(request), true);
            }
        } catch (OvsdbException e) {
            monitors.catchUp();
            inTurn(() -> refuse(request, e), true);
        }
    }

    /** Does what a request asks when what the client asked before is answered. */
    private void inTurn(JsonRpcMessage request) {
        inTurn(() -> answer(request), !READING.contains(request.method()) || request.text().length > PASSING_LIMIT_BYTES);
    }

    /** @param othersWait whether the client's next requests wait for this */
    private void inTurn(Runnable action, boolean othersWait) {
        if (order.isEmpty()) {
            action.run();
        } else if (othersWait || passed >= PASSING_LIMIT_REQUESTS) {
            pause();
            order.add(() -> {
                action.run();
                resume();
            });
        } else {
            passed++;
            order.add(() -> {
                passed--;
                action.run();
            });
        }
    }

    private void answer(JsonRpcMessage message) {
        try {
            if (message.workBytes() > 0 && !connection.account().budget().makeRoom(message.workBytes())) {
                throw new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, "the server has too little memory for this request; split it, or give the server "
                        + MemoryBudget.LARGER_HEAP);
            }
            request(message);
        } catch (OvsdbException e) {
            refuse(message, e);
        }
    }

    private void request(JsonRpcMessage request) {
        switch (request.method()) {
            case "monitor", "monitor_cond", "monitor_cond_since", "monitor_cond_change", "monitor_cancel" -> {
                if (!monitors.request(request)) {
                    refuse(request, "unknown method");
                }
            }
            case "list_dbs" -> listDatabases(request);
            case "get_schema" -> {
                byte[] schema = database(request.params(), request.method()).schema().text();
                reply(request, writer -> writer.raw(schema));
            }
            case "get_server_id" -> {
                isBackup = principal.may(Right.FOLLOW) && all.means().peers().admitsBackup(connection);
                reply(request, writer -> writer.value(all.means().serverId().toString()));
            }
            case "lock" -> locks.lock(request, false);
            case "steal" -> locks.lock(request, true);
            case "unlock" -> unlock(request);
            case "set_db_change_aware" -> setDatabaseChangeAware(request);
            case "convert" -> new SchemaConversion(all, this, connection).run(request);
            case PeerMethod.HELLO -> meet(request);
            case RemoteProbe.METHOD -> {
                if (connection.serverProof().isStranger()) {
                    refuse(request, "that server's --ssl-server-certificates does not list this server's certificate");
                } else {
                    reply(request, writer -> writer.value(all.means().profile().get().withoutSecrets().encode()));
                }
            }
            case Follower.VERIFY -> verify(request);
            default -> refuse(request, "unknown method");
        }
    }

    /** Writes a result. */
    interface ResultWriter {
        void write(JsonWriter writer);
    }

    void reply(JsonRpcMessage request, ResultWriter result) {
        output.send(out -> {
            JsonRpcWriter.beginReply(out, request);
            result.write(out);
            JsonRpcWriter.endReply(out);
        });
    }

    void replyEmpty(JsonRpcMessage request) {
        reply(request, writer -> writer.beginObject().endObject());
    }

    void refuse(JsonRpcMessage request, OvsdbException error) {
        output.send(out -> {
            JsonRpcWriter.beginError(out, request);
            error.write(out);
            JsonRpcWriter.endError(out);
        });
    }

    void refuse(JsonRpcMessage request, String error) {
        output.send(out -> {
            JsonRpcWriter.beginError(out, request);
            out.value(error);
            JsonRpcWriter.endError(out);
        });
    }

    private void listDatabases(JsonRpcMessage request) {
        reply(request, writer -> {
            writer.beginArray();
            all.means().databases().all().forEach(database -> writer.value(database.name()));
            writer.endArray();
        });
    }

    /** The database that the first parameter names; the reader is left behind that. */
    ServedDatabase database(JsonReader params, String method) {
        int start = params.position();
        params.beginArray();
        if (!params.nextElement() || params.peek() != JsonToken.STRING) {
            throw OvsdbException.syntax(params, start, method + " request params must begin with <db-name>");
        }
        ServedDatabase database = params.readStringIn(all.means().databases().table());
        if (database == null) {
            String unknown = params.spanText();
            throw OvsdbException.about(ErrorTag.UNKNOWN_DATABASE, params, start,
                    method + " request specifies unknown database " + unknown);
        }
        if (!database.model().isAvailable()) {
            throw new OvsdbException(ErrorTag.DATABASE_NOT_AVAILABLE, method + " request specifies database " + database.name()
                    + " which is not yet available because it " + (database.model().execution().hasContents() ? "has not completed joining its cluster"
                            : "is loading new contents"));
        }
        return database;
    }

    /** Takes no further requests until {@link #resume} was called as often as this. */
    void pause() {
        if (pauses++ == 0) {
            connection.pause();
        }
    }

    void resume() {
        if (--pauses == 0) {
            connection.resume();
        }
    }

    /** Whether the connection carries the requests of a relay's clients. Call on the session's loop. */
    boolean isRelay() {
        return isRelay;
    }

    /** Takes no requests and answers no transactions until {@link #release} was called as often as this. */
    void hold() {
        order.hold();
        pause();
    }

    void release() {
        order.release();
        resume();
        monitors.flush();
        transactions.leaveIfDone();
    }

    /** Runs an action in the order of replies, after sending the updates of all monitors. */
    void afterUpdates(Runnable action) {
        order.add(() -> {
            monitors.flushAll();
            action.run();
        });
    }

    /** Sends the monitors everything that this server shows, without waiting for earlier replies. */
    void flushUpdates() {
        monitors.flushUnlessBusy();
    }

    /** As {@link SessionMonitors#catchUp}. */
    void catchUp() {
        monitors.catchUp();
    }

    /** Sends a notification with one string as its parameter. */
    void sendNotification(String method, String parameter) {
        output.send(out -> {
            JsonRpcWriter.beginNotification(out, method);
            out.beginArray().value(parameter).endArray();
            JsonRpcWriter.endNotification(out);
        });
    }

    private void unlock(JsonRpcMessage request) {
        locks.unlock(request);
        replyEmpty(request);
    }

    /** The locks as they are now. Any thread may call. */
    LockState lockState() {
        return locks.state();
    }

    private void setDatabaseChangeAware(JsonRpcMessage request) {
        JsonReader params = request.params();
        params.beginArray();
        boolean wellFormed = params.nextElement() && params.peek() == JsonToken.BOOLEAN;
        boolean aware = wellFormed && params.readBoolean();
        if (!wellFormed || params.nextElement()) {
            throw OvsdbException.syntax(request.params(), request.paramsFrom(), "set_db_change_aware: true or false parameter expected");
        }
        databaseChangeAware = aware;
        replyEmpty(request);
        if (aware) {
            // The library that needs this says so after its monitor began; programs that print what they are told say so before.
            monitors.repeatLastIds();
        }
    }

    /** A relay compares its contents with those here. */
    private void verify(JsonRpcMessage request) {
        JsonReader params = request.params();
        ServedDatabase database = database(params, request.method());
        if (!params.nextElement()) {
            refuse(request, "syntax error");
            return;
        }
        database.answerVerification(JsonText.canonical(params)).whenComplete((answer, failure) -> connection.execute(() ->
                inTurn(failure == null ? () -> reply(request, writer -> writer.raw(answer)) : () -> refuse(request, "syntax error"), false)));
    }

    /** The client is another Understudy server, with copies of our databases. */
    private void meet(JsonRpcMessage hello) {
        if (peer != null) {
            refuse(hello, "duplicate hello");
            return;
        }
        databaseChangeAware = true;
        connection.account().setClient(false);
        peer = PeerConnection.accept(all.means().peers(), connection, hello);
    }

    @Override
    public boolean isFromServer(ByteBuffer firstBytes) {
        return PeerConnection.beginsWithHello(firstBytes) && principal.may(PeerMethod.HELLO);
    }

    @Override
    public void onEcho(Connection from, Runnable reply) {
        if (principal.may("echo")) {
            monitors.catchUpForEcho();
            inTurn(reply, false);
        } else {
            Refusals.dismiss(this, connection, null);
        }
    }

    @Override
    public void onInputEnd(Connection from) {
        monitors.catchUp();
        transactions.endInput();
    }

    @Override
    public boolean owesReplies() {
        return transactions.owesReplies();
    }

    @Override
    public void onWritable(Connection from) {
        output.onWritable();
        monitors.flush();
    }

    @Override
    public void onClosed(Connection from, CloseReason reason) {
        all.remove(this);
        if (peer != null) {
            peer.closed();
        }
        monitors.close();
        output.close();
        locks.release();
        transactions.close();
    }
}
