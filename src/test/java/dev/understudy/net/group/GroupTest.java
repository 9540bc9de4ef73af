package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsEngines;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.support.Certificates;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jgroups.JChannel;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members in one process: coming, telling, leaving. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("long")
class GroupTest {
    @TempDir
    private Path directory;

    private final List<Group> open = new ArrayList<>();

    @AfterEach
    void closeAll() {
        open.forEach(Group::close);
    }

    private Group open(Lab lab, String name) throws GroupException {
        // A closed port stays bound until the thread that accepts on it has woken up.
        int port = lab.address(name).port();
        Waiting.until("port " + port + " is free", () -> Ports.isFree(port));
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
    void aMemberThatGetsNothingThroughJGroupsStillHearsOfALeave() throws Exception {
        Lab lab = Lab.of(directory, "a", "b");
        Group a = open(lab, "a");
        Group b = open(lab, "b");
        Lab.awaitAll(List.of(a, b));
        CountDownLatch end = new CountDownLatch(1);
        hang(a, end);
        try {
            b.close();
            Lab.awaitPresence(a, "b", Presence.LEFT);
        } finally {
            end.countDown();
        }
    }

    @Test
    void whatAMemberPublishesArrivesWhenItChanges() throws Exception {
        Lab lab = Lab.of(directory, "a", "b");
        AtomicReference<Publication> told = new AtomicReference<>(Lab.publication("a", 1, "a", 7));
        Group a = Group.open(lab.settings("a"), null, told::get, Lab.PATIENT);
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

    /** A message may be lost while a member joins. */
    @Test
    void whatAMemberPublishesIsRepeated() throws Exception {
        Lab lab = Lab.of(directory, "a", "b");
        Group a = open(lab, "a");
        Lab.awaitAll(List.of(a, open(lab, "b")));
        for (int i = 0; i < 3; i++) {
            long before = a.member("b").publishedMs();
            Waiting.until("a hears b again", () -> a.member("b").publishedMs() > before);
        }
    }

    /** One whose threads hang reads nothing any more; it is a member all the same, since it answers when it is asked whether it lives. */
    @Test
    void aMemberThatHangsHoldsUpNobody() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c");
        AtomicReference<Publication> told = new AtomicReference<>(Lab.publication("a", 1, "a", 0));
        Group a = Group.open(lab.settings("a"), null, told::get, Lab.PATIENT);
        open.add(a);
        Group b = open(lab, "b");
        Group c = open(lab, "c");
        Lab.awaitAll(List.of(a, b, c));
        CountDownLatch end = new CountDownLatch(1);
        hang(c, end);
        try {
            for (int epoch = 2; epoch < 60; epoch++) {
                told.set(longPublication(epoch));
                a.publish();
                long wanted = epoch;
                Waiting.until("b hears of epoch " + wanted, () -> b.active("db") != null && b.active("db").epoch() == wanted);
            }
        } finally {
            end.countDown();
        }
    }

    /** As long as one can be, so that the network soon takes no more for a member that reads nothing. */
    private static Publication longPublication(int epoch) {
        String text = "x".repeat(DatabaseReport.TEXT_LIMIT_BYTES);
        List<DatabaseReport> reports = new ArrayList<>(Lab.publication("a", epoch, "a", 0).databases());
        while (reports.size() < Publication.DATABASES_LIMIT) {
            reports.add(new DatabaseReport("db" + reports.size(), DatabaseReport.Role.BACKUP, text, 1, "", 0, 0, true, text, Health.GOOD, text, 0, text,
                    text, true));
        }
        return new Publication(List.of(), "manual", reports);
    }

    /** Has the threads hang on which JGroups takes messages, as those of a machine without memory or disk may; nothing but JGroups knows them. */
    private static void hang(Group group, CountDownLatch end) throws ReflectiveOperationException {
        transport(group).getThreadPool().setThreadPool(task -> {
            try {
                end.await();
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static TCP transport(Group group) throws ReflectiveOperationException {
        Field outer = Group.class.getDeclaredField("channel");
        Field inner = JGroupsChannel.class.getDeclaredField("channel");
        outer.setAccessible(true);
        inner.setAccessible(true);
        return (TCP) ((JChannel) inner.get(outer.get(group))).getProtocolStack().getTransport();
    }

    /** JGroups drops a connection in this way when a view is installed while the connection is being made. */
    @Test
    void membersHearEachOtherAfterAViewChangeDropsTheirConnection() throws Exception {
        Lab lab = Lab.of(directory, "a", "b");
        List<Group> groups = List.of(open(lab, "a"), open(lab, "b"));
        Lab.awaitAll(groups);
        for (Group group : groups) {
            transport(group).retainAll(Set.of());
            // The first publication may have been under way.
            for (int i = 0; i < 2; i++) {
                for (Group other : groups) {
                    String name = other.self().equals("a") ? "b" : "a";
                    long before = other.member(name).publishedMs();
                    Waiting.until(other.self() + " hears " + name + " again", () -> other.member(name).publishedMs() > before);
                }
            }
        }
    }

    @Test
    void membersThatNeverShareAViewStillWorkAsAGroup() throws Exception {
        Lab lab = Lab.of(directory, "a", "b");
        AtomicReference<Publication> told = new AtomicReference<>(Lab.publication("a", 1, "a", 0));
        GroupTimeouts polling = new GroupTimeouts(Lab.PATIENT.probeMs(), Lab.PATIENT.handshakeMs(), Lab.PATIENT.leaveMs(), 0);
        Group a = Group.open(lab.settings("a"), null, told::get, polling);
        open.add(a);
        Waiting.until("a has built its channel", () -> a.member("a").publishedMs() > 0);
        TCP transport = transport(a);
        Waiting.until("a is alone in its view", () -> transport.view() != null);
        transport.getProtocolStack().insertProtocolInStack(new DISCARD().discardAll(true), transport, ProtocolStack.Position.ABOVE);
        Group b = Group.open(lab.settings("b"), null, () -> Lab.publication("b", 1, "", 0), polling);
        open.add(b);
        Lab.awaitAll(List.of(a, b));
        told.set(Lab.publication("a", 2, "a", 0));
        Waiting.until("b knows the next epoch", () -> new ActiveServer("a", 2, List.of("tcp:a.example:6641")).equals(b.active("db")));
        assertEquals(1, transport.view().size());
        a.close();
        Lab.awaitPresence(b, "a", Presence.LEFT);
    }

    @Test
    void nobodySuspectsWhoLives() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c");
        Group a = open(lab, "a");
        Group b = open(lab, "b");
        Group c = open(lab, "c");
        Lab.awaitAll(List.of(a, b, c));
        assertEquals(Map.of("a", false, "b", false), a.askSuspicion("c", Duration.ofSeconds(60)).get());
        c.close();
        assertEquals(Map.of("a", true, "b", true), a.askSuspicion("c", Duration.ofSeconds(60)).get());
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
    void certificatesAreCheckedBesidesTheSecret() throws Exception {
        Certificates certificates = Certificates.make(directory);
        Path others = Files.createDirectory(directory.resolve("others"));
        Certificates foreign = Certificates.make(others);
        Lab lab = Lab.of(directory, "a", "b", "c");
        lab.keepLog();
        Group a = Group.open(lab.settings("a"), tls(certificates, "server"), () -> Publication.NONE);
        open.add(a);
        Group b = Group.open(lab.settings("b"), tls(certificates, "client"), () -> Publication.NONE);
        open.add(b);
        Group c = Group.open(lab.settings("c"), tls(foreign, "client"), () -> Publication.NONE);
        open.add(c);
        Lab.awaitAll(List.of(a, b));
        lab.awaitRefusal("a", "fails the TLS handshake");
        assertEquals(Presence.UNSEEN, a.member("c").presence(), "its certificate is of another authority");
        assertEquals(Presence.UNSEEN, c.member("a").presence());
    }

    private static Supplier<TlsEngines> tls(Certificates certificates, String name) throws Exception {
        TlsEngines context = TlsContext.load(TlsSettings.of(certificates.key(name), certificates.certificate(name),
                new TlsSettings.TrustFile(certificates.authority()))).engines();
        return () -> context;
    }

    @Test
    void whoIsNotInTheListIsRefusedAndADifferentListIsNoObstacle() throws Exception {
        Lab lab = Lab.of(directory, "a", "b", "c", "d");
        String three = lab.list.substring(0, lab.list.lastIndexOf(','));
        Group a = Group.open(GroupSettings.of("a", three, lab.secret), null, () -> Publication.NONE);
        open.add(a);
        Group b = open(lab, "b");
        Lab.awaitAll(List.of(a, b));
        assertNull(a.member("d"));
        assertEquals(Presence.UNSEEN, b.member("d").presence());
        GroupException missing = assertThrows(GroupException.class, () -> GroupSettings.of("d", three, lab.secret));
        assertEquals("this server, d, is not among the members " + three + "; check --server-name", missing.getMessage());
    }
}
