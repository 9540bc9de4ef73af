package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.cluster.host.ClusterState;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.store.disk.Quarantine;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One member's old or rewritten file costs no acknowledged write and no healthy member, whether or not the hint beside it survives. */
@Tag("long")
class StaleFilesTest extends Scenario {

    private void putBack(Node node, byte[] file, boolean hasHint) throws IOException {
        node.kill(1);
        cluster.harmed.add(node.stored(X).id());
        cluster.put(node, X, new SimulatedDisk.Image(file, hasHint ? node.image(X).hint() : null));
        node.start();
    }

    @ParameterizedTest
    @CsvSource({"false,true", "false,false", "true,true", "true,false"})
    void theFounderStartsFirstOnAFileFromWhenItWasAlone(boolean hasRun, boolean hasHint) throws IOException {
        create(X);
        if (hasRun) {
            cluster.grow(1);
        }
        byte[] first = a.image(X).file();
        cluster.grow(3);
        write(a);
        cluster.settle();
        b.kill(1);
        c.kill(1);
        putBack(a, first, hasHint);
        await("the founder has started", a::hasStarted);
        assertEquals(hasHint, a.state(X).condition() == MemberCondition.FAILED);
        b.start();
        if (!hasHint && !hasRun) {
            await("b doubts the founder", () -> doubtsTheFounder(b));
        }
        c.start();
        cluster.settle();
        write(a);
    }

    /** A crash can lose the commit index. All that the member then knows to be committed is from before it joined, and so is in the old file too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRevertedFounderDismissesNoMemberThatLostItsCommitIndex(boolean hasSecondVoter) throws IOException {
        begin(1);
        byte[] alone = a.image(X).file();
        cluster.grow(3);
        write(a);
        cluster.settle();
        awaitCommitIndex(b);
        b.kill(1);
        c.kill(1);
        String file = new String(b.image(X).file(), StandardCharsets.UTF_8).replaceAll(".*\\n\\{\"commit_index\":\\d+}\\n", "");
        assertFalse(file.contains("commit_index"));
        cluster.put(b, X, new SimulatedDisk.Image(file.getBytes(StandardCharsets.UTF_8), b.image(X).hint()));
        putBack(a, alone, false);
        if (hasSecondVoter) {
            cluster.network.forgetHistory();
            cluster.join(d);
            await("d has joined the founder", () -> d.state(X) != null && d.state(X).condition() == MemberCondition.MEMBER);
        }
        b.start();
        await("b doubts the founder", () -> doubtsTheFounder(b));
        if (!hasSecondVoter) {
            c.start();
            cluster.settle();
        }
    }

    private void awaitCommitIndex(Node node) throws IOException {
        cluster.await(() -> new String(node.image(X).file(), StandardCharsets.UTF_8).lines().toList().getLast().contains("commit_index") ? null : "no commit");
    }

    private static boolean doubtsTheFounder(Node node) {
        ClusterState state = node.state(X);
        return state != null && String.valueOf(state.obstacle()).contains("may be running on an old file");
    }

    @Test
    void aRevertedFounderKeepsItsOwnWritesInQuarantineAndDismissesNoDamagedMember() throws IOException {
        begin(1);
        byte[] alone = a.image(X).file();
        cluster.grow(5);
        byte[] old = b.image(X).file();
        lead(c, X);
        lead(d, X);
        write(b);
        cluster.settle();
        for (Node node : cluster.nodes) {
            node.server().compact(X);
        }
        for (Node node : cluster.nodes) {
            node.kill(1);
        }
        putBack(a, alone, false);
        putBack(b, old, true);
        await("b doubts the founder", () -> b.storageStatus(X).contains("may be running on an old file"));
        cluster.grow(5);
        assertEquals(1, Quarantine.list(a.state(X).path().getParent(), "").size());
    }

    @Test
    void aCopyFromBeforeAMoveDoesNotTakeTheMembersPlace() throws IOException {
        begin(3);
        cluster.put(d, X, c.image(X));
        c.server().clustering().changeAddress(X, "unix:x-c2");
        CompletableFuture<Void> called = answered("^a>x-c ");
        d.start();
        for (int greetings = 0; greetings < 3; greetings++) {
            await("the copy greets the leader", answered("^d>x-a .*greeting")::isDone);
            write(c);
        }
        assertFalse(called.isDone());
    }

    private byte[] compactedByOpenVSwitch(byte[] contents) throws IOException {
        Path file = Files.write(cluster.directory.resolve("foreign.db"), contents);
        try (ServerProcess server = ServerProcess.plan(ServerKind.PEER, cluster.directory).database(file).start()) {
            Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "ovsdb-server/compact").output();
        }
        assertFalse(Files.readString(file).contains("understudy snapshot"));
        return Files.readAllBytes(file);
    }

    @ParameterizedTest
    @CsvSource({"true,1", "false,1", "false,40"})
    void openVSwitchHasCompactedOneMember(boolean hasHint, int missedWrites) throws IOException {
        begin(3);
        IntStream.range(0, 20).forEach(_ -> write(a));
        cluster.settle();
        awaitCommitIndex(c);
        c.kill(1);
        byte[] compacted = compactedByOpenVSwitch(c.image(X).file());
        IntStream.range(0, missedWrites).forEach(_ -> write(a));
        if (!hasHint && missedWrites == 1) {
            a.kill(1);
            putBack(c, compacted, false);
            await("b refuses its vote", () -> String.valueOf(b.state(X).obstacle()).contains("contradict"));
            a.start();
        } else {
            putBack(c, compacted, hasHint);
        }
        cluster.settle();
        a.kill(1);
        cluster.settle();
    }

    @Test
    void aRevertedFollowerCatchesUpWhileNoClientWrites() throws IOException {
        begin(3);
        SimulatedDisk.Image old = b.image(X);
        write(a);
        cluster.settle();
        cluster.put(b, X, old);
        b.start();
        cluster.settle();
    }

    @Test
    void aDamagedMemberFindsALeaderThatItHasNeverHeardOf() throws IOException {
        begin(3);
        byte[] old = c.image(X).file();
        write(c);
        c.kill(1);
        cluster.join(d);
        cluster.settle();
        lead(d, X);
        kick(d, a);
        putBack(c, old, true);
        cluster.settle();
    }

    @Test
    void aDamagedMemberFindsPartnersThatHaveAllMoved() throws IOException {
        begin(3);
        byte[] old = c.image(X).file();
        write(c);
        c.kill(1);
        for (Node node : List.of(a, b)) {
            node.server().clustering().changeAddress(X, node.address(X) + "2");
        }
        putBack(c, old, true);
        cluster.settle();
        assertEquals(1, Quarantine.list(c.state(X).path().getParent(), "").size());
    }
}
