package dev.understudy.cluster;

import dev.understudy.json.JsonReader;
import dev.understudy.raft.FailureTest;
import dev.understudy.raft.Member;
import dev.understudy.raft.MemberStatus;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds and removes members, and takes their votes away, while this server leads. Any thread may call. */
final class MemberChanges {
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterHost host;
    /** Those that are not finished. A server that joins asks again and again, through every member. */
    private final Set<Change> open = ConcurrentHashMap.newKeySet();
    /** Ratis refuses a change of members while another is under way, and nobody repeats a kick: so they take turns. */
    private final Lock turn = new ReentrantLock(true);

    private record Change(ClusterMessage message, UuidAtom server, String address) {}

    MemberChanges(ClusterHost host) {
        this.host = host;
    }

    /** Begins what a server asks for, and answers as {@link ClusterMessage#JOIN} says. The reader is at the array. */
    CompletableFuture<byte[]> take(ClusterMessage message, JsonReader reader) {
        List<String> words = new ArrayList<>();
        reader.beginArray();
        while (reader.nextElement()) {
            words.add(reader.readString());
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        if (message == ClusterMessage.JOIN && !words.get(2).equals(host.name())) {
            answer.complete(("it has a database \"" + host.name() + "\" and not \"" + words.get(2) + "\"").getBytes(StandardCharsets.UTF_8));
        } else {
            Change change = new Change(message, UuidAtom.parse(words.getFirst()), words.get(1));
            Thread.ofVirtual().name("raft-members").start(() -> run(change, answer));
        }
        return answer;
    }

    private void run(Change change, CompletableFuture<byte[]> answer) {
        try {
            String obstacle = obstacle(change);
            answer.complete(obstacle == null ? ClusterMessage.YES : obstacle.getBytes(StandardCharsets.UTF_8));
            if (obstacle == null && open.add(change)) {
                carryOutInTurn(change);
            }
        } catch (IOException | IllegalStateException e) {
            answer.complete(ClusterMessage.NO);
            LOG.debug("{}: the members stay as they are: {}", host.name(), e.getMessage());
        }
    }

    private void carryOutInTurn(Change change) throws IOException {
        turn.lock();
        try {
            // The changes before it may have left fewer members.
            String obstacle = obstacle(change);
            if (obstacle != null) {
                LOG.warn("{}: the members stay as they are: {}", host.name(), obstacle);
            } else if (change.message == ClusterMessage.JOIN) {
                FailureTest.TRANSFER_LEADERSHIP_AFTER_STARTING_TO_ADD.strike();
                member().add(change.server, change.address, true);
            } else if (change.message == ClusterMessage.LISTEN) {
                member().add(change.server, change.address, false);
            } else {
                member().remove(change.server);
            }
        } finally {
            open.remove(change);
            turn.unlock();
        }
    }

    /**
     * Why a server cannot lose its vote now; or null. A change is in force as soon as it is in the log. If no majority of the remaining voters answers, nothing
     * is committed any more, and so the change cannot be taken back either.
     */
    private String obstacle(Change change) throws IOException {
        if (change.message == ClusterMessage.JOIN) {
            return null;
        }
        Member member = member();
        List<MemberStatus.Peer> voters = member.status().members().stream().filter(peer -> peer.votes() && !peer.id().equals(change.server)).toList();
        List<MemberStatus.Peer> silent = host.contacts().silent(member, voters);
        return silent.isEmpty() || 2 * silent.size() < voters.size() ? null
                : "without " + change.address + " the cluster would have no majority: first start or kick "
                        + silent.stream().map(MemberStatus.Peer::address).collect(Collectors.joining(", "));
    }

    private Member member() throws IOException {
        Member member = host.member();
        if (member == null) {
            throw new IOException("this server is no member at the moment");
        }
        return member;
    }
}
