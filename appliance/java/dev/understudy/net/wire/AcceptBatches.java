package dev.understudy.net.wire;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Lets a listener accept many connections in one turn of its loop. Netty's epoll transport takes each accept for a short read, and stops after it. A loop
 * with thousands of busy clients would then let in only about 50 a second.
 *
 * <p>A loop that is behind with its tasks still takes only one. Otherwise the work of a whole storm would queue up ahead of writes and replication.
 */
final class AcceptBatches extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int BATCH_LIMIT_CONNECTIONS = 32;
    private static final int BEHIND_TASKS = 32;

    private final IntSupplier waitingTasks;

    AcceptBatches(IntSupplier waitingTasks) {
        super(BATCH_LIMIT_CONNECTIONS);
        this.waitingTasks = waitingTasks;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            // A listener reads no bytes.
            @Override
            public int guess() {
                return 0;
            }

            @Override
            public boolean continueReading(UncheckedBooleanSupplier hasFilledBuffer) {
                return super.continueReading(() -> waitingTasks.getAsInt() < BEHIND_TASKS);
            }
        };
    }
}
