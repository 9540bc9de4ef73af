package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.Responder;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Who a member is and how it takes part.
 *
 * @param kind what the log holds
 * @param cluster the id of the cluster
 * @param self the id of the member
 * @param address where the others reach it: {@code tcp:HOST:PORT}, {@code ssl:HOST:PORT} or {@code unix:FILE}
 * @param runDirectory what relative names of UNIX sockets are relative to
 * @param directory where its log and its snapshots are; made when it is missing
 * @param file the file in that directory that holds them all; null when they are files of their own
 * @param wasMember whether it has taken part before, so that its directory must have all that it told the others
 * @param founders the members until the log names others, their addresses by id; empty for a server that joins
 * @param electionTimerMs without a word from the leader, another one is elected within this time, in ms
 * @param credentials what it shows the others over TLS; null for no TLS
 */
public record MemberSettings(LogKind kind, UuidAtom cluster, String self, String address, Path runDirectory, Path directory, ClusterFile file,
        boolean wasMember, Map<String, String> founders, long electionTimerMs, Credentials credentials, Network network) {
    /** For a member of a database's cluster that has a directory of its own, as in format version 1. One that founds the cluster begins at index 1. */
    public MemberSettings(UuidAtom cluster, UuidAtom self, String address, Path runDirectory, Path directory, boolean wasMember, boolean founds,
            long electionTimerMs, Credentials credentials) {
        this(LogKind.DATABASE, cluster, self.toString(), address, runDirectory, directory, null, wasMember,
                founds ? Map.of(self.toString(), address) : Map.of(), electionTimerMs, credentials, Network.SOCKETS);
    }

    /** Whether it is the only member until others join. */
    boolean isAlone() {
        return founders.size() == 1;
    }

    RaftGroupId group() {
        return RaftGroupId.valueOf(new UUID(cluster.high(), cluster.low()));
    }

    /** Where Ratis keeps what it has of this cluster. */
    public Path groupDirectory() {
        return directory.resolve(cluster.toString());
    }

    Network.Listener listener(Responder responder) {
        return network.listener(new Address(address), runDirectory, credentialsAt(new Address(address)), responder);
    }

    Network.Peer peer(Address other) {
        return network.peer(other, runDirectory, credentialsAt(other));
    }

    /** Null if connections to an address use no TLS. */
    public Credentials credentialsAt(Address listener) {
        return credentials == null ? null : credentials.at(listener);
    }
}
