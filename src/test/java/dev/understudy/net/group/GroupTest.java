package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.rpc.Call;
import dev.understudy.support.PortProxy;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members in one process: coming, telling, leaving. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class GroupTest {
    @TempDir
    private Path directory;

    private final List<Group> open = new ArrayList<>();

    @AfterEach
    void closeAll() {
        open.forEach(Group::close);
    }

    private Group open(Lab lab, String name) throws GroupException {
        Group group = lab.open(name);
        open.add(group);
        return group;
    }

    @Test
    void membersHearOfEachOtherAndOfOnesLeaving() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c");
        Group a = open(lab, "a");
        Group b = open(lab, "b");
        Group c = open(lab, "c");
        Lab.awaitAll(List.of(a, b, c));
        assertEquals(List.of("a", "b", "c"), a.members().stream().map(Member::name).toList());
        assertEquals(Lab.publication("b", 1, "", 0), a.member("b").publication());
        b.close();
        Lab.awaitPresence(a, "b", Presence.LEFT);
        Lab.awaitPresence(c, "b", Presence.LEFT);
        assertEquals(Presence.PRESENT, a.member("c").presence());
        Group again = open(lab, "b");
        Lab.awaitAll(List.of(a, again, c));
    }

    @Test
    void whatAMemberPublishesArrivesWhenItChanges() throws Exception {
        Lab lab = Lab.of(directory, "a", "b");
        AtomicReference<Publication> told = new AtomicReference<>(Lab.publication("a", 1, "a", 7));
        Group a = Group.open(lab.settings("a"), told::get);
        open.add(a);
        Group b = open(lab, "b");
        List<String> actives = new CopyOnWriteArrayList<>();
        b.listen(new GroupListener() {
            @Override
            public void activeChanged(String database, ActiveServer active) {
                actives.add(database + " " + active);
            }
        });
        Waiting.until("b knows the active", () -> new ActiveServer("a", 1, List.of("tcp:a.example:6641")).equals(b.active("db")));
        told.set(Lab.publication("a", 2, "a", 9));
        a.publish();
        Waiting.until("b knows the next epoch", () -> b.active("db").epoch() == 2);
        assertEquals(9, b.member("a").publication().report("db").durable());
        Waiting.until("b's listener knows", () -> actives.size() == 2);
    }

    /** The silence lasts until a suspicion, and ends before the connection would be replaced. */
    @Test
    void aSilentMemberIsSuspectedWithoutANewConnectionAndHoldsUpNobody() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c");
        AtomicReference<Publication> told = new AtomicReference<>(Lab.publication("a", 1, "a", 0));
        Group a = Group.open(lab.settings("a"), told::get);
        open.add(a);
        try (PortProxy fromB = new PortProxy(lab.address("a").port())) {
            Group b = open(lab.reaching("a", fromB.port()), "b");
            Group c = open(lab, "c");
            Lab.awaitAll(List.of(a, b, c));
            CompletableFuture<Integer> connections = new CompletableFuture<>();
            b.listen(new GroupListener() {
                @Override
                public void suspected(Suspicion suspicion) {
                    connections.complete(fromB.connections());
                }
            });
            fromB.hold();
            told.set(Lab.publication("a", 2, "a", 0));
            Waiting.until("c knows the next epoch", () -> c.active("db").epoch() == 2);
            assertEquals(1, connections.get());
            Waiting.until("c knows that only b misses a", () -> c.missing("a").equals(Set.of("b")));

            fromB.release();
            Waiting.until("b hears a again", () -> b.active("db").epoch() == 2 && c.missing("a").isEmpty());
        }
    }

    /** Member b has greeted and then computes, c refuses connections, and d accepts one and says nothing. */
    @Test
    void aMemberIsNotMissedDuringItsFirstHandshake() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c", "d");
        try (ServerSocket slow = new ServerSocket(lab.address("b").port(), 1, InetAddress.getLoopbackAddress());
                ServerSocket _ = new ServerSocket(lab.address("d").port(), 1, InetAddress.getLoopbackAddress())) {
            Group a = open(lab, "a");
            try (Socket connection = slow.accept()) {
                connection.getOutputStream().write(connection.getInputStream().readNBytes(8));
                Waiting.until("a misses c and d", () -> !a.missing("c").isEmpty() && !a.missing("d").isEmpty());
                assertEquals(Set.of(), a.missing("b"));
            }
        }
    }

    @Test
    void aMemberThatHasLeftIsMissedByAllAndStillCarriesItsVotersCalls() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c");
        Group a = open(lab, "a");
        Group c = open(lab, "c");
        Lab.awaitAll(List.of(a, open(lab, "b"), c));
        a.network().listener(null, null, null, (_, request) -> CompletableFuture.completedFuture(request)).open();
        c.leave();
        Waiting.until("a and b miss c", () -> a.missing("c").equals(Set.of("a", "b")));
        assertArrayEquals(new byte[] {1}, c.network().peer(lab.address("a").address(), null, null).call(Call.VOTE, new byte[] {1}, () -> { }));
    }

    @Test
    void anAddressThatLeadsToAnotherMemberIsNamedAsTheCause() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c");
        open(lab, "c");
        Group a = Group.open(GroupSettings.of("a", lab.address("a") + ",b=" + lab.address("c").place(), lab.secret), () -> Publication.NONE);
        open.add(a);
        Waiting.until("a names the cause", () -> assertThrows(IOException.class, () -> a.inquire(a.member("b").address())).getMessage()
                .equals("member c answers at that address; check --group"));
        assertEquals(Presence.UNSEEN, a.member("b").presence());
    }

    /** A member of release 1.1.0 expects TLS from the first byte, and answers anything else with an alert. */
    @Test
    void aMemberOfAnotherProtocolIsNamedAsTheCause() throws Exception {
        Lab lab = Lab.of(directory, "a", "b");
        try (ServerSocket other = new ServerSocket(lab.address("b").port(), 1, InetAddress.getLoopbackAddress());
                Group outside = Group.outside(lab.settings("a")); ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<IOException> failure = thread.submit(() -> assertThrows(IOException.class, () -> outside.inquire(lab.address("b"))));
            try (Socket connection = other.accept()) {
                connection.getOutputStream().write(new byte[] {21, 3, 3, 0, 2, 2, 10});
                assertTrue(failure.get().getMessage().endsWith("that it runs the same release"), failure.get()::toString);
            }
        }
    }

    @Test
    void thePortOfALivingMemberIsTaken() throws Exception {
        Lab lab = Lab.of(directory, "a", "b");
        open(lab, "a");
        GroupException taken = assertThrows(GroupException.class, () -> lab.open("a"));
        assertTrue(taken.getMessage().contains("cannot listen on " + lab.address("a")), taken.getMessage());
    }

    @Test
    void aMemberWaitsForAnAddressThatIsNotUp() throws Exception {
        Group a = open(Lab.at(directory, "a=198.51.100.1:7800"), "a");
        assertEquals("cannot listen on a=198.51.100.1:7800: Cannot assign requested address", a.obstacle());
    }

    @Test
    void whoIsNotInTheListIsRefusedAndADifferentListIsNoObstacle() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c", "d");
        String three = lab.list.substring(0, lab.list.lastIndexOf(','));
        Group a = Group.open(GroupSettings.of("a", three, lab.secret), () -> Lab.publication("a", 1, "", 0));
        open.add(a);
        Group b = open(lab, "b");
        Lab.awaitAll(List.of(a, b));
        assertNull(a.member("d"));
        Group d = open(lab, "d");
        Lab.awaitAll(List.of(b, d));
        assertEquals("d is not in the --group of a; give all members the same --group",
                assertThrows(IOException.class, () -> d.inquire(lab.address("a"))).getMessage());
        assertEquals(Presence.UNSEEN, d.member("a").presence());
        GroupException missing = assertThrows(GroupException.class, () -> GroupSettings.of("d", three, lab.secret));
        assertEquals("this server, d, is not among the members " + three + "; check --server-name", missing.getMessage());
    }
}
