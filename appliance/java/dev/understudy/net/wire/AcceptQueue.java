package dev.understudy.net.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Passes a listener's new connections on in batches, so that the work of a storm does not queue up ahead of writes and replication. On the loop only.
 *
 * <p>With TLS, the newest go first. A client waits only seconds for its handshake, so a long queue in order of arrival, such as the kernel's, yields only
 * connections that their clients have abandoned. Each batch also takes the oldest, which would otherwise keep the abandoned ones behind it open.
 */
final class AcceptQueue extends ChannelInboundHandlerAdapter {
    /** For each loop. */
    static final int BATCH_LIMIT_CONNECTIONS = 32;

    private static final int TCP_ESTABLISHED = 1;

    private final LoopGroup loops;
    private final boolean isTls;
    private final BooleanSupplier mayStart;
    private final Runnable onDiscard;
    private final ArrayDeque<Channel> waiting = new ArrayDeque<>();
    /** How many more connections may start before the loops must have had a pass. */
    private int room;

    /**
     * @param loops where the connections start, in turn
     * @param mayStart called when a connection has its turn; false discards it
     */
    AcceptQueue(LoopGroup loops, boolean isTls, BooleanSupplier mayStart, Runnable onDiscard) {
        this.loops = loops;
        this.room = batchLimit();
        this.isTls = isTls;
        this.mayStart = mayStart;
        this.onDiscard = onDiscard;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        waiting.addLast((Channel) accepted);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (room > 0) {
            passBatch(context);
        }
        context.fireChannelReadComplete();
    }

    private void passBatch(ChannelHandlerContext context) {
        while (isAbandoned(waiting.peekFirst())) {
            discard(waiting.removeFirst());
        }
        for (boolean isFirst = true; room > 0 && !waiting.isEmpty(); isFirst = false, room--) {
            Channel next = isTls && !isFirst ? waiting.removeLast() : waiting.removeFirst();
            if (isAbandoned(next) || !mayStart.getAsBoolean()) {
                discard(next);
            } else {
                context.fireChannelRead(next);
            }
        }
        if (room == 0) {
            loops.afterPass(context.executor(), () -> {
                room = batchLimit();
                passBatch(context);
            });
        }
    }

    private int batchLimit() {
        return BATCH_LIMIT_CONNECTIONS * loops.count();
    }

    /** False outside a storm, where the failed handshake logs its reason. */
    private boolean isAbandoned(Channel channel) {
        return isTls && waiting.size() > BATCH_LIMIT_CONNECTIONS && ((EpollSocketChannel) channel).tcpInfo().state() != TCP_ESTABLISHED;
    }

    private void discard(Channel channel) {
        channel.unsafe().closeForcibly();
        onDiscard.run();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        waiting.forEach(this::discard);
        waiting.clear();
    }
}
