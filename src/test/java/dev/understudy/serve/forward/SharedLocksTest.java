package dev.understudy.serve.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.json.JsonReader;
import dev.understudy.serve.transact.LockTable;
import dev.understudy.serve.transact.ServedDatabase;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader's locks, with a clock that the test sets. */
class SharedLocksTest implements SharedLocks.Decider {
    private final SharedLocks locks = new SharedLocks(noTimer(), () -> List.of(this));
    private final LockTable table = locks.firstTable();
    private final Recorder holder = new Recorder();
    private final Recorder waiter = new Recorder();
    private long nowMs;
    private boolean leads = true;
    private boolean isMereCopy;

    private static final class Recorder implements LockTable.Client {
        private final List<String> heard = new ArrayList<>();

        @Override
        public void locked(String lock) {
            heard.add("locked");
        }

        @Override
        public void stolen(String lock) {
            heard.add("stolen");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderThatHasPausedGrantsNothingUntilItCouldHearOfASuccessor(boolean stillLeads) {
        unlockAfterAPause(true);
        assertEquals(List.of(), waiter.heard);
        leads = stillLeads;
        nowMs += 1_000;
        locks.look();
        assertEquals(stillLeads ? List.of("locked") : List.of(), waiter.heard);
    }

    @Test
    void aSoleMemberGrantsRightAfterAPause() {
        unlockAfterAPause(false);
        assertEquals(List.of("locked"), waiter.heard);
    }

    /** The writer judges a forwarded assert without waiting for the thread that takes the report. */
    @Test
    void aFormerHolderIsRefusedWhileItsMemberReportsForTheFirstTime() {
        locks.look();
        locks.look();
        assertTrue(table.lock(holder, "L", false));
        List<SharedLocks.Verdict> meanwhile = new ArrayList<>();
        table.tellOfRequests(() -> meanwhile.add(locks.judge(this, "start", 7, "L")));
        report("['b','start',1,[7,'L','HOLDS',false]]");
        assertEquals(List.of(SharedLocks.Verdict.UNREPORTED), meanwhile);
        assertEquals(SharedLocks.Verdict.LOST, locks.judge(this, "start", 7, "L"));
    }

    @Test
    void aRequestThatNoReportCoversYetIsNoHolder() {
        locks.look();
        report("['b','start',1]");
        assertEquals(SharedLocks.Verdict.LOST, locks.judge(this, "start", 7, "L"));
        assertEquals(SharedLocks.Verdict.UNREPORTED, locks.judge(this, "start", 8, "L"));
    }

    @Test
    void aDatabaseThatIsOnlyCopiedDecidesLocksOnlyIfNoOtherDoes() {
        SharedLocksTest copy = new SharedLocksTest();
        copy.leads = false;
        copy.isMereCopy = true;
        for (List<SharedLocks.Decider> all : List.<List<SharedLocks.Decider>>of(List.of(copy, this), List.of(copy))) {
            SharedLocks server = new SharedLocks(noTimer(), () -> all);
            server.look();
            server.look();
            assertEquals(all.contains(this), server.firstTable().lock(holder, "L", false));
        }
    }

    private static ScheduledExecutorService noTimer() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        timer.shutdown();
        return timer;
    }

    private void report(String array) {
        JsonReader report = new JsonReader(("{'locks':" + array + ",'last_request':7}").replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        report.beginObject();
        report.nextMember();
        locks.take(this, report);
    }

    private void unlockAfterAPause(boolean hasPartner) {
        locks.look();
        if (hasPartner) {
            report("['b','start',1]");
        }
        locks.look();
        assertTrue(table.lock(holder, "L", false));
        assertFalse(table.lock(waiter, "L", false));
        nowMs += 7_000;
        table.unlock(holder, "L");
        locks.look();
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public boolean isMereCopy() {
        return isMereCopy;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public String otherLeader() {
        return null;
    }

    @Override
    public long term() {
        return 1;
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public boolean lacksReport(Predicate<String> hasReported) {
        return false;
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        throw new UnsupportedOperationException();
    }

    @Override
    public String id() {
        throw new UnsupportedOperationException();
    }

    @Override
    public String origin() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<byte[]> ask(String server, byte[] message) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void run(Runnable action) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void later(Runnable action) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemoryBudget budget() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ServedDatabase served() {
        throw new UnsupportedOperationException();
    }
}
