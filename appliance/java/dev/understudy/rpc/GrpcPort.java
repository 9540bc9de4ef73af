package dev.understudy.rpc;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.HandlerRegistry;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalAddress;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioDomainSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;

/** Answers members of the first version, on connections that the {@link Port} has accepted. */
final class GrpcPort {
    private final Responder responder;
    private final EventLoopGroup loop = Grpc.newLoop();
    /** Listens nowhere. */
    private final LocalServerChannel listener = new LocalServerChannel();
    private final Server server;

    GrpcPort(Credentials credentials, Responder responder, Executor threads) throws IOException {
        this.responder = responder;
        NettyServerBuilder builder = NettyServerBuilder.forAddress(LocalAddress.ANY).channelFactory(() -> listener).bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop).withChildOption(ChannelOption.SO_KEEPALIVE, null).executor(threads).maxInboundMessageSize(Call.LIMIT_BYTES)
                .fallbackHandlerRegistry(new Methods());
        if (credentials != null) {
            builder.sslContext(GrpcUtil.buildSslContextForServer(Grpc.tls("members", credentials).build()));
        }
        server = builder.build().start();
    }

    /** @param first the byte that was read from the connection already */
    void adopt(SocketChannel connection, byte first) throws IOException {
        Channel channel = connection.getLocalAddress() instanceof UnixDomainSocketAddress ? new NioDomainSocketChannel(connection)
                : new NioSocketChannel(connection);
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object next) {
                context.pipeline().remove(this);
                context.fireChannelRead(Unpooled.wrappedBuffer(Unpooled.wrappedBuffer(new byte[] {first}), (ByteBuf) next));
            }
        });
        listener.pipeline().fireChannelRead(channel);
    }

    void close() {
        server.shutdownNow();
        loop.shutdownGracefully();
    }

    private final class Methods extends HandlerRegistry {
        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
            for (Call call : Call.values()) {
                if (call.grpcMethod().equals(name)) {
                    return ServerMethodDefinition.create(Grpc.method(call), (stream, headers) -> new Requests(call, stream));
                }
            }
            return null;
        }
    }

    /** Those of one stream. It ends when the caller has no more, and all are answered. */
    private final class Requests extends ServerCall.Listener<byte[]> {
        private final Call call;
        private final ServerCall<byte[], byte[]> stream;
        /** Requests without an answer, and one as long as more may come. */
        private int open = 1;
        private boolean isClosed;

        Requests(Call call, ServerCall<byte[], byte[]> stream) {
            this.call = call;
            this.stream = stream;
            stream.sendHeaders(new Metadata());
            stream.request(1);
        }

        @Override
        public void onMessage(byte[] request) {
            synchronized (this) {
                open++;
            }
            Port.answer(responder, call, request).whenComplete(this::settle);
            stream.request(1);
        }

        @Override
        public void onHalfClose() {
            settle(null, null);
        }

        private synchronized void settle(byte[] answer, Throwable failure) {
            if (isClosed) {
                return;
            }
            if (answer != null) {
                stream.sendMessage(answer);
            }
            open--;
            isClosed = failure != null || open == 0;
            if (isClosed) {
                stream.close(failure == null ? Status.OK : Status.INTERNAL.withDescription(failure.getMessage()), new Metadata());
            }
        }
    }
}
