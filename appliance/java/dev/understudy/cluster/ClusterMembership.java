package dev.understudy.cluster;

import dev.understudy.clusterfile.ClusterFile;
import dev.understudy.clusterfile.ClusterHeader;
import dev.understudy.configuration.AdministrationException;
import dev.understudy.disk.IoErrors;
import dev.understudy.json.JsonReader;
import dev.understudy.json.JsonWriter;
import dev.understudy.raft.BacklogThreshold;
import dev.understudy.raft.ClusterSearch;
import dev.understudy.raft.Entry;
import dev.understudy.raft.Member;
import dev.understudy.raft.MemberSettings;
import dev.understudy.raft.MemberStatus;
import dev.understudy.rpc.Credentials;
import dev.understudy.rpc.Port;
import dev.understudy.schema.ErrorTag;
import dev.understudy.schema.OvsdbException;
import dev.understudy.transact.Writer;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which cluster this server is a member of, with whom, and how that comes and ends. Any thread may call. */
final class ClusterMembership implements AutoCloseable {
    private static final int JOIN_PERIOD_MS = 500;
    private static final int ANSWER_LIMIT_MS = 5_000;
    /** How long a command waits for another election timer. */
    private static final int TIMER_LIMIT_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterHost host;
    private final ClusterFile file;
    private final ClusterResources means;
    private final MemberChanges changes;
    private volatile UuidAtom clusterId;
    private volatile boolean hasJoined;
    /** Whether this server was asked to leave. */
    private volatile boolean isLeaving;
    /** Whether the others have agreed to that, or want it gone. */
    private volatile boolean isRemoved;
    private volatile BacklogThreshold backlogThreshold = BacklogThreshold.DEFAULT;
    private volatile Thread joining;
    private volatile TimerChange timerChange;
    /** The one that this member goes by. */
    private volatile long usedElectionTimerMs;

    /** An election timer that this server has proposed, and that is not in use yet. */
    private record TimerChange(long timerMs, CompletableFuture<Void> end) {}

    ClusterMembership(ClusterHost host, ClusterFile file, ClusterResources means) {
        this.host = host;
        this.file = file;
        this.means = means;
        this.changes = new MemberChanges(host);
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
        return isLeaving;
    }

    String address() {
        return file.header().localAddress();
    }

    long electionTimerMs() {
        return file.electionTimerMs();
    }

    /** The election timer that the cluster is about to agree on, in ms; 0 when there is none. */
    long nextElectionTimerMs() {
        TimerChange change = timerChange;
        return change == null ? 0 : change.timerMs;
    }

    /** Where this server looks for its cluster; empty once it has joined. */
    List<String> remotes() {
        return file.header().origin() instanceof ClusterHeader.Joining(List<String> addresses) ? addresses : List.of();
    }

    /**
     * Becomes a member, or begins to try.
     *
     * @throws OvsdbException when this server cannot be a member
     */
    void start() {
        if (means.secret() != null && address().startsWith("unix:")) {
            LOG.warn("{}: --cluster-secret does not apply to {}: the socket's permissions say who is a member", host.name(), address());
        }
        switch (file.header().origin()) {
            case ClusterHeader.Joining(List<String> addresses) -> tryOn(() -> join(addresses));
            case ClusterHeader.Member created -> {
                begin(true);
                file.save(clusterId, created.servers(), file.electionTimerMs(), false);
            }
            case ClusterHeader.Beside beside -> {
                if (!Files.isDirectory(file.directory())) {
                    throw new OvsdbException(ErrorTag.OVSDB_ERROR, file.directory() + ": is missing, and with it what this server has told its cluster (remove "
                            + "the database file, and use \"ovsdb-tool join-cluster\" to add a new server)");
                }
                if (isAlone() || Port.isPossible(address())) {
                    begin(isAlone());
                } else {
                    tryOn(this::goOn);
                }
            }
        }
    }

    /** Becomes a member now; or, when the disk is full, once there is space. */
    private void begin(boolean founds) {
        try {
            participate(founds);
        } catch (OvsdbException e) {
            if (!ClusterRevival.mayPass(e)) {
                throw e;
            }
            host.failed(e.getMessage());
        }
    }

    private boolean isAlone() {
        return switch (file.header().origin()) {
            case ClusterHeader.Joining joiner -> false;
            case ClusterHeader.Member founder -> true;
            case ClusterHeader.Beside beside -> beside.servers().size() == 1;
        };
    }

    /** What may take any time. */
    private interface Attempt {
        void run() throws InterruptedException;
    }

    private void tryOn(Attempt attempt) {
        joining = Thread.ofVirtual().name("raft-join").start(() -> {
            try {
                attempt.run();
            } catch (InterruptedException closing) {
                LOG.debug("{}: not trying to be a member any more", host.name());
            } catch (OvsdbException e) {
                host.availability().failed(e.getMessage());
            }
        });
    }

    /**
     * Is a member again after {@link ClusterHost#endMember}, or goes on trying to become one. Waits until the others could connect.
     *
     * @throws OvsdbException when it cannot
     */
    void goOn() throws InterruptedException {
        if (!isAlone()) {
            Port.await(address());
        }
        if (!isRemoved) {
            participate(isAlone());
        }
    }

    private void participate(boolean founds) {
        try {
            MemberSettings settings = settings(clusterId, founds);
            usedElectionTimerMs = settings.electionTimerMs();
            host.participate(settings);
            host.member().setBacklogThreshold(backlogThreshold);
            means.background().execute(this::useElectionTimer);
        } catch (IOException e) {
            throw IoErrors.of(host.name() + ": this server cannot be a member of its cluster at " + address(), e);
        }
    }

    private MemberSettings settings(UuidAtom cluster, boolean founds) {
        Credentials credentials = address().startsWith("unix:") ? null
                : address().startsWith("ssl:") && means.secret() == null ? means.credentials().apply(file.directory())
                : means.secret();
        return new MemberSettings(cluster, host.serverId(), address(), means.runDirectory(), file.directory(),
                file.header().origin() instanceof ClusterHeader.Beside, founds, file.electionTimerMs(), credentials);
    }

    private void join(List<String> addresses) throws InterruptedException {
        Port.await(address());
        while (clusterId == null || host.member() == null) {
            UuidAtom found = ClusterSearch.cluster(settings(UuidAtom.ZERO, false), addresses, clusterId);
            if (found != null) {
                clusterId = found;
                participate(false);
            } else {
                Thread.sleep(JOIN_PERIOD_MS);
            }
        }
        JsonWriter request = new JsonWriter().beginObject().name(ClusterMessage.JOIN.word()).beginArray().value(host.serverId().toString())
                .value(address()).value(host.name()).endArray().endObject();
        while (!hasJoined && !host.isClosed()) {
            addresses.forEach(address -> request(address, request.toByteArray()));
            Thread.sleep(JOIN_PERIOD_MS);
        }
    }

    private void request(String address, byte[] request) {
        Member member = host.member();
        if (!hasJoined && member != null) {
            try {
                String refusal = refusal(member.ask(address, request).get(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS));
                if (refusal != null) {
                    LOG.warn("{}: {} does not take this server into the cluster: {}", host.name(), address, refusal);
                }
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("{}: {} does not answer", host.name(), address, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The log says who the members are. */
    void changed(SortedMap<UuidAtom, String> members) {
        if (members.containsKey(host.serverId())) {
            means.background().execute(() -> {
                if (!isRemoved && !host.isClosed()) {
                    Writer.guarded(() -> file.save(clusterId, members, file.electionTimerMs(), false));
                    hasJoined = true;
                }
            });
        } else if (hasJoined && host.member() != null && !host.member().isListed()) {
            removed();
        }
    }

    /** The others have removed this server, for good. */
    synchronized void removed() {
        if (hasJoined && !isRemoved) {
            isLeaving = true;
            isRemoved = true;
            means.background().execute(() -> {
                if (file.header().origin() instanceof ClusterHeader.Beside beside) {
                    Writer.guarded(() -> file.save(clusterId, beside.servers(), file.electionTimerMs(), true));
                }
                LOG.warn("removing database {} because storage disconnected permanently", host.name());
                means.onLeft().accept(host.name());
            });
        }
    }

    /**
     * Leaves the cluster for good, in the background.
     *
     * @param handOver has another member lead, if this one does
     */
    void leave(Runnable handOver) {
        isLeaving = true;
        joining = Thread.ofVirtual().name("raft-leave").start(() -> {
            try {
                String told = null;
                while (!isRemoved && !host.isClosed()) {
                    handOver.run();
                    String refusal = refusal(ask(ClusterMessage.REMOVE, host.serverId(), address()));
                    if (refusal != null && !refusal.equals(told)) {
                        LOG.warn("{}: this server does not leave yet: {}", host.name(), refusal);
                        told = refusal;
                    }
                    Thread.sleep(JOIN_PERIOD_MS);
                }
            } catch (InterruptedException closing) {
                LOG.debug("{}: not leaving the cluster any more", host.name());
            }
        });
    }

    /**
     * Asks the leader to change the part of a member; returns whether it heard that.
     *
     * @param message {@link ClusterMessage#REMOVE} or {@link ClusterMessage#LISTEN}
     * @throws AdministrationException when the leader refuses
     */
    boolean change(ClusterMessage message, MemberStatus.Peer member) {
        byte[] answer = ask(message, member.id(), member.address());
        String refusal = refusal(answer);
        if (refusal != null) {
            throw new AdministrationException(refusal);
        }
        return Arrays.equals(answer, ClusterMessage.YES);
    }

    /** The leader's answer; {@link ClusterMessage#NO} when there is none. */
    private byte[] ask(ClusterMessage message, UuidAtom member, String memberAddress) {
        byte[] request = new JsonWriter().beginObject().name(message.word()).beginArray().value(member.toString()).value(memberAddress).endArray().endObject()
                .toByteArray();
        try {
            return host.asked(request).get(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("{}: the leader does not answer", host.name(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ClusterMessage.NO;
    }

    /** Why the leader refuses, if its answer says so; else null. */
    private static String refusal(byte[] answer) {
        return answer.length > 1 ? new String(answer, StandardCharsets.UTF_8) : null;
    }

    /** A server wants the members changed: has the leader do that, if this one is not it. The reader is at what it wants, of which the message is the word. */
    CompletableFuture<byte[]> asked(ClusterMessage message, JsonReader reader, byte[] text) {
        if (host.leads()) {
            return changes.take(message, reader);
        }
        UuidAtom leader = host.leader();
        boolean isKnown = leader != null && !leader.equals(host.serverId());
        return isKnown ? host.member().ask(leader, text) : CompletableFuture.completedFuture(ClusterMessage.NO);
    }

    /** Asks the cluster for another election timer, and waits a little for it. */
    void changeElectionTimer(long timerMs) {
        TimerChange change = new TimerChange(timerMs, new CompletableFuture<>());
        timerChange = change;
        host.onWriter(() -> {
            if (!Member.pieces(new Entry.ElectionTimer(host.copy().leading(), timerMs)).stream().allMatch(host.member()::propose)) {
                endTimerChange();
            }
        });
        change.end.copy().completeOnTimeout(null, TIMER_LIMIT_MS, TimeUnit.MILLISECONDS).join();
    }

    private void endTimerChange() {
        TimerChange change = timerChange;
        timerChange = null;
        if (change != null) {
            change.end.complete(null);
        }
    }

    /** What was proposed before and is not in the log now will never be. */
    void termBegan() {
        endTimerChange();
    }

    /** Has another election timer from now on, and after a start. */
    void setElectionTimer(long timerMs) {
        means.background().execute(() -> {
            if (file.header().origin() instanceof ClusterHeader.Beside beside) {
                Writer.guarded(() -> file.save(clusterId, beside.servers(), timerMs, beside.left()));
                useElectionTimer();
                endTimerChange();
            }
        });
    }

    private void useElectionTimer() {
        long timerMs = file.electionTimerMs();
        Member member = host.member();
        if (member != null && timerMs != usedElectionTimerMs) {
            try {
                member.setElectionTimer(timerMs);
                usedElectionTimerMs = timerMs;
            } catch (IOException e) {
                LOG.debug("{}: no member any more: {}", host.name(), e.getMessage());
            }
        }
    }

    void setBacklogThreshold(BacklogThreshold threshold) {
        backlogThreshold = threshold;
        Member member = host.member();
        if (member != null) {
            member.setBacklogThreshold(threshold);
        }
    }

    @Override
    public void close() {
        Thread looking = joining;
        if (looking != null) {
            looking.interrupt();
        }
    }
}
