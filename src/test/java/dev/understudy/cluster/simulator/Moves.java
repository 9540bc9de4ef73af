package dev.understudy.cluster.simulator;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.raft.AddressChange;
import dev.understudy.cluster.raft.FileConversion;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.FaultyDisk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Changes of the members' addresses. A node alternates between two addresses, and nothing ever reaches its third one. */
final class Moves {

    /** Long enough for a server to repair itself and join. */
    private static final int WATCH_MS = 3_000;

    private final SimulatedCluster cluster;
    private final OldFiles oldFiles;
    /** Null until {@link #begin} is called. */
    private CompletableFuture<Void> begun;
    private boolean hasPlayed;

    Moves(SimulatedCluster cluster, OldFiles oldFiles) {
        this.cluster = cluster;
        this.oldFiles = oldFiles;
        cluster.network.observe(line -> cluster.trace.require(!line.matches(".* APPEND .* members [a-z2 ]*[a-e]3.*"),
                () -> "ADDRESSES: the leader lists an address at which it has never reached the member: " + line));
    }

    private static String other(String address) {
        return address.endsWith("2") ? address.substring(0, address.length() - 1) : address + "2";
    }

    private CompletableFuture<Void> move(Node node, String database, String address) {
        cluster.trace.add("-- " + node + " moves to " + address);
        return cluster.command(node, server -> server.clustering().changeAddress(database, address));
    }

    /** Moves a node amid other faults. Only once, because two members that move without a leader may never find each other. */
    void begin(Node node, String database) throws IOException {
        if (begun == null) {
            begun = move(node, database, other(node.address(database)));
        }
    }

    /** Plays one of the longer procedures, but only once, because a move can take 15 s. The cluster must have settled, and must settle again. */
    void play(String database, Random random) throws IOException {
        List<Node> members = cluster.members(database);
        if (hasPlayed || members.size() < 2 || begun != null && !begun.isDone()) {
            return;
        }
        hasPlayed = true;
        Node node = Round.pick(members, random);
        List<Node> others = members.stream().filter(other -> other != node).toList();
        Node spare = cluster.nodes.getLast();
        if (others.size() < 2 || !cluster.isMajority(database, others) || random.nextInt(4) == 0) {
            moveAndReturn(node, database, random.nextBoolean());
        } else if (cluster.databases.size() == 1 && spare.image(database).file() == null && !spare.isUp() && random.nextBoolean()) {
            relocate(node, spare, database);
        } else {
            moveWithout(node, others, database, random.nextBoolean());
        }
    }

    private void moveAndReturn(Node node, String database, boolean isReachable) throws IOException {
        String address = node.address(database);
        String away = isReachable ? other(address) : "unix:" + database + "-" + node + "3";
        cluster.network.inject(SimulatedNetwork.Fault.DROP, ">.-.3 ", Integer.MAX_VALUE);
        cluster.network.inject(SimulatedNetwork.Fault.DUPLICATE, "^" + node + ">.*" + away, Round.STEPS);
        int held = cluster.network.heldCount();
        move(node, database, away).join();
        move(node, database, address).join();
        cluster.network.releaseAllBut(held);
        Waiting.pause(WATCH_MS);
    }

    /** Two members move while a third is down. The operator may then give its file all the new addresses, and a new one of its own. */
    private void moveWithout(Node absent, List<Node> others, String database, boolean rewritesFile) throws IOException {
        absent.kill(1);
        Map<UuidAtom, String> addresses = new HashMap<>(Map.of(id(absent, database), other(absent.address(database))));
        for (Node node : others.subList(0, 2)) {
            move(node, database, other(node.address(database))).join();
            addresses.put(id(node, database), node.address(database));
        }
        if (rewritesFile) {
            cluster.put(absent, database, readdressed(cluster, absent.image(database), database, addresses));
        }
        absent.start();
    }

    /** Moves a stopped member's file to another host. The hint stays behind, and the old host starts again by mistake. */
    private void relocate(Node from, Node to, String database) throws IOException {
        cluster.trace.add("-- the file of " + from + " moves to " + to);
        from.kill(1);
        SimulatedDisk.Image image = from.image(database);
        cluster.put(to, database, readdressed(cluster, new SimulatedDisk.Image(image.file(), null), database,
                Map.of(id(from, database), to.address(database))));
        to.start();
        cluster.settle();
        oldFiles.forget(from, database);
        cluster.put(from, database, new SimulatedDisk.Image(null, image.hint()));
        from.start();
        Waiting.pause(WATCH_MS);
        cluster.trace.require(!cluster.members(database).contains(from), () -> "EVIDENCE: " + from + " has joined again, although its member is on " + to);
        cluster.put(from, database, SimulatedDisk.Image.NONE);
        cluster.join(from);
    }

    private static UuidAtom id(Node node, String database) throws IOException {
        return UuidAtom.parse(node.stored(database).id());
    }

    /** What {@code ovsdb-tool change-cluster-address} makes of a member's files. */
    static SimulatedDisk.Image readdressed(SimulatedCluster cluster, SimulatedDisk.Image image, String database, Map<UuidAtom, String> addresses)
            throws IOException {
        SimulatedDisk disk = new SimulatedDisk(Files.createTempDirectory(cluster.directory, "tool"), Map.of(database, image), () -> { });
        cluster.trace.add("-- the tool writes " + addresses);
        try (ClusterFile file = ClusterFile.open(disk.file(database), new FileLocks(), new FaultyDisk(disk))) {
            new FileConversion(file, new RandomUuids(), 0).open();
            new AddressChange(file, addresses).write();
        }
        return disk.image(database, 1);
    }
}
