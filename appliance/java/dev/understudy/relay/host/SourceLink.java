package dev.understudy.relay.host;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.MessagePart;
import dev.understudy.net.wire.RemoteOptions;
import dev.understudy.relay.replication.CopyTerms;
import dev.understudy.relay.replication.Effect;
import dev.understudy.relay.replication.Event;
import dev.understudy.relay.replication.Follower;
import dev.understudy.relay.replication.SourceCheck;
import dev.understudy.relay.replication.SourceTransaction;
import dev.understudy.relay.replication.TableUpdates;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of a relay, a recorder or a backup to its source: tells the {@link Follower} what happens there, and does what it says, one event after the
 * other. What concerns the contents is handed on. Any thread may call.
 */
public final class SourceLink {
    /** After a download that did not fit, the next one waits this many times as long as it took, so that the source is not kept busy in vain. */
    private static final int REST_RATIO = 4;
    private static final int REST_LIMIT_MS = 60_000;
    /** A change longer than this is not made on an I/O loop. */
    private static final int LONG_CHANGE_BYTES = 64 << 10;
    private static final Logger LOG = LoggerFactory.getLogger("relay");

    /** Who sees to the effects that are not about the connection. */
    public interface Keeper {
        /** What downloads replace. */
        LocalContents contents();

        /**
         * Does what the follower wants; must not block.
         *
         * @param connection the connection from which it comes, or null when there is none
         */
        void act(Effect.OfContents effect, Connection connection);

        /** The source cannot be followed as it is now; the connection is given up, and another is made after a while. */
        default void givenUp(String why) {}

        /** A connection is closed before anything was sent, because the other side is not one of the servers. */
        void refused(String connection, String why);
    }

    /** Finds out what the other side of a new connection is. */
    public interface Greeting {
        /**
         * Takes a connection that this server has made.
         *
         * @param plain what takes it over when the other side only knows the requests of every OVSDB server: it is called once, on the connection's loop,
         *     and is then told of everything that happens to the connection
         */
        ConnectionHandler greet(Connection made, Function<Connection, ConnectionHandler> plain);
    }

    /** Handles a connection that is being closed. */
    public static final ConnectionHandler NOBODY = new ConnectionHandler() {
        @Override
        public void onMessage(Connection from, JsonRpcMessage message) {}

        @Override
        public void onClosed(Connection from, CloseReason reason) {}
    };

    /** The greeting of those who need not know what the other side is. */
    public static final Greeting NO_GREETING = (made, plain) -> plain.apply(made);

    /**
     * What connections are made of.
     *
     * @param runDirectory what relative names of UNIX sockets are relative to
     * @param random by which sources are put into an order, so that not all relays go to the same
     */
    public record Network(IoLoops loops, Tls tls, Path runDirectory, ScheduledExecutorService timer, LongSupplier clockMs, RandomGenerator random) {}

    private final String database;
    private final Follower follower;
    private final Network network;
    private final CopyTerms terms;
    private final Executor readers;
    private final MemoryBudget budget;
    private final Account account;
    private final Keeper keeper;
    private final Greeting greeting;
    private final String kind;
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private boolean stepping;
    private Future<?> alarm;
    private long alarmMs = Follower.NEVER;

    /** Whom to follow, separated by commas, or null; and how the connection is kept. */
    private String source;
    private RemoteOptions options;
    private volatile SourceContact contact;
    private Handler handler;
    private Connection connection;
    /** Why no messages are taken: what is being installed, what is still to be applied, and a download that did not fit. */
    private boolean installing;
    private boolean overfull;
    private boolean resting;
    private boolean closed;
    /** How much waits to be loaded or applied. */
    private long waitingBytes;
    /** Null between downloads. */
    private Download download;
    private long downloadBeganMs;
    private CompletableFuture<Void> downloadEnded = CompletableFuture.completedFuture(null);

    /**
     * @param requestIds ids for requests, each another
     * @param readers where downloads are loaded
     */
    public SourceLink(String database, CopyTerms terms, LongSupplier requestIds, Network network, Executor readers, Keeper keeper, Greeting greeting) {
        this.kind = switch (terms) {
            case CopyTerms.Relay _ -> "relay";
            case CopyTerms.Recorder _ -> "recorder";
            case CopyTerms.Backup _ -> "backup";
        };
        this.terms = terms;
        this.readers = readers;
        this.budget = network.loops().limits().budget();
        this.account = budget.open();
        this.greeting = greeting;
        this.database = database;
        this.follower = new Follower(database, terms, requestIds, () -> SourceLimits.updateBytes(budget));
        this.network = network;
        this.keeper = keeper;
    }

    /** Hears of the connections of one contact, until another takes its place. */
    private final class Handler implements ConnectionHandler {
        private boolean retired;

        private ConnectionHandler connected(Connection made) {
            synchronized (SourceLink.this) {
                if (retired) {
                    made.close(CloseReason.local(kind + " reconfigured"));
                } else {
                    if (connection != null) {
                        step(new Event.Disconnected());
                    }
                    connection = made;
                    made.receiveRowsInParts(part -> onPart(made, part));
                    step(new Event.Connected(made.name()));
                    holdBack();
                }
            }
            return this;
        }

        @Override
        public void onMessage(Connection from, JsonRpcMessage message) {
            synchronized (SourceLink.this) {
                if (!retired && from == connection) {
                    step(new Event.Received(message));
                }
            }
        }

        private void onPart(Connection from, MessagePart part) {
            synchronized (SourceLink.this) {
                if (!retired && from == connection) {
                    step(new Event.ReceivedPart(part));
                }
            }
        }

        @Override
        public void onClosed(Connection from, CloseReason reason) {
            synchronized (SourceLink.this) {
                if (!retired && from == connection) {
                    connection = null;
                    step(new Event.Disconnected());
                }
            }
        }
    }

    /** As {@link Follower#resume}. */
    public synchronized void resume(DatabaseSchema schema, UuidAtom id, SourceCheck.Seen seen) {
        follower.resume(schema, id, seen);
    }

    /** Any thread; nothing waits. */
    public SourceCheck.Seen seen() {
        return follower.seen();
    }

    /** Whether the source's changes are applied as they come. Any thread; nothing waits. */
    public boolean isFollowing() {
        return follower.isFollowing();
    }

    /**
     * Follows this source from now on. A connection stays when only how it is kept is another.
     *
     * @param remotes a {@link RemoteList}
     */
    public synchronized void follow(String remotes, RemoteOptions how) {
        boolean isKept = contact != null && source.equals(remotes) && options.dscp() == how.dscp();
        source = remotes;
        options = how;
        if (isKept) {
            contact.setOptions(how);
        } else {
            connect();
        }
    }

    private void connect() {
        disconnect();
        RemoteList list = RemoteList.of(source);
        follower.requireCluster(list.clusterId());
        List<Remote> remotes = remotes(list);
        follower.setSeveralRemotes(remotes.size() > 1);
        if (!remotes.isEmpty()) {
            Handler mine = new Handler();
            handler = mine;
            contact = SourceContact.open(network, remotes, options, made -> made.serverProof().isStranger() ? refuse(made)
                    : greeting.greet(made, mine::connected));
        }
    }

    /** Any certificate from the CA, even a hypervisor's, could otherwise be the source. */
    private ConnectionHandler refuse(Connection made) {
        keeper.refused(made.name(), describeStranger(made));
        made.close(CloseReason.local("the certificate is not in --ssl-server-certificates"));
        return NOBODY;
    }

    static String describeStranger(Connection made) {
        return "it has " + made.serverProof() + ", which is not in --ssl-server-certificates";
    }

    /** The remotes that can be used, in a random order. */
    private List<Remote> remotes(RemoteList list) {
        List<Remote> remotes = new ArrayList<>();
        for (String text : list.remotes()) {
            try {
                remotes.add(Remote.parse(text, network.runDirectory()));
            } catch (MalformedRemoteException e) {
                LOG.error("{}: ignoring an invalid {} source: {}; nothing is replicated from it; use a remote such as tcp:HOST:PORT",
                        database, kind, e.getMessage());
            }
        }
        if (remotes.size() > 1 && remotes.removeIf(remote -> remote.direction() == Remote.Direction.PASSIVE)) {
            LOG.error("{}: ignoring the listening {} sources (ptcp:, pssl:, punix:), which cannot be combined with other sources{}"
                    + "; remove them, or give one of them as the only source", database, kind, remotes.isEmpty() ? ", so nothing is replicated" : "");
        }
        Collections.shuffle(remotes, network.random());
        return remotes;
    }

    private void disconnect() {
        if (contact == null) {
            return;
        }
        handler.retired = true;
        contact.close(CloseReason.local(kind + " reconfigured"));
        contact = null;
        if (connection != null) {
            connection = null;
            step(new Event.Disconnected());
        }
    }

    /** Tells the follower. Effects of events are done in the order of the events, also when doing one brings about another. */
    public synchronized void step(Event event) {
        events.add(event);
        if (stepping) {
            return;
        }
        stepping = true;
        try {
            for (Event next = events.poll(); next != null && !closed; next = events.poll()) {
                follower.step(network.clockMs().getAsLong(), next).forEach(this::act);
            }
        } finally {
            stepping = false;
        }
        charge();
        setAlarm();
    }

    private void act(Effect effect) {
        switch (effect) {
            case Effect.Send(byte[] text) -> {
                if (connection != null) {
                    connection.send(text);
                }
            }
            case Effect.Pause() -> {
                installing = true;
                holdBack();
            }
            case Effect.Resume() -> {
                installing = false;
                holdBack();
            }
            case Effect.Reconnect(String why) -> {
                keeper.givenUp(why);
                if (contact != null) {
                    contact.reconnect(why);
                }
            }
            case Effect.Load(DatabaseSchema schema, TableUpdates rows) -> load(schema, rows);
            case Effect.Install install -> {
                Download mine = load(install.schema(), install.contents());
                mine.install(install.id()).whenComplete((_, failure) -> end(mine, failure));
            }
            case Effect.Abandon() -> endDownload();
            case Effect.OfContents ofContents -> keeper.act(ofContents, connection);
        }
    }

    /** Connects anew at once, unless it is the source that connects. */
    public synchronized void reconnect() {
        if (source != null && !closed && !(contact instanceof PassiveContact)) {
            connect();
        }
    }

    /** Whether there is a remote that can be used. */
    public synchronized boolean hasRemote() {
        return contact != null;
    }

    /** Why there is no connection to the source, or null. Any thread; nothing waits. */
    public String obstacle() {
        SourceContact present = contact;
        return present == null ? null : present.obstacle();
    }

    /** Whether there is a connection to the source. Any thread; nothing waits. */
    public boolean isConnected() {
        SourceContact present = contact;
        return present != null && present.isConnected();
    }

    /** Whether nobody is where the source should be. Before an attempt to connect that is not known. Any thread; nothing waits. */
    public boolean isDeserted() {
        SourceContact present = contact;
        return present != null && present.isDeserted();
    }

    /** Whether a change is too long to be made on an I/O loop. */
    public static boolean isLong(Effect.Apply change) {
        return change.sizeBytes() > LONG_CHANGE_BYTES;
    }

    /** Makes a change, as {@link SourceTransaction#apply} does. On the writer. */
    public Changes apply(Database contents, Effect.Apply change) {
        return SourceTransaction.apply(contents, change.updates(), SourceLimits.copyBytes(budget));
    }

    /** A change waits to be made here. While too much waits, no more is taken from the source. */
    public void beginApplying(Effect.Apply change) {
        addWaiting(change.sizeBytes());
    }

    /** A change was made here, or given up. */
    public void endApplying(Effect.Apply change) {
        addWaiting(-change.sizeBytes());
    }

    private synchronized void addWaiting(long deltaBytes) {
        waitingBytes += deltaBytes;
        charge();
        if (overfull != waitingBytes > SourceLimits.queueBytes(budget)) {
            overfull = !overfull;
            holdBack();
        }
    }

    private void charge() {
        account.set(Use.WORK, waitingBytes + follower.heldBytes());
    }

    /** Adds rows to the download, which begins with the first. */
    private Download load(DatabaseSchema schema, TableUpdates rows) {
        if (download == null) {
            download = new Download(downloadEnded, schema, terms, keeper.contents(), budget, readers);
            downloadBeganMs = network.clockMs().getAsLong();
        }
        Download mine = download;
        int bytes = rows.sizeBytes();
        addWaiting(bytes);
        mine.add(rows).whenComplete((_, failure) -> {
            if (failure != null) {
                end(mine, failure);
            }
            addWaiting(-bytes);
        });
        return mine;
    }

    /** Reports the outcome of a download, unless it was abandoned. */
    private synchronized void end(Download ended, Throwable failure) {
        if (ended != download) {
            return;
        }
        endDownload();
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof Download.TooLargeException) {
            rest(Math.min(REST_LIMIT_MS, REST_RATIO * (network.clockMs().getAsLong() - downloadBeganMs)));
        }
        step(cause == null ? new Event.Installed() : new Event.InstallFailed(String.valueOf(cause.getMessage())));
    }

    private void endDownload() {
        if (download != null) {
            downloadEnded = download.end();
            download = null;
        }
    }

    private void rest(long durationMs) {
        resting = true;
        schedule(durationMs, () -> {
            resting = false;
            holdBack();
        });
    }

    private void holdBack() {
        if (connection == null) {
            return;
        } else if (installing || overfull || resting) {
            connection.pause();
        } else {
            connection.resume();
        }
    }

    private void setAlarm() {
        long deadlineMs = closed ? Follower.NEVER : follower.deadlineMs();
        if (deadlineMs == alarmMs) {
            return;
        }
        if (alarm != null) {
            alarm.cancel(false);
        }
        alarmMs = deadlineMs;
        alarm = deadlineMs == Follower.NEVER ? null : schedule(Math.max(1, deadlineMs - network.clockMs().getAsLong()), () -> {
            alarmMs = Follower.NEVER;
            step(new Event.Tick());
        });
    }

    private Future<?> schedule(long delayMs, Runnable action) {
        try {
            return network.timer().schedule(() -> {
                synchronized (this) {
                    action.run();
                }
            }, delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            return null;
        }
    }

    /** Follows nobody any more. */
    public synchronized void close() {
        disconnect();
        closed = true;
        account.close();
        setAlarm();
    }
}
