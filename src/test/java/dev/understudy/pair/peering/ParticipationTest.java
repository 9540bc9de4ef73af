package dev.understudy.pair.peering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.Message;
import dev.understudy.pair.protocol.OwnRegister;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.Settings;
import dev.understudy.pair.protocol.Timeouts;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An active server's part in one database, at work without other servers. */
class ParticipationTest {
    private static final ServerId OTHER = new ServerId("b");

    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
    private final ExecutorService own = Executors.newSingleThreadExecutor();
    private final ExecutorService disk = Executors.newSingleThreadExecutor();
    private final MemoryCopy copy = new MemoryCopy(Site.start(1, 0), null, disk);
    /** From whom a copy is coming, or null. */
    private volatile ServerId arrivingFrom;
    private final Participation participation = new Participation("D",
            new Settings(new ServerId("a"), new CommitPolicy.Async(100), Timeouts.DEFAULT, false, InitialRole.STANDALONE), new Silence(),
            new Participation.Means(PeerClock.of(timer), own, System::currentTimeMillis, (roleStatus, why) -> { }, event -> { }));

    /** What the log was when others were asked where theirs parts from it. */
    private final List<Position> asked = new CopyOnWriteArrayList<>();
    private final List<ServerId> disconnected = new CopyOnWriteArrayList<>();

    /** There is nobody to speak with. */
    private final class Silence implements Participation.Post {
        @Override
        public void send(Participation from, ServerId to, Message message) {
            if (message instanceof Message.Follow) {
                asked.add(copy.last());
            }
        }

        @Override
        public void sendCopy(Participation from, ServerId to, Epoch epoch) {}

        @Override
        public void admit(Participation from, ServerId backup) {}

        @Override
        public void disconnect(Participation from, ServerId server) {
            disconnected.add(server);
        }

        @Override
        public void installed(Participation at) {}

        @Override
        public void seek(Participation from, SortedSet<String> remotes) {}

        @Override
        public ServerId arrivingFrom(Participation to) {
            return arrivingFrom;
        }
    }

    private void begin() {
        copy.tell(participation);
        participation.begin(copy, PersistentFacts.alone(copy.last()), participant -> new OwnRegister(participant::register));
    }

    private void beActive() {
        begin();
        Site.await("active", () -> copy.service instanceof ClientService.Active);
    }

    @AfterEach
    void stop() {
        participation.end().orTimeout(20, TimeUnit.SECONDS).join();
        timer.shutdownNow();
        own.shutdownNow();
        disk.shutdownNow();
    }

    /** Who was promoted by force in the middle of a copy gets the rest of it, too. */
    @Test
    void whatIsReleasedWhileACopyComesIsReleased() {
        beActive();
        arrivingFrom = OTHER;
        Position last = copy.add("{}");
        Site.await("known to be released", () -> participation.roleStatus().released() == last.index());
        participation.written(last);
        Site.await("released", () -> copy.released == last.index());
    }

    /** The backup shows it at once, and an operator may then ask this server for a switchover. */
    @Test
    void theStatusShowsANewBackupWithoutWaitingForTheTimer() throws Exception {
        beActive();
        CountDownLatch isHeld = new CountDownLatch(1);
        timer.submit(() -> {
            isHeld.countDown();
            return new CountDownLatch(1).await(1, TimeUnit.HOURS);
        });
        isHeld.await();
        Site.await("the epoch is shown", () -> participation.roleStatus() != null && participation.roleStatus().isActive());
        Epoch epoch = participation.roleStatus().epoch();
        participation.tell(new Event.Connected(OTHER));
        participation.tell(new Event.Received(OTHER, new Message.Start(epoch, false, copy.last())));
        participation.tell(new Event.Received(OTHER, new Message.Held(epoch, copy.last())));
        participation.tell(new Event.Tick());
        Site.await("the backup is shown in sync", () -> participation.roleStatus().isInSync(OTHER));
    }

    /** The writer of an active server that has been stopped for a while may be busy when it wakes, and what it executes then is in the log. */
    @Test
    void logsAreComparedWhenTheWriterHasSteppedDown() throws Exception {
        beActive();
        participation.tell(new Event.Connected(OTHER));
        CountDownLatch end = new CountDownLatch(1);
        disk.submit(() -> end.await(20, TimeUnit.SECONDS));
        participation.tell(new Event.Received(OTHER, new Message.Committed(new Epoch(9, OTHER), 0, true, Register.NONE)));
        Site.await("a backup", () -> copy.service instanceof ClientService.Backup);
        own.submit(() -> { }).get();
        Position last = copy.add("{}");
        end.countDown();
        Site.await("asked", () -> !asked.isEmpty());
        assertEquals(last, asked.getFirst());
    }

    /** The reader refuses this message, so it stands for any that the participant does not expect. */
    @Test
    void aMessageThatCannotBeProcessedCostsOnlyItsConnection() {
        beActive();
        Site.await("the epoch is shown", () -> participation.roleStatus() != null && participation.roleStatus().isActive());
        participation.tell(new Event.Received(OTHER, new Message.Follow(participation.roleStatus().epoch(), 1, List.of(), true, null)));
        Site.await("the sender is disconnected", () -> !disconnected.isEmpty());
        copy.write("{}");
        Site.await("the write is released", () -> copy.released == copy.last().index());
        assertEquals(List.of(OTHER), disconnected);
        assertInstanceOf(ClientService.Active.class, copy.service);
    }

    /** Otherwise a replacement is reported as withdrawn, and then takes place. */
    @Test
    void aCopyCountsAsInstallingWhileItWaitsForFactsToBeSaved() {
        beActive();
        copy.isFull = true;
        Epoch later = new Epoch(9, OTHER);
        participation.tell(new Event.Received(OTHER, new Message.Superseded(later)));
        participation.tell(new Event.Received(OTHER, new Message.Contents(later, copy.last(), "unrequested")));
        assertTrue(participation.isInstalling());
        copy.isFull = false;
        Site.await("the copy is refused", () -> !participation.isInstalling());
    }

    @Test
    void whoHasEndedDoesNotBegin() {
        participation.end().join();
        begin();
        assertNull(copy.service);
    }

    @Test
    void whoCannotRememberAnythingAnswersAndEndsNevertheless() {
        beActive();
        copy.isFull = true;
        participation.tell(new Event.Received(OTHER, new Message.Superseded(new Epoch(9, OTHER))));
        CompletableFuture<RequestOutcome> asked = participation.demote();
        assertFalse(Site.outcome(asked).done());
        participation.end().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
