package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.LostWrites;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Performs the actions that run without a fault, with the commands that operators use. Any failure ends the round. */
final class Procedures {
    /** How long clients write while a server is stopped. */
    private static final long DOWNTIME_MS = 300;
    private static final Pattern WRITE = Pattern.compile("\"write\" *: *(\\d+)");

    private final HostedDeployment deployment;
    private final Options options;
    private final Workload workload;
    private final Random random;
    // The roles at the start of the procedure.
    private final HostedNode active;
    private final HostedNode backup;

    Procedures(HostedDeployment deployment, Workload workload, Random random) {
        this.deployment = deployment;
        this.workload = workload;
        this.random = random;
        options = deployment.setup.options();
        active = deployment.active;
        backup = deployment.partner(active);
    }

    void perform(Action action) throws IOException {
        switch (action) {
            case STOP_BACKUP, STOP_REST -> backup.terminate();
            case KILL_BACKUP -> backup.kill();
            case CUT_BACKUP -> backup.cutPower();
            case STOP_ACTIVE, STOP_LAST -> active.terminate();
            case KILL_ACTIVE -> active.kill();
            case CUT_ACTIVE -> active.cutPower();
            case START_AGAIN, START_FORMER, START_MISSING, START_BOTH -> startAll();
            case START_FIRST -> start(active);
            case START_SECOND -> start(backup);
            case RESTART_BACKUP -> restart(backup);
            case RESTART_ACTIVE -> restart(active);
            case RESTART_ALL -> restartAll();
            case EXCHANGE_BACKUP -> exchange(backup);
            case EXCHANGE_ACTIVE -> {
                handOver();
                exchange(active);
            }
            case ROTATE -> rotateLogs();
            default -> performOnPair(action, (PairDeployment) deployment);
        }
    }

    private void performOnPair(Action action, PairDeployment pair) throws IOException {
        switch (action) {
            case PROMOTE -> pair.replace(backup);
            case PROMOTE_OTHER -> pair.promote(backup);
            case PROMOTE_SAME -> pair.promote(active);
            case DEMOTE -> pair.demote(active);
            case LEAVE_DEMOTED -> {
                active.terminate();
                pair.promote(backup);
            }
            case CHANGE_OPTIONS -> {
                pair.configuredActive = Planner.pick(Stream.of(List.<HostedNode>of(), List.of(active), List.of(backup), pair.members)
                        .filter(choice -> !choice.equals(pair.configuredActive)).toList(), random);
                restartAll();
            }
            case MISLEAD_ACTIVE -> mislead(pair, active);
            case MISLEAD_BACKUP -> mislead(pair, backup);
            case REJOIN -> backup.understudy("rejoin");
            case REPLACE -> backup.understudy("rejoin", "--replace");
            case CONVERT_FILES -> convertFiles();
            case COMPACT_FILE -> whileStopped(backup, () -> backup.tool("compact", backup.database().toString()));
            case WIPE_BACKUP -> whileStopped(backup, () -> backup.createDatabase(pair.schemaFile(0)));
            case WIPE_ACTIVE -> {
                active.kill();
                pair.replace(backup);
                pair.active = backup;
                whileStopped(active, () -> active.createDatabase(pair.schemaFile(0)));
            }
            case AGE_BACKUP -> whileStopped(backup, takeCopy(backup, false));
            case RESTORE_BACKUP -> whileStopped(backup, takeCopy(backup, true));
            case RESTORE_ACTIVE -> {
                Work restore = takeCopy(active, true);
                pair.active = backup;
                whileStopped(active, restore);
                await(Situation.PASSIVE);
                pair.promote(backup);
            }
            case MOVE_BACKUP -> move(backup);
            case MOVE_ACTIVE -> move(active);
            case GO_BACK -> {
                whileStopped(active, takeCopy(active, false));
                force(active);
            }
            case FORCE -> {
                active.kill();
                start(backup);
                force(backup);
            }
            default -> throw new IllegalArgumentException(Words.of(action) + " is not a procedure for running servers");
        }
    }

    private void await(Situation situation) {
        Recovery.require(deployment, deployment.setup, situation);
    }

    /** Revives the nodes, and waits until they answer. */
    static void start(Node... nodes) throws IOException {
        for (Node node : nodes) {
            node.revive();
        }
        for (Node node : nodes) {
            Recovery.poll("the start of " + node, () -> !node.control(Node.STATUS_LIMIT, "version").isEmpty());
        }
    }

    private void startAll() throws IOException {
        start(deployment.members.toArray(HostedNode[]::new));
    }

    private static void whileStopped(HostedNode node, Work work) throws IOException {
        node.terminate();
        work.run();
        Waiting.pause(DOWNTIME_MS);
        start(node);
    }

    private static void restart(HostedNode node) throws IOException {
        whileStopped(node, () -> { });
    }

    private void restartAll() throws IOException {
        for (HostedNode node : deployment.members) {
            node.terminate();
        }
        startAll();
    }

    private void handOver() throws IOException {
        deployment.switchOver(active);
        await(Situation.WHOLE);
    }

    private void exchange(HostedNode node) throws IOException {
        whileStopped(node, () -> node.install(node.build().equals(options.build()) ? options.other() : options.build()));
    }

    private void move(HostedNode node) throws IOException {
        whileStopped(node, node::move);
        restart(deployment.partner(node));
    }

    private void rotateLogs() throws IOException {
        for (HostedNode node : deployment.members) {
            for (Path log : files(node.host().runDirectory(), ".*log")) {
                Files.move(log, Path.of(log + "." + deployment.setup.history().nowMs()));
            }
            node.control(Deployment.COMMAND_LIMIT, "vlog/reopen");
        }
    }

    private void mislead(PairDeployment pair, HostedNode promoted) throws IOException {
        // The active server goes first, or it might drop its backup from sync.
        active.kill();
        backup.kill();
        pair.configuredActive = List.of();
        pair.isMisled = true;
        startAll();
        await(Situation.PASSIVE);
        pair.promote(promoted);
        await(Situation.ALONE);
        pair.configuredActive = List.of(promoted);
        pair.isMisled = false;
        restart(pair.partner(promoted));
    }

    private void convertFiles() throws IOException {
        String schema = deployment.schemaFile(random.nextInt(1, Short.MAX_VALUE));
        whileStopped(backup, () -> backup.tool("convert", backup.database().toString(), schema));
        await(Situation.WHOLE);
        handOver();
        whileStopped(active, () -> active.tool("convert", active.database().toString(), schema));
    }

    /** Copies a server's database or all its files, waits until the copy is outdated, and returns the work that restores it. */
    private Work takeCopy(HostedNode node, boolean ofAllFiles) throws IOException {
        Map<Path, byte[]> copies = new HashMap<>();
        whileStopped(node, () -> {
            for (Path file : ofAllFiles ? files(node.host().disk(), ".*") : List.of(node.database())) {
                copies.put(file, Files.readAllBytes(file));
            }
        });
        await(Situation.WHOLE);
        return () -> {
            for (Map.Entry<Path, byte[]> copy : copies.entrySet()) {
                Files.deleteIfExists(copy.getKey());
                Files.write(copy.getKey(), copy.getValue());
            }
        };
    }

    /** Clients restart, so that each connection lies on one side of the rollback. Readers wait until no server shows the discarded writes any more. */
    private void force(HostedNode promoted) throws IOException {
        History history = deployment.setup.history();
        HostedNode other = deployment.partner(promoted);
        workload.close();
        deployment.forcePromotion(promoted);
        try (Client client = promoted.connect()) {
            history.add(new Event.RolledBack(Queries.read(client, Deployment.COMMAND_LIMIT)));
        }
        workload.startWriters(random);
        if (!other.shouldRun()) {
            await(Situation.ALONE);
            start(other);
        }
        Recovery.poll(other + " follows " + promoted, () -> promoted.health().equals(Node.OK) && other.status().contains("following " + promoted));
        workload.startReaders(random);
        Set<Long> saved = new HashSet<>();
        for (HostedNode node : deployment.members) {
            for (Path file : files(node.host().disk(), ".*\\.(discarded|replaced)-.*")) {
                WRITE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).results().forEach(write -> saved.add(Long.valueOf(write.group(1))));
            }
        }
        history.add(new Event.Saved(saved));
        LostWrites.remove(other.host().disk());
    }

    private static List<Path> files(Path directory, String namePattern) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> Files.isRegularFile(file) && file.getFileName().toString().matches(namePattern)).toList();
        }
    }
}
