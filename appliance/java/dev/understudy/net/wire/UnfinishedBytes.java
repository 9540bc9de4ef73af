package dev.understudy.net.wire;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How much memory all connections together hold of messages that have not ended yet. Any thread may call. When there is more than the
 * limit, or than the heap has room for, the connection that holds most is closed: whoever fills the memory loses, not whoever comes last.
 */
final class UnfinishedBytes {
    /** How much more may be held before it is asked again whether the heap has room, in bytes. */
    private static final long ASK_AGAIN_BYTES = 16L << 20;

    private final long limitBytes;
    /** At how much the heap is asked next. */
    private final AtomicLong askAt = new AtomicLong(ASK_AGAIN_BYTES);
    private final AtomicLong total = new AtomicLong();
    private final Map<Connection, Long> holders = new ConcurrentHashMap<>();

    UnfinishedBytes(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Notes that {@code connection} holds {@code deltaBytes} more than before, or fewer. */
    void changed(Connection connection, long deltaBytes) {
        holders.merge(connection, deltaBytes, (before, delta) -> before + delta == 0 ? null : before + delta);
        long held = total.addAndGet(deltaBytes);
        if (held > limitBytes && deltaBytes > 0) {
            giveUpLargest("unfinished messages take more than " + limitBytes + " bytes");
        } else if (held < ASK_AGAIN_BYTES) {
            askAt.setPlain(ASK_AGAIN_BYTES);
        } else if (deltaBytes > 0 && !hasRoom(held, held - deltaBytes)) {
            giveUpLargest("the heap has no room for unfinished messages");
        }
    }

    /** Whether there is room for what follows the end of messages: they are put together, which takes their length once more. */
    private boolean hasRoom(long held, long length) {
        if (held < askAt.get()) {
            return true;
        }
        askAt.set(held + Math.max(ASK_AGAIN_BYTES, held / 4));
        return HeapRoom.isThereFor(length);
    }

    long totalBytes() {
        return total.get();
    }

    private void giveUpLargest(String reason) {
        Connection largest = null;
        long most = 0;
        for (Map.Entry<Connection, Long> holder : holders.entrySet()) {
            if (holder.getValue() > most) {
                most = holder.getValue();
                largest = holder.getKey();
            }
        }
        if (largest != null) {
            largest.overLimit(reason + ", and this one is the longest");
        }
    }
}
