package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.configuration.AdministrationException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cluster lists each member where that member listens, and lists it once. */
@Tag("long")
class MovedMembersTest extends Scenario {

    /** Returns a member's files after the offline command, which appends "2" to the addresses of some nodes. */
    private SimulatedDisk.Image renumbered(SimulatedDisk.Image image, Node... moved) throws IOException {
        Map<UuidAtom, String> addresses = new HashMap<>();
        for (Node node : moved) {
            addresses.put(UuidAtom.parse(node.stored(X).id()), "unix:x-" + node + "2");
        }
        return Moves.readdressed(cluster, image, X, addresses);
    }

    private List<String> listedBy(Node node) {
        return node.state(X).member().members().stream().map(MemberStatus.Peer::address).sorted().toList();
    }

    @Test
    void aMemberThatWasRenumberedWhileDownAnnouncesItselfAcrossRestarts() throws IOException {
        begin(3);
        c.kill(1);
        for (Node node : List.of(b, a)) {
            node.server().clustering().changeAddress(X, node.address(X) + "2");
        }
        cluster.put(c, X, renumbered(c.image(X), a, b, c));
        cluster.network.isolate("c");
        c.start();
        await("c has started", c::hasStarted);
        c.kill(1);
        cluster.network.heal();
        c.start();
        await("c is listed at its new address", () -> listedBy(b).equals(List.of("unix:x-a2", "unix:x-b2", "unix:x-c2")));
        cluster.settle();
        a.kill(1);
        cluster.settle();
        write(c);
    }

    @Test
    void aLateAnnouncementOfAnAddressThatWasTakenBackIsRefused() throws Exception {
        begin(3);
        cluster.network.inject(SimulatedNetwork.Fault.DROP, ">x-b2 ", Integer.MAX_VALUE);
        // The leader takes the forwarded request for c's, so b's restart does not invalidate it.
        cluster.network.inject(SimulatedNetwork.Fault.HOLD, "^c>x-a .*\"move.*x-b2", 1);
        assertThrows(AdministrationException.class, () -> b.server().clustering().changeAddress(X, "unix:x-b2"));
        b.server().clustering().changeAddress(X, "unix:x-b");
        cluster.network.release(0).get();
        cluster.settle();
        assertFalse(new String(a.image(X).file(), StandardCharsets.UTF_8).contains("x-b2"));
    }

    @Test
    void theOldHostOfAMovedFileDoesNotJoin() throws IOException {
        begin(3);
        c.kill(1);
        SimulatedDisk.Image moved = renumbered(new SimulatedDisk.Image(c.image(X).file(), null), c);
        cluster.put(d, X, moved);
        d.start();
        List<String> members = List.of("unix:x-a", "unix:x-b", "unix:x-c2");
        await("the move is recorded", () -> listedBy(a).equals(members));
        cluster.settle();
        cluster.put(c, X, new SimulatedDisk.Image(null, c.image(X).hint()));
        c.start();
        await("the old host reports the move", () -> c.storageStatus(X).contains("is a member at another address"));
        assertEquals(members, listedBy(a));
    }

    @Test
    void aRepairThatAMoveOvertakesAddsNoMember() throws IOException {
        begin(3);
        c.kill(1);
        cluster.harmed.add(c.stored(X).id());
        cluster.put(d, X, renumbered(new SimulatedDisk.Image(c.image(X).file(), null), c));
        cluster.put(c, X, new SimulatedDisk.Image(null, c.image(X).hint()));
        cluster.network.inject(SimulatedNetwork.Fault.HOLD, "^c>.*\"join", Integer.MAX_VALUE);
        c.start();
        await("the old host asks to join", () -> cluster.network.heldCount() > 0);
        d.start();
        List<String> members = List.of("unix:x-a", "unix:x-b", "unix:x-c2");
        await("the move is recorded", () -> listedBy(a).equals(members));
        cluster.network.heal();
        await("the leader refuses", () -> String.valueOf(c.state(X).obstacle()).contains("has moved to unix:x-c2"));
        assertEquals(members, listedBy(a));
    }
}
