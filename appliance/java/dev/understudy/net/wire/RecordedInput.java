package dev.understudy.net.wire;

import dev.understudy.base.replay.Recording;
import dev.understudy.net.socket.SystemErrors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;

/**
 * Stands between the transport and one connection while there is a recording: what comes in waits for its turn, and is then recorded and
 * passed on. No more is read until that is done. On the connection's loop only.
 */
final class RecordedInput extends ChannelDuplexHandler {
    private final Recording recording;
    private final Connection connection;
    /** Called directly: when the turn of a connection's end comes, the transport may have taken its pipeline apart. */
    private final Receiver receiver;
    private ChannelHandlerContext context;
    private Recording.Stream stream;
    private boolean wanted = true;
    private boolean ended;

    RecordedInput(Recording recording, Connection connection, Receiver receiver) {
        this.recording = recording;
        this.connection = connection;
        this.receiver = receiver;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.channel().config().setAutoRead(false);
    }

    /** From now on it is recorded and passed on what comes. In a turn. */
    void begin(Recording.Stream recorded) {
        stream = recorded;
        readIfWanted();
    }

    /** Whether more is welcome. */
    void setReading(boolean reading) {
        wanted = reading;
        readIfWanted();
    }

    private void readIfWanted() {
        if (wanted && stream != null && context.channel().isOpen()) {
            context.read();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext here, Object data) {
        recording.take(() -> {
            ByteBuf buffer = (ByteBuf) data;
            if (stream != null) {
                stream.received(ByteBufUtil.getBytes(buffer), 0, buffer.readableBytes());
            }
            receiver.channelRead(here, buffer);
        });
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext here) {
        recording.take(() -> {
            receiver.channelReadComplete(here);
            readIfWanted();
        });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext here, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            HalfCloseWriter.takeOver(here.channel());
        }
        // A recording has one entry for the end of a connection, so the handler learns of nothing before that. All that was asked is answered by now.
        if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
            recording.take(() -> connection.closeWhenSent(CloseReason.END_OF_FILE));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext here) {
        recording.take(() -> {
            end(null);
            receiver.channelInactive(here);
        });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext here, Throwable cause) {
        recording.take(() -> {
            if (cause instanceof IOException) {
                end(SystemErrors.text(cause));
            }
            receiver.exceptionCaught(here, cause);
        });
    }

    /** Whether the turn of the connection's end has come. */
    boolean hasEnded() {
        return ended;
    }

    private void end(String error) {
        ended = true;
        if (stream != null) {
            stream.ended(error);
        }
    }

    @Override
    public void write(ChannelHandlerContext here, Object data, ChannelPromise promise) {
        int count = ((ByteBuf) data).readableBytes();
        here.write(data, promise).addListener(done -> {
            if (done.isSuccess()) {
                stream.sent(count);
            }
        });
    }
}
