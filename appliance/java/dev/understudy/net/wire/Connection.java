package dev.understudy.net.wire;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.base.replay.Recording;
import dev.understudy.base.replay.Tape;
import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.tls.ServerProof;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One JSON-RPC connection, accepted or made, bound to one I/O loop. Messages come to its {@link ConnectionHandler} on that loop. Echo
 * requests are answered and inactivity probes sent and swallowed here, also while the handler is paused.
 *
 * <p>The methods to send, pause, resume and close may be called from any thread; from the loop they act at once. What one thread
 * sends leaves in that order. Sends on a closed connection are forgotten.
 */
public final class Connection {
    /** Who made the connection and is told of its end. */
    interface Owner {
        ConnectionHandler opened(Connection connection);

        void ended(Connection connection, CloseReason reason);

        /** Starts a {@link Handover} to the loop of replication, if it can; returns whether it did. */
        default boolean move(Connection connection, ByteBuf unread) {
            return false;
        }

        /** Notes in a recording that there is this connection; returns where to record what comes in. */
        Recording.Stream record(Recording recording, Connection connection);
    }

    private static final Logger LOG = LoggerFactory.getLogger("jsonrpc");
    private static final RateLimit LOG_LIMIT = new RateLimit(60, 60);
    /** What an idle connection takes, and what TLS adds to that. */
    private static final int IDLE_BYTES = 4 << 10;
    static final int TLS_BYTES = 16 << 10;

    private final Account account;
    private final IoLoop loop;
    private final boolean isOnReplicationLoop;
    private final Tape tape;
    private final Channel channel;
    private final String name;
    private final Reconnect reconnect;
    private final Owner owner;
    private final Inbox inbox;
    private final Outbox outbox;
    private final ProbeTimer probes;
    private final Receiver receiver;
    private final long connectedAtMs = IoLoop.nowMs();

    private final AtomicLong workNs = new AtomicLong();
    private volatile ClientName clientName;
    private ConnectionHandler handler;
    private Consumer<MessagePart> partTaker;
    /** Null unless there is a recording. */
    private RecordedInput turnTaker;
    private boolean batchDelivered;
    /** The result of the {@link #ping} that is under way, or null. */
    private CompletableFuture<Boolean> pong;
    /** The connection that takes over the socket; null unless there is a {@link Handover}. */
    private CompletableFuture<Connection> successor;
    private volatile boolean closed;
    private volatile String peerCommonName;
    private volatile int peerIssuer;
    private volatile ServerProof serverProof = ServerProof.NONE;

    Connection(IoLoops loops, Channel channel, String name, Reconnect reconnect, Owner owner) {
        this.tape = loops.tape();
        this.loop = loops.loopOf(channel.eventLoop());
        this.isOnReplicationLoop = loop == loops.replication().first();
        this.channel = channel;
        this.name = name;
        this.reconnect = reconnect;
        this.owner = owner;
        this.inbox = new Inbox(this, loops, new PendingEchoes(this, loop, tape.isLive()));
        this.account = loops.limits().budget().open(this::evict);
        account.add(Use.CONNECTIONS, IDLE_BYTES);
        this.probes = new ProbeTimer(this, loop, reconnect, tape.isLive());
        this.outbox = new Outbox(this, loop, inbox, probes, tape.isLive());
        this.receiver = new Receiver(this, loop, inbox, outbox, probes);
    }

    /** As the peer names it in log lines: {@code tcp:127.0.0.1:41234}, {@code ssl:[::1]:6640}, {@code unix#3}, or the remote's own text. */
    public String name() {
        return name;
    }

    /** Whether it is a UNIX socket, and so the other side runs on this host. */
    public boolean isUnix() {
        return name.startsWith("unix");
    }

    @Override
    public String toString() {
        return name;
    }

    /** Where the memory is charged that the other side causes. The connection ends when the budget closes it. */
    public Account account() {
        return account;
    }

    // ---- sending ----

    /** Sends a whole message, whose array nobody changes any more. It may be given to many connections. */
    public void send(byte[] text) {
        send(ByteBuffer.wrap(text));
    }

    /** Sends a message that is made of pieces, none of which anybody changes any more. Each may be given to many connections. */
    public void send(byte[] first, byte[] second, byte[] third) {
        send(ByteBuffer.wrap(first), ByteBuffer.wrap(second), ByteBuffer.wrap(third));
    }

    /**
     * Sends a message that is made of pieces: the bytes between position and limit of each. Nobody changes the contents any more; a
     * piece may be on or off the heap and may be given to many connections if each is given its own {@link ByteBuffer#duplicate}.
     */
    public void send(ByteBuffer... pieces) {
        outbox.send(pieces);
    }

    /** Sends a copy of {@code buffer[from, to)}, one message or several; the buffer may be used again at once. */
    public void sendCopy(byte[] buffer, int from, int to) {
        outbox.sendCopy(buffer, from, to);
    }

    /** Sends a copy of what a writer holds, one message or several; the writer may be used again at once. */
    public void sendCopy(JsonWriter writer) {
        sendCopy(writer.array(), 0, writer.length());
    }

    /**
     * Begins a message that is sent in parts as they are made; whatever else is sent meanwhile waits for its end. On the loop; one message at
     * a time.
     */
    public void beginParts() {
        outbox.beginParts();
    }

    /** Sends a part of the message in parts. A part in the heap is copied; nobody may change any other. From any thread. */
    public void sendPart(ByteBuffer part) {
        outbox.sendPart(part);
    }

    /** Ends the message in parts, all of which were sent. On the loop. */
    public void endParts() {
        outbox.endParts();
    }

    /** How many bytes wait to be sent. */
    public long queuedBytes() {
        return outbox.queue().bytes();
    }

    /**
     * Whether little enough output waits that more is welcome. After a false, {@link ConnectionHandler#onWritable} is called once it
     * does. Meanwhile no request is handed over either, nor what follows it.
     */
    public boolean isWritable() {
        return outbox.isWritable();
    }

    /** How much output may wait before {@link #isWritable} returns false. */
    public int sendWindowBytes() {
        return account.isThrottled() ? WireLimits.THROTTLED_BYTES : WireLimits.SEND_QUEUE_HIGH_BYTES;
    }

    /** Little output waits again. */
    void tellWritable() {
        if (!closed && handler != null) {
            guarded(() -> handler.onWritable(this));
        }
    }

    // ---- receiving ----

    /** Hands over no more messages until {@link #resume}. Echo requests are still answered, if not at once, as long as little has piled up. */
    public void pause() {
        onLoop(() -> inbox.setPaused(true));
    }

    /** Hands over messages again, first those that came in meanwhile. */
    public void resume() {
        onLoop(() -> inbox.setPaused(false));
    }

    /**
     * Hands over the rows of a monitor's long messages as they arrive, so that these may have any length. Parts keep their order with the messages, and
     * obey {@link #pause}. The handler then gets each such message with only its last rows. Call on the loop.
     */
    public void receiveRowsInParts(Consumer<MessagePart> taker) {
        partTaker = taker;
        inbox.cutRows();
    }

    void deliver(MessagePart part) {
        MessageLog.received(name, part);
        guarded(() -> partTaker.accept(part));
    }

    /** A message is complete and well-formed, and it is its turn. */
    void deliver(JsonRpcMessage message) {
        batchDelivered = true;
        long startNs = System.nanoTime();
        guarded(() -> handler.onMessage(this, message));
        addWork(System.nanoTime() - startNs);
    }

    /** It is the turn of an echo request. */
    void deliver(PendingEchoes.Echo echo) {
        guarded(() -> handler.onEcho(this, echo));
    }

    /** All that came in has been delivered, and nothing more will come. */
    void endInput() {
        guarded(() -> handler.onInputEnd(this));
    }

    /** All that could be delivered has been. */
    void endBatch() {
        if (batchDelivered && !closed) {
            batchDelivered = false;
            guarded(() -> handler.onReadBatchEnd(this));
        }
    }

    /** Notes that a message came in; returns whether anything is to be done with it. */
    boolean isOfInterest(JsonRpcMessage message) {
        MessageLog.received(name, message);
        if (message.isProbeReply() && pong != null) {
            CompletableFuture<Boolean> answered = pong;
            pong = null;
            answered.complete(true);
        }
        return !message.isProbeReply();
    }

    /** Probes the other side now. Completes on the loop: with true when it answers, with false when the connection closes first. */
    public CompletableFuture<Boolean> ping() {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        onLoop(() -> {
            if (closed) {
                result.complete(false);
            } else if (pong != null) {
                pong.thenAccept(result::complete);
            } else {
                pong = result;
                probes.send();
            }
        });
        return result;
    }

    void setReading(boolean reading) {
        if (turnTaker != null) {
            turnTaker.setReading(reading);
        } else {
            channel.config().setAutoRead(reading);
        }
    }

    /** The other side sent what is not a message: says so and closes, after what was answered before. */
    void badInput(RuntimeException problem) {
        if (closed) {
            return;
        }
        if (LOG_LIMIT.allows(LOG, Level.WARN)) {
            String what = problem instanceof BadMessageException ? "received bad JSON-RPC message" : "error parsing stream";
            LOG.warn("{}: {}: {}", name, what, problem.getMessage());
        }
        outbox.queue().flush();
        close(CloseReason.PROTOCOL_ERROR);
    }

    /** The budget already counts this connection's memory as free, so an unfinished message must not wait for a busy loop. From any thread. */
    private void evict(String reason) {
        inbox.abandon();
        loop.execute(() -> overLimit(reason, "if this repeats, check that client, or " + WireLimits.LARGER_HEAP));
    }

    /** The other side made us hold too much: says so and closes. From any thread. */
    void overLimit(String what, String hint) {
        onLoop(() -> {
            if (!closed) {
                if (LOG_LIMIT.allows(LOG, Level.WARN)) {
                    String client = clientName == null ? "" : clientName();
                    LOG.warn("{}: {}, disconnecting{}; {}", name, what, client.isEmpty() ? "" : " " + client, hint);
                }
                close(new CloseReason(CloseReason.Kind.FAILURE, "No buffer space available"));
            }
        });
    }

    /** Closes as if the handler had thrown an exception, for a message that it has processed elsewhere. From any thread. */
    public void fail(RuntimeException failure) {
        onLoop(() -> guarded(() -> {
            throw failure;
        }));
    }

    private void guarded(Runnable call) {
        try {
            call.run();
        } catch (JsonException | BadMessageException problem) {
            badInput(problem);
        } catch (RuntimeException bug) {
            LOG.error("{}: internal error, disconnecting; please report this bug", name, bug);
            close(CloseReason.local("internal error"));
        }
    }

    // ---- life ----

    /** Begins: from now on messages are handed over. On the loop. */
    void open() {
        // Not before: until then nobody could say more than that the other side has gone.
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        if (tape instanceof Recording recording) {
            turnTaker = new RecordedInput(recording, this, receiver);
            channel.pipeline().addLast(turnTaker);
            recording.take(() -> beginRecorded(recording));
        } else {
            begin();
        }
    }

    private void beginRecorded(Recording recording) {
        if (!closed) {
            Recording.Stream stream = owner.record(recording, this);
            turnTaker.begin(stream);
            begin();
        }
    }

    private void begin() {
        clientName = new ClientName(channel);
        channel.pipeline().addLast(receiver);
        outbox.queue().open(channel.pipeline().lastContext());
        handler = owner.opened(this);
        probes.arm();
    }

    void setPeerCommonName(String commonName) {
        peerCommonName = commonName;
    }

    void setPeerIssuer(int hash) {
        peerIssuer = hash;
    }

    void setServerProof(ServerProof proof) {
        serverProof = proof;
    }

    /** Changes how long the other side may be silent before it is probed; 0 for ever. */
    public void setProbeIntervalMs(int intervalMs) {
        onLoop(() -> probes.setIntervalMs(intervalMs));
    }

    /** Closes now; what still waits to be sent is lost. From any thread; only the first reason counts. */
    public void close(CloseReason why) {
        onLoop(() -> closeNow(why));
    }

    /** Closes as soon as everything that was sent has been handed to the system. From any thread. */
    public void closeWhenSent(CloseReason why) {
        outbox.closeWhenSent(why);
    }

    /** Returns whether the socket is being handed over, together with its first bytes. On the loop. */
    boolean moveIfFromServer(ByteBuf first) {
        return !isOnReplicationLoop && !closed && queuedBytes() == 0 && handler.isFromServer(first.nioBuffer()) && owner.move(this, first);
    }

    /** Ends without closing the socket. A later {@link #close}, such as for a revoked certificate, closes the successor. On the loop. */
    void retire(CompletableFuture<Connection> next) {
        successor = next;
        release();
        tellClosed(CloseReason.local("moved to the loop of replication"));
    }

    /** Takes over what the TLS handshake of a retired connection has established. */
    void inherit(Connection predecessor) {
        peerCommonName = predecessor.peerCommonName;
        peerIssuer = predecessor.peerIssuer;
        serverProof = predecessor.serverProof;
        account.add(Use.CONNECTIONS, channel.pipeline().get(TlsHandler.class) == null ? 0 : TLS_BYTES);
    }

    private void closeNow(CloseReason why) {
        if (successor != null) {
            successor.thenAccept(next -> next.close(why));
        }
        if (closed) {
            return;
        }
        if (why == CloseReason.END_OF_FILE && turnTaker != null && !turnTaker.hasEnded()) {
            channel.close(); // A recording has a turn for the end that the other side made, which begins with this.
            return;
        }
        release();
        channel.close();
        owner.ended(this, why);
        tellClosed(why);
    }

    private void release() {
        closed = true;
        account.close();
        probes.stop();
        inbox.close();
        outbox.close();
    }

    private void tellClosed(CloseReason why) {
        if (handler != null) {
            try {
                handler.onClosed(this, why);
            } catch (RuntimeException bug) {
                LOG.error("{}: internal error after close; please report this bug", name, bug);
            }
        }
        if (pong != null) {
            pong.complete(false);
        }
    }

    private void onLoop(Runnable task) {
        if (loop.isHere()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    // ---- what is known of it ----

    public boolean isClosed() {
        return closed;
    }

    /** Whether the other side has stopped sending, even if the handler is paused and does not know yet. It has usually exited. Thread-safe. */
    public boolean hasEnded() {
        return closed || inbox.hasEnded();
    }

    /** Runs {@code task} on this connection's loop, later. */
    public void execute(Runnable task) {
        loop.execute(task);
    }

    /** Runs {@code task} on this connection's loop after a time. */
    public void executeIn(int delayMs, Runnable task) {
        loop.eventLoop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    /** This connection's loop, as something that runs tasks; the same object for all connections of a loop. */
    public Executor loopExecutor() {
        return loop.eventLoop();
    }

    /** The same for tasks that wait until the loop has read its sockets. In a recording they do not, because the order must not depend on time. */
    public Executor nextPassExecutor() {
        return tape.isLive() ? loop::executeInNextPass : loop.eventLoop();
    }

    /** Whether the calling thread is this connection's loop. */
    public boolean isOnLoop() {
        return loop.isHere();
    }

    /** The subject common name of the certificate that the other side proved to hold; null without TLS or certificate. */
    public String peerCommonName() {
        return peerCommonName;
    }

    /** The hash code of the issuer's name in the other side's certificate; 0 without one. */
    public int peerIssuer() {
        return peerIssuer;
    }

    /** What the other side's certificate says about its being a server of the databases. */
    public ServerProof serverProof() {
        return serverProof;
    }

    /** The name in the other side's certificate, or its program if it is local; empty if neither is known. Safe to print. */
    public String clientName() {
        return clientName.text(peerCommonName);
    }

    /** Who the other side is, for the records of its transactions. */
    public String clientIdentity() {
        return clientName.identity(peerCommonName);
    }

    /** Counts time that a thread has spent on this connection's requests or updates. From any thread. */
    public void addWork(long durationNs) {
        workNs.addAndGet(durationNs);
    }

    /** Wraps a task so that its time is counted. */
    public Runnable timed(Runnable task) {
        return () -> {
            long startNs = System.nanoTime();
            task.run();
            addWork(System.nanoTime() - startNs);
        };
    }

    /** All time that has been counted. It is elapsed time, which exceeds CPU time on an overloaded machine. */
    public long workNs() {
        return workNs.get();
    }

    /** How long ago, in milliseconds, the connection was made. */
    public long ageMs() {
        return IoLoop.nowMs() - connectedAtMs;
    }

    /** Bytes received so far; exact on the loop only. */
    public long receivedBytes() {
        return receiver.bytes();
    }

    /** Whether a part of a message has come in, or a long one that is still being checked. Exact on the loop only. */
    public boolean isReceiving() {
        return inbox.isReceiving();
    }

    /** Whether complete requests have come in whose replies have not left yet. On the loop. */
    boolean owesReplies() {
        return handler != null && !closed && !inbox.isInsideMessage() && (inbox.hasMessages() || handler.owesReplies() || queuedBytes() > 0);
    }

    /** Whether a reply to a probe would stay unread, through no fault of the other side. On the loop. */
    boolean isDeaf() {
        return inbox.isStopped();
    }

    /** Bytes that the system has taken so far; exact on the loop only. */
    public long sentBytes() {
        return outbox.queue().sentBytes();
    }

    Reconnect reconnect() {
        return reconnect;
    }

    Channel channel() {
        return channel;
    }
}
