package dev.understudy.server.session;

import dev.understudy.data.monitor.Audience;
import dev.understudy.data.monitor.Monitor;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.function.BooleanSupplier;

/** A monitor with the database that it watches. */
final class Watch {
    final ServedDatabase database;
    final Monitor monitor;
    MessageId id;
    /** Null until it is among the {@link Watches}. */
    Watches.Group group;
    /** Null until the monitor has begun. */
    Audience audience;
    /** Whether the connection has the whole reply. */
    boolean hasContents;
    boolean isEnded;
    long chargedBytes;
    /** Delays the start of a monitor of {@code _Server}. */
    BooleanSupplier isIndexDue = () -> false;

    Watch(ServedDatabase database, Monitor monitor) {
        this.database = database;
        this.monitor = monitor;
        this.id = new MessageId(monitor.id());
    }
}
