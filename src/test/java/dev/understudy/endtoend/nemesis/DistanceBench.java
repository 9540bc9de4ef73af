package dev.understudy.endtoend.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Program;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Measures writes to a pair with a witness and to a cluster of three whose hosts are far apart. The clients are next to the leader. A failed write, a new
 * leader or a new epoch fails the run. Takes the nemesis's options --minutes, --deployment and --build. Needs root.
 */
public final class DistanceBench {
    private static final int ONE_WAY_MS = 10;
    private static final int MEAN_JITTER_MS = 2;
    /** Each has one small write outstanding. */
    private static final int WRITERS = 8;
    private static final long SAMPLE_INTERVAL_MS = 1_000;
    private static final String DELAY_SCRIPT = Path.of("src/test/python/delay.py").toAbsolutePath().toString();

    private DistanceBench() {
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Options options = Options.parse(arguments);
        boolean hasFailed = false;
        for (Deployment.Kind kind : options.deployments()) {
            Path directory = Files.createTempDirectory("distance");
            System.out.println(Words.of(kind) + ", " + options.duration().toMinutes() + " min");
            try {
                run(kind, new Deployment.Setup(directory, options, new History(), System.out::println));
                Shell.run("rm", "-r", "--one-file-system", directory.toString());
            } catch (IOException | ExecutionException | Trouble e) {
                System.out.println("  FAILED: " + e.getMessage() + "\n  logs: " + directory);
                hasFailed = true;
            }
        }
        System.exit(hasFailed ? 1 : 0);
    }

    private static void run(Deployment.Kind kind, Deployment.Setup setup) throws IOException, InterruptedException, ExecutionException {
        List<Process> delays = new ArrayList<>();
        try (HostedDeployment deployment = (HostedDeployment) Deployment.of(kind, setup)) {
            deployment.start(Action.BEGIN);
            for (HostedNode node : deployment.hosts) {
                delays.add(delay(node));
            }
            Recovery.poll("all nodes are ok", () -> isHealthy(deployment));
            Workload.initialize(deployment);
            measure(deployment, setup.options().duration());
            if (!delays.stream().allMatch(Process::isAlive)) {
                throw new IOException("the delay ended early");
            }
        } finally {
            delays.forEach(Process::destroy);
        }
    }

    /** Delays the packets from this node to the others until the returned process ends. */
    private static Process delay(HostedNode node) throws IOException {
        Process process = new ProcessBuilder(Program.of(node.host().prefix()).with("/usr/bin/python3", DELAY_SCRIPT, "members", node.memberAddress(),
                Integer.toString(ONE_WAY_MS), Integer.toString(MEAN_JITTER_MS)).words()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        if (process.inputReader().readLine() == null) {
            throw new IOException("cannot delay the packets of " + node);
        }
        return process;
    }

    private static boolean isHealthy(Deployment deployment) {
        return deployment.nodes().stream().allMatch(node -> node.health().equals(Node.OK));
    }

    /** The epoch reveals a change of leader that was undone later. */
    private static String leadership(Node leader) throws IOException {
        JsonNode status = StatusChecker.statusOf(leader);
        return leader + " is " + status.required("role").asText() + " in epoch " + status.required("epoch").asText();
    }

    private static void measure(Deployment deployment, Duration duration) throws IOException, InterruptedException, ExecutionException {
        Node leader = deployment.awaitLeader(Recovery.START_LIMIT);
        String before = leadership(leader);
        long endNs = System.nanoTime() + duration.toNanos();
        List<Long> latenciesNs = new ArrayList<>();
        int unhealthySamples = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
            List<Future<List<Long>>> writers = Stream.generate(() -> threads.submit(() -> write(leader, endNs))).limit(WRITERS).toList();
            while (!writers.stream().allMatch(Future::isDone)) {
                unhealthySamples += isHealthy(deployment) ? 0 : 1;
                Waiting.pause(SAMPLE_INTERVAL_MS);
            }
            String after = leadership(leader);
            if (!after.equals(before)) {
                throw new IOException("at the start, " + before + "; now " + after);
            }
            for (Future<List<Long>> writer : writers) {
                latenciesNs.addAll(writer.get());
            }
        }
        Collections.sort(latenciesNs);
        int count = latenciesNs.size();
        System.out.printf(Locale.ROOT, "  %d writers: %d writes/s; latency min %.1f ms, p50 %.1f ms, p99 %.1f ms, max %.1f ms%n", WRITERS,
                count / duration.toSeconds(), latenciesNs.getFirst() / 1e6, latenciesNs.get(count / 2) / 1e6, latenciesNs.get((int) (count * 0.99)) / 1e6,
                latenciesNs.getLast() / 1e6);
        System.out.println("  no change of leader; status samples in which a node was not ok: " + unhealthySamples);
    }

    private static List<Long> write(Node leader, long endNs) throws IOException {
        List<Long> latenciesNs = new ArrayList<>();
        try (Client client = leader.connect()) {
            for (long startNs = System.nanoTime(); startNs < endNs; startNs = System.nanoTime()) {
                client.send("transact", Queries.write(latenciesNs.size(), false, false));
                Client.Reply reply = client.reply(Deployment.COMMAND_LIMIT);
                if (!reply.committed()) {
                    throw new IOException("a write failed: " + reply);
                }
                latenciesNs.add(System.nanoTime() - startNs);
            }
        }
        return latenciesNs;
    }
}
