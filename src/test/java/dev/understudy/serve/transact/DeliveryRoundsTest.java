package dev.understudy.serve.transact;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.data.monitor.History;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.monitor.Monitor;
import dev.understudy.data.monitor.MonitorLimits;
import dev.understudy.data.monitor.MonitorMethod;
import dev.understudy.data.monitor.MonitorParameters;
import dev.understudy.data.monitor.Monitors;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.UuidAtom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rounds of a loop whose tasks the test runs. */
class DeliveryRoundsTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> nextPass = new ArrayDeque<>();
    private final History history = new History(UuidAtom.ZERO);
    private final Monitors monitors = new Monitors(history, MonitorLimits.DEFAULT, MemoryBudget.unlimited());
    private final DeliveryRounds rounds = new DeliveryRounds(tasks::add, nextPass::add, null, () -> 1, monitors);
    /** The last commit of each round. */
    private final List<Long> sent = new ArrayList<>();
    private Runnable whileWriting = () -> { };

    /** The monitor never catches up, so each round wakes it. Like a session, it writes in a later task. */
    @BeforeEach
    void join() {
        DatabaseSchema schema = ServedDatabase.placeFor("T");
        JsonReader params = new JsonReader("[\"T\",1,{}]".getBytes(StandardCharsets.UTF_8));
        Monitor monitor = monitors.open(MonitorParameters.read(MonitorMethod.MONITOR, params).request(schema));
        monitor.begin(new HistorySnapshot(new Database(schema, new RandomUuids()).snapshot(), history.head()));
        monitor.join(rounds.audience(), () -> { }, () -> {
            sent.add(rounds.audience().place().sequence());
            tasks.add(whileWriting);
        });
    }

    private void commit(int batches) {
        for (int i = 0; i < batches; i++) {
            history.append(UuidAtom.of(1, history.head().sequence() + 1), ChangeDigest.of(Changes.NONE), true, true, Provenance.NONE);
            rounds.changed();
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void anIdleLoopSendsEachBatchAtOnce() {
        for (int i = 0; i < 3; i++) {
            commit(1);
            runTasks();
        }
        assertEquals(List.of(1L, 2L, 3L), sent);
        assertEquals(0, nextPass.size());
    }

    @Test
    void aLateLoopHasOneRoundForAllBatches() {
        commit(5);
        runTasks();
        assertEquals(List.of(5L), sent);
        assertEquals(0, nextPass.size());
    }

    @Test
    void theLoopReadsItsSocketsBetweenTwoRounds() {
        whileWriting = () -> commit(3);
        commit(1);
        runTasks();
        assertEquals(List.of(1L), sent);

        whileWriting = () -> { };
        commit(1);
        tasks.add(nextPass.remove());
        runTasks();
        assertEquals(List.of(1L, 5L), sent);
        assertEquals(0, nextPass.size());
    }
}
