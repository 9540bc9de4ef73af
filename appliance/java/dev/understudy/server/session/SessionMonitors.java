package dev.understudy.server.session;

import dev.understudy.base.vlog.Coverage;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.Audience;
import dev.understudy.data.monitor.Commit;
import dev.understudy.data.monitor.ConditionChange;
import dev.understudy.data.monitor.ConditionSwitch;
import dev.understudy.data.monitor.Dump;
import dev.understudy.data.monitor.DumpSink;
import dev.understudy.data.monitor.EncoderThreads;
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
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.ServedDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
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
    private static final Coverage.Counter DUMPS = Coverage.counter("monitor_dump");
    private static final Coverage.Counter UPDATES = Coverage.counter("monitor_update_sent");
    /** Updates up to this size are copied into one message; larger ones are sent as shared pieces. */
    private static final int COPIED_UPDATE_BYTES = 4 << 10;
    /** How long a client that is ahead of this server waits for it: less than the 5 s after which clients probe. */
    private static final int CATCH_UP_LIMIT_MS = 4_000;
    private static final int CATCH_UP_POLL_MS = 20;
    /** A longer request for a monitor is parsed off the I/O loop. */
    private static final int LONG_REQUEST_BYTES = 8 << 10;
    /** The download of a smaller database does not wait in the {@link DumpQueue}. */
    private static final int QUEUED_MIN_ROWS = 10_000;
    /** A client loses its turn when it has read nothing for a period, or has had it for the limit. Its download continues. */
    private static final int TURN_PERIOD_MS = 1_000;
    private static final int TURN_LIMIT_MS = 10_000;

    private final Session session;
    private final ReplyOrder order;
    private final Connection connection;
    private final Sessions all;
    private final Map<MessageId, Watch> watches = new HashMap<>();
    private final JsonWriter out = new JsonWriter(128);
    /** Whether a monitor begins or changes its conditions; then nothing can be told of what transactions change, and their answers wait. */
    private boolean busy;
    /** Databases that are not served any more, which the client is to learn when it can be told. */
    private final List<ServedDatabase> forgotten = new ArrayList<>(0);
    /** Whether the client wants to know the id of each transaction. */
    private boolean eachTransaction;
    private boolean closed;
    private final AtomicLong conditionChanges = new AtomicLong();

    /** A monitor with the database that it watches. */
    private static final class Watch {
        private final ServedDatabase database;
        private final Monitor monitor;
        /** Whether the client has the contents and is told of changes. */
        private boolean begun;
        /** The contents while they are being sent, else null. */
        private Dump dump;
        /** Held for the download, else null. */
        private DumpQueue.Turn turn;
        /** Null until the monitor has begun. */
        private Audience audience;

        Watch(ServedDatabase database, Monitor monitor) {
            this.database = database;
            this.monitor = monitor;
        }

        void endTurn() {
            if (turn != null) {
                turn.end();
            }
        }
    }

    SessionMonitors(Session session, ReplyOrder order, Connection connection, Sessions all) {
        this.session = session;
        this.order = order;
        this.connection = connection;
        this.all = all;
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
        return watches.values().stream().anyMatch(watch -> watch.database.isReserved());
    }

    /** From now on transactions are told one by one, as long as the client keeps up: a relay wants to know the id of each. */
    void tellEachTransaction() {
        eachTransaction = true;
    }

    private void pause() {
        busy = true;
        order.hold();
        session.pause();
    }

    /** Takes requests again, after the client was told what happened meanwhile. */
    private void resume() {
        busy = false;
        flushAll();
        order.release();
        forgotten.forEach(this::cancel);
        forgotten.clear();
        session.resume();
    }

    /** Runs a part of what a request asks; when it fails the session ends, as it could not go on. */
    private void guarded(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException | Error bug) {
            fault(bug);
        }
    }

    private void fault(Throwable bug) {
        LOG.error("{}: internal error in a monitor, disconnecting", session.name(), bug);
        connection.close(CloseReason.local("internal error"));
    }

    private void onLoop(Runnable part) {
        connection.execute(connection.timed(() -> guarded(part)));
    }

    private void onEncoders(Runnable part) {
        all.means().encoders().execute(connection.timed(() -> guarded(part)));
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
        if (watches.containsKey(id)) {
            throw parameters.duplicateId();
        }
        if (request.text().length <= LONG_REQUEST_BYTES) {
            Monitor monitor = open(database, parameters);
            pause();
            opened(request, new Watch(database, monitor));
            return;
        }
        pause();
        onEncoders(() -> {
            try {
                Watch watch = new Watch(database, open(database, parameters));
                onLoop(() -> opened(request, watch));
            } catch (OvsdbException e) {
                onLoop(() -> {
                    session.refuse(request, e);
                    resume();
                });
            }
        });
    }

    private static Monitor open(ServedDatabase database, MonitorParameters parameters) {
        MonitorRequest wanted = parameters.request(database.schema());
        boolean isStandalone = database.model().word().equals(PairModel.STANDALONE.word());
        return database.monitors().open(isStandalone ? wanted.ofStandalone() : wanted);
    }

    private void opened(JsonRpcMessage request, Watch watch) {
        watches.put(new MessageId(watch.monitor.id()), watch);
        beginWhenCaughtUp(request, watch, 0);
    }

    /** A client that has seen more than this server would be sent everything, in an older state than its own. */
    private void beginWhenCaughtUp(JsonRpcMessage request, Watch watch, int waitedMs) {
        if (closed) {
            abandon(watch);
            return;
        } else if (waitedMs < CATCH_UP_LIMIT_MS && watch.database.model().isCatchingUp() && watch.monitor.asksSinceUnknown()) {
            connection.executeIn(CATCH_UP_POLL_MS, () -> guarded(() -> beginWhenCaughtUp(request, watch, waitedMs + CATCH_UP_POLL_MS)));
            return;
        }
        watch.database.withMoment(moment -> guarded(() -> {
            if (watch.monitor.beginMayTakeLong()) {
                onEncoders(() -> begin(request, watch, moment));
            } else {
                begin(request, watch, moment);
            }
        }), session.loop());
    }

    /** Finds out what the client needs; on any thread. */
    private void begin(JsonRpcMessage request, Watch watch, HistorySnapshot moment) {
        Monitor.Beginning beginning = watch.monitor.begin(moment);
        onLoop(() -> {
            if (closed) {
                abandon(watch);
                return;
            }
            Reply reply = new Reply(connection, request, watch.monitor);
            switch (beginning) {
                case Monitor.Continued(Update missed, Update correction) -> {
                    reply.send(missed);
                    send(watch.monitor, correction);
                    join(watch);
                    begun(watch);
                }
                case Monitor.Whole(UuidAtom lastId) -> {
                    if (hasTurn(request, watch, moment)) {
                        sendContents(reply, watch, moment, lastId);
                    }
                }
            }
        });
    }

    /** Ends a monitor whose session has ended before it could begin. */
    private static void abandon(Watch watch) {
        watch.endTurn();
        watch.monitor.close();
    }

    /** Whether the download may run now. If not, the monitor begins again when it may. */
    private boolean hasTurn(JsonRpcMessage request, Watch watch, HistorySnapshot moment) {
        if (watch.turn == null && moment.snapshot().rowCount() >= QUEUED_MIN_ROWS) {
            watch.turn = all.dumps().take(watch.monitor.kind(), turn -> onLoop(() -> {
                watch.turn = turn;
                beginWhenCaughtUp(request, watch, CATCH_UP_LIMIT_MS);
            }));
            if (watch.turn == null) {
                watch.monitor.postpone();
                return false;
            }
        }
        return true;
    }

    /** Ends the turn of a slow client, so that it holds up no other. */
    private void watchTurn(Watch watch, int leftMs) {
        long sentBytes = connection.sentBytes();
        connection.executeIn(TURN_PERIOD_MS, () -> {
            if (watch.dump == null || closed || leftMs <= TURN_PERIOD_MS || connection.queuedBytes() > 0 && connection.sentBytes() == sentBytes) {
                watch.endTurn();
            } else {
                watchTurn(watch, leftMs - TURN_PERIOD_MS);
            }
        });
    }

    private void join(Watch watch) {
        watch.audience = watch.database.add(session);
        watch.monitor.join(watch.audience, this::flush);
    }

    private void sendContents(Reply reply, Watch watch, HistorySnapshot moment, UuidAtom lastId) {
        DUMPS.increment();
        watch.dump = reply.contents(moment, lastId, this::onEncoders, () -> onLoop(() -> {
            connection.endParts();
            // libovsdb ignores the id in a reply with "found": false. It would later resume from its old id, on a server that still knows that one.
            send(watch.monitor, watch.monitor.replaceRequestedId());
            begun(watch);
        }), this::fault);
        join(watch);
        if (watch.turn != null) {
            watchTurn(watch, TURN_LIMIT_MS);
        }
        watch.dump.start();
    }

    private void begun(Watch watch) {
        watch.dump = null;
        watch.endTurn();
        if (closed) {
            return;
        }
        watch.begun = true;
        resume();
    }

    private void changeConditions(JsonRpcMessage request) {
        ConditionChange change = ConditionChange.read(request.params());
        MessageId oldId = new MessageId(change.oldId());
        MessageId newId = new MessageId(change.newId());
        Watch watch = watches.get(oldId);
        if (watch == null) {
            throw change.unknownId();
        } else if (!newId.equals(oldId) && watches.containsKey(newId)) {
            throw change.duplicateId();
        }
        ConditionSwitch conditions = watch.monitor.prepare(change);
        conditionChanges.incrementAndGet();
        watches.remove(oldId);
        watches.put(newId, watch);
        if (conditions.isEmpty()) {
            finish(request, watch, conditions);
            return;
        }
        pause();
        watch.database.withMoment(moment -> onLoop(() -> run(request, watch, conditions, moment)), session.loop());
    }

    private void run(JsonRpcMessage request, Watch watch, ConditionSwitch conditions, HistorySnapshot moment) {
        if (closed) {
            return;
        }
        send(watch.monitor, conditions.catchUp(moment));
        if (conditions.isSmall()) {
            conditions.run();
            finish(request, watch, conditions);
        } else {
            onEncoders(() -> {
                conditions.run();
                onLoop(() -> finish(request, watch, conditions));
            });
        }
    }

    private void finish(JsonRpcMessage request, Watch watch, ConditionSwitch conditions) {
        if (closed) {
            return;
        }
        send(watch.monitor, conditions.finish());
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
        for (Watch watch : watches.values()) {
            send(watch.monitor, watch.monitor.repeatLastId());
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
        Watch watch = watches.remove(id);
        if (watch == null) {
            session.refuse(request, "unknown monitor");
            return;
        }
        end(watch);
        session.replyEmpty(request);
    }

    /** Ends a monitor that is not among the watches any more. */
    private void end(Watch watch) {
        if (watch.dump != null) {
            watch.dump.cancel();
            watch.endTurn();
        }
        if (watch.begun || watch.dump != null) {
            watch.monitor.close();
        }
        if (watches.values().stream().noneMatch(other -> other.database == watch.database)) {
            watch.database.remove(session);
        }
    }

    /** Sends what is new, if the client takes it. */
    void flush() {
        flush(false);
    }

    /** Sends what is new, also to a client that has much to read already: what is sent next must not come before. */
    void flushAll() {
        flush(true);
    }

    private void flush(boolean always) {
        if (watches.isEmpty()) {
            return;
        }
        boolean sends = always || connection.isWritable();
        // A send may close the connection, which empties the map.
        for (Iterator<Watch> all = watches.values().iterator(); !closed && all.hasNext(); ) {
            Watch watch = all.next();
            if (watch.audience == null) {
                continue;
            }
            Commit head = always ? watch.audience.advance() : watch.audience.place();
            if (watch.begun && sends) {
                flush(watch.monitor, head);
            } else if (!watch.monitor.hold(head)) {
                LOG.warn("{}: reads too slowly for its monitor of {}, disconnecting", session.name(), watch.database.name());
                connection.close(CloseReason.local("too slow"));
            }
        }
    }

    /** Sends what a monitor has not told yet, up to a commit. */
    private void flush(Monitor monitor, Commit head) {
        if (eachTransaction) {
            for (Commit next = monitor.next(head); next != null && !connection.isClosed(); next = monitor.next(head)) {
                send(monitor, monitor.flush(next));
            }
        }
        for (Update update = monitor.flush(head); update != null; update = monitor.flush(head)) {
            send(monitor, update);
        }
        if (!eachTransaction) {
            monitor.keepUp();
        }
    }

    /** Sends an update, unless it is null. */
    private void send(Monitor monitor, Update update) {
        if (update == null) {
            return;
        }
        UPDATES.increment();
        if (update.sizeBytes() <= COPIED_UPDATE_BYTES) {
            out.truncate(0);
            monitor.write(out, update);
            connection.sendCopy(out);
        } else {
            connection.send(update.between(ByteBuffer.wrap(monitor.opening(update)), ByteBuffer.wrap(Monitor.CLOSING)));
        }
    }

    /** The client takes more again. */
    void onWritable() {
        for (Watch watch : watches.values()) {
            if (watch.dump != null) {
                watch.dump.resume();
            }
        }
        flush();
    }

    /** Ends the monitors of a database that is not served any more, and tells clients that want to know. */
    void cancel(ServedDatabase database) {
        if (busy) {
            forgotten.add(database);
            return;
        }
        for (Map.Entry<MessageId, Watch> entry : List.copyOf(watches.entrySet())) {
            if (entry.getValue().database == database) {
                watches.remove(entry.getKey());
                end(entry.getValue());
                if (session.isDatabaseChangeAware()) {
                    tellCanceled(entry.getKey());
                }
            }
        }
    }

    private void tellCanceled(MessageId id) {
        out.truncate(0);
        JsonRpcWriter.beginNotification(out, "monitor_canceled");
        out.beginArray().raw(id.text()).endArray();
        JsonRpcWriter.endNotification(out);
        connection.sendCopy(out);
    }

    /** How many transactions of a database the client was not sent yet; -1 as long as it does not have the contents. */
    long unsent(ServedDatabase database) {
        List<Watch> here = watches.values().stream().filter(watch -> watch.database == database).toList();
        long untold = here.stream().mapToLong(watch -> watch.monitor.untold(database.history().head())).max().orElse(0);
        return !here.stream().allMatch(watch -> watch.begun) ? -1 : connection.queuedBytes() > 0 ? Math.max(1, untold) : untold;
    }

    /** The session is over. */
    void close() {
        closed = true;
        for (Iterator<Watch> all = watches.values().iterator(); all.hasNext(); ) {
            Watch watch = all.next();
            all.remove();
            end(watch);
        }
    }

    /** The reply to a request for a monitor. Used on the session's loop. */
    private record Reply(Connection connection, JsonRpcMessage request, Monitor monitor) {
        private static final byte[] END = ",\"error\":null}".getBytes(StandardCharsets.US_ASCII);
        private static final byte[] SINCE_END = "],\"error\":null}".getBytes(StandardCharsets.US_ASCII);

        /** Sends what the client missed. */
        void send(Update missed) {
            connection.send(missed.between(beginning(true, missed.lastId()), end()));
        }

        /**
         * The contents of a moment, which go to the client part by part once the dump is started.
         *
         * @param onSent runs on any thread when all was handed to the connection
         * @param onFailure is told on any thread why the client will not get all
         */
        Dump contents(HistorySnapshot moment, UuidAtom lastId, EncoderThreads encoders, Runnable onSent, Consumer<RuntimeException> onFailure) {
            connection.beginParts();
            connection.sendPart(beginning(false, lastId));
            return monitor.dump(moment, encoders, new DumpSink() {
                @Override
                public boolean accept(ByteBuffer chunk) {
                    connection.sendPart(chunk);
                    return connection.isWritable();
                }

                @Override
                public void end() {
                    connection.sendPart(Reply.this.end());
                    onSent.run();
                }

                @Override
                public void fail(RuntimeException reason) {
                    onFailure.accept(reason);
                }
            });
        }

        private boolean tellsSince() {
            return monitor.method() == MonitorMethod.MONITOR_COND_SINCE;
        }

        /** The reply up to its &lt;table-updates&gt;. */
        private ByteBuffer beginning(boolean found, UuidAtom lastId) {
            JsonWriter out = new JsonWriter(128);
            JsonRpcWriter.beginReply(out, request);
            if (tellsSince()) {
                out.beginArray().value(found).value(lastId.toString()).put(',');
            }
            return ByteBuffer.wrap(out.toByteArray());
        }

        private ByteBuffer end() {
            return ByteBuffer.wrap(tellsSince() ? SINCE_END : END);
        }
    }
}
