package dev.understudy.store.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Files without a name, for a database that has no file itself. The kernel frees them however the server ends. */
final class TemporaryHistory implements HistoryLocation {
    private final Path directory;
    /** Each is null while there is no such file. */
    private volatile FileChannel current;
    private volatile FileChannel old;

    TemporaryHistory(Path directory) {
        this.directory = directory;
    }

    @Override
    public boolean exists() {
        return current != null || old != null;
    }

    @Override
    public long roomBytes() {
        return directory.toFile().getUsableSpace();
    }

    @Override
    public void write(Writing writing) throws IOException {
        if (current == null) {
            // The JDK unlinks such a file as soon as it is open.
            current = FileChannel.open(Files.createTempFile(directory, "understudy", ".history"), StandardOpenOption.READ, StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        writing.write(current);
    }

    @Override
    public synchronized void read(Reading reading) throws IOException {
        if ((current == null || reading.read(current)) && old != null) {
            reading.read(old);
        }
    }

    @Override
    public synchronized void rotate() throws IOException {
        try (FileChannel _ = old) {
            old = current;
            current = null;
        }
    }

    @Override
    public void delete() throws IOException {
        rotate();
        rotate();
    }

    @Override
    public String toString() {
        return "a temporary file in " + directory;
    }
}
