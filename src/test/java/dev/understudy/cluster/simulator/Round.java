package dev.understudy.cluster.simulator;

import dev.understudy.cluster.host.ClusterState;
import dev.understudy.cluster.host.Clusters;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.util.function.CheckedRunnable;

/**
 * The life of one cluster under a random schedule. Faults accumulate until a step or the end of the round heals them. Each round draws its own weights for the
 * kinds of step, so that some rounds repeat a few kinds often enough to combine them.
 */
final class Round {

    static final int STEPS = 80;

    private static final int PAUSE_LIMIT_MS = 160;
    static final int IDLE_MS = 1_200;
    private static final List<String> MESSAGES = List.of("", "APPEND.*entries", "APPEND.*members", "SNAPSHOT", "VOTE", "ELECTION", "MESSAGE", "\"transactions",
            "\"answers", "\"convert", "\"locks", "\"(join|remove|listen|move|standing)");

    private enum Step {
        WRITE(8), WAIT(5), OPEN_GATE(2), LOCK(2), CONVERT(2), IDLE(1), COMPACT(3), TRANSFER(2), JOIN(5), KICK(2), LEAVE(1), LISTEN(1), MOVE(1), OUTVOTE(1),
        START(6), RESTART(3), KILL(2), CRASH_AT_WRITE(2), CRASH_AT_LIST(2), OLD_FILE(2), REVERT_DISK(1), STALE_VOTE(1),
        MESSAGE_FAULT(5), DUPLICATE_RARE(2), RELEASE(4), PARTITION(1), CUT_LINK(1), MISROUTE(1), HEAL_NETWORK(2), BARE_MAJORITY(2), ABSENCE(1),
        CRASH_LOOP(1), CONTEND(2), PIPELINE(2), ROAM(3), SWITCH_SOURCE(1), OPERATE(1), READDRESS(1);

        private final int weight;

        Step(int weight) {
            this.weight = weight;
        }
    }

    private final SimulatedCluster cluster;
    private final SimulatedNetwork network;
    private final OldFiles oldFiles;
    private final List<CompletableFuture<?>> conversions = new ArrayList<>();
    private final SimulatedRelay relay;
    private final Moves moves;
    private final Map<String, Views> views = new HashMap<>();
    private int names;
    private int gate;
    private int version;

    Round(SimulatedCluster cluster, SimulatedRelay relay) {
        this.cluster = cluster;
        this.network = cluster.network;
        this.oldFiles = new OldFiles(cluster);
        this.relay = relay;
        this.moves = new Moves(cluster, oldFiles);
        cluster.databases.forEach(database -> views.put(database, new Views(cluster, relay, database)));
    }

    static <T> T pick(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    void play(Random schedule) throws IOException {
        List<Step> steps = Stream.of(Step.values())
                .flatMap(step -> Collections.nCopies(step.weight * pick(List.of(step.weight > 5 ? 1 : 0, 1, 3), schedule), step).stream()).toList();
        oldFiles.copy(cluster.nodes.getFirst(), cluster.databases.getFirst());
        network.inject(SimulatedNetwork.Fault.DUPLICATE, "SNAPSHOT", schedule.nextInt(STEPS));
        cluster.nodes.forEach(Node::keepArchive);
        if (schedule.nextInt(8) == 0) {
            // The servers then differ in the database whose name sorts first.
            cluster.found(cluster.nodes.getFirst(), "w");
        }
        cluster.grow(pick(List.of(1, 1, 2, 3, 3, 3, 4, 5), schedule));
        relay.node.start();
        tryService(new Random(schedule.nextLong()));
        Clients last = cluster.clients(cluster.databases.getLast());
        // Faults often end a trial of locks before it can conclude anything.
        cluster.nodes.stream().map(node -> last.assertLock(node, cluster.nodes.getFirst())).toList().forEach(trial -> trial
                .completeOnTimeout(Clients.Outcome.UNKNOWN, 2 * Clients.NOTICE_LIMIT.toSeconds(), TimeUnit.SECONDS).join());
        open(new Random(schedule.nextLong()));
        for (int number = 0; number < STEPS; number++) {
            // How many numbers a step draws depends on the cluster's state, which must not shift the later steps.
            Random random = new Random(schedule.nextLong());
            Step step = pick(steps, random);
            String database = pick(cluster.databases, random);
            Node node = step == Step.JOIN ? pick(cluster.nodes, random) : pickNode(random, step != Step.START);
            Node other = pick(cluster.nodes, random);
            cluster.trace.add("-- step " + number + ": " + step + " " + database + " " + node + " " + other);
            take(step, database, node, other, random);
            oldFiles.copy(node, database);
            Waiting.pause(random.nextInt(PAUSE_LIMIT_MS));
            cluster.check();
        }
        finish();
    }

    /** Comes before any other client, because a restore of all tables would take back their writes. */
    private void tryService(Random random) throws IOException {
        String database = pick(cluster.databases, random);
        switch (random.nextInt(4)) {
            case 0 -> views.get(database).switchSource(pickNode(random, true));
            case 1 -> moves.play(database, random);
            default -> new Operator(this, cluster, database, newName()).play(true, random);
        }
        heal();
        contend(database, pickNode(random, true), random).join();
        heal();
    }

    private String newName() {
        return "n" + ++names + "_";
    }

    /** Starts with one of the steps that mostly have no effect on a cluster which other faults have already reduced. */
    private void open(Random random) throws IOException {
        String database = pick(cluster.databases, random);
        if (cluster.nodes.stream().filter(Node::isUp).count() < 3 || random.nextInt(3) == 0) {
            interruptJoin(random);
        } else if (random.nextBoolean()) {
            revertDisk(pickNode(random, true), database, random);
        } else {
            changeMembersWithout(pickNode(random, true), database, random);
        }
    }

    private void revertDisk(Node node, String database, Random random) throws IOException {
        heal();
        oldFiles.copy(node, database);
        cluster.clients(database).write(node);
        Waiting.pause(IDLE_MS);
        heal();
        oldFiles.revertDisk(node, database, random);
        heal();
    }

    private Node pickNode(Random random, boolean isUp) {
        List<Node> fitting = cluster.nodes.stream().filter(node -> node.isUp() == isUp).toList();
        return pick(fitting.isEmpty() ? cluster.nodes : fitting, random);
    }

    private void take(Step step, String database, Node node, Node other, Random random) throws IOException {
        Clients clients = cluster.clients(database);
        String address = other.address(database);
        switch (step) {
            case WRITE -> servers().forEach(clients::write);
            case WAIT -> servers().forEach(each -> clients.write(each, Clients.waitFor("gate" + gate, random.nextInt(3) > 0),
                    random.nextBoolean() ? "{'op':'abort'}" : "{'op':'comment','comment':''}"));
            case OPEN_GATE -> clients.openGate(node, "gate" + gate++);
            case LOCK -> clients.assertLock(node, pickNode(random, true));
            case CONVERT -> convert(clients);
            case IDLE -> Waiting.pause(IDLE_MS);
            case COMPACT -> Stream.of(node, other).forEach(each -> cluster.command(each, server -> server.compact(database)));
            case TRANSFER -> cluster.nodes.forEach(each -> cluster.command(each, server -> server.clustering().transferLeadership(database, address)));
            case JOIN -> cluster.join(node);
            case KICK -> dismiss(node, other);
            case LEAVE -> dismiss(node, node);
            case LISTEN -> cluster.command(node, server -> server.clustering().addListener(database, address));
            case MOVE -> moves.begin(node, database);
            case OUTVOTE -> outvote(node, database);
            case START, RESTART -> {
                node.kill(random.nextBoolean() ? 1 : random.nextDouble());
                node.start();
            }
            case KILL -> node.kill(random.nextDouble());
            case CRASH_AT_WRITE -> node.withDisk(disk -> disk.crashAfter(random.nextInt(1 << random.nextInt(6))));
            case CRASH_AT_LIST -> crashAtList(random);
            case OLD_FILE -> oldFiles.putBack(node, database, random);
            case REVERT_DISK -> revertDisk(node, database, random);
            case STALE_VOTE -> whileHealthy(() -> oldFiles.voteWithOldCopy(database, random));
            case MESSAGE_FAULT -> network.inject(pick(List.of(SimulatedNetwork.Fault.values()), random), pick(MESSAGES, random), 1 << random.nextInt(5));
            case DUPLICATE_RARE -> network.inject(SimulatedNetwork.Fault.DUPLICATE, "SNAPSHOT|ELECTION|members|\"(convert|answers)", STEPS);
            case RELEASE -> network.releaseSome(random);
            case PARTITION -> network.isolate(node.name + other.name);
            case CUT_LINK -> network.inject(SimulatedNetwork.Fault.DROP, "^" + node + ">.-" + other, Integer.MAX_VALUE);
            case MISROUTE -> network.misroute(address, node.address(database));
            case CRASH_LOOP -> crashLoop(clients, node);
            case HEAL_NETWORK -> network.heal();
            case ABSENCE -> changeMembersWithout(node, database, random);
            case BARE_MAJORITY -> electByBareMajority(database, random);
            case CONTEND -> contend(database, node, random);
            case PIPELINE -> servers().forEach(each -> clients.pipeline(each, random));
            case ROAM -> views.get(database).roam(node, other);
            case SWITCH_SOURCE -> views.get(database).switchSource(node);
            case OPERATE -> whileHealthy(() -> new Operator(this, cluster, database, newName()).play(false, random));
            case READDRESS -> whileHealthy(() -> moves.play(database, random));
        }
    }

    private void whileHealthy(CheckedRunnable<IOException> procedure) throws IOException {
        heal();
        procedure.run();
        heal();
    }

    private Stream<Node> servers() {
        return Stream.concat(cluster.nodes.stream(), Stream.of(relay.node));
    }

    private CompletableFuture<Void> contend(String database, Node lagging, Random random) throws IOException {
        network.lag(SimulatedNetwork.Fault.DELAY, lagging.address(database));
        return new Contenders(cluster, database, newName()).compete(servers(), random).completeOnTimeout(null, 4 * IDLE_MS, TimeUnit.MILLISECONDS);
    }

    CompletableFuture<Void> convert(Clients clients) {
        if (conversions.stream().allMatch(CompletableFuture::isDone)) {
            version++;
            cluster.nodes.forEach(node -> conversions.add(clients.convert(node, version)));
        }
        return CompletableFuture.allOf(conversions.toArray(CompletableFuture[]::new));
    }

    private void dismiss(Node asked, Node leaving) throws IOException {
        for (String database : cluster.databases) {
            StoredMember stored = leaving.stored(database);
            if (stored != null) {
                cluster.dismissed.add(stored.id());
                cluster.command(asked, server -> server.clustering().remove(database, stored.id()));
            }
        }
    }

    /** Reports what the comparison of contents would. */
    private void outvote(Node node, String database) {
        ClusterState state = node.state(database);
        if (state != null && state.condition() == MemberCondition.MEMBER) {
            cluster.harmed.add(state.serverId().toString());
            cluster.command(node, server -> ((Clusters) server.clustering()).copies(database).discard("its contents differ"));
        }
    }

    /** Crashes the sender or the recipient in the middle of the next change of members. */
    private void crashAtList(Random random) {
        boolean hitsSender = random.nextBoolean();
        int writes = random.nextInt(3);
        AtomicBoolean isArmed = new AtomicBoolean(true);
        network.observe(line -> {
            if (line.matches(".*members \\w+ to \\w+( listeners \\w+)? => SUCCESS.*") && isArmed.getAndSet(false)) {
                cluster.nodes.get(line.charAt(hitsSender ? 0 : line.indexOf('-') + 1) - 'a').withDisk(disk -> disk.crashAfter(writes));
            }
        });
    }

    private void interruptJoin(Random random) throws IOException {
        crashAtList(random);
        cluster.join(pickNode(random, false));
        Waiting.pause(2 * IDLE_MS);
        heal();
    }

    /** Restarts a node twice. In each run, a client sends a transaction that blocks. */
    private void crashLoop(Clients clients, Node node) throws IOException {
        for (int run = 0; run < 2; run++) {
            node.kill(1);
            node.start();
            Waiting.pause(IDLE_MS);
            clients.write(node, Clients.waitFor("gate" + gate, true), "{'op':'abort'}");
            Waiting.pause(PAUSE_LIMIT_MS);
        }
        clients.openGate(node, "gate" + gate++);
    }

    /** Keeps a node down while one server joins and another leaves, and then needs its vote. */
    private void changeMembersWithout(Node absent, String database, Random random) throws IOException {
        heal();
        Node joining = pickNode(random, false);
        absent.kill(1);
        Node leaving = pickNode(random, true);
        cluster.join(joining);
        Waiting.pause(IDLE_MS);
        dismiss(leaving, leaving);
        Waiting.pause(IDLE_MS);
        electByBareMajority(database, random);
    }

    /** Connects as few intact nodes as make a majority, and nothing else. Those that are down come first, because they know least. */
    private void electByBareMajority(String database, Random random) throws IOException {
        List<Node> candidates = new ArrayList<>(cluster.nodes);
        Collections.shuffle(candidates, random);
        candidates.sort(Comparator.comparing(Node::isUp));
        List<Node> chosen = new ArrayList<>();
        for (Node node : candidates) {
            if (oldFiles.isIntact(node) && !cluster.isMajority(database, chosen)) {
                chosen.add(node);
            }
        }
        network.heal();
        network.isolate(chosen.stream().map(node -> node.name).collect(Collectors.joining()));
        cluster.await(() -> {
            for (Node node : chosen) {
                node.start();
                ClusterState state = node.state(database);
                if (state != null && state.member().role().equals("leader") && state.member().committed() == state.member().last()) {
                    return null;
                }
            }
            return cluster.isMajority(database, chosen) ? "ELECTION: " + chosen + " are a majority of " + database + ", and have no leader" : null;
        });
    }

    void heal() throws IOException {
        cluster.trace.add("-- heal");
        network.heal();
        for (String database : cluster.databases) {
            cluster.await(() -> {
                revive();
                return cluster.unsettled(database);
            });
        }
    }

    private void revive() throws IOException {
        for (Node node : cluster.nodes) {
            node.start();
        }
        oldFiles.undoIfHopeless();
    }

    /** Delivers all held messages to a healthy cluster, and expects an answer to every client of a member. */
    private void finish() throws IOException {
        heal();
        network.releaseAllBut(0);
        for (String database : cluster.databases) {
            for (int number = 0; number <= gate; number++) {
                String name = "gate" + number;
                cluster.await(() -> {
                    revive();
                    Node leader = cluster.leader(database);
                    boolean isOpen = leader != null && cluster.clients(database).openGate(leader, name)
                            .completeOnTimeout(Clients.Outcome.UNKNOWN, IDLE_MS, TimeUnit.MILLISECONDS).join() == Clients.Outcome.ACKNOWLEDGED;
                    return isOpen ? null : "RECOVERY: " + database + " takes no write";
                });
            }
            cluster.await(() -> {
                revive();
                return cluster.nodes.stream().filter(cluster.clients(database)::isWaitingOn).map(node -> node.state(database))
                        .filter(state -> state != null && !cluster.dismissed.contains(state.serverId().toString()))
                        .map(state -> "REPLIES: a client of " + state.address() + " gets no answer")
                        .findFirst().orElse(null);
            });
        }
        heal();
        for (String database : cluster.databases) {
            Clients clients = cluster.clients(database);
            cluster.await(() -> clients.isWaitingOn(relay.node) ? "REPLIES: a client of the relay gets no answer" : clients.fault(relay.node));
        }
        for (Node node : cluster.members(cluster.databases.getLast())) {
            cluster.await(() -> new Contenders(cluster, cluster.databases.getLast(), newName()).ungranted(node));
        }
        for (Node node : cluster.nodes) {
            cluster.await(node::unfinishedClose);
        }
    }
}
