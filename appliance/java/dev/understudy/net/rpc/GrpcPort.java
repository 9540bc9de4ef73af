package dev.understudy.net.rpc;

import dev.understudy.net.tls.TlsEngines;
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
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionHandler;

/** Answers members of the first version, on connections that the {@link Port} has accepted. */
final class GrpcPort {
    /** With these bytes HTTP/2 and TLS begin. */
    private static final int HTTP2_FIRST_BYTE = 'P';
    private static final int TLS_FIRST_BYTE = 0x16;
    private static final int HTTP2_PREFACE_BYTES = 24;

    private final Credentials credentials;
    private final TlsEngines engines;
    private final Responder responder;
    private final EventLoopGroup loop = Grpc.newLoop();
    /** Listens nowhere. */
    private final LocalServerChannel listener = new LocalServerChannel();
    private final Server server;

    GrpcPort(Credentials credentials, Responder responder, Executor threads) throws IOException {
        this.credentials = credentials;
        this.engines = Grpc.engines(credentials);
        this.responder = responder;
        NettyServerBuilder builder = NettyServerBuilder.forAddress(LocalAddress.ANY).channelFactory(() -> listener).bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop).withChildOption(ChannelOption.SO_KEEPALIVE, null).executor(threads).maxInboundMessageSize(Call.LIMIT_BYTES)
                .fallbackHandlerRegistry(new Methods());
        if (credentials != null) {
            builder.sslContext(GrpcUtil.buildSslContextForServer(Grpc.tls("members", credentials).build()));
        }
        server = builder.build().start();
    }

    /** Whether a connection that begins with a byte can be that of a member of an earlier release. */
    static boolean accepts(int first, boolean hasTls) {
        return first == (hasTls ? TLS_FIRST_BYTE : HTTP2_FIRST_BYTE);
    }

    /**
     * Serves a connection. It stays subject to the limits of the port, which may close it.
     *
     * @param first the byte that was read from the connection already
     * @param onGreeted called once the handshake is over
     * @param onClosed called when the connection has ended
     */
    void adopt(Link link, byte first, Runnable onGreeted, Runnable onClosed) throws IOException {
        SocketChannel connection = link.channel();
        Channel channel = connection.getLocalAddress() instanceof UnixDomainSocketAddress ? new NioDomainSocketChannel(connection)
                : new NioSocketChannel(connection);
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            private long receivedBytes;
            private boolean isGreeted;

            @Override
            public void channelRegistered(ChannelHandlerContext context) {
                link.lend(channel::close);
                context.fireChannelRegistered();
            }

            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                ByteBuf bytes = receivedBytes == 0 ? Unpooled.wrappedBuffer(Unpooled.wrappedBuffer(new byte[] {first}), (ByteBuf) message) : (ByteBuf) message;
                receivedBytes += bytes.readableBytes();
                context.fireChannelRead(bytes);
                // gRPC adds its HTTP/2 handler only after a TLS handshake has succeeded.
                if (!isGreeted && receivedBytes >= HTTP2_PREFACE_BYTES && context.pipeline().get(Http2ConnectionHandler.class) != null) {
                    isGreeted = true;
                    onGreeted.run();
                }
                if (isGreeted) {
                    link.limitSilence(Link.IDLE_LIMIT_MS);
                }
            }
        });
        channel.closeFuture().addListener(closed -> onClosed.run());
        listener.pipeline().fireChannelRead(channel);
    }

    /** Closes all connections if the TLS files have changed, and returns whether they have. */
    boolean closeIfStale() {
        boolean isStale = Grpc.engines(credentials) != engines;
        if (isStale) {
            close();
        }
        return isStale;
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
            if (closeIfStale()) {
                return;
            }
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
