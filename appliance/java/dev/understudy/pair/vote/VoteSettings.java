package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.LogKind;
import dev.understudy.cluster.raft.MemberSettings;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.SecretKeys;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * What a process needs to know in order to vote, or to ask those who do.
 *
 * @param electorate who votes, and who this process is
 * @param directory where a voter keeps its vote and its log; made when it is missing. It must survive restarts
 * @param secret what only members of the group know; whoever knows it may change the registers
 * @param repairsItself whether a voter whose log is damaged quarantines it and joins again
 */
public record VoteSettings(Electorate electorate, Path directory, Supplier<List<byte[]>> secret, boolean repairsItself, Network network) {
    /** A voter listens on the port that is higher by this than its port in its group. */
    public static final int PORT_OFFSET = 1;

    /** The name of all registers together; groups know each other apart by their secrets. */
    static final UUID REGISTERS = UUID.nameUUIDFromBytes("understudy registers".getBytes(StandardCharsets.UTF_8));
    /** An election comes after 0.4 to 0.7 times this without a word from the leader. On a busy machine one must be over before the next begins. */
    private static final int ELECTION_TIMER_MS = 1_500;

    public VoteSettings(Electorate electorate, Path directory, Supplier<List<byte[]>> secret, boolean repairsItself) {
        this(electorate, directory, secret, repairsItself, Network.SOCKETS);
    }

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

    /** Takes a tenth of a second. */
    Credentials credentials() {
        return SecretKeys.of(secret, "voters");
    }

    /** @param founds whether all voters are members until the log says otherwise */
    MemberSettings member(Credentials credentials, boolean wasMember, boolean founds) {
        return new MemberSettings(LogKind.REGISTERS, UuidAtom.of(REGISTERS.getMostSignificantBits(), REGISTERS.getLeastSignificantBits()), electorate.self(),
                Objects.requireNonNullElse(address(), addresses().firstEntry().getValue()), directory, directory, null, wasMember,
                founds ? addresses() : Map.of(), ELECTION_TIMER_MS, credentials, network);
    }
}
