package dev.understudy.serve.transact;

import dev.understudy.data.json.JsonReader;
import java.util.concurrent.CompletableFuture;

/** Who is told of what becomes of a database that another server has a part in; by any thread, and must not block. */
public interface DatabaseOwner {
    /** What serves the database is another now: it has become available, or has another schema. */
    void replaced(ServedDatabase before, ServedDatabase after);

    /** A database that was refused until now is known: clients who did not expect that find out anew what there is. */
    void becameAvailable(ServedDatabase served);

    /** Its index, or whether it is connected, has changed. */
    void connectedChanged(ServedDatabase served);

    /** What clients may do, or how they are told of it, has changed. */
    void serviceChanged(ServedDatabase served);

    /** Clients would wait in vain here, and are to be disconnected so that they try another server. */
    void dismissClients(String reason);

    /** Answers a sibling that drains or rebalances. The reader is at the value of {@link Siblings#LOAD}. */
    CompletableFuture<byte[]> answerLoad(JsonReader request);

    /** Answers a sibling on which an operator manages the site. The reader is at the value of {@link Siblings#MANAGE}. */
    CompletableFuture<byte[]> answerManagement(JsonReader request);
}
