package dev.understudy.store.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/** What is asked of the file system, so that a test can let any single step fail. */
public interface Disk {
    FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException;

    /** Replaces what {@code to} names by what {@code from} names, in one step. */
    void rename(Path from, Path to) throws IOException;

    /**
     * Gives a file a second name; on a file system without such names, makes a durable copy.
     *
     * @throws java.nio.file.FileAlreadyExistsException when the name is taken
     */
    void link(Path existing, Path name) throws IOException;

    /** Replaces a file durably, and keeps the old one as {@code kept}, in the same directory. The file is never missing, even after a crash. */
    default void replace(Path file, Path successor, Path kept) throws IOException {
        link(file, kept);
        syncDirectory(FilePaths.directory(file));
        rename(successor, file);
        syncDirectory(FilePaths.directory(file));
    }

    /** A word that a file keeps through writes, renames and reboots, and that no copy of the file has. A snapshot of the whole disk preserves it. */
    String birthmark(Path file) throws IOException;

    /** Deletes a file if it is there. */
    void delete(Path path) throws IOException;

    /** Makes the names in a directory outlive a power failure. */
    void syncDirectory(Path directory) throws IOException;
}
