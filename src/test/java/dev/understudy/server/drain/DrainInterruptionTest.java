package dev.understudy.server.drain;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.Siblings;
import dev.understudy.server.session.Sessions;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Events that overlap a drain or a rebalance. Most happen while the server hands over its role. */
class DrainInterruptionTest implements Siblings {
    private final ClientMover mover = new ClientMover(new Sessions(null), new Databases(), () -> List.of(this), () -> true);
    private final Drain drain = new Drain(mover);
    private final AtomicInteger lostQueries = new AtomicInteger();
    private volatile Set<String> alive = Set.of("b", "c");
    private volatile boolean leads = true;
    private Runnable event;
    private volatile Runnable duringCheck = () -> { };

    @Test
    void aDrainFailsIfAnotherMemberDiesMeanwhile() {
        event = () -> alive = Set.of("b");
        assertRefused("no majority");
        assertFalse(drain.isOn());
    }

    @Test
    void aSecondRequestEndsWithTheFirstOnACancel() throws InterruptedException, ExecutionException {
        FutureTask<Void> second = new FutureTask<>(() -> assertRefused("an operator canceled it"), null);
        event = () -> {
            startWaiting(second);
            startWaiting(drain::cancel);
        };
        assertRefused("an operator canceled it");
        second.get();
        assertFalse(drain.isOn());
    }

    @Test
    void aSecondRequestDoesNotInheritForce() throws InterruptedException, ExecutionException {
        alive = Set.of("b");
        FutureTask<Void> second = new FutureTask<>(() -> assertRefused("no majority"), null);
        event = () -> startWaiting(second);
        drain.run(true);
        second.get();
        drain.cancel();
    }

    @Test
    void aDrainFailsIfTheServerLeadsAgain() {
        event = () -> leads = true;
        assertRefused("leader or active server again");
    }

    @Test
    void aRegainedRoleIsHandedOverAgain() {
        event = () -> {
            leads = true;
            event = () -> { };
        };
        drain.run(false);
        assertFalse(leads);
        drain.cancel();
    }

    @Test
    void aCancelDuringTheFirstCheckKeepsTheRole() {
        duringCheck = () -> startWaiting(drain::cancel);
        assertRefused("an operator canceled it");
        assertTrue(leads);
        assertFalse(drain.isOn());
    }

    @Test
    void aCancelDuringAFailedHandoverKeepsTheRole() {
        event = () -> {
            leads = true;
            event = () -> { };
            startWaiting(drain::cancel);
            throw new AdministrationException("the first candidate lags");
        };
        assertRefused("an operator canceled it");
        assertTrue(leads);
    }

    @Test
    void aRegainedRoleStaysIfTheDrainCannotSucceed() {
        event = () -> {
            leads = true;
            alive = Set.of("c");
            event = () -> { };
        };
        assertRefused("no majority");
        assertTrue(leads);
    }

    @Test
    void aDrainWaitsForServersThatReconnect() {
        event = () -> { };
        lostQueries.set(2 * alive.size());
        drain.run(false);
        assertFalse(leads);
        drain.cancel();
    }

    @Test
    void aRebalanceWaitsForServersThatReconnect() {
        lostQueries.set(2 * alive.size());
        assertTrue(new Rebalance(mover).run().startsWith("balanced"));
    }

    @Test
    void aRebalanceIsRefusedWithoutAnotherServer() {
        alive = Set.of();
        assertThrows(AdministrationException.class, new Rebalance(mover)::run);
    }

    private static void startWaiting(Runnable request) {
        Thread thread = Thread.ofPlatform().start(request);
        Waiting.until("the second request waits", () -> thread.getState() == Thread.State.WAITING);
    }

    private void assertRefused(String reason) {
        String message = assertThrows(AdministrationException.class, () -> drain.run(false)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Override
    public Map<String, Copies.Channel> channels() {
        Copies.Channel channel = _ -> lostQueries.getAndDecrement() > 0 ? CompletableFuture.failedFuture(new IOException("not connected"))
                : CompletableFuture.completedFuture(new Load(0, 0, true, true).encode());
        return alive.stream().collect(Collectors.toMap(name -> name, _ -> channel));
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public Optional<String> shortage(Set<String> remaining) {
        duringCheck.run();
        return Optional.of("no majority").filter(_ -> remaining.size() < 2);
    }

    @Override
    public void handOver(String server) {
        leads = false;
        event.run();
    }
}
