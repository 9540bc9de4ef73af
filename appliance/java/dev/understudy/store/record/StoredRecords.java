package dev.understudy.store.record;

import java.io.IOException;

/** The records in a database's file that lead to the contents of one moment, for a check of the file. */
public interface StoredRecords {
    /**
     * Reads them from the disk, in little memory. Takes a time that grows with the file; any thread may call.
     *
     * @param afterRecord called after each record
     * @return false if the file was rewritten before it could be read
     * @throws dev.understudy.data.schema.OvsdbException when a record is damaged
     */
    boolean read(TransactionVisitor visitor, Runnable afterRecord) throws IOException;
}
