package dev.understudy.net.rpc;

import dev.understudy.net.socket.TcpOptions;
import dev.understudy.net.socket.UnixAddress;
import dev.understudy.net.tls.TlsChannel;
import dev.understudy.net.tls.TlsEngines;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLHandshakeException;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection between two members. Each side begins with {@link #GREETING}, its version and whether TLS follows, the caller first. Then come frames:
 * a byte for the kind, four for the length, and the body. One thread may read while another writes.
 */
final class Link implements Closeable {
    /** With this byte neither HTTP/2 nor TLS begins. */
    static final byte GREETING = 'U';
    static final int ANSWER = '+';
    /** The body is the reason. */
    static final int REFUSAL = '-';
    /** The same for a call that cannot be taken now. Only on a {@link SharedConnection}. */
    static final int UNAVAILABLE = '?';

    /** How long a host may take to accept a connection. Its kernel does that, however busy the process is. */
    static final int CONNECT_LIMIT_MS = 3_000;

    /** The first handshake of a process with a twentieth of a core takes many seconds, and another attempt would be no faster. */
    static final int HANDSHAKE_LIMIT_MS = 30_000;

    /** For all work on connections. They are never interrupted, which would close a socket. */
    static final ExecutorService THREADS = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("member-link").factory());
    /** A connection on which nothing is called is kept for so long. */
    static final int IDLE_LIMIT_MS = 60_000;

    static final int NO_LIMIT = Integer.MAX_VALUE;

    /** A slow process's kernel answers these probes, and a host that has restarted resets the connection. So long limits wait only for a live process. */
    private static final int KEEPALIVE_SECONDS = 2;

    /** Later versions are to speak as the lower of the two. */
    private static final byte VERSION = 1;
    /** Three are used, and the rest are zero. */
    private static final int GREETING_BYTES = 8;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;
    private static final int PART_BYTES = 64 << 10;
    private static final int WATCH_PERIOD_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger("raft");
    private static final Set<Link> WATCHED = ConcurrentHashMap.newKeySet();

    static {
        // A limit on each read would triple the system calls, and writes can have none.
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("raft-silence").factory())
                .scheduleWithFixedDelay(() -> WATCHED.forEach(Link::watch), WATCH_PERIOD_MS, WATCH_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private final SocketChannel channel;
    private final AtomicInteger silentMs = new AtomicInteger();
    private volatile int limitMs = HANDSHAKE_LIMIT_MS;
    private DataInputStream in;
    private OutputStream out;
    private volatile TlsChannel tls;
    private volatile boolean isGreeted;

    record Frame(int kind, byte[] body) {}

    Link(SocketChannel channel) {
        this.channel = channel;
        this.in = new DataInputStream(Channels.newInputStream(channel));
        this.out = Channels.newOutputStream(channel);
        WATCHED.add(this);
    }

    /** One that is not connected yet, and can be closed while it connects. */
    static Link toward(Address address) throws IOException {
        return new Link(address.isUnix() ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open());
    }

    /**
     * Connects, and completes the handshake.
     *
     * @param credentials null for no TLS
     */
    void dial(Address address, Path runDirectory, Credentials credentials) throws IOException {
        try {
            connect(address, runDirectory);
            greet(credentials);
            int first = firstByte();
            if (first != GREETING) {
                throw first < 0 ? new EOFException("the other side closed the connection; if this repeats, check that this is the address of a member")
                        : new ProtocolException("the other side does not speak the members' protocol; check that this is the address of a member, "
                                + "and that it runs the same release");
            }
            begin(credentials, true);
            limitSilence(HANDSHAKE_LIMIT_MS);
        } catch (IOException e) {
            close();
            throw hasTimedOut() ? new SocketTimeoutException(address.text() + " does not answer") : e;
        }
    }

    void connect(Address address, Path runDirectory) throws IOException {
        limitSilence(CONNECT_LIMIT_MS);
        if (address.isUnix()) {
            try (UnixAddress file = UnixAddress.of(address.file(runDirectory))) {
                channel.connect(UnixDomainSocketAddress.of(file.address().path()));
            }
        } else {
            channel.connect(address.socket());
        }
        limitSilence(HANDSHAKE_LIMIT_MS);
    }

    /** Whether the other side ends a new connection within a time, before anything was sent. */
    boolean endsWithin(int ms) throws IOException {
        try (Selector selector = Selector.open()) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            return selector.select(ms) > 0;
        }
    }

    /** @param credentials null for no TLS */
    void greet(Credentials credentials) throws IOException {
        TcpOptions.apply(channel);
        if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true).setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS)
                    .setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_SECONDS);
        }
        out.write(Arrays.copyOf(new byte[] {GREETING, VERSION, (byte) (credentials == null ? 0 : 1)}, GREETING_BYTES));
    }

    /** The first byte that the other side says; -1 when it hangs up instead. */
    int firstByte() throws IOException {
        return in.read();
    }

    /**
     * Goes on after the first byte of a greeting, until frames can follow.
     *
     * @param credentials null for no TLS
     */
    void begin(Credentials credentials, boolean isCaller) throws IOException {
        byte[] rest = new byte[GREETING_BYTES - 1];
        in.readFully(rest);
        isGreeted = true;
        if ((rest[1] == 0) != (credentials == null)) {
            throw new SSLHandshakeException(credentials == null ? "the peer requires a secret or a certificate" : "the peer has no secret or certificate");
        }
        InputStream source = in;
        if (credentials != null) {
            String host = ((InetSocketAddress) channel.getRemoteAddress()).getAddress().getHostAddress();
            TlsEngines engines = credentials.engines().get();
            tls = new TlsChannel(channel, isCaller ? engines.connect(host) : engines.accept(host));
            tls.handshake();
            source = Channels.newInputStream(tls);
            out = Channels.newOutputStream(tls);
        }
        in = new DataInputStream(new BufferedInputStream(source));
    }

    /** Has the connection closed when no byte moves for so long. */
    void limitSilence(int ms) {
        silentMs.set(0);
        limitMs = ms;
    }

    /** Counts, and reads no clock: the time for which this process stood still is not the other side's. */
    private void watch() {
        if (limitMs != NO_LIMIT && silentMs.addAndGet(WATCH_PERIOD_MS) > limitMs) {
            close();
        }
    }

    void write(int kind, byte[] body) throws IOException {
        int first = Math.min(body.length, PART_BYTES);
        out.write(ByteBuffer.allocate(HEADER_BYTES + first).put((byte) kind).putInt(body.length).put(body, 0, first).array());
        for (int done = first; done < body.length; done += PART_BYTES) {
            silentMs.set(0);
            out.write(body, done, Math.min(PART_BYTES, body.length - done));
        }
    }

    /** Takes memory as the bytes come, whatever length the other side names. */
    Frame read() throws IOException {
        int kind = in.readUnsignedByte();
        int length = in.readInt();
        if (length < 0 || length > Call.LIMIT_BYTES) {
            throw new ProtocolException("the other side announced a message of " + Integer.toUnsignedString(length) + " bytes, but the limit is "
                    + Call.LIMIT_BYTES + "; check that it is an Understudy server of the same release");
        }
        byte[] body = new byte[Math.min(length, PART_BYTES)];
        for (int done = 0; done < length; done += PART_BYTES) {
            if (done == body.length) {
                body = Arrays.copyOf(body, Math.min(length, 2 * done));
            }
            in.readFully(body, done, Math.min(PART_BYTES, length - done));
            silentMs.set(0);
        }
        silentMs.set(0);
        return new Frame(kind, body);
    }

    boolean isGreeted() {
        return isGreeted;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** Whether it was closed because nothing came. */
    boolean hasTimedOut() {
        return silentMs.get() > limitMs;
    }

    @Override
    public void close() {
        WATCHED.remove(this);
        try (TlsChannel _ = tls) {
            channel.close();
        } catch (IOException e) {
            LOG.debug("cannot close a connection to a member: {}", e.getMessage());
        }
    }
}
