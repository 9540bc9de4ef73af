package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cluster.host.ClusterState;
import dev.understudy.net.group.Health;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.store.disk.FaultyDisk;
import dev.understudy.store.disk.Quarantine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member on restored files decides no election. If nothing exposes the restore, the loss is reported. */
@Tag("long")
class RestoredMembersTest extends Scenario {

    private static SimulatedDisk.Image withoutHint(SimulatedDisk.Image image) {
        return new SimulatedDisk.Image(image.file(), null);
    }

    /** Stops all three members. Only a and b have the last write. Returns b's files from before it. */
    private SimulatedDisk.Image writeWithoutC() throws IOException {
        begin(3);
        c.kill(1);
        SimulatedDisk.Image old = b.image(X);
        write(a);
        cluster.settle();
        cluster.await(() -> new String(a.image(X).file(), StandardCharsets.UTF_8).lines().toList().getLast().contains("commit_index") ? null : "no commit");
        b.kill(1);
        a.kill(1);
        return old;
    }

    private static boolean reports(Node node, String obstacle) {
        ClusterState state = node.state(X);
        return state != null && String.valueOf(state.obstacle()).contains(obstacle);
    }

    private static boolean isProven(Node node) {
        return new String(assertDoesNotThrow(() -> node.image(X).hint()), StandardCharsets.UTF_8).contains(FaultyDisk.BIRTHMARK);
    }

    private static boolean reportsLoss(Node node) {
        return node.server().health().get(X).findings().stream()
                .anyMatch(finding -> finding.code() == FindingCode.WRITES_DISCARDED && finding.health() == Health.DEGRADED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoredMemberWaitsForTheOnlyHolderOfAWrite(boolean hasHint) throws IOException {
        SimulatedDisk.Image old = writeWithoutC();
        cluster.put(b, X, hasHint ? old.copy() : withoutHint(old));
        b.start();
        await("b has started", b::hasStarted);
        // The hint that b has written meanwhile must not vouch for the file.
        b.kill(1);
        b.start();
        c.start();
        await("the election waits for a", () -> reports(b, "an election needs all voters") || reports(c, "an election needs all voters"));
        assertNull(cluster.leader(X));
        a.start();
        cluster.settle();
        await("b is proven", () -> isProven(b));
        a.kill(1);
        b.kill(1);
        b.start();
        cluster.settle();
    }

    @Test
    void membersThatAllLackTheirHintsElectALeaderTogether() throws IOException {
        writeWithoutC();
        for (Node node : List.of(a, b, c)) {
            cluster.put(node, X, withoutHint(node.image(X)));
            node.start();
        }
        cluster.settle();
        write(c);
    }

    @Test
    void theLeaderAloneProvesNoMember() throws IOException {
        begin(3);
        cluster.network.inject(SimulatedNetwork.Fault.DROP, "^b>x-c ", Integer.MAX_VALUE);
        b.kill(1);
        cluster.put(b, X, withoutHint(b.image(X)));
        b.start();
        await("b misses c's term", () -> reports(b, "too few voters confirm its leader"));
        cluster.network.heal();
        await("b is proven", () -> isProven(b));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogThatADiskSnapshotHasCostIsReportedUntilItsFileIsRemoved(boolean compacts) throws IOException {
        SimulatedDisk.Image old = writeWithoutC();
        cluster.put(b, X, old);
        cluster.harmed.add(a.stored(X).id());
        cluster.network.forgetHistory();
        b.start();
        c.start();
        await("the two commit", () -> cluster.leader(X) != null && clients.write(c).join() == Clients.Outcome.ACKNOWLEDGED);
        if (compacts) {
            IntStream.range(0, 5).forEach(_ -> write(c));
            List.of(b, c).forEach(node -> node.server().compact(X));
        }
        a.start();
        await("a reports the loss", () -> a.hasStarted() && reportsLoss(a));
        List<Path> kept = Quarantine.list(a.state(X).path().getParent(), "");
        assertTrue(Quarantine.isLost(kept.getFirst()), kept::toString);
        Files.delete(kept.getFirst());
        await("the report ends", () -> !reportsLoss(a));
    }

    @Test
    void aClusterThatGrewFromARevertedFounderDismissesNoDamagedMember() throws IOException {
        begin(1);
        SimulatedDisk.Image alone = a.image(X);
        cluster.grow(3);
        b.kill(1);
        c.kill(1);
        cluster.put(a, X, alone);
        cluster.network.forgetHistory();
        a.start();
        cluster.join(d);
        await("d has joined the founder", () -> d.state(X) != null && d.state(X).condition() == MemberCondition.MEMBER);
        cluster.put(b, X, new SimulatedDisk.Image(null, b.image(X).hint()));
        b.start();
        await("b doubts the founder", () -> b.storageStatus(X).contains("may be running on an old file"));
        assertEquals(MemberCondition.FAILED, b.state(X).condition());
    }
}
