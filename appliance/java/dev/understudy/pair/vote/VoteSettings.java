package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.LogKind;
import dev.understudy.cluster.raft.MemberSettings;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Network;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What a process needs to know in order to vote, or to ask those who do.
 *
 * @param electorate who votes, and who this process is
 * @param directory where a voter keeps its vote and its log; made when it is missing. It must survive restarts
 * @param repairsItself whether a voter whose log is damaged quarantines it and joins again
 * @param network authenticates the other side of each connection, which may then change the registers
 */
public record VoteSettings(Electorate electorate, Path directory, boolean repairsItself, Network network) {
    /** The name of all registers together; groups know each other apart by their secrets. */
    static final UUID REGISTERS = UUID.nameUUIDFromBytes("understudy registers".getBytes(StandardCharsets.UTF_8));
    /** An election comes after 0.4 to 0.7 times this without a word from the leader. On a busy machine one must be over before the next begins. */
    private static final int ELECTION_TIMER_MS = 2_000;

    /** Where Ratis keeps all that it has of this voter. */
    Path logDirectory() {
        return directory.resolve(REGISTERS.toString());
    }

    /** Where the voters listen, by name. */
    SortedMap<String, String> addresses() {
        SortedMap<String, String> addresses = new TreeMap<>();
        electorate.voters().forEach(voter -> addresses.put(voter.name(), "tcp:" + voter.address()));
        return addresses;
    }

    /** Where this process listens; null when it does not vote. */
    String address() {
        return addresses().get(electorate.self());
    }

    /** @param founds whether all voters are members until the log says otherwise */
    MemberSettings member(boolean wasMember, boolean founds) {
        return new MemberSettings(LogKind.REGISTERS, UuidAtom.of(REGISTERS.getMostSignificantBits(), REGISTERS.getLeastSignificantBits()), electorate.self(),
                Objects.requireNonNullElse(address(), addresses().firstEntry().getValue()), directory, directory, null, wasMember,
                founds ? addresses() : Map.of(), ELECTION_TIMER_MS, null, network);
    }
}
