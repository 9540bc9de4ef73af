package dev.understudy.net.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * The outgoing messages of one connection. It decides when to flush them, and stops taking requests while the send backlog is large.
 * Any thread may add; all else happens on the loop.
 */
final class Outbox implements SendQueue.Owner {
    private static final int STALL_LOOK_MS = 15_000;

    private final Connection connection;
    private final IoLoop loop;
    private final Inbox inbox;
    private final ProbeTimer probes;
    private final boolean isPaced;
    private final SendQueue queue;
    /** The message in parts, when it is to be logged; filled by whoever sends the parts. */
    private List<ByteBuffer> loggedParts;
    /** When it is looked next whether the message in parts is read; null when there is none. */
    private ScheduledFuture<?> nextLook;
    private boolean held;
    private boolean flushPlanned;
    private boolean backlogged;
    private volatile boolean closed;
    private volatile boolean wantsWritable;
    /** Why to close as soon as nothing waits any more; null while there is no such wish. */
    private volatile CloseReason reasonToFinish;

    /** @param isPaced false while recording or replaying, when nothing may depend on how fast the other side reads */
    Outbox(Connection connection, IoLoop loop, Inbox inbox, ProbeTimer probes, boolean isPaced) {
        this.connection = connection;
        this.loop = loop;
        this.inbox = inbox;
        this.probes = probes;
        this.isPaced = isPaced;
        this.queue = new SendQueue(this, connection.account());
    }

    SendQueue queue() {
        return queue;
    }

    /** Adds the pieces of one message. From any thread. */
    void send(ByteBuffer... pieces) {
        if (refuses()) {
            return;
        }
        MessageLog.sent(connection.name(), pieces);
        if (!loop.isHere()) {
            queue.addFromOutside(pieces);
            loop.wake(this);
            return;
        }
        for (ByteBuffer piece : pieces) {
            queue.add(piece);
        }
        added();
    }

    /** Adds a copy of {@code buffer[from, to)}. From any thread. */
    void sendCopy(byte[] buffer, int from, int to) {
        if (!loop.isHere()) {
            send(ByteBuffer.wrap(Arrays.copyOfRange(buffer, from, to)));
            return;
        }
        if (refuses()) {
            return;
        }
        MessageLog.sent(connection.name(), buffer, from, to);
        queue.addCopy(buffer, from, to);
        added();
    }

    void beginParts() {
        loggedParts = MessageLog.logsSent() ? new ArrayList<>() : null;
        queue.beginParts();
        watch(new StallWatch(WireLimits.STALL_LIMIT_MS));
    }

    /** Gives the other side up if it has read nothing for too long, and looks again later. */
    private void watch(StallWatch stall) {
        if (stall.isStalled(IoLoop.nowMs(), queue.sentBytes(), queue.bytes() > 0)) {
            connection.overLimit("the other side seems hung or unreachable: it has read nothing for " + WireLimits.STALL_LIMIT_MS / 1000
                    + " s in the middle of a message", "if this repeats, check that host and the network");
        } else {
            nextLook = loop.eventLoop().schedule(() -> watch(stall), STALL_LOOK_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void endWatch() {
        if (nextLook != null) {
            nextLook.cancel(false);
            nextLook = null;
        }
    }

    /** Adds a part of the message in parts, or, if it lies in the heap, a copy of it. From any thread. */
    void sendPart(ByteBuffer part) {
        if (!refuses()) {
            if (loggedParts != null) {
                loggedParts.add(ByteBuffer.allocate(part.remaining()).put(part.duplicate()).flip());
            }
            queue.addPart(part);
            loop.wake(this);
        }
    }

    void endParts() {
        endWatch();
        queue.endParts();
        if (!closed) {
            if (loggedParts != null) {
                MessageLog.sent(connection.name(), loggedParts.toArray(ByteBuffer[]::new));
                loggedParts = null;
            }
            added();
        }
    }

    /** Whether little enough waits; after a false the handler is told once it does. From any thread. */
    boolean isWritable() {
        if (!isFull()) {
            return true;
        }
        // The wish is noted before looking again, so that bytes that leave in between either are seen here or see the wish.
        wantsWritable = true;
        return !isFull();
    }

    private boolean isFull() {
        return isPaced && queue.bytes() > WireLimits.THROTTLED_BYTES && queue.bytes() > connection.sendWindowBytes();
    }

    /** A closed account means that the connection is about to be closed. */
    private boolean refuses() {
        return closed || connection.account().isClosed();
    }

    private void added() {
        noteBacklog();
        if (!held && !flushPlanned) {
            flushPlanned = true;
            loop.flushSoon(this);
        }
    }

    private void noteBacklog() {
        if (!backlogged && isFull()) {
            backlogged = true;
            inbox.setBacklogged(true);
        }
    }

    /** Hands nothing over until {@link #release}, because more is about to be added. */
    void hold() {
        held = true;
    }

    void release() {
        held = false;
        if (!closed) {
            queue.flush();
            finishIfSent();
        }
    }

    /** Takes over what other threads sent. */
    void takeFromOutside() {
        if (!closed) {
            queue.flush();
            noteBacklog();
            finishIfSent();
        }
    }

    /** Does what {@link IoLoop#flushSoon} was asked for. */
    void flushNow() {
        flushPlanned = false;
        if (!closed) {
            queue.flush();
            finishIfSent();
        }
    }

    /** From now on the connection is to be closed when nothing waits any more. From any thread. */
    void closeWhenSent(CloseReason why) {
        reasonToFinish = why;
        loop.wake(this);
    }

    private void finishIfSent() {
        if (reasonToFinish != null && !closed && queue.bytes() == 0) {
            connection.close(reasonToFinish);
        }
    }

    void close() {
        closed = true;
        endWatch();
        queue.close();
    }

    @Override
    public void drained() {
        probes.activity();
    }

    @Override
    public void sent() {
        if (queue.bytes() > WireLimits.SEND_QUEUE_LOW_BYTES || isFull()) {
            return;
        }
        if (backlogged) {
            backlogged = false;
            loop.execute(() -> inbox.setBacklogged(false));
        }
        if (wantsWritable) {
            wantsWritable = false;
            loop.execute(connection::tellWritable);
        }
        finishIfSent();
    }

    @Override
    public void worked(long durationNs) {
        connection.addWork(durationNs);
    }

    @Override
    public void flushAgainSoon() {
        added();
    }
}
