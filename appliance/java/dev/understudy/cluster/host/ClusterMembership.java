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
import java.util.ArrayList;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This server's membership of a cluster: how it starts, joins, is repaired and leaves. Thread-safe. */
final class ClusterMembership implements AutoCloseable {
    private static final int RETRY_MS = 500;
    /** For how many of those periods a server that is leaving keeps a lead that it was given. */
    private static final int LEAD_ROUNDS = 2;
    private static final int ANSWER_LIMIT_MS = 5_000;
    /** How long the members have to show that they can commit. Less than a member waits for the leader's answer. */
    private static final int CONFIRM_LIMIT_MS = 2_500;

    private static final Logger LOG = LoggerFactory.getLogger("raft");

    /** What the membership needs of the server that holds the database. */
    interface Owner {
        /** Starts a member and gives it to the supervisor. What its log says is applied while this runs. */
        void start(MemberSettings settings) throws IOException;

        boolean leads();

        /** Has another member lead, if this one does. */
        void handOver();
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
    private final AtomicBoolean isLeaving = new AtomicBoolean();
    private volatile UuidAtom clusterId;
    private volatile boolean hasJoined;
    /** Whether the removal of this server is committed, or an operator has forced it. */
    private volatile boolean isRemoved;
    private volatile boolean isClosed;
    /** The members that the log has named last; or null. */
    private volatile SortedMap<String, String> members;
    /** Joins, leaves, or waits for the address; or null. */
    private volatile Thread attempt;
    /** Why the contents of this member are wrong; or null. */
    private volatile DamagedFileException condemnation;

    ClusterMembership(Owner owner, ClusterIdentity self, MemberSupervisor supervisor, ClusterResources means, ScheduledExecutorService timer) {
        this.owner = owner;
        this.self = self;
        this.file = self.file();
        this.supervisor = supervisor;
        this.means = means;
        this.timer = timer;
        this.changes = new MemberChanges(self.database(), new Leadership(), task -> Thread.ofPlatform().daemon().name("raft-members").start(task));
        this.join = new ClusterJoin(self);
        this.repair = new MemberRepair(file, new RandomUuids());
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
        return ofLog != null || hasJoined ? ofLog : join.obstacle();
    }

    /**
     * Becomes a member, or begins to try.
     *
     * @throws OvsdbException when this server cannot be a member without a person
     */
    void start() {
        if (means.secret() != null && self.address().startsWith("unix:")) {
            LOG.warn("{}: --cluster-secret does not apply to {}: the socket's permissions say who is a member", self.database(), self.address());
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
            if (!canRepair()) {
                throw failure(new IOException(e.withAdvice(), e));
            }
            supervisor.failed(awaitingRepair(e), true);
        } catch (IOException e) {
            if (!MemberSupervisor.mayPass(IoErrors.reason(e))) {
                throw failure(e);
            }
            supervisor.failed(failure(e).getMessage(), true);
        }
    }

    private OvsdbException failure(IOException cause) {
        String where = cause instanceof AccessDeniedException denied ? ": " + denied.getFile() : "";
        return IoErrors.of(self.database() + ": this server cannot be a member of its cluster at " + self.address() + where, cause);
    }

    private boolean canRepair() {
        return means.repairsItself() && repair.isPossible();
    }

    private static String awaitingRepair(DamagedFileException damage) {
        return damage.getMessage() + "; this server repairs itself as soon as the other members have a leader";
    }

    private boolean isAlone() {
        return file.header().origin() instanceof ClusterHeader.Member member && member.servers().size() == 1;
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
                LOG.debug("{}: not trying to join or leave any more", self.database());
            } catch (RuntimeException e) {
                supervisor.failed("cannot join or leave: " + e, false);
            }
        });
    }

    private void stopAttempt() {
        Optional.ofNullable(attempt).ifPresent(Thread::interrupt);
    }

    /** Stops the member, and has it replaced although its file can be read. */
    void condemn(String reason) {
        condemnation = new DamagedFileException(file.path(), reason);
        supervisor.failed(condemnation.getMessage(), true);
    }

    /** Starts the member again, and repairs it if it is damaged. Waits until the others could connect. */
    void restart() throws IOException, InterruptedException {
        if (!isAlone()) {
            Port.await(self.address());
        }
        try {
            if (condemnation != null) {
                throw condemnation;
            } else if (!isRemoved) {
                participate();
            }
        } catch (DamagedFileException e) {
            repair(e);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void repair(DamagedFileException damage) throws IOException {
        if (!canRepair()) {
            throw new IOException(damage.withAdvice(), damage);
        }
        try (MemberClient others = new MemberClient(settings(clusterId))) {
            switch (repair.attempt(others, clusterId, damage.getMessage(), System.currentTimeMillis())) {
                case NO_LEADER -> throw new IOException(awaitingRepair(damage), damage);
                case REMOVED -> removed();
                case REPLACED -> {
                    condemnation = null;
                    hasJoined = false;
                    isLeaving.set(false);
                    inBackground(this::join);
                }
            }
        }
    }

    private void participate() throws IOException {
        new FileConversion(file, new RandomUuids(), System.currentTimeMillis()).open();
        owner.start(settings(clusterId));
    }

    private MemberSettings settings(UuidAtom cluster) {
        String address = self.address();
        Credentials credentials = address.startsWith("unix:") ? null
                : address.startsWith("ssl:") && means.secret() == null ? means.credentials().apply(file.keys()) : means.secret();
                return new MemberSettings(LogKind.DATABASE, cluster, self.id(), address, means.runDirectory(), FilePaths.directory(file.path()), file,
                        hasJoined, isAlone() ? Map.of(self.id(), address) : Map.of(), file.electionTimerMs(), credentials);
    }

    private void join() throws InterruptedException {
        List<String> addresses = remotes();
        Port.await(self.address());
        // A query for the cluster may carry any id as that of the cluster.
        try (MemberClient strangers = new MemberClient(settings(file.header().serverId()))) {
            clusterId = join.find(strangers, addresses, clusterId);
        }
        file.setClusterId(clusterId);
        if (file.form() == MemberSummary.Form.JOINING) {
            try (MemberClient others = new MemberClient(settings(clusterId))) {
                repair.renewIfListed(others, clusterId, System.currentTimeMillis());
            } catch (IOException e) {
                LOG.warn("{}: cannot take a new server id: {}", self.database(), e.getMessage());
            }
        }
        supervisor.restartSoon();
        supervisor.awaitMember();
        try (MemberClient cluster = new MemberClient(settings(clusterId))) {
            join.request(cluster, addresses, this::hasJoined);
        }
    }

    /** The log names the members. If this server is not among them, that need not be committed yet: {@link ClusterContacts} finds out when it is. */
    void changed(SortedMap<String, String> named) {
        if (named.containsKey(self.id())) {
            members = named;
            means.background().execute(this::saveMembers);
        }
    }

    private void saveMembers() {
        SortedMap<String, String> named = members;
        if (isRemoved || isClosed || !named.containsKey(self.id())) {
            return;
        }
        SortedMap<UuidAtom, String> servers = new TreeMap<>();
        named.forEach((id, address) -> servers.put(UuidAtom.parse(id), address));
        try {
            file.saveMembers(clusterId, servers);
            hasJoined = true;
        } catch (OvsdbException e) {
            LOG.warn("{}: cannot save who the members are: {}", self.database(), e.getMessage());
            timer.schedule(() -> means.background().execute(this::saveMembers), ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** The removal of this server is committed, or an operator forces it. */
    synchronized void removed() {
        if (hasJoined && !isRemoved) {
            isLeaving.set(true);
            isRemoved = true;
            means.background().execute(() -> {
                try {
                    file.saveLeft();
                } catch (OvsdbException e) {
                    LOG.warn("{}: cannot save that this server has left: {}", self.database(), e.getMessage());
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
                if (ledRounds <= LEAD_ROUNDS && owner.leads() || changes.isBusy()) {
                    Thread.sleep(RETRY_MS);
                    continue;
                }
                owner.handOver();
                String refusal = ClusterMessage.refusal(ask(new MemberChange(ClusterMessage.REMOVE, self.id(), self.address())));
                if (refusal != null && !refusal.equals(told)) {
                    LOG.warn("{}: this server does not leave yet: {}", self.database(), refusal);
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
            LOG.debug("{}: the leader does not answer", self.database(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ClusterMessage.NO;
    }

    /** Another server requests a change of members. The reader is at the array of the message, whose whole text is given too. */
    CompletableFuture<byte[]> asked(ClusterMessage message, JsonReader reader, byte[] text) {
        List<String> words = new ArrayList<>();
        reader.beginArray();
        while (reader.nextElement()) {
            words.add(reader.readString());
        }
        if (message == ClusterMessage.JOIN && !words.get(2).equals(self.database())) {
            String refusal = "it has a database \"" + self.database() + "\" and not \"" + words.get(2) + "\"";
            return CompletableFuture.completedFuture(refusal.getBytes(StandardCharsets.UTF_8));
        }
        return pass(new MemberChange(message, UuidAtom.parse(words.getFirst()).toString(), words.get(1)), text);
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

    private final class Leadership implements MemberChanges.Leader {
        private Member member() throws IOException {
            Member member = supervisor.member();
            if (member == null || !member.leads()) {
                throw new IOException("this server does not lead");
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
            return member().confirm(Entry.barrier().encode(), isEnough, CONFIRM_LIMIT_MS);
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
