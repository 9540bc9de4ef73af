package dev.understudy.store.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;

/** The two files of {@link HistoryFiles}: the current one, and the one before it. One thread writes, and others may read meanwhile. */
interface HistoryLocation {
    interface Writing {
        void write(FileChannel file) throws IOException;
    }

    interface Reading {
        /** Returns whether the next file is wanted. */
        boolean read(FileChannel file) throws IOException;
    }

    boolean exists();

    /** The free space of the file system, less what the database itself may need. */
    long roomBytes();

    /** Passes the current file, which is created if it is missing. */
    void write(Writing writing) throws IOException;

    /** Passes the files that exist, the current one first. */
    void read(Reading reading) throws IOException;

    /** Drops the older file, and puts the current one in its place. */
    void rotate() throws IOException;

    void delete() throws IOException;
}
