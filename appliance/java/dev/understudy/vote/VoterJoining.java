package dev.understudy.vote;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a voter begins whose directory is empty. It cannot know whether it is the first start of all or its disk was replaced; and a voter that has
 * forgotten what it acknowledged, and votes all the same, can undo a decision. So it asks all others first. If none has decided anything, nothing
 * can have been forgotten, and it begins. If one has, it lets the majority remove it and add it again, which gives it everything
 * before its voice counts.
 */
final class VoterJoining implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    private static final int ANSWER_LIMIT_MS = 5_000;

    private final VoteSettings settings;
    private final ClientId client = ClientId.randomId();
    private final RaftClientRpc connections;
    private long lastCall = ThreadLocalRandom.current().nextLong(Integer.MAX_VALUE);
    private String said = "";

    VoterJoining(VoteSettings settings, RaftProperties properties, Parameters parameters) {
        this.settings = settings;
        RaftProperties patient = new RaftProperties(properties);
        RaftClientConfigKeys.Rpc.setRequestTimeout(patient, TimeDuration.valueOf(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS));
        this.connections = new GrpcFactory(parameters).newRaftClientRpc(client, patient);
        connections.addRaftPeers(settings.voters().getPeers());
    }

    /** What another voter says of its past. */
    private sealed interface Past {
        /** It does not answer. */
        record Unknown() implements Past {}

        /** It has none. */
        record Nothing() implements Past {}

        /** It has decided something, or helped to. */
        record Something(GroupInfoReply reply) implements Past {}
    }

    /**
     * Tries once. May wait for others, so not on a thread that others need.
     *
     * @return whether this voter takes part from now on
     */
    boolean attempt(RegisterVoter voter) throws IOException {
        List<String> unknown = new ArrayList<>();
        for (RaftPeer other : settings.voters().getPeers()) {
            if (!other.getId().equals(settings.self())) {
                switch (ask(other.getId())) {
                    case Past.Unknown nobody -> unknown.add(other.getId().toString());
                    case Past.Nothing nothing -> { }
                    case Past.Something(GroupInfoReply reply) -> {
                        return comeBack(voter, other.getId(), reply);
                    }
                }
            }
        }
        if (!unknown.isEmpty()) {
            say("this voter's directory is empty: before it votes, all others must say whether something was decided already; no answer yet from "
                    + unknown);
            return false;
        }
        voter.remember();
        voter.take(settings.voters());
        return true;
    }

    private Past ask(RaftPeerId other) {
        try {
            RaftClientReply reply = connections.sendRequest(new GroupInfoRequest(client, other, settings.id(), ++lastCall));
            if (reply instanceof GroupInfoReply info && reply.isSuccess()) {
                LogInfoProto log = info.getLogInfoProto();
                return log.hasLastEntry() || log.hasLastSnapshot() || log.hasCommitted() ? new Past.Something(info) : new Past.Nothing();
            }
            return isUnknownGroup(reply.getException()) ? new Past.Nothing() : new Past.Unknown();
        } catch (IOException | RuntimeException e) {
            if (isUnknownGroup(e)) {
                return new Past.Nothing();
            }
            if (!(GrpcUtil.unwrapThrowable(e) instanceof TimeoutIOException)) {
                connections.handleException(other, e, true);
            }
            return new Past.Unknown();
        }
    }

    private static boolean isUnknownGroup(Throwable thrown) {
        for (Throwable cause = GrpcUtil.unwrapThrowable(thrown); cause != null; cause = cause.getCause()) {
            if (cause instanceof GroupMismatchException) {
                return true;
            }
        }
        return false;
    }

    private boolean comeBack(RegisterVoter voter, RaftPeerId other, GroupInfoReply reply) throws IOException {
        say("this voter's directory is empty, but the others have decided something already: it joins as a new one");
        ByteString followed = reply.getRoleInfoProto().getFollowerInfo().getLeaderInfo().getId().getId();
        if (reply.getRoleInfoProto().hasFollowerInfo() && followed.isEmpty()) {
            return false;
        }
        RaftPeerId leader = followed.isEmpty() ? other : RaftPeerId.valueOf(followed);
        RaftClientReply of = leader.equals(other) ? reply : connections.sendRequest(new GroupInfoRequest(client, leader, settings.id(), ++lastCall));
        if (!(of instanceof GroupInfoReply info) || info.getConf().isEmpty()) {
            return false;
        }
        List<RaftPeer> members = new ArrayList<>();
        boolean isNamed = false;
        for (RaftPeerProto peer : info.getConf().get().getPeersList()) {
            if (RaftPeerId.valueOf(peer.getId()).equals(settings.self())) {
                isNamed = true;
            } else {
                members.add(ProtoUtils.toRaftPeer(peer));
            }
        }
        if (isNamed && !change(leader, members)) {
            return false;
        }
        voter.take(RaftGroup.valueOf(settings.id()));
        RaftPeer self = settings.voters().getPeer(settings.self());
        List<RaftPeer> all = new ArrayList<>(members);
        all.add(self);
        if (!change(leader, all)) {
            return false;
        }
        voter.remember();
        return true;
    }

    private boolean change(RaftPeerId leader, List<RaftPeer> members) throws IOException {
        RaftClientReply reply = connections.sendRequest(new SetConfigurationRequest(client, leader, settings.id(), ++lastCall, members));
        if (!reply.isSuccess()) {
            LOG.debug("{} does not change the voters: {}", leader, String.valueOf(reply.getException()));
        }
        return reply.isSuccess();
    }

    private void say(String text) {
        if (!text.equals(said)) {
            said = text;
            LOG.warn("{}", text);
        }
    }

    @Override
    public void close() {
        try {
            connections.close();
        } catch (IOException e) {
            LOG.debug("while closing the connections to the voters: {}", e.getMessage());
        }
    }
}
