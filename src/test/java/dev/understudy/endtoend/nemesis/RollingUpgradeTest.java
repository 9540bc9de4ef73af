package dev.understudy.endtoend.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Upgrades from the last release under writes, as the changelog says. It uses the nemesis's hosts and history, but a fixed script and only generous limits.
 * The suite "upgrades" adds faults. Needs root.
 */
@Tag("release")
class RollingUpgradeTest {
    private static final Path RELEASE = Path.of("target/release-552e7d89");
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final long WRITER_PAUSE_MS = 100;

    private final History history = new History();
    private final List<Violation> violations = new CopyOnWriteArrayList<>();
    private HostedDeployment deployment;
    private volatile boolean isUpgraded;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"WITNESS", "CLUSTER3"})
    void noWriteIsLostAndEveryServerTakesWritesAfterEachStep(Deployment.Kind kind) throws IOException, InterruptedException, ExecutionException {
        Path jar = RELEASE.resolve("target/understudy.jar");
        assertTrue(Files.exists(jar), "the last release is not built; run: make " + jar);
        Options options = Options.parse("--from=" + RELEASE, "--maintenance=0", "--deadline=" + LIMIT.toSeconds(), "--save-cpu");
        try (Deployment started = Deployment.of(kind, new Deployment.Setup(directory, options, history, violations::add))) {
            deployment = (HostedDeployment) started;
            deployment.start(Action.BEGIN);
            Workload.initialize(deployment);
            awaitHealth();
            try (ExecutorService threads = Executors.newCachedThreadPool()) {
                List<Future<?>> writers = deployment.servers().stream().<Future<?>>map(server -> threads.submit(() -> keepWriting(server))).toList();
                try {
                    upgradeAll(options.build());
                } finally {
                    isUpgraded = true;
                }
                for (Future<?> writer : writers) {
                    writer.get();
                }
            }
            dumpAll();
        }
        violations.addAll(HistoryChecker.check(history.entries()));
        assertEquals(List.of(), violations);
    }

    private void upgradeAll(Path build) throws IOException {
        for (boolean isFirst = true; deployment.hasOldNodes(); isFirst = false) {
            HostedNode other = deployment.partner(deployment.oldNodes().getFirst());
            writeUnder(other);
            for (HostedNode node : deployment.nextUpgrades(other, deployment.oldNodes().getFirst())) {
                node.stop();
                node.install(build);
                node.start();
            }
            awaitHealth();
            if (isFirst) {
                // In a cluster, the new version forwards to the old one. In the next turn, the old version forwards to the new one.
                writeUnder(other);
            }
        }
    }

    /** Makes a server the leader, and has a write acknowledged through each server while it leads. */
    private void writeUnder(HostedNode leader) {
        Recovery.poll("writes through all servers while " + leader + " leads", () -> {
            HostedNode current = (HostedNode) deployment.awaitLeader(LIMIT);
            if (current != leader) {
                handOver(current, leader);
                return false;
            }
            for (Node server : deployment.servers()) {
                write(server);
            }
            return deployment.leader().equals(Optional.of(leader));
        });
        awaitHealth();
    }

    private void handOver(HostedNode from, HostedNode to) throws IOException {
        if (deployment.isPair()) {
            deployment.switchOver(from);
        } else {
            from.control(LIMIT, "cluster/transfer-leadership", Queries.DATABASE, ClusterDeployment.address(to));
        }
    }

    private void write(Node server) throws IOException {
        try (Session session = new Session("writer", server, history, new Random(0), LIMIT)) {
            session.write(1);
        }
    }

    private void keepWriting(Node server) {
        while (!isUpgraded) {
            try {
                write(server);
            } catch (IOException e) {
                // The server is restarting or has no leader. The history has the outcome of the write.
            }
            Waiting.pause(WRITER_PAUSE_MS);
        }
    }

    private void awaitHealth() {
        for (Node node : deployment.nodes()) {
            Waiting.until(LIMIT, () -> node.health().equals(Node.OK), () -> node + " is " + node.status());
        }
    }

    /** The last write orders those with an unknown outcome before the dumps. */
    private void dumpAll() throws IOException {
        writeUnder(deployment.members.getLast());
        for (Node server : deployment.servers()) {
            Recovery.poll(server + " catches up", () -> Recovery.position(server) >= history.highestAcknowledged());
            try (Client client = server.connect()) {
                history.add(Queries.dump(server.toString(), client, LIMIT));
            }
        }
    }
}
