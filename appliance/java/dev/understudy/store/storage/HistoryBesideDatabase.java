package dev.understudy.store.storage;

import dev.understudy.store.disk.FilePaths;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** The hidden files {@code .NAME.history} and {@code .NAME.history.old}, which outlive the server. */
final class HistoryBesideDatabase implements HistoryLocation {
    private final Path database;
    private final Path current;
    private final Path old;

    HistoryBesideDatabase(Path database) {
        this.database = FilePaths.followLinks(database);
        this.current = this.database.resolveSibling("." + this.database.getFileName() + ".history");
        this.old = current.resolveSibling(current.getFileName() + ".old");
    }

    @Override
    public boolean exists() {
        return Files.exists(current) || Files.exists(old);
    }

    /** A compaction may need twice the size of the database. */
    @Override
    public long roomBytes() {
        return FilePaths.directory(database).toFile().getUsableSpace() - 2 * database.toFile().length();
    }

    @Override
    public void write(Writing writing) throws IOException {
        try (FileChannel file = FileChannel.open(current, Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            writing.write(file);
        }
    }

    @Override
    public void read(Reading reading) throws IOException {
        if (read(current, reading)) {
            read(old, reading);
        }
    }

    private static boolean read(Path path, Reading reading) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            return reading.read(file);
        } catch (NoSuchFileException e) {
            return true;
        }
    }

    @Override
    public void rotate() throws IOException {
        Files.deleteIfExists(old);
        if (Files.exists(current)) {
            Files.move(current, old);
        }
    }

    @Override
    public void delete() throws IOException {
        Files.deleteIfExists(current);
        Files.deleteIfExists(old);
    }

    @Override
    public String toString() {
        return current.toString();
    }
}
