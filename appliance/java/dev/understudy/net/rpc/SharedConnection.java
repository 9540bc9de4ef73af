package dev.understudy.net.rpc;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A connection on which calls overlap. The side that dialled makes the calls. The other side answers them in any order, and may send notices.
 * The body of a request or an answer begins with the call's number.
 *
 * <p>Thread-safe. Only this package's threads touch the socket, so a slow member blocks no caller, and an interrupt of a caller does not close the connection.
 */
public final class SharedConnection {
    /** The kind of a frame that nobody has requested. */
    private static final int NOTICE = '!';
    /** The connection is closed if the other side leaves more unread. */
    private static final int UNSENT_LIMIT_FRAMES = 1_024;
    /** Each takes a thread. Further calls are refused. */
    static final int ANSWERING_LIMIT_CALLS = 64;

    private final Link link;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Map<Integer, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();
    private final Semaphore answering = new Semaphore(ANSWERING_LIMIT_CALLS);

    /** Guarded by this object, as is {@link #writing}. */
    private final Queue<Link.Frame> unsent = new ArrayDeque<>();
    /** Not done while a thread writes. */
    private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);
    private volatile IOException failure;

    SharedConnection(Link link) {
        this.link = link;
    }

    /** Sends a request. The answer arrives on the thread that reads the connection. Cancelling the result abandons the call. */
    public CompletableFuture<byte[]> request(Call call, byte[] request) {
        int number = numbers.incrementAndGet();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        pending.put(number, answer);
        answer.whenComplete((_, _) -> pending.remove(number));
        if (failure == null) {
            send(numbered(call.code(), number, request), Link.THREADS);
        } else {
            answer.completeExceptionally(failure);
        }
        return answer;
    }

    /** Sends a notice, which replaces an earlier one that is still unsent. */
    public synchronized void announce(byte[] notice) {
        unsent.removeIf(frame -> frame.kind() == NOTICE);
        send(new Link.Frame(NOTICE, notice), Link.THREADS);
    }

    private static Link.Frame numbered(int kind, int number, byte[] body) {
        return new Link.Frame(kind, ByteBuffer.allocate(Integer.BYTES + body.length).putInt(number).put(body).array());
    }

    private static int number(Link.Frame frame) throws ProtocolException {
        if (frame.body().length < Integer.BYTES) {
            throw new ProtocolException("the other side sent a message without a number; check that it is an Understudy server of the same release");
        }
        return ByteBuffer.wrap(frame.body()).getInt();
    }

    private static byte[] content(Link.Frame frame) {
        return Arrays.copyOfRange(frame.body(), Integer.BYTES, frame.body().length);
    }

    /** @param writer writes the frame, unless another thread is writing already */
    private void send(Link.Frame frame, Executor writer) {
        synchronized (this) {
            if (unsent.size() >= UNSENT_LIMIT_FRAMES) {
                close(new IOException("the other side does not read its connection"));
                return;
            }
            unsent.add(frame);
            if (!writing.isDone()) {
                return;
            }
            writing = new CompletableFuture<>();
        }
        try {
            writer.execute(this::writeAll);
        } catch (OutOfMemoryError noThread) {
            stopWriting(new IOException(noThread.getMessage(), noThread));
        }
    }

    private void writeAll() {
        try {
            for (Link.Frame frame = nextUnsent(); frame != null; frame = nextUnsent()) {
                link.write(frame.kind(), frame.body());
            }
        } catch (IOException e) {
            stopWriting(e);
        } catch (RuntimeException e) {
            stopWriting(new IOException(e.toString(), e));
        }
    }

    private void stopWriting(IOException reason) {
        close(reason);
        sent().complete(null);
    }

    /** Completes when all that was sent so far is written, or the connection has failed. */
    public synchronized CompletableFuture<Void> sent() {
        return writing;
    }

    private synchronized Link.Frame nextUnsent() {
        if (unsent.isEmpty()) {
            writing.complete(null);
        }
        return unsent.poll();
    }

    /** Reads answers and notices on the calling thread, and returns why the connection has ended. */
    IOException readAnswers(SharedLink.Observer observer) {
        try {
            while (true) {
                Link.Frame frame = link.read();
                if (frame.kind() == NOTICE) {
                    observer.noticed(frame.body());
                } else {
                    Optional.ofNullable(pending.get(number(frame))).ifPresent(answer -> Answers.complete(answer, frame.kind(), content(frame)));
                }
            }
        } catch (IOException e) {
            close(link.hasTimedOut() ? new SocketTimeoutException("it does not answer") : e);
            return failure;
        }
    }

    /** Reads requests on the calling thread until the connection ends, and answers each on another thread. */
    void answerRequests(Responder responder) throws IOException {
        while (true) {
            Link.Frame frame = link.read();
            int number = number(frame);
            if (answering.tryAcquire()) {
                Link.THREADS.execute(() -> answer(responder, Call.of(frame.kind()), number, content(frame)));
            } else {
                send(numbered(Link.UNAVAILABLE, number, "it is still answering earlier requests".getBytes(StandardCharsets.UTF_8)), Link.THREADS);
            }
        }
    }

    private void answer(Responder responder, Call call, int number, byte[] request) {
        try {
            responder.around(call, () -> {
                Link.Frame answer = Answers.await(responder, call, request);
                send(numbered(answer.kind(), number, answer.body()), Runnable::run);
            });
        } finally {
            answering.release();
        }
    }

    /** Closes the connection when nothing arrives for this long. */
    public void limitSilence(int ms) {
        link.limitSilence(ms);
    }

    /** Keeps the connection open however long nothing arrives. */
    public void allowSilence() {
        link.limitSilence(Link.NO_LIMIT);
    }

    public boolean isOpen() {
        return link.isOpen();
    }

    /** Fails the calls that are under way. Only the first reason counts. */
    public void close(IOException reason) {
        synchronized (this) {
            if (failure == null) {
                failure = reason;
            }
        }
        link.close();
        pending.values().forEach(answer -> answer.completeExceptionally(failure));
    }
}
