package dev.understudy.pair.host;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.Peers;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.ServerId;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link StateIndex} of one database to its writer, its source, its disk and {@code _Server}. Thread-safe unless a method says otherwise. */
final class HostedIndex {
    private static final Logger LOG = LoggerFactory.getLogger("failover");

    private final DatabaseHost host;
    private final LongSupplier clockMs;
    private final Executor saver;
    private final StateIndex index;
    private final IndexPublisher publisher;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    /** Null until the database takes part in replication. */
    private volatile IndexExchange exchange;
    /** Used on the writer. */
    private long savedOffset;

    /** @param saver may wait for the disk */
    HostedIndex(DatabaseHost host, LongSupplier clockMs, Executor saver, Runnable publish) {
        this.host = host;
        this.clockMs = clockMs;
        this.saver = saver;
        this.index = new StateIndex(host.facts(), System::currentTimeMillis);
        this.publisher = new IndexPublisher(this::value, clockMs, publish);
        this.savedOffset = host.facts().indexOffset();
    }

    /** The database is, or is about to be, shown as clustered. */
    void start() {
        if (isStarted.compareAndSet(false, true)) {
            host.reviews().add(this::review);
        }
    }

    void shareThrough(Participation participation, Peers peers) {
        exchange = new IndexExchange(index, participation, peers);
    }

    /** As {@link dev.understudy.serve.transact.ServiceModel#index}. */
    OptionalLong value() {
        return host.copy().isShownAsClustered() ? index.value() : OptionalLong.empty();
    }

    /** Clients see the records up to this one, or are about to. */
    void shown(long record) {
        index.setShownRecord(record);
        host.reviews().stir();
    }

    void serve(ClientService service) {
        index.serve(service, host.position().index());
    }

    /** As {@link IndexExchange#answer}. */
    byte[] answer(ServerId follower, byte[] question) {
        return IndexExchange.answer(index, follower, question);
    }

    private void review() {
        index.setShownRecord(host.shownRecord());
        publisher.review();
        if (exchange != null && host.copy().isShownAsClustered()) {
            exchange.review(clockMs.getAsLong());
        }
        long offset = host.facts().indexOffset();
        if (offset != savedOffset && host.facts().facts() != null) {
            savedOffset = offset;
            saver.execute(this::save);
        }
    }

    /** Nothing waits for this: a server that loses the offset shows a lower index until it follows or leads again. */
    private void save() {
        try {
            host.facts().save();
        } catch (OvsdbException e) {
            LOG.debug("{}: the index offset is left for the next save: {}", host.served().name(), e.getMessage());
        }
    }
}
