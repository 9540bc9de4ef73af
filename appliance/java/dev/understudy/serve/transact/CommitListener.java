package dev.understudy.serve.transact;

import dev.understudy.data.engine.Changes;

/** Hears of each transaction once it is in the journal, in order, on the database's writer. */
public interface CommitListener {
    /** A transaction is committed. */
    void committed(Journal.Entry entry, Changes changes);

    /** All transactions of a batch have been told. */
    void batchEnded();

    /** Where it is counted how long things take. */
    Timings timings();
}
