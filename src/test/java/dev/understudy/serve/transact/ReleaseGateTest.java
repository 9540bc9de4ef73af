package dev.understudy.serve.transact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nobody is shown or told what a failover could take back, and whoever only reads does not wait for long. */
class ReleaseGateTest {
    private static final String INSERTED = "[{'uuid':['uuid','U']},{}]";
    private static final String SELECT = "{'op':'select','table':'a','where':[],'columns':['k'],'sort':['k']}";
    private static final String READ_ONLY = "[{'details':'insert operation not allowed when database server is in read only mode','error':'not allowed'}]";

    private final Theatre theatre = new Theatre(false);
    private final Transactor transactor = theatre.model.execution().transactor();
    private final ReleaseGate gate = transactor.gate();

    @BeforeEach
    void follow() {
        transactor.closeGate(0, batch -> { });
    }

    @AfterEach
    void close() {
        theatre.close();
    }

    private List<String> release(long index) {
        theatre.model.execute(() -> {
            gate.release(index);
            transactor.publishReleased();
        }, theatre.thread);
        return theatre.run();
    }

    private void serve(ClientService service) {
        theatre.model.execution().serve(service);
    }

    private static String rows(String keys) {
        return "[{'rows':[" + keys.replaceAll("\\d+", "{'k':$0}") + "]}]";
    }

    /** The keys that a client sees whose monitor begins now. */
    private String keysForMonitors() {
        List<Long> keys = new ArrayList<>();
        theatre.model.withSnapshot(snapshot -> snapshot.tables().getFirst()
                .forEach(row -> keys.add(Long.parseLong(row.get(snapshot.tables().getFirst().schema().column("k").index()).toString()))), theatre.thread);
        theatre.run();
        return keys.stream().sorted().toList().toString();
    }

    private boolean runsOnLoop() {
        Theatre.Queue loop = new Theatre.Queue();
        AtomicBoolean hasRun = new AtomicBoolean();
        theatre.model.execute(() -> hasRun.set(true), loop);
        loop.run();
        boolean hasRunOnLoop = hasRun.get();
        theatre.run();
        assertTrue(hasRun.get());
        return hasRunOnLoop;
    }

    @Test
    void noTaskRunsOnALoopWhileALargeBatchIsHeld() {
        theatre.insert(-1);
        theatre.run();
        assertTrue(runsOnLoop());
        theatre.submit(IntStream.range(0, 5_000).mapToObj(k -> "{'op':'insert','table':'a','row':{'k':" + k + "}}").collect(Collectors.joining(",")));
        theatre.run();
        assertFalse(runsOnLoop());
        release(2);
        assertTrue(runsOnLoop());
    }

    @Test
    void whatIsNotReleasedIsNeitherShownNorAnswered() {
        theatre.insert(1);
        theatre.insert(2);
        assertEquals(List.of(), theatre.run());
        assertEquals(List.of("i1", "i2"), theatre.journal.written);
        theatre.insert(3);
        assertEquals(List.of(), theatre.run());
        assertEquals(List.of(), release(1));
        assertEquals(List.of("commit 1", "commit 2", "1 " + INSERTED, "2 " + INSERTED, "batch"), release(2));
        assertEquals(List.of("commit 3", "3 " + INSERTED, "batch"), release(7));
        theatre.insert(4);
        assertEquals(List.of("commit 4", "4 " + INSERTED, "batch"), theatre.run());
    }

    @Test
    void aReleaseWhileTheWriterTellsWhatItWroteLetsTheBatchThroughAtOnce() {
        transactor.closeGate(0, batch -> gate.release(transactor.index()));
        theatre.insert(1);
        theatre.insert(2);
        assertEquals(List.of("commit 1", "commit 2", "1 " + INSERTED, "2 " + INSERTED, "batch"), theatre.run());
        assertTrue(gate.isEmpty());
    }

    @Test
    void whoSawWhatIsHeldIsHeldBehindIt() {
        theatre.submit("reader", SELECT);
        assertEquals(List.of("1 " + rows("")), theatre.run());
        theatre.insert("writer", 1);
        theatre.submit("reader", SELECT);
        theatre.run();
        theatre.submit("reader", SELECT);
        theatre.submit("reader", "{'op':'insert','table':'a','row':{'k':1}}");
        assertEquals(List.of(), theatre.run());
        List<String> told = release(1);
        assertEquals(List.of("commit 1", "2 " + INSERTED, "3 " + rows("1"), "4 " + rows("1")), told.subList(0, 4));
        assertTrue(told.get(4).contains("constraint violation"), told.get(4));
    }

    @Test
    void whoeverOnlyReadsGetsTheStateBeforeWhatIsHeldForTooLong() {
        theatre.insert("writer", 1);
        theatre.run();
        release(1);
        theatre.insert("writer", 2);
        theatre.submit("reader", SELECT);
        theatre.submit("writer", SELECT);
        assertEquals(List.of(), theatre.run());
        theatre.nowMs += ReleaseGate.READERS_PATIENCE_MS;
        theatre.model.execute(transactor::startPatientReads, theatre.thread);
        assertEquals(List.of("3 " + rows("1")), theatre.run());
        theatre.submit("another", SELECT);
        theatre.submit("writer", SELECT);
        assertEquals(List.of("5 " + rows("1")), theatre.run());
        assertEquals(List.of("commit 2", "2 " + INSERTED, "4 " + rows("1,2"), "6 " + rows("1,2"), "batch"), release(2));
    }

    @Test
    void aReadDoesNotOvertakeItsClientsUpdateThatChangedNothing() {
        theatre.insert("writer", 1);
        theatre.submit("updater", "{'op':'update','table':'a','where':[],'row':{'k':1}}");
        theatre.submit("updater", SELECT);
        theatre.run();
        theatre.nowMs += ReleaseGate.READERS_PATIENCE_MS;
        theatre.model.execute(transactor::startPatientReads, theatre.thread);
        theatre.submit("updater", SELECT);
        assertEquals(List.of(), theatre.run());
        assertEquals(List.of("3 " + rows("1"), "4 " + rows("1")), release(1).subList(3, 5));
    }

    @Test
    void aMonitorBeginsWithWhatIsReleased() {
        theatre.insert(1);
        theatre.run();
        release(1);
        theatre.insert(2);
        theatre.run();
        theatre.submit("{'op':'delete','table':'a','where':[['k','==',1]]},{'op':'insert','table':'a','row':{'k':3}}");
        theatre.run();
        assertEquals("[1]", keysForMonitors());
        release(2);
        assertEquals("[1, 2]", keysForMonitors());
        release(3);
        assertEquals("[2, 3]", keysForMonitors());
        assertEquals("2,3", theatre.keys());
    }

    @Test
    void aWaitEndsWithWhatIsHeldButItsAnswerIsHeldToo() {
        theatre.submit("waiter", "{'op':'wait','table':'a','where':[['k','==',1]],'columns':['k'],'until':'==','rows':[{'k':1}]}");
        assertEquals(List.of(), theatre.run());
        theatre.insert(1);
        assertEquals(List.of(), theatre.run());
        assertEquals(0, transactor.waiting().size());
        assertEquals(List.of("commit 1", "2 " + INSERTED, "1 [{}]", "batch"), release(1));
    }

    @Test
    void whatIsTakenBackIsGoneNewestFirstAndWhatIsReleasedOfItIsAnswered() {
        theatre.insert("a", 1);
        theatre.insert("b", 2);
        theatre.submit("c", SELECT);
        theatre.run();
        theatre.submit("d", "{'op':'delete','table':'a','where':[]}");
        theatre.run();
        gate.release(1);
        List<String> back = new ArrayList<>();
        theatre.model.execute(() -> transactor.takeBack().forEach(one -> back.add((one.isChange() ? "change " : "read ")
                + (one.outcome() instanceof TransactOutcome.Committed))), theatre.thread);
        assertEquals(List.of("commit 1", "1 " + INSERTED, "batch"), theatre.run());
        assertEquals(List.of("change true", "read true", "change true"), back);
        assertEquals("1", theatre.keys());
        assertEquals(1, transactor.index());
    }

    @Test
    void aDiskThatFailsDoesNotTouchWhatIsHeld() {
        theatre.insert(1);
        theatre.run();
        theatre.journal.failAt(0, 2);
        theatre.insert(2);
        assertEquals(List.of(), theatre.run());
        assertEquals(List.of("commit 1", "1 " + INSERTED, "2 [{'uuid':['uuid','U']},{},{'details':'disk full','error':'I/O error'}]", "batch"), release(1));
        assertEquals("1", theatre.keys());
    }

    @Test
    void whileAServerDrainsWritersWaitAndReadersGoOn() {
        serve(new ClientService.Draining(Epoch.NONE));
        theatre.insert("writer", 1);
        theatre.submit("reader", SELECT);
        theatre.submit("writer", SELECT);
        theatre.insert("writer", 2);
        assertEquals(List.of("2 " + rows("")), theatre.run());
        serve(new ClientService.Active(Epoch.NONE));
        gate.release(9);
        assertEquals(List.of("commit 1", "commit 2", "1 " + INSERTED, "3 " + rows("1"), "4 " + INSERTED, "batch"), theatre.run());
    }

    @Test
    void whoeverWaitedForASwitchoverIsRefusedByTheBackup() {
        serve(new ClientService.Draining(Epoch.NONE));
        theatre.insert("writer", 1);
        theatre.run();
        serve(new ClientService.Backup("following b"));
        assertEquals(List.of("1 " + READ_ONLY.replace("]", ",null]")), theatre.run());
        theatre.submit("reader", SELECT);
        assertEquals(List.of("2 " + rows("")), theatre.run());
    }

    @Test
    void aTransactionThatWaitsForASwitchoverCanBeCanceled() {
        serve(new ClientService.Draining(Epoch.NONE));
        PendingTransaction first = theatre.insert(1);
        theatre.insert(2);
        theatre.run();
        theatre.model.cancel(first, theatre.thread);
        assertEquals(List.of("1 canceled"), theatre.run());
        serve(new ClientService.Active(Epoch.NONE));
        gate.release(9);
        assertEquals(List.of("commit 1", "2 " + INSERTED, "batch"), theatre.run());
    }

    @Test
    void noMoreIsHeldThanMemoryAllowsAndTheRestWaitsUntilThereIsRoom() {
        for (int k = 0; k < ReleaseGate.HELD_LIMIT_BATCHES; k++) {
            theatre.insert("eager", k);
            theatre.run();
        }
        assertTrue(gate.isFull());
        for (int k = 0; k < 100; k++) {
            theatre.insert("eager", 10_000 + k);
        }
        assertEquals(List.of(), theatre.run());
        theatre.insert("late", 1_000_000);
        theatre.insert("late", 1_000_001);
        assertEquals(List.of(), theatre.run());
        assertEquals(ReleaseGate.HELD_LIMIT_BATCHES, theatre.journal.written.size());
        release(Long.MAX_VALUE - 1);
        assertEquals(ReleaseGate.HELD_LIMIT_BATCHES + 100 + 2, theatre.journal.written.size());
        assertEquals("i1000001", theatre.journal.written.getLast());
    }
}
