package dev.understudy.relay.host;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.monitor.History;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.relay.replication.CopyTerms;
import dev.understudy.relay.replication.Effect;
import dev.understudy.relay.replication.Event;
import dev.understudy.relay.replication.Staging;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.DatabaseOwner;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.Journal;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a database that is a copy of another server's: has it followed, and puts what comes from there in the place of what is served. */
final class RelayHost implements Copies, SourceLink.Keeper, LocalContents, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("relay");

    private final DatabaseOwner owner;
    private final Execution.Means means;
    private final SourceLink link;
    private final ForwardedTransactions forwarding;
    private final ForwardedLocks locks;
    private final SourceQuestions questions;
    /** For ids of transactions whose source gives none. Used on the writer. */
    private final UuidSource ids = new RandomUuids();
    private volatile ServedDatabase served;
    private volatile Relay model;
    private volatile boolean connected;
    private volatile String source = "";
    private volatile String refusal;
    /** Whether the contents are not what the source thinks they are; used on the writer. */
    private boolean broken;
    /** Whether it is not served any more; used on the writer. */
    private boolean closed;

    /** @throws dev.understudy.data.schema.OvsdbException when no database can have the name */
    RelayHost(String name, SourceLink.Network network, Execution.Means means, DatabaseOwner owner) {
        this.owner = owner;
        this.means = means;
        AtomicLong requestIds = new AtomicLong();
        this.forwarding = new ForwardedTransactions(requestIds::incrementAndGet, means.clockMs());
        this.locks = new ForwardedLocks(requestIds::incrementAndGet, forwarding, action -> model.execute(action, null));
        this.questions = new SourceQuestions(name, requestIds::incrementAndGet);
        this.link = new SourceLink(name, new CopyTerms.Relay(), requestIds::incrementAndGet, network, means.readers(), this, SourceLink.NO_GREETING);
        serve(new Database(ServedDatabase.placeFor(name), new RandomUuids()), false, UuidAtom.ZERO);
    }

    private void serve(Database database, boolean available, UuidAtom id) {
        ServedDatabase next = new ServedDatabase(database.schema(), History.ofRelay(id), means.budget());
        model = new Relay(database, available, () -> connected, forwarding, locks, next, means);
        next.serve(model);
        served = next;
    }

    @Override
    public ServedDatabase served() {
        return served;
    }

    /** Follows this source from now on. */
    void follow(SourceSettings wanted) {
        LOG.debug("{}: relay source set to '{}'", served.name(), wanted.target());
        source = wanted.target();
        link.follow(source, wanted.forRelay());
    }

    /** The remotes of the source that it follows. Any thread. */
    String sourceRemotes() {
        return source;
    }

    /** Why a server of the source was last left or refused; null if one has been followed since. Any thread. */
    String refusal() {
        return refusal;
    }

    @Override
    public void givenUp(String why) {
        refusal = why;
    }

    @Override
    public Map<String, Channel> others() {
        return Map.of("source " + source, questions);
    }

    @Override
    public Optional<String> active() {
        return Optional.ofNullable(source);
    }

    @Override
    public boolean isCache() {
        return true;
    }

    @Override
    public void discard(String reason) {
        model.execute(() -> {
            broken = true;
            link.step(new Event.ApplyFailed(reason));
        }, null);
    }

    @Override
    public void refused(String connection, String why) {
        givenUp(why);
        LOG.error("{}: {} cannot be followed: {}", served.name(), connection, why);
    }

    @Override
    public void act(Effect.OfContents effect, Connection connection) {
        switch (effect) {
            case Effect.Apply apply -> apply(apply, connection);
            case Effect.Began() -> {
                refusal = null;
                questions.setSource(connection);
                forwarding.begin(connection);
                model.execute(() -> locks.begin(connection), null);
            }
            case Effect.Ended() -> {
                questions.setSource(null);
                List<PendingTransaction> lost = forwarding.end();
                model.execute(() -> lost.forEach(PendingTransaction::giveUp), null);
                model.execute(locks::end, null);
            }
            case Effect.LockChanged(String lock, boolean isHeld) -> model.execute(() -> locks.changed(lock, isHeld), null);
            case Effect.Answered(long id, JsonRpcMessage message) -> answer(id, message, connection);
            case Effect.ConnectedChanged(boolean now) -> {
                connected = now;
                owner.connectedChanged(served);
            }
        }
    }

    /** The writer gets the answer behind the changes that came before it, so that the client hears of them first. */
    private void answer(long id, JsonRpcMessage message, Connection connection) {
        questions.answered(id, message);
        PendingTransaction transaction = forwarding.take(id);
        if (transaction != null) {
            model.execute(() -> ForwardedTransactions.answer(transaction, message), connection == null ? null : connection.loopExecutor());
        } else {
            model.execute(() -> locks.answered(id, message), null);
        }
    }

    private void apply(Effect.Apply change, Connection connection) {
        link.beginApplying(change);
        model.execution().apply(database -> {
            try {
                return applyNow(database, change);
            } finally {
                link.endApplying(change);
            }
        }, SourceLink.isLong(change), connection == null ? null : connection.loopExecutor());
    }

    /** Makes a change of the source; returns null when there is nothing to tell of. On the writer. */
    private Execution.Identified applyNow(Database database, Effect.Apply change) {
        if (broken) {
            return null;
        }
        try {
            Changes changes = link.apply(database, change);
            UuidAtom head = served.history().head().id();
            boolean nothing = changes.isEmpty() && (change.id().equals(UuidAtom.ZERO) || change.id().equals(head));
            return nothing ? null : new Execution.Identified(changes, new Journal.Entry(0, idOr(change.id()), changes.isPersistent(), Provenance.NONE));
        } catch (RuntimeException | Error e) {
            broken = true;
            link.step(new Event.ApplyFailed(String.valueOf(e.getMessage())));
            return null;
        }
    }

    /** The id that the source gave, or else one of our own. On the writer. */
    private UuidAtom idOr(UuidAtom given) {
        return given.equals(UuidAtom.ZERO) ? UuidAtom.of(ids.nextHigh(), ids.nextLow()) : given;
    }

    /** Runs an action on the writer, unless the relay has been closed. */
    private CompletableFuture<Void> onWriter(Runnable action) {
        return CompletableFuture.runAsync(() -> {
            if (!closed) {
                action.run();
            }
        }, task -> model.execute(task, null));
    }

    @Override
    public LocalContents contents() {
        return this;
    }

    @Override
    public CompletableFuture<DatabaseSnapshot> snapshot() {
        CompletableFuture<DatabaseSnapshot> snapshot = new CompletableFuture<>();
        model.withSnapshot(snapshot::complete, null);
        return snapshot;
    }

    @Override
    public CompletableFuture<Void> drop() {
        LOG.warn("{}: disconnecting all clients until the source's contents are loaded, because the old ones do not fit into memory beside them; "
                + "to avoid that, give the server {}", served.name(), MemoryBudget.LARGER_HEAP);
        return onWriter(() -> {
            owner.dismissClients(TOO_DIFFERENT);
            succeed(new Database(ServedDatabase.placeFor(served.name()), new RandomUuids()), false, UuidAtom.ZERO);
        });
    }

    /** Only another download brings contents. */
    @Override
    public CompletableFuture<Void> settle() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> serveAnew(Database database, UuidAtom id) {
        return onWriter(() -> {
            if (database.schema() == served.schema()) {
                owner.dismissClients(TOO_DIFFERENT);
            } else {
                LOG.debug("database {} schema changed.", served.name());
            }
            succeed(database, true, idOr(id));
        });
    }

    private void succeed(Database database, boolean available, UuidAtom id) {
        ServedDatabase before = served;
        Execution last = model.execution();
        broken = false;
        serve(database, available, id);
        last.succeedBy(model.execution());
        owner.replaced(before, served);
    }

    @Override
    public CompletableFuture<Void> replace(Staging staging, UuidAtom id) {
        Changes changes = staging.changes();
        boolean persistent = changes.isEmpty() || changes.isPersistent();
        return onWriter(() -> {
            ServedDatabase now = served;
            if (broken) {
                now.history().forget();
                broken = false;
            }
            model.execution().replace(staging.database());
            if (!changes.isEmpty() || !id.equals(now.history().head().id())) {
                now.replaced(idOr(id), changes, staging.digest(), persistent, id.equals(UuidAtom.ZERO), null);
            }
        });
    }

    /** Follows and serves nothing more, and withdraws what is not answered. */
    @Override
    public void close() {
        link.close();
        model.execute(() -> {
            closed = true;
            model.execution().retire();
            forwarding.withdrawAll().forEach(transaction -> transaction.client().canceled(transaction));
        }, null);
    }
}
