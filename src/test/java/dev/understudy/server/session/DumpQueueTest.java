package dev.understudy.server.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DumpQueueTest {
    @Test
    void kindsOfClientsTakeTurnsAndEachKindKeepsItsOrder() {
        DumpQueue queue = new DumpQueue();
        List<DumpQueue.Turn> turns = new ArrayList<>();
        List<String> started = new ArrayList<>();
        for (int i = 0; i < DumpQueue.RUNNING_LIMIT; i++) {
            turns.add(queue.take("controller", turn -> started.add("too soon")));
        }
        for (String client : List.of("controller 1", "controller 2", "controller 3", "northd 1")) {
            assertNull(queue.take(client.split(" ")[0], turn -> started.add(client)));
        }
        turns.getFirst().end();
        turns.getFirst().end();
        assertEquals(List.of("controller 1"), started);
        turns.subList(1, 5).forEach(DumpQueue.Turn::end);
        assertEquals(List.of("controller 1", "northd 1", "controller 2", "controller 3"), started);
        assertNotNull(queue.take("controller", turn -> started.add("too late")));
    }
}
