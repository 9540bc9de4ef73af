package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.json.JsonReader;
import dev.understudy.serve.role.LagClock;
import dev.understudy.serve.transact.Writer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which of the other members answer this one. By the log only the leader speaks to all; so each member greets each, now and then. The leader's answer has the
 * election timer: a member that got a snapshot in place of the log has not read there of a change. A member that was removed while it was away learns
 * from any answer that it should ask for its {@link Standing}. Any thread may call.
 */
final class ClusterContacts implements AutoCloseable {
    private static final int GREETING_PERIOD_MS = 1_000;
    /** A server that has joined or come back is busy for some time after its first answer. */
    private static final int STEADY_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterIdentity self;
    private final MemberSupervisor supervisor;
    private final ClusterMembership membership;
    private final ElectionTimer electionTimer;
    private final BooleanSupplier leads;
    private final LongSupplier clockMs;
    private final ScheduledExecutorService timer;
    private final Map<String, Contact> contacts = new ConcurrentHashMap<>();
    private final AtomicInteger disconnections = new AtomicInteger();
    /** Of what is committed. */
    private final LagClock lagClock = new LagClock();
    private ScheduledFuture<?> greeting;

    /** Another member. One greeting to it is under way at a time. */
    private static final class Contact {
        private volatile boolean isGreeted;
        private volatile boolean isConnected = true;
        private volatile long answeredAtMs = -1;
        /** Since when it has answered each greeting. */
        private volatile long answersSinceMs = Long.MAX_VALUE;
    }

    ClusterContacts(ClusterIdentity self, MemberSupervisor supervisor, ClusterMembership membership, ElectionTimer electionTimer, BooleanSupplier leads,
            LongSupplier clockMs, ScheduledExecutorService timer) {
        this.self = self;
        this.supervisor = supervisor;
        this.membership = membership;
        this.electionTimer = electionTimer;
        this.leads = leads;
        this.clockMs = clockMs;
        this.timer = timer;
    }

    void start() {
        greeting = timer.scheduleWithFixedDelay(() -> Writer.guarded(this::greet), 0, GREETING_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private void greet() {
        Member member = supervisor.member();
        if (member == null || !membership.hasJoined()) {
            return;
        }
        try {
            MemberStatus status = member.status();
            lagClock.mark(status.committed(), clockMs.getAsLong());
            byte[] text = ClusterMessage.greeting(self.id(), Math.min(member.newestMembers(), status.committed()));
            List<MemberStatus.Peer> others = status.members().stream().filter(peer -> !peer.id().equals(self.id())).toList();
            contacts.keySet().retainAll(others.stream().map(MemberStatus.Peer::id).toList());
            others.forEach(other -> greet(member, other, text, contacts.computeIfAbsent(other.id(), id -> new Contact())));
            membership.announceAddress(member);
        } catch (IOException | IllegalStateException e) {
            LOG.debug("{}: cannot contact the other cluster members: {}", self.database(), e.getMessage());
        }
    }

    private void greet(Member member, MemberStatus.Peer other, byte[] text, Contact contact) {
        if (contact.isGreeted) {
            return;
        }
        contact.isGreeted = true;
        member.query(other.id(), text).whenComplete((answer, trouble) -> {
            if (trouble == null) {
                contact.answeredAtMs = clockMs.getAsLong();
                contact.answersSinceMs = Math.min(contact.answersSinceMs, contact.answeredAtMs);
                learn(other, answer);
            } else if (contact.isConnected) {
                contact.answersSinceMs = Long.MAX_VALUE;
                disconnections.incrementAndGet();
            }
            contact.isConnected = trouble == null;
            contact.isGreeted = false;
        });
    }

    private void learn(MemberStatus.Peer other, byte[] answer) {
        if (Arrays.equals(answer, ClusterMessage.NO)) {
            membership.repair().doubtedBy(other.address());
        }
        if (other.id().equals(supervisor.leader())) {
            electionTimer.learn(answer);
        }
    }

    /** What is said to a member that greets. The reader is at the array with its id and the newest members that it knows of. */
    byte[] answer(JsonReader reader) {
        reader.beginArray();
        reader.nextElement();
        String server = reader.readString();
        reader.nextElement();
        Member member = supervisor.member();
        long newestMembers = reader.readLong();
        if (member != null && member.hasRemoved(server, newestMembers)) {
            return ClusterMessage.NO;
        }
        return leads.getAsBoolean() ? Long.toString(electionTimer.ms()).getBytes(StandardCharsets.US_ASCII) : ClusterMessage.YES;
    }

    /** Whether all other members have answered for some seconds. */
    boolean isSteady() {
        return contacts.values().stream().allMatch(contact -> contact.answersSinceMs <= clockMs.getAsLong() - STEADY_MS);
    }

    /** How often a member has ceased to answer. */
    int disconnections() {
        return disconnections.get();
    }

    /** How this server stands as a member, with what is known here of the others; null when it is none. */
    MemberStatus status() {
        try {
            Member member = supervisor.member();
            MemberStatus status = member == null || !membership.hasJoined() ? null : member.status();
            return status == null ? null : status.with(status.members().stream().map(this::complete).toList());
        } catch (IOException | IllegalStateException e) {
            return null;
        }
    }

    private MemberStatus.Peer complete(MemberStatus.Peer peer) {
        Contact contact = contacts.getOrDefault(peer.id(), new Contact());
        boolean isSilent = peer.silentMs() > electionTimer.ms();
        long answeredMs = contact.answeredAtMs < 0 ? -1 : clockMs.getAsLong() - contact.answeredAtMs;
        long silentMs = peer.silentMs() < 0 || answeredMs < 0 ? Math.max(peer.silentMs(), answeredMs) : Math.min(peer.silentMs(), answeredMs);
        long lagMs = peer.matchIndex() < 0 ? -1 : lagClock.lackingMs(peer.matchIndex(), clockMs.getAsLong());
        return new MemberStatus.Peer(peer.id(), peer.address(), peer.votes(), peer.nextIndex(), peer.matchIndex(), lagMs, silentMs,
                contact.isConnected && !isSilent);
    }

    @Override
    public void close() {
        if (greeting != null) {
            greeting.cancel(false);
        }
    }
}
