package dev.understudy.relay.replication;

import dev.understudy.data.monitor.MonitorMethod;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a copy is to be to the database that it is a copy of. */
public sealed interface CopyTerms {
    /** Whether a table is copied. */
    boolean wants(String table);

    /** What keeps contents of a schema from being copied; null for nothing. */
    String obstacle(DatabaseSchema source);

    /** The schema of a copy of contents of a schema. */
    DatabaseSchema schemaOfCopy(DatabaseSchema source);

    /** The best monitor for it. */
    MonitorMethod method();

    /** The copy has whatever schema the source has, all its rows, and its transaction ids. */
    sealed interface Whole extends CopyTerms {
        @Override
        default boolean wants(String table) {
            return true;
        }

        @Override
        default String obstacle(DatabaseSchema source) {
            return null;
        }

        @Override
        default MonitorMethod method() {
            return MonitorMethod.MONITOR_COND_SINCE;
        }
    }

    /** A whole copy in memory (ovsdb(7), "Relay"). */
    record Relay() implements Whole {
        /** Open vSwitch sends reals with 15 digits, so rows that differ there may be equal here. */
        @Override
        public DatabaseSchema schemaOfCopy(DatabaseSchema source) {
            return source.withoutRealIndexes();
        }
    }

    /**
     * A whole copy in a file.
     *
     * @param present the schema of the file now
     */
    record Recorder(Supplier<DatabaseSchema> present) implements Whole {
        @Override
        public DatabaseSchema schemaOfCopy(DatabaseSchema source) {
            DatabaseSchema own = present.get();
            return own.equals(source) ? own : source;
        }
    }

    /**
     * The copy has a schema of its own, which may have more than that of the source, and some tables of its own (ovsdb(7), "Active-Backup").
     *
     * @param serverId what the server that keeps the copy answers to "get_server_id"
     * @param schema the schema of the copy
     * @param excludedTables tables that are not copied
     */
    record Backup(String serverId, DatabaseSchema schema, Set<String> excludedTables) implements CopyTerms {
        private static final Logger LOG = LoggerFactory.getLogger("replication");

        public Backup {
            excludedTables = Set.copyOf(excludedTables);
        }

        @Override
        public boolean wants(String table) {
            return !excludedTables.contains(table);
        }

        @Override
        public DatabaseSchema schemaOfCopy(DatabaseSchema source) {
            return schema;
        }

        /** Transactions here have ids of their own, so those of the source are of no use. */
        @Override
        public MonitorMethod method() {
            return MonitorMethod.MONITOR_COND;
        }

        /** The log says it in the words that scripts look for. */
        @Override
        public String obstacle(DatabaseSchema source) {
            if (source.equals(schema)) {
                return null;
            }
            LOG.info("{}: Schema version mismatch, checking if {} can still be replicated or not.", schema.name(), schema.name());
            String difference = difference(source);
            LOG.info("{} {} be replicated.", schema.name(), difference == null ? "can" : "cannot");
            return difference;
        }

        private String difference(DatabaseSchema source) {
            for (TableSchema theirs : source.tables()) {
                TableSchema ours = schema.table(theirs.name());
                if (!wants(theirs.name())) {
                    continue;
                } else if (ours == null) {
                    return differs(source, "has no table " + theirs.name());
                }
                for (ColumnSchema column : theirs.columns()) {
                    ColumnSchema here = ours.column(column.name());
                    if (here == null) {
                        return differs(source, "has no column " + column.name() + " in table " + theirs.name());
                    } else if (!isSame(here, column)) {
                        return differs(source, "defines column " + column.name() + " of table " + theirs.name() + " differently");
                    }
                }
            }
            return null;
        }

        private static boolean isSame(ColumnSchema here, ColumnSchema there) {
            return here.type().equals(there.type()) && here.isMutable() == there.isMutable() && here.isEphemeral() == there.isEphemeral();
        }

        private String differs(DatabaseSchema source, String how) {
            return "the local schema of " + schema.name() + ", version " + schema.version() + ", is incompatible with the source's, version "
                    + source.version() + ": the local schema " + how + "; convert both databases to the same schema";
        }
    }
}
