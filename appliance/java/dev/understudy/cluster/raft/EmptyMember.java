package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.Responder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.GroupInfoReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupListReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;

/** Stands in for a voter that has no log yet. It tells the other voters so, abstains in elections, and confirms no entries. */
public final class EmptyMember implements AutoCloseable {
    private final Network.Listener port;
    private final Set<ByteString> askers = ConcurrentHashMap.newKeySet();

    public EmptyMember(MemberSettings settings) {
        RaftGroupProto group = ProtoUtils.toRaftGroupProtoBuilder(RaftGroup.valueOf(settings.group())).build();
        port = settings.listener(new Responder() {
            @Override
            public CompletableFuture<byte[]> answer(Call call, byte[] request) throws IOException {
                RaftRpcRequestProto header = MessageGate.requireAddressed(settings, call, Envelope.of(request), request);
                return MemberResponder.now(switch (call) {
                    case CLUSTER -> {
                        askers.add(header.getRequestorId());
                        yield GroupListReplyProto.newBuilder().setRpcReply(MemberResponder.success(header)).build();
                    }
                    case INFO -> GroupInfoReplyProto.newBuilder().setGroup(group).setRpcReply(MemberResponder.success(header)).build();
                    case VOTE -> UnprovenVotes.abstention(RequestVoteRequestProto.parseFrom(request));
                    default -> throw new IOException("that voter has no log, and has not joined the failover group yet");
                });
            }
        });
        port.open();
    }

    /** The client id under which a voter asks while it has no log. */
    static ByteString requestor(String voter) {
        return ClientId.valueOf(UUID.nameUUIDFromBytes(voter.getBytes(StandardCharsets.UTF_8))).toByteString();
    }

    /** Whether another voter has called {@link MemberClient#hasLog} on this one, and so had no log itself then. */
    public boolean wasAskedBy(String voter) {
        return askers.contains(requestor(voter));
    }

    @Override
    public void close() {
        port.close();
    }
}
