package dev.understudy.cluster.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.cluster.host.ClusterAdministration;
import dev.understudy.cluster.host.Clusters;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.role.MemberCondition;
import dev.understudy.serve.transact.Copies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A majority elects a leader wherever a change of members was interrupted, and commands that run on all members at once succeed. */
@Tag("long")
class MembershipTest extends Scenario {

    @Test
    void theSecondMemberCrashesBetweenTheTwoEntriesOfItsJoin() throws IOException {
        begin(1);
        answered("members a to ab => SUCCESS").thenRun(() -> b.withDisk(SimulatedDisk::crash));
        cluster.join(b);
        await("the founder has lost its majority", () -> !b.isUp() && cluster.leader(X) == null);
        b.start();
        cluster.settle();
        write(b);
    }

    @Test
    void aNewMemberWithTheLongestLogStandsAfterARestart() throws IOException {
        begin(3);
        cluster.network.inject(SimulatedNetwork.Fault.DROP_ANSWER, "^a>x-[bc] .*members abc to abcd", 2);
        cluster.network.inject(SimulatedNetwork.Fault.DROP, "^a>x-[bc] .*members abc to abcd", Integer.MAX_VALUE);
        CompletableFuture<Void> joint = CompletableFuture.allOf(answered("x-b .* to abcd"), answered("x-c .* to abcd"), answered("x-d .* to abcd"));
        cluster.join(d);
        await("all have the joint list", joint::isDone);
        CompletableFuture<Void> longer = answered("x-d APPEND.*entries 1 => SUCCESS");
        clients.write(a);
        await("d has one more entry", longer::isDone);
        d.kill(1);
        a.kill(1);
        d.start();
        cluster.settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerThatHasCompactedDuringAnInterruptedJoinJoins(boolean restarts) throws IOException {
        begin(2);
        cluster.network.inject(SimulatedNetwork.Fault.DROP_ANSWER, "x-c APPEND", Integer.MAX_VALUE);
        CompletableFuture<Void> sent = answered("x-c APPEND.*entries.*SUCCESS");
        cluster.join(c);
        await("c has the log", sent::isDone);
        cluster.await(() -> {
            cluster.command(c, server -> server.compact(X)).join();
            return new String(c.image(X).file(), StandardCharsets.UTF_8).contains("\"prev_term\":0") ? "c has not compacted" : null;
        });
        if (restarts) {
            c.kill(1);
            c.start();
        }
        a.kill(1);
        cluster.network.heal();
        a.start();
        cluster.settle();
    }

    @Test
    void aLeaderThatHasCompactedTwiceSinceOneJoinServesTheNext() throws IOException {
        begin(2);
        write(a);
        a.server().compact(X);
        a.server().compact(X);
        cluster.grow(3);
    }

    @Test
    void aMemberVotesForOneThatJoinedWhileItWasDown() throws IOException {
        begin(3);
        c.kill(1);
        cluster.join(d);
        cluster.settle();
        kick(a, b);
        b.kill(1);
        a.kill(1);
        c.start();
        cluster.settle();
        write(c);
    }

    @Test
    void aLeavingMemberNeverHasTheOnlyCopyOfItsRemoval() throws IOException {
        begin(4);
        cluster.network.inject(SimulatedNetwork.Fault.HOLD, "^a>x-[bc] .*members abcd to abc", Integer.MAX_VALUE);
        a.server().clustering().remove(X, d.address(X));
        await("the leader has tried several times", () -> cluster.network.heldCount() > 4);
        a.kill(1);
        cluster.settle();
        write(d);
    }

    @Test
    void anOutvotedMemberGivesUpItsFileOnlyIfTheOthersHaveAMajority() throws IOException {
        begin(3);
        a.server().clustering().addListener(X, c.address(X));
        await("c listens", () -> c.state(X).member().members().stream().anyMatch(peer -> !peer.votes()));
        Copies copies = ((Clusters) b.server().clustering()).copies(X);
        for (int review = 0; review < 2; review++) {
            CompletableFuture<Void> asked = answered("^b>x-a.*\"standing");
            await("b asks the leader", () -> {
                copies.discard("its contents differ");
                return asked.isDone();
            });
        }
        assertEquals(MemberCondition.MEMBER, b.state(X).condition());
        write(a);

        write(b);
        UuidAtom id = b.state(X).serverId();
        cluster.harmed.add(id.toString());
        cluster.join(d);
        await("b is replaced", () -> {
            boolean isReplaced = !b.state(X).serverId().equals(id);
            if (!isReplaced) {
                copies.discard("its contents differ");
            }
            return isReplaced;
        });
        cluster.settle();
        CompletableFuture<Clients.Outcome> aborted = clients.write(b, "{'op':'abort'}");
        await("the leader answers b under its new id", aborted::isDone);
    }

    private void onAll(Consumer<ClusterAdministration> command) {
        Stream.of(a, b, c).map(node -> CompletableFuture.runAsync(() -> command.accept(node.server().clustering()), cluster.threads)).toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    void theSameCommandSucceedsOnAllMembersAtOnce() throws IOException {
        begin(3);
        for (int version = 1; version <= 10; version++) {
            clients.convertAtOnce(List.of(a, b, c), version).forEach(outcome -> assertEquals(Clients.Outcome.ACKNOWLEDGED, outcome.join()));
            // A late request converts a second time, which would overtake the next round on a lagging member.
            cluster.settle();
        }
        onAll(commands -> commands.transferLeadership(X, "unix:x-b"));
        cluster.settle();
        onAll(commands -> commands.addListener(X, "unix:x-c"));
        await("c listens", () -> c.state(X).member().members().stream().anyMatch(peer -> !peer.votes()));
        onAll(commands -> commands.addListener(X, "unix:x-c"));
    }

    @Test
    void aConversionThatAnotherOneOvertakesFails() throws IOException {
        begin(2);
        cluster.network.inject(SimulatedNetwork.Fault.HOLD, "\"convert", Integer.MAX_VALUE);
        CompletableFuture<Clients.Outcome> overtaken = clients.convert(b, 2);
        await("b has asked", () -> cluster.network.heldCount() > 0);
        clients.convert(a, 1);
        assertEquals(Clients.Outcome.REFUSED, overtaken.join());
    }

    @Test
    void aMoveToAnAddressThatNoMemberReachesFailsAndCanBeTakenBack() throws IOException {
        begin(2);
        cluster.network.inject(SimulatedNetwork.Fault.DROP, ">x-b2 ", Integer.MAX_VALUE);
        assertThrows(AdministrationException.class, () -> b.server().clustering().changeAddress(X, "unix:x-b2"));
        b.server().clustering().changeAddress(X, "unix:x-b");
        cluster.settle();
        write(a);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void eachMemberMovesInTurn(int count) throws IOException {
        begin(count);
        for (Node node : cluster.nodes.subList(0, count)) {
            node.server().clustering().changeAddress(X, node.address(X) + "2");
            write(node);
        }
        cluster.grow(count + 1);
        assertEquals(count, a.state(X).member().members().stream().filter(peer -> peer.address().endsWith("2")).count());
    }
}
