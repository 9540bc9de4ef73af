package dev.understudy.pair.simulator;

import dev.understudy.pair.protocol.Effect;
import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.Message;
import dev.understudy.pair.protocol.OwnRegister;
import dev.understudy.pair.protocol.Participant;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.Settings;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** A server with a log, a memory for facts and a clock of its own, which does what its {@link Participant} says. */
final class SimulatedServer {
    static final String DISK_FULL = "no space left on device";
    private static final int SYNC_LIMIT_MS = 15;
    private static final int SLOW_SYNC_LIMIT_MS = 500;
    private static final int DISK_WORK_LIMIT_MS = 40;
    private static final int LOOK_EVERY_MS = 1_000;

    private final Story story;
    private final Judge judge;
    private Settings settings;
    /** What its options say, where people decide; they start a server with others now and then. */
    private Options options;
    /** The server to follow, once it was found in this life. */
    private ServerId found;
    /** When it was looked for last. */
    private long lookedMs;
    /** Where else a server is looked for, as long as this one is being promoted. */
    private SortedSet<String> sought = Collections.emptySortedSet();
    private final SimulatedDisk disk;
    private final SimulatedLog log;
    private final double clockRate;
    private Participant participant;
    /** Null unless the story has {@link Wiring#PEERING}. */
    private SimulatedPeering peering;
    private ClientService service;
    /** Null unless the story has forwarding. */
    private SimulatedForwarding forwarding;
    private boolean isUp;
    private int incarnation;
    private long pausedUntilMs;
    private boolean isBroken;
    private boolean diskFails;
    /** Whether the copy is being cut or replaced. */
    private boolean isBusy;
    /** What happened while the process stood still. */
    private final Deque<Runnable> inbox = new ArrayDeque<>();
    private final SimulatedWriter writer;
    /** The register of a server that asks nobody. */
    private final OwnRegister own = new OwnRegister(() -> participant.register());
    /** A promotion that somebody has asked for, or null. */
    private Order order;
    /** What this server knew of the register before it tried to change it itself. */
    private Register known = Register.NONE;
    private long bornMs;
    /** How many events the participant has taken in this life. */
    private int steps;
    private long releasedBefore;
    private final Reports reports = new Reports();
    /** Whether somebody has just told this active server to be a backup. */
    private boolean isResigning;
    /** The epoch that it has ended so, unless somebody has promoted it since; or null. */
    private Epoch ended;

    SimulatedServer(Story story, Judge judge, Settings settings, Options options, Position start, double clockRate) {
        this.story = story;
        this.judge = judge;
        this.settings = settings;
        this.options = options;
        this.disk = new SimulatedDisk(start);
        this.log = disk.log;
        this.clockRate = clockRate;
        this.writer = new SimulatedWriter(story);
    }

    /** Up to where another server has what this one sends, as this one may have the register say; as far as one can count when that said nothing. */
    long heldBy(ServerId other) {
        return Math.min(reports.known(other), log.synced());
    }

    /** Whether somebody has said that a promotion may cost acknowledged writes. */
    boolean isForced() {
        return order != null && order.force();
    }

    /** Whether the register that this server knows of is of an epoch that it never began. */
    boolean isUnfinished() {
        Epoch epoch = participant.register().epoch();
        return epoch.active().equals(id()) && !disk.facts.begun().equals(epoch);
    }

    ServerId id() {
        return settings.id();
    }

    boolean isUp() {
        return isUp;
    }

    boolean isActive() {
        return isUp && participant.role() == RoleStatus.Role.ACTIVE;
    }

    boolean isFollowing() {
        return isUp && participant.roleStatus(localMs()).isFollowing();
    }

    boolean isReplica() {
        return settings.isReplica();
    }

    int incarnation() {
        return incarnation;
    }

    /** Forgets old records that everybody may see. */
    void compact(int kept) {
        if (isUp && !isBusy) {
            log.compact(Math.min(Math.min(releasedBefore, participant.released()), log.synced()) - kept);
        }
    }

    /**
     * The database gets another schema: at once when the server is down, and when it is active as soon as nothing is under way. An older copy that would be
     * as long by this as what others were told of stays as it is: nobody could know then that it lacks something.
     */
    void convert() {
        if (!isUp && !disk.isSame() && log.last().index() + 1 >= story.known(this, disk.facts)) {
            return;
        }
        boolean isQuiet = isActive() && service instanceof ClientService.Active && !isBusy && !diskFails && writer.isIdle()
                && participant.released() == log.last().index() && story.nowMs() >= pausedUntilMs && inbox.isEmpty();
        if (!isUp || isQuiet) {
            LogEntry first = story.record(log.last(), -1_000_000 - story.random().nextInt(2), 1);
            judge.exists(first, log.last());
            judge.converts(first.position());
            log.install(first.position());
        }
        if (isQuiet) {
            handle(new Event.Installed(log.last()));
        }
    }

    SimulatedForwarding forwarding() {
        return forwarding;
    }

    SimulatedPeering peering() {
        return peering;
    }

    SimulatedProcess process() {
        return peering.process();
    }

    /** The position of which a full copy is made now. */
    Position released() {
        return log.at(Math.max(participant.released(), log.first().index()));
    }

    void seek(SortedSet<String> remotes) {
        sought = remotes;
    }

    ClientService service() {
        return service;
    }

    long shown() {
        return releasedBefore;
    }

    boolean isPaused() {
        return story.nowMs() < pausedUntilMs || !inbox.isEmpty();
    }

    SimulatedLog log() {
        return log;
    }

    SimulatedDisk disk() {
        return disk;
    }

    Participant participant() {
        return participant;
    }

    long nowMs() {
        return story.nowMs();
    }

    long localMs() {
        return (long) (story.nowMs() * clockRate);
    }

    void start() {
        if (options != null) {
            options = story.options(this, options);
            settings = new Settings(id(), settings.policy(), settings.timing(), isReplica(), options.beginning(disk.facts));
        }
        found = null;
        sought = Collections.emptySortedSet();
        lookedMs = story.nowMs() - story.random().nextInt(LOOK_EVERY_MS);
        isUp = true;
        bornMs = story.nowMs();
        steps = 0;
        incarnation++;
        isBroken = false;
        isBusy = false;
        pausedUntilMs = 0;
        if (story.wiring() != Wiring.PEERING) {
            begin(new Participant(settings, log, disk.facts, localMs(), story.dateMs()));
        } else {
            peering = new SimulatedPeering(story, this, settings);
            peering.begin(this::begin);
        }
    }

    private void begin(Participant started) {
        participant = started;
        service = new ClientService.Backup("starting");
        forwarding = story.forwards() && !isReplica() ? new SimulatedForwarding(story, this) : null;
        PersistentFacts facts = disk.facts;
        boolean isMeant = settings.beginning() == InitialRole.STANDALONE && disk.isBehind(); // An older copy on a server that is told of no other.
        if (settings.beginning().begins() && facts.seen().equals(Epoch.NONE) || isMeant) {
            order = new Order(true, false, facts.register());
        }
        releasedBefore = Math.min(facts.committedIndex(), participant.released());
        release(participant.released());
        reports.clear();
        sync();
        tick(incarnation);
    }

    private void tick(int of) {
        if (of == incarnation && isUp) {
            if (peering == null) {
                handle(new Event.Tick());
            }
            if (options != null && story.nowMs() - lookedMs >= LOOK_EVERY_MS) {
                lookedMs = story.nowMs();
                lookForSource();
            }
            story.in(50, () -> tick(of));
        }
    }

    /** Tells the core when the server to follow has been found. */
    private void lookForSource() {
        ServerId source = options.source();
        if (source != null && !source.equals(Options.NOBODY) && !source.equals(found) && story.network().isConnected(this, story.server(source))) {
            found = source;
            handle(new Event.Reached(new TreeSet<>(Set.of(source.name()))));
        }
    }

    boolean isConnectedTo(ServerId other) {
        return story.network().isConnected(this, story.server(other));
    }

    /** Whether this server connects to another one. */
    boolean seeks(ServerId other) {
        return isUp && (other.equals(options.source()) || participant.role() == RoleStatus.Role.PROMOTING && sought.contains(other.name()));
    }

    /** There is a connection to another server. */
    void connected(int life, ServerId peer) {
        handleIn(life, new Event.Connected(peer));
        if (options != null && !isReplica() && peer.equals(options.source())) {
            handleIn(life, new Event.Lead(peer));
        }
    }

    /** Everything on the disk of this server, which is down, is as it was once. */
    void putBack(PersistentFacts copy) {
        if (story.mayGoOn(copy, this)) {
            judge.putBack(copy.seen());
        }
        ended = null;
    }

    /** Somebody tells it to follow another server, while it runs or before it is started next. */
    void follow(ServerId source) {
        options = options.following(source);
    }

    /** The process dies, or the whole host does. */
    void stop(boolean host) {
        isUp = false;
        isResigning = false;
        incarnation++;
        writer.giveUp();
        inbox.clear();
        story.network().lose(this, host);
        if (host) {
            judge.lostPower(this, log.losePower(story.random()));
        }
    }

    void pause(int ms) {
        pausedUntilMs = story.nowMs() + ms;
        story.disturbFor(ms);
        if (story.forwards()) {
            // Not in all stories: a real server overlooks a pause that begins within a step.
            handle(new Event.Paused(ms));
        }
    }

    void setDiskFails(boolean fails) {
        diskFails = fails;
        if (!fails && isBroken) {
            isBroken = false;
            int life = incarnation;
            story.in(0, () -> handleIn(life, new Event.Recovered())); // After what has failed.
        }
    }

    /** Takes an event that is meant for one life of the process. */
    void handleIn(int life, Event event) {
        runIn(life, () -> take(event));
    }

    void handle(Event event) {
        handleIn(incarnation, event);
    }

    /** Runs a task in one life of the process: now, or when its pause ends. */
    void runIn(int life, Runnable task) {
        if (life != incarnation || !isUp) {
            return;
        }
        if (isPaused()) {
            inbox.add(task);
            if (inbox.size() == 1) {
                wakeAt(pausedUntilMs);
            }
            return;
        }
        task.run();
    }

    private void wakeAt(long ms) {
        int life = incarnation;
        story.at(ms, () -> {
            if (life != incarnation) {
                return;
            }
            if (story.nowMs() < pausedUntilMs) {
                wakeAt(pausedUntilMs);
                return;
            }
            while (life == incarnation && !inbox.isEmpty()) {
                inbox.poll().run();
            }
        });
    }

    private void take(Event event) {
        if (peering != null) {
            peering.tell(event);
            return;
        }
        int life = incarnation;
        note(event);
        for (Effect effect : participant.step(event, localMs())) {
            if (life == incarnation) {
                perform(effect);
            }
        }
    }

    /** The participant is about to take an event. */
    void note(Event event) {
        if (steps++ > 0 && participant.role() != RoleStatus.Role.PROMOTING) {
            order = null;
        }
        story.trace(id(), " <- ", (Record) event);
        if (event instanceof Event.Received(ServerId from, Message message)) {
            reports.hear(from, message);
        }
        noteOrder(event);
        isResigning |= event instanceof Event.Demote && participant.role() == RoleStatus.Role.ACTIVE;
    }

    /** Carries out an effect, unless the process dies first. */
    void perform(Effect effect) {
        story.trace(id(), "    -> ", (Record) effect);
        if (story.dies()) {
            stop(story.random().nextBoolean());
            Fault.restartLater(story, this);
        } else {
            carryOut(effect);
        }
    }

    /** Remembers what people and programs ask for, so that the judge knows who has accepted a loss. */
    private void noteOrder(Event event) {
        boolean force = event instanceof Event.Promote(boolean isForced, String reason) && isForced;
        boolean isAppointment = event instanceof Event.Appoint || event instanceof Event.Promote && settings.beginning() == InitialRole.BACKUP;
        if (!force && !isAppointment && !(event instanceof Event.Promote) && !(event instanceof Event.Succeed)) {
            return;
        }
        ended = null;
        if (order != null && participant.role() == RoleStatus.Role.PROMOTING) {
            order = new Order(force || order.force(), isAppointment || order.isAppointment(), order.known());
        } else if (force || participant.role() != RoleStatus.Role.ACTIVE) {
            if (!isUnfinished()) {
                known = participant.register();
            }
            order = new Order(force, isAppointment, known);
        }
    }

    /** A client writes; returns whether the server took it, to answer it when it is committed. */
    boolean write(int number) {
        if (!isUp || isPaused() || !(service instanceof ClientService.Active) || diskFails) {
            return false;
        }
        writer.execute(() -> {
            LogEntry entry = story.record(log.last(), number, story.recordSize());
            judge.exists(entry, log.last());
            log.append(entry);
            writer.pending.put(entry.position().index(), number);
            handle(new Event.Written(entry.position()));
            sync();
        });
        return true;
    }

    private void carryOut(Effect effect) {
        if (diskFails && (effect instanceof Effect.Append || effect instanceof Effect.AppendFork)) {
            fail();
            return;
        }
        switch (effect) {
            case Effect.Send(ServerId to, var message) -> {
                if (message instanceof Message.Records records) {
                    judge.sends(this, to, story.recordSize(), log.bytes(reports.held(to), records.before().index() + records.entries().size()));
                }
                story.messages().send(this, story.server(to), message);
            }
            case Effect.SendCopy(ServerId to, var epoch) ->
                    story.messages().send(this, story.server(to), new Message.Contents(epoch, released(), "contents"));
            case Effect.Append(List<? extends LogEntry> entries) -> {
                judge.copies(this, entries);
                entries.forEach(log::append);
                sync();
            }
            case Effect.AppendFork(var epoch, Position parent, String reason) -> {
                // A real fork has a date, which tells it from an earlier one of the same name.
                LogEntry fork = story.record(log.last(), -(peering == null ? epoch.number() : story.dateMs()) * 100 - id().name().charAt(1), 1);
                judge.exists(fork, log.last());
                judge.forks(this, epoch, fork.position());
                order = null;
                log.append(fork);
                sync();
            }
            case Effect.Cut(Position end, boolean losesWrites) -> {
                Epoch under = participant.epoch();
                later(() -> {
                    judge.discarded(this, under, log.cut(end.index()).stream().map(LogEntry::position).toList(), losesWrites);
                    releasedBefore = Math.min(releasedBefore, end.index());
                    handle(new Event.Cut(log.last()));
                });
            }
            case Effect.Install(Position at, Object contents, boolean losesWrites) -> later(() -> {
                judge.replaced(this, at, losesWrites);
                log.install(at);
                releasedBefore = at.index();
                handle(new Event.Installed(at));
            });
            case Effect.Release(long index) -> release(index);
            case Effect.Seek(SortedSet<String> remotes) -> seek(remotes);
            case Effect.ReadRegister read -> {
                if (story.isManual()) {
                    own.read(this::answer);
                } else {
                    story.register().read(this);
                }
            }
            case Effect.Propose(var next) -> {
                judge.proposes(this, next, order, writer.underway());
                reports.propose(next);
                if (story.isManual()) {
                    own.propose(next, this::answer);
                } else {
                    story.register().propose(this, next);
                }
            }
            case Effect.SaveFacts(PersistentFacts saved) -> disk.facts = saved;
            case Effect.Serve(ClientService next) -> serve(next);
            case Effect.Say say -> { }
        }
    }

    private void answer(Register current) {
        int life = incarnation;
        long askedMs = localMs();
        story.in(0, () -> handleIn(life, new Event.Answered(current, askedMs)));
    }

    private void serve(ClientService next) {
        service = next;
        Optional.ofNullable(forwarding).ifPresent(SimulatedForwarding::serviceChanged);
        switch (next) {
            case ClientService.Backup backup -> {
                writer.giveUp();
                if (isResigning) {
                    ended = participant.epoch();
                    isResigning = false;
                }
            }
            case ClientService.Draining draining -> {
                int life = incarnation;
                writer.execute(() -> handleIn(life, new Event.Drained(log.last())));
            }
            case ClientService.Active(Epoch epoch) -> {
                judge.serves(this, epoch, bornMs);
                if (story.isManual() && epoch.equals(ended)) {
                    throw new AssertionError(id() + " is active again in epoch " + epoch + " although it was demoted");
                }
            }
            case ClientService.Refusing refusing -> { }
        }
    }

    private void release(long index) {
        for (long i = Math.max(releasedBefore, log.first().index()) + 1; i < index; i++) {
            judge.shown(this, log.at(i));
        }
        releasedBefore = index;
        if (index >= log.first().index()) {
            judge.shown(this, log.at(index));
        }
        while (!writer.pending.isEmpty() && writer.pending.firstKey() <= index) {
            var write = writer.pending.pollFirstEntry();
            judge.acknowledged(this, log.at(write.getKey()), write.getValue());
            story.acknowledged(write.getValue());
            Optional.ofNullable(forwarding).ifPresent(present -> present.acknowledged(write.getValue(), write.getKey()));
        }
        Optional.ofNullable(forwarding).ifPresent(SimulatedForwarding::released);
    }

    private void sync() {
        Position upTo = log.last();
        int life = incarnation;
        int limitMs = story.random().nextInt(20) == 0 ? SLOW_SYNC_LIMIT_MS : SYNC_LIMIT_MS;
        story.in(1 + story.random().nextInt(limitMs), () -> {
            if (life == incarnation) {
                log.sync(upTo);
                handle(new Event.Durable(upTo));
            }
        });
    }

    /** Does something to the whole copy, which takes a while. */
    private void later(Runnable work) {
        int life = incarnation;
        isBusy = true;
        story.in(1 + story.random().nextInt(story.random().nextInt(4) == 0 ? SLOW_SYNC_LIMIT_MS : DISK_WORK_LIMIT_MS), () -> {
            if (life != incarnation || !isUp) {
                return;
            }
            isBusy = false;
            if (diskFails) {
                fail();
            } else {
                work.run();
            }
        });
    }

    private void fail() {
        isBroken = true;
        int life = incarnation;
        story.in(0, () -> handleIn(life, new Event.Failed(DISK_FULL)));
    }
}
