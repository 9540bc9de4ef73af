package dev.understudy.pair.host;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.relay.host.SourceLink;
import dev.understudy.relay.host.SourceSchema;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.ConnectionSettings;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.transact.Copies;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.storage.DatabaseCreator;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which databases in files are backups, and of whom, as far as that is configured. Any thread may call. */
public final class BackupSources implements PairedDatabases.Connections, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("replication");
    /** How long it is tried to reach a server that is sought. */
    private static final int SEEK_SECONDS = 5;

    private final String serverId;
    private final SourceLink.Network network;
    private final Executor readers;
    private final Executor marks;
    private final PairedDatabases paired;
    private final Map<String, Pair> pairs = new ConcurrentSkipListMap<>();
    /** Where the server of the group is that was last active for a database and is another one. */
    private final Map<String, String> actives = new HashMap<>();
    /** The databases whose active server has not said where it can be reached. */
    private final Set<String> unaddressed = ConcurrentHashMap.newKeySet();
    /** The connections to where sources were found before that are not where they should be. */
    private final Map<String, PlainBackup> sought = new ConcurrentHashMap<>();

    /** One database. */
    private static final class Pair {
        private final DatabaseHost host;
        private volatile PairSettings settings;
        /** What is connected to the source, or null. */
        private volatile PlainBackup source;
        /** Null unless it is one. */
        private volatile Recorder recorder;

        private Pair(DatabaseHost host, PairSettings settings) {
            this.host = host;
            this.settings = settings;
        }

        private String name() {
            return host.served().name();
        }

        private SyncState state() {
            if (!settings.backup()) {
                return new SyncState.Active();
            }
            PlainBackup connected = source;
            return connected != null ? connected.state() : new SyncState.NotConnected(settings.source() == null ? null : settings.source().target());
        }

        /** Why the source's changes are not applied as they come; or null. */
        private String interruption() {
            PlainBackup connected = source;
            return switch (state()) {
                case SyncState.Replicating _ -> null;
                case SyncState.Failed failed -> failed.reason();
                case SyncState.Connecting _ when connected != null -> Objects.requireNonNullElse(connected.obstacle(), "connecting or catching up");
                case SyncState.Active _, SyncState.Connecting _, SyncState.NotConnected _ -> "it has no source to connect to";
            };
        }
    }

    /**
     * @param serverId what this server answers to "get_server_id"
     * @param readers where contents are built, and others may be waited for
     * @param marks where recorders wait for the disk
     * @param paired who decides on databases that Understudy servers have together
     */
    public BackupSources(String serverId, SourceLink.Network network, Executor readers, Executor marks, PairedDatabases paired) {
        this.marks = marks;
        this.serverId = serverId;
        this.network = network;
        this.readers = readers;
        this.paired = paired;
        paired.connectWith(this);
    }

    /** As {@link dev.understudy.server.assembly.Administration#createRecorderFile}. */
    public void createRecorderFile(Path file, SourceSettings source, FileLocks locks) {
        try {
            new DatabaseCreator(locks, new LocalDisk()).create(file, SourceSchema.fetch(network, source, file));
        } catch (OvsdbException e) {
            throw new AdministrationException(e.getMessage(), e);
        }
    }

    /** Empty unless the database is a recorder's. */
    public Optional<Copies> recorder(String name) {
        return Optional.ofNullable(pairs.get(name)).map(pair -> pair.recorder);
    }

    /** Null unless the database is a recorder's. Does not wait. */
    public HealthFacts.Recorder recorderFacts(String name) {
        Pair pair = pairs.get(name);
        if (pair == null || pair.recorder == null) {
            return null;
        }
        SourceSettings source = pair.settings.source();
        return new HealthFacts.Recorder(source == null ? "" : source.target(), pair.interruption(), pair.recorder.markFile(), pair.host.storage());
    }

    /**
     * Takes a database that nobody can write yet.
     *
     * @throws OvsdbException if a recorder's mark cannot be read
     * @throws AdministrationException if the settings would take the database out of its pair
     */
    public synchronized void add(DatabaseHost host, PairSettings settings) {
        if (settings.isRowByRow() && host.facts().facts() != null) {
            throw new AdministrationException(host.served().name() + " has been in a pair, and may have writes that its source lacks, so it cannot start with "
                    + (settings.recorder() ? "--follow" : "--sync-exclude-tables") + "; start it without that option, or leave the pair and accept the loss by "
                    + "deleting " + host.storage().path() + FactsFile.ENDING);
        }
        Pair pair = new Pair(host, settings);
        pair.recorder = settings.recorder() ? new Recorder(host, pair::interruption, network.timer(), marks) : null;
        pairs.put(pair.name(), pair); // Its participation may seek others as soon as it has begun.
        set(pair, null, settings);
    }

    /**
     * As {@link dev.understudy.server.assembly.Administration#setPair}.
     *
     * @throws AdministrationException when there is no such database, or when others must agree and do not
     */
    public synchronized void set(String name, PairSettings settings) {
        Pair pair = pairs.get(name);
        if (pair == null) {
            throw new AdministrationException("Failed to find the database.");
        } else if (settings.recorder() && (!settings.backup() || !settings.excludedTables().isEmpty())) {
            throw new AdministrationException(name + ": this server is a recorder (see --follow), so it always copies its source's whole database"
                    + "; to take over from the source, use: understudy migrate");
        } else if (pair.settings.backup() && !settings.backup() && settings.replica()) {
            throw new AdministrationException(name + ": this server is a read-only replica (see --replica); promote a backup instead");
        }
        set(pair, pair.settings, settings);
    }

    /** @param before what it was told until now, or null */
    private void set(Pair pair, PairSettings before, PairSettings settings) {
        pair.host.copy().setModel(settings.model());
        boolean takesPart = paired.set(pair.name(), settings);
        pair.settings = settings;
        boolean mayLeave = takesPart && isOrderToFollow(before, settings) && !paired.isPartnerAt(settings.source().target());
        if (pair.source != null && !pair.source.isRetired() && isSameSource(before, settings, takesPart)) {
            if (mayLeave) {
                pair.source.allowLeaving();
            }
            pair.source.setFollowing(settings.backup());
            if (!settings.followsGroup()) {
                pair.source.follow(settings.source());
            }
            if (!takesPart || mayLeave || pair.source.state() instanceof SyncState.Failed) {
                pair.source.retry();
            }
            return;
        }
        stop(pair);
        if (settings.backup()) {
            seekNoMore(pair.name());
        }
        if (!takesPart && settings.backup()) {
            pair.host.serve(new ClientService.Backup("backup"));
        } else if (!takesPart) {
            own(pair.host);
            if (before != null && before.backup()) {
                pair.host.serve(new ClientService.Active(Epoch.NONE));
            }
        }
        start(pair, mayLeave);
    }

    /** Whether a running server is told to follow a source. Its options at a start are no such order, and neither is a change of another setting. */
    private static boolean isOrderToFollow(PairSettings before, PairSettings settings) {
        return before != null && settings.backup() && settings.source() != null
                && (settings.equals(before.withBackup(true)) || before.source() == null || !before.source().target().equals(settings.source().target()));
    }

    /** What a database holds is this server's own from now on. */
    private void own(DatabaseHost host) {
        if (!host.facts().isMirror()) {
            return;
        }
        host.facts().setMirror(false);
        try {
            host.facts().save();
        } catch (OvsdbException e) {
            LOG.warn("{}: {}", host.served().name(), e.getMessage());
        }
        paired.changed();
    }

    private void start(Pair pair, boolean mayLeave) {
        PairSettings settings = pair.settings.followsGroup() ? pair.settings.following(actives.get(pair.name())) : pair.settings;
        boolean isOfUse = settings.backup() || settings.excludedTables().isEmpty();
        if (settings.source() != null && isOfUse) {
            pair.source = new PlainBackup(pair.host, serverId, settings, network, readers, paired,
                    source -> readers.execute(() -> leave(pair, source)), pair.recorder);
            if (mayLeave) {
                pair.source.allowLeaving();
            }
            pair.source.follow(settings.source());
        }
    }

    /** Has a database take part no more, because what it follows now is a server of another kind. */
    private synchronized void leave(Pair pair, PlainBackup source) {
        if (pair.source != source || !pair.settings.backup()) {
            return;
        }
        try {
            paired.leave(pair.name());
            pair.host.serve(new ClientService.Backup("backup"));
            source.retry();
        } catch (AdministrationException e) {
            source.givenUp(e.getMessage());
        }
    }

    /**
     * Has a database that follows the group follow its active server. The connection to the last one is kept until another is known:
     * at a switchover it carries the last records, and then the first ones of the other direction.
     *
     * @param remotes where that can be reached, best first; empty when it is this server or nobody knows
     */
    public synchronized void activeIs(String database, List<String> remotes) {
        if (remotes.isEmpty()) {
            unaddressed.add(database);
            return;
        }
        unaddressed.remove(database);
        String remote = remotes.getFirst();
        Pair pair = pairs.get(database);
        boolean isNews = !remote.equals(actives.put(database, remote));
        if (isNews && pair != null && pair.settings.followsGroup()) {
            stop(pair);
            start(pair, false);
        }
    }

    private static boolean isSameSource(PairSettings before, PairSettings settings, boolean takesPart) {
        return settings.source() != null && before.source().target().equals(settings.source().target())
                && before.excludedTables().equals(settings.excludedTables()) && (takesPart || before.backup() == settings.backup());
    }

    private static void stop(Pair pair) {
        if (pair.source != null) {
            pair.source.close();
            pair.source = null;
        }
    }

    /** The connection stays until the database is told whom to follow. */
    @Override
    public void seek(String database, SortedSet<String> remotes) {
        Pair pair = pairs.get(database);
        if (pair != null && !remotes.isEmpty()) {
            sought.computeIfAbsent(database, name -> connect(pair, String.join(",", remotes)));
        }
    }

    private PlainBackup connect(Pair pair, String remotes) {
        SourceSettings told = pair.settings.source();
        SourceSettings source = new SourceSettings(remotes, told == null ? ConnectionSettings.DEFAULT : told.connection());
        PairSettings settings = new PairSettings(source, false, pair.settings.excludedTables(), pair.settings.policy(), pair.settings.model(), false);
        PlainBackup made = new PlainBackup(pair.host, serverId, settings, network, readers, paired, other -> {}, null);
        made.follow(source);
        network.timer().schedule(() -> {
            if (!made.wasFound()) {
                sought.remove(pair.name(), made);
                made.close();
            }
        }, SEEK_SECONDS, TimeUnit.SECONDS);
        return made;
    }

    private void seekNoMore(String database) {
        PlainBackup connected = sought.remove(database);
        if (connected != null) {
            connected.close();
        }
    }

    /** Forgets a database, if it is known. */
    public synchronized void remove(String name) {
        Pair pair = pairs.remove(name);
        seekNoMore(name);
        if (pair != null) {
            end(pair);
        }
    }

    private static void end(Pair pair) {
        stop(pair);
        Optional.ofNullable(pair.recorder).ifPresent(Recorder::close);
    }

    /** As {@link dev.understudy.server.assembly.Administration#syncStates}. */
    public SortedMap<String, SyncState> states() {
        SortedMap<String, SyncState> states = new TreeMap<>();
        pairs.forEach((name, pair) -> {
            SyncState together = paired.state(name);
            boolean isWorse = together instanceof SyncState.Connecting && pair.state() instanceof SyncState.Failed;
            states.put(name, together == null || isWorse ? pair.state() : together);
        });
        return states;
    }

    /** What a database was told of the server that it shall follow, or that shall follow it; nothing, as long as it is not known here. */
    public PairSettings settings(String name) {
        Pair pair = pairs.get(name);
        return pair == null ? PairSettings.standalone(FailoverSettings.DEFAULT_POLICY) : pair.settings;
    }

    /** Why the server that a database was told of cannot be reached, or null. */
    public String obstacle(String name) {
        Pair pair = pairs.get(name);
        PlainBackup source = pair == null ? null : pair.source;
        return source != null ? source.obstacle() : !unaddressed.contains(name) ? null
                : "the active server has published no address to replicate from; give it a writable ptcp: or pssl: remote without an RBAC role";
    }

    @Override
    public boolean isDeserted(String database) {
        Pair pair = pairs.get(database);
        PlainBackup source = pair == null ? null : pair.source;
        return source != null && source.isDeserted();
    }

    @Override
    public synchronized void close() {
        sought.keySet().forEach(this::seekNoMore);
        pairs.values().forEach(BackupSources::end);
        pairs.clear();
    }
}
