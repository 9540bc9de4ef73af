package dev.understudy.cluster.host;

import dev.understudy.cluster.file.LogMark;
import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSet;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a cluster says about one server. This is the only evidence on which a member leaves or gives up its file.
 *
 * @param history how the leader's log relates to the server's last committed entry
 * @param voters how many members vote
 * @param addresses those of the members, the leader's first
 */
record Standing(Listing listing, History history, long voters, List<String> addresses) {

    static final Standing NONE = referral(List.of());

    /** In both confirmed cases, a majority without the server has stored an entry that the leader appended after the question came. */
    enum Listing { UNCONFIRMED, LISTED, UNLISTED }

    enum History {
        /** A snapshot has replaced the entry, or the server cannot read its log. */
        UNKNOWN,
        CONTAINED,
        /**
         * The log has the entry, but does not list the server anywhere. After a crash, the last entry that a server knows to be committed can be from before
         * it joined, and an old file has that entry too.
         */
        NEVER_LISTED,
        CONTRADICTED
    }

    private static Standing referral(List<String> addresses) {
        return new Standing(Listing.UNCONFIRMED, History.UNKNOWN, 0, addresses);
    }

    /** @param committed the server's last committed entry; or null */
    static byte[] question(String server, LogMark committed) {
        return committed == null ? ClusterMessage.STANDING.with(server) : ClusterMessage.STANDING.with(server, Long.toString(committed.term()),
                Long.toString(committed.index()), Long.toString(committed.transactions()), committed.id().toString());
    }

    /** Answers the words of a {@link #question}. Blocks while the leader waits for its majority. */
    static Standing of(List<String> question, Member member, MemberChanges changes) throws IOException {
        String server = question.getFirst();
        LogMark theirs = question.size() == 1 ? null : new LogMark(Long.parseLong(question.get(1)), Long.parseLong(question.get(2)),
                Long.parseLong(question.get(3)), UuidAtom.parse(question.get(4)));
        long listed = member.newestMembers();
        MemberSet members = member.members();
        String leader = member.leader();
        List<String> addresses = Stream.concat(Stream.ofNullable(leader == null ? null : members.address(leader)), members.addresses().stream())
                .distinct().toList();
        Predicate<Set<String>> isEnough = holders -> members.isMajority(holders.stream().filter(id -> !id.equals(server)).collect(Collectors.toSet()));
        boolean isConfirmed = member.leads() && isEnough.test(members.voters().keySet()) && !member.isChanging()
                && isEnough.test(member.confirm(Entry.barrier().encode(), isEnough, MemberChanges.CONFIRM_LIMIT_MS));
        boolean isListed = members.address(server) != null;
        // A pending change may rely on the server's vote, or be about to add the server.
        boolean isPending = isListed ? changes.isBusy(change -> change.message() != ClusterMessage.JOIN)
                : theirs != null && changes.isBusy(change -> change.server().equals(server));
        if (!isConfirmed || isPending || member.newestMembers() != listed) {
            return referral(addresses);
        }
        LogMark own = theirs == null ? null : member.mark(theirs.index());
        LogMark start = theirs == null ? null : member.termStart(theirs.index());
        History history = own == null ? History.UNKNOWN
                : theirs.contradicts(own, Long.MAX_VALUE) || start != null && start.term() > theirs.term() ? History.CONTRADICTED
                : !theirs.equals(own) ? History.UNKNOWN
                : member.hasListed(server) ? History.CONTAINED : History.NEVER_LISTED;
        return new Standing(isListed ? Listing.LISTED : Listing.UNLISTED, history, members.voters().size(), addresses);
    }

    byte[] encode() {
        JsonWriter text = new JsonWriter().beginArray().value(listing.name()).value(history.name()).value(Long.toString(voters));
        addresses.forEach(text::value);
        return text.endArray().toByteArray();
    }

    /** A server that does not know the question confirms nothing. */
    static Standing decode(byte[] text) {
        if (Arrays.equals(text, ClusterMessage.NO)) {
            return NONE;
        }
        List<String> words = ClusterMessage.words(new JsonReader(text));
        try {
            return new Standing(Listing.valueOf(words.get(0)), History.valueOf(words.get(1)), Long.parseLong(words.get(2)), words.subList(3, words.size()));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new JsonException("the answer is not a server's standing");
        }
    }
}
