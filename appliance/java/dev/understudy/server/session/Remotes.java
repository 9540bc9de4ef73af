package dev.understudy.server.session;

import dev.understudy.data.engine.Changes;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionAcceptor;
import dev.understudy.net.wire.Connector;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.net.wire.Listener;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.ColumnName;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.health.HealthFacts.DeafRemote;
import dev.understudy.serve.readiness.Offer.OpenRemote;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The remotes of the server: those that it was told of, and those that its databases name, which come, change and go as the databases do. Methods wait for
 * databases, so they are not for I/O loops.
 */
public final class Remotes implements AutoCloseable {
    /** How often the state of remotes is written to the rows that name them. */
    private static final int STATUS_INTERVAL_MS = 2500;

    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_jsonrpc_server");

    private final Sessions sessions;
    private final IoLoops loops;
    private final Tls tls;
    private final Path runDirectory;
    private final ScheduledExecutorService background;
    private final boolean tellsStatus;
    private final SortedMap<String, RemoteSettings> configured = new TreeMap<>();
    private final Map<String, Live> live = new ConcurrentHashMap<>();
    private final AtomicBoolean lookPlanned = new AtomicBoolean();
    private volatile List<DatabaseColumn> sources = List.of();
    /** Those that are configured and mean nothing, of which the log has told, and why. */
    private volatile Map<String, String> malformed = Map.of();
    /** Those that stay closed because a restriction cannot be applied, and why. */
    private volatile Map<String, String> refused = Map.of();
    /** Those of which {@link #lookForSockets} has not found the socket. */
    private volatile Set<String> removed = Set.of();
    private volatile List<OpenRemote> offered = List.of();
    private boolean closed;

    /** A remote that is open. */
    private static final class Live {
        /** Null while it is being opened. */
        private volatile AutoCloseable remote;
        private volatile RemoteConfiguration configuration;
        /** The last of its sessions. */
        private volatile Session session;

        Live(RemoteConfiguration configuration) {
            this.configuration = configuration;
        }
    }

    /**
     * @param background where the databases are looked at when they change; may be kept waiting
     * @param tellsStatus whether the rows that name remotes are told how these fare
     */
    public Remotes(Sessions sessions, IoLoops loops, Tls tls, Path runDirectory, ScheduledExecutorService background, boolean tellsStatus) {
        this.sessions = sessions;
        this.loops = loops;
        this.tls = tls;
        this.runDirectory = runDirectory;
        this.background = background;
        this.tellsStatus = tellsStatus;
        if (tellsStatus) {
            background.scheduleWithFixedDelay(this::writeStatus, STATUS_INTERVAL_MS, STATUS_INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
    }

    public synchronized List<String> list() {
        return List.copyOf(configured.keySet());
    }

    /** @throws AdministrationException when it names a column that does not exist */
    public synchronized void set(String text, RemoteSettings settings) {
        if (DatabaseColumn.looksLike(text)) {
            DatabaseColumn.find(text, sessions.means().databases());
        }
        if (!settings.equals(configured.put(text, settings))) {
            look();
        }
    }

    /** @throws AdministrationException when there is no such remote */
    public synchronized void remove(String text) {
        if (configured.remove(text) == null) {
            throw new AdministrationException("no such remote");
        }
        look();
    }

    /** Tells of a transaction; on the writer of its database. */
    public void changed(ServedDatabase database, Changes changes) {
        for (DatabaseColumn source : sources) {
            if (source.database() == database && source.isTouchedBy(changes)) {
                databasesChanged();
                return;
            }
        }
    }

    /** A database came, went or changed, so remotes that databases name may have too: looks soon. */
    public void databasesChanged() {
        if (lookPlanned.compareAndSet(false, true)) {
            try {
                background.execute(() -> {
                    lookPlanned.set(false);
                    Writer.guarded(this::look);
                });
            } catch (RejectedExecutionException closing) {
                LOG.debug("skipping the update of remotes: the server is shutting down");
            }
        }
    }

    /** Makes the remotes what they are to be. */
    private synchronized void look() {
        if (closed) {
            return;
        }
        SortedMap<String, String> faults = new TreeMap<>();
        List<DatabaseColumn> columns = configured.keySet().stream().filter(DatabaseColumn::looksLike).map(text -> find(text, faults))
                .filter(column -> column != null).toList();
        sources = columns;
        WantedRemotes all = new WantedRemotes(runDirectory);
        configured.forEach((text, settings) -> {
            if (!DatabaseColumn.looksLike(text)) {
                all.add(text, settings);
            }
        });
        columns.forEach(column -> new RemoteRows(column).read(configured.get(column.text()), all));
        tellMalformed(all.malformed());
        Map<String, RemoteConfiguration> wanted = all.open(sessions.authentication().namesAdministrators());
        for (String text : List.copyOf(live.keySet())) {
            if (!wanted.containsKey(text)) {
                LOG.info("{}: remote deconfigured", text);
                stop(live.remove(text));
            }
        }
        boolean known = live.keySet().containsAll(wanted.keySet());
        wanted.forEach(this::open);
        offered = wanted.keySet().stream().sorted().map(text -> all.describe(text, wanted.get(text).sessions())).toList();
        faults.putAll(all.refused());
        tellRefused(faults);
        if (!known && tellsStatus) {
            writeStatus(); // Whoever asks finds how they fare, and not that nobody knows.
        }
    }

    /** A missing column is a fault, which shows only here if the database was not available at the start. A missing database was removed on purpose. */
    private DatabaseColumn find(String text, Map<String, String> faults) {
        try {
            return DatabaseColumn.find(text, sessions.means().databases());
        } catch (AdministrationException e) {
            LoggerFactory.getLogger("ovsdb_server").warn("{}", e.getMessage());
            if (sessions.means().databases().get(ColumnName.parse(text).database()) != null) {
                faults.put(text, e.getMessage());
            }
            return null;
        }
    }

    private void tellRefused(SortedMap<String, String> faults) {
        // The fault of a db: remote is reported even while its column is empty.
        configured.forEach((text, settings) -> {
            if (DatabaseColumn.looksLike(text) && settings.fault() != null) {
                faults.put(text, settings.fault());
            }
        });
        faults.forEach((text, why) -> {
            if (!why.equals(refused.get(text))) {
                LOG.error("{}: the remote is closed{} until this is corrected: {}", text,
                        live.containsKey(text) ? " to all but servers and administrators" : "", why);
            }
        });
        refused = faults;
    }

    /** Tells of each once, and in the peer's words: an unknown kind of remote is a connection that failed. */
    private void tellMalformed(Map<String, MalformedRemoteException> wrong) {
        wrong.forEach((text, why) -> {
            if (malformed.containsKey(text)) {
                return;
            } else if (Remote.isInherited(text)) {
                why.logger().warn("{}", why.getMessage());
            } else if (why.getMessage().endsWith(MalformedRemoteException.REASON)) {
                why.logger().info("{}: connection attempt failed ({})", text, MalformedRemoteException.REASON);
            } else {
                why.logger().error("{}", why.getMessage());
            }
        });
        malformed = wrong.entrySet().stream().collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> entry.getValue().getMessage()));
    }

    private void open(String text, RemoteConfiguration configuration) {
        Remote remote = Remote.parse(text, runDirectory);
        Live open = live.get(text);
        if (open != null && needsNew(remote, open.configuration, configuration)) {
            stop(live.remove(text));
            open = null;
        }
        if (open == null) {
            live.put(text, open(remote, configuration));
        } else if (!open.configuration.equals(configuration)) {
            boolean others = !open.configuration.sessions().equals(configuration.sessions());
            open.configuration = configuration;
            switch (open.remote) {
                case Listener listener -> {
                    listener.setProbeIntervalMs(configuration.connection().probeIntervalMs());
                    if (others) {
                        listener.disconnect(CloseReason.local("remote reconfigured"),
                                connection -> sessions.authentication().named(connection.serverProof().names()).isEmpty());
                    }
                }
                case Connector connector -> connector.setOptions(configuration.connection());
                default -> throw new AssertionError(open.remote);
            }
        }
    }

    /** Whether it must be closed and opened again; never a UNIX socket that listens, which may be {@code pfd:} and gone for good then. */
    private static boolean needsNew(Remote remote, RemoteConfiguration before, RemoteConfiguration after) {
        return remote.transport() != Remote.Transport.UNIX && before.connection().dscp() != after.connection().dscp()
                || remote.direction() == Remote.Direction.ACTIVE && !before.sessions().equals(after.sessions());
    }

    private Live open(Remote remote, RemoteConfiguration configuration) {
        Live opened = new Live(configuration);
        ConnectionAcceptor acceptor = connection -> begin(connection, remote, opened);
        opened.remote = switch (remote.direction()) {
            case PASSIVE -> Listener.open(loops, remote, configuration.connection(), tls, acceptor);
            case ACTIVE -> Connector.open(loops, remote, configuration.connection(), tls, acceptor);
        };
        return opened;
    }

    private Session begin(Connection connection, Remote remote, Live live) {
        Session session = sessions.begin(connection, remote.text(), live.configuration.sessions());
        live.session = session;
        return session;
    }

    private static void stop(Live live) {
        switch (live.remote) {
            case Listener listener -> listener.close(CloseReason.local("remote deconfigured"));
            case Connector connector -> connector.close(CloseReason.local("remote deconfigured"));
            default -> throw new AssertionError(live.remote);
        }
    }

    /** Finds out whether the files of sockets are still there. For a thread that may wait for the disk. */
    public void lookForSockets() {
        Set<String> missing = new HashSet<>();
        live.forEach((text, open) -> {
            if (open.remote instanceof Listener listener && listener.isListening() && listener.remote().place() instanceof Remote.FilePlace file
                    && !Files.exists(file.path())) {
                missing.add(text);
            }
        });
        removed = missing;
    }

    /** Whether clients can connect to every remote. No client uses a malformed one. Thread-safe. */
    public boolean takeClients() {
        return count() > 0 && refused.isEmpty() && !tls.refusesPeers() && deaf().stream().allMatch(remote -> remote.cause() == DeafRemote.Cause.NAME);
    }

    /** The remotes that are to be open, whether or not they listen yet. Thread-safe. */
    public List<OpenRemote> offered() {
        return offered;
    }

    /** How many {@code db:} remotes are in use. Thread-safe. */
    public int columnCount() {
        return sources.size();
    }

    /** The remotes on which nobody can connect although somebody should be able to. Any thread; nothing waits. */
    public List<DeafRemote> deaf() {
        List<DeafRemote> deaf = new ArrayList<>();
        new TreeMap<>(live).forEach((text, open) -> {
            if (open.remote instanceof Listener listener) {
                Remote.Transport transport = listener.remote().transport();
                if (!listener.isListening()) {
                    DeafRemote.Cause cause = switch (listener.remote().place()) {
                        case Remote.FilePlace file -> DeafRemote.Cause.SOCKET;
                        case Remote.PortPlace port -> DeafRemote.Cause.ADDRESS;
                        case Remote.InheritedPlace inherited -> DeafRemote.Cause.NAME;
                    };
                    deaf.add(new DeafRemote(text, cause,
                            listener.lastError() == null ? "the server is not listening there yet" : listener.lastError()));
                } else if (removed.contains(text)) {
                    deaf.add(new DeafRemote(text, DeafRemote.Cause.REMOVED, "its socket was removed"));
                } else if (transport == Remote.Transport.TLS && tls.obstacle() != null) {
                    deaf.add(new DeafRemote(text, DeafRemote.Cause.KEYS, tls.obstacle()));
                } else if (transport == Remote.Transport.TLS && tls.hasExpired()) {
                    deaf.add(new DeafRemote(text, DeafRemote.Cause.EXPIRED, "this server's certificate expired at " + tls.certificateValidUntil()));
                } else if (listener.failsToAccept()) {
                    deaf.add(new DeafRemote(text, DeafRemote.Cause.FULL, "accept failed: " + listener.acceptError()));
                } else if (listener.isFull()) {
                    deaf.add(new DeafRemote(text, DeafRemote.Cause.FULL, "the server has reached its limit on connections or on client memory"));
                }
            }
        });
        new TreeMap<>(malformed).forEach((text, why) -> deaf.add(new DeafRemote(text, DeafRemote.Cause.NAME, why)));
        refused.forEach((text, why) -> deaf.add(new DeafRemote(text, DeafRemote.Cause.NAME, why)));
        return deaf;
    }

    /** How many remotes there are, whatever becomes of them. Any thread; nothing waits. */
    public int count() {
        return live.size() + malformed.size() + refused.size();
    }

    /** On which TCP ports this server listens, by the remotes that say so. Any thread; nothing waits. */
    public Map<String, Integer> ports() {
        Map<String, Integer> ports = new TreeMap<>();
        live.forEach((text, open) -> {
            if (open.remote instanceof Listener listener && listener.boundPort() != 0) {
                ports.put(text, listener.boundPort());
            }
        });
        return ports;
    }

    /**
     * Where servers can connect that follow this one and may take its place: on the remotes that do not restrict them. Any thread; nothing waits.
     *
     * @param own where they reach this server
     */
    public List<String> sources(MemberAddress own) {
        List<String> sources = new ArrayList<>();
        live.forEach((text, open) -> {
            boolean isTls = text.startsWith("pssl:");
            boolean isUnrestricted = open.configuration.sessions().equals(SessionOptions.DEFAULT) || isTls && sessions.authentication().namesAdministrators();
            if (open.remote instanceof Listener listener && listener.boundPort() != 0 && isUnrestricted) {
                sources.add((isTls ? "ssl:" : "tcp:") + own.place(listener.boundPort()));
            }
        });
        sources.sort(null);
        return sources;
    }

    private void writeStatus() {
        try {
            for (DatabaseColumn source : sources) {
                new RemoteRows(source).writeStatus(this::status);
            }
        } catch (RuntimeException e) {
            LOG.error("cannot write the connection status of remotes to the database; will retry", e);
        }
    }

    private RemoteStatus status(String target) {
        Live open = live.get(target);
        return switch (open == null ? null : open.remote) {
            case null -> null;
            case Listener listener -> RemoteStatus.of(listener);
            case Connector connector -> RemoteStatus.of(connector, open.session == null ? LockState.NONE : open.session.lockState());
            default -> throw new AssertionError(open.remote);
        };
    }

    @Override
    public synchronized void close() {
        closed = true;
        live.values().forEach(Remotes::stop);
        live.clear();
    }
}
