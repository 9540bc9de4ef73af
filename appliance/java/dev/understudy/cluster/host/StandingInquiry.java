package dev.understudy.cluster.host;

import dev.understudy.cluster.file.LogMark;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.cluster.raft.CallerWatch;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberSettings;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the cluster's present leader through any member that still answers, and asks it for this server's {@link Standing}. Thread-safe. */
final class StandingInquiry {

    private static final int LIMIT_ADDRESSES = 64;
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

    private Standing ask(MemberClient members, String address, LogMark committed) {
        try {
            byte[] answer = members.ask(address, Standing.question(self.id(), committed));
            return Arrays.equals(answer, ClusterMessage.NO) ? askEarlierRelease(members, address) : Standing.decode(answer);
        } catch (IOException e) {
            LOG.debug("{}: {} did not answer a membership query: {}", self.database(), address, e.getMessage());
            return Standing.NONE;
        }
    }

    /** Such a leader cannot confirm its majority or compare logs, so its word counts, as it does for members of its own release. */
    private Standing askEarlierRelease(MemberClient members, String address) throws IOException {
        // A follower does not name its leader. Its own word is enough for a server that has nothing to lose.
        boolean isEmpty = self.file().form() == MemberSummary.Form.JOINING;
        if (!isEmpty && Arrays.equals(members.ask(address, ClusterMessage.POSITION.alone()), ClusterMessage.NO)) {
            return Standing.NONE;
        }
        byte[] answer = members.ask(address, ClusterMessage.inquiry(self.id()));
        boolean isListed = isEmpty ? Arrays.equals(answer, ClusterMessage.LISTED) : !Arrays.equals(answer, ClusterMessage.NO);
        List<String> others = Stream.concat(Stream.of(address), self.file().identity().otherAddresses().stream()).distinct().toList();
        return new Standing(isListed ? Standing.Listing.LISTED : Standing.Listing.UNLISTED, Standing.History.UNKNOWN, others.size() + 1L, others);
    }
}
