package dev.understudy.cluster.host;

import dev.understudy.base.timer.IdleTimer;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.transact.DatabaseOwner;
import dev.understudy.store.disk.DiskWatch;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What clients are told of a clustered database: whether it can be used, whether there is a leader, and how far this server has come. Any thread may call.
 *
 * <p>After a start this server has an older state than clients may have seen, until it has heard from a leader what was committed since. So clients are refused
 * until then; but if there is none for a time, they may see what there is.
 */
final class ClusterAvailability implements AutoCloseable {
    /** How long a start waits for a leader before it goes on without the database. */
    private static final int START_LIMIT_MS = 3_000;
    /** How often a server that has just started asks a leader how far it has come. */
    private static final int ASK_PERIOD_MS = 20;
    private static final int LOOK_PERIOD_MS = 100;
    private static final int IDLE_LOOK_PERIOD_MS = 500;
    /** How long the writes that waited for a new leader have the processors before this looks. */
    private static final int WRITES_FIRST_MS = 20;
    /** For how long there may be no leader before clients are told so. */
    private static final int LEADERLESS_LIMIT_MS = 3_000;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterIdentity self;
    private final ClusterWriter writer;
    private final CommitProgress progress;
    private final MemberSupervisor supervisor;
    private final BooleanSupplier hasJoined;
    private final SharedLocks locks;
    private final ElectionTimer electionTimer;
    private final DatabaseOwner owner;
    private final ScheduledExecutorService timer;
    private volatile CompletableFuture<Void> available = new CompletableFuture<>();
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private final AtomicBoolean isTelling = new AtomicBoolean();
    private volatile boolean connected;
    private volatile boolean leads;
    private volatile long index;
    private volatile long lagEntries;
    private volatile long ledAtMs;
    /** Whether the copy is known to be wrong. */
    private volatile boolean isAbandoned;
    /** Whether the contents were dropped, and their replacement is still being loaded. Used on the writer. */
    private boolean lacksContents;
    private final ClusterRoleHistory history = new ClusterRoleHistory();
    /** The term in which somebody led last, and who. */
    private volatile Epoch epoch = Epoch.NONE;
    private final IdleTimer looks;

    ClusterAvailability(ClusterIdentity self, ClusterWriter writer, CommitProgress progress, MemberSupervisor supervisor, BooleanSupplier hasJoined,
            SharedLocks locks, ElectionTimer electionTimer, DatabaseOwner owner, ScheduledExecutorService timer) {
        this.self = self;
        this.writer = writer;
        this.progress = progress;
        this.supervisor = supervisor;
        this.hasJoined = hasJoined;
        this.locks = locks;
        this.electionTimer = electionTimer;
        this.owner = owner;
        this.timer = timer;
        this.ledAtMs = writer.nowMs();
        this.looks = new IdleTimer(IdleTimer.Scheduler.of(timer), LOOK_PERIOD_MS, IDLE_LOOK_PERIOD_MS, _ -> look());
    }

    /** Begins to look; waits a little if this server is a member. */
    void start() {
        looks.start();
        schedule(this::look, ASK_PERIOD_MS);
        look();
        if (supervisor.member() != null) {
            available.copy().completeOnTimeout(null, START_LIMIT_MS, TimeUnit.MILLISECONDS).join();
        }
    }

    boolean isAvailable() {
        return available.isDone() && !isAbandoned;
    }

    boolean isConnected() {
        return connected;
    }

    boolean leads() {
        return leads;
    }

    long index() {
        return index;
    }

    /** How many entries are committed, as this server heard last, and not shown here yet. */
    long lagEntries() {
        return lagEntries;
    }

    ClusterRoleHistory history() {
        return history;
    }

    /** Stops serving the database until the server is restarted. */
    void abandon() {
        isAbandoned = true;
        owner.dismissClients("database " + self.database() + " has failed");
    }

    /** Stops serving the database until a leader has brought it up to date again. */
    void withdraw(String reason) {
        if (available.isDone()) {
            available = new CompletableFuture<>();
            owner.dismissClients(reason);
        }
    }

    /** The same, and at least until the copy has {@link #passed} an entry again. On the writer. */
    void withdrawContents(String reason) {
        lacksContents = true;
        withdraw(reason);
    }

    /** Looks soon, on the timer's thread. If clients are being served, their writes go first. */
    void lookSoon() {
        looks.stir();
        schedule(this::look, connected ? WRITES_FIRST_MS : 0);
    }

    /** Finds out whether there is a leader, and, before the first client is let in, what that has. */
    void look() {
        Member member = supervisor.member();
        String leader = member == null ? null : member.leader();
        long now = writer.nowMs();
        lagEntries = member == null ? 0 : member.lagEntries();
        if (leader == null || !connected || member.hasUndelivered() || DiskWatch.isSlow(null)) {
            looks.stir();
        }
        if (leader != null) {
            ledAtMs = now;
            epoch = new Epoch(member.term(), ClusterOverview.name(leader));
            boolean isSelf = leader.equals(self.id());
            history.note(writer.dateMs(), isSelf ? "active" : "backup", epoch, isSelf ? "elected leader" : "follows " + epoch.active());
        }
        boolean isConnected = isAvailable() && supervisor.failure() == null && !supervisor.isSidelined() && now - ledAtMs < LEADERLESS_LIMIT_MS;
        if (isConnected != connected) {
            connected = isConnected;
            tellConnected();
            owner.connectedChanged(writer.served());
        }
        if (isAvailable()) {
            // Otherwise a read behind a deposed leader's last writes would wait until a majority is back.
            writer.run(() -> writer.transactor().startPatientReads());
        }
        if (!isAvailable() && hasJoined.getAsBoolean() && leader != null && !leader.equals(self.id())) {
            ask(leader);
        }
        locks.look();
    }

    /** For the log it is the line that Open vSwitch's servers have for it. */
    private void tellConnected() {
        LOG.debug("raft_is_connected: {}", connected);
        if (!connected) {
            history.note(writer.dateMs(), "backup", epoch,
                    Objects.requireNonNullElse(supervisor.failure(), supervisor.isSidelined() ? "its disk is stalled" : "no majority"));
        }
    }

    private void ask(String leader) {
        Member member = supervisor.member();
        if (member == null || !isAsking.compareAndSet(false, true)) {
            return;
        }
        // A server that has joined by a snapshot must not report itself as a member with the default timer. Only the timer in the answer matters here.
        CompletableFuture<Void> timerKnown = member.ask(leader, ClusterMessage.greeting(self.id(), 0)).thenCompose(electionTimer::learn);
        timerKnown.thenCompose(known -> member.ask(leader, ClusterMessage.POSITION.alone())).whenComplete((answer, trouble) -> {
            if (trouble == null && answer.length > 0 && answer[0] != ClusterMessage.NO[0]) {
                isAsking.set(false);
                long position = Long.parseLong(new String(answer, StandardCharsets.US_ASCII));
                writer.run(() -> progress.whenAt(position, this::becomeAvailable));
            } else {
                // Until then the regular looks ask nothing: each would begin a further series of questions.
                schedule(() -> {
                    isAsking.set(false);
                    look();
                }, ASK_PERIOD_MS);
            }
        });
    }

    private void schedule(Runnable action, int delayMs) {
        try {
            timer.schedule(action, delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.debug("{}: stopped checking cluster availability because the database is closing", self.database());
        }
    }

    /** This server has all that was committed before it started. */
    void becomeAvailable() {
        if (!lacksContents && available.complete(null)) {
            connected = true;
            tellConnected();
            owner.becameAvailable(writer.served());
        }
    }

    /** Whether this server leads is otherwise now. On the writer. */
    void leadershipChanged(boolean now) {
        boolean isNews = leads != now;
        leads = now;
        locks.look();
        if (now) {
            ledAtMs = writer.nowMs();
        }
        if (isNews) {
            owner.serviceChanged(writer.served());
        }
    }

    /** This server's copy has come to an entry of the log. Clients that get no data are told soon, and of several entries at once. */
    void passed(long entry) {
        index = entry;
        looks.stir();
        lacksContents = false;
        if (isTelling.compareAndSet(false, true)) {
            schedule(() -> {
                isTelling.set(false);
                owner.connectedChanged(writer.served());
            }, LOOK_PERIOD_MS);
        }
    }

    @Override
    public void close() {
        looks.close();
    }
}
