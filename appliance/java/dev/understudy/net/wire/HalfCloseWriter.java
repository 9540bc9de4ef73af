package dev.understudy.net.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Sends what is left to be said on a connection whose other side has shut down its half. The epoll transport of Netty 4.2 forgets such a socket as soon as
 * nothing waits to be written, and fails when it is to wait for room in it again. So this writes to the socket itself, and tries again after a moment when it
 * is full.
 * On the channel's loop only.
 */
public final class HalfCloseWriter extends ChannelOutboundHandlerAdapter {
    private static final int RETRY_MS = 2;

    /** Bytes outside the heap, and who is told that they were written. */
    private record Piece(ByteBuf bytes, ChannelPromise promise) {}

    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
    private boolean retries;

    private HalfCloseWriter() {
    }

    /** Begins, when the channel has just told that nothing more will come in. */
    public static void takeOver(Channel channel) {
        if (channel instanceof UnixChannel && channel.isOpen() && channel.pipeline().get(HalfCloseWriter.class) == null) {
            channel.unsafe().flush(); // While the transport still can wait for room.
            channel.pipeline().addFirst(new HalfCloseWriter());
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object data, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) data;
        if (!bytes.isDirect() || bytes.nioBufferCount() != 1) {
            ByteBuf copy = context.alloc().directBuffer(Math.max(1, bytes.readableBytes())).writeBytes(bytes);
            bytes.release();
            bytes = copy;
        }
        pieces.add(new Piece(bytes, promise));
    }

    /** Nothing more comes in, and the transport fails when it is asked for more. */
    @Override
    public void read(ChannelHandlerContext context) {
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (!retries) {
            writeOut(context);
        }
    }

    private void writeOut(ChannelHandlerContext context) {
        ChannelOutboundBuffer before = context.channel().unsafe().outboundBuffer();
        if (before == null) {
            fail(new ClosedChannelException());
            return;
        }
        try {
            while (before.isEmpty() && !pieces.isEmpty() && write((UnixChannel) context.channel(), pieces.getFirst().bytes())) {
                Piece written = pieces.removeFirst();
                written.bytes().release();
                written.promise().trySuccess();
            }
        } catch (IOException broken) {
            fail(broken);
            context.close();
            return;
        }
        if (!pieces.isEmpty()) {
            retries = true;
            context.executor().schedule(() -> {
                retries = false;
                writeOut(context);
            }, RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns whether the socket took all. */
    private static boolean write(UnixChannel channel, ByteBuf bytes) throws IOException {
        while (bytes.isReadable()) {
            ByteBuffer left = bytes.internalNioBuffer(bytes.readerIndex(), bytes.readableBytes());
            int count = channel.fd().write(left, left.position(), left.limit());
            if (count == 0) {
                return false;
            }
            bytes.skipBytes(count);
        }
        return true;
    }

    private void fail(IOException reason) {
        while (!pieces.isEmpty()) {
            Piece lost = pieces.removeFirst();
            lost.bytes().release();
            lost.promise().tryFailure(reason);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        context.close(promise);
        fail(new ClosedChannelException());
    }
}
