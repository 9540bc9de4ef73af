package dev.understudy.server.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.Siblings;
import dev.understudy.server.session.Sessions;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Events that overlap a drain or a rebalance. Most happen while the server hands over its role. */
class DrainInterruptionTest implements Siblings, DrainClock {
    private final List<Probe> probes = new CopyOnWriteArrayList<>();
    private final ReadinessWatch readiness = new ReadinessWatch(new Plan(probes, new TreeMap<>(), List.of()));
    private final Drain drain = new Drain(new ClientMover(new Sessions(null), new Databases(), () -> List.of(this), readiness, () -> true, this));
    private final AtomicLong nowMs = new AtomicLong();
    private final Map<String, Long> clients = new ConcurrentHashMap<>(Map.of("b", 0L, "c", 0L));
    private final AtomicInteger requests = new AtomicInteger();
    private volatile IntPredicate isLost = _ -> false;
    private volatile Set<String> alive = Set.of("b", "c");
    private volatile boolean leads = true;
    private Runnable event;
    private volatile Runnable duringCheck = () -> { };
    private volatile Set<String> faulty = Set.of();
    private volatile String successor;

    private record Plan(List<Probe> probes, SortedMap<String, String> settings, List<Finding> warnings) implements ReadinessWatch.Plan {}

    @Test
    void theRoleGoesToAServerThatWouldServeTheClients() {
        event = () -> { };
        faulty = Set.of("b");
        drain.run(false);
        assertEquals("c", successor);
        drain.cancel();
    }

    @Test
    void onlyForceDrainsToServersThatWouldNotServeTheClients() {
        event = () -> { };
        faulty = alive;
        assertRefused("b reports: its disk is full");
        assertTrue(leads);
        drain.run(true);
        assertFalse(leads);
        drain.cancel();
    }

    @Test
    void onlyForceDrainsWhileANewConnectionFails() {
        event = () -> { };
        probes.add(Probe.ofPeer("D", "b", tests -> {
            tests.run("ssl:b:6642", "", () -> {
                throw new IOException("a new connection to b fails");
            });
            return null;
        }));
        assertRefused("a new connection to b fails; to drain anyway, add --force");
        assertTrue(leads);
        drain.run(true);
        assertFalse(leads);
        drain.cancel();
    }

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
    void aForcedRequestDoesNotInheritARefusal() throws InterruptedException, ExecutionException {
        alive = Set.of("b");
        event = () -> { };
        FutureTask<String> second = new FutureTask<>(() -> drain.run(true));
        duringCheck = () -> {
            duringCheck = () -> { };
            startWaiting(second);
        };
        assertRefused("no majority");
        assertTrue(second.get().startsWith("drained"), second.get());
        drain.cancel();
    }

    @Test
    void aDrainFailsIfTheServerLeadsAgain() {
        event = () -> leads = true;
        assertRefused("still the leader or active server");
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

    /** Loses the first two queries to both servers, or to one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDrainWaitsForServersThatReconnect(int period) {
        event = () -> { };
        isLost = number -> number < 2 * alive.size() && number % period == 0;
        drain.run(false);
        assertFalse(leads);
        drain.cancel();
    }

    @Test
    void aRebalanceSurvivesAnyLostRequest() {
        int all = rebalance(_ -> false);
        IntStream.range(0, all).forEach(lost -> rebalance(number -> number == lost));
        rebalance(number -> number < 2 * alive.size());
    }

    /** Returns the number of requests. The clients that b sheds go to c. */
    private int rebalance(IntPredicate loss) {
        isLost = loss;
        requests.set(0);
        clients.putAll(Map.of("b", 2L, "c", 0L));
        assertEquals("balanced: 1 clients disconnected; now 1 on b, 1 on c, 0 on this server", drain.rebalance(() -> false));
        return requests.get();
    }

    @Test
    void aRebalanceNamesTheServerThatItLeavesOut() {
        alive = Set.of("b", "silent");
        assertEquals("balanced: 0 clients disconnected; now 0 on b, 0 on this server; not taking clients: silent (see understudy status)",
                drain.rebalance(() -> false));
    }

    @Test
    void aRebalanceNamesAServerThatDisconnectsMeanwhile() {
        clients.put("b", 2L);
        isLost = _ -> {
            alive = Set.of("b");
            return false;
        };
        assertEquals("balanced: 1 clients disconnected; now 1 on b, 0 on this server; not taking clients: c (see understudy status)",
                drain.rebalance(() -> false));
    }

    @Test
    void aRebalanceIsRefusedWithoutAnotherServer() {
        alive = Set.of();
        String message = assertThrows(AdministrationException.class, () -> drain.rebalance(() -> false)).getMessage();
        assertTrue(message.contains("two healthy servers"), message);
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
    public long nowMs() {
        return nowMs.get();
    }

    /** Only the polls of a request advance the time. The drain's background thread really sleeps, so that it cannot use up a request's limit. */
    @Override
    public void pause(long ms) {
        if (ms == ClientMover.POLL_MS) {
            nowMs.addAndGet(ms);
        } else {
            SYSTEM.pause(ms);
        }
    }

    @Override
    public Map<String, Copies.Channel> channels() {
        return alive.stream().collect(Collectors.toMap(name -> name, name -> request -> answer(name, request)));
    }

    private CompletableFuture<byte[]> answer(String server, byte[] request) {
        if (isLost.test(requests.getAndIncrement()) || !clients.containsKey(server)) {
            return CompletableFuture.failedFuture(new IOException("not connected"));
        }
        long moved = Arrays.equals(request, Load.Request.QUERY.encode()) ? 0 : 1;
        clients.merge(server, -moved, Long::sum);
        clients.merge("c", moved, Long::sum);
        Profile profile = new Profile(new TreeMap<>(), faulty.contains(server) ? "its disk is full" : "", null);
        return CompletableFuture.completedFuture(new Load(clients.get(server), moved, true, true, profile).encode());
    }

    @Override
    public String database() {
        return "D";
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
        successor = server;
        leads = false;
        event.run();
    }
}
