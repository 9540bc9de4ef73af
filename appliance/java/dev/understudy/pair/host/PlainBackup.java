package dev.understudy.pair.host;

import dev.understudy.data.engine.Provenance;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.relay.host.LocalContents;
import dev.understudy.relay.host.SourceCalls;
import dev.understudy.relay.host.SourceLink;
import dev.understudy.relay.replication.CopyTerms;
import dev.understudy.relay.replication.Effect;
import dev.understudy.relay.replication.Event;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.SourceSettings;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a database in a file equal to that of another server, over the monitors that every OVSDB server has (ovsdb(7), "Active-Backup"). What the source
 * has takes the place of the {@link BackupContents} at once; then each change of the source is one transaction. When the source cannot be followed,
 * nothing changes in the file, and it is tried again. A {@link Recorder} follows through one too. Any thread may call.
 */
final class PlainBackup implements SourceLink.Keeper, BackupContents.Owner, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("replication");
    private static final int ORDER_LIMIT_SECONDS = 5;

    private final DatabaseHost host;
    private final String source;
    private final SortedSet<String> excludedTables;
    private final BackupContents contents;
    private final SourceLink link;
    private final SourceCalls calls;
    /** Null for a backup. */
    private final Recorder recorder;
    private final PairedDatabases paired;
    private final ScheduledExecutorService timer;
    private final Consumer<PlainBackup> leave;
    private volatile SyncState.Backup state;
    private volatile boolean hasAnswered;
    /** Whether the source is to be followed; otherwise there is a connection for the case that Understudy is at the other end. */
    private volatile boolean following;
    /** Whether the connection has ended for good, because the source was not to be followed and is of no other use. */
    private volatile boolean isRetired;
    /** Pending while a command that named the source lets the database leave its pair. */
    private volatile Future<?> order = CompletableFuture.completedFuture(null);
    /** Whether the contents are not what the source thinks they are; used on the writer. */
    private boolean broken;
    /** Whether nothing is followed any more; used on the writer. */
    private boolean closed;

    /**
     * Follows nobody until {@link #follow}.
     *
     * @param serverId what this server answers to "get_server_id"
     * @param readers where contents are built
     * @param paired who finds out what a source is
     * @param leave called when the database is to {@linkplain #allowLeaving leave its pair}; must not wait
     * @param recorder null for a backup
     */
    PlainBackup(DatabaseHost host, String serverId, PairSettings settings, SourceLink.Network network, Executor readers, PairedDatabases paired,
            Consumer<PlainBackup> leave, Recorder recorder) {
        this.recorder = recorder;
        this.host = host;
        this.leave = leave;
        this.timer = network.timer();
        this.paired = paired;
        this.following = settings.backup();
        this.source = settings.source().target();
        this.excludedTables = settings.excludedTables();
        CopyTerms terms = recorder != null ? new CopyTerms.Recorder(() -> host.served().schema())
                : new CopyTerms.Backup(serverId, host.served().schema(), excludedTables);
        this.state = new SyncState.Connecting(source);
        this.contents = new BackupContents(host, source, this, recorder);
        AtomicLong requestIds = new AtomicLong();
        String name = host.served().name();
        this.link = new SourceLink(name, terms, requestIds::incrementAndGet, network, readers, this, (made, plain) -> greet(name, made, plain));
        this.calls = new SourceCalls(requestIds::incrementAndGet);
        if (recorder != null) {
            recorder.followThrough(link, calls);
        }
    }

    /** A recorder and a copy of some tables have records of their own, and so are not for Understudy's way of following. */
    private ConnectionHandler greet(String name, Connection made, Function<Connection, ConnectionHandler> plain) {
        return excludedTables.isEmpty() && recorder == null ? paired.greet(name, made, connection -> plain(connection, plain), this::trouble)
                : plain(made, plain);
    }

    /** The source is no Understudy server. */
    private ConnectionHandler plain(Connection made, Function<Connection, ConnectionHandler> plain) {
        if (!following) {
            LOG.info("{}: disconnecting from {} and not retrying, because it does not offer Understudy's pair replication"
                    + "; if you expected a pair, check --sync-from", name(), source);
            isRetired = true;
            link.close();
            return SourceLink.NOBODY;
        } else if (!paired.mirror(name())) {
            made.close(CloseReason.local("the source does not offer pair replication"));
            if (!order.isDone()) {
                leave.accept(this);
            } else {
                givenUp("it does not offer Understudy's pair replication, and this server has been in a pair; to leave the pair and replace "
                        + "this server's data with that server's, use the control command ovsdb-server/connect-active-ovsdb-server");
            }
            return SourceLink.NOBODY;
        }
        return plain.apply(made);
    }

    @Override
    public void refused(String connection, String why) {
        givenUp(why);
    }

    private void trouble(String why) {
        if (why == null) {
            hasAnswered = true;
            order.cancel(false);
            state = new SyncState.Connecting(source);
        } else {
            givenUp(why);
        }
    }

    /** Follows the source; how the connection to it is kept may change at any time. */
    void follow(SourceSettings wanted) {
        link.follow(wanted.target(), wanted.forBackup());
    }

    /** Says whether the source is to be followed, from the next connection on. */
    void setFollowing(boolean now) {
        following = now;
    }

    /** Lets the database leave its pair if the source answers soon, and offers only rows. A server that appears later may not be the one that was meant. */
    void allowLeaving() {
        order = timer.schedule(() -> { }, ORDER_LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    boolean isRetired() {
        return isRetired;
    }

    /** Connects anew at once, if the source is not being followed. */
    void retry() {
        if (!(state instanceof SyncState.Replicating)) {
            link.reconnect();
        }
    }

    SyncState.Backup state() {
        SyncState.Backup now = state;
        // A recorder keeps its connection while it fetches the contents again.
        return !link.hasRemote() ? new SyncState.NotConnected(source)
                : now instanceof SyncState.Replicating && !link.isFollowing() ? new SyncState.Connecting(source) : now;
    }

    /** Whether the source is connected, or has ever completed a handshake. */
    boolean wasFound() {
        return hasAnswered || link.isConnected();
    }

    /** As {@link SourceLink#obstacle}, or else why a source that can be reached cannot be followed. */
    String obstacle() {
        String unreachable = link.obstacle();
        return unreachable == null && !link.isConnected() && state instanceof SyncState.Failed failed ? failed.reason() : unreachable;
    }

    /** As {@link SourceLink#isDeserted}. */
    boolean isDeserted() {
        return link.isDeserted();
    }

    @Override
    public void givenUp(String why) {
        if (!(state instanceof SyncState.Failed(String failed, String before)) || !Objects.equals(before, why)) {
            LOG.error("{}: {} cannot be followed: {}; this server keeps its role and its data; for advice, run: understudy status", name(), source, why);
        }
        state = new SyncState.Failed(source, why);
    }

    private String name() {
        return host.served().name();
    }

    @Override
    public void act(Effect.OfContents effect, Connection connection) {
        switch (effect) {
            case Effect.Apply apply -> apply(apply, connection);
            case Effect.Began() -> {
                calls.setSource(connection);
                LOG.info("{}: replicating {}", name(), source);
                state = new SyncState.Replicating(source, excludedTables);
            }
            case Effect.Ended() -> {
                calls.setSource(null);
                interrupted();
            }
            case Effect.Answered(long id, JsonRpcMessage reply) -> calls.answered(id, reply);
            case Effect.LockChanged _ -> LOG.debug("{}: ignoring an unneeded notification from the source", name());
            case Effect.ConnectedChanged changed -> LOG.debug("{}: connected: {}", name(), changed.connected());
        }
    }

    @Override
    public LocalContents contents() {
        return contents;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void installed(UuidAtom id) {
        broken = false;
        if (recorder != null) {
            recorder.reached(id);
        }
    }

    @Override
    public void interrupted() {
        if (state instanceof SyncState.Replicating) {
            state = new SyncState.Connecting(source);
        }
    }

    private void apply(Effect.Apply change, Connection connection) {
        link.beginApplying(change);
        Runnable task = () -> {
            try {
                applyNow(change);
            } finally {
                link.endApplying(change);
            }
        };
        if (SourceLink.isLong(change)) {
            host.execution().executeLong(task);
        } else {
            host.execution().execute(task, connection == null ? null : connection.loopExecutor());
        }
    }

    /** Makes a change of the source. On the writer. */
    private void applyNow(Effect.Apply change) {
        if (broken || closed) {
            return;
        }
        try {
            host.intake().commit(database -> link.apply(database, change),
                    dateMs -> recorder != null ? recorder.provenance(dateMs, change.id(), change.isMissed()) : new Provenance(dateMs, "", ""));
            if (recorder != null) {
                recorder.reached(change.id());
            }
        } catch (RuntimeException | Error e) {
            broken = true;
            link.step(new Event.ApplyFailed(String.valueOf(e.getMessage())));
        }
    }

    /** Follows nobody any more; what is on its way is not applied. */
    @Override
    public void close() {
        link.close();
        host.execution().execute(() -> closed = true, null);
    }
}
