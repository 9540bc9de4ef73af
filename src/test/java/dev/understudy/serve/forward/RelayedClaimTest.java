package dev.understudy.serve.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.serve.transact.LockSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** What a relay's claims send to its source. */
class RelayedClaimTest implements LockSource, LockClaim.Client {
    private final SharedLocks shared = new SharedLocks(null, List::of);
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();

    @Test
    void aWaiterThatLeavesDoesNotDisturbTheHolder() {
        new RelayedClaim(shared, this, this, "L", false);
        new RelayedClaim(shared, this, this, "L", false).release();
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
        assertEquals(List.of("request", "locked"), events);
    }

    @Override
    public void request(Request request) {
        events.add("request");
        request.granted();
    }

    @Override
    public void withdraw(Request request) {
        events.add("withdraw");
    }

    @Override
    public void execute(Runnable action) {
        loop.add(action);
    }

    @Override
    public void afterUpdates(Runnable action) {
        action.run();
    }

    @Override
    public void locked() {
        events.add("locked");
    }

    @Override
    public void stolen() {
        events.add("stolen");
    }

    @Override
    public void overtaken() {
        events.add("overtaken");
    }
}
