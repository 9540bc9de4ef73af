package dev.understudy.net.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The one {@link SharedConnection} to an address. A call opens it if need be, and a {@linkplain #keep kept} link reopens it by itself.
 * Calls never add connections, and never end a handshake: between two attempts they fail with the reason of the last. Thread-safe.
 */
public final class SharedLink implements Closeable {
    private static final Observer NOBODY = new Observer() { };

    private final Address address;
    private final Credentials credentials;
    private final Backoff backoff = new Backoff(System::nanoTime);
    private volatile Observer observer = NOBODY;
    private volatile boolean isRefused;

    /** The present or last attempt; null while no thread works for this link. Guarded by this object, as are the fields that follow. */
    private CompletableFuture<SharedConnection> attempt;
    private Link link;
    private boolean isClosed;

    /** Called on the link's thread, and must not block. */
    public interface Observer {
        default void opened(SharedConnection connection) {}

        /** An exception closes the connection. */
        default void noticed(byte[] notice) throws IOException {}

        /** An attempt has failed, or the connection has ended. */
        default void failed(IOException reason) {}
    }

    public SharedLink(Address address, Credentials credentials) {
        this.address = address;
        this.credentials = credentials;
    }

    /** Keeps the connection open from now on. Call before the first request. */
    public void keep(Observer kept) {
        observer = kept;
        connection();
    }

    /** Ends the pause before the next attempt, because the other side is known to run. */
    public synchronized void hurry() {
        backoff.reset();
        notifyAll();
    }

    /** Whether the last attempt showed that nothing listens at the address. */
    public boolean isRefused() {
        return isRefused;
    }

    /** Whether the other side has begun the handshake of the present connection. */
    public synchronized boolean hasAnswered() {
        return link != null && link.isOpen() && link.isGreeted();
    }

    /** Blocks until the answer has come, or the call's time limit has passed. */
    public byte[] call(Call call, byte[] request) throws IOException {
        return await(call, request(call, request));
    }

    /** Blocks while the connection is being opened. */
    CompletableFuture<byte[]> request(Call call, byte[] request) throws IOException {
        return Answers.await(connection(), call.silenceLimitMs(), address.text() + " does not answer").request(call, request);
    }

    byte[] await(Call call, CompletableFuture<byte[]> answer) throws IOException {
        try {
            return Answers.await(answer, call.silenceLimitMs(), address.text() + " does not answer");
        } finally {
            answer.cancel(false);
        }
    }

    private synchronized CompletableFuture<SharedConnection> connection() {
        if (isClosed) {
            return CompletableFuture.failedFuture(new ClosedChannelException());
        } else if (attempt == null) {
            attempt = new CompletableFuture<>();
            Link.THREADS.execute(this::run);
        }
        return attempt;
    }

    private void run() {
        do {
            backoff.began();
            IOException reason = serve();
            backoff.failed();
            isRefused = reason instanceof ConnectException;
            if (fail(reason)) {
                observer.failed(reason);
            }
        } while (awaitNextAttempt());
    }

    /** Returns why there is no connection any more. */
    private IOException serve() {
        try (Link dialled = Link.toward(address)) {
            CompletableFuture<SharedConnection> waiting = adopt(dialled);
            dialled.dial(address, null, credentials);
            SharedConnection connection = new SharedConnection(dialled);
            isRefused = false;
            observer.opened(connection);
            waiting.complete(connection);
            return connection.readAnswers(observer);
        } catch (IOException e) {
            return e;
        } catch (RuntimeException e) {
            return new IOException(e.toString(), e);
        }
    }

    private synchronized CompletableFuture<SharedConnection> adopt(Link dialled) throws ClosedChannelException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
        link = dialled;
        return attempt;
    }

    /** Returns false if the link was closed here. */
    private synchronized boolean fail(IOException reason) {
        attempt.completeExceptionally(reason);
        attempt = CompletableFuture.failedFuture(reason);
        return !isClosed;
    }

    /** Returns whether there is one. */
    private synchronized boolean awaitNextAttempt() {
        try {
            for (long leftNs = backoff.remainingNs(); leftNs > 0 && !isClosed; leftNs = backoff.remainingNs()) {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            isClosed = true;
        }
        attempt = isClosed || observer == NOBODY ? null : new CompletableFuture<>();
        return attempt != null;
    }

    /** Calls that are under way fail. */
    @Override
    public synchronized void close() {
        isClosed = true;
        notifyAll();
        if (link != null) {
            link.close();
        }
    }
}
