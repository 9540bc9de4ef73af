package dev.understudy.net.rpc;

import dev.understudy.net.socket.HostNames;
import dev.understudy.net.socket.SocketFile;
import dev.understudy.net.socket.UnixAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a member listens for the others, as soon as it can: when a host boots, the address may not be there yet, or its name not be known. Each connection has
 * a thread.
 */
public final class Port implements Network.Listener {
    private static final int RETRY_MS = 1_000;
    /** How many may be connected without having shown who they are. One more takes the place of the oldest, so that strangers keep no member out. */
    static final int GREETING_LIMIT_CONNECTIONS = 64;
    private static final int LIMIT_CONNECTIONS = 512;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Address address;
    private final Path runDirectory;
    private final Credentials credentials;
    private final Service service;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final Queue<Link> greeting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean hasReportedStranger = new AtomicBoolean();
    private volatile boolean isClosed;
    private volatile Thread acceptor;
    private volatile IOException obstacle;
    private ServerSocketChannel listener;

    /** Serves a connection whose handshake is complete, until it ends. */
    interface Service {
        void serve(Link link) throws IOException;
    }

    private interface Attempt {
        void run() throws IOException;
    }

    /** @param credentials null for no TLS */
    public Port(Address address, Path runDirectory, Credentials credentials, Responder responder) {
        this(address, runDirectory, credentials, (Link link) -> answerInTurn(link, responder));
    }

    Port(Address address, Path runDirectory, Credentials credentials, Service service) {
        this.address = address;
        this.runDirectory = runDirectory;
        this.credentials = credentials;
        this.service = service;
    }

    /** Whether a member could listen at an address now. */
    public static boolean isPossible(String address) {
        return failure(() -> probe(new Address(address))) == null;
    }

    /** Throws the reason if a member could not listen at an address now. */
    public static void requirePossible(String address) throws IOException {
        probe(new Address(address));
    }

    /** The same for a member that will stop listening at its present address, which may be another name of the same socket. */
    public static void requirePossible(String address, String present, Path runDirectory) throws IOException {
        Address next = new Address(address);
        Address last = new Address(present);
        if (next.isUnix() && (Files.exists(next.file(runDirectory)) || !Files.isWritable(next.file(runDirectory).toAbsolutePath().getParent()))) {
            throw new IOException(Files.exists(next.file(runDirectory)) ? "the file already exists" : "its directory is missing or not writable");
        }
        boolean keepsPort = !next.isUnix() && !last.isUnix() && next.port() == last.port();
        probe(keepsPort ? new Address(address.substring(0, address.lastIndexOf(':')) + ":0") : next);
    }

    /** Returns when a member can listen at its address, which may change meanwhile. */
    public static void await(Supplier<String> address) throws InterruptedException {
        persist(address.get(), () -> probe(new Address(address.get())));
    }

    /** The files of UNIX sockets are where the server is, so there is nothing to wait for. */
    private static void probe(Address address) throws IOException {
        if (!address.isUnix()) {
            try (ServerSocketChannel socket = ServerSocketChannel.open()) {
                socket.bind(address.socket());
            }
        }
    }

    private static IOException failure(Attempt attempt) {
        try {
            attempt.run();
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /** Tries again and again; says only once why it does not work. */
    private static void persist(String address, Attempt attempt) throws InterruptedException {
        IOException failure = failure(attempt);
        if (failure != null && !Thread.currentThread().isInterrupted()) {
            String hint = address.startsWith("unix:") ? "the socket's directory is writable, and the server is below its limit on open files"
                    : failure instanceof BindException || HostNames.isNotUp(failure) ? "this host has the address and that no other process uses it"
                    : "the server is below its limit on open files";
            LOG.warn("{}: listen failed ({}); retrying automatically; check that {}", address, failure.getMessage(), hint);
        }
        while (failure != null) {
            Thread.sleep(RETRY_MS);
            failure = failure(attempt);
        }
    }

    /** Returns after the first attempt to listen, whether that worked or not. */
    @Override
    public void open() {
        boolean isBound = failure(this::bind) == null;
        acceptor = Thread.ofPlatform().daemon().name("raft-listen").start(() -> {
            try {
                if (!isBound) {
                    persist(address.text(), this::bind);
                }
                try (ServerSocketChannel bound = listener) {
                    while (!isClosed) {
                        persist(address.text(), () -> admit(new Link(bound.accept())));
                    }
                }
            } catch (InterruptedException | IOException closing) {
                LOG.debug("{}: stopped listening", address.text());
            }
        });
    }

    /** Why the port does not listen yet; or null. */
    IOException obstacle() {
        return obstacle;
    }

    private void bind() throws IOException {
        listener = address.isUnix() ? ServerSocketChannel.open(StandardProtocolFamily.UNIX) : ServerSocketChannel.open();
        try {
            if (address.isUnix()) {
                bind(address.file(runDirectory));
            } else {
                InetSocketAddress own = address.socket();
                // Without credentials, listening on every address would let strangers act as members.
                listener.bind(credentials != null && HostNames.isPlaceholder(address.host(), own.getAddress()) ? new InetSocketAddress(own.getPort()) : own);
            }
            obstacle = null;
        } catch (IOException e) {
            obstacle = e;
            listener.close();
            throw e;
        }
    }

    private void bind(Path file) throws IOException {
        SocketFile.unlink(file);
        try (UnixAddress place = UnixAddress.of(file)) {
            listener.bind(UnixDomainSocketAddress.of(place.address().path()));
        } catch (IOException e) {
            throw new IOException(file + ": binding failed: " + e.getMessage(), e);
        }
        SocketFile.restrict(file);
    }

    private void admit(Link link) {
        if (links.size() >= LIMIT_CONNECTIONS) {
            link.close();
            return;
        }
        Link oldest = greeting.size() < GREETING_LIMIT_CONNECTIONS ? null : greeting.poll();
        if (oldest != null) {
            oldest.close();
        }
        greeting.add(link);
        links.add(link);
        Link.THREADS.execute(() -> greet(link));
    }

    private void greet(Link link) {
        try {
            int first = link.firstByte();
            if (first == Link.GREETING) {
                link.greet(credentials);
                link.begin(credentials, false);
                greeting.remove(link);
                link.limitSilence(Link.IDLE_LIMIT_MS);
                service.serve(link);
            } else if (first >= 0 && !hasReportedStranger.getAndSet(true)) {
                LOG.warn("{}: closed a connection that does not speak the members' protocol, and will not log further ones; if a member runs an "
                        + "earlier release, upgrade it; otherwise check that no client uses this port", address.text());
            }
        } catch (IOException e) {
            LOG.debug("{}: a connection has ended: {}", address.text(), e.toString());
        } finally {
            greeting.remove(link);
            links.remove(link);
            link.close();
        }
    }

    private static void answerInTurn(Link link, Responder responder) throws IOException {
        boolean isOfLeader = false;
        try (link) {
            while (true) {
                Link.Frame request = link.read();
                Call call = Call.of(request.kind());
                isOfLeader |= call == Call.APPEND;
                responder.around(call, () -> send(link, Answers.await(responder, call, request.body())));
            }
        } finally {
            if (isOfLeader) {
                responder.leaderDisconnected();
            }
        }
    }

    private static void send(Link link, Link.Frame answer) {
        try {
            link.write(answer.kind(), answer.body());
        } catch (IOException gone) {
            link.close();
        }
    }

    /** Returns when the address is free. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (acceptor != null) {
            acceptor.interrupt();
            try {
                acceptor.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            acceptor = null;
            if (address.isUnix()) {
                SocketFile.unlink(address.file(runDirectory));
            }
        }
        links.forEach(Link::close);
    }
}
