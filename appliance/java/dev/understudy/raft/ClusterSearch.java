package dev.understudy.raft;

import dev.understudy.rpc.Call;
import dev.understudy.rpc.Caller;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.GroupListReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out which cluster is at an address, for a server that is to join it. */
public final class ClusterSearch {
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private ClusterSearch() {}

    /**
     * Asks one address after the other. Waits for answers.
     *
     * @param self who asks; the cluster that it names does not matter
     * @param wanted the id of the cluster that is wanted, or null when any will do
     * @return the id of a cluster, or null when nobody answers who is in the one that is wanted
     */
    public static UuidAtom cluster(MemberSettings self, List<String> addresses, UuidAtom wanted) {
        for (String address : addresses) {
            byte[] request = GroupListRequestProto.newBuilder().setRpcRequest(MemberMessages.header(ClientId.randomId(), RaftGroupId.randomId(), address))
                    .build().toByteArray();
            try (Caller caller = self.caller(address)) {
                for (RaftGroupIdProto group : GroupListReplyProto.parseFrom(caller.call(Call.CLUSTER, request)).getGroupIdList()) {
                    UUID uuid = ProtoUtils.toRaftGroupId(group).getUuid();
                    UuidAtom found = UuidAtom.of(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
                    if (wanted == null || wanted.equals(found)) {
                        return found;
                    }
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("{} does not say which cluster is there: {}", address, e.getMessage());
            }
        }
        return null;
    }
}
