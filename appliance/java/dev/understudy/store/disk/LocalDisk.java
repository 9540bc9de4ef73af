package dev.understudy.store.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.util.Set;

/** The file system of this machine. {@link DiskWatch} tracks its operations. */
public final class LocalDisk implements Disk {
    /** As {@link FileChannel#open}, for code that needs no other {@link Disk}. */
    public static FileChannel channel(Path path, OpenOption... options) throws IOException {
        return new LocalDisk().open(path, Set.of(options));
    }

    @Override
    public FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        if (path.toString().isEmpty()) {
            // For Java it would be the directory that the program is in.
            throw new NoSuchFileException("");
        }
        return new WatchedChannel(path, DiskWatch.call("open", path, () -> FileChannel.open(path, options, attributes)));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        DiskWatch.call("rename", to, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
    }

    @Override
    public void link(Path existing, Path name) throws IOException {
        try {
            Files.createLink(name, existing);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (FileSystemException | UnsupportedOperationException e) {
            copy(existing, name);
        }
    }

    private static void copy(Path existing, Path name) throws IOException {
        Files.copy(existing, name, StandardCopyOption.COPY_ATTRIBUTES);
        try (FileChannel channel = channel(name, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** The time of creation, because a restored file often gets the inode of the deleted one. The inode if the file system records no such time. */
    @Override
    public String birthmark(Path file) throws IOException {
        BasicFileAttributes times = Files.readAttributes(file, BasicFileAttributes.class);
        if (times.creationTime().equals(times.lastModifiedTime())) {
            // Either the file is new, or Java has substituted the time of the last write.
            Files.setLastModifiedTime(file, FileTime.from(times.lastModifiedTime().toInstant().plusSeconds(1)));
            times = Files.readAttributes(file, BasicFileAttributes.class);
        }
        return (times.creationTime().equals(times.lastModifiedTime()) ? Files.getAttribute(file, "unix:ino") : times.creationTime()).toString();
    }

    @Override
    public void delete(Path path) throws IOException {
        DiskWatch.call("removal", path, () -> Files.deleteIfExists(path));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = channel(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
