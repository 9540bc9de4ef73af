package dev.understudy.net.wire;

import dev.understudy.base.replay.Replay;
import dev.understudy.base.replay.Tape;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.util.function.Function;

/** What comes in on a connection of a {@link Replay}, one turn for each entry of the recording. */
final class ReplayedConnection implements Replay.Stream {
    private final Tape tape;
    private final ReplayChannel channel = new ReplayChannel();

    private ReplayedConnection(Tape tape) {
        this.tape = tape;
    }

    /**
     * Makes a connection and opens it, in a turn of its own. Waits.
     *
     * @param maker makes the connection of its channel, on the loop
     */
    @SuppressWarnings("deprecation") // A channel without a file descriptor has no handle to be registered by.
    static ReplayedConnection open(IoLoops loops, String commonName, Function<ReplayChannel, Connection> maker) {
        ReplayedConnection replayed = new ReplayedConnection(loops.tape());
        loops.tape().run(() -> {
            loops.clients().netty().register(replayed.channel);
            Connection connection = maker.apply(replayed.channel);
            connection.setPeerCommonName(commonName);
            connection.open();
        });
        return replayed;
    }

    @Override
    public void received(byte[] bytes) {
        tape.run(() -> {
            ChannelPipeline pipeline = channel.pipeline();
            pipeline.fireChannelRead(Unpooled.wrappedBuffer(bytes));
            pipeline.fireChannelReadComplete();
        });
    }

    @Override
    public void ended(String errorOrNull) {
        tape.run(() -> {
            if (errorOrNull != null) {
                channel.pipeline().fireExceptionCaught(new IOException(errorOrNull));
            }
            channel.close();
        });
    }
}
