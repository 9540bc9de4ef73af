package dev.understudy.pair.host;

import dev.understudy.base.vlog.EventLog;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Group;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.pair.peering.LocalServer;
import dev.understudy.pair.peering.Membership;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.PartnerKeys;
import dev.understudy.pair.peering.PeerClock;
import dev.understudy.pair.peering.PeerConnection;
import dev.understudy.pair.peering.PeerIdentity;
import dev.understudy.pair.peering.Peers;
import dev.understudy.pair.peering.PeersAdministration;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.OwnRegister;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.Settings;
import dev.understudy.pair.protocol.Timeouts;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.CommitPolicies;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.PairModel;
import dev.understudy.serve.configuration.PairSettings;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.role.VoterTrouble;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.Siblings;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.serve.transact.Writer;
import dev.understudy.store.disk.DiskWatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts that this server has in the replication of its databases with other Understudy servers. A database in a file has one as soon as another server
 * follows it or it follows another, and from the start if it ever had one. Any thread may call.
 */
public final class Participations implements LocalServer, PairedDatabases, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("failover");

    /** How often it is looked whether other servers have fallen silent. */
    private static final int LOOK_SECONDS = 1;
    /** How long a shutdown waits for the standbys to read its resignation. Without that, their promotion needs force. */
    private static final int RESIGNATION_LIMIT_MS = 2_000;

    private final Map<String, DatabaseHost> hosts;
    private final ServerOptions options;
    private final WorkerThreads threads;
    private final PeerClock clock;
    private final Peers peers;
    private final PeersAdministration pairing;
    private final PairingOverview overview;
    private final Map<String, PairSettings> settings = new ConcurrentHashMap<>();
    private final Map<String, Participation> all = new ConcurrentHashMap<>();
    /** Where the sources of databases were found, as their participations were told. */
    private final Map<String, SortedSet<String>> found = new ConcurrentHashMap<>();
    private final Supplier<SortedMap<String, HealthJudgement>> health;
    private final PartnerKeys partnerKeys = new PartnerKeys(this::saveKeyOf, this::changed);
    private final FirstEpoch first;
    private final SharedLocks locks;
    private final SortedMap<String, PairForwarding> forwardings = new ConcurrentSkipListMap<>();
    /** Done when others can connect. */
    private final CompletableFuture<Void> open = new CompletableFuture<>();
    /** Null until it is known, before anybody is served. */
    private volatile Connections connections;
    private ServerId self;
    private String key;
    private volatile GroupMembership group = GroupMembership.NONE;
    /** Null where each server keeps its registers for itself. */
    private volatile SharedRegisters registers;
    private volatile boolean closed;
    private final Runnable stopListening;

    /**
     * @param instance what distinguishes this process from all others
     * @param peering the executor of {@link Peers}
     * @param hosts the databases in files, by name
     * @param states what they are to those that they follow
     * @param health how this server fares with them; not asked before it {@linkplain #join joins} its group
     */
    public Participations(String instance, ServerOptions options, WorkerThreads threads, Executor peering, Map<String, DatabaseHost> hosts,
            Supplier<SortedMap<String, SyncState>> states, Supplier<SortedMap<String, HealthJudgement>> health, SharedLocks locks) {
        this.locks = locks;
        this.health = health;
        this.options = options;
        this.threads = threads;
        this.hosts = hosts;
        this.clock = PeerClock.of(threads.timer());
        this.peers = new Peers(this::self, instance, peering, threads.encoders(), clock, this);
        this.first = new FirstEpoch(threads.timer(), this::hasPartnerAnswered, this::serveFirst, open);
        threads.timer().scheduleWithFixedDelay(() -> Writer.guarded(this::look), LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
        this.overview = new PairingOverview(hosts, this::pair, states, this::group, peers::troubled);
        this.pairing = new PeersAdministration(peers, hosts::keySet, this::promote, overview::complete);
        this.stopListening = DiskWatch.listen(() -> {
            peers.announce();
            group.changed();
        });
    }

    /**
     * Joins the group that the options name, if there is one, and finds the registers, if they are shared.
     *
     * @param remotes where others can follow this server, given its address in the group
     * @param follow is told where the active server of a database can be reached, best first, if it is another one; nothing when it has not said that
     * @throws AdministrationException when this server cannot be a member, or not with such voters
     */
    public void join(Function<MemberAddress, List<String>> remotes, BiConsumer<String, List<String>> follow) {
        group = GroupMembership.join(options.failover(), remotes, this::reports,
                (database, active) -> threads.administration().execute(() -> follow.accept(database, active)));
        registers = SharedRegisters.of(options.failover(), options.repairsItself(), group.view());
    }

    /** As {@link dev.understudy.server.assembly.Administration#takePart}. */
    public void takePart() {
        open.complete(null);
        Optional.ofNullable(registers).ifPresent(SharedRegisters::takePart);
    }

    /** Why this server's vote cannot be counted on; null when it can, or it has none. */
    public VoterTrouble voterTrouble() {
        return Optional.ofNullable(registers).map(SharedRegisters::trouble).orElse(null);
    }

    /** Empty where each server keeps its own. */
    Optional<SharedRegisters> registers() {
        return Optional.ofNullable(registers);
    }

    Collection<Participation> all() {
        return all.values();
    }

    public void resetVotes() throws IOException {
        registers().flatMap(SharedRegisters::voters).orElseThrow(() -> new IOException("this server is not a voter, so it has no votes to reset")).reset();
    }

    private List<DatabaseReport> reports() {
        List<DatabaseReport> reports = new ArrayList<>();
        SortedMap<String, HealthJudgement> judgements = health.get();
        pairing.status().forEach(status -> reports.add(GroupReports.report(self(), status,
                judgements.getOrDefault(status.database(), HealthJudgement.NOTHING_KNOWN))));
        settings.forEach((database, pair) -> {
            Kept kept = find(database);
            if (kept != null && kept.participation() == null && !pair.backup()) {
                reports.add(GroupReports.alone(options.failover().serverName(), database, kept.last(), pair.policy(),
                        judgements.getOrDefault(database, HealthJudgement.NOTHING_KNOWN)));
            }
        });
        return reports;
    }

    /** Tells the group that this server goes, or resigns to its standbys. Call before anything is closed. */
    public void takeLeave() {
        group.leave();
        CompletableFuture.allOf(all.values().stream().filter(Participation::isAlone).map(this::resign).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, RESIGNATION_LIMIT_MS, TimeUnit.MILLISECONDS).join();
    }

    private CompletableFuture<Void> resign(Participation participation) {
        RoleStatus status = participation.roleStatus();
        return status == null || !status.epoch().active().equals(self()) ? CompletableFuture.completedFuture(null)
                : participation.stop().thenCompose(_ -> peers.flush(participation.database(), status.register().inSync()));
    }

    /** The members of the group, or null when there is none. */
    public Group group() {
        return group.view();
    }

    public Peers peers() {
        return peers;
    }

    public PeersAdministration pairing() {
        return pairing;
    }

    /** How all databases in files stand, also those that no other server has, as far as that is known without waiting. */
    public List<DatabaseStatus> known() {
        return overview.known(pairing.status());
    }

    @Override
    public Kept find(String database) {
        DatabaseHost host = hosts.get(database);
        PairSettings pair = pair(database);
        String role = registers == null && !pair.backup() ? "standalone" : pair.replica() ? "replica" : "backup";
        return host == null || closed ? null : new Kept(host.position(), host.served().schema(), role,
                pair.isRowByRow() || host.facts().isMirror(), Optional.ofNullable(host.storage().failure()).orElseGet(host::stall), all.get(database));
    }

    @Override
    public Participation participation(String database, boolean follows) {
        DatabaseHost host = hosts.get(database);
        Participation there = all.get(database);
        if (host == null || there != null || closed || pair(database).isRowByRow()) {
            return there;
        }
        Participation made = make(host, database);
        there = all.computeIfAbsent(database, name -> follows || !host.facts().isMirror() ? made : null);
        if (there == made) {
            begin(made, host);
        }
        return there;
    }

    private Participation make(DatabaseHost host, String database) {
        PairSettings pair = pair(database);
        found.remove(database);
        Timeouts timing = registers == null ? Timeouts.DEFAULT : registers.timing();
        Settings own = new Settings(self(), pair.policy(), timing, pair.replica(), beginning(pair, host.facts().facts()));
        return new Participation(database, own, peers, new Participation.Means(clock, threads.database("facts-" + database), options.tape()::dateMs,
                (roleStatus, why) -> remember(host, roleStatus, why), event -> observe(host, database, event)));
    }

    private void observe(DatabaseHost host, String database, Event event) {
        LOG.debug("{}: event: {}", database, event);
        if (!event.isRoutine()) {
            host.reviews().stir();
            group.stir();
        }
    }

    PairSettings pair(String database) {
        return settings.getOrDefault(database, PairSettings.standalone(options.failover().policy()));
    }

    /**
     * What the options say of a database.
     *
     * @param known what this server remembers, or null: where it has found others before
     */
    private InitialRole beginning(PairSettings pair, PersistentFacts known) {
        if (registers != null) {
            return registers.beginning();
        } else if (options.failover().mode() == FailoverMode.EXTERNAL) {
            return InitialRole.BACKUP;
        } else if (pair.backup()) {
            boolean isMet = pair.followsGroup() || known != null && remotes(pair).stream().anyMatch(known.reached()::contains);
            return isMet ? InitialRole.PARTNER : InitialRole.FOLLOWER;
        }
        return pair.source() == null ? InitialRole.STANDALONE : InitialRole.ACTIVE;
    }

    /** The remotes at which the source of a database may be. */
    static List<String> remotes(PairSettings pair) {
        return pair.source() == null ? List.of() : RemoteList.of(pair.source().target()).remotes();
    }

    /** Looks whether others have fallen silent, and tells where those were found that databases are to follow. */
    private void look() {
        peers.look();
        all.forEach((database, participation) -> {
            TreeSet<String> reached = new TreeSet<>(remotes(pair(database)).stream().filter(pairing::isConnectedTo).toList());
            if (!reached.isEmpty() && !reached.equals(found.put(database, reached))) {
                participation.tell(new Event.Reached(reached));
            }
        });
    }

    /** What is remembered of a database. Some files of format version 1 record a demotion only in the history. */
    private static PersistentFacts remembered(FactsFile file) {
        List<RoleChange> history = file.history();
        RoleChange last = history.isEmpty() ? null : history.getLast();
        boolean isDemoted = last != null && last.role().equals(RoleStatus.Role.BACKUP.toString()) && last.reason().equals(Participation.DEMOTED)
                && file.facts() != null && last.epoch().equals(file.facts().seen());
        return isDemoted ? file.facts().withDemotion(true) : file.facts();
    }

    /** Lets a participation begin once nothing is shown of the database any more that is not released. */
    private void begin(Participation participation, DatabaseHost host) {
        host.facts().share(partnerKeys);
        host.copy().tell(participation);
        host.index().shareThrough(participation, peers);
        host.copy().setServer(self());
        PersistentFacts known = remembered(host.facts());
        Epoch successor = successor(host);
        CompletableFuture<PersistentFacts> facts = known != null ? CompletableFuture.completedFuture(known)
                : host.copy().begin().thenApply(shown -> PersistentFacts.alone(shown).withSeen(successor));
        if (known != null && beginning(pair(participation.database()), known).isSureOfItself()) {
            // Writers who are early wait for a moment, rather than being told that this is a backup. Whoever may object must be able to connect.
            host.serve(new ClientService.Draining(Epoch.NONE));
            facts = open.thenApply(done -> known);
        }
        if (options.failover().forwardsWrites() && !pair(participation.database()).replica()) {
            PairForwarding forwarding = new PairForwarding(host, participation, peers, locks, threads);
            forwardings.put(participation.database(), forwarding);
            forwarding.start();
        }
        facts.thenAcceptAsync(remembered -> {
            host.facts().setServer(self().name(), key());
            participation.begin(host.copy(), remembered, participant -> registers == null ? new OwnRegister(participant::register)
                    : registers.store(participation.database()));
            if (registers != null && all.containsValue(participation)) {
                registers.watch(participation, host::canTakeOver);
            }
        }, threads.administration()).exceptionally(failure -> {
            LOG.error("{}: cannot start replication, and will not retry; fix the error below, then restart the server", participation.database(), failure);
            return null;
        });
    }

    /** Keeps a server with "--active" from becoming active again just because its database file was moved without its facts. */
    private Epoch successor(DatabaseHost host) {
        String name = options.failover().serverName();
        boolean startsAsActive = !open.isDone() && beginning(pair(host.served().name()), null) == InitialRole.ACTIVE;
        return name != null && startsAsActive ? host.successorOf(new ServerId(name)) : Epoch.NONE;
    }

    /** The name of this server: as configured, else as its files remember, else a new one. */
    private synchronized ServerId self() {
        if (self == null) {
            String given = options.failover().serverName();
            self = new ServerId(given != null ? given : new TreeMap<>(hosts).values().stream().map(host -> host.facts().server())
                    .filter(Objects::nonNull).findFirst().orElseGet(this::newName));
        }
        return self;
    }

    @Override
    public synchronized String key() {
        if (key == null) {
            key = new TreeMap<>(hosts).values().stream().map(host -> host.facts().key()).filter(Objects::nonNull).findFirst().orElseGet(PeerIdentity::random);
        }
        return key;
    }

    @Override
    public PartnerKeys partnerKeys() {
        return partnerKeys;
    }

    /** The key of a server that is not a member yet is saved when it becomes one. */
    private void saveKeyOf(ServerId partner) {
        threads.administration().execute(() -> hosts.values().forEach(host -> {
            PersistentFacts facts = host.facts().facts();
            try {
                if (!closed && facts != null && facts.members().contains(partner)) {
                    host.facts().save();
                }
            } catch (OvsdbException e) {
                LOG.warn("{}: cannot save the key of {}: {}; check the disk and its free space", host.served().name(), partner, e.getMessage());
            }
        }));
    }

    private String newName() {
        UuidSource random = newUuids();
        return UuidAtom.of(random.nextHigh(), random.nextLow()).toString();
    }

    /** What became of this server's part in a database. */
    public List<RoleChange> history(String database) {
        DatabaseHost host = hosts.get(database);
        return host == null ? List.of() : host.facts().history();
    }

    private void remember(DatabaseHost host, RoleStatus roleStatus, String why) {
        peers.announce();
        group.changed();
        RoleEventLog.changed(host.served().name(), host.facts().history(), roleStatus, why);
        host.facts().setMirror(host.facts().isMirror() && !roleStatus.isActive());
        try {
            host.facts().save(new RoleChange(options.tape().dateMs(), roleStatus.role().toString(), roleStatus.epoch(), why));
        } catch (RuntimeException e) {
            LOG.warn("{}: cannot save a role change to the role history: {}; check the disk and its free space", host.served().name(), e.getMessage());
        }
    }

    private boolean hasPartnerAnswered(String database) {
        return all.containsKey(database) || connections.isDeserted(database) || remotes(pair(database)).stream().anyMatch(pairing::isConnectedTo);
    }

    /** Nobody has objected to a first epoch, unless the database has a part in replication by now. */
    private void serveFirst(DatabaseHost host) {
        all.compute(host.served().name(), (name, there) -> {
            if (there == null && !pair(name).backup()) {
                host.serve(new ClientService.Active(Epoch.NONE));
            }
            return there;
        });
        peers.announce();
    }

    @Override
    public boolean isAsking(String database) {
        return first.isAsking(database);
    }

    @Override
    public boolean leads(String database) {
        DatabaseHost host = hosts.get(database);
        Participation participation = all.get(database);
        return host != null && participation != null
                && (participation.leads() || host.facts().wasActive() && beginning(pair(database), host.facts().facts()).isSureOfItself());
    }

    @Override
    public boolean hasSource(String database) {
        return pair(database).source() != null;
    }

    @Override
    public void connectWith(Connections keeper) {
        connections = keeper;
    }

    @Override
    public void seek(String database, SortedSet<String> remotes) {
        connections.seek(database, remotes);
    }

    @Override
    public void giveWay(String database, ServerId to, String why) {
        LOG.error("{}: stays a backup although it is configured as active: {}; if no server is active, promote {}", database, why, to);
        settings.computeIfPresent(database, (name, pair) -> pair.withBackup(true));
    }

    @Override
    public void joined(String database) {
        DatabaseHost host = hosts.get(database);
        if (host != null) {
            host.facts().setMirror(false);
        }
    }

    @Override
    public UuidSource newUuids() {
        return new RandomUuids(options.tape());
    }

    @Override
    public List<String> changesAfter(String database, long index) {
        return hosts.get(database).changesAfter(index);
    }

    @Override
    public CompletableFuture<byte[]> answerVerification(String database, ServerId from, byte[] question) {
        DatabaseHost host = hosts.get(database);
        return host == null ? CompletableFuture.failedFuture(new IOException("no such database")) : host.answerVerification(from, question);
    }

    @Override
    public CompletableFuture<byte[]> answerCall(String database, ServerId from, byte[] message) {
        DatabaseHost host = hosts.get(database);
        return host == null ? CompletableFuture.failedFuture(new IOException("no such database")) : host.answer(from, message);
    }

    /** The forwarding databases, in the order of their names. */
    public Stream<SharedLocks.Decider> lockDeciders() {
        return forwardings.values().stream().filter(PairForwarding::decidesLocks).map(SharedLocks.Decider.class::cast);
    }

    public Stream<Siblings> siblings() {
        return new TreeMap<>(all).values().stream().map(participation -> new PairSiblings(this, participation, options.failover()));
    }

    public Copies copies(String database) {
        return new PairCopies(this, database, options.repairsItself());
    }

    @Override
    public Membership membership() {
        return group;
    }

    // ---- as it is configured ----

    @Override
    public ConnectionHandler greet(String database, Connection made, Function<Connection, ConnectionHandler> plain, Consumer<String> trouble) {
        return PeerConnection.greet(peers, database, made, plain, trouble);
    }

    @Override
    public boolean set(String database, PairSettings wanted) {
        PairSettings before = settings.put(database, wanted);
        if (before != null && !before.policy().equals(wanted.policy())) {
            EventLog.tell("policy", "database", database, "policy", CommitPolicies.text(wanted.policy()), "was", CommitPolicies.text(before.policy()));
        }
        DatabaseHost host = hosts.get(database);
        if (host != null && wanted.source() != null && wanted.model() == PairModel.CLUSTERED) {
            showServerId(host);
        }
        if (host != null && wanted.isRowByRow()) {
            leave(database, host, wanted.recorder() ? "it is a recorder" : "tables are excluded from replication");
        }
        if (host == null || wanted.isRowByRow()
                || !all.containsKey(database) && host.facts().facts() == null && registers == null && successor(host).equals(Epoch.NONE)) {
            if (before == null && host != null && options.tape().isLive() && beginning(wanted, null) == InitialRole.ACTIVE) {
                first.ask(host);
            }
            return false;
        }
        boolean isNew = !all.containsKey(database);
        Participation participation = participation(database, true);
        if (!isNew) {
            participation.tell(new Event.Policy(wanted.policy()));
            boolean isOtherSetting = before != null && before.backup() == wanted.backup() && !before.equals(wanted);
            if ((registers == null || !wanted.backup()) && !(isOtherSetting && participation.isResuming())) {
                change(participation, wanted);
            }
        }
        return true;
    }

    /** Before the partners have met: libovsdb reads the id only when it connects, and ignores a loss of leadership under another id. */
    private void showServerId(DatabaseHost host) {
        if (options.failover().serverName() != null) {
            host.copy().setServer(self());
        } else {
            open.thenRun(() -> host.copy().setServer(self())); // The name may be remembered beside a database that is not open yet.
        }
    }

    @Override
    public boolean isNewcomer(String database) {
        PairSettings pair = pair(database);
        return options.failover().mode() == FailoverMode.MANUAL && pair.backup() && !pair.replica() && !pair.followsGroup() && !all.containsKey(database);
    }

    @Override
    public boolean mirror(String database) {
        DatabaseHost host = hosts.get(database);
        return host != null && all.compute(database, (name, there) -> {
            if (there == null && !pair(database).isRowByRow()) {
                host.facts().setMirror(true);
            }
            return there;
        }) == null;
    }

    @Override
    public void leave(String database) {
        DatabaseHost host = hosts.get(database);
        if (options.failover().mode() != FailoverMode.MANUAL || pair(database).followsGroup()) {
            throw new AdministrationException("it does not offer Understudy's pair replication, which --sync-from=group and automatic failover require"
                    + "; follow an active Understudy server, or replicate from its address with --failover=manual");
        } else if (Optional.ofNullable(all.get(database)).filter(Participation::leads).isPresent()) {
            throw new AdministrationException("it does not offer Understudy's pair replication, and this server has become active");
        } else if (host != null) {
            leave(database, host, "its source does not offer Understudy's pair replication");
        }
    }

    @Override
    public boolean isPartnerAt(String remotes) {
        return RemoteList.of(remotes).remotes().stream().anyMatch(pairing::isConnectedTo);
    }

    @Override
    public void changed() {
        peers.announce();
    }

    /** Takes no part any more with a database that is served further on. */
    private void leave(String database, DatabaseHost host, String why) {
        Participation participation = all.remove(database);
        if (participation != null) {
            LOG.info("{}: leaving the pair, because {}; this server now replicates asynchronously, as Open vSwitch does, without automatic failover"
                    + "; if you expected a pair, check --sync-from and --sync-exclude-tables", database, why);
            participation.demote().join();
            end(participation);
        }
        if (host.facts().facts() != null) {
            host.copy().end().join();
            host.facts().forget();
        }
    }

    private void end(Participation participation) {
        Optional.ofNullable(forwardings.remove(participation.database())).ifPresent(PairForwarding::close);
        if (registers != null) {
            registers.forget(participation.database());
        }
        peers.announce();
        participation.end().join();
    }

    private void change(Participation participation, PairSettings wanted) {
        RoleStatus roleStatus = participation.roleStatus();
        if (roleStatus != null && roleStatus.isActive() == !wanted.backup() && !participation.isResuming()) {
            return;
        }
        String successor = roleStatus == null || wanted.source() == null ? null : wanted.source().target(); // Nobody's before it has begun.
        RequestOutcome outcome = (wanted.backup() ? pairing.giveWay(participation, participation.isResuming() ? null : successor)
                : pairing.takeOver(participation, "told by a command")).join();
        if (!outcome.done()) {
            RoleStatus now = participation.roleStatus();
            boolean mayForce = !wanted.backup() && now != null && now.role() == RoleStatus.Role.BACKUP;
            throw new AdministrationException(participation.database() + ": " + outcome.text() + (!mayForce ? ""
                    : "; \"understudy promote --force " + participation.database() + "\" promotes it anyway, but may lose acknowledged writes"));
        }
    }

    private CompletableFuture<RequestOutcome> promote(Participation participation, boolean force, String reason) {
        RoleStatus status = participation.roleStatus();
        Supplier<CompletableFuture<RequestOutcome>> promotion = () -> Optional.ofNullable(hosts.get(participation.database()))
                .filter(_ -> force && status != null).flatMap(host -> host.offline().refuseForce(participation.roleStatus()))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> registers == null ? participation.promote(force, reason) : registers.promote(participation, force, reason));
        return registers != null && status != null && (force || status.isActive()) ? new CheckedPromotion(registers, participation, force, promotion).start()
                : promotion.get();
    }

    /** Who may be active, for each database that takes part. */
    public List<PromotionRanking> rankings() {
        List<PromotionRanking> rankings = new ArrayList<>();
        SortedMap<String, HealthJudgement> judgements = health.get();
        new TreeMap<>(all).forEach((database, participation) -> {
            RoleStatus roleStatus = participation.roleStatus();
            if (roleStatus != null) {
                rankings.add(PromotionRanking.of(database, self(), roleStatus, judgements.getOrDefault(database, HealthJudgement.NOTHING_KNOWN).isFit(),
                        group.view() == null ? null : new ReportedCopies(group.view(), database)));
            }
        });
        return rankings;
    }

    @Override
    public SyncState state(String database) {
        Participation participation = all.get(database);
        RoleStatus roleStatus = participation == null ? null : participation.roleStatus();
        if (roleStatus != null && participation.isResuming() && !pair(database).backup()) {
            return new SyncState.Active(); // It needs no command to take writes again, so a cluster manager must be able to demote it.
        }
        return roleStatus == null ? null : SyncState.of(roleStatus, pair(database).source(), pairing.isAmongFollowers(database));
    }

    /** A database is not served any more; what was asked of its copy is done when this returns. */
    public void remove(String database) {
        settings.remove(database);
        first.forget(database);
        Participation participation = all.remove(database);
        if (participation != null) {
            end(participation);
        }
    }

    @Override
    public void close() {
        closed = true;
        stopListening.run();
        peers.close();
        all.keySet().forEach(this::remove);
        if (registers != null) {
            registers.close();
        }
        group.close();
    }
}
