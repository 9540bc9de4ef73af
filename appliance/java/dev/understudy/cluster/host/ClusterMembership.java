package dev.understudy.cluster.host;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.FileConversion;
import dev.understudy.cluster.raft.LogKind;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberSet;
import dev.understudy.cluster.raft.MemberSettings;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Port;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This server's membership of a cluster: how it starts, joins, is repaired and leaves. Thread-safe. */
final class ClusterMembership implements AutoCloseable {
    private static final int RETRY_MS = 500;
    /** For how many of those periods a server that is leaving keeps a lead that it was given. */
    private static final int LEAD_ROUNDS = 2;
    private static final int ANSWER_LIMIT_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger("raft");

    /** What the membership needs of the server that holds the database. */
    interface Owner {
        /** Starts a member and gives it to the supervisor. What its log says is applied while this runs. */
        void start(MemberSettings settings) throws IOException;

        boolean leads();

        /** Has another member lead, if this one does. */
        void handOver();

        /** The file has been given up, and so must the contents that came from it. */
        void replaced();
    }

    private final Owner owner;
    private final ClusterIdentity self;
    private final ClusterFile file;
    private final MemberSupervisor supervisor;
    private final ClusterResources means;
    private final ScheduledExecutorService timer;
    private final MemberChanges changes;
    private final ClusterJoin join;
    private final MemberRepair repair;
    private final MemberMove move;
    private final AtomicBoolean isLeaving = new AtomicBoolean();
    private volatile UuidAtom clusterId;
    private volatile boolean hasJoined;
    /** Whether the removal of this server is committed, or an operator has forced it. */
    private volatile boolean isRemoved;
    private volatile boolean isClosed;
    /** The members that the log has named last. */
    private volatile SortedMap<String, String> members = new TreeMap<>();
    /** Joins, leaves, or waits for the address; or null. */
    private volatile Thread attempt;

    ClusterMembership(Owner owner, ClusterIdentity self, MemberSupervisor supervisor, ClusterResources means, ScheduledExecutorService timer) {
        this.owner = owner;
        this.self = self;
        this.file = self.file();
        this.supervisor = supervisor;
        this.means = means;
        this.timer = timer;
        this.changes = new MemberChanges(self.database(), new Leadership(), task -> Thread.ofPlatform().daemon().name("raft-members").start(task));
        this.join = new ClusterJoin(self);
        this.repair = new MemberRepair(new RepairOwner(), self, supervisor, new StandingInquiry(self, () -> settings(clusterId)), means.repairsItself());
        this.move = new MemberMove(self, supervisor, means.runDirectory(), means.background());
        this.clusterId = file.header().clusterId();
        this.hasJoined = !(file.header().origin() instanceof ClusterHeader.Joining);
    }

    /** The id of the cluster, or null when that is not known yet. */
    UuidAtom clusterId() {
        return clusterId;
    }

    boolean hasJoined() {
        return hasJoined;
    }

    boolean isLeaving() {
        return isLeaving.get();
    }

    /** Where this server looks for its cluster; empty once it has joined. */
    List<String> remotes() {
        return file.header().origin() instanceof ClusterHeader.Joining(List<String> addresses) ? addresses : List.of();
    }

    /** Why a join or a catch-up makes no progress; or null. */
    String obstacle() {
        Member member = supervisor.member();
        String ofLog = member == null ? null : member.obstacle();
        return ofLog != null ? ofLog : hasJoined ? repair.obstacle() : join.obstacle();
    }

    /**
     * Becomes a member, or begins to try.
     *
     * @throws OvsdbException when this server cannot be a member without a person
     */
    void start() {
        if (means.secret() != null && self.address().startsWith("unix:")) {
            LOG.warn("{}: --cluster-secret does not apply to {}: only the socket's file permissions restrict membership", self.database(), self.address());
        }
        if (!hasJoined) {
            inBackground(this::join);
        } else if (isAlone() || Port.isPossible(self.address())) {
            begin();
        } else {
            supervisor.restartSoon();
        }
    }

    private void begin() {
        try {
            participate();
        } catch (DamagedFileException e) {
            if (!repair.isPossible()) {
                throw failure(new IOException(e.withAdvice(), e));
            }
            supervisor.failed(repair.awaiting(e), true);
        } catch (IOException e) {
            if (!MemberSupervisor.mayPass(IoErrors.reason(e))) {
                throw failure(e);
            }
            supervisor.failed(failure(e).getMessage(), true);
        }
    }

    private OvsdbException failure(IOException cause) {
        String where = cause instanceof AccessDeniedException denied ? ": " + denied.getFile() : "";
        return IoErrors.of(self.database() + ": cannot run as a cluster member at " + self.address() + where, cause);
    }

    private boolean isAlone() {
        return file.identity().isAlone();
    }

    /** What may take any time. */
    private interface Attempt {
        void run() throws InterruptedException;
    }

    private void inBackground(Attempt next) {
        stopAttempt();
        attempt = Thread.ofPlatform().daemon().name("raft-membership").start(() -> {
            try {
                next.run();
            } catch (InterruptedException ended) {
                LOG.debug("{}: stopped trying to join or leave the cluster", self.database());
            } catch (RuntimeException e) {
                supervisor.failed("internal error while joining or leaving the cluster (" + e + "); restart the server, and report it as a bug", false);
            }
        });
    }

    private void stopAttempt() {
        Optional.ofNullable(attempt).ifPresent(Thread::interrupt);
    }

    MemberRepair repair() {
        return repair;
    }

    boolean isMoving() {
        return move.isMoving();
    }

    void move(String address) {
        move.move(address, owner::handOver);
    }

    void announceAddress(Member member) throws IOException {
        move.announce(member, request -> pass(new MemberChange(ClusterMessage.MOVE, self.id(), self.address()), request));
    }

    /** Starts the member again, and repairs it if it is damaged. Waits until the others could connect. */
    void restart() throws IOException, InterruptedException {
        if (!isAlone()) {
            Port.await(move::nextAddress);
        }
        try {
            if (!isRemoved) {
                repair.requireUncondemned();
                participate();
            }
        } catch (DamagedFileException e) {
            repair.repair(e);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void participate() throws IOException {
        move.open(new FileConversion(file, new RandomUuids(), System.currentTimeMillis()));
        owner.start(settings(clusterId));
    }

    private MemberSettings settings(UuidAtom cluster) {
        String address = self.address();
        Credentials credentials = means.secret() == null ? means.credentials().apply(file.keys()) : means.secret();
        return new MemberSettings(LogKind.DATABASE, cluster, self.id(), address, means.runDirectory(), FilePaths.directory(file.path()), file, hasJoined,
                isAlone() ? Map.of(self.id(), address) : Map.of(), file.electionTimerMs(), credentials, means.network());
    }

    private void join() throws InterruptedException {
        Port.await(self::address);
        // A server that has a snapshot starts at once, because the cluster may need its vote already.
        if (file.form() == MemberSummary.Form.JOINING) {
            // A query for the cluster may carry any id as that of the cluster.
            try (MemberClient strangers = new MemberClient(settings(file.header().serverId()))) {
                clusterId = join.find(strangers, remotes(), clusterId);
            }
            file.setClusterId(clusterId);
            join.checkId(repair);
        }
        supervisor.restartSoon();
        supervisor.awaitMember();
        try (MemberClient cluster = new MemberClient(settings(clusterId))) {
            join.request(cluster, this::knownAddresses, repair.predecessor(), this::hasJoined);
        }
    }

    /** The servers that the file names may be gone before the join is over. */
    private List<String> knownAddresses() {
        return Stream.concat(remotes().stream(), members.values().stream()).distinct().filter(address -> !address.equals(self.address())).toList();
    }

    /** The log names the members. If this server is not among them, that need not be committed yet: {@link ClusterContacts} finds out when it is. */
    void changed(SortedMap<String, String> named) {
        members = named;
        if (!hasJoined) {
            means.background().execute(this::saveJoined);
        }
    }

    private void saveJoined() {
        SortedMap<String, String> named = members;
        if (isRemoved || isClosed || !named.containsKey(self.id())) {
            return;
        }
        SortedMap<UuidAtom, String> servers = new TreeMap<>();
        named.forEach((id, address) -> servers.put(UuidAtom.parse(id), address));
        try {
            file.saveJoined(servers);
            hasJoined = true;
        } catch (OvsdbException e) {
            LOG.warn("{}: cannot save the list of cluster members: {}; retrying; check the disk and its free space", self.database(), e.getMessage());
            timer.schedule(() -> means.background().execute(this::saveJoined), ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** The removal of this server is committed, or an operator forces it. */
    synchronized void removed() {
        if (!isRemoved && !isClosed) {
            isLeaving.set(true);
            isRemoved = true;
            means.background().execute(() -> {
                try {
                    file.saveLeft();
                } catch (OvsdbException e) {
                    LOG.warn("{}: this server has left the cluster, but cannot record that in its database file: {}"
                            + "; do not start it on this file again", self.database(), e.getMessage());
                }
                LOG.warn("removing database {} because storage disconnected permanently", self.database());
                means.onLeft().accept(self.database());
            });
        }
    }

    /** Leaves the cluster for good, in the background. */
    void leave() {
        if (!isLeaving.compareAndSet(false, true)) {
            return;
        }
        inBackground(() -> {
            String told = null;
            int ledRounds = LEAD_ROUNDS;
            while (!isRemoved && !isClosed) {
                // If the lead comes back, the others may be leaving too. Their removals would never finish under leaders that all hand over at once.
                ledRounds = owner.leads() ? ledRounds + 1 : 0;
                if (ledRounds <= LEAD_ROUNDS && owner.leads() || changes.isBusy(_ -> true)) {
                    Thread.sleep(RETRY_MS);
                    continue;
                }
                owner.handOver();
                String refusal = ClusterMessage.refusal(ask(new MemberChange(ClusterMessage.REMOVE, self.id(), self.address())));
                if (refusal != null && !refusal.equals(told)) {
                    LOG.warn("{}: cannot leave the cluster yet, and will retry: {}", self.database(), refusal);
                    told = refusal;
                }
                Thread.sleep(RETRY_MS);
            }
        });
    }

    /**
     * Asks the leader to remove a member or to make it a listener; returns whether the leader has accepted.
     *
     * @throws AdministrationException when the leader refuses
     */
    boolean change(MemberChange change) {
        byte[] answer = ask(change);
        String refusal = ClusterMessage.refusal(answer);
        if (refusal != null) {
            throw new AdministrationException(refusal);
        }
        return Arrays.equals(answer, ClusterMessage.YES);
    }

    /** The leader's answer; {@link ClusterMessage#NO} when there is none. */
    private byte[] ask(MemberChange change) {
        try {
            return pass(change, change.message().with(change.server(), change.address())).get(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("{}: the leader did not answer a request to change the cluster membership", self.database(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ClusterMessage.NO;
    }

    /** Another server requests a change of members. The reader is at the array of the message, whose whole text is given too. */
    CompletableFuture<byte[]> asked(ClusterMessage message, JsonReader reader, byte[] text) {
        List<String> words = ClusterMessage.words(reader);
        if (message == ClusterMessage.JOIN && !words.get(2).equals(self.database())) {
            String refusal = "the cluster serves database \"" + self.database() + "\", not \"" + words.get(2) + "\"; check the address and port to join";
            return CompletableFuture.completedFuture(refusal.getBytes(StandardCharsets.UTF_8));
        } else if (message == ClusterMessage.MOVE) {
            Optional.ofNullable(supervisor.member()).ifPresent(member -> member.tryAddress(words.getFirst(), words.get(1)));
        }
        return pass(new MemberChange(message, UuidAtom.parse(words.getFirst()).toString(), words.get(1), words.size() > 3 ? words.get(3) : null), text);
    }

    /** Another server asks for its {@link Standing}. */
    CompletableFuture<byte[]> standing(List<String> question) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                Member member = supervisor.member();
                return member == null ? Standing.NONE : Standing.of(question, member, changes);
            } catch (IOException deposed) {
                return Standing.NONE;
            }
        }, task -> Thread.ofPlatform().daemon().name("raft-standing").start(task)).thenApply(Standing::encode);
    }

    private CompletableFuture<byte[]> pass(MemberChange change, byte[] text) {
        if (owner.leads()) {
            return changes.take(change);
        }
        Member member = supervisor.member();
        String leader = member == null ? null : member.leader();
        return leader == null || leader.equals(self.id()) ? CompletableFuture.completedFuture(ClusterMessage.NO) : member.ask(leader, text);
    }

    @Override
    public void close() {
        isClosed = true;
        stopAttempt();
    }

    private final class RepairOwner implements MemberRepair.Owner {
        @Override
        public boolean isLeaving() {
            return isLeaving.get();
        }

        @Override
        public void handOver() {
            owner.handOver();
        }

        @Override
        public void removed() {
            ClusterMembership.this.removed();
        }

        @Override
        public void replaced() {
            hasJoined = false;
            isLeaving.set(false);
            owner.replaced();
            inBackground(ClusterMembership.this::join);
        }
    }

    private final class Leadership implements MemberChanges.Leader {
        private Member member() throws IOException {
            Member member = supervisor.member();
            if (member == null || !member.leads()) {
                throw new IOException("this server is not the cluster leader");
            }
            return member;
        }

        @Override
        public String self() {
            return self.id();
        }

        @Override
        public MemberSet members() throws IOException {
            return member().members();
        }

        @Override
        public Set<String> confirm(Predicate<Set<String>> isEnough) throws IOException {
            return member().confirm(Entry.barrier().encode(), isEnough, MemberChanges.CONFIRM_LIMIT_MS);
        }

        @Override
        public boolean reaches(String server, String address) throws IOException {
            return member().isAt(server, address);
        }

        @Override
        public void change(MemberSet next) throws IOException {
            member().change(next);
        }

        @Override
        public void leave() {
            ClusterMembership.this.leave();
        }

        @Override
        public String obstacle(String server) {
            Member member = supervisor.member();
            return member == null ? null : member.obstacle(server);
        }
    }
}
