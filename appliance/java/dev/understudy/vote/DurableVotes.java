package dev.understudy.vote;

import dev.understudy.disk.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Has a vote on the disk before it counts. Ratis saves it by a rename, and leaves it to the kernel when that is on the disk: after a power cut a voter could
 * vote again in the same term.
 */
record DurableVotes(VoteSettings settings) implements ServerInterceptor {
    void sync() {
        try {
            new LocalDisk().syncDirectory(settings.logDirectory().resolve("current"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A answer) {
                if (answer instanceof RequestVoteReplyProto vote && vote.getServerReply().getSuccess()) {
                    sync();
                }
                super.sendMessage(answer);
            }
        }, headers);
    }
}
