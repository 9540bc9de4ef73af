package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Address;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;

/**
 * The members of a cluster, as one entry of its log names them. Both maps hold addresses by id.
 *
 * @param voters the members that vote
 * @param listeners the members that only receive the log
 */
public record MemberSet(SortedMap<String, String> voters, SortedMap<String, String> listeners) {
    public MemberSet {
        voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
        listeners = Collections.unmodifiableSortedMap(new TreeMap<>(listeners));
    }

    /** The address of a member; null when there is no such member. */
    public String address(String id) {
        return voters.getOrDefault(id, listeners.get(id));
    }

    /** These members and one more, which takes the place of any member with its id or its address. */
    public MemberSet with(String id, String address, boolean votes) {
        SortedMap<String, String> nextVoters = new TreeMap<>(voters);
        SortedMap<String, String> nextListeners = new TreeMap<>(listeners);
        for (SortedMap<String, String> members : List.of(nextVoters, nextListeners)) {
            members.entrySet().removeIf(member -> member.getKey().equals(id) || isSameAddress(member.getValue(), address));
        }
        (votes ? nextVoters : nextListeners).put(id, address);
        return new MemberSet(nextVoters, nextListeners);
    }

    /** Whether a member is listed with an address, in any spelling. */
    public boolean isAt(String id, String address) {
        return address(id) != null && isSameAddress(address(id), address) && new Address(address(id)).isSsl() == new Address(address).isSsl();
    }

    public boolean differsOnlyInAddresses(MemberSet other) {
        return !equals(other) && voters.keySet().equals(other.voters.keySet()) && listeners.keySet().equals(other.listeners.keySet());
    }

    /** The addresses of the voters, then those of the listeners. */
    public List<String> addresses() {
        return Stream.concat(voters.values().stream(), listeners.values().stream()).toList();
    }

    private static boolean isSameAddress(String one, String other) {
        return new Address(one).target().equals(new Address(other).target());
    }

    public MemberSet without(String id) {
        SortedMap<String, String> nextVoters = new TreeMap<>(voters);
        SortedMap<String, String> nextListeners = new TreeMap<>(listeners);
        nextVoters.remove(id);
        nextListeners.remove(id);
        return new MemberSet(nextVoters, nextListeners);
    }

    /** Whether some servers include a majority of the voters. */
    public boolean isMajority(Set<String> servers) {
        return 2 * voters.keySet().stream().filter(servers::contains).count() > voters.size();
    }

    static MemberSet of(Collection<RaftPeer> voters, Collection<RaftPeer> listeners, Address own) {
        return new MemberSet(addresses(voters, own), addresses(listeners, own));
    }

    private static SortedMap<String, String> addresses(Collection<RaftPeer> peers, Address own) {
        SortedMap<String, String> addresses = new TreeMap<>();
        peers.forEach(peer -> addresses.put(peer.getId().toString(), addressOf(peer.getRaftPeerProto(), own)));
        return addresses;
    }

    /** The form in which Ratis takes members. */
    static List<RaftPeer> peers(Map<String, String> addresses) {
        return addresses.entrySet().stream().map(member -> ProtoUtils.toRaftPeer(setAddress(
                RaftPeer.newBuilder().setId(member.getKey()).build().getRaftPeerProto().toBuilder(), new Address(member.getValue())).build())).toList();
    }

    /** Members may differ in their method. It goes into a field that no release uses otherwise. */
    static RaftPeerProto.Builder setAddress(RaftPeerProto.Builder peer, Address address) {
        return peer.setAddress(address.target()).setDataStreamAddress(address.method());
    }

    static String addressOf(RaftPeerProto peer, Address own) {
        return own.sibling(peer.getDataStreamAddress(), peer.getAddress());
    }
}
