package dev.understudy.cluster.simulator;

import dev.understudy.cluster.file.MemberHint;
import dev.understudy.store.disk.FaultyDisk;
import dev.understudy.store.disk.FileIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The disk of one process, in a directory on tmpfs. It knows what is synced, and can end the process at any write. Thread-safe. */
final class SimulatedDisk implements FaultyDisk.Fault {

    private final Path directory;
    private final List<String> databases;
    private final Runnable onCrash;
    private final Map<Object, Long> syncedBytes = new HashMap<>();
    private long stepsLeft = Long.MAX_VALUE;

    /** The contents of a member's file and of its hint. Either is null if it is missing. */
    record Image(byte[] file, byte[] hint) {
        static final Image NONE = new Image(null, null);

        /** The files as a restored backup has them. Unlike a snapshot of the disk, the hint then lacks the birthmark that it records. */
        Image copy() {
            return new Image(file, hint == null ? null
                    : new String(hint, StandardCharsets.UTF_8).replace(FaultyDisk.BIRTHMARK, "another").getBytes(StandardCharsets.UTF_8));
        }
    }

    SimulatedDisk(Path directory, Map<String, Image> images, Runnable onCrash) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.databases = List.copyOf(images.keySet());
        this.onCrash = onCrash;
        for (String database : databases) {
            Image image = images.get(database);
            if (image.hint != null) {
                Files.write(MemberHint.of(file(database)), image.hint);
            }
            if (image.file != null) {
                synced(FileIdentity.of(Files.write(file(database), image.file)), image.file.length);
            }
        }
        synced(FileIdentity.of(directory), 0);
    }

    Path file(String database) {
        return directory.resolve(database + ".db");
    }

    /** A link to the file that had the name when the directory was last synced. */
    private Path durable(String database) {
        return directory.resolve(database + ".durable");
    }

    /** The process ends in the middle of a later write, sync, rename or removal. */
    synchronized void crashAfter(long steps) {
        stepsLeft = Math.min(stepsLeft, steps);
    }

    synchronized void crash() {
        stepsLeft = -1;
        onCrash.run();
    }

    synchronized boolean hasCrashed() {
        return stepsLeft < 0;
    }

    @Override
    public synchronized int before(int bytes) throws IOException {
        if (hasCrashed()) {
            throw new IOException("the process has ended");
        } else if (stepsLeft-- > 0) {
            return -1;
        }
        crash();
        return bytes / 2;
    }

    @Override
    public synchronized void synced(FileIdentity file, long lengthBytes) throws IOException {
        if (hasCrashed()) {
            throw new IOException("the process has ended");
        }
        syncedBytes.put(file.key(), lengthBytes);
        for (String database : file.path().equals(directory) ? databases : List.<String>of()) {
            Files.deleteIfExists(durable(database));
            if (Files.exists(file(database))) {
                Files.createLink(durable(database), file(database));
            }
        }
    }

    /**
     * What the disk holds.
     *
     * @param kept the share of unsynced data that survives. Below a half, an unsynced rename is lost too
     */
    synchronized Image image(String database, double kept) throws IOException {
        byte[] hint = read(MemberHint.of(file(database)));
        Path path = kept < 0.5 ? durable(database) : file(database);
        byte[] file = read(path);
        if (file == null) {
            return new Image(null, hint);
        }
        long synced = Math.min(file.length, syncedBytes.getOrDefault(FileIdentity.of(path).key(), 0L));
        return new Image(Arrays.copyOf(file, (int) (synced + kept * (file.length - synced))), hint);
    }

    private static byte[] read(Path path) throws IOException {
        try {
            return Files.readAllBytes(path);
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
