package dev.understudy.net.group;

import dev.understudy.net.socket.TcpOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where others knock. JGroups takes it for its listening socket; {@link #accept} gives it only connections whose other side has proved that it is a
 * member and wants to exchange messages. Strangers cost at most {@link #HANDSHAKES_LIMIT} handshakes at a time and never hold up members'
 * connections that are open.
 */
final class GroupPort extends ServerSocket {
    private static final Logger LOG = LoggerFactory.getLogger("group");
    /** So many may be proving themselves at a time; more are closed at once. */
    static final int HANDSHAKES_LIMIT = 64;
    /** And so many of one host. */
    static final int HANDSHAKES_OF_ONE_HOST_LIMIT = 24;
    private static final int ADMITTED_LIMIT = 64;
    private static final int BACKLOG = 64;
    private static final long ACCEPT_RETRY_MS = 100;

    private final Handshake handshake;
    private final int handshakeMs;
    private final BiFunction<Greeting, Socket, GreetingAnswer> reception;
    private final ScheduledExecutorService timer;
    private final RepeatedWarnings complaints;
    private final BlockingQueue<LinkSocket> admitted = new LinkedBlockingQueue<>(ADMITTED_LIMIT);
    private final Map<InetAddress, Integer> knocking = new HashMap<>();
    private int knockers;
    private volatile Links links;

    /**
     * Binds the port, and does not listen to anybody before {@link #open}.
     *
     * @param reception answers a member, on a thread that may wait
     */
    GroupPort(InetSocketAddress own, Handshake handshake, int handshakeMs, BiFunction<Greeting, Socket, GreetingAnswer> reception,
            ScheduledExecutorService timer, RepeatedWarnings complaints) throws IOException {
        this.handshake = handshake;
        this.handshakeMs = handshakeMs;
        this.reception = reception;
        this.timer = timer;
        this.complaints = complaints;
        setReuseAddress(true);
        try {
            bind(own, BACKLOG);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Begins to answer. */
    void open(Links counted) {
        links = counted;
        Thread.ofPlatform().name("group-door").daemon().start(this::admitAll);
    }

    private void admitAll() {
        while (!isClosed()) {
            try {
                Socket socket = super.accept();
                if (!begin(socket.getInetAddress())) {
                    Links.closeQuietly(socket);
                    continue;
                }
                // A handshake on a virtual thread would keep its carrier from the heartbeats.
                Thread.ofPlatform().daemon().name("group-reception").start(() -> {
                    try {
                        admit(socket);
                    } finally {
                        end(socket.getInetAddress());
                    }
                });
            } catch (IOException problem) {
                if (!isClosed()) {
                    complaints.about("door", "cannot accept connections from group members: " + problem.getMessage()
                            + "; retrying; if this persists, check the server's limit on open files");
                    pause();
                }
            }
        }
    }

    private static void pause() {
        try {
            Thread.sleep(ACCEPT_RETRY_MS);
        } catch (InterruptedException nobodyDoes) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean begin(InetAddress host) {
        synchronized (knocking) {
            int ofHost = knocking.getOrDefault(host, 0);
            if (knockers >= HANDSHAKES_LIMIT || ofHost >= HANDSHAKES_OF_ONE_HOST_LIMIT) {
                return false;
            }
            knockers++;
            knocking.put(host, ofHost + 1);
            return true;
        }
    }

    private void end(InetAddress host) {
        synchronized (knocking) {
            knockers--;
            knocking.computeIfPresent(host, (key, count) -> count == 1 ? null : count - 1);
        }
    }

    private void admit(Socket socket) {
        InetSocketAddress from = (InetSocketAddress) socket.getRemoteSocketAddress();
        ScheduledFuture<?> deadline;
        try {
            deadline = timer.schedule(() -> Links.closeQuietly(socket), handshakeMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException ending) {
            Links.closeQuietly(socket);
            return;
        }
        boolean kept = false;
        try {
            TcpOptions.apply(socket);
            Greeting[] greeting = new Greeting[1];
            GreetingAnswer[] answer = new GreetingAnswer[1];
            var secured = handshake.accept(socket, said -> {
                greeting[0] = said;
                answer[0] = reception.apply(said, socket);
                return answer[0];
            });
            deadline.cancel(false);
            if (greeting[0].purpose() == Greeting.Purpose.CHANNEL && !answer[0].isRefusal()) {
                LinkSocket link = new LinkSocket(links, socket, secured, greeting[0].incarnation());
                kept = links.add(link) && admitted.offer(link);
                if (!kept) {
                    link.close();
                }
            }
        } catch (Handshake.StrangerException stranger) {
            complaints.aboutStranger("connection from " + Links.text(from) + " refused: " + stranger.getMessage());
        } catch (IOException | RuntimeException problem) {
            LOG.debug("group handshake with {} failed: {}", from, problem.toString());
        } finally {
            deadline.cancel(false);
            if (!kept) {
                Links.closeQuietly(socket);
            }
        }
    }

    /** JGroups wants to bind what it is given; the port is bound already. */
    @Override
    public void bind(SocketAddress place, int backlog) throws IOException {
        if (!isBound()) {
            super.bind(place, backlog);
        }
    }

    /** The next connection of a member. */
    @Override
    public Socket accept() throws IOException {
        try {
            LinkSocket next = admitted.take();
            if (isClosed()) {
                next.close();
                throw new SocketException("Socket closed");
            }
            return next;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new SocketException("Socket closed");
        }
    }
}
