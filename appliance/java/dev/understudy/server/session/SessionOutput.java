package dev.understudy.server.session;

import dev.understudy.base.memory.Use;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.TextParts;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.serve.transact.FairExecutor;
import dev.understudy.serve.transact.ServedDatabase;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replies and updates of one session, in their order. A long message is encoded off the I/O loop, as fast as the client reads it. Meanwhile later messages
 * wait, and the session takes no requests. Used on the session's loop.
 */
final class SessionOutput {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_jsonrpc_server");
    /** A part is this fraction of the connection's window. */
    private static final int PARTS_PER_WINDOW = 4;
    private static final int MESSAGE_BYTES = 64;
    /** A larger buffer is not kept for the next message. */
    private static final int KEPT_BYTES = 8 << 10;

    private final Session session;
    private final Connection connection;
    private final FairExecutor threads;
    /** The first is a long message that is being sent. */
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
    /** Work that waits for its turn. It is kept here, so that the end of the session frees its memory at once. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private JsonWriter scratch = new JsonWriter();
    /** The long message that waits for the client to read; or null. */
    private Transfer stalled;

    SessionOutput(Session session, Connection connection, FairExecutor threads) {
        this.session = session;
        this.connection = connection;
        this.threads = threads;
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    /** Sends a short message. */
    void send(Consumer<JsonWriter> message) {
        scratch.truncate(0);
        message.accept(scratch);
        send(scratch.array(), 0, scratch.length());
        scratch = scratch.array().length > KEPT_BYTES ? new JsonWriter() : scratch;
    }

    /** Sends a copy of a message. */
    void send(byte[] text, int from, int to) {
        if (isIdle()) {
            connection.sendCopy(text, from, to);
        } else if (!connection.account().isClosed()) {
            byte[] copy = Arrays.copyOfRange(text, from, to);
            connection.account().add(Use.REPLIES, (long) MESSAGE_BYTES + copy.length);
            waiting.add(() -> {
                connection.account().add(Use.REPLIES, (long) -MESSAGE_BYTES - copy.length);
                connection.send(copy);
            });
        }
    }

    /**
     * Sends a long message.
     *
     * @param database to whose history the parts may refer until they are prepared
     * @param onSent runs when the connection has all of it, unless the session ends first
     */
    void send(TextParts parts, ServedDatabase database, Runnable onSent) {
        Transfer transfer = new Transfer(parts, onSent);
        transfer.charge();
        offLoop(database.monitors().pinnedHistory().pin(connection.account(), parts), () -> {
            if (!connection.account().isClosed()) {
                parts.prepare();
                transfer.charge();
            }
        });
        waiting.add(transfer);
        if (waiting.size() == 1) {
            session.hold();
            transfer.run();
        }
    }

    /** Runs an action that sends nothing, once the connection has all messages so far. */
    void afterwards(Runnable action) {
        if (isIdle()) {
            action.run();
        } else {
            waiting.add(action);
        }
    }

    /** A message that waits for the client may hold more after each commit. */
    void recharge() {
        if (stalled != null) {
            stalled.charge();
        }
    }

    /** The client takes more again. */
    void onWritable() {
        Transfer transfer = stalled;
        stalled = null;
        if (transfer != null) {
            transfer.run();
        }
    }

    /** Runs work of this session on its loop, later. Any thread may call. */
    void onLoop(Runnable work) {
        connection.execute(guarded(work));
    }

    /**
     * Runs long work in this session's turn. Once the connection is closed, it runs on any thread and must be short. Any thread may call.
     *
     * @param unpin releases the history that the work refers to
     */
    void offLoop(Runnable unpin, Runnable work) {
        submit(() -> {
            guarded(work).run();
            unpin.run();
        });
    }

    private void submit(Runnable task) {
        tasks.add(task);
        if (connection.isClosed()) {
            runTask();
        } else {
            threads.execute(this, this::runTask);
        }
    }

    private void runTask() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
    }

    /** The session ends if the work fails, because it could not continue. */
    private Runnable guarded(Runnable work) {
        return connection.timed(() -> {
            try {
                work.run();
            } catch (RuntimeException | Error bug) {
                LOG.error("{}: internal error, disconnecting; please report this bug", connection.name(), bug);
                connection.close(CloseReason.local("internal error"));
            }
        });
    }

    void close() {
        waiting.clear();
        stalled = null;
        while (!tasks.isEmpty()) {
            runTask();
        }
    }

    /** One long message. It alternates between the loop and another thread. */
    private final class Transfer implements Runnable {
        private final TextParts parts;
        private final Runnable onSent;
        private boolean isBegun;
        private volatile long chargedBytes;

        Transfer(TextParts parts, Runnable onSent) {
            this.parts = parts;
            this.onSent = onSent;
        }

        private synchronized void charge() {
            long bytes = parts.heldBytes();
            connection.account().add(Use.REPLIES, bytes - chargedBytes);
            chargedBytes = bytes;
        }

        @Override
        public void run() {
            if (connection.isWritable()) {
                submit(guarded(this::encode));
            } else {
                stalled = this;
            }
        }

        private void encode() {
            int windowBytes = connection.sendWindowBytes();
            for (int encodedBytes = 0; !connection.account().isClosed(); ) {
                ByteBuffer part = parts.next(windowBytes / PARTS_PER_WINDOW);
                int length = part == null ? 0 : part.remaining();
                if (part == null || length > 0 && !isBegun) {
                    charge();
                    onLoop(part == null ? this::end : () -> begin(part));
                    return;
                } else if (length > 0) {
                    connection.sendPart(part);
                }
                encodedBytes += length;
                if (length == 0 || encodedBytes >= windowBytes || !connection.isWritable()) {
                    parts.rest();
                    charge();
                    onLoop(this);
                    return;
                }
            }
        }

        /** Echo replies cannot leave during a message, so it begins only when there is text. */
        private void begin(ByteBuffer first) {
            if (!connection.isClosed()) {
                isBegun = true;
                connection.beginParts();
                connection.sendPart(first);
                run();
            }
        }

        private void end() {
            if (connection.account().isClosed()) {
                return;
            } else if (isBegun) {
                connection.endParts();
            }
            connection.account().add(Use.REPLIES, -chargedBytes);
            onSent.run();
            waiting.pollFirst();
            while (!waiting.isEmpty() && !(waiting.getFirst() instanceof Transfer)) {
                waiting.removeFirst().run();
            }
            if (waiting.isEmpty()) {
                session.release();
            } else {
                waiting.getFirst().run();
            }
        }
    }
}
