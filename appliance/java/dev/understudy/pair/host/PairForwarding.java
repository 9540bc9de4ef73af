package dev.understudy.pair.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.json.JsonReader;
import dev.understudy.pair.forward.Barrier;
import dev.understudy.pair.forward.Forwarder;
import dev.understudy.pair.forward.ForwardingCopy;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.PeerIdentity;
import dev.understudy.pair.peering.Peers;
import dev.understudy.serve.forward.ForwardMessage;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.forward.WaitingMessages;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.WorkerThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the forwarding of one database to its writer, to the other servers, and to the locks. Thread-safe unless a method says otherwise. */
final class PairForwarding implements ForwardingCopy, SharedLocks.Decider {
    /** A longer request or reply is not forwarded, because it would hold up the records on the same connection. */
    private static final int LIMIT_BYTES = 4 << 20;
    private static final Logger LOG = LoggerFactory.getLogger("failover");

    private final DatabaseHost host;
    private final Participation participation;
    private final Peers peers;
    private final SharedLocks locks;
    private final WorkerThreads threads;
    private final WaitingMessages waiting;
    private final String origin = PeerIdentity.random();
    private final Forwarder forwarder = new Forwarder(this, new RandomUuids().nextHigh());
    private final Runnable review = forwarder::review;
    private volatile View view = new View(false, false, null, 0, false);

    /**
     * The result of the last review, for other threads.
     *
     * @param decidesLocks false until the role is known, so that a standalone server's clients keep their locks when its first backup arrives
     */
    private record View(boolean decidesLocks, boolean leads, String leader, long epoch, boolean takesWrites) {}

    PairForwarding(DatabaseHost host, Participation participation, Peers peers, SharedLocks locks, WorkerThreads threads) {
        this.host = host;
        this.participation = participation;
        this.peers = peers;
        this.locks = locks;
        this.threads = threads;
        this.waiting = new WaitingMessages(threads.budget(), this::run);
    }

    synchronized void start() {
        host.setForwarding(this);
        run(review);
        host.reviews().add(review);
    }

    synchronized void close() {
        host.reviews().remove(review);
        host.setForwarding(null);
        host.tellOfService();
        locks.look();
        run(forwarder::close);
    }

    /** Use it only on the writer. */
    Forwarder forwarder() {
        return forwarder;
    }

    boolean decidesLocks() {
        return view.decidesLocks;
    }

    /** Whether this server executes or forwards writes, or lets them wait for an active server. */
    boolean takesWrites() {
        return view.takesWrites;
    }

    /** Answers a message of another server. The reader is at its value. */
    CompletableFuture<byte[]> answer(ServerId from, String word, JsonReader value) {
        return waiting.answer(value.text(), () -> switch (word) {
            case ForwardMessage.LOCKS -> locks.take(this, value);
            case ForwardMessage.HOLDERS -> {
                locks.ask();
                yield ForwardMessage.verdict(true);
            }
            default -> forwarder.answer(from.name(), word, value);
        });
    }

    @Override
    public void reviewed() {
        View before = view;
        Epoch led = forwarder.led();
        String leader = forwarder.leader();
        long epoch = led != null ? led.number() : leader != null ? status().epoch().number() : before.epoch;
        boolean isBackup = service() instanceof ClientService.Backup;
        if (epoch != before.epoch && before.epoch > 0) {
            locks.termBegan(this, epoch - 1);
        }
        view = new View(before.decidesLocks || led != null || isBackup, led != null, leader, epoch, led != null || forwarder.isForwarding());
        locks.look();
        if (view.takesWrites != before.takesWrites) {
            host.tellOfService();
            if (isBackup && !view.takesWrites) {
                LOG.warn("{}: this backup refuses writes for now: {}", participation.database(), status() != null && status().isFollowing()
                        ? "the active server " + status().source() + " is not answering, or runs without --forward-writes; on its host, run: understudy status"
                        : "it is not replicating from an active server; if this persists, run: understudy status");
            }
        }
    }

    @Override
    public String id() {
        return participation.self().name();
    }

    @Override
    public String origin() {
        return origin;
    }

    @Override
    public CompletableFuture<byte[]> ask(String server, byte[] message) {
        return peers.call(participation.database(), new ServerId(server), message);
    }

    @Override
    public void run(Runnable action) {
        host.execution().executeInOrder(action);
    }

    @Override
    public void later(Runnable action) {
        try {
            threads.timer().schedule(() -> run(action), RETRY_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.debug("{}: not retrying write forwarding, because the server is shutting down", participation.database());
        }
    }

    @Override
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public MemoryBudget budget() {
        return threads.budget();
    }

    @Override
    public ServedDatabase served() {
        return host.served();
    }

    @Override
    public long limitBytes() {
        return LIMIT_BYTES;
    }

    /** Escaping can double a message, and the other server may have less memory to spare than this one. */
    @Override
    public long memoryLimitBytes() {
        return Math.min(LIMIT_BYTES, budget().singleLimitBytes() / 4);
    }

    @Override
    public RoleStatus status() {
        return participation.roleStatus();
    }

    @Override
    public ClientService service() {
        return host.model().service();
    }

    @Override
    public long shown() {
        return host.execution().transactor().gate().shown();
    }

    @Override
    public boolean isConnected(String server) {
        return peers.isConnected(participation.database(), new ServerId(server));
    }

    @Override
    public void decideElsewhere(Execution.Elsewhere elsewhere) {
        host.execution().transactor().decideElsewhere(elsewhere);
    }

    @Override
    public void transactFirst(List<PendingTransaction> transactions) {
        host.execution().transactFirst(transactions);
    }

    @Override
    public SharedLocks.Verdict judge(String sender, long number, String lock) {
        return locks.judge(this, sender, number, lock);
    }

    @Override
    public String otherLeader() {
        return view.leader;
    }

    @Override
    public boolean leads() {
        return view.leads;
    }

    @Override
    public long term() {
        return view.epoch;
    }

    @Override
    public boolean isCurrent() {
        return status().epoch().number() == term();
    }

    @Override
    public boolean isMereCopy() {
        return !view.takesWrites && status() != null && status().isFollowing();
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return Barrier.pass(this);
    }

    @Override
    public boolean lacksReport(Predicate<String> hasReported) {
        return status() != null && status().register().inSync().stream().map(ServerId::name).filter(this::isConnected).anyMatch(hasReported.negate());
    }
}
