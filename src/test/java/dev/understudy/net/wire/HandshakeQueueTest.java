package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    @Test
    void begunHandshakesGoFirstThenTheNewestAndClosedOnesNever() {
        List<Runnable> threads = new ArrayList<>();
        List<String> done = new ArrayList<>();
        HandshakeQueue queue = new HandshakeQueue(threads::add);
        Executor first = queue.executor(() -> false);
        first.execute(() -> done.add("first hello"));
        threads.removeFirst().run();
        queue.executor(() -> false).execute(() -> done.add("old hello"));
        first.execute(() -> done.add("first certificate"));
        queue.executor(() -> true).execute(() -> done.add("closed hello"));
        queue.executor(() -> false).execute(() -> done.add("new hello"));
        threads.forEach(Runnable::run);
        assertEquals(List.of("first hello", "first certificate", "new hello", "old hello"), done);
    }
}
