package dev.understudy.pair.peering;

import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.FirstEpochClaim;
import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of this server to others that have copies of its databases: tells the participations who is connected and what they say, and carries what
 * these have to say.
 *
 * <p>All state of the connections changes on one executor. Any thread may call the public methods, which submit a task or read the {@link Routes}, and never
 * wait. The other methods are for the executor.
 */
public final class Peers implements Participation.Post, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    private static final RateLimit LOG_LIMIT = new RateLimit(5, 5);
    private static final int LOOK_GAP_LIMIT_MS = 1_500;
    private static final String REPLICA = RoleStatus.Role.REPLICA.toString();
    private static final String SELF = "Self replicating is not allowed: the source is this server itself";
    /** Sent to the refused server, which compares it. */
    public static final String ONLY_REPLICA = "only a replica may follow on this connection, which may not write";

    private final Supplier<ServerId> self;
    private final String instance;
    private final Executor executor;
    private final Executor workers;
    private final LocalServer home;
    private final PeerClock clock;
    private final SnapshotProgress copies;
    /** The databases that may take a full copy of an unrelated history. */
    private final Set<String> replacing = new HashSet<>();
    /** Those whose replacement has outlasted its command. The copy that is under way may finish, but no other may begin. */
    private final Set<String> overdue = new HashSet<>();
    private final Routes routes = new Routes();
    private final PeerTrust trust;
    private final Twins twins;
    private long announcements;
    private long lookedMs;
    private long awakeMs = 1;
    /** Why sources could not be followed last, by database, so that each reason is logged once. */
    private final Map<String, String> refusals = new HashMap<>();

    /**
     * @param self the name of this server, always the same; asked when it is needed
     * @param instance what distinguishes this process from all others
     * @param executor runs tasks one at a time, in the order of submission, and never one inside another
     * @param workers where copies are encoded and built
     */
    public Peers(Supplier<ServerId> self, String instance, Executor executor, Executor workers, PeerClock clock, LocalServer home) {
        this.self = self;
        this.instance = instance;
        this.executor = executor;
        this.workers = workers;
        this.clock = clock;
        this.copies = new SnapshotProgress(clock::nowMs);
        this.home = home;
        this.trust = new PeerTrust(home);
        this.twins = new Twins(clock, executor);
    }

    ServerId self() {
        return self.get();
    }

    LocalServer home() {
        return home;
    }

    PeerTrust trust() {
        return trust;
    }

    Twins twins() {
        return twins;
    }

    PeerClock clock() {
        return clock;
    }

    Executor executor() {
        return executor;
    }

    SnapshotProgress copies() {
        return copies;
    }

    Executor workers() {
        return workers;
    }

    // ---- connections ----

    /**
     * Takes a connection that this server has made in order to follow another with one database.
     *
     * @param trouble is told, by any thread, why the server cannot be followed, and null once it can
     * @return the receiver of the connection's messages and of its end
     */
    public PeerLink greet(String database, PeerChannel made, Consumer<String> trouble) {
        PeerLink link = new PeerLink(this, made, new LinkPurpose(database, trouble));
        link.execute(link::greet);
        return link;
    }

    /**
     * Another server says hello on a connection that it made. The caller has checked its right to follow.
     *
     * @return who takes its notifications of {@link PeerMethod#isOurs}, and is told of the connection's end
     */
    public PeerLink accept(PeerChannel connection, JsonRpcMessage hello) {
        PeerLink link = new PeerLink(this, connection, null);
        link.execute(() -> link.receiveHello(hello));
        return link;
    }

    /** Whether an administrator that follows row by row on a connection counts as a backup. */
    public boolean admitsBackup(Connection connection) {
        return !trust.requiresProof(connection.serverProof());
    }

    // ---- who is there ----

    /**
     * What this server says of some databases.
     *
     * @param follows whether it is to follow with those that have not begun to take part
     */
    Hello describe(Collection<String> names, boolean follows) {
        Map<String, Hello.Described> described = new TreeMap<>();
        for (String name : names) {
            LocalServer.Kept kept = home.find(name);
            if (kept != null) {
                described.put(name, describe(name, kept, follows));
            }
        }
        return new Hello(Hello.PROTOCOL, self(), instance, follows ? home.key() : null, follows ? null : PeerIdentity.fingerprint(home.key()),
                home.partnerKeys().toAnnounce(), described);
    }

    private Hello.Described describe(String name, LocalServer.Kept kept, boolean follows) {
        RoleStatus roleStatus = kept.participation() == null ? null : kept.participation().roleStatus();
        String role = replacing.contains(name) || follows && (kept.isMirror() || home.isNewcomer(name)) ? Hello.Described.REPLACING
                : roleStatus != null ? roleStatus.role().toString()
                : kept.isApart() ? Hello.Described.MIRROR
                : kept.role();
        return new Hello.Described(roleStatus == null ? kept.last() : roleStatus.last(), SchemaSum.of(kept.schema()), kept.schema().version(), kept.epoch(),
                role, kept.refusal());
    }

    /** Why a server that says this cannot be spoken with, or null. */
    String objection(Hello theirs, PeerLink link) {
        if (theirs.instance().equals(instance)) {
            return SELF;
        } else if (theirs.protocol() < Hello.PROTOCOL) {
            return "server " + theirs.server() + " speaks an older protocol; upgrade it";
        } else if ((link.isDialled() ? theirs.fingerprint() : theirs.key()) == null) {
            return "server " + theirs.server() + " has sent no key";
        } else if (theirs.server().equals(self())) {
            return "both servers have the name " + self() + " (see --server-name)";
        } else if (link.connection().serverProof().isOfAnother(theirs.server().name())) {
            return "the peer claims to be " + theirs.server() + ", but has " + link.connection().serverProof();
        }
        PeerTrust.Standing standing = trust.standing(link, theirs.server());
        if (standing == PeerTrust.Standing.GUEST && !mayBeGuest(theirs)) {
            return !trust.acceptsSecret(link.connection(), theirs.server()) ? ONLY_REPLICA
                    : theirs.server() + " failed authentication; check --group-secret and the certificates";
        }
        return routes.links().size() >= MessageLimits.PEERS && standing != PeerTrust.Standing.SERVER
                ? "more than " + MessageLimits.PEERS + " servers are connected" : null;
    }

    /** A guest is a replica, and cannot make a standalone database begin an epoch. */
    private boolean mayBeGuest(Hello theirs) {
        return theirs.databases().entrySet().stream().allMatch(database -> {
            LocalServer.Kept kept = home.find(database.getKey());
            return database.getValue().role().equals(REPLICA) && (kept == null || kept.participation() != null);
        });
    }

    /** Whether a server can only be followed row by row for the time being: it follows another so itself. The last active server must not do that. */
    boolean isRowByRow(Hello theirs, String database) {
        Hello.Described other = theirs.databases().get(database);
        return home.find(database) != null && other != null && other.role().equals(Hello.Described.MIRROR) && !home.leads(database);
    }

    /**
     * Whether a server that has refused this one can be followed row by row nevertheless: it does not know the question, or lets nobody but replicas share its
     * records on this connection. In the latter case a backup must have no part in replication, because it may have more than that server.
     */
    boolean isRowByRow(String refusal, String database) {
        LocalServer.Kept kept = home.find(database);
        return refusal.equals("unknown method")
                || refusal.equals(ONLY_REPLICA) && kept != null
                        && (kept.role().equals(REPLICA) || kept.participation() == null && !kept.role().equals(Hello.Described.STANDALONE));
    }

    /** A server that this one has connected to cannot be followed. */
    void cannotFollow(PeerChannel connection, LinkPurpose purpose, String why) {
        if (!why.equals(refusals.put(purpose.database(), why))) {
            LOG.error("{}: {} cannot be followed: {}; for advice, run: understudy status", connection.name(), purpose.database(), why);
        }
        purpose.trouble().accept(why);
    }

    /** A server has said hello. */
    void up(PeerLink link) {
        LOG.info("{}: connected to server {}", link.connection().name(), link.hello().server());
        trust.meet(link);
        if (link.hasNews()) {
            link.announce();
        }
        described(link);
    }

    /** A server has said what it has. */
    void described(PeerLink link) {
        trust.learnPartners(link, routes.links());
        route(link);
    }

    private void announce(PeerLink link) {
        link.announce();
        route(link);
    }

    /** Decides which databases a connection may be used for. */
    private void route(PeerLink link) {
        trust.recognize(link);
        Hello theirs = link.hello();
        Map<String, String> troubles = new HashMap<>();
        Map<String, Participation> shared = new HashMap<>();
        for (String name : link.databases()) {
            String trouble = share(name, theirs, link, shared);
            if (trouble == null) {
                refusals.remove(name);
            } else {
                troubles.put(name, trouble);
            }
        }
        troubles.forEach((name, trouble) -> {
            if (link.isKnown() ? routes.isNewTrouble(name, theirs.server(), trouble) : LOG_LIMIT.allows(LOG, Level.ERR)) {
                LOG.error("{}: {}: {}; for advice, run: understudy status", link.connection().name(), name, trouble);
            }
        });
        routes.set(link, shared, troubles);
        // Whoever hears of a trouble may do something about it at once, so the connection must be known by then.
        link.databases().forEach(name -> link.trouble(troubles.get(name)));
        if (link.isDialled()) {
            shared.values().forEach(participation -> participation.tell(new Event.Lead(theirs.server())));
        }
    }

    /** Puts a database that both servers have into those shared, or says why it is not. */
    private String share(String name, Hello theirs, PeerLink link, Map<String, Participation> shared) {
        Hello.Described other = theirs.databases().get(name);
        LocalServer.Kept kept = home.find(name);
        if (kept == null || (kept.isApart() || home.isAsking(name)) && !link.isDialled()) {
            return null;
        } else if (kept.participation() == null && link.standing() == PeerTrust.Standing.GUEST) {
            return null;
        } else if (other == null) {
            return "server " + theirs.server() + " has no such database";
        }
        String objection = describe(name, kept, link.isDialled()).objection(theirs.server(), other);
        if (objection == null && replacing.contains(name) && hasLaterEpoch(name, kept, link)) {
            // A standalone source must begin its first epoch before it hears of this copy's. It announces that, so waiting is no error.
            return epochObstacle(name, kept, link);
        }
        if (objection != null) {
            return objection;
        }
        // A copy that is being discarded has no say in who is active.
        boolean isDiscarded = other.role().equals(Hello.Described.REPLACING) && isOfAnotherHistory(kept, other);
        if (kept.isStandalone() && !isDiscarded) {
            String obstacle = new FirstEpochClaim(self(), kept.last().index(), Epoch.NONE, true)
                    .obstacle(new FirstEpochClaim(theirs.server(), other.position().index(), other.epoch(), other.isWritten()));
            if (obstacle != null && link.isKnown()) {
                home.giveWay(name, theirs.server(), obstacle);
            } else if (other.isWritten() && !other.isActive()) {
                // Nobody follows as long as the other one does not give way.
                return link.isDialled() ? "server " + theirs.server() + " is also configured as active; configure one of the two as a backup" : null;
            }
        }
        boolean isReplaced = link.isDialled() && (kept.isMirror() || home.isNewcomer(name) && isOfAnotherHistory(kept, other) && home.mirror(name));
        Participation participation = home.participation(name, link.isDialled());
        if (participation != null) {
            shared.put(name, participation);
            if (isReplaced) {
                join(name, participation, kept.last().lineage().equals(other.position().lineage()), theirs.server());
            }
        }
        return null;
    }

    /**
     * Whether a database must not be replaced over a connection now. Epochs of unrelated histories are not comparable, but the protocol compares them: a
     * copy with the later one would ignore its source, or depose it.
     */
    private boolean hasLaterEpoch(String name, LocalServer.Kept kept, PeerLink link) {
        Hello.Described other = link.hello().databases().get(name);
        return other != null && routes.participation(name, link) == null && isOfAnotherHistory(kept, other) && kept.epoch().isAfter(other.epoch());
    }

    /** The error for a copy that {@link #hasLaterEpoch}; null if the source's first epoch will end that. */
    private static String epochObstacle(String name, LocalServer.Kept kept, PeerLink link) {
        ServerId source = link.hello().server();
        Hello.Described other = link.hello().databases().get(name);
        Epoch theirs = other.epoch().equals(Epoch.NONE) ? Epoch.NONE.next(source) : other.epoch();
        return !kept.epoch().isAfter(theirs) ? null : "cannot replace this copy: its epoch " + kept.epoch() + " belongs to an unrelated history, and would "
                + "override epoch " + theirs + " on " + source + "; to discard this history, stop every server that has it, move its DATABASE.understudy "
                + "file away, and start it as a backup; if it does not follow then, run \"understudy rejoin --replace\" again";
    }

    static boolean isOfAnotherHistory(LocalServer.Kept kept, Hello.Described other) {
        return kept.last().index() > 0 && other.position().index() > 0 && !kept.last().lineage().equals(other.position().lineage());
    }

    /** Lets a database that held copies of rows share the records of another server. */
    private void join(String name, Participation participation, boolean isSameLineage, ServerId source) {
        if (isSameLineage) {
            home.joined(name);
        } else if (replacing.add(name)) {
            LOG.info("{}: replacing the local database with a full copy from {}", name, source);
            participation.rejoin(true);
        }
    }

    /** A server that had said hello is not connected any more by this. */
    void down(PeerLink link) {
        LOG.info("{}: lost the connection to server {}; if that is unexpected and lasts, check that server",
                link.connection().name(), link.hello().server());
        routes.remove(link);
    }

    long announcements() {
        return announcements;
    }

    /** Databases were added or removed, or take part in another way: says so to everybody. A server in the handshake is told when that ends. */
    public void announce() {
        executor.execute(this::announceNow);
    }

    private void announceNow() {
        announcements++;
        routes.links().forEach(this::announce);
    }

    /** Takes a copy of the active server's database in the place of the one here, whatever that is. A refusal changes nothing. Any thread may call. */
    CompletableFuture<RequestOutcome> replace(String database) {
        return CompletableFuture.completedFuture(database).thenComposeAsync(this::replaceNow, executor);
    }

    private CompletableFuture<RequestOutcome> replaceNow(String database) {
        LocalServer.Kept kept = home.find(database);
        ServerId rival = kept != null && kept.isStandalone() ? rival(database, kept) : null;
        String obstacle = kept == null ? "no such database" : rival == null ? obstacleToReplacing(database, kept) : null;
        if (obstacle != null) {
            return CompletableFuture.completedFuture(new RequestOutcome(false, obstacle));
        }
        overdue.remove(database);
        if (!hasOnlyRelatedSources(database, kept)) {
            replacing.add(database);
        }
        if (rival != null) {
            home.giveWay(database, rival, "an operator is replacing it with a full copy");
        }
        announceNow();
        Participation participation = home.participation(database, true);
        return participation == null ? CompletableFuture.completedFuture(new RequestOutcome(false, "no such database"))
                : participation.rejoin(true).thenApplyAsync(outcome -> outcome.done() ? outcome : lapse(participation, outcome), executor);
    }

    /** An operator's request ends with its command, because a later source may have other data than the one that was meant. */
    private RequestOutcome lapse(Participation participation, RequestOutcome outcome) {
        RoleStatus status = participation.roleStatus();
        if (copies.from(participation.database()) != null || participation.isInstalling()) {
            overdue.add(participation.database());
            return outcome;
        }
        withdraw(participation);
        return status == null || status.isActive() || status.isFollowing() || status.isBroken() ? outcome
                : new RequestOutcome(false, "no copy is arriving (" + status.state() + "), so the request is withdrawn; run: understudy status");
    }

    private void withdraw(Participation participation) {
        participation.tell(new Event.Rejoin(false));
        if (replacing.remove(participation.database())) {
            announceNow();
        }
    }

    /** Whether a full copy would come from this server's own history now. If it is interrupted, it must not continue from an unrelated one. */
    private boolean hasOnlyRelatedSources(String database, LocalServer.Kept kept) {
        List<Hello.Described> sources = Stream.concat(routes.links().stream().filter(PeerLink::isDialled), routes.linksInUse(database).stream())
                .map(link -> link.hello().databases().get(database)).filter(Objects::nonNull).toList();
        return !sources.isEmpty()
                && sources.stream().allMatch(other -> other.position().index() > 0 && other.position().lineage().equals(kept.last().lineage()));
    }

    /** The configured source, if it is connected and takes writes in an unrelated history; otherwise null. */
    private ServerId rival(String database, LocalServer.Kept kept) {
        for (PeerLink link : routes.links()) {
            Hello.Described other = link.hello().databases().get(database);
            if (link.isDialled() && other != null && other.isWritten() && isOfAnotherHistory(kept, other)) {
                return link.hello().server();
            }
        }
        return null;
    }

    /** Why the database cannot be replaced, or null. After a switchover, the source may be a partner that has connected to this server. */
    private String obstacleToReplacing(String database, LocalServer.Kept kept) {
        boolean isShared = !routes.linksInUse(database).isEmpty();
        if (kept.isApart()) {
            return "this backup follows row by row (it excludes tables, or its source does not offer pair replication), so it cannot take a full copy; "
                    + "it downloads the rows whenever it connects";
        } else if (!isShared && !home.hasSource(database)) {
            return "this server has no source to copy from; restart it with --sync-from=REMOTE and without --active, or run the control commands "
                    + "ovsdb-server/set-active-ovsdb-server REMOTE and ovsdb-server/connect-active-ovsdb-server; either can replace all of its databases";
        } else if (kept.isStandalone()) {
            return "this server is active, and its source is not connected or not active; start and promote the source, then run this command again; "
                    + "if the source runs Open vSwitch, use the control command ovsdb-server/connect-active-ovsdb-server, which can replace all databases";
        }
        return routes.links().stream().filter(link -> (link.isDialled() || !isShared) && hasLaterEpoch(database, kept, link))
                .map(link -> epochObstacle(database, kept, link)).filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** A promotion cancels a pending replacement. */
    private boolean isPromoted(String database) {
        LocalServer.Kept kept = home.find(database);
        RoleStatus roleStatus = kept == null || kept.participation() == null ? null : kept.participation().roleStatus();
        return roleStatus != null && roleStatus.isActive();
    }

    @Override
    public void installed(Participation at) {
        home.joined(at.database());
        executor.execute(() -> {
            overdue.remove(at.database());
            if (replacing.remove(at.database())) {
                announceNow();
            }
        });
    }

    /** The server that this one has connected to at a remote; null when it is not connected, or is no Understudy server. */
    public ServerId connectedAt(String remote) {
        return routes.links().stream().filter(link -> link.isDialled() && link.connection().name().equals(remote)).findFirst()
                .map(link -> link.hello().server()).orElse(null);
    }

    /**
     * Gives up connections that the network seems to have lost, and tells others when a database takes no writes any more, or does again. To be called
     * about once in a second.
     */
    public void look() {
        executor.execute(this::lookNow);
    }

    private void lookNow() {
        // Time in which this process did not run does not count as silence.
        awakeMs += Math.min(clock.nowMs() - lookedMs, LOOK_GAP_LIMIT_MS);
        lookedMs = clock.nowMs();
        if (replacing.removeIf(this::isPromoted)) {
            announceNow();
        }
        for (PeerLink link : routes.links()) {
            if (link.hasNews()) {
                announce(link);
            }
        }
        for (PeerLink link : routes.links()) {
            if (link.isSilent(awakeMs)) {
                LOG.warn("{}: server {} has stopped responding, disconnecting"
                        + "; check its host and the network", link.connection().name(), link.hello().server());
                // A spare connection would take its place, and wait for a first message without a limit.
                routes.links().stream().filter(other -> other == link || other.isSpareFor(link))
                        .forEach(other -> other.close(new CloseReason(CloseReason.Kind.FAILURE, "the peer stopped responding")));
            }
        }
    }

    // ---- what is said ----

    /** Hands on what a server says, unless that is not for it to say: then returns why. */
    String receive(PeerLink link, String database, Message message) {
        ServerId from = link.hello().server();
        Participation participation = routes.participation(database, link);
        if (participation == null) {
            return null;
        }
        PeerTrust.Standing standing = link.standing();
        String objection = standing == PeerTrust.Standing.SERVER ? null : PeerTrust.objection(from, participation.roleStatus(), message);
        if (objection == null) {
            participation.tell(new Event.Received(from, PeerTrust.asAllowed(message, standing)));
        } else if (standing == PeerTrust.Standing.CANDIDATE && PeerTrust.joinsAsBackup(message)
                && participation.roleStatus() != null && !message.epoch().isAfter(participation.roleStatus().epoch())) {
            participation.tell(new Event.Replaced(from));
        }
        return objection;
    }

    void quarantine(PeerLink link, String database, String mismatch) {
        Participation participation = routes.participation(database, link);
        if (participation != null) {
            ServerId source = link.hello().server();
            participation.quarantine(source, "the records from " + source + " failed verification, and were not applied (" + mismatch + ")");
        }
    }

    /** The participation that talks over a connection about a database; null when none does. */
    Participation participation(PeerLink link, String database) {
        return routes.participation(database, link);
    }

    @Override
    public void send(Participation from, ServerId to, Message message) {
        executor.execute(() -> sendNow(from, to, message));
    }

    private void sendNow(Participation from, ServerId to, Message message) {
        PeerLink link = routes.link(from.database(), to);
        // A server that reports its own log has given the copy up, as after a refused promotion.
        if ((message instanceof Message.Copy || message instanceof Message.Held) && overdue.remove(from.database())) {
            withdraw(from);
        } else if (link != null && !(message instanceof Message.Records records && records.entries().isEmpty())) {
            if (message instanceof Message.Copy) {
                link.copies().expect(from.database());
            }
            link.send(MessageWriter.text(from.database(), message));
        }
    }

    @Override
    public void sendCopy(Participation from, ServerId to, Epoch epoch) {
        PeerLink link = routes.link(from.database(), to);
        if (link != null) {
            from.copy().withReleased((position, moment) -> link.execute(() -> {
                if (routes.link(from.database(), to) == link) {
                    link.copies().send(from, epoch, position, moment.snapshot());
                }
            }));
        }
    }

    /** Acts on the calling thread, because the participation saves the key next. */
    @Override
    public void admit(Participation from, ServerId backup) {
        PeerLink link = routes.link(from.database(), backup);
        if (link != null) {
            trust.admit(link);
        }
    }

    @Override
    public void disconnect(Participation from, ServerId server) {
        executor.execute(() -> Optional.ofNullable(routes.link(from.database(), server)).ifPresent(link -> link.close(CloseReason.PROTOCOL_ERROR)));
    }

    @Override
    public void seek(Participation from, SortedSet<String> remotes) {
        home.seek(from.database(), remotes);
    }

    @Override
    public ServerId arrivingFrom(Participation to) {
        ServerId source = to.roleStatus() == null ? null : to.roleStatus().source();
        PeerLink link = source == null ? null : routes.link(to.database(), source);
        return link != null && link.connection().isReceiving() ? source : copies.from(to.database());
    }

    /** Sends a message to a server that shares a database. Fails unless both have authenticated each other. */
    public CompletableFuture<byte[]> call(String database, ServerId to, byte[] message) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        executor.execute(() -> Optional.ofNullable(routes.link(database, to)).ifPresentOrElse(link -> link.calls().call(database, message, answer),
                () -> answer.completeExceptionally(new IOException(to + " is not connected"))));
        return answer;
    }

    /** Completes when the servers that share a database have read what was sent to them so far, or are disconnected. */
    public CompletableFuture<Void> flush(String database, Set<ServerId> servers) {
        return CompletableFuture.completedFuture(database).thenComposeAsync(_ -> CompletableFuture.allOf(routes.linksInUse(database).stream()
                .filter(link -> servers.contains(link.server())).map(link -> link.connection().ping()).toArray(CompletableFuture<?>[]::new)), executor);
    }

    public boolean isConnected(String database, ServerId server) {
        return routes.link(database, server) != null;
    }

    // ---- what is shown ----

    /** The servers that share a database with this one, and how to ask them for a comparison. A stranger that follows has no say in who is right. */
    public Map<String, Function<byte[], CompletableFuture<byte[]>>> comparable(String database) {
        Map<String, Function<byte[], CompletableFuture<byte[]>>> servers = new TreeMap<>();
        routes.linksInUse(database).stream().filter(PeerLink::isKnown).forEach(link -> servers.put(link.server().name(), question -> {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            executor.execute(() -> link.comparisons().ask(database, question, answer));
            return answer;
        }));
        return servers;
    }

    /** The servers that do not share a database with this one although they or this one wanted to, and why. */
    public List<PeerStatus> troubled(String database) {
        return routes.troubles(database).entrySet().stream()
                .map(trouble -> new PeerStatus(trouble.getKey(), null, "", null, false, null, trouble.getValue(), null)).toList();
    }

    Routes routes() {
        return routes;
    }

    @Override
    public void close() {
        routes.links().forEach(link -> link.connection().close(CloseReason.local("server exits")));
    }
}
