package dev.understudy.net.group;

import dev.understudy.net.socket.SystemErrors;
import dev.understudy.net.socket.TcpOptions;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** All connections of this member that carry messages of JGroups, and how such connections are made. Any thread may call. */
final class Links {
    /** How long a member's host may take to accept a connection. */
    static final int CONNECT_LIMIT_MS = 400;

    private final Handshake handshake;
    private final Greeting greeting;
    private final int handshakeMs;
    private final ScheduledExecutorService timer;
    private final RepeatedWarnings complaints;
    private final Consumer<Incarnation> onEnd;
    private final Set<LinkSocket> open = new HashSet<>();
    private boolean isClosed;

    /**
     * @param greeting what this member says on such a connection
     * @param onEnd hears which run of a member has ended a connection; must not wait
     */
    Links(Handshake handshake, Greeting greeting, int handshakeMs, ScheduledExecutorService timer, RepeatedWarnings complaints, Consumer<Incarnation> onEnd) {
        this.handshake = handshake;
        this.greeting = greeting;
        this.handshakeMs = handshakeMs;
        this.timer = timer;
        this.complaints = complaints;
        this.onEnd = onEnd;
    }

    /** Connects a socket and makes sure of the other side. */
    Handshake.Opened dial(Socket plain, SocketAddress to) throws IOException {
        Handshake.Opened opened = dial(plain, to, greeting, CONNECT_LIMIT_MS, handshakeMs);
        if (opened.answer().isRefusal()) {
            plain.close();
            complaints.about(to.toString(), opened.answer().name() + " at " + text(to) + " refuses this server: " + opened.answer().refusal());
            throw new IOException(opened.answer().refusal());
        }
        complaints.settle(to.toString());
        return opened;
    }

    /** The same with a greeting of another kind; the answer may be a refusal. */
    Handshake.Opened dial(Socket plain, SocketAddress to, Greeting said, int connectLimitMs, int handshakeLimitMs) throws IOException {
        TcpOptions.apply(plain);
        try {
            plain.connect(to, connectLimitMs);
        } catch (IOException | RuntimeException problem) {
            plain.close();
            throw problem;
        }
        ScheduledFuture<?> deadline = timer.schedule(() -> closeQuietly(plain), handshakeLimitMs, TimeUnit.MILLISECONDS);
        try {
            return handshake.dial(plain, said);
        } catch (IOException | RuntimeException problem) {
            boolean wasClosed = plain.isClosed();
            closeQuietly(plain);
            if (wasClosed && deadline.getDelay(TimeUnit.NANOSECONDS) <= 0) {
                throw new SocketTimeoutException("no answer within " + handshakeLimitMs + " ms");
            } else if (problem instanceof SSLHandshakeException
                    && !(problem.getCause() instanceof EOFException || problem.getCause() instanceof SocketException)) {
                complaints.about(to.toString(), "the server at " + text(to) + " fails the TLS handshake (" + problem.getMessage()
                        + "); either all members need valid certificates from the same CA, or none may have one; on both, run: understudy check");
            } else if (!wasClosed) {
                complaints.about(to.toString(), "a connection to the group member at " + text(to) + " failed: " + SystemErrors.text(problem)
                        + (problem instanceof SocketException || problem instanceof SSLException ? "; if this repeats, run there: understudy check" : ""));
            }
            throw problem;
        } finally {
            deadline.cancel(false);
        }
    }

    /** Counts a connection as open; false when there are to be none any more, and it was closed. */
    boolean add(LinkSocket link) throws IOException {
        synchronized (open) {
            if (!isClosed) {
                return open.add(link);
            }
        }
        link.close();
        return false;
    }

    void remove(LinkSocket link) {
        synchronized (open) {
            open.remove(link);
        }
    }

    /** The other side has ended a connection. */
    void endedByOther(LinkSocket link) {
        boolean isNews;
        synchronized (open) {
            isNews = open.remove(link) && !isClosed;
        }
        if (isNews) {
            onEnd.accept(link.other());
        }
    }

    /** For how long nothing came from a run of a member on any connection; as good as for ever when there is none. */
    long silentNanos(Incarnation run, long nowNanos) {
        long silent = Long.MAX_VALUE;
        synchronized (open) {
            for (LinkSocket link : open) {
                if (link.other().equals(run)) {
                    silent = Math.min(silent, nowNanos - link.heardNanos());
                }
            }
        }
        return silent;
    }

    /** The run of a member that this one has a connection with, or {@link Incarnation#NONE}. */
    Incarnation linked(String name) {
        synchronized (open) {
            for (LinkSocket link : open) {
                if (link.other().isOf(name)) {
                    return link.other();
                }
            }
        }
        return Incarnation.NONE;
    }

    /** Closes all connections, and each that is still made. */
    void close() {
        Collection<LinkSocket> all;
        synchronized (open) {
            isClosed = true;
            all = Set.copyOf(open);
        }
        all.forEach(Links::closeQuietly);
    }

    static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException gone) {
            // There is nothing left to close.
        }
    }

    static String text(SocketAddress address) {
        return address instanceof InetSocketAddress place
                ? new MemberAddress("", place.getHostString(), place.getPort()).place() : address.toString();
    }
}
