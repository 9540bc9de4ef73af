package dev.understudy.server.manage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cluster.host.NoClusters;
import dev.understudy.data.json.JsonReader;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.health.Resilience;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.Siblings;
import dev.understudy.server.drain.ClientMover;
import dev.understudy.server.drain.Drain;
import dev.understudy.server.session.Sessions;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Three servers in which the backups b and c are connected only to the active server a, as in a group. */
class ManagementTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final List<String> switchovers = new CopyOnWriteArrayList<>();
    private final Server a = new Server("a");
    private final Server b = new Server("b");
    private final Server c = new Server("c");

    private record Plan(List<Probe> probes, SortedMap<String, String> settings, List<Finding> warnings) implements ReadinessWatch.Plan {}

    private final class Server implements Siblings {
        private final ServerId id;
        private final Drain drain = new Drain(new ClientMover(new Sessions(null), new Databases(), () -> List.of(this),
                new ReadinessWatch(new Plan(List.of(), new TreeMap<>(), List.of())), () -> true));
        private final Management management;
        /** Holds a drain of the active server. */
        private final CompletableFuture<Void> handOver = new CompletableFuture<>();
        private volatile boolean isDown;

        Server(String name) {
            id = new ServerId(name);
            PairAdministration pairing = (PairAdministration) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {PairAdministration.class},
                    (_, method, arguments) -> method.getName().equals("server") ? id
                            : CompletableFuture.completedFuture(new RequestOutcome(switchovers.add(id + " to " + arguments[1]), "handed over")));
            HealthJudgement health = HealthJudgement.of(true, List.of(), Resilience.NONE);
            management = new Management(new ManagedServer(pairing, () -> List.of(status()), new NoClusters(), () -> List.of(this), () -> null,
                    () -> new TreeMap<>(Map.of("D", health)), () -> 7, () -> "2.0", drain, FailoverSettings.DEFAULT), nowMs::get);
        }

        private Stream<Server> neighbors() {
            return this == a ? Stream.of(b, c) : Stream.of(a);
        }

        private DatabaseStatus status() {
            RoleStatus role = new RoleStatus(this == a ? RoleStatus.Role.ACTIVE : RoleStatus.Role.BACKUP, RoleStatus.Condition.WORKING, "", new Epoch(1, a.id),
                    Register.NONE, null, this == a ? null : a.id, null, 0, 0, false, Set.of(), List.of());
            return new DatabaseStatus("D", role, neighbors().map(other -> new PeerStatus(other.id, "tcp:", "backup", null, true,
                    this == a ? new FollowerStatus(other.id, false, true, 0, 3, 0) : null, null, null)).toList(), 0, "");
        }

        private CompletableFuture<byte[]> answer(byte[] message) {
            JsonReader reader = new JsonReader(message);
            reader.beginObject();
            reader.nextMember();
            if (isDown) {
                nowMs.addAndGet(Tickets.LEASE_MS);
                return CompletableFuture.failedFuture(new IOException("down"));
            } else if (reader.name().equals(LOAD)) {
                return CompletableFuture.completedFuture("[0,0,true,true,\"\"]".getBytes(StandardCharsets.UTF_8));
            }
            return management.answer(reader);
        }

        @Override
        public String database() {
            return "D";
        }

        @Override
        public Map<String, Copies.Channel> channels() {
            return neighbors().collect(Collectors.toMap(other -> other.id.name(), other -> other::answer));
        }

        @Override
        public boolean leads() {
            return this == a && !handOver.isDone();
        }

        @Override
        public Optional<String> shortage(Set<String> remaining) {
            return Optional.empty();
        }

        @Override
        public void handOver(String server) {
            handOver.join();
        }
    }

    private List<String> table() {
        return b.management.site(null).stream()
                .map(row -> Stream.of(row.server(), row.role(), row.health(), row.lagRecords(), row.clients(), row.version()).map(String::valueOf)
                        .collect(Collectors.joining(" "))).toList();
    }

    private static String refusal(Executable command) {
        return assertThrows(AdministrationException.class, command).getMessage();
    }

    @Test
    void aBackupReachesTheOtherBackupThroughTheActiveServer() {
        assertEquals(List.of("a active ok null 7 2.0", "b backup ok 3 7 2.0", "c backup ok 3 7 2.0"), table());
        assertTrue(b.management.drain("c", false, () -> false).endsWith("until you stop c"));
        assertTrue(c.drain.isOn() && !b.drain.isOn());
        b.management.cancelDrain("c", () -> false);
        assertFalse(c.drain.isOn());
        assertEquals("balanced: 0 clients disconnected; now 0 on b, 0 on c, 0 on a", b.management.rebalance(() -> false));
        b.management.switchOver(null, "c", () -> false);
        assertEquals("D: a is already active", b.management.switchOver("D", "a", () -> false));
        assertEquals(List.of("a to c"), switchovers);
        assertEquals("there is no server named x; the servers are: a, b, c", refusal(() -> b.management.drain("x", false, () -> false)));
    }

    @Test
    void aServerThatDoesNotAnswerIsUnreachable() {
        table();
        c.isDown = true;
        assertEquals("c null unreachable null null null", table().getLast());
        assertTrue(refusal(() -> b.management.drain("c", false, () -> false)).startsWith("cannot reach c, so nothing was changed"));
    }

    @Test
    void anInterruptedDrainIsCanceled() {
        assertEquals("the command was interrupted", refusal(() -> b.management.drain("a", false, a.drain::isOn)));
        Waiting.until("the cancel", () -> !a.drain.isOn());
        a.handOver.complete(null);
    }

    @Test
    void aDrainIsCanceledWhenTheOperatorsServerIsLost() {
        assertTrue(refusal(() -> b.management.drain("a", false, () -> {
            a.isDown = a.drain.isOn();
            return false;
        })).startsWith("lost contact with a"));
        a.management.expire();
        Waiting.until("the cancel", () -> !a.drain.isOn());
        a.handOver.complete(null);
    }
}
