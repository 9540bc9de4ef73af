package dev.understudy.support.pair;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A disk of its own for a host: ext4 on a file by way of a loop device, mounted. Needs root.
 *
 * <p>A power cut is the kernel's: EXT4_IOC_SHUTDOWN without a flush of the log ends all input and output of the file system at once, as if the machine were
 * off; mounting it again replays the journal. Data that nobody has synced, and that the kernel has not written by itself in the mean time, are gone.
 */
public final class Disk {
    /** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH, from the kernel's include/uapi/linux/ext4.h. */
    private static final String SHUT_DOWN = "import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587d, struct.pack('I', 2))";
    private static final long BLOCK_BYTES = 4_096;
    private static final String BALLAST = "ballast";
    private static final int UNMOUNT_ATTEMPTS = 200;
    private static final long UNMOUNT_PAUSE_MS = 10;

    private final Path parent;
    private final Path directory;
    private Path image;
    private int images;
    private boolean mounted;

    /** Makes and mounts one in this directory; what is never written takes no space there. */
    public Disk(Path parent, long sizeMib) throws IOException {
        this.parent = parent;
        image = parent.resolve("disk.img");
        directory = Files.createDirectories(parent.resolve("disk"));
        Shell.run("truncate", "-s", sizeMib + "M", image.toString());
        Shell.run("mkfs.ext4", "-q", "-F", "-E", "lazy_itable_init=0,lazy_journal_init=0", image.toString());
        mount();
    }

    public Path directory() {
        return directory;
    }

    private void mount() throws IOException {
        Shell.run("mount", "-o", "loop", image.toString(), directory.toString());
        mounted = true;
    }

    /** Takes all space that is left on the disk of a directory. */
    public static void fill(Path directory) throws IOException {
        int number = 0;
        for (long size = Long.highestOneBit(directory.toFile().getTotalSpace()) * 2; size >= BLOCK_BYTES; size /= 2) {
            try {
                Shell.run("fallocate", "--length", Long.toString(size), directory.resolve(BALLAST + ++number).toString());
            } catch (IOException e) {
                // So much is not there.
            }
        }
    }

    /** Gives it back, for good: after a power cut the disk would be full again otherwise. */
    public static void free(Path directory) throws IOException {
        Shell.run("find", directory.toString(), "-maxdepth", "1", "-name", BALLAST + "*", "-delete");
        Shell.run("sync", "--file-system", directory.toString());
    }

    public void cutPower() throws IOException {
        Shell.run("/usr/bin/python3", "-c", SHUT_DOWN, directory.toString());
    }

    /** After {@link #cutPower}, when no process has a file open there any more. */
    public void restorePower() throws IOException {
        unmount();
        if (!Shell.run("losetup", "-j", image.toString()).isBlank()) {
            // Some process elsewhere has its own copy of all mounts, and keeps the dead file system alive in it.
            Path copy = parent.resolve("disk" + ++images + ".img");
            Shell.run("cp", "--sparse=always", image.toString(), copy.toString());
            Files.delete(image);
            image = copy;
        }
        mount();
    }

    private void unmount() throws IOException {
        for (int attempt = 1; mounted; attempt++) {
            try {
                Shell.run("umount", directory.toString());
                mounted = false;
            } catch (IOException e) {
                if (attempt == UNMOUNT_ATTEMPTS) {
                    throw e;
                }
                Waiting.pause(UNMOUNT_PAUSE_MS);
            }
        }
    }

    public void close() throws IOException {
        unmount();
        Files.deleteIfExists(image);
        Files.deleteIfExists(directory);
    }
}
