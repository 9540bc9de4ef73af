package dev.understudy.cluster;

import dev.understudy.failover.Epoch;
import dev.understudy.json.JsonWriter;
import dev.understudy.raft.Member;
import dev.understudy.transact.DatabaseOwner;
import dev.understudy.value.UuidAtom;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
    /** How long the writes that waited for a new leader have the processors before this looks. */
    private static final int WRITES_FIRST_MS = 20;
    /** For how long there may be no leader before clients are told so. */
    private static final int LEADERLESS_LIMIT_MS = 3_000;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterHost host;
    private final DatabaseOwner owner;
    private final ScheduledExecutorService timer;
    private final CompletableFuture<Void> available = new CompletableFuture<>();
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private final AtomicBoolean isTelling = new AtomicBoolean();
    private volatile boolean connected;
    private volatile boolean leads;
    private volatile long index;
    private volatile long lagEntries;
    private volatile long ledAtMs;
    private volatile String failure;
    /** The last one that the log was told of. */
    private volatile String toldFailure;
    private final ClusterRoleHistory history = new ClusterRoleHistory();
    /** The term in which somebody led last, and who. */
    private volatile Epoch epoch = Epoch.NONE;
    private ScheduledFuture<?> looking;

    ClusterAvailability(ClusterHost host, DatabaseOwner owner, ScheduledExecutorService timer) {
        this.host = host;
        this.owner = owner;
        this.timer = timer;
        this.ledAtMs = host.nowMs();
    }

    /** Begins to look; waits a little if this server is a member. */
    void start() {
        looking = timer.scheduleWithFixedDelay(this::look, ASK_PERIOD_MS, LOOK_PERIOD_MS, TimeUnit.MILLISECONDS);
        look();
        if (host.member() != null) {
            available.copy().completeOnTimeout(null, START_LIMIT_MS, TimeUnit.MILLISECONDS).join();
        }
    }

    boolean isAvailable() {
        return available.isDone();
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

    /** Why this server cannot go on as a member; or null. */
    String failure() {
        return failure;
    }

    void failed(String reason) {
        if (failure == null) {
            failure = reason;
            if (!reason.equals(toldFailure)) {
                LOG.error("{}: this server cannot go on as a member of its cluster: {}", host.name(), reason);
                toldFailure = reason;
            }
        }
    }

    /** It is about to try again. */
    void recovers() {
        failure = null;
    }

    /** It has worked. */
    void recovered() {
        toldFailure = null;
        LOG.info("{}: this server is a member of its cluster again", host.name());
    }

    /** Looks soon, on the timer's thread. If clients are being served, their writes go first. */
    void lookSoon() {
        schedule(this::look, connected ? WRITES_FIRST_MS : 0);
    }

    /** Finds out whether there is a leader, and, before the first client is let in, what that has. */
    void look() {
        UuidAtom leader = host.leader();
        long now = host.nowMs();
        Member member = host.member();
        lagEntries = member == null ? 0 : member.lagEntries();
        if (leader != null) {
            ledAtMs = now;
            epoch = new Epoch(member.term(), ClusterOverview.name(leader));
            boolean isSelf = leader.equals(host.serverId());
            history.note(host.dateMs(), isSelf ? "active" : "backup", epoch, isSelf ? "elected leader" : "follows " + epoch.active());
        }
        boolean isConnected = isAvailable() && failure == null && now - ledAtMs < LEADERLESS_LIMIT_MS;
        if (isConnected != connected) {
            connected = isConnected;
            tellConnected();
            owner.connectedChanged(host.served());
        }
        if (!isAvailable() && host.membership().hasJoined() && leader != null && !leader.equals(host.serverId())) {
            ask(leader);
        }
        host.locks().look();
    }

    /** For the log it is the line that Open vSwitch's servers have for it. */
    private void tellConnected() {
        LOG.debug("raft_is_connected: {}", connected);
        if (!connected) {
            history.note(host.dateMs(), "backup", epoch, failure != null ? failure : "no majority");
        }
    }

    private void ask(UuidAtom leader) {
        Member member = host.member();
        if (member == null || !isAsking.compareAndSet(false, true)) {
            return;
        }
        byte[] question = new JsonWriter().beginObject().name(ClusterMessage.POSITION.word()).nullValue().endObject().toByteArray();
        member.ask(leader, question).whenComplete((answer, trouble) -> {
            if (trouble == null && answer.length > 0 && answer[0] != ClusterMessage.NO[0]) {
                isAsking.set(false);
                long position = Long.parseLong(new String(answer, StandardCharsets.US_ASCII));
                host.onWriter(() -> host.copy().whenAt(position, this::becomeAvailable));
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
            LOG.debug("{}: not looking any more", host.name());
        }
    }

    private void becomeAvailable() {
        if (available.complete(null)) {
            connected = true;
            tellConnected();
            owner.becameAvailable(host.served());
        }
    }

    /** Whether this server leads is otherwise now. On the writer. */
    void leadershipChanged(boolean now) {
        boolean isNews = leads != now;
        leads = now;
        host.locks().look();
        if (now) {
            ledAtMs = host.nowMs();
            host.copy().whenSettled(this::becomeAvailable);
        }
        if (isNews) {
            owner.serviceChanged(host.served());
        }
    }

    /** This server's copy has come to an entry of the log. Clients are told soon, and of several entries at once. */
    void passed(long entry) {
        index = entry;
        if (isTelling.compareAndSet(false, true)) {
            schedule(() -> {
                isTelling.set(false);
                owner.connectedChanged(host.served());
            }, LOOK_PERIOD_MS);
        }
    }

    @Override
    public void close() {
        if (looking != null) {
            looking.cancel(false);
        }
    }
}
