package dev.understudy.cluster.simulator;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Keeps versions of the members' files, and puts them back. One file at a time is old. */
final class OldFiles {

    private final SimulatedCluster cluster;
    private final Map<String, List<SimulatedDisk.Image>> versions = new HashMap<>();
    /** Null unless a member has an old file. */
    private Loss loss;

    /** @param real what the node had before */
    private record Loss(Node node, String database, SimulatedDisk.Image real, byte[] old) {}

    OldFiles(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    private List<SimulatedDisk.Image> versions(Node node, String database) {
        return versions.computeIfAbsent(database + node, _ -> new ArrayList<>());
    }

    void copy(Node node, String database) throws IOException {
        SimulatedDisk.Image image = node.image(database);
        if (image.file() != null && isIntact(node) && !StoredMember.of(image.file()).hasLeft()) {
            versions(node, database).add(image);
        }
    }

    void forget(Node node, String database) {
        versions(node, database).clear();
    }

    boolean isIntact(Node node) throws IOException {
        if (loss != null && loss.node == node) {
            byte[] file = node.image(loss.database).file();
            loss = file == null || Arrays.equals(file, loss.old) ? loss : null;
        }
        return loss == null || loss.node != node;
    }

    /** Puts back a version of the file alone. A sole member is spared, because it accepts an old copy. */
    void putBack(Node node, String database, Random random) throws IOException {
        if (loss != null && !isIntact(loss.node) || versions(node, database).isEmpty()) {
            return;
        }
        node.kill(1);
        SimulatedDisk.Image real = node.image(database);
        StoredMember now = StoredMember.of(real.file());
        byte[] old = pick(versions(node, database), random).file();
        StoredMember then = StoredMember.of(old);
        if (now != null && !now.hasLeft() && now.members().getPeersCount() > 1 && now.knows(now) && then.address().equals(now.address())) {
            cluster.trace.add("-- " + node + " had " + now + " and gets " + then);
            cluster.harmed.addAll(List.of(now.id(), then.id()));
            if (cluster.dismissed.contains(now.id())) {
                cluster.dismissed.add(then.id());
            }
            cluster.put(node, database, new SimulatedDisk.Image(old, real.hint()));
            loss = new Loss(node, database, real, old);
        }
        node.start();
    }

    /** The first version is the one that the tool wrote, which differs most from the others. */
    private static SimulatedDisk.Image pick(List<SimulatedDisk.Image> all, Random random) {
        return all.get(random.nextInt(3) == 0 ? 0 : random.nextInt(all.size()));
    }

    /** Gives the member its real file again if it cannot repair itself: the others need it, it knows none of them, or it has refused to start. */
    void undoIfHopeless() throws IOException {
        if (loss == null || isIntact(loss.node)) {
            return;
        }
        List<Node> others = cluster.nodes.stream().filter(node -> node != loss.node).toList();
        boolean knowsOne = false;
        for (Node other : others) {
            StoredMember stored = other.stored(loss.database);
            knowsOne |= stored != null && !cluster.dismissed.contains(stored.id()) && StoredMember.of(loss.real.file()).knows(stored);
        }
        if (!knowsOne || !cluster.isMajority(loss.database, others) || loss.node.hasStarted() && loss.node.state(loss.database) == null) {
            Node node = loss.node;
            node.kill(1);
            if (!isIntact(node)) {
                cluster.trace.add("-- " + node + " gets its real file again");
                cluster.put(node, loss.database, loss.real);
                loss = null;
            }
            node.start();
        }
    }

    /**
     * Two of three members commit a write. One of them is then restored from a backup of its directory, and can reach only the third. The cluster must have
     * settled, and must settle again.
     */
    void voteWithOldCopy(String database, Random random) throws IOException {
        List<Node> members = new ArrayList<>(cluster.members(database));
        Collections.shuffle(members, random);
        if (members.size() != 3 || !cluster.isMajority(database, members.subList(0, 2)) || cluster.isMajority(database, members.subList(0, 1))) {
            return;
        }
        Node holder = members.get(0);
        Node reverted = members.get(1);
        Node lagging = members.get(2);
        lagging.kill(1);
        SimulatedDisk.Image backup = reverted.image(database).copy();
        cluster.clients(database).write(holder).completeOnTimeout(null, 2 * Round.IDLE_MS, TimeUnit.MILLISECONDS).join();
        cluster.network.isolate(holder.name);
        cluster.harmed.add(reverted.stored(database).id());
        cluster.network.forgetVotes(reverted.stored(database).id());
        cluster.put(reverted, database, backup);
        reverted.start();
        lagging.start();
        Waiting.pause(2 * Round.IDLE_MS);
    }

    /** Puts back a follower's file together with its hint. No member can notice that by itself, so the cluster must have settled, and must settle again. */
    void revertDisk(Node node, String database, Random random) throws IOException {
        StoredMember now = node.stored(database);
        if (now == null || versions(node, database).isEmpty() || !isIntact(node) || node == cluster.leader(database)) {
            return;
        }
        SimulatedDisk.Image old = pick(versions(node, database), random);
        StoredMember then = StoredMember.of(old.file());
        boolean isShrinking = now.members().getPeersList().stream().anyMatch(peer -> cluster.dismissed.contains(peer.getId().toStringUtf8()));
        // A sole voter with other members would lead them a second time in a term.
        boolean leadsOthers = then.members().getOldPeersCount() == 1 || then.members().getPeersCount() == 1 && then.members().getListenersCount() > 0;
        if (now.members().getPeersCount() > 2 && now.knows(then) && now.knows(now) && !cluster.dismissed.contains(now.id())
                && !isShrinking && !leadsOthers) {
            cluster.trace.add("-- the disk of " + node + " goes back to " + then);
            cluster.harmed.add(now.id());
            cluster.put(node, database, old);
            node.start();
        }
    }
}
