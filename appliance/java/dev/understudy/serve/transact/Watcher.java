package dev.understudy.serve.transact;

import dev.understudy.serve.role.ServerId;
import java.util.concurrent.Executor;

/** A client that has monitors of databases. Any thread may ask; what is for the client's I/O loop says so. */
public interface Watcher {
    /** The name of its connection. */
    String name();

    /** The I/O loop on which it lives. */
    Executor loop();

    /** Runs tasks on that loop after it has read its sockets. Use on the loop. */
    Executor nextPass();

    /** Where the long work of clients is done. */
    FairExecutor workers();

    /** Whether it is another server that keeps copies row by row: only such want to know whom they speak with. */
    boolean isBackup();

    /** The name that it has as another server; null when it has told none. */
    ServerId serverId();

    /** How many transactions of a database it was not sent yet; -1 as long as it does not have the contents. On the loop. */
    long unsent(ServedDatabase database);
}
