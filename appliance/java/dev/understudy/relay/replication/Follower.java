package dev.understudy.relay.replication;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.monitor.MonitorMethod;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.MessagePart;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one database of whatever source it is connected to: finds out whether that may be followed, asks for the contents or what is new in them, and
 * keeps up. It only
 * decides; whoever owns it tells it what happens and does what it says. Times are milliseconds of one clock that never goes back. Not thread safe.
 */
public final class Follower {
    /**
     * A notification of ours, without parameters: asks a server to tell each transaction in an update of its own. Then the follower knows the id of each,
     * and so the clients of a copy can go on at any other copy. Open vSwitch's servers ignore it.
     */
    public static final String EACH_TRANSACTION = "understudy.tell_each_transaction";
    /**
     * A notification of ours by which a relay names the client whose transactions follow: its origin, then its RBAC role and its certificate's name if it has
     * them. Open vSwitch's servers ignore it.
     */
    public static final String CLIENT = "understudy.client";
    /** A request of ours by which a relay compares its contents with those of its source. */
    public static final String VERIFY = "understudy.verify";
    /** For how long after the source was followed last the copy still counts as connected. */
    public static final long CONNECTED_GRACE_MS = 30_000;
    /** Why a server that is its own source cannot be followed, in the peer's words. */
    public static final String SELF = "Server ID check failed: Self replicating is not allowed";
    /** A deadline that never comes. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_cs");

    private final String database;
    private final CopyTerms terms;
    private final byte[] monitorId;
    private final LongSupplier requestIds;
    private final SourceCheck check;
    private List<Effect> effects = new ArrayList<>();

    /** The replies and changes of locks that wait for the contents. */
    private final List<Effect> heldBack = new ArrayList<>();
    /** Whether the source has been followed on this connection. */
    private boolean hasBegun;
    private volatile Phase phase = Phase.APART;
    private String source;
    private long awaitedId;
    private MonitorMethod method;
    private boolean toldChangeAware;
    /** Whether the source may have a monitor of ours on the database. */
    private boolean monitored;
    /** The schema of which "_Server" told last. */
    private String toldSchema;

    /** The schema and the last transaction of what is here, once all that was said has been done; null when there is nothing. */
    private DatabaseSchema schema;
    private UuidAtom lastId = UuidAtom.ZERO;
    /** The schema of the contents that were asked for, and the transaction from which. */
    private DatabaseSchema nextSchema;
    /** What of the contents is asked for. */
    private DatabaseSchema wantedSchema;
    private UuidAtom nextId = UuidAtom.ZERO;
    /** What is being installed, or null. */
    private Effect.Install installing;
    /** Whether a part of the contents has come, but not their end. */
    private boolean isLoading;
    private final LongUpdate update;

    private final ConnectionGrace grace = new ConnectionGrace();

    /**
     * @param database the name of the database
     * @param terms what the copy is to be
     * @param requestIds ids for requests, each another
     * @param updateLimitBytes the longest update that is applied as a transaction. A longer one is skipped, and the contents are downloaded instead
     */
    public Follower(String database, CopyTerms terms, LongSupplier requestIds, LongSupplier updateLimitBytes) {
        this.update = new LongUpdate(updateLimitBytes);
        this.database = database;
        this.terms = terms;
        this.monitorId = SourceRequests.monitorId(database);
        this.requestIds = requestIds;
        this.check = new SourceCheck(database);
    }

    /** As {@link SourceCheck#requireCluster}. Call between connections. */
    public void requireCluster(String id) {
        check.requireCluster(id);
    }

    /** Call between connections. */
    public void setSeveralRemotes(boolean several) {
        check.setSeveralRemotes(several);
    }

    /**
     * Continues from a copy that an earlier process made. Call before the first connection.
     *
     * @param id the source's last transaction in the copy; zero to download everything
     * @param seen as for {@link SourceCheck#stayWith}
     */
    public void resume(DatabaseSchema copied, UuidAtom id, SourceCheck.Seen seen) {
        schema = copied;
        lastId = id;
        check.stayWith(seen);
    }

    /** Thread-safe. */
    public SourceCheck.Seen seen() {
        return check.seen();
    }

    /** Whether the source's changes are applied as they come. Thread-safe. */
    public boolean isFollowing() {
        return phase == Phase.FOLLOWING;
    }

    /** Takes note of what happened, and says what is to be done. */
    public List<Effect> step(long nowMs, Event event) {
        boolean followed = phase == Phase.FOLLOWING;
        try {
            handle(event);
        } catch (JsonException | OvsdbException e) {
            LOG.warn("{}: received unexpected message: {}; reconnecting; if this repeats, check the log of the source", source, e.getMessage());
            giveUp("unexpected message");
        }
        if (grace.changes(nowMs, followed, phase == Phase.FOLLOWING)) {
            effects.add(new Effect.ConnectedChanged(grace.isConnected()));
        }
        List<Effect> wanted = effects;
        effects = new ArrayList<>();
        return wanted;
    }

    /** When a {@link Event.Tick} is due if nothing else happens before; {@link #NEVER} for never. */
    public long deadlineMs() {
        return phase == Phase.FOLLOWING ? NEVER : grace.deadlineMs();
    }

    /** The memory of the parts of an update that has not ended. */
    public long heldBytes() {
        return update.heldBytes();
    }

    private void handle(Event event) {
        switch (event) {
            case Event.Connected(String name) -> connected(name);
            case Event.Disconnected() -> leave();
            case Event.Received(JsonRpcMessage message) -> {
                if (phase != Phase.APART) {
                    received(message);
                }
            }
            case Event.ReceivedPart(MessagePart part) -> received(part);
            case Event.Installed() -> installed();
            case Event.InstallFailed(String why) -> installFailed(why);
            case Event.ApplyFailed(String why) -> applyFailed(why);
            case Event.Tick() -> { }
        }
    }

    private void connected(String name) {
        source = name;
        check.reset();
        toldSchema = null;
        toldChangeAware = false;
        monitored = false;
        if (installing != null) {
            effects.add(new Effect.Pause());
        }
        switch (terms) {
            case CopyTerms.Whole _ -> askForServer();
            case CopyTerms.Backup backup -> {
                enter(Phase.IDENTITY_REQUESTED);
                ask(SourceRequests::getServerId);
            }
        }
    }

    private interface Question {
        byte[] text(long id);
    }

    private void ask(Question question) {
        awaitedId = requestIds.getAsLong();
        effects.add(new Effect.Send(question.text(awaitedId)));
    }

    private void tell(Question question) {
        effects.add(new Effect.Send(question.text(requestIds.getAsLong())));
    }

    private void enter(Phase next) {
        LOG.debug("{}: {} -> {}", source, phase, next);
        if (next == Phase.FOLLOWING) {
            hasBegun = true;
            effects.addAll(heldBack);
            heldBack.clear();
            effects.add(new Effect.Began());
        } else if (next == Phase.APART && phase != Phase.APART) {
            hasBegun = false;
            heldBack.clear();
            update.clear();
            if (isLoading) {
                isLoading = false;
                effects.add(new Effect.Abandon());
            }
            effects.add(new Effect.Ended());
        }
        phase = next;
    }

    private void leave() {
        if (phase != Phase.APART) {
            enter(Phase.APART);
        }
    }

    private void giveUp(String why) {
        if (phase != Phase.APART) {
            leave();
            effects.add(new Effect.Reconnect(why));
        }
    }

    private void received(JsonRpcMessage message) {
        switch (message.kind()) {
            case REPLY, ERROR -> {
                long id = SourceMessages.idOf(message);
                if (id >= 0 && id == awaitedId) {
                    answered(message);
                } else {
                    passOn(new Effect.Answered(id, message));
                }
            }
            case NOTIFICATION -> notified(message);
            case REQUEST -> LOG.debug("{}: received unexpected request message", source);
        }
        if (isLoading || update.hasBegun()) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "rows in a message that is neither the monitor's reply nor its update");
        }
    }

    /** The id and the method of the message may be unknown until it ends, so the phase decides what its rows are. */
    private void received(MessagePart part) {
        JsonReader value = part.value();
        if (!part.isReply()) {
            byte[] monitor = firstParam(value);
            if (Arrays.equals(monitor, monitorId) && phase == Phase.FOLLOWING) {
                updated(value, false);
            } else if (Arrays.equals(monitor, SourceRequests.serverMonitorId()) && value.nextElement()) {
                check.update(value);
            }
        } else if (phase == Phase.SERVER_REQUESTED) {
            check.update(value);
        } else if (phase == Phase.CONTENTS_REQUESTED) {
            contents(value, false);
        }
    }

    /** While a relay fetches the contents again, as after a conversion, its copy lacks the writes that a reply or a grant implies. */
    private void passOn(Effect effect) {
        (hasBegun && phase != Phase.FOLLOWING ? heldBack : effects).add(effect);
    }

    private void answered(JsonRpcMessage message) {
        awaitedId = -1;
        boolean refused = message.kind() == JsonRpcMessage.Kind.ERROR;
        switch (phase) {
            case IDENTITY_REQUESTED -> {
                if (!refused && terms instanceof CopyTerms.Backup backup && message.result().readString().equals(backup.serverId())) {
                    giveUp(SELF);
                } else {
                    enter(Phase.NAMES_REQUESTED);
                    ask(SourceRequests::listDatabases);
                }
            }
            case NAMES_REQUESTED -> {
                if (refused || !SourceMessages.names(message.result()).contains(database)) {
                    giveUp("the source does not have the database");
                } else {
                    askForServer();
                }
            }
            case SERVER_REQUESTED -> {
                if (!refused) {
                    checkSource(message.result());
                } else if (accepts(check.withoutMonitor())) {
                    askForSchema();
                }
            }
            case SCHEMA_REQUESTED -> {
                if (refused) {
                    LOG.info("{}: server does not have {} database", source, database);
                    giveUp("the source does not have the database");
                } else {
                    askForContents(JsonText.canonical(message.result()));
                }
            }
            case CONTENTS_REQUESTED -> {
                if (refused) {
                    contentsRefused(message);
                } else {
                    contents(message.result(), true);
                }
            }
            case FOLLOWING -> {
                if (!refused) {
                    confirmSchema(JsonText.canonical(message.result()));
                }
            }
            case APART, INSTALLING -> LOG.debug("{}: received unexpected reply message", source);
        }
    }

    /** Goes on to the schema if the source may be followed and was not asked yet, or has another now. */
    private void checkSource(JsonReader updates) {
        if (accepts(check.update(updates)) && !check.schema().equals(toldSchema)) {
            toldSchema = check.schema();
            askForSchema();
        }
    }

    /** Leaves the source unless the obstacle is null. */
    private boolean accepts(String obstacle) {
        if (obstacle != null) {
            LOG.info("{}: {}", source, obstacle);
            giveUp(obstacle);
        }
        return obstacle == null;
    }

    private void askForServer() {
        enter(Phase.SERVER_REQUESTED);
        ask(SourceRequests::monitorServer);
    }

    private void askForSchema() {
        enter(Phase.SCHEMA_REQUESTED);
        ask(id -> SourceRequests.getSchema(id, database));
    }

    private void askForContents(byte[] schemaText) {
        DatabaseSchema read = SourceMessages.schema(schemaText, database);
        String obstacle = terms.obstacle(read);
        if (obstacle != null) {
            giveUp(obstacle);
            return;
        }
        DatabaseSchema copied = terms.schemaOfCopy(read);
        nextSchema = copied.equals(schema) ? schema : copied;
        wantedSchema = read;
        if (!toldChangeAware) {
            toldChangeAware = true;
            tell(SourceRequests::setDatabaseChangeAware);
            if (toldSchema != null && terms instanceof CopyTerms.Whole) {
                effects.add(new Effect.Send(SourceRequests.notification(EACH_TRANSACTION)));
            }
        }
        if (monitored) {
            tell(id -> SourceRequests.cancelMonitor(id, database));
        }
        askForContents(terms.method());
    }

    private void askForContents(MonitorMethod how) {
        method = how;
        nextId = nextSchema == schema ? lastId : UuidAtom.ZERO;
        monitored = true;
        enter(Phase.CONTENTS_REQUESTED);
        ask(id -> SourceRequests.monitor(id, how, wantedSchema, terms, nextId));
    }

    private void contentsRefused(JsonRpcMessage message) {
        monitored = false;
        switch (method) {
            case MONITOR_COND_SINCE -> askForContents(MonitorMethod.MONITOR_COND);
            case MONITOR_COND -> askForContents(MonitorMethod.MONITOR);
            case MONITOR -> {
                String error = new String(JsonText.canonical(message.error()), StandardCharsets.UTF_8);
                LOG.warn("{}: the source refused the monitor request for {}: {}; reconnecting"
                        + "; if this repeats, check the log of the source", source, database, error);
                giveUp("the source refused the monitor request");
            }
        }
    }

    private void contents(JsonReader result, boolean isLast) {
        boolean found = false;
        UuidAtom id = UuidAtom.ZERO;
        if (method == MonitorMethod.MONITOR_COND_SINCE) {
            result.beginArray();
            result.nextElement();
            found = result.readBoolean();
            result.nextElement();
            id = SourceMessages.readId(result);
            result.nextElement();
        }
        TableUpdates updates = SourceMessages.updates(method, result);
        if (found && nextSchema == schema && !nextId.equals(UuidAtom.ZERO)) {
            if (apply(updates, id, isLast)) {
                follow();
            }
            return;
        }
        lastId = UuidAtom.ZERO; // The old copy may be dropped to make room, even if the download then fails.
        isLoading = !isLast;
        if (isLoading) {
            effects.add(new Effect.Load(nextSchema, updates));
        } else {
            enter(Phase.INSTALLING);
            installing = new Effect.Install(nextSchema, updates, id);
            effects.add(new Effect.Pause());
            effects.add(installing);
        }
    }

    /**
     * The source may have converted the database between its replies to "get_schema" and to the monitor request. It then cancels no monitor, and
     * the protocol does not say when it updates "_Server". Only a second request for the schema reveals that.
     */
    private void follow() {
        ask(id -> SourceRequests.getSchema(id, database));
        enter(Phase.FOLLOWING);
    }

    private void confirmSchema(byte[] schemaText) {
        if (!SourceMessages.schema(schemaText, database).equals(wantedSchema)) {
            askForContents(schemaText);
        }
    }

    /** Takes an update or a part of one. Returns whether the copy is then at that id. */
    private boolean apply(TableUpdates updates, UuidAtom id, boolean isLast) {
        if (!isLast) {
            update.add(updates);
            return false;
        }
        List<TableUpdates> parts = update.finish(updates);
        if (parts == null) {
            LOG.info("{}: an update of {} is too large to be applied in this server's memory; downloading the whole database instead", source, database);
            lastId = UuidAtom.ZERO;
            askForSchema();
            return false;
        }
        lastId = id;
        effects.add(new Effect.Apply(parts, id, phase != Phase.FOLLOWING));
        return true;
    }

    private void installed() {
        schema = installing.schema();
        lastId = installing.id();
        installing = null;
        effects.add(new Effect.Resume());
        if (phase == Phase.INSTALLING) {
            follow();
        }
    }

    private void installFailed(String why) {
        installing = null;
        LOG.warn("{}: cannot load database {} from this source: {}; retrying; if this repeats, check this server's memory and disk, and the source's log",
                source, database, why);
        effects.add(new Effect.Resume());
        if (phase == Phase.INSTALLING || isLoading) {
            giveUp("cannot load the source's contents: " + why);
        }
    }

    private void applyFailed(String why) {
        LOG.warn("{}: cannot keep the local copy of {} equal to this source ({}); downloading the whole database again"
                + "; if this repeats although this server has enough memory and disk space, report it as a bug", source, database, why);
        lastId = UuidAtom.ZERO;
        giveUp("cannot apply an update from the source: " + why);
    }

    private void notified(JsonRpcMessage message) {
        JsonReader params = message.params();
        byte[] monitor = firstParam(params);
        if (monitor == null) {
            return;
        }
        boolean ours = Arrays.equals(monitor, monitorId);
        boolean servers = Arrays.equals(monitor, SourceRequests.serverMonitorId());
        switch (message.method()) {
            case "update", "update2", "update3" -> {
                if (ours && phase == Phase.FOLLOWING && message.method().equals(SourceMessages.updateMethod(method))) {
                    updated(params, true);
                } else if (servers && phase != Phase.SERVER_REQUESTED && params.nextElement()) {
                    checkSource(params);
                }
            }
            case "monitor_canceled" -> {
                if (ours && phase == Phase.FOLLOWING) {
                    monitored = false;
                    askForSchema();
                } else if (servers && terms instanceof CopyTerms.Whole) { // The source is shutting down, which a backup must not report as a failure.
                    giveUp("the source canceled the monitor of its _Server database");
                }
            }
            case "locked", "stolen" -> passOn(new Effect.LockChanged(new JsonReader(monitor).readString(), message.method().equals("locked")));
            default -> LOG.debug("{}: received unexpected notification message", source);
        }
    }

    /** The canonical text of the first parameter, or null. */
    private static byte[] firstParam(JsonReader params) {
        params.beginArray();
        return params.nextElement() ? JsonText.canonical(params) : null;
    }

    private void updated(JsonReader params, boolean isLast) {
        UuidAtom id = UuidAtom.ZERO;
        if (method == MonitorMethod.MONITOR_COND_SINCE) {
            params.nextElement();
            id = SourceMessages.readId(params);
        }
        params.nextElement();
        apply(SourceMessages.updates(method, params), id, isLast);
    }
}
