package dev.understudy.cluster.raft;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.wire.DeserializationGuard;
import dev.understudy.store.disk.DiskWatch;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.GroupInfoReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.WriteRequestTypeProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries and commands to members, for a server that need not be one. Thread-safe; every call blocks until it is answered or has timed out. */
public final class MemberClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final MemberSettings settings;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final MemberCalls connections;

    /**
     * The answer to a command.
     *
     * @param result null when the member does not lead
     * @param leader whom it takes for the leader then; or null
     */
    public record Answer(byte[] result, String leader) {}

    /**
     * What a member reports of itself.
     *
     * @param hasLog whether it has ever stored an entry
     * @param leader null when it knows of none
     * @param term that of a member that leads
     */
    public record Info(boolean hasLog, String leader, long term, MemberSet members) {}

    /** @param settings of the server that asks */
    public MemberClient(MemberSettings settings) {
        DeserializationGuard.enforce();
        this.settings = settings;
        this.connections = new MemberCalls(settings, false);
    }

    /** @param id empty for any server at the address */
    private byte[] call(String id, String address, Call call, MessageLite request) throws IOException {
        return connections.call(address, call, new Envelope.Subject(id, Envelope.ANY_TERM, null), request, () -> { });
    }

    private RaftRpcRequestProto.Builder header(String target) {
        return MemberMessages.header(client, settings.group(), target).setCallId(calls.incrementAndGet());
    }

    /** The id of the cluster at an address; null when the server there is in none. */
    public UuidAtom cluster(String address) throws IOException {
        try {
            return cluster("", address, header(address));
        } finally {
            // If it is the wrong cluster, the address may lead to the right one next time.
            connections.peer(address).closeIdle();
        }
    }

    private UuidAtom cluster(String id, String address, RaftRpcRequestProto.Builder header) throws IOException {
        GroupListReplyProto reply = GroupListReplyProto.parseFrom(call(id, address, Call.CLUSTER, GroupListRequestProto.newBuilder().setRpcRequest(header)
                .build()));
        UUID found = reply.getGroupIdCount() == 0 ? null : ProtoUtils.toRaftGroupId(reply.getGroupId(0)).getUuid();
        return found == null ? null : UuidAtom.of(found.getMostSignificantBits(), found.getLeastSignificantBits());
    }

    /** Whether one particular member answers at an address. */
    boolean answers(String id, String address) {
        try {
            return settings.cluster().equals(cluster(id, address, header(address)));
        } catch (IOException e) {
            LOG.debug("server {} does not answer at {}: {}", Member.shortName(id), address, e.getMessage());
            return false;
        }
    }

    /** Whether a member of this cluster answers at an address, and passes a probe of its disk. */
    boolean isHealthy(String id, String address) {
        try {
            return settings.cluster().equals(cluster(id, address, header(address).setTimeoutMs(DiskWatch.SLOW_MS)));
        } catch (IOException e) {
            LOG.debug("the server at {} cannot take over as leader: {}", address, e.getMessage());
            return false;
        }
    }

    /** Sends a message to the member of a database's cluster, and returns its answer. */
    public byte[] ask(String address, byte[] message) throws IOException {
        return ask("", address, message);
    }

    /** The same for one particular member. Any other server at the address refuses. */
    public byte[] ask(String id, String address, byte[] message) throws IOException {
        return MemberMessages.answer(call(id, address, Call.MESSAGE, MemberMessages.request(header(address), message)));
    }

    /** Has a voter put a command into the log, if it leads. */
    public Answer command(String id, String address, byte[] command) throws IOException {
        RaftClientReplyProto reply = RaftClientReplyProto.parseFrom(call(id, address, Call.MESSAGE,
                MemberMessages.request(header(id), command).toBuilder().setWrite(WriteRequestTypeProto.getDefaultInstance()).build()));
        if (reply.getRpcReply().getSuccess()) {
            return new Answer(reply.getMessage().getContent().toByteArray(), id);
        }
        String leader = reply.hasLeaderNotReadyException() ? id : reply.getNotLeaderException().getSuggestedLeader().getId().toStringUtf8();
        return new Answer(null, leader.isEmpty() ? null : leader);
    }

    /** Whether another voter has ever stored an entry. Only for a voter that has no log: an {@link EmptyMember} takes the question as proof of that. */
    public boolean hasLog(String id, String address) throws IOException {
        return cluster(id, address, header(address).setRequestorId(EmptyMember.requestor(settings.self()))) != null && info(id, address).hasLog();
    }

    /** Asks a voter about itself. */
    public Info info(String id, String address) throws IOException {
        GroupInfoReplyProto reply = GroupInfoReplyProto.parseFrom(call(id, address, Call.INFO, GroupInfoRequestProto.newBuilder().setRpcRequest(header(id))
                .build()));
        LogInfoProto log = reply.getLogInfo();
        String leader = reply.getRole().hasLeaderInfo() ? id : reply.getRole().getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
        return new Info(log.hasLastEntry() || log.hasLastSnapshot() || log.hasCommitted(), leader.isEmpty() ? null : leader,
                reply.getRole().getLeaderInfo().getTerm(),
                MemberSet.of(ProtoUtils.toRaftPeers(reply.getConf().getPeersList()), List.of(), new Address(settings.address())));
    }

    /** Has the leader of the voters change who votes, unless its term or its members have changed since it reported them. Returns whether that is committed. */
    public boolean change(String address, Info leader, MemberSet next) throws IOException {
        SetConfigurationRequestProto request = SetConfigurationRequestProto.newBuilder().setRpcRequest(header(leader.leader))
                .setMode(SetConfigurationRequestProto.Mode.COMPARE_AND_SET)
                .addAllCurrentPeers(ProtoUtils.toRaftPeerProtos(MemberSet.peers(leader.members.voters())))
                .addAllPeers(ProtoUtils.toRaftPeerProtos(MemberSet.peers(next.voters()))).build();
        // Each request is a run of its own, so that a late request to remove this voter cannot follow the one that adds it.
        try (MemberCalls run = new MemberCalls(settings, true)) {
            return RaftClientReplyProto.parseFrom(run.call(address, Call.CONFIGURATION,
                    new Envelope.Subject(leader.leader, leader.term, null), request, () -> { })).getRpcReply().getSuccess();
        }
    }

    @Override
    public void close() {
        connections.close();
    }
}
