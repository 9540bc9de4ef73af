package dev.understudy.relay.host;

import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.relay.replication.Staging;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.concurrent.CompletableFuture;

/** The copy that a {@link Download} replaces. The methods are called one at a time, off the writer, and each future completes when its change is made. */
public interface LocalContents {
    /** Why clients are disconnected when a download cannot be published as a difference. */
    String TOO_DIFFERENT = "the source's contents differ too much from this copy to be sent as an update";

    /** What serves the copy at present. Thread-safe. */
    ServedDatabase served();

    /** Begins every download. A copy that converts itself to the download's schema here can then take the rest as a difference. */
    default CompletableFuture<Void> prepare(DatabaseSchema schema) {
        return CompletableFuture.completedFuture(null);
    }

    /** The contents, with all updates that the source has sent so far. */
    CompletableFuture<DatabaseSnapshot> snapshot();

    /** Stops serving the contents, and lets go of them. */
    CompletableFuture<Void> drop();

    /** Serves other contents, of any schema. Monitors cannot continue. */
    CompletableFuture<Void> serveAnew(Database database, UuidAtom id);

    /** Serves other contents of the same schema, which monitors see as one transaction. */
    CompletableFuture<Void> replace(Staging staging, UuidAtom id);

    /** Ends every download. If that has dropped the contents and then failed, this serves them again where it can. */
    CompletableFuture<Void> settle();
}
