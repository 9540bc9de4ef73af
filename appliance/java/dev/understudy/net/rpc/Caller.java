package dev.understudy.net.rpc;

import dev.understudy.net.tls.TlsErrors;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import javax.net.ssl.SSLHandshakeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the member at one address, over as many connections as calls are under way. Any thread may call, and waits. */
public final class Caller implements Network.Peer {
    /** Of which the log has said that; they are called several times a second. */
    private static final Set<Address> REFUSING = ConcurrentHashMap.newKeySet();
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    /** A process that is ending closes its sockets one after the other, all within this time. */
    private static final int ENDING_MS = 30;

    private final Address address;
    private final Path runDirectory;
    private final Credentials credentials;
    private final Deque<Link> idle = new ConcurrentLinkedDeque<>();
    private final Set<Link> busy = ConcurrentHashMap.newKeySet();
    private final Backoff backoff = new Backoff(System::nanoTime);
    private volatile boolean isClosed;

    /** The present or last attempt to add an idle connection. Guarded by this object. */
    private CompletableFuture<Void> dialling = CompletableFuture.completedFuture(null);

    /** @param credentials null for no TLS */
    public Caller(Address address, Path runDirectory, Credentials credentials) {
        this.address = address;
        this.runDirectory = runDirectory;
        this.credentials = credentials;
    }

    /**
     * The answer to a request. An interrupt ends the wait.
     *
     * @throws IOException when there is none; the request may have arrived
     */
    public byte[] call(Call call, byte[] request) throws IOException {
        return call(call, request, () -> { });
    }

    /** @param meanwhile run before the answer is waited for, perhaps more than once */
    @Override
    public byte[] call(Call call, byte[] request, Runnable meanwhile) throws IOException {
        Link.Frame answer = overIdleLink(call, request, meanwhile);
        if (answer == null) {
            answer = exchange(connect(), call, request, meanwhile);
        }
        if (answer.kind() != Link.ANSWER) {
            throw new RefusedCallException(new String(answer.body(), StandardCharsets.UTF_8));
        }
        return answer.body();
    }

    /** Null when there is none, or its other end has gone meanwhile. */
    private Link.Frame overIdleLink(Call call, byte[] request, Runnable meanwhile) throws IOException {
        Link link = idle.pollLast();
        try {
            return link == null || !link.isOpen() ? null : exchange(link, call, request, meanwhile);
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            closeIdle();
            if (link.hasTimedOut()) {
                throw e;
            }
            return null;
        }
    }

    private Link.Frame exchange(Link link, Call call, byte[] request, Runnable meanwhile) throws IOException {
        Link.Frame answer;
        try {
            use(link);
            link.limitSilence(call.silenceLimitMs());
            link.write(call.code(), request);
            meanwhile.run();
            answer = link.read();
        } catch (IOException e) {
            throw giveUp(link, e);
        }
        release(link);
        return answer;
    }

    private void release(Link link) {
        link.limitSilence(Link.IDLE_LIMIT_MS);
        busy.remove(link);
        idle.addLast(link);
        if (isClosed) {
            closeIdle();
        }
    }

    private void use(Link link) throws IOException {
        busy.add(link);
        if (isClosed) {
            throw new IOException(address.text() + ": connection closed");
        }
    }

    private IOException giveUp(Link link, IOException cause) {
        busy.remove(link);
        link.close();
        return link.hasTimedOut() ? new SocketTimeoutException(address.text() + " does not answer") : cause;
    }

    /** The handshake continues if the wait for it ends, and a later call uses its connection. */
    private Link connect() throws IOException {
        while (true) {
            Answers.await(dial(), Link.CONNECT_LIMIT_MS, address.text() + " does not answer");
            Link link = idle.pollLast();
            if (link != null) {
                return link;
            }
        }
    }

    private synchronized CompletableFuture<Void> dial() {
        if (dialling.isDone() && (!dialling.isCompletedExceptionally() || backoff.remainingNs() == 0)) {
            CompletableFuture<Void> attempt = new CompletableFuture<>();
            dialling = attempt;
            backoff.began();
            Link.THREADS.execute(() -> {
                try {
                    addIdle();
                    attempt.complete(null);
                } catch (IOException | RuntimeException e) {
                    attempt.completeExceptionally(e);
                }
            });
        }
        return dialling;
    }

    private void addIdle() throws IOException {
        Link link = Link.toward(address);
        try {
            use(link);
            link.dial(address, runDirectory, credentials);
        } catch (SSLHandshakeException e) {
            backoff.failed();
            if (REFUSING.add(address)) {
                LOG.warn("{} and this server do not accept each other as members: {}; {}", address.text(), TlsErrors.text(e),
                        credentials == null || credentials.isSecret() ? "give all members the same secret file, from which they derive their certificates"
                                : "both need valid certificates from the same CA, with names in --ssl-server-certificates if that is set");
            }
            throw giveUp(link, e);
        } catch (IOException e) {
            throw giveUp(link, e);
        }
        backoff.reset();
        REFUSING.remove(address);
        release(link);
    }

    /** Opens a connection and completes its handshake, without making a call. */
    public void handshake() throws IOException {
        Answers.await(dial(), Link.HANDSHAKE_LIMIT_MS, address.text() + " does not answer");
    }

    /** Whether the member's host says that nobody listens at the address. Of a host that is silent nothing is known. A member that runs is dialled once. */
    @Override
    public boolean isRefused() {
        try (Link first = Link.toward(address); Link second = Link.toward(address)) {
            first.connect(address, runDirectory);
            if (first.endsWithin(ENDING_MS)) {
                second.connect(address, runDirectory);
            }
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException || address.isUnix() && e instanceof SocketException;
        }
    }

    @Override
    public void closeIdle() {
        for (Link link = idle.poll(); link != null; link = idle.poll()) {
            link.close();
        }
    }

    /** Calls that are under way fail. */
    @Override
    public void close() {
        isClosed = true;
        busy.forEach(Link::close);
        closeIdle();
    }
}
