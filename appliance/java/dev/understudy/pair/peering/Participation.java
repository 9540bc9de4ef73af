package dev.understudy.pair.peering;

import dev.understudy.base.timer.IdleTimer;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.pair.protocol.CopyEvents;
import dev.understudy.pair.protocol.Effect;
import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.LocalCopy;
import dev.understudy.pair.protocol.Message;
import dev.understudy.pair.protocol.Participant;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.pair.protocol.Settings;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One server's part in the replication of one database, at work: gives a {@link Participant} its events one after the other, and the time, and carries out
 * what it says. Any thread may call, and none is held up: what must be on disk before the next effect is saved by a thread of the participation's own.
 */
public final class Participation implements CopyEvents {
    /** How often the participant is told the time. */
    private static final int TICK_MS = 50;
    /** The same while nothing happens but heartbeats, of which each tick then sends one. */
    private static final int IDLE_TICK_MS = 500;
    /** A tick that is later than this shows that the process has paused. */
    private static final int PAUSE_MIN_MS = 200;
    /** After what time facts that could not be saved are saved again. */
    private static final int SAVE_AGAIN_MS = 500;
    /** Why a server is a backup that was told to be one. */
    public static final String DEMOTED = "demoted by an operator";
    private static final Logger LOG = LoggerFactory.getLogger("failover");

    /** Who carries messages to other servers; must not block, and forgets what is for somebody who is not connected. */
    public interface Post {
        void send(Participation from, ServerId to, Message message);

        /** As {@link Effect.SendCopy}. */
        void sendCopy(Participation from, ServerId to, Epoch epoch);

        /** A backup is about to be in sync, so its key must be known before the register names it. */
        void admit(Participation from, ServerId backup);

        /** Closes the connection that a database uses to a server. */
        void disconnect(Participation from, ServerId server);

        /** A copy has taken the place of a database. */
        void installed(Participation at);

        /** Connects to where another server was found before, for as long as this one is being promoted; does nothing when it does already. */
        void seek(Participation from, SortedSet<String> remotes);

        /** From whom something long is coming, as {@link Event.Arriving}; null when nothing is. */
        ServerId arrivingFrom(Participation to);
    }

    /**
     * What a participation needs to work.
     *
     * @param own a thread of its own, which may be kept waiting for a disk; runs one thing at a time
     * @param dateMs milliseconds since 1970
     * @param roles is told, by the own thread, when the role or the epoch has changed: what it is now, and why; may wait for a disk
     * @param trace is told of each event before the participant is
     */
    public record Means(PeerClock clock, Executor own, LongSupplier dateMs, BiConsumer<RoleStatus, String> roles, Consumer<Event> trace) {}

    /** Why the contents are known to be wrong; or null. */
    private volatile String disqualification;
    private final String database;
    private final Settings settings;
    private final Post post;
    private final Means means;
    private final Mailbox mailbox;
    private final RoleWatch watch;
    private final IdleTimer ticks;
    private final AtomicReference<Position> written = new AtomicReference<>();
    private final AtomicReference<Position> durable = new AtomicReference<>();
    private final AtomicBoolean ticking = new AtomicBoolean();
    /** Whether it has begun, or never will because it has ended. */
    private final AtomicBoolean begun = new AtomicBoolean();
    private volatile LocalCopy copy;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean closed;
    private volatile boolean isResuming;
    private volatile boolean isInstalling;
    /** How many full copies are in the mailbox. */
    private final AtomicLong queuedCopies = new AtomicLong();
    /** How many full copies have been installed. */
    private final AtomicLong installs = new AtomicLong();
    /** What follows is used by what the mailbox does, one thing at a time. */
    private Participant participant;
    private RegisterStore register;
    private long tickedMs;
    /** The newest facts, and the last that are known to be on disk. */
    private volatile PersistentFacts facts;
    private PersistentFacts saved;
    private final AtomicBoolean savingLater = new AtomicBoolean();

    /** A participation that has not begun: what it is told waits. */
    public Participation(String database, Settings settings, Post post, Means means) {
        this.database = database;
        this.settings = settings;
        this.post = post;
        this.means = means;
        this.mailbox = new Mailbox(means.own());
        this.watch = new RoleWatch(means);
        // Partners with their own registers must hear each other more often than idle ticks allow.
        this.ticks = new IdleTimer(means.clock()::schedule, TICK_MS, isAlone() ? TICK_MS : IDLE_TICK_MS, this::tick);
    }

    /**
     * Begins, unless it was ended already. Called once; what was told before waits for it.
     *
     * @param remembered what the server remembers of the database
     * @param stores makes the place where the register is kept, given the participant
     */
    public void begin(LocalCopy local, PersistentFacts remembered, Function<Participant, RegisterStore> stores) {
        if (!begun.compareAndSet(false, true)) {
            return;
        }
        copy = local;
        facts = remembered;
        saved = remembered;
        ticks.start();
        mailbox.start(guarded(() -> {
            copy.advanceLog();
            participant = new Participant(settings, copy.log(), facts, nowMs(), means.dateMs().getAsLong());
            tickedMs = nowMs();
            register = stores.apply(participant);
            register.listen(trouble -> tell(new Event.Unanswered(trouble)));
            step(new Event.Tick());
        }));
    }

    public String database() {
        return database;
    }

    public ServerId self() {
        return settings.id();
    }

    /** Whether this server keeps a register of its own. */
    public boolean isAlone() {
        return settings.beginning().isAlone();
    }

    LocalCopy copy() {
        return copy;
    }

    /** How things stand; not older than a few tick times. */
    public RoleStatus roleStatus() {
        return watch.roleStatus();
    }

    /** Whether this server is active, or is being promoted. */
    public boolean leads() {
        RoleStatus status = roleStatus();
        return status != null && (status.isActive() || status.role() == RoleStatus.Role.PROMOTING);
    }

    /** As {@link Participant#isResuming}. */
    public boolean isResuming() {
        return isResuming;
    }

    /** Whether a full copy has arrived, and is waiting for its turn, or is being loaded and written. */
    boolean isInstalling() {
        return queuedCopies.get() > 0 || isInstalling;
    }

    RoleWatch watch() {
        return watch;
    }

    private long nowMs() {
        return means.clock().nowMs();
    }

    /** Has the participant told of something. */
    public void tell(Event event) {
        if (copy != null && event instanceof Event.Received received) {
            copy.heardOf(received.message().epoch());
        }
        if (event instanceof Event.Received(ServerId _, Message.Contents _)) {
            queuedCopies.incrementAndGet();
            post(() -> stepWithCopy(event));
        } else {
            post(() -> step(event));
        }
    }

    private void stepWithCopy(Event event) {
        try {
            step(event);
        } finally {
            queuedCopies.decrementAndGet();
        }
    }

    @Override
    public void written(Position last) {
        if (written.getAndSet(last) == null) {
            post(() -> step(new Event.Written(written.getAndSet(null))));
        }
    }

    @Override
    public void durable(Position upTo) {
        if (durable.getAndSet(upTo) == null) {
            post(() -> step(new Event.Durable(durable.getAndSet(null))));
        }
    }

    @Override
    public void drained(Position last) {
        tell(new Event.Drained(last));
    }

    @Override
    public void cut(Position end) {
        tell(new Event.Cut(end));
    }

    @Override
    public void installed(Position at) {
        disqualification = null;
        isInstalling = false;
        installs.incrementAndGet();
        post(() -> {
            step(new Event.Installed(at));
            watch.look(participant.roleStatus(nowMs())); // Others are told of it next.
            post.installed(this);
        });
    }

    @Override
    public void failed(String reason) {
        isInstalling = false;
        tell(new Event.Failed(reason));
    }

    private void tick(int periodMs) {
        if (ticking.compareAndSet(false, true)) {
            ServerId source = post.arrivingFrom(this);
            if (source != null) {
                tell(new Event.Arriving(source));
            }
            post(() -> {
                ticking.set(false);
                long lateMs = nowMs() - tickedMs - periodMs;
                tickedMs = nowMs();
                if (lateMs > PAUSE_MIN_MS) {
                    step(new Event.Paused(lateMs));
                }
                if (copy.hasRecovered()) {
                    step(new Event.Recovered());
                }
                step(new Event.Tick());
                watch.look(participant.roleStatus(nowMs()));
            });
        }
    }

    /** The records of a source do not lead to where it says: nothing of it is taken over, unless this server does not follow it anyway. */
    void quarantine(ServerId source, String reason) {
        post(() -> {
            if (source.equals(participant.roleStatus(nowMs()).source())) {
                step(new Event.Failed(reason));
            }
        });
    }

    /** The contents are wrong. The server stops following, and only force promotes it until it has installed a copy. */
    public void disqualify(String reason) {
        disqualification = reason;
        failed(reason);
    }

    public boolean isDisqualified() {
        return disqualification != null;
    }

    private CompletableFuture<RequestOutcome> askIfQualified(Event event, String reason) {
        String obstacle = disqualification;
        return obstacle == null ? ask(event, new OperatorRequest.Promotion(), reason) : CompletableFuture.completedFuture(new RequestOutcome(false, obstacle));
    }

    public CompletableFuture<RequestOutcome> promote(boolean force, String reason) {
        return !force ? askIfQualified(new Event.Promote(false, reason), reason)
                : ask(new Event.Promote(true, reason), new OperatorRequest.Promotion(), reason);
    }

    /** As {@link Event.Appoint}. */
    public CompletableFuture<RequestOutcome> appoint(String reason) {
        return askIfQualified(new Event.Appoint(reason), reason);
    }

    CompletableFuture<RequestOutcome> forget(ServerId server) {
        return ask(new Event.Forget(server), new OperatorRequest.Parting(server), "");
    }

    /** Takes the place of the active server, as {@link Event.Succeed}. */
    public CompletableFuture<RequestOutcome> succeed(String reason) {
        return askIfQualified(new Event.Succeed(reason), reason);
    }

    public CompletableFuture<RequestOutcome> demote() {
        return ask(new Event.Demote(), new OperatorRequest.Demotion(), DEMOTED);
    }

    public CompletableFuture<RequestOutcome> switchOver(ServerId target) {
        return ask(new Event.SwitchOver(target), new OperatorRequest.Switchover(target), "switchover to " + target);
    }

    /** Follows again, whatever was wrong; with a copy of all in the place of what there is here if {@code replace}. */
    CompletableFuture<RequestOutcome> rejoin(boolean replace) {
        long before = installs.get();
        return ask(new Event.Rejoin(replace), new OperatorRequest.Return(() -> replace && installs.get() == before),
                replace ? "replacement by a full copy" : "told to rejoin");
    }

    private CompletableFuture<RequestOutcome> ask(Event event, OperatorRequest asked, String why) {
        CompletableFuture<RequestOutcome> answer = watch.newAnswer();
        post(() -> {
            watch.begin(asked, why, answer);
            step(event);
        });
        return answer;
    }

    private void post(Runnable action) {
        mailbox.post(guarded(action));
    }

    private Runnable guarded(Runnable action) {
        return () -> {
            try {
                if (!closed) {
                    action.run();
                }
            } catch (RuntimeException | Error failure) {
                boolean isDiskFault = isDiskFault(failure);
                if (isDiskFault) {
                    LOG.error("{}: replication failed: {}; check the disk: dmesg", database, failure.getMessage());
                } else {
                    LOG.error("{}: internal error in replication; please report this bug", database, failure);
                }
                if (participant != null) {
                    failed(isDiskFault ? failure.getMessage() : "internal error: " + failure);
                }
            }
        };
    }

    /** A step reads the database file to feed the backups, so a disk can fail it too. */
    private static boolean isDiskFault(Throwable failure) {
        return failure instanceof OvsdbException error && error.tag() == ErrorTag.IO_ERROR;
    }

    private void step(Event event) {
        copy.advanceLog();
        watch.steps();
        if (!event.isRoutine()) {
            ticks.stir();
        }
        means.trace().accept(event);
        List<Effect> effects = decide(event);
        if (event instanceof Event.Received(ServerId _, Message.Contents(Epoch _, Position _, LocalCopy.Contents contents))) {
            if (effects.stream().anyMatch(Effect.Install.class::isInstance)) {
                isInstalling = true;
            } else {
                means.own().execute(contents::close);
            }
        }
        isResuming = participant.isResuming();
        LOG.debug("{}: effects: {}", database, effects);
        carryOut(effects, 0);
    }

    /** A message that the participant cannot process costs its sender the connection. The tick that follows checks the participant's invariants. */
    private List<Effect> decide(Event event) {
        try {
            return participant.step(event, nowMs());
        } catch (RuntimeException failure) {
            if (isDiskFault(failure) || participant.isStopped() || !(event instanceof Event.Received(ServerId from, Message _))) {
                throw failure;
            }
            LOG.error("{}: disconnecting {}, because its message could not be processed; please report this bug", database, from, failure);
            post.disconnect(this, from);
            return participant.step(new Event.Tick(), nowMs());
        }
    }

    /** Carries out effects from one of them on; the rest elsewhere when facts must be saved and the thread must not be kept. */
    private void carryOut(List<Effect> effects, int from) {
        for (int i = from; i < effects.size(); i++) {
            if (!(effects.get(i) instanceof Effect.SaveFacts(PersistentFacts newest))) {
                boolean stepsDown = effects.get(i) instanceof Effect.Serve(ClientService.Backup backup) && watch.leads();
                carryOut(effects.get(i));
                if (stepsDown) { // What the writer has under way still makes the log longer, which is to be compared next.
                    goOn(effects, i + 1, rest -> copy.settle(() -> means.own().execute(rest)));
                    return;
                }
                continue;
            }
            facts = newest;
            // How far everything is committed is not worth waiting for, unless it is less than before.
            if (newest.isSameButForMoreCommitted(saved)) {
                saveLater();
            } else if (!mailbox.mayBlock() || !save()) {
                goOn(effects, i, mailbox.mayBlock() ? this::afterAWhile : means.own());
                return;
            }
        }
        if (watch.wantsToLook(participant.role(), participant.epoch(), participant.register())) {
            watch.look(participant.roleStatus(nowMs()));
        }
    }

    private void goOn(List<Effect> effects, int from, Executor through) {
        mailbox.goOn(guarded(() -> carryOut(effects, from)), through);
    }

    private void afterAWhile(Runnable task) {
        means.clock().schedule(SAVE_AGAIN_MS, () -> means.own().execute(task));
    }

    private boolean save() {
        try {
            copy.save(facts);
            saved = facts;
            copy.setSaveFailure(null);
            return true;
        } catch (RuntimeException e) {
            copy.setSaveFailure(e.getMessage());
            LOG.error("{}: cannot save the replication state: {}; replication and writes wait while the server retries; check the disk and its free space",
                    database, e.getMessage());
            return false;
        }
    }

    /** Saves when the own thread has time, as nothing depends on it. */
    private void saveLater() {
        if (savingLater.compareAndSet(false, true)) {
            means.own().execute(() -> {
                savingLater.set(false);
                if (!closed) {
                    saveQuietly();
                }
            });
        }
    }

    private void saveQuietly() {
        try {
            copy.save(facts);
        } catch (RuntimeException e) {
            LOG.warn("{}: cannot save the commit position: {}; check the disk and its free space", database, e.getMessage());
        }
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Send(ServerId to, Message message) -> post.send(this, to, message);
            case Effect.SendCopy(ServerId to, Epoch epoch) -> post.sendCopy(this, to, epoch);
            case Effect.Append(var entries) -> copy.append(entries);
            case Effect.AppendFork(Epoch epoch, Position parent, String reason) -> copy.appendFork(epoch, parent, reason);
            case Effect.Cut(Position end, boolean losesWrites) -> copy.cut(end, losesWrites);
            case Effect.Install(Position at, Object contents, boolean losesWrites) -> copy.install(at, (LocalCopy.Contents) contents, losesWrites);
            case Effect.Release(long index) -> copy.release(index);
            case Effect.Seek(SortedSet<String> remotes) -> post.seek(this, remotes);
            case Effect.ReadRegister() -> register.read(answerTo(nowMs()));
            case Effect.Propose(var next) -> {
                next.inSync().stream().filter(server -> !participant.register().inSync().contains(server)).forEach(server -> post.admit(this, server));
                register.propose(next, answerTo(nowMs()));
            }
            case Effect.SaveFacts save -> throw new IllegalStateException("facts are saved elsewhere");
            case Effect.Serve(ClientService service) -> {
                watch.serves(service);
                copy.serve(service);
            }
            case Effect.Say(boolean isWarning, String text) -> {
                watch.said(text);
                LOG.atLevel(isWarning ? Level.WARN : Level.INFO).log("{}: {}", database, text);
            }
        }
    }

    private Consumer<Register> answerTo(long askedMs) {
        return value -> tell(new Event.Answered(value, askedMs));
    }

    /** As {@link Event.Stop}. Completes when the resignation has been handed to the {@link Post}. */
    public CompletableFuture<Void> stop() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        tell(new Event.Stop());
        mailbox.post(() -> stopped.complete(null));
        return stopped;
    }

    /** Takes part no more, whatever it waits for. The copy stays as it is; nothing is asked of it any more once the answer is there. */
    public CompletableFuture<Void> end() {
        closed = true;
        ticks.close();
        if (begun.compareAndSet(false, true)) {
            ended.complete(null);
        }
        mailbox.post(() -> {
            if (participant != null) {
                facts = participant.remembered();
                saveQuietly();
            }
            ended.complete(null);
        });
        return ended;
    }
}
