package dev.understudy.net.group;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends what is published, one after the other, on a thread that may wait; a later publication takes the place of one that still waits. */
final class PublicationSender {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    private final AtomicReference<byte[]> waiting = new AtomicReference<>();
    private final AtomicBoolean isSending = new AtomicBoolean();

    /** Sends this next; never waits. */
    void put(byte[] bytes, JGroupsChannel channel) {
        waiting.set(bytes);
        send(channel);
    }

    private void send(JGroupsChannel channel) {
        if (isSending.compareAndSet(false, true)) {
            Thread.ofVirtual().name("group-send").start(() -> {
                for (byte[] next = waiting.getAndSet(null); next != null; next = waiting.getAndSet(null)) {
                    try {
                        channel.tell(next);
                    } catch (Exception notNow) {
                        LOG.debug("cannot send this server's status to the group: {}", notNow.toString());
                    }
                }
                isSending.set(false);
                if (waiting.get() != null) {
                    send(channel);
                }
            });
        }
    }
}
