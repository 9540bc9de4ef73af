package dev.understudy.relay.replication;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.DatabaseReplacement;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.DatabaseSchema;
import java.util.function.Consumer;

/**
 * The whole contents of a source, built beside those that are served here. All takes a time in proportion to the contents; any thread may do it.
 *
 * @param database what the source has
 * @param changes in what it differs from what was served, when there was something of the same schema; else nothing
 */
public record Staging(Database database, Changes changes) {
    /**
     * Builds the contents for the first time, or under another schema than before.
     *
     * @param uuids where versions of rows come from, now and for later transactions of the database
     * @throws InconsistentException when a row is told twice
     * @throws dev.understudy.data.schema.OvsdbException when they do not fit the schema
     * @throws dev.understudy.data.json.JsonException when the text is not of the form
     */
    public static Staging build(DatabaseSchema schema, TableUpdates contents, UuidSource uuids) {
        return new Staging(read(schema, contents, staging -> { }, uuids), Changes.NONE);
    }

    /**
     * Builds the contents that are to replace others. Rows that are the same stay the same, with their versions.
     *
     * @param served what is served now, until it is replaced
     * @param terms what the copy is to be; tables that it does not want stay as they are
     */
    public static Staging build(DatabaseSnapshot served, CopyTerms terms, TableUpdates contents, UuidSource uuids) {
        Database database = read(served.schema(), contents, staging -> keep(served, terms, staging), uuids);
        return new Staging(database, DatabaseReplacement.ready(served, database));
    }

    private static void keep(DatabaseSnapshot served, CopyTerms terms, PartwiseStaging staging) {
        for (TableSnapshot table : served.tables()) {
            if (!terms.wants(table.schema().name())) {
                table.forEach(row -> staging.add(table.schema(), row));
            }
        }
    }

    private static Database read(DatabaseSchema schema, TableUpdates contents, Consumer<PartwiseStaging> others, UuidSource uuids) {
        PartwiseStaging staging = new PartwiseStaging(schema, uuids);
        others.accept(staging);
        staging.add(contents);
        return staging.finish();
    }
}
