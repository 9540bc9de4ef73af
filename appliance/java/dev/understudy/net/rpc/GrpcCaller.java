package dev.understudy.net.rpc;

import dev.understudy.net.socket.UnixAddress;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioDomainSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.util.IOUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls a member of the first version. Any thread may call, and waits. */
final class GrpcCaller {
    /** Of these the other side takes one request, and answers only when it knows that no more come. */
    private static final Set<Call> UNARY = EnumSet.of(Call.VOTE, Call.ELECTION, Call.CLUSTER, Call.INFO, Call.CONFIGURATION);
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final UnixAddress file;
    private final EventLoopGroup loop;
    private final ManagedChannel channel;

    GrpcCaller(Address address, Path runDirectory, Credentials credentials) throws IOException {
        file = address.isUnix() ? UnixAddress.of(address.file(runDirectory)) : null;
        loop = Grpc.newLoop();
        NettyChannelBuilder builder = file == null ? NettyChannelBuilder.forTarget(address.target()).channelType(NioSocketChannel.class)
                : NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(file.address().path())).overrideAuthority("localhost")
                        .channelFactory(NioDomainSocketChannel::new).withOption(ChannelOption.SO_KEEPALIVE, null);
        if (credentials == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(GrpcUtil.buildSslContextForClient(Grpc.tls("members", credentials).build()));
        }
        channel = builder.eventLoopGroup(loop).proxyDetector(target -> null).directExecutor().maxInboundMessageSize(Call.LIMIT_BYTES).build();
    }

    byte[] call(Call call, byte[] request) throws IOException {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        ClientCall<byte[], byte[]> stream = channel.newCall(Grpc.method(call),
                CallOptions.DEFAULT.withDeadlineAfter(call.silenceLimitMs(), TimeUnit.MILLISECONDS));
        stream.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                answer.complete(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (!answer.isDone()) {
                    answer.completeExceptionally(status.asException());
                }
            }
        }, new Metadata());
        stream.request(1);
        stream.sendMessage(request);
        if (UNARY.contains(call)) {
            stream.halfClose();
        }
        try {
            return IOUtils.getFromFuture(answer, () -> call);
        } finally {
            if (!UNARY.contains(call)) {
                stream.halfClose();
            }
        }
    }

    void close() {
        try (file) {
            channel.shutdownNow();
            loop.shutdownGracefully();
        } catch (IOException e) {
            LOG.debug("cannot close a connection to a member: {}", e.getMessage());
        }
    }
}
