package dev.understudy.cluster;

import dev.understudy.failover.LagClock;
import dev.understudy.json.JsonReader;
import dev.understudy.json.JsonWriter;
import dev.understudy.raft.Member;
import dev.understudy.raft.MemberStatus;
import dev.understudy.transact.Writer;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which of the other members answer this one. By the log only the leader speaks to all; so each member greets each, now and then. The leader's answer has the
 * election timer: a member that got a snapshot in place of the log has not read there of a change. A member that was removed while it was away hears
 * that from whoever answers, since the log does not come to it any more. Any thread may call.
 */
final class ClusterContacts implements AutoCloseable {
    private static final int GREETING_PERIOD_MS = 1_000;
    /** Less than a member waits for the leader, which may be waiting for this. */
    private static final int ANSWER_LIMIT_MS = 3_000;
    /** A server that has joined or come back is busy for some time after its first answer. */
    private static final int STEADY_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterHost host;
    private final ScheduledExecutorService timer;
    private final Map<UuidAtom, Contact> contacts = new ConcurrentHashMap<>();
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

    ClusterContacts(ClusterHost host, ScheduledExecutorService timer) {
        this.host = host;
        this.timer = timer;
    }

    void start() {
        greeting = timer.scheduleWithFixedDelay(() -> Writer.guarded(this::greet), 0, GREETING_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private void greet() {
        Member member = host.member();
        if (member == null || !host.membership().hasJoined()) {
            return;
        }
        try {
            MemberStatus status = member.status();
            lagClock.mark(status.committed(), host.nowMs());
            byte[] text = greeting(member);
            List<UuidAtom> others = status.members().stream().map(MemberStatus.Peer::id).filter(id -> !id.equals(host.serverId())).toList();
            contacts.keySet().retainAll(others);
            others.forEach(other -> greet(member, other, text, contacts.computeIfAbsent(other, id -> new Contact())));
        } catch (IOException | IllegalStateException e) {
            LOG.debug("{}: nobody to greet: {}", host.name(), e.getMessage());
        }
    }

    private byte[] greeting(Member member) throws IOException {
        return new JsonWriter().beginObject().name(ClusterMessage.GREETING.word()).beginArray().value(host.serverId().toString())
                .value(member.newestMembers()).endArray().endObject().toByteArray();
    }

    /** Greets members now, and returns those that do not answer. Waits. */
    List<MemberStatus.Peer> silent(Member member, List<MemberStatus.Peer> peers) throws IOException {
        byte[] text = greeting(member);
        Map<MemberStatus.Peer, CompletableFuture<Boolean>> answers = peers.stream().filter(peer -> !peer.id().equals(host.serverId()))
                .collect(Collectors.toMap(peer -> peer, peer -> member.ask(peer.id(), text).handle((answer, trouble) -> trouble == null)
                        .completeOnTimeout(false, ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS)));
        return peers.stream().filter(peer -> answers.containsKey(peer) && !answers.get(peer).join()).toList();
    }

    private void greet(Member member, UuidAtom other, byte[] text, Contact contact) {
        if (contact.isGreeted) {
            return;
        }
        contact.isGreeted = true;
        member.ask(other, text).whenComplete((answer, trouble) -> {
            if (trouble == null) {
                contact.answeredAtMs = host.nowMs();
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

    private void learn(UuidAtom other, byte[] answer) {
        if (Arrays.equals(answer, ClusterMessage.NO)) {
            host.membership().removed();
        }
        long timerMs = other.equals(host.leader()) && answer.length > 1 ? Long.parseLong(new String(answer, StandardCharsets.US_ASCII)) : 0;
        if (timerMs != 0 && timerMs != host.membership().electionTimerMs()) {
            host.membership().setElectionTimer(timerMs);
        }
    }

    /** What is said to a member that greets. The reader is at the array with its id and the newest members that it knows of. */
    byte[] answer(JsonReader reader) {
        reader.beginArray();
        reader.nextElement();
        UuidAtom server = UuidAtom.parse(reader.readString());
        reader.nextElement();
        Member member = host.member();
        if (member != null && member.hasRemoved(server, reader.readLong())) {
            return ClusterMessage.NO;
        }
        return host.leads() ? Long.toString(host.membership().electionTimerMs()).getBytes(StandardCharsets.US_ASCII) : ClusterMessage.YES;
    }

    /** Whether all other members have answered for some seconds. */
    boolean isSteady() {
        return contacts.values().stream().allMatch(contact -> contact.answersSinceMs <= host.nowMs() - STEADY_MS);
    }

    /** How often a member has ceased to answer. */
    int disconnections() {
        return disconnections.get();
    }

    /** Adds what is known here to what the log tells of the members. */
    MemberStatus complete(MemberStatus status) {
        return status.with(status.members().stream().map(this::complete).toList());
    }

    private MemberStatus.Peer complete(MemberStatus.Peer peer) {
        Contact contact = contacts.getOrDefault(peer.id(), new Contact());
        boolean isSilent = peer.silentMs() > host.membership().electionTimerMs();
        long answeredMs = contact.answeredAtMs < 0 ? -1 : host.nowMs() - contact.answeredAtMs;
        long silentMs = peer.silentMs() < 0 || answeredMs < 0 ? Math.max(peer.silentMs(), answeredMs) : Math.min(peer.silentMs(), answeredMs);
        long lagMs = peer.matchIndex() < 0 ? -1 : lagClock.lackingMs(peer.matchIndex(), host.nowMs());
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
