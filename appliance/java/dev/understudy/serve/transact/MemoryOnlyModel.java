package dev.understudy.serve.transact;

import dev.understudy.data.engine.Database;
import dev.understudy.data.schema.DatabaseSchema;

/** A database that is served from memory only, and that nobody else writes. */
public final class MemoryOnlyModel implements ServiceModel {
    private final DatabaseSchema schema;
    private final Execution execution;

    /**
     * @param readOnly whether the database is one of the server's own, which clients may not change
     * @param alwaysDurable whether every transaction is answered only when it is on stable storage
     */
    public MemoryOnlyModel(Database database, Journal journal, CommitListener listener, boolean readOnly, boolean alwaysDurable, Execution.Means means) {
        this.schema = database.schema();
        this.execution = new Execution(database, journal, listener, readOnly, alwaysDurable, means, null);
    }

    @Override
    public Execution execution() {
        return execution;
    }

    @Override
    public String word() {
        return "standalone";
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public DatabaseSchema schema() {
        return schema;
    }
}
