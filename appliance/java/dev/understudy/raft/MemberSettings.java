package dev.understudy.raft;

import dev.understudy.rpc.Address;
import dev.understudy.rpc.Caller;
import dev.understudy.rpc.Credentials;
import dev.understudy.value.UuidAtom;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Who a member is and how it takes part.
 *
 * @param cluster the id of the cluster
 * @param self the id of the member
 * @param address where the others reach it: {@code tcp:HOST:PORT}, {@code ssl:HOST:PORT} or {@code unix:FILE}
 * @param runDirectory what relative names of UNIX sockets are relative to
 * @param directory where its log and its snapshots are; made when it is missing
 * @param wasMember whether it has taken part before, so that its directory must have all that it told the others
 * @param founds whether it begins the cluster, and is the only member until others join
 * @param electionTimerMs without a word from the leader, another one is elected within this time, in ms
 * @param credentials what it shows the others over TLS; null for no TLS
 */
public record MemberSettings(UuidAtom cluster, UuidAtom self, String address, Path runDirectory, Path directory, boolean wasMember,
        boolean founds, long electionTimerMs, Credentials credentials) {
    RaftGroupId group() {
        return RaftGroupId.valueOf(new UUID(cluster.high(), cluster.low()));
    }

    /** Where Ratis keeps what it has of this cluster. */
    Path groupDirectory() {
        return directory.resolve(cluster.toString());
    }

    boolean isSsl() {
        return new Address(address).isSsl();
    }

    /** With which this member calls whoever is at an address. */
    Caller caller(String otherAddress) {
        return new Caller(new Address(otherAddress), runDirectory, credentials);
    }
}
