package dev.understudy.relay.replication;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseReplacement;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.monitor.ChangeDigest;

/**
 * The whole contents of a source, ready to replace those of the same schema as one transaction.
 *
 * @param database what the source has
 * @param changes in what it differs from what is served
 */
public record Staging(Database database, Changes changes, ChangeDigest digest) {
    /** Rows that are the same stay the same, with their versions. Takes a time in proportion to the contents; any thread may call. */
    public static Staging of(DatabaseSnapshot served, Database database) {
        Changes changes = DatabaseReplacement.ready(served, database);
        return new Staging(database, changes, ChangeDigest.of(changes));
    }
}
