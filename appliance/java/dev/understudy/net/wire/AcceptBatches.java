package dev.understudy.net.wire;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Lets a listener accept many connections in one turn of its loop. Netty's epoll transport takes each accept for a short read, and stops after it. A loop
 * with thousands of busy clients would then let in only about 50 a second.
 */
final class AcceptBatches extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int BATCH_LIMIT_CONNECTIONS = 1_024;

    AcceptBatches() {
        super(BATCH_LIMIT_CONNECTIONS);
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
                return super.continueReading(UncheckedBooleanSupplier.TRUE_SUPPLIER);
            }
        };
    }
}
