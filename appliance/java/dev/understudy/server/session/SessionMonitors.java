package dev.understudy.server.session;

import dev.understudy.base.memory.Use;
import dev.understudy.base.vlog.Coverage;
import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.Commit;
import dev.understudy.data.monitor.ConditionChange;
import dev.understudy.data.monitor.ConditionSwitch;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.monitor.Monitor;
import dev.understudy.data.monitor.MonitorMethod;
import dev.understudy.data.monitor.MonitorParameters;
import dev.understudy.data.monitor.MonitorRequest;
import dev.understudy.data.monitor.Update;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.ServedDatabase;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The monitors of one session. Lives on the session's I/O loop. While a monitor begins or changes its conditions the session takes no further requests,
 * so that what the client sees is in the order of its requests.
 */
final class SessionMonitors {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_jsonrpc_server");
    private static final RateLimit SENT_AWAY = new RateLimit(5, 5);
    private static final Coverage.Counter DUMPS = Coverage.counter("monitor_dump");
    private static final Coverage.Counter UPDATES = Coverage.counter("monitor_update_sent");
    /** Updates up to this size are copied into one message; larger ones are sent as shared pieces. */
    private static final int COPIED_UPDATE_BYTES = 4 << 10;
    /** How long a client that is ahead of this server waits for it: less than the 5 s after which clients probe. */
    private static final int CATCH_UP_LIMIT_MS = 4_000;
    private static final int CATCH_UP_POLL_MS = 20;
    /** A longer request for a monitor is parsed off the I/O loop. */
    private static final int LONG_REQUEST_BYTES = 8 << 10;
    /** A download of fewer rows does not wait in the {@link DumpQueue}. */
    private static final int QUEUED_MIN_ROWS = 2_000;
    /** A client loses its turn when it has read nothing for a period, or has had it for the limit. Its download continues. */
    private static final int TURN_PERIOD_MS = 1_000;
    private static final int TURN_LIMIT_MS = 10_000;
    private static final byte[] END = ",\"error\":null}".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SINCE_END = "],\"error\":null}".getBytes(StandardCharsets.US_ASCII);

    private final Session session;
    private final SessionOutput output;
    private final Connection connection;
    private final Sessions all;
    private final Watches watches = new Watches();
    /** Held for the download that is under way, else null. */
    private DumpQueue.Turn turn;
    /** Starts the request again that waits for a turn; or null. */
    private Runnable retry;
    private final Consumer<DumpQueue.Turn> queued;
    /** Whether a monitor begins or changes its conditions; then nothing can be told of what transactions change, and their answers wait. */
    private boolean busy;
    /** Databases that are not served any more, which the client is to learn when it can be told. */
    private final List<ServedDatabase> forgotten = new ArrayList<>(0);
    /** Whether the client wants to know the id of each transaction. */
    private boolean eachTransaction;
    private boolean closed;
    private volatile List<String> resumable = List.of();
    private final AtomicLong conditionChanges = new AtomicLong();
    private final LockEvents lockEvents;

    SessionMonitors(Session session, SessionOutput output, Connection connection, Sessions all) {
        this.session = session;
        this.output = output;
        this.connection = connection;
        this.all = all;
        this.queued = given -> output.onLoop(() -> takeTurn(given));
        this.lockEvents = new LockEvents(session, this, connection, all.means().databases());
    }

    LockEvents lockEvents() {
        return lockEvents;
    }

    /** Whether a monitor is beginning or changing its conditions. */
    boolean isBusy() {
        return busy;
    }

    /** How many monitors there are. Any thread may ask; the number may be a moment old. */
    int count() {
        return watches.size();
    }

    /** Any thread may ask. */
    long conditionChanges() {
        return conditionChanges.get();
    }

    /** Whether the client watches {@code _Server}, as those do who look for a leader. */
    boolean watchesServer() {
        return watches.groups().stream().anyMatch(group -> group.database.isReserved());
    }

    /** The databases whose contents the client has, if it also watches {@code _Server}, like the libraries that reconnect and resume. Thread-safe. */
    List<String> resumable() {
        return resumable;
    }

    /** From now on transactions are told one by one, as long as the client keeps up: a relay wants to know the id of each. */
    void tellEachTransaction() {
        eachTransaction = true;
    }

    private void pause() {
        busy = true;
        session.hold();
    }

    private void resume() {
        busy = false;
        forgotten.forEach(this::cancel);
        forgotten.clear();
        lockEvents.runSoon();
        session.release();
    }

    /** Does what a request about monitors asks; returns false when its method is not to be recognised. */
    boolean request(JsonRpcMessage request) {
        switch (request.method()) {
            case "monitor" -> open(request, MonitorMethod.MONITOR);
            case "monitor_cond" -> {
                return openWithConditions(request, MonitorMethod.MONITOR_COND);
            }
            case "monitor_cond_since" -> {
                return openWithConditions(request, MonitorMethod.MONITOR_COND_SINCE);
            }
            case "monitor_cond_change" -> changeConditions(request);
            case "monitor_cancel" -> cancel(request);
            default -> throw new IllegalArgumentException(request.method());
        }
        return true;
    }

    private boolean openWithConditions(JsonRpcMessage request, MonitorMethod method) {
        if (all.isMonitorCondDisabled()) {
            return false;
        }
        open(request, method);
        return true;
    }

    private void open(JsonRpcMessage request, MonitorMethod method) {
        ServedDatabase database = session.database(request.params(), request.method());
        MonitorParameters parameters = MonitorParameters.read(method, request.params());
        MessageId id = new MessageId(parameters.id());
        if (watches.get(id) != null) {
            throw parameters.duplicateId();
        }
        if (request.text().length <= LONG_REQUEST_BYTES) {
            Monitor monitor = open(database, parameters);
            pause();
            opened(request, new Watch(database, monitor));
            return;
        }
        pause();
        output.offLoop(() -> { }, () -> {
            if (connection.isClosed()) {
                return;
            }
            try {
                Watch watch = new Watch(database, open(database, parameters));
                output.onLoop(() -> opened(request, watch));
            } catch (OvsdbException e) {
                output.onLoop(() -> {
                    session.refuse(request, e);
                    resume();
                });
            }
        });
    }

    private Monitor open(ServedDatabase database, MonitorParameters parameters) {
        MonitorRequest asked = parameters.request(database.schema());
        MonitorRequest wanted = eachTransaction ? asked.ofRelay() : asked;
        boolean isStandalone = database.model().word().equals(PairModel.STANDALONE.word());
        return database.monitors().open(isStandalone ? wanted.ofStandalone() : wanted);
    }

    private void opened(JsonRpcMessage request, Watch watch) {
        watches.add(watch);
        charge(watch);
        if (watch.database.isReserved()) {
            watch.isIndexDue = all.means().databases().whileIndexIsDue();
        }
        if (!leaveStaleCopy()) {
            beginWhenCaughtUp(request, watch, 0);
        }
    }

    /**
     * Disconnects a client that monitors a database which sends clients away, if it watches {@code _Server} and so knows how to try another server.
     * On a UNIX socket, only a relay or recorder is disconnected, so that an operator's tools still work. Returns whether it did.
     */
    boolean leaveStaleCopy() {
        ServedDatabase stale = watches.groups().stream().map(group -> group.database).filter(database -> database.model().sendsClientsAway())
                .findAny().orElse(null);
        if (stale == null || !watchesServer() || connection.isUnix() && !eachTransaction) {
            return false;
        }
        sendAway("this backup of " + stale.name() + " has no active server, so its data may be out of date");
        return true;
    }

    private void sendAway(String reason) {
        if (SENT_AWAY.allows(LOG, Level.INFO)) {
            LOG.info("{}: disconnecting ({})", session.name(), reason);
        }
        connection.close(CloseReason.local(reason));
    }

    /** A client that has seen more than this server would be sent everything, in an older state than its own. */
    private void beginWhenCaughtUp(JsonRpcMessage request, Watch watch, int waitedMs) {
        if (closed) {
            abandon(watch);
            return;
        } else if (waitedMs > 0 && forgotten.contains(watch.database)) {
            // The contents that it has waited for are in another database.
            leaveReplacedContents(watch);
            return;
        } else if (waitedMs < CATCH_UP_LIMIT_MS && (watch.isIndexDue.getAsBoolean()
                || (watch.database.model().isCatchingUp() || watch.database.monitors().awaitsHistory()) && watch.monitor.asksSinceUnknown())) {
            connection.executeIn(CATCH_UP_POLL_MS, () -> output.onLoop(() -> beginWhenCaughtUp(request, watch, waitedMs + CATCH_UP_POLL_MS)));
            return;
        }
        withMoment(watch, moment -> {
            if (watch.monitor.beginMayTakeLong() || !watch.monitor.isSmall(moment)) {
                output.offLoop(watch.database.monitors().pinnedHistory().pin(connection.account()), () -> begin(request, watch, moment));
            } else {
                output.onLoop(() -> begin(request, watch, moment));
            }
        });
    }

    /** As {@link ServedDatabase#withMoment}. If the contents were dropped since the request, the snapshot is empty, so the client must connect again. */
    private void withMoment(Watch watch, Consumer<HistorySnapshot> reader) {
        watch.database.withMoment(moment -> {
            if (watch.database.model().execution().hasContents()) {
                reader.accept(moment);
                return;
            }
            output.onLoop(() -> leaveReplacedContents(watch));
        }, session.loop());
    }

    private void leaveReplacedContents(Watch watch) {
        sendAway("database " + watch.database.name() + " has new contents");
        abandon(watch);
    }

    /** Finds out what the client needs; on any thread. */
    private void begin(JsonRpcMessage request, Watch watch, HistorySnapshot moment) {
        switch (connection.isClosed() ? null : watch.monitor.begin(moment)) {
            case null -> output.onLoop(() -> abandon(watch));
            case Monitor.Continued(Update missed, Update correction) -> output.onLoop(() -> reply(request, watch, true, missed, correction));
            case Monitor.Whole(UuidAtom lastId) -> {
                Update contents = watch.monitor.dump(moment, lastId);
                output.onLoop(() -> sendContents(request, watch, contents));
            }
        }
    }

    private void sendContents(JsonRpcMessage request, Watch watch, Update contents) {
        if (hasTurn(watch, contents.snapshotRows(), () -> beginWhenCaughtUp(request, watch, CATCH_UP_LIMIT_MS))) {
            DUMPS.increment();
            watch.monitor.countDump();
            // libovsdb ignores the id in a reply with "found": false. It would later resume from its old id, on a server that still knows that one.
            reply(request, watch, false, contents, watch.monitor.replaceRequestedId());
        } else {
            watch.monitor.postpone();
        }
    }

    /** @param next an update that must follow the reply at once, or null */
    private void reply(JsonRpcMessage request, Watch watch, boolean found, Update rows, Update next) {
        catchUp();
        sendIndex();
        if (closed) {
            abandon(watch);
            return;
        }
        boolean tellsSince = watch.monitor.method() == MonitorMethod.MONITOR_COND_SINCE;
        JsonWriter opening = new JsonWriter(128);
        JsonRpcWriter.beginReply(opening, request);
        if (tellsSince) {
            opening.beginArray().value(found).value(rows.lastId().toString()).put(',');
        }
        watch.audience = watch.database.add(session);
        watch.group.audience = watch.audience;
        watch.monitor.join(watch.audience, () -> watch.group.due.add(watch), () -> flush(watch));
        send(watch, rows, opening.toByteArray(), tellsSince ? SINCE_END : END);
        output.afterwards(() -> {
            watch.hasContents = true;
            resumable = !watchesServer() ? List.of() : watches.groups().stream()
                    .filter(group -> !group.database.isReserved() && group.all.stream().anyMatch(one -> one.hasContents))
                    .map(group -> group.database.name()).distinct().toList();
            endTurn();
        });
        send(watch, next);
        resume();
    }

    /** Ends a monitor whose session has ended before it could begin. */
    private void abandon(Watch watch) {
        endTurn();
        watch.monitor.close();
    }

    /** Whether a download of so many rows may run now. If not, {@code again} runs when it may. */
    private boolean hasTurn(Watch watch, int rows, Runnable again) {
        if (turn == null && rows >= QUEUED_MIN_ROWS && !closed) {
            retry = again;
            turn = all.dumps().take(watch.monitor.kind(), queued);
            if (turn == null) {
                return false;
            }
            retry = null;
        }
        if (turn != null) {
            watchTurn(turn, TURN_LIMIT_MS);
        }
        return true;
    }

    private void takeTurn(DumpQueue.Turn given) {
        turn = given;
        runRetry();
        if (closed) {
            endTurn();
        }
    }

    private void runRetry() {
        Runnable again = retry;
        retry = null;
        if (again != null) {
            again.run();
        }
    }

    /** Ends the turn of a slow client, so that it holds up no other. */
    private void watchTurn(DumpQueue.Turn watched, int leftMs) {
        long sentBytes = connection.sentBytes();
        connection.executeIn(TURN_PERIOD_MS, () -> {
            if (watched != turn || leftMs <= TURN_PERIOD_MS || connection.queuedBytes() > 0 && connection.sentBytes() == sentBytes) {
                watched.end();
            } else {
                watchTurn(watched, leftMs - TURN_PERIOD_MS);
            }
        });
    }

    private void endTurn() {
        if (turn != null) {
            turn.end();
            turn = null;
        }
    }

    private void charge(Watch watch) {
        long bytes = watch.isEnded ? 0 : watch.monitor.heldBytes();
        connection.account().add(Use.MONITORS, bytes - watch.chargedBytes);
        watch.chargedBytes = bytes;
    }

    private void changeConditions(JsonRpcMessage request) {
        ConditionChange change = ConditionChange.read(request.params());
        MessageId oldId = new MessageId(change.oldId());
        MessageId newId = new MessageId(change.newId());
        Watch watch = watches.get(oldId);
        if (watch == null) {
            throw change.unknownId();
        } else if (!newId.equals(oldId) && watches.get(newId) != null) {
            throw change.duplicateId();
        }
        ConditionSwitch conditions = watch.monitor.prepare(change);
        conditionChanges.incrementAndGet();
        watches.rename(watch, newId);
        if (conditions.isEmpty()) {
            finish(request, watch, conditions);
            return;
        }
        pause();
        switchAtMoment(request, watch, conditions);
    }

    private void switchAtMoment(JsonRpcMessage request, Watch watch, ConditionSwitch conditions) {
        withMoment(watch, moment -> output.onLoop(() -> run(request, watch, conditions, moment)));
    }

    private void run(JsonRpcMessage request, Watch watch, ConditionSwitch conditions, HistorySnapshot moment) {
        if (closed) {
            return;
        }
        send(watch, conditions.catchUp(moment));
        if (conditions.isSmall()) {
            finishInTurn(request, watch, conditions, conditions.run());
        } else {
            output.offLoop(watch.database.monitors().pinnedHistory().pin(connection.account(), moment), () -> {
                int rows = connection.isClosed() ? 0 : conditions.run();
                output.onLoop(() -> finishInTurn(request, watch, conditions, rows));
            });
        }
    }

    /** While the change waits for its turn, the client gets updates under its old conditions. */
    private void finishInTurn(JsonRpcMessage request, Watch watch, ConditionSwitch conditions, int rows) {
        if (hasTurn(watch, rows, () -> switchAgain(request, watch))) {
            finish(request, watch, conditions);
        } else {
            conditions.abandon();
            flush(watch);
        }
    }

    private void switchAgain(JsonRpcMessage request, Watch watch) {
        if (!closed) {
            switchAtMoment(request, watch, watch.monitor.prepare(ConditionChange.read(request.params())));
        }
    }

    private void finish(JsonRpcMessage request, Watch watch, ConditionSwitch conditions) {
        if (closed) {
            return;
        }
        send(watch, conditions.finish());
        output.afterwards(this::endTurn);
        flushAll();
        session.replyEmpty(request);
        if (busy) {
            resume();
        }
    }

    /**
     * Tells the last transaction ids in notifications of their own. The Python library of Open vSwitch 3.1 overlooks the id in the reply to
     * monitor_cond_since: it would resume from an older one, and keep rows that came and went meanwhile.
     */
    void repeatLastIds() {
        for (Watch watch : watches.all()) {
            send(watch, watch.monitor.repeatLastId());
        }
    }

    private void cancel(JsonRpcMessage request) {
        JsonReader params = request.params();
        params.beginArray();
        if (!params.nextElement()) {
            session.refuse(request, "invalid parameters");
            return;
        }
        int from = params.position();
        params.skipValue();
        MessageId id = new MessageId(params.text(), from, params.position());
        if (params.nextElement()) {
            session.refuse(request, "invalid parameters");
            return;
        }
        Watch watch = watches.get(id);
        if (watch == null) {
            session.refuse(request, "unknown monitor");
            return;
        }
        end(watch);
        session.replyEmpty(request);
    }

    private void end(Watch watch) {
        watch.isEnded = true;
        charge(watch);
        if (watch.audience != null) {
            watch.monitor.close();
        }
        if (watches.remove(watch)) {
            watch.database.remove(session);
        }
    }

    /** Sends what the loop's last round has left, if the client takes it. */
    void flush() {
        for (Watches.Group group : watches.groups()) {
            List.copyOf(group.due).forEach(this::flush);
        }
    }

    /** Sends all that is committed, if the client takes it. Clients rely on a reply to follow those updates. */
    void catchUp() {
        flushCommitted(false);
    }

    /** The same, except for a very large update that is being encoded: it is not worth a text of its own for each client that probes the server. */
    void catchUpForEcho() {
        for (Watches.Group group : watches.groups()) {
            if (group.hasData() && !group.audience.isEncoding()) {
                flush(group, group.audience.advance(), false);
            }
        }
    }

    /** Sends what is new, also to a client that has much to read already: what is sent next must not come before. */
    void flushAll() {
        sendIndex();
        flushCommitted(true);
    }

    /** The same, unless a monitor is beginning or changing its conditions. */
    void flushUnlessBusy() {
        if (!busy) {
            flushAll();
        }
    }

    /** Sends the updates up to a commit of each database, if the client takes them. */
    void flushUpTo(Map<ServedDatabase, Commit> heads) {
        for (Watches.Group group : watches.groups()) {
            if (group.hasData() && heads.containsKey(group.database)) {
                flush(group, heads.get(group.database), false);
            }
        }
    }

    /** As {@link Execution#assertedWrites}, for all databases that the client monitors. */
    CompletableFuture<Void> assertedWrites() {
        return CompletableFuture.allOf(watches.groups().stream().filter(Watches.Group::hasData)
                .map(group -> group.database.model().execution().assertedWrites()).toArray(CompletableFuture<?>[]::new));
    }

    private void flushCommitted(boolean always) {
        for (Watches.Group group : watches.groups()) {
            if (group.hasData()) {
                flush(group, group.audience.advance(), always);
            }
        }
    }

    /** If the audience is at another commit, the monitors leave it until its next round. */
    private void flush(Watches.Group group, Commit head, boolean always) {
        boolean isAlone = group.audience.place() != head;
        for (Watch watch : List.copyOf(isAlone ? group.all : group.due)) {
            if (isAlone) {
                watch.monitor.fallBehind();
            }
            flush(watch, head, always);
        }
    }

    private void flush(Watch watch) {
        if (isLive(watch)) {
            flush(watch, watch.audience.place(), false);
        }
    }

    private boolean takesMore() {
        return output.isIdle() && connection.isWritable();
    }

    private void flush(Watch watch, Commit head, boolean always) {
        if (!isLive(watch)) {
            return;
        }
        Commit limit = watch.group.hasData() ? lockEvents.limit(watch.database, head) : head;
        if (limit != head) {
            watch.monitor.fallBehind();
        }
        if (always || takesMore()) {
            sendUpTo(watch, limit);
        } else {
            watch.monitor.hold(limit);
            output.recharge();
        }
        if (!watch.monitor.isDue()) {
            watch.group.due.remove(watch);
        }
        charge(watch);
    }

    private boolean isLive(Watch watch) {
        return watch.audience != null && !watch.isEnded && !connection.account().isClosed();
    }

    /**
     * Brings the client's monitors of {@code _Server} up to date. This precedes all data, or the client might accept a server that lacks the data when it
     * reconnects.
     */
    private void sendIndex() {
        for (Watches.Group group : watches.groups()) {
            if (group.database.isReserved() && group.audience != null) {
                group.database.model().refreshIndex();
                for (Watch watch : List.copyOf(group.audience.place() == group.database.history().head() ? group.due : group.all)) {
                    send(watch, isLive(watch) ? watch.monitor.flushAlone() : null);
                }
            }
        }
    }

    /** Sends what a monitor has not told yet, up to a commit. */
    private void sendUpTo(Watch watch, Commit head) {
        Monitor monitor = watch.monitor;
        if (eachTransaction) {
            for (Commit next = monitor.next(head); next != null && !connection.isClosed(); next = monitor.next(head)) {
                send(watch, monitor.flush(next));
            }
        }
        for (Update update = monitor.flush(head); update != null; update = monitor.flush(head)) {
            send(watch, update);
        }
        if (!eachTransaction) {
            monitor.keepUp();
        }
    }

    /** Sends an update, unless it is null. */
    private void send(Watch watch, Update update) {
        if (update == null) {
            return;
        } else if (!watch.database.isReserved()) {
            sendIndex();
        }
        UPDATES.increment();
        if (update.isEncoded() && update.sizeBytes() <= COPIED_UPDATE_BYTES) {
            output.send(out -> watch.monitor.write(out, update));
        } else {
            send(watch, update, watch.monitor.opening(update), Monitor.CLOSING);
        }
    }

    private void send(Watch watch, Update update, byte[] opening, byte[] closing) {
        if (update.isEncoded() && output.isIdle() && update.sizeBytes() <= connection.sendWindowBytes()) {
            connection.send(update.between(opening, closing));
            return;
        }
        Runnable release = update.hold(watch.database.monitors(), connection.account());
        output.send(update.parts(opening, closing, watch.monitor.tellsIds()), watch.database, release);
    }

    /** Ends the monitors of a database that is not served any more, and tells clients that want to know. */
    void cancel(ServedDatabase database) {
        if (busy) {
            forgotten.add(database);
            return;
        }
        catchUp();
        for (Watch watch : watches.of(database)) {
            if (!watch.isEnded) {
                end(watch);
                if (session.isDatabaseChangeAware()) {
                    tellCanceled(watch.id);
                }
            }
        }
    }

    private void tellCanceled(MessageId id) {
        output.send(out -> {
            JsonRpcWriter.beginNotification(out, "monitor_canceled");
            out.beginArray().raw(id.text()).endArray();
            JsonRpcWriter.endNotification(out);
        });
    }

    /** How many transactions of a database the client was not sent yet; -1 as long as it does not have the contents. */
    long unsent(ServedDatabase database) {
        List<Watch> here = watches.of(database);
        long untold = here.stream().mapToLong(watch -> watch.monitor.untold(database.history().head())).max().orElse(0);
        return !here.stream().allMatch(watch -> watch.hasContents) ? -1 : connection.queuedBytes() > 0 || !output.isIdle() ? Math.max(1, untold) : untold;
    }

    /** The session is over. */
    void close() {
        closed = true;
        endTurn();
        if (retry != null) {
            all.dumps().withdraw(queued);
            runRetry();
        }
        watches.all().forEach(this::end);
    }
}
