package dev.understudy.net.wire;

import dev.understudy.base.memory.Use;
import dev.understudy.data.json.JsonWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * The echo requests of the other side that are not answered yet. They are answered in their turn; but as they ask whether anybody is there, none waits long for
 * what came before it. On the loop only.
 */
final class PendingEchoes {
    /** How long an echo request may wait for its turn: half of the shortest probe interval. */
    static final int PATIENCE_MS = 500;

    private final Connection connection;
    private final IoLoop loop;
    private final ArrayDeque<Echo> waiting = new ArrayDeque<>(0);
    private final boolean mayOvertake;
    private boolean timed;

    /** @param mayOvertake false while recording or replaying, when the order of replies must not depend on time */
    PendingEchoes(Connection connection, IoLoop loop, boolean mayOvertake) {
        this.connection = connection;
        this.loop = loop;
        this.mayOvertake = mayOvertake;
    }

    /** One request; run when it is its turn. */
    final class Echo implements Runnable {
        private final int length;
        private final long sinceMs = IoLoop.nowMs();
        /** Null once it is answered. */
        private JsonRpcMessage request;

        private Echo(JsonRpcMessage request) {
            this.request = request;
            this.length = request.text().length;
            connection.account().add(Use.REQUESTS, 2L * length); // With the reply.
        }

        int length() {
            return length;
        }

        @Override
        public void run() {
            if (request != null && !connection.account().isClosed()) {
                JsonWriter reply = new JsonWriter(length() + 16);
                JsonRpcWriter.beginReply(reply, request);
                reply.raw(request.text(), request.paramsFrom(), request.paramsTo());
                JsonRpcWriter.endReply(reply);
                request = null;
                connection.account().add(Use.REQUESTS, -2L * length);
                connection.send(ByteBuffer.wrap(reply.array(), 0, reply.length()));
                forgetAnswered();
            }
        }
    }

    Echo of(JsonRpcMessage request) {
        return new Echo(request);
    }

    /** Sees to it that a request is answered in time, if it is not yet. */
    void watch(Echo echo) {
        if (mayOvertake && echo.request != null) {
            waiting.add(echo);
            lookInTime();
        }
    }

    private void lookInTime() {
        if (!timed && !waiting.isEmpty() && !connection.isClosed()) {
            timed = true;
            long leftMs = waiting.getFirst().sinceMs + PATIENCE_MS - IoLoop.nowMs();
            loop.eventLoop().schedule(this::answerLate, Math.max(1, leftMs), TimeUnit.MILLISECONDS);
        }
    }

    private void answerLate() {
        timed = false;
        long nowMs = IoLoop.nowMs();
        while (!waiting.isEmpty() && nowMs - waiting.getFirst().sinceMs >= PATIENCE_MS) {
            waiting.removeFirst().run();
        }
        lookInTime();
    }

    private void forgetAnswered() {
        while (!waiting.isEmpty() && waiting.getFirst().request == null) {
            waiting.removeFirst();
        }
    }
}
