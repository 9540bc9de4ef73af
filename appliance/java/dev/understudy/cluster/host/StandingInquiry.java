package dev.understudy.cluster.host;

import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.LogMark;
import dev.understudy.cluster.raft.CallerWatch;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberSettings;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the cluster's present leader through any member that still answers, and asks it for this server's {@link Standing}. Thread-safe. */
final class StandingInquiry {

    private static final int LIMIT_ADDRESSES = 64;
    private static final int WITNESSES = 2;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterIdentity self;
    private final Supplier<MemberSettings> settings;
    private volatile String suggested;

    StandingInquiry(ClusterIdentity self, Supplier<MemberSettings> settings) {
        this.self = self;
        this.settings = settings;
    }

    /** Names the address to try first, which the file need not know. */
    void suggest(String address) {
        suggested = address;
    }

    /** The others may all have moved, but they still call this server. Only for a stopped member. Blocks. */
    void listenForSuggestion() {
        try {
            CallerWatch.awaitCaller(settings.get()).ifPresent(this::suggest);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Blocks. A server that has started on an old file may lead a cluster of its own. So a leader that neither lists this server nor shares its log counts only
     * if there is no other.
     *
     * @param committed this server's last committed entry; or null
     */
    Standing ask(LogMark committed) {
        Deque<String> waiting = new ArrayDeque<>(self.file().identity().otherAddresses());
        Optional.ofNullable(suggested).ifPresent(waiting::addFirst);
        Set<String> asked = new HashSet<>(Set.of(self.address()));
        Standing found = Standing.NONE;
        try (MemberClient members = new MemberClient(settings.get())) {
            while (!waiting.isEmpty() && asked.size() < LIMIT_ADDRESSES) {
                String address = waiting.removeFirst();
                Standing answer = asked.add(address) ? ask(members, address, committed) : Standing.NONE;
                if (answer.listing() == Standing.Listing.LISTED || answer.history() == Standing.History.CONTAINED) {
                    return answer;
                } else if (answer.listing() == Standing.Listing.UNLISTED) {
                    found = answer.voters() > found.voters() ? answer : found;
                    asked.addAll(answer.addresses());
                }
                answer.addresses().reversed().forEach(waiting::addFirst);
            }
        }
        return found;
    }

    /**
     * Whether two members that this server remembers by id belong to the leader's cluster, and have committed a list without this server. A cluster that has
     * grown from one old file has only one such member. Blocks.
     */
    boolean isRemovalWitnessed(Standing standing) {
        Set<UuidAtom> remembered = self.file().header().origin() instanceof ClusterHeader.Member member ? member.servers().keySet() : Set.of();
        try (MemberClient members = new MemberClient(settings.get())) {
            return remembered.stream().map(UuidAtom::toString).filter(id -> !id.equals(self.id()))
                    .filter(id -> standing.addresses().stream().anyMatch(address -> hasRemoved(members, id, address))).limit(WITNESSES).count() == WITNESSES;
        }
    }

    private boolean hasRemoved(MemberClient members, String id, String address) {
        try {
            return Arrays.equals(members.ask(id, address, ClusterMessage.greeting(self.id(), 0)), ClusterMessage.NO);
        } catch (IOException e) {
            LOG.debug("{}: server {} does not answer at {}: {}", self.database(), id, address, e.getMessage());
            return false;
        }
    }

    private Standing ask(MemberClient members, String address, LogMark committed) {
        try {
            return Standing.decode(members.ask(address, Standing.question(self.id(), committed)));
        } catch (IOException | JsonException e) {
            LOG.debug("{}: {} did not answer a membership query: {}", self.database(), address, e.getMessage());
            return Standing.NONE;
        }
    }
}
