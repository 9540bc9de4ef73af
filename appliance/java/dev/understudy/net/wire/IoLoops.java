package dev.understudy.net.wire;

import dev.understudy.base.memory.Use;
import dev.understudy.base.replay.Tape;
import dev.understudy.net.socket.NettyProperties;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The threads that do all network I/O of the process, with what its connections share: limits, counts, and a few background threads
 * for what would hold a loop up (very long messages to check, certificates to read, handshakes to calculate). Any thread may call.
 */
public final class IoLoops implements AutoCloseable {
    static final int BACKGROUND_THREADS = 2;
    private static final int BACKGROUND_IDLE_SECONDS = 10;
    /** Each loop matches and encodes every commit for its own clients, so more loops gain little. */
    private static final int LIMIT_LOOPS = 8;

    static {
        NettyProperties.set();
    }

    private final WireLimits limits;
    private final Tape tape;
    private final LoopGroup clients;
    /** The same as the clients' while there is a recording to make or to replay. */
    private final LoopGroup replication;
    private final List<IoLoop> loops;
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicLong unixConnections = new AtomicLong();
    private ThreadPoolExecutor background;
    private HandshakeQueue handshakes;

    /** Starts loops with the default limits. */
    public IoLoops(int count) {
        this(count, WireLimits.defaults());
    }

    /**
     * Starts loops.
     *
     * @param count how many for clients; each is a daemon thread named {@code io-N}
     */
    public IoLoops(int count, WireLimits limits) {
        this(count, limits, Tape.NONE);
    }

    /**
     * Starts loops.
     *
     * @param wanted how many for clients, unless there is a recording to make or to replay: then it is one, so that things happen one after the other
     */
    public IoLoops(int wanted, WireLimits limits, Tape tape) {
        this.limits = limits;
        this.tape = tape;
        this.clients = new LoopGroup(tape.isLive() ? wanted : 1, "io");
        this.replication = tape.isLive() ? new LoopGroup(1, "io-replication") : clients;
        this.loops = Stream.concat(clients.all().stream(), replication.all().stream()).toList();
        if (!tape.isLive()) {
            SingleThreadEventExecutor only = (SingleThreadEventExecutor) clients.first().eventLoop();
            tape.attach(only, only::pendingTasks);
        }
    }

    /** How many loops serve clients on a machine. The other half of its cores is for handshakes, downloads, the writers and the collector. */
    public static int countFor(int cores) {
        return Math.clamp(cores / 2, 1, LIMIT_LOOPS);
    }

    public WireLimits limits() {
        return limits;
    }

    /** Where what comes in comes from. */
    Tape tape() {
        return tape;
    }

    /** One of the clients' loops, as something that runs tasks. */
    public Executor executor() {
        return clients.first().eventLoop();
    }

    /** A new executor on the loop of replication, with the guarantees of {@link OrderedTasks}. */
    public Executor newOrderedExecutor() {
        return new OrderedTasks(replication.first());
    }

    /** The loop for a new client, in turn. */
    IoLoop nextLoop() {
        return clients.next();
    }

    IoLoop loopOf(EventLoop eventLoop) {
        for (IoLoop loop : loops) {
            if (loop.eventLoop() == eventLoop) {
                return loop;
            }
        }
        throw new IllegalArgumentException("the event loop does not belong to this group of I/O loops");
    }

    /** Whether the calling thread is one of the loops, which must not wait for anything. */
    boolean isLoopThread() {
        for (IoLoop loop : loops) {
            if (loop.isHere()) {
                return true;
            }
        }
        return false;
    }

    LoopGroup clients() {
        return clients;
    }

    /** The one loop that carries the connections between servers, and no client's. */
    LoopGroup replication() {
        return replication;
    }

    /** How many accepted connections are open. */
    public int acceptedConnections() {
        return connections.get();
    }

    /** Counts one more accepted connection, unless there are as many as are allowed. */
    boolean admit() {
        if (connections.incrementAndGet() > limits.connections() || lacksMemory()) {
            connections.decrementAndGet();
            return false;
        }
        return true;
    }

    boolean isFull() {
        return connections.get() >= limits.connections() || lacksMemory();
    }

    boolean lacksMemory() {
        return limits.budget().bytes(Use.CONNECTIONS) > limits.budget().singleLimitBytes();
    }

    void release() {
        connections.decrementAndGet();
    }

    /** Accepted UNIX sockets have no address of their own, so they are numbered. */
    String nextUnixName() {
        return "unix#" + unixConnections.getAndIncrement();
    }

    /** Threads for work that may block or take long; made when first used, gone when idle. */
    public synchronized Executor background() {
        if (background == null) {
            background = newPool(BACKGROUND_THREADS, "io-background");
        }
        return background;
    }

    /** Handshakes have threads of their own, so that a storm of them holds up nothing else. These end when they are idle. */
    synchronized HandshakeQueue handshakes() {
        if (handshakes == null) {
            handshakes = new HandshakeQueue(newPool(Runtime.getRuntime().availableProcessors(), "tls-handshake"));
        }
        return handshakes;
    }

    /** The queue needs no bound of its own: a connection has at most one message or handshake in it. */
    private static ThreadPoolExecutor newPool(int threads, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, BACKGROUND_IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                new DefaultThreadFactory(name, true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Where very long messages are checked. */
    Executor checkers() {
        return tape.isLive() ? background() : Runnable::run;
    }

    /** Runs a resolver on a thread of its own: when the name service hangs, nothing else may hang with it. One a remote at most. */
    void resolve(Runnable resolver) {
        Thread.ofPlatform().daemon().name("dns_resolve").start(resolver);
    }

    /** Stops the loops and closes every connection that is still open, without ceremony. */
    @Override
    public void close() {
        ExecutorService threads;
        synchronized (this) {
            threads = background;
        }
        if (threads != null) {
            threads.shutdownNow();
        }
        for (LoopGroup group : List.of(replication, clients)) {
            group.netty().shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
        }
    }
}
