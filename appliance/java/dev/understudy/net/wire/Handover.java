package dev.understudy.net.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInboundInvoker;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Moves a socket to another loop before any of its messages is read. Its connection ends and a new one begins there, so only the socket and its TLS state
 * change threads. Meanwhile this stands at the end of the pipeline, and keeps what arrives.
 */
final class Handover extends ChannelInboundHandlerAdapter {
    private final Connection predecessor;
    private final Channel channel;
    private final CompletableFuture<Connection> successor = new CompletableFuture<>();
    /** Buffers and user events, such as the end of input. */
    private final List<Object> arrived = new ArrayList<>();

    private Handover(Connection predecessor) {
        this.predecessor = predecessor;
        this.channel = predecessor.channel();
    }

    /**
     * Call on the connection's loop.
     *
     * @param factory makes the new connection, on the target loop. A registration that fails closes the socket instead
     * @param done gets the new connection once it is open, or null if the socket has closed
     */
    static void start(Connection connection, ByteBuf unread, IoLoop target, Function<Channel, Connection> factory, Consumer<Connection> done) {
        Handover handover = new Handover(connection);
        Channel channel = handover.channel;
        handover.arrived.add(unread);
        channel.config().setAutoRead(false);
        channel.pipeline().replace(Receiver.class, null, handover);
        connection.retire(handover.successor);
        channel.deregister().addListener(_ -> target.execute(() -> {
            ChannelFuture registered = channel.isOpen() ? target.eventLoop().register(channel) : channel.closeFuture();
            registered.addListener(_ -> done.accept(channel.isOpen() ? handover.open(factory.apply(channel)) : handover.discard()));
        }));
    }

    private Connection open(Connection next) {
        channel.pipeline().remove(this);
        next.inherit(predecessor);
        next.open();
        channel.config().setAutoRead(true);
        successor.complete(next);
        ChannelHandlerContext tls = channel.pipeline().context(TlsHandler.class);
        ChannelInboundInvoker decrypted = tls == null ? channel.pipeline() : tls;
        for (Object each : arrived) {
            if (each instanceof ByteBuf) {
                decrypted.fireChannelRead(each).fireChannelReadComplete();
            } else {
                decrypted.fireUserEventTriggered(each);
            }
        }
        return next;
    }

    private Connection discard() {
        arrived.forEach(ReferenceCountUtil::release);
        return null;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object data) {
        arrived.add(data);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        arrived.add(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
