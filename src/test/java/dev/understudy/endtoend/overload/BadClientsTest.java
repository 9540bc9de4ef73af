package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Program;
import dev.understudy.support.Seed;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A random mix of bad clients runs against servers whose heap is twice their live data. Nothing exits or fails over, and each server keeps serving a
 * well-behaved client. The seed repeats the choices but not the timing.
 *
 * <p>{@code -Dunderstudy.overload.seconds=N} sets the time for each deployment. {@code -Dunderstudy.overload.requests=A,B} selects {@link BadClient.Requests}.
 */
@Tag("release")
class BadClientsTest {
    private static final Duration DURATION = Duration.ofSeconds(Long.getLong("understudy.overload.seconds", 10));
    private static final int FLOWS = 100_000;
    private static final int REPORT_LIMIT_CLIENTS = 150;
    /** A voter and a cluster member were measured to have this much more live data than a standalone server. */
    private static final int VOTER_MIB = 6;
    private static final int MEMBER_MIB = 4;

    private static Path contents;
    private static int liveMib;

    @RegisterExtension
    final Deployment deployment = new Deployment();

    @TempDir
    Path directory;

    private final List<String> journal = new CopyOnWriteArrayList<>();
    private final List<String> oldIds = new CopyOnWriteArrayList<>();
    private final List<GoodClient> goodClients = new ArrayList<>();
    private volatile boolean writing = true;

    /** A class histogram runs a full collection, and ends with the number of live bytes. */
    @BeforeAll
    static void measureLiveData(@TempDir Path shared) throws IOException {
        contents = Flows.create(shared, FLOWS, BadClient.ADDRESSES);
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, shared).database(Files.copy(contents, shared.resolve("measured.db")))
                .jvmOptions("-Xmx128m -XX:+StartAttachListener").start()) {
            String histogram = Program.of(System.getProperty("java.home") + "/bin/jcmd", Long.toString(server.pid()), "GC.class_histogram").output().strip();
            liveMib = Math.ceilDiv(Integer.parseInt(histogram.substring(histogram.lastIndexOf(' ') + 1)), 1 << 20);
        }
    }

    @Test
    void standalone() throws IOException {
        play(Deployment.Kind.STANDALONE, 2 * liveMib);
    }

    @Test
    void pairWithWitness() throws IOException {
        play(Deployment.Kind.PAIR_WITH_WITNESS, 2 * (liveMib + VOTER_MIB));
    }

    @Test
    void cluster() throws IOException {
        play(Deployment.Kind.CLUSTER, 2 * (liveMib + MEMBER_MIB));
    }

    @Test
    void relay() throws IOException {
        play(Deployment.Kind.RELAY, 2 * liveMib);
    }

    private void play(Deployment.Kind kind, int heapMib) throws IOException {
        SplittableRandom random = new SplittableRandom(31 * Seed.of(BadClientsTest.class) + kind.ordinal());
        deployment.start(kind, directory, contents, heapMib);
        List<String> roles = new ArrayList<>();
        // A member that has just joined may be in a pre-vote, which the others refuse.
        Waiting.until(Deployment.LIMIT, () -> {
            roles.clear();
            roles.addAll(deployment.roles());
            return roles.stream().noneMatch(role -> role.startsWith("promoting"));
        }, roles::toString);
        List<Future<?>> good = new ArrayList<>();
        for (ServerProcess server : deployment.servers()) {
            good.add(startGoodClient(server, kind != Deployment.Kind.PAIR_WITH_WITNESS || server == deployment.leader()));
        }
        try {
            long end = System.nanoTime() + DURATION.toNanos();
            List<Future<?>> bad = startBadClients(random, heapMib, end);
            Waiting.until(DURATION.plus(Deployment.LIMIT), () -> {
                check(good, "the good client of server");
                return bad.stream().allMatch(Future::isDone);
            }, () -> "a server accepts no connections");
            check(bad, "bad client");
            writing = false;
            awaitEqualReplicas(good);
            assertEquals(roles, deployment.roles(), "a failover or an election");
            List<Integer> writes = goodClients.stream().map(GoodClient::writes).toList();
            JsonNode global = Flows.commit(deployment.connect(deployment.leader()), "{'op':'select','table':'Global','where':[]}").at("/0/rows/0");
            assertEquals(writes.stream().mapToInt(Integer::intValue).sum(), global.get("writes").asInt(), "each write is applied once");
            System.out.printf("%s, %d MiB live: %s good writes beside %d bad clients%n", roles, heapMib / 2, writes, journal.size());
        } catch (RuntimeException | AssertionError e) {
            System.out.println("=== the last bad clients");
            journal.stream().skip(Math.max(0, journal.size() - REPORT_LIMIT_CLIENTS)).forEach(System.out::println);
            throw e;
        }
    }

    /** The client runs until the test ends, because it must keep answering inactivity probes. */
    private Future<?> startGoodClient(ServerProcess server, boolean takesWrites) throws IOException {
        GoodClient client = new GoodClient(deployment.connectByTcp(server));
        goodClients.add(client);
        return deployment.background(() -> {
            while (true) {
                synchronized (client) {
                    if (takesWrites && writing) {
                        client.write();
                    }
                }
                client.catchUp();
                Thread.sleep(50);
            }
        });
    }

    /** Every kind of request starts at once, so that a short run covers them all. A random client replaces each one that ends. */
    private List<Future<?>> startBadClients(SplittableRandom seeds, int heapMib, long end) {
        String names = System.getProperty("understudy.overload.requests", "");
        List<BadClient.Requests> kinds = names.isEmpty() ? List.of(BadClient.Requests.values())
                : Stream.of(names.split(",")).map(BadClient.Requests::valueOf).toList();
        List<Future<?>> tasks = new ArrayList<>();
        for (BadClient.Requests first : kinds) {
            SplittableRandom random = seeds.split();
            tasks.add(deployment.background(() -> {
                for (BadClient.Requests requests = first; System.nanoTime() < end; requests = pick(random, kinds)) {
                    oldIds.add(goodClients.getFirst().lastId());
                    BadClient client = new BadClient(requests, pick(random, List.of(BadClient.Reading.values())), random.nextLong(),
                            pick(random, deployment.servers()), pick(random, oldIds), heapMib);
                    long leftMs = Math.max(1, (end - System.nanoTime()) / 1_000_000);
                    long durationMs = Math.min(leftMs, random.nextLong(1_000, random.nextInt(10) == 0 ? 60_000 : 5_000));
                    journal.add(Instant.now() + " " + client + ", for " + durationMs + " ms");
                    client.run(deployment, durationMs);
                }
            }));
        }
        return tasks;
    }

    /** Draws exactly one number, so that a list's size does not affect later choices. */
    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(Math.floorMod(random.nextLong(), choices.size()));
    }

    private void check(List<Future<?>> tasks, String who) {
        deployment.assertAlive();
        for (int i = 0; i < tasks.size(); i++) {
            if (tasks.get(i).state() == Future.State.FAILED) {
                Throwable cause = tasks.get(i).exceptionNow();
                throw new AssertionError(who + " " + i + " failed: " + cause, cause);
            }
        }
    }

    /** Polls, because the servers may still be executing the last writes of bad clients. */
    private void awaitEqualReplicas(List<Future<?>> good) {
        List<String> differences = new ArrayList<>();
        Waiting.until(Deployment.LIMIT, () -> {
            check(good, "the good client of server");
            goodClients.forEach(GoodClient::catchUp);
            Map<String, Set<String>> cells = GoodClient.cells(deployment.leader());
            differences.clear();
            goodClients.forEach(client -> differences.addAll(client.differences(cells)));
            return differences.isEmpty();
        }, () -> "a replica differs from the database in " + differences);
        check(good, "the good client of server");
    }
}
