package dev.understudy.net.wire;

import dev.understudy.base.memory.HeapRegions;
import dev.understudy.base.memory.Use;
import dev.understudy.data.json.JsonException;
import dev.understudy.net.wire.JsonRpcMessage.Kind;
import dev.understudy.net.wire.MessageAssembler.LargeText;
import dev.understudy.net.wire.PendingEchoes.Echo;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The way of messages from the socket to the handler of one connection. While the handler is paused, or a very long message is being
 * checked on another thread, messages wait here in order, and so does a request, with what follows it, while much output waits; when more
 * than {@link WireLimits#INBOX_LIMIT_BYTES} wait, the socket is not read. On the loop only, except for {@link #abandon}.
 *
 * <p>Output that waits holds up requests alone, because they make more of it. If it held up reading as such, two servers that send each
 * other much at the same time would wait for each other for ever.
 */
final class Inbox implements MessageAssembler.Sink {
    /** What a message takes beside its text. */
    private static final int MESSAGE_BYTES = 96;
    /** After so many messages in a row, a client waits until the loop has served the others. Open vSwitch takes as many. */
    private static final int TURN_MESSAGES = 50;
    private static final int DEPARTURE_CHECK_MS = 500;

    private final Connection connection;
    private final IoLoops loops;
    private final MessageAssembler assembler;
    private final PendingEchoes echoes;
    /** Each a {@link JsonRpcMessage}, an {@link Echo}, a {@link MessagePart} or a {@link LargeText}. */
    private final ArrayDeque<Object> waiting = new ArrayDeque<>(2);
    /**
     * The {@link LargeText} that is being checked, then its message; or null. No queued task holds either, because the budget gives their memory to others
     * as soon as the connection ends.
     */
    private final AtomicReference<Object> inCheck = new AtomicReference<>();
    private long waitingBytes;
    private long echoedBytes;
    /** The length of the message on which the handler has paused, and which it therefore still holds. */
    private long handledBytes;
    private int deliveredInTurn;
    private boolean awaitsTurn;
    private boolean paused;
    private boolean backlogged;
    private boolean checking;
    private boolean delivering;
    private boolean reading = true;
    private volatile boolean ended;
    private boolean toldEnd;
    private boolean closed;

    Inbox(Connection connection, IoLoops loops, PendingEchoes echoes) {
        this.connection = connection;
        this.loops = loops;
        this.echoes = echoes;
        this.assembler = new MessageAssembler(loops.limits()::longestMessageBytes);
    }

    /** Takes the first {@code count} bytes of an array, which came in next. */
    void accept(byte[] bytes, int count) {
        deliveredInTurn = 0;
        try {
            assembler.accept(bytes, 0, count, this);
        } catch (JsonException | BadMessageException problem) {
            connection.badInput(problem);
        }
    }

    /** Whether there is a message that has not ended, or is being checked. */
    boolean isReceiving() {
        return checking || assembler.isInside();
    }

    boolean isInsideMessage() {
        return assembler.isInside();
    }

    /** Whether complete messages wait for the handler. */
    boolean hasMessages() {
        return paused || checking || !waiting.isEmpty();
    }

    /** Whether the socket is not read only because the handler is busy. */
    boolean isStopped() {
        return !reading && paused && connection.queuedBytes() == 0;
    }

    void setPaused(boolean now) {
        paused = now;
        if (!now) {
            held(-handledBytes);
            handledBytes = 0;
        }
        deliverWaiting();
    }

    void setBacklogged(boolean now) {
        backlogged = now;
        echoedBytes = 0;
        deliverWaiting();
    }

    /** Thread-safe. */
    boolean hasEnded() {
        return ended;
    }

    /** Nothing more comes in. */
    void end() {
        ended = true;
        tellEnd();
        checkDepartureLater();
    }

    /** Only a write shows whether a client has closed half of the connection or all of it. One that has gone must not keep its place in a queue. */
    private void checkDepartureLater() {
        if (!toldEnd && !closed) {
            connection.executeIn(DEPARTURE_CHECK_MS, () -> {
                if (paused && connection.queuedBytes() == 0) {
                    connection.send(new byte[] {' '});
                }
                checkDepartureLater();
            });
        }
    }

    private void tellEnd() {
        if (ended && !toldEnd && !closed && !paused && !checking && waiting.isEmpty()) {
            toldEnd = true;
            connection.endInput();
        }
    }

    /** As {@link MessageAssembler#abandon}, also for a text that is being checked. Thread-safe. */
    void abandon() {
        inCheck.set(null);
        assembler.abandon();
    }

    void close() {
        closed = true;
        inCheck.set(null);
        waiting.clear();
        assembler.discard(this);
    }

    private boolean mayDeliver(Object message) {
        boolean makesOutput = message instanceof JsonRpcMessage whole && whole.kind() == Kind.REQUEST;
        return !paused && !awaitsTurn && !checking && !closed && !(backlogged && makesOutput);
    }

    @Override
    public boolean text(byte[] text) {
        JsonRpcMessage message = JsonRpcMessage.parse(text);
        if (!connection.isOfInterest(message)) {
            return !closed;
        }
        Object whole = whole(message);
        if (waiting.isEmpty() && mayDeliver(whole)) {
            deliver(whole);
        } else {
            enqueue(whole, text.length);
        }
        if (whole instanceof Echo echo) {
            echoes.watch(echo);
        }
        return !closed;
    }

    /** As {@link Connection#receiveRowsInParts}. */
    void cutRows() {
        assembler.cutRows(part -> {
            if (waiting.isEmpty() && mayDeliver(part)) {
                deliver(part);
            } else {
                enqueue(part, length(part));
            }
        });
    }

    private Object whole(JsonRpcMessage message) {
        return message.isEchoRequest() ? echoes.of(message) : message;
    }

    void takeTurn() {
        awaitsTurn = false;
        deliveredInTurn = 0;
        deliverWaiting();
    }

    private void deliver(Object whole) {
        if (++deliveredInTurn >= TURN_MESSAGES && connection.account().isClient() && loops.tape().isLive()) {
            awaitsTurn = true;
            loops.loopOf(connection.channel().eventLoop()).giveTurnLater(this);
        }
        if (whole instanceof Echo echo) {
            connection.deliver(echo);
            if (backlogged) {
                echoedBytes += echo.length();
                updateReading();
            }
        } else if (whole instanceof MessagePart part) {
            connection.deliver(part);
        } else {
            connection.deliver((JsonRpcMessage) whole);
            if (paused) {
                handledBytes += length(whole);
                held(length(whole));
            }
        }
    }

    private static int length(Object whole) {
        return switch (whole) {
            case Echo echo -> echo.length();
            case MessagePart part -> part.text().length;
            default -> ((JsonRpcMessage) whole).text().length;
        };
    }

    @Override
    public boolean largeText(LargeText text) {
        if (waiting.isEmpty() && mayDeliver(text)) {
            check(text);
        } else {
            enqueue(text, text.length());
        }
        return !closed;
    }

    @Override
    public void tooLong() {
        int limitBytes = loops.limits().longestMessageBytes();
        connection.overLimit("message is longer than " + limitBytes + " bytes", limitBytes < loops.limits().messageBytes()
                ? "to accept longer ones, " + WireLimits.LARGER_HEAP : "this limit is fixed, so the sender must send less at once");
    }

    @Override
    public void held(long deltaBytes) {
        connection.account().add(Use.REQUESTS, deltaBytes);
    }

    private void enqueue(Object message, int length) {
        waiting.add(message);
        countWaiting(length + MESSAGE_BYTES);
        updateReading();
    }

    private void countWaiting(int deltaBytes) {
        waitingBytes += deltaBytes;
        held(deltaBytes);
    }

    /** Checks a very long message on another thread, so that no other connection waits for it. */
    private void check(LargeText text) {
        checking = true;
        inCheck.set(text);
        held(checkBytes(text.length()));
        loops.checkers().execute(this::checkNow);
    }

    /** A text is held twice, in pieces and whole, until it has been checked. */
    private static long checkBytes(int length) {
        return 2L * length + HeapRegions.wastedBytes(length);
    }

    /** Runs on a checker. */
    private void checkNow() {
        try {
            if (!connection.account().isClosed() && inCheck.get() instanceof LargeText text) {
                inCheck.compareAndSet(text, JsonRpcMessage.parse(text.join()));
                connection.execute(this::checked);
            }
        } catch (JsonException | BadMessageException problem) {
            connection.execute(() -> connection.badInput(problem));
        }
    }

    private void checked() {
        if (!(inCheck.getAndSet(null) instanceof JsonRpcMessage message)) {
            return;
        }
        held(-checkBytes(length(message)));
        checking = false;
        if (connection.isOfInterest(message)) {
            waiting.addFirst(whole(message));
            countWaiting(length(message) + MESSAGE_BYTES);
        }
        deliverWaiting();
    }

    private void deliverWaiting() {
        if (delivering) {
            return;
        }
        delivering = true;
        while (!waiting.isEmpty() && mayDeliver(waiting.peek())) {
            Object next = waiting.remove();
            if (next instanceof LargeText text) {
                countWaiting(-text.length() - MESSAGE_BYTES);
                check(text);
            } else {
                countWaiting(-length(next) - MESSAGE_BYTES);
                deliver(next);
            }
        }
        delivering = false;
        connection.endBatch();
        updateReading();
        tellEnd();
    }

    private void updateReading() {
        boolean hasEnough = connection.account().isClient() && waiting.size() > TURN_MESSAGES || connection.account().isThrottled();
        int limitBytes = hasEnough ? WireLimits.THROTTLED_BYTES : WireLimits.INBOX_LIMIT_BYTES;
        boolean wanted = Math.max(waitingBytes, echoedBytes) <= limitBytes;
        if (wanted != reading && !closed) {
            reading = wanted;
            connection.setReading(wanted);
        }
    }
}
