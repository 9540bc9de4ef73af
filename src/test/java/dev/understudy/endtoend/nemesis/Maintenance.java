package dev.understudy.endtoend.nemesis;

import dev.understudy.support.Program;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.LostWrites;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Performs the actions that could silently make a failover impossible. Readiness is checked while a latent fault or a skipped step is in effect, and otherwise
 * after the procedure. Any failure ends the round.
 */
final class Maintenance {
    /** Servers reread their secrets each second. */
    private static final long SECRET_REREAD_MS = 2_500;
    /** The manual's steps, as shell commands. $1 is the secret's file, and $2 is the new secret. */
    private static final List<String> ROTATION = List.of("umask 077; echo $2 > $1.accept-new", "cp -p $1 $1.accept-old; mv $1.accept-new $1",
            "rm $1.accept-old");
    private static final Pattern VOTES = Pattern.compile("vote: (leads|votes)");

    private final Deployment deployment;
    private final Deployment.Setup setup;
    private final History history;
    private final Workload workload;
    private final ReadinessChecker readiness;
    private final Step step;
    private final Random random;
    private boolean isChecked;

    private record Stage(String description, Work work) {}

    /** A backup of the state at a position in this range. */
    private record Backup(Path file, long lowestPosition, long highestPosition) {}

    Maintenance(Deployment deployment, Deployment.Setup setup, Workload workload, Totals totals, Step step, Random random) {
        this.deployment = deployment;
        this.setup = setup;
        this.workload = workload;
        this.step = step;
        this.random = random;
        history = setup.history();
        readiness = new ReadinessChecker(deployment, setup, totals);
    }

    void perform() throws IOException {
        switch (step.action()) {
            case PROVE_READY -> { }
            case REPLACE_WITNESS -> replaceWitness((WitnessDeployment) deployment);
            case RENAME_WITNESS -> renameWitness((WitnessDeployment) deployment);
            case LOSE_VOTERS -> loseVoters((WitnessDeployment) deployment);
            case RESTORE_ONLINE -> restoreOnline();
            case RESTORE_OFFLINE -> restoreOffline();
            case ROTATE_SECRET -> rotateSecret();
            case BREAK_DNS, RESTART_WITHOUT_DNS -> breakDns();
            case BLOCK_CONNECTS -> blockConnects();
            default -> throw new IllegalArgumentException(step + " is not maintenance");
        }
        if (!isChecked) {
            awaitWhole();
            checkReadiness("without a fault");
        }
    }

    private void checkReadiness(String circumstance) throws IOException {
        isChecked = true;
        readiness.check(circumstance, step.injections().getFirst().target(), random);
    }

    private void checkSkipped(String description) throws IOException {
        history.note("  skipped for now: " + description);
        checkReadiness("with a skipped step");
    }

    /** Runs the stages in order. If a step is to be skipped, the procedure rests before one of the later stages. */
    private void run(Stage... stages) throws IOException {
        Stage skipped = step.skips() ? stages[random.nextInt(1, stages.length)] : null;
        for (Stage stage : stages) {
            if (stage == skipped) {
                checkSkipped(stage.description);
            }
            history.note("  " + stage.description);
            stage.work.run();
        }
    }

    private Node leader() {
        return deployment.awaitLeader(setup.options().deadline());
    }

    private void awaitWhole() {
        Recovery.require(deployment, setup, Situation.WHOLE);
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            setup.violations().accept(new Violation(Check.COMMANDS, problem));
            throw new Trouble("the procedure has failed");
        }
    }

    private static <T> List<T> without(List<T> nodes, T excluded) {
        return nodes.stream().filter(node -> node != excluded).toList();
    }

    /** At least one node, and possibly all. */
    private List<Node> someNodes() {
        List<Node> nodes = new ArrayList<>(deployment.nodes());
        Collections.shuffle(nodes, random);
        return nodes.subList(0, 1 + random.nextInt(nodes.size()));
    }

    private void replaceWitness(WitnessDeployment pair) throws IOException {
        HostedNode witness = pair.witness();
        run(new Stage(witness + " loses its disk", () -> pair.loseDisk(witness)), new Stage("start " + witness, () -> Procedures.start(witness)));
    }

    private void renameWitness(WitnessDeployment pair) throws IOException {
        HostedNode active = (HostedNode) leader();
        HostedNode backup = pair.partner(active);
        HostedNode witness = pair.exchangeWitnessHost();
        run(new Stage("start " + witness, () -> {
            witness.start();
            Recovery.poll(witness + " has replaced the old voter", () -> {
                String status = witness.status();
                return !status.contains("still a voter") && VOTES.matcher(status).find();
            });
        }), new Stage("restart " + backup + " with the new group", () -> regroup(pair, backup)),
                new Stage("restart " + active + " with the new group", () -> regroup(pair, active)));
    }

    /** A switchover is refused until the partner is in sync. */
    private static void regroup(WitnessDeployment pair, HostedNode node) throws IOException {
        Recovery.poll(node + " hands over", () -> {
            if (StatusChecker.isActive(node)) {
                pair.switchOver(node);
            }
            return StatusChecker.isActive(pair.partner(node));
        });
        node.shutDown();
        pair.updateGroup(node);
        Procedures.start(node);
    }

    /** Two voters lose their disks. If both are data servers, they lose only their votes. No acknowledged write may be lost. */
    private void loseVoters(WitnessDeployment pair) throws IOException {
        HostedNode survivor = Planner.pick(pair.hosts, random);
        Node newest = survivor == pair.witness() ? leader() : survivor;
        List<HostedNode> lost = without(pair.hosts, survivor);
        run(new Stage(lost + " lose their votes, and start again", () -> {
            // Both stop at once, so that no failover or change of the in-sync set comes between.
            workload.pauseWriters();
            for (HostedNode node : lost) {
                node.pause();
            }
            lost.forEach(HostedNode::kill);
            workload.resumeWriters();
            for (HostedNode node : lost) {
                if (survivor == newest) {
                    pair.loseDisk(node);
                } else {
                    Shell.run("find", node.host().disk().toString(), "-name", "*.vote", "-prune", "-exec", "rm", "-r", "{}", "+");
                }
            }
            Procedures.start(lost.toArray(Node[]::new));
        }), new Stage("force the promotion of " + newest, () -> {
            Recovery.poll(survivor + " reports the lost votes", () -> survivor.status().contains("reset-votes"));
            if (survivor != newest) {
                survivor.understudy("reset-votes");
            }
            pair.forcePromotion(newest);
        }));
    }

    private Program client(String command, Node server) {
        return Program.of(setup.options().build().resolve("appliance/bin/ovsdb-client").toString(), command,
                "tcp:" + server.address().getHostString() + ":" + server.address().getPort(), Queries.DATABASE);
    }

    /** Returns when the backup is outdated. */
    private Backup takeBackup() throws IOException {
        Node server = leader();
        long before = Recovery.position(server);
        Path file = Files.writeString(setup.directory().resolve("backup"), client("backup", server).output());
        Backup backup = new Backup(file, before, Recovery.position(server));
        awaitWhole();
        return backup;
    }

    private void restoreOnline() throws IOException {
        Backup backup = takeBackup();
        workload.close();
        client("restore", leader()).input(backup.file).output();
        resumeFrom(backup);
    }

    private void restoreOffline() throws IOException {
        Backup backup = takeBackup();
        Node restored = Planner.pick(deployment.servers(), random);
        Node partner = without(deployment.servers(), restored).getFirst();
        if (step.skips()) {
            install(backup, restored);
            awaitWhole();
            if (restored instanceof HostedNode hosted) {
                require(hosted.exitStatusOf("promote", "--force") != 0, "promote --force succeeded on " + restored + ", but the restored data is gone");
            }
            checkSkipped("stop " + partner);
            awaitWhole();
        }
        workload.close();
        partner.shutDown();
        install(backup, restored);
        deployment.forcePromotion(restored);
        Procedures.start(partner);
        resumeFrom(backup);
        LostWrites.remove(partner.database().getParent());
    }

    private void install(Backup backup, Node server) throws IOException {
        history.note("  install the backup on " + server);
        server.shutDown();
        Files.copy(backup.file, server.database(), StandardCopyOption.REPLACE_EXISTING);
        Procedures.start(server);
    }

    /** Restarts the clients when no server shows the discarded writes any more. */
    private void resumeFrom(Backup backup) throws IOException {
        try (Client client = leader().connect()) {
            State state = Queries.read(client, Deployment.COMMAND_LIMIT);
            require(state.n() >= backup.lowestPosition && state.n() <= backup.highestPosition, "the restore of " + backup + " has left " + state);
            history.add(new Event.RolledBack(state));
            Recovery.poll("all servers show the backup", () -> deployment.servers().stream().allMatch(server -> Recovery.position(server) == state.n()));
        }
        workload.startWriters(random);
        workload.startReaders(random);
    }

    private void rotateSecret() throws IOException {
        String secret = new UUID(random.nextLong(), random.nextLong()).toString();
        List<Node> nodes = deployment.nodes();
        if (!step.skips()) {
            Node leader = leader();
            require(rotate(nodes, 0, ROTATION.size(), secret) && leader() == leader, "the rotation of the secret paused writes or moved the leader");
            return;
        }
        Node forgotten = Planner.pick(nodes, random);
        int from = random.nextInt(ROTATION.size() - 1);
        int to = random.nextInt(from, ROTATION.size()) + 1;
        rotate(nodes, 0, from, secret);
        rotate(without(nodes, forgotten), from, to, secret);
        checkSkipped("steps " + (from + 1) + " to " + to + " of the rotation on " + forgotten);
        rotate(List.of(forgotten), from, to, secret);
        rotate(nodes, to, ROTATION.size(), secret);
    }

    /** Runs a range of the rotation's steps, and returns whether writes succeeded after each. */
    private boolean rotate(List<Node> nodes, int from, int to, String secret) throws IOException {
        boolean isFlowing = true;
        for (String command : ROTATION.subList(from, to)) {
            for (Node node : nodes) {
                Shell.run("sh", "-ec", command + "; sync $1* ${1%/*}", "sh", node.secretFile().toString(), secret);
            }
            Waiting.pause(SECRET_REREAD_MS);
            isFlowing &= step.skips() || history.awaitNewWrite(setup.options().deadline());
        }
        return isFlowing;
    }

    private void breakDns() throws IOException {
        List<Node> nodes = someNodes();
        HostsFile.Defect defect = Planner.pick(List.of(HostsFile.Defect.values()), random);
        List<Work> repairs = new ArrayList<>();
        for (Node node : nodes) {
            repairs.add(HostsFile.inflict(defect, node, Planner.pick(without(deployment.nodes(), node), random)));
            history.note("  " + Words.of(defect) + ": " + node + " resolves " + Files.readAllLines(node.hostsFile()).stream().skip(1).toList());
        }
        if (step.action() == Action.RESTART_WITHOUT_DNS) {
            for (Node node : nodes.subList(0, 1 + random.nextInt(nodes.size()))) {
                history.note("  restart " + node);
                node.shutDown();
                node.revive();
            }
        }
        checkReadiness("with broken DNS");
        for (Work repair : repairs) {
            repair.run();
        }
    }

    private void blockConnects() throws IOException {
        List<Node> nodes = someNodes();
        history.note("  " + nodes + " accept no new connections from other nodes");
        for (Node node : nodes) {
            node.partition(Node.Direction.NEW_INBOUND);
        }
        checkReadiness("with new connections blocked");
        for (Node node : nodes) {
            node.reconnect();
        }
    }
}
