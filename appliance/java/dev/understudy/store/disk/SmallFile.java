package dev.understudy.store.disk;

import dev.understudy.data.schema.OvsdbException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;

/** A small file beside a database file, of which there is always the old or the new version, whole, whatever happens. Any thread; one at a time. */
public final class SmallFile {
    /** What is larger was not written by this program. */
    private static final int LIMIT_BYTES = 16 << 20;

    private final Disk disk;
    private final Path path;

    private SmallFile(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    /** The file that is called like a database file, symbolic links followed, and an ending. It need not exist. */
    public static SmallFile beside(Path database, String ending, Disk disk) {
        Path file = FilePaths.followLinks(database);
        return new SmallFile(disk, file.resolveSibling(file.getFileName() + ending));
    }

    public Path path() {
        return path;
    }

    /**
     * What is in the file, or null when there is none.
     *
     * @throws OvsdbException "I/O error" when it cannot be read
     */
    public byte[] read() {
        try (FileChannel channel = disk.open(path, EnumSet.of(StandardOpenOption.READ))) {
            if (channel.size() > LIMIT_BYTES) {
                throw new IOException("File too large");
            }
            return LogFile.read(channel, 0, (int) channel.size());
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw IoErrors.of(path + ": read error", e);
        }
    }

    /**
     * Replaces the contents, durably.
     *
     * @throws OvsdbException "I/O error" when that failed; the file has the old contents or the new ones then
     */
    public synchronized void replace(byte[] contents) {
        Path temporary = FilePaths.temporary(path);
        try {
            disk.delete(temporary);
            write(temporary, contents);
            disk.rename(temporary, path);
            disk.syncDirectory(FilePaths.directory(path));
        } catch (IOException e) {
            throw IoErrors.of(path + ": write failed", e);
        }
    }

    private void write(Path temporary, byte[] contents) throws IOException {
        try (FileChannel channel = disk.open(temporary, EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))) {
            new LogFile(disk, temporary, channel, 0, null).write(contents, contents.length);
            channel.force(true);
        }
    }
}
