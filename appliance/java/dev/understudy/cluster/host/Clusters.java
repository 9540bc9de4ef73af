package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.BacklogThreshold;
import dev.understudy.cluster.raft.FailureTest;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.DatabaseOwner;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Siblings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clustered databases of a server, by their names. Any thread may call. */
public final class Clusters implements ClusterAdministration, AutoCloseable {
    private static final int TIMER_MIN_MS = 100;
    private static final int TIMER_MAX_MS = 600_000;
    /** By how much a timer may grow at a time: members that learn of it late still go by the one before. */
    private static final int TIMER_MAX_GROWTH = 2;
    /** How long another member may take to lead when this server ends, or gives a database up: the others would find a leader without it, too. */
    private static final int LAST_TRANSFER_LIMIT_MS = 500;
    /** How often a server tries to ask for votes that cannot yet. */
    private static final int ELECTION_RETRY_MS = 20;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterResources means;
    private final DatabaseOwner owner;
    private final SharedLocks locks;
    private final ConcurrentSkipListMap<String, ClusterHost> hosts = new ConcurrentSkipListMap<>();

    public Clusters(ClusterResources means, DatabaseOwner owner, SharedLocks locks) {
        this.means = means;
        this.owner = owner;
        this.locks = locks;
    }

    /**
     * Serves the database of a file, and takes part in its cluster.
     *
     * @param isLive whether what comes from outside comes as it comes
     * @param nameCheck refuses a name that the database cannot have
     * @param adder serves the database, which is not available yet
     * @param remover takes that back
     * @return the name of the database
     * @throws AdministrationException when it cannot be served
     */
    public String add(String file, boolean isLive, Consumer<String> nameCheck, Consumer<ServedDatabase> adder, Consumer<String> remover) {
        if (!isLive) {
            throw new AdministrationException(file + ": only standalone databases can be recorded and replayed");
        }
        try {
            ClusterHost host = new ClusterHost(Path.of(file), means, owner, locks);
            try {
                nameCheck.accept(host.self().database());
            } catch (AdministrationException e) {
                host.close();
                throw e;
            }
            hosts.put(host.self().database(), host);
            adder.accept(host.served());
            try {
                host.start();
            } catch (OvsdbException e) {
                remover.accept(host.self().database());
                throw e;
            }
            return host.self().database();
        } catch (OvsdbException e) {
            throw new AdministrationException(e.getMessage(), e);
        }
    }

    /** The clusters in the order of their names. One that this server has yet to join counts only if there is no other. */
    public Stream<SharedLocks.Decider> lockDeciders() {
        List<ClusterHost> joined = hosts.values().stream().filter(host -> host.membership().hasJoined()).toList();
        return (joined.isEmpty() ? hosts.values() : joined).stream().map(ClusterHost::lockDecider);
    }

    /** Whether a database is one of these. */
    public boolean has(String name) {
        return hosts.containsKey(name);
    }

    /** What this server has been to a cluster since it was started, oldest first. */
    public List<RoleChange> history(String name) {
        ClusterHost host = hosts.get(name);
        return host == null ? List.of() : host.history();
    }

    /** Finds out what {@link #gone} says, and how large the files are. Waits for the disk. */
    public void look() {
        hosts.values().forEach(ClusterHost::look);
    }

    /** The file or the directory of a database, if somebody has taken it away; else null. */
    public Path gone(String name) {
        ClusterHost host = hosts.get(name);
        return host == null ? null : host.gone();
    }

    /** The directory that holds a database; null when it is not one of these. */
    public Path directory(String name) {
        ClusterHost host = hosts.get(name);
        return host == null ? null : host.directory();
    }

    /** The file of a database; null if it is not clustered. */
    public Path file(String name) {
        ClusterHost host = hosts.get(name);
        return host == null ? null : host.path();
    }

    public List<Probe> probes() {
        return hosts.values().stream().flatMap(host -> MemberProbes.of(host).stream()).toList();
    }

    public Stream<Siblings> siblings() {
        return hosts.values().stream().map(host -> new MemberSiblings(this, host));
    }

    public Copies copies(String name) {
        return new MemberCopies(() -> hosts.get(name));
    }

    /** The damaged files that repairs have kept, by database. Waits for the disk. */
    public Map<String, List<Path>> quarantined() {
        return hosts.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, host -> host.getValue().quarantined()));
    }

    public boolean isOpen(Path file) {
        return hosts.values().stream().anyMatch(host -> host.self().file().isOf(file));
    }

    /** Forgets a database, if it is one of these. Another server leads then, if one does so soon. */
    public void remove(String name) {
        ClusterHost host = hosts.remove(name);
        if (host != null) {
            host.handOver(LAST_TRANSFER_LIMIT_MS);
            host.close();
            locks.look();
        }
    }

    private ClusterHost find(String name) {
        ClusterHost host = hosts.get(name);
        if (host == null) {
            throw ClusterAdministration.unknown();
        }
        return host;
    }

    @Override
    public ClusterState state(String database) {
        return find(database).state();
    }

    @Override
    public List<ClusterState> states() {
        return hosts.values().stream().map(ClusterHost::state).toList();
    }

    /** A member by its address or the beginning of its id, or null when there is no such member or several. */
    private static MemberStatus.Peer find(ClusterHost host, String server) {
        MemberStatus status = host.status();
        if (status == null) {
            return null;
        }
        List<MemberStatus.Peer> found = status.members().stream()
                .filter(peer -> withoutBrackets(peer.address()).equals(withoutBrackets(server))
                        || server.length() >= 4 && peer.id().startsWith(server)).toList();
        return found.size() == 1 ? found.getFirst() : null;
    }

    private static String withoutBrackets(String address) {
        return address.replace("[", "").replace("]", "");
    }

    @Override
    public void leave(String database, boolean isForced) {
        ClusterHost host = find(database);
        if (!host.membership().hasJoined()) {
            throw new AdministrationException("can't leave while join in progress");
        } else if (host.supervisor().failure() != null && !isForced) {
            throw new AdministrationException("can't leave after failure");
        } else if (host.membership().isLeaving() && !isForced) {
            throw new AdministrationException("already in progress leaving cluster");
        }
        MemberStatus status = host.status();
        if (status != null && status.members().size() == 1) {
            throw new AdministrationException("can't leave: this is the only server of the cluster");
        }
        if (isForced) {
            host.membership().removed();
        } else {
            host.membership().leave();
        }
    }

    @Override
    public String remove(String database, String server) {
        ClusterHost host = find(database);
        MemberStatus.Peer peer = find(host, server);
        if (peer == null) {
            throw new AdministrationException("unknown server");
        } else if (peer.id().equals(host.self().id())) {
            leave(database, false);
            return "";
        }
        boolean leads = host.leads();
        if (!host.membership().change(new MemberChange(ClusterMessage.REMOVE, peer.id(), peer.address()))) {
            throw new AdministrationException("failed to send removal request");
        }
        return leads ? "started removal" : "sent removal request to leader";
    }

    @Override
    public void addListener(String database, String server) {
        ClusterHost host = find(database);
        MemberStatus.Peer peer = find(host, server);
        if (peer == null) {
            throw new AdministrationException("unknown server");
        } else if (!peer.votes()) {
            LOG.debug("{}: {} is already a non-voting member", database, server);
        } else if (peer.id().equals(host.supervisor().leader())) {
            throw new AdministrationException("server is the leader; first run: understudy switchover " + database);
        } else if (!host.membership().change(new MemberChange(ClusterMessage.LISTEN, peer.id(), peer.address()))) {
            throw new AdministrationException("no cluster leader confirmed the change, but it may still take effect"
                    + "; check with: understudy appctl -t INSTANCE cluster/status " + database);
        }
    }

    @Override
    public void trustFile(String database) {
        ClusterHost host = find(database);
        if (host.supervisor().member() == null || host.self().file().log() == null) {
            throw new AdministrationException("this server is not running on its file; for advice, run: understudy status");
        }
        host.self().file().saveProven();
    }

    @Override
    public void changeAddress(String database, String address) {
        ClusterHost host = find(database);
        if (!host.membership().hasJoined() || host.membership().isLeaving() || host.supervisor().failure() != null) {
            throw new AdministrationException("only a working cluster member can change its address; this server's status is: " + host.state().condition()
                    + "; for advice, run: understudy status");
        }
        host.membership().move(address);
    }

    @Override
    public String setElectionTimer(String database, long timerMs) {
        ClusterHost host = find(database);
        if (!host.leads()) {
            throw new AdministrationException("election timer must be changed through leader.");
        } else if (host.electionTimer().nextMs() != 0) {
            throw new AdministrationException("election timer change pending.");
        } else if (timerMs == host.electionTimer().ms()) {
            return "change election timer to current value.";
        } else if (timerMs < TIMER_MIN_MS || timerMs > TIMER_MAX_MS) {
            throw new AdministrationException("election timer must be between " + TIMER_MIN_MS + " and " + TIMER_MAX_MS + ", in msec.");
        } else if (timerMs > TIMER_MAX_GROWTH * host.electionTimer().ms()) {
            throw new AdministrationException("election timer increase should not exceed the current value x " + TIMER_MAX_GROWTH + ".");
        }
        host.electionTimer().propose(timerMs);
        return "change of election timer initiated.";
    }

    @Override
    public void setBacklogThreshold(String database, BacklogThreshold threshold) {
        find(database).setBacklogThreshold(threshold);
    }

    @Override
    public void transferLeadership(String database, String server) {
        ClusterHost host = find(database);
        Member member = host.supervisor().member();
        if (member == null || !host.leads()) {
            awaitLeader(host, server == null ? null : find(host, server));
            return;
        }
        MemberStatus.Peer next = server == null ? host.nearest() : find(host, server);
        if (next == null) {
            throw new AdministrationException("unknown server");
        }
        try {
            member.transfer(next.id(), ClusterHost.TRANSFER_LIMIT_MS);
        } catch (IOException e) {
            // Where nobody was named, whoever leads now is right.
            if (server != null || member.leads()) {
                LOG.debug("{}: the leadership transfer failed: {}", database, e.getMessage());
                throw new AdministrationException("cannot transfer leadership to " + next.address() + (next.votes()
                        ? ": it did not take over; retry when \"understudy status\" shows it in sync, and no member is joining or leaving"
                        : ": it is a non-voting member; name one that votes"));
            }
        }
    }

    /** A script may run the same transfer on all members at once. Each succeeds if the leader's does. */
    private static void awaitLeader(ClusterHost host, MemberStatus.Peer wanted) {
        long deadlineMs = host.nowMs() + ClusterHost.TRANSFER_LIMIT_MS;
        while (wanted == null || !wanted.id().equals(host.supervisor().leader())) {
            if (wanted == null || host.nowMs() > deadlineMs) {
                throw new AdministrationException("not leader; on any member, you can run: understudy switchover " + host.self().database());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ELECTION_RETRY_MS));
        }
    }

    /** Has others lead wherever this server does, if they do so soon. */
    public void handOver() {
        hosts.values().forEach(host -> host.handOver(LAST_TRANSFER_LIMIT_MS));
    }

    @Override
    public void testFailure(FailureTest test) {
        Runnable transfer = () -> hosts.values().forEach(host -> host.handOver(ClusterHost.TRANSFER_LIMIT_MS));
        switch (test) {
            case TRANSFER_LEADERSHIP -> transfer.run();
            case FORCE_ELECTION -> hosts.values().stream().filter(host -> host.supervisor().member() != null).forEach(Clusters::elect);
            default -> test.engage(new FailureTest.Means(
                    hosts.values().stream().mapToLong(host -> host.electionTimer().ms()).max().orElse(0), transfer));
        }
    }

    /** Has this server ask for votes, as soon as it has heard enough of the present leader, and again until it leads. */
    private static void elect(ClusterHost host) {
        Member member = host.supervisor().member();
        long deadlineMs = host.nowMs() + ClusterHost.TRANSFER_LIMIT_MS;
        try {
            while (!member.leads()) {
                member.elect();
                if (host.nowMs() > deadlineMs) {
                    throw new IOException("timed out; this server may be behind the leader, or a non-voting member");
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ELECTION_RETRY_MS));
            }
        } catch (IOException e) {
            LOG.warn("{}: the election forced by cluster/failure-test failed: {}"
                    + "; to find the leader, run: understudy status", host.self().database(), e.getMessage());
        }
    }

    @Override
    public void close() {
        hosts.values().forEach(ClusterHost::close);
        hosts.clear();
    }
}
