package dev.understudy.vote;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * What a process needs to know in order to vote, or to ask those who do.
 *
 * @param electorate who votes, and who this process is
 * @param directory where a voter keeps its vote and its log; made when it is missing. It must survive restarts
 * @param secret what only members of the group know; whoever knows it may change the registers
 */
public record VoteSettings(Electorate electorate, Path directory, byte[] secret) {
    /** A voter listens on the port that is higher by this than its port in its group. */
    public static final int PORT_OFFSET = 1;

    private static final RaftGroupId REGISTERS = RaftGroupId.valueOf(UUID.nameUUIDFromBytes("understudy registers".getBytes(StandardCharsets.UTF_8)));

    /**
     * The settings of a member.
     *
     * @param secret a file; white space at its end does not count
     * @throws IOException when that cannot be read
     */
    public static VoteSettings of(Electorate electorate, Path directory, Path secret) throws IOException {
        byte[] bytes = Files.readAllBytes(secret);
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] >= 0 && bytes[length - 1] <= ' ') {
            length--;
        }
        return new VoteSettings(electorate, directory, Arrays.copyOf(bytes, length));
    }

    /** The name of all registers together; groups know each other apart by their secrets. */
    RaftGroupId id() {
        return REGISTERS;
    }

    /** Where Ratis keeps all that it has of this voter. */
    Path logDirectory() {
        return directory.resolve(id().getUuid().toString());
    }

    RaftGroup voters() {
        return RaftGroup.valueOf(id(), electorate.voters().stream().map(VoteSettings::peer).toList());
    }

    RaftPeerId self() {
        return RaftPeerId.valueOf(electorate.self());
    }

    static RaftPeer peer(Voter voter) {
        return RaftPeer.newBuilder().setId(voter.name()).setAddress(voter.address()).build();
    }
}
