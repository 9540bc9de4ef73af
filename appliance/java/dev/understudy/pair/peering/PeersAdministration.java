package dev.understudy.pair.peering;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** {@link PairAdministration} by what {@link Peers} and the participations know. */
public final class PeersAdministration implements PairAdministration {
    private static final String STILL_STARTING = "replication is still starting; try again";
    private static final String REPLACE_WARNING =
            "rejoin --replace copies the active server's database, and discards all writes that it lacks, even acknowledged ones";
    /** How long a server that is to be active, and has just begun to follow, may take to come into sync first. */
    private static final int SYNC_LIMIT_MS = 3_000;
    private static final int SYNC_LOOK_MS = 50;

    private final Peers peers;
    private final Supplier<Collection<String>> databases;
    private final Promotion promotion;
    private final UnaryOperator<List<DatabaseStatus>> others;

    /** Makes a copy the active one, if that is allowed. */
    @FunctionalInterface
    public interface Promotion {
        /** As {@link Participation#promote}. */
        CompletableFuture<RequestOutcome> promote(Participation participation, boolean force, String reason);
    }

    /**
     * @param databases the names of the databases that are kept in files
     * @param others makes an {@link #overview} of what {@link #status} tells
     */
    public PeersAdministration(Peers peers, Supplier<Collection<String>> databases, Promotion promotion, UnaryOperator<List<DatabaseStatus>> others) {
        this.peers = peers;
        this.databases = databases;
        this.promotion = promotion;
        this.others = others;
    }

    @Override
    public ServerId server() {
        return peers.self();
    }

    @Override
    public List<String> databases() {
        return databases.get().stream().filter(database -> participation(database) != null).sorted().toList();
    }

    @Override
    public List<DatabaseStatus> status() {
        List<DatabaseStatus> all = new ArrayList<>();
        for (String database : new TreeSet<>(databases.get())) {
            Participation participation = participation(database);
            if (participation != null && participation.roleStatus() != null) {
                all.add(status(participation));
            }
        }
        return all;
    }

    @Override
    public List<DatabaseStatus> overview() {
        return others.apply(status());
    }

    /** Whether this server has connected to an Understudy server at a remote. */
    public boolean isConnectedTo(String remote) {
        return peers.connectedAt(remote) != null;
    }

    /** Whether the source of a database is connected, and it and all other connected servers say that they follow. */
    public boolean isAmongFollowers(String database) {
        Set<String> following = Set.of(RoleStatus.Role.BACKUP.toString(), RoleStatus.Role.REPLICA.toString(), Hello.Described.REPLACING);
        List<PeerLink> links = peers.routes().links().stream()
                .filter(link -> !PeerTrust.isGuest(link.server()) && link.hello().databases().containsKey(database)).toList();
        return links.stream().anyMatch(PeerLink::isDialled)
                && links.stream().allMatch(link -> following.contains(link.hello().databases().get(database).role()));
    }

    private DatabaseStatus status(Participation participation) {
        String database = participation.database();
        RoleStatus roleStatus = participation.roleStatus();
        return new DatabaseStatus(database, roleStatus, peersOf(database, roleStatus), participation.watch().changedMs(), participation.watch().reason());
    }

    private List<PeerStatus> peersOf(String database, RoleStatus roleStatus) {
        Map<ServerId, FollowerStatus> followers = roleStatus.followers().stream().collect(Collectors.toMap(FollowerStatus::id, one -> one));
        Map<ServerId, String> troubles = peers.routes().troubles(database);
        Map<ServerId, PeerLink> links = new TreeMap<>();
        TreeSet<ServerId> ids = new TreeSet<>(followers.keySet());
        ids.addAll(roleStatus.register().inSync());
        ids.addAll(troubles.keySet());
        for (PeerLink link : peers.routes().links()) {
            ServerId id = link.hello().server();
            if (link.hello().databases().containsKey(database) && peers.routes().link(database, id) == link) {
                links.put(id, link);
                ids.add(id);
            }
        }
        ids.remove(peers.self());
        ids.removeIf(PeerTrust::isGuest);
        return ids.stream().map(id -> peer(id, database, links.get(id), roleStatus, followers.get(id), troubles.get(id))).toList();
    }

    private static PeerStatus peer(ServerId id, String database, PeerLink link, RoleStatus roleStatus, FollowerStatus following, String trouble) {
        Hello.Described described = link == null ? null : link.hello().databases().get(database);
        return new PeerStatus(id, link == null ? null : link.connection().name(), described == null ? "" : described.role(),
                described == null ? null : described.refusal(), roleStatus.register().inSync().contains(id), following, trouble, null);
    }

    private Participation participation(String database) {
        LocalServer.Kept kept = peers.home().find(database);
        return kept == null ? null : kept.participation();
    }

    private static CompletableFuture<RequestOutcome> no(String why) {
        return CompletableFuture.completedFuture(new RequestOutcome(false, why));
    }

    private CompletableFuture<RequestOutcome> absent(String database) {
        return no(peers.home().find(database) == null ? "no such database" : "this command needs a pair or group, and the database does not belong to one");
    }

    @Override
    public CompletableFuture<RequestOutcome> promote(String database, boolean force, String reason) {
        Participation participation = participation(database);
        return participation == null ? absent(database) : promotion.promote(participation, force, reason);
    }

    @Override
    public CompletableFuture<RequestOutcome> demote(String database) {
        Participation participation = participation(database);
        return participation == null ? absent(database) : participation.demote();
    }

    @Override
    public CompletableFuture<RequestOutcome> forget(String database, String server) {
        Participation participation = participation(database);
        return participation == null ? absent(database) : participation.forget(new ServerId(server));
    }

    /** Makes a backup the active server, unless it is known to lack writes. One that has just begun to follow is given a moment to come into sync. */
    public CompletableFuture<RequestOutcome> takeOver(Participation participation, String reason) {
        ServerId source = participation.roleStatus() == null ? null : participation.roleStatus().source();
        boolean isFollowing = source != null && peers.isConnected(participation.database(), source);
        return inSync(participation, server(), isFollowing ? SYNC_LIMIT_MS / SYNC_LOOK_MS : 0)
                .thenCompose(ready -> participation.isAlone() ? participation.appoint(reason) : promotion.promote(participation, false, reason));
    }

    /** Says whether a server is in sync, as soon as it is, or after so many looks. */
    private CompletableFuture<Boolean> inSync(Participation participation, ServerId server, int looks) {
        boolean isInSync = participation.roleStatus() != null && participation.roleStatus().register().inSync().contains(server);
        if (isInSync || looks == 0) {
            return CompletableFuture.completedFuture(isInSync);
        }
        CompletableFuture<Void> later = new CompletableFuture<>();
        peers.clock().schedule(SYNC_LOOK_MS, () -> later.complete(null));
        return later.thenCompose(_ -> inSync(participation, server, looks - 1));
    }

    /**
     * Makes a backup of the active server, which is to follow whoever is at a remote from now on. If that is a backup of its own, it becomes
     * active: nobody else would be.
     *
     * @param remote null when there is nobody to follow
     */
    public CompletableFuture<RequestOutcome> giveWay(Participation participation, String remote) {
        ServerId next = remote == null ? null : peers.connectedAt(remote);
        if (next == null) {
            return participation.demote();
        }
        return inSync(participation, next, SYNC_LIMIT_MS / SYNC_LOOK_MS)
                .thenCompose(ready -> ready ? participation.switchOver(next) : participation.demote())
                .thenCompose(outcome -> outcome.done() ? CompletableFuture.completedFuture(outcome) : participation.demote());
    }

    @Override
    public CompletableFuture<RequestOutcome> switchOver(String database, String target) {
        Participation participation = participation(database);
        if (participation == null) {
            return absent(database);
        } else if (participation.roleStatus() == null) {
            return no(STILL_STARTING);
        } else if (!participation.roleStatus().isActive()) {
            return no("this server is no longer active; to see which one is, run: understudy status");
        }
        String stall = participation.copy().stall();
        if (stall != null) {
            String backups = participation.roleStatus().register().inSync().stream().filter(id -> !id.equals(server())).map(ServerId::name)
                    .collect(Collectors.joining(" or "));
            return no(stall + "; a switchover needs this disk" + (backups.isEmpty() ? ", and no backup is in sync"
                    : ", so promote the backup instead. On " + backups + ", run: understudy promote " + database));
        } else if (target != null) {
            return participation.switchOver(new ServerId(target));
        }
        // A backup stops streaming for a moment when the servers change to another connection. The protocol decides whether it can take over.
        return participation.roleStatus().followers().stream()
                .filter(follower -> !follower.isReplica() && participation.roleStatus().register().inSync().contains(follower.id()))
                .max(Comparator.comparing(FollowerStatus::isStreaming).thenComparingLong(FollowerStatus::held))
                .map(best -> participation.switchOver(best.id()))
                .orElseGet(() -> no("no backup is in sync, so none can take over; to see why, run: understudy status"));
    }

    @Override
    public CompletableFuture<RequestOutcome> rejoin(String database, Rejoin how) {
        Participation participation = participation(database);
        if (how != Rejoin.KEEP && participation != null && participation.roleStatus() == null) {
            return no(STILL_STARTING);
        } else if (how == Rejoin.REPLACE && (participation == null || !participation.roleStatus().isActive())) {
            return peers.replace(database);
        } else if (participation == null) {
            return peers.home().find(database) == null ? absent(database)
                    : no("this database has not joined a pair, so a plain rejoin does nothing; " + REPLACE_WARNING);
        }
        return how == Rejoin.DRY_RUN
                ? CompletableFuture.completedFuture(new RequestOutcome(true, surplus(database, participation.roleStatus()) + "\n" + REPLACE_WARNING
                        + ", which this preview does not list"))
                : participation.rejoin(how == Rejoin.REPLACE);
    }

    /** What only this server has, as far as it knows: what is not committed, or, of an active server, what no backup has said to have. */
    private String surplus(String database, RoleStatus roleStatus) {
        boolean isActive = roleStatus.isActive();
        long known = !isActive ? roleStatus.released()
                : roleStatus.followers().stream().filter(follower -> !follower.isReplica()).mapToLong(FollowerStatus::held).max().orElse(0);
        long unsure = roleStatus.last().index() - known;
        if (unsure <= 0) {
            return PlainText.line(roleStatus.state()) + "; a plain rejoin would discard no records, as far as this server knows";
        }
        String what = unsure + " records after record " + known + (isActive
                ? " are on no other server, as far as this one knows; it cannot rejoin while it is active"
                : " would be discarded unless the active server has them");
        return PlainText.line(roleStatus.state()) + "; " + what + ":\n  " + String.join("\n  ", peers.home().changesAfter(database, known));
    }
}
