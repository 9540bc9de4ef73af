package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a leader is still in office, for a member that may have forgotten later terms. A later leader needed a majority, so it is enough that a
 * majority without this member, or all other voters, are in no later term. They state their terms in answer to a pre-vote, which changes nothing.
 */
record LeaderCheck(Member member) {
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    /** Blocks. */
    boolean isCurrent(long term) throws IOException {
        MemberSet members = member.members();
        Set<String> others = members.without(member.settings().self()).voters().keySet();
        Set<String> current = ConcurrentHashMap.newKeySet();
        BooleanSupplier isEnough = () -> members.isMajority(current) || current.containsAll(others);
        CompletableFuture<Void> enough = new CompletableFuture<>();
        CompletableFuture<?>[] answers = others.stream().map(voter -> CompletableFuture.runAsync(() -> {
            if (isInNoLaterTerm(voter, term) && current.add(voter) && isEnough.getAsBoolean()) {
                enough.complete(null);
            }
        }, member.transport().threads())).toArray(CompletableFuture[]::new);
        CompletableFuture.anyOf(enough, CompletableFuture.allOf(answers)).join();
        return isEnough.getAsBoolean();
    }

    private boolean isInNoLaterTerm(String voter, long term) {
        RaftRpcRequestProto.Builder header = RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8(member.settings().self()))
                .setReplyId(ByteString.copyFromUtf8(voter)).setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(member.settings().group()));
        try {
            return member.transport().termOf(RequestVoteRequestProto.newBuilder().setServerRequest(header).setPreVote(true).setCandidateTerm(term).build())
                    <= term;
        } catch (IOException e) {
            LOG.debug("server {} does not state its term: {}", Member.shortName(voter), e.getMessage());
            return false;
        }
    }
}
