package dev.understudy.cli.understudy;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.FatalSignals;
import dev.understudy.cli.Teardown;
import dev.understudy.store.archive.BackupPlace;
import dev.understudy.store.archive.Rclone;
import dev.understudy.store.archive.RemoteTarget;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Gives one command access to rclone's remotes, and removes what it has downloaded. */
final class RcloneAccess implements AutoCloseable {
    /** A file {@code rclone.conf} beside the instances' files would be taken for an instance. */
    private static final String CONFIGURATION = "rclone/rclone.conf";

    private final DefaultDirectories directories;
    private final Map<String, Path> downloads = new HashMap<>();
    /** Null until rclone is needed. */
    private Teardown teardown;
    private Rclone rclone;

    RcloneAccess(DefaultDirectories directories) {
        this.directories = directories;
    }

    Rclone rclone(BackupPlace remote) {
        if (!remote.isNamedRemote()) {
            throw new FatalException(remote + ": this is neither REMOTE:PATH with a remote of rclone, nor a directory; for a directory, write ./" + remote);
        } else if (rclone == null) {
            Path scratch = newScratch();
            teardown = new Teardown();
            teardown.add((AutoCloseable) () -> delete(scratch));
            FatalSignals.handle(teardown);
            Path configuration = directories.instances().resolve(CONFIGURATION).toAbsolutePath();
            rclone = new Rclone(directories.variable("RCLONE_CONFIG") != null || Files.notExists(configuration) ? null : configuration, scratch);
        }
        return rclone;
    }

    /** Not in /tmp, which is often in memory. */
    private Path newScratch() {
        Path parent = Path.of(Objects.requireNonNullElse(directories.variable("TMPDIR"), "/var/tmp")).toAbsolutePath();
        try {
            return Files.createTempDirectory(parent, "understudy-");
        } catch (IOException e) {
            throw new FatalException("cannot create a directory in " + parent + ": " + IoErrors.reason(e) + "; set TMPDIR to another one", e);
        }
    }

    /** The directory in which an {@code --archive} can be read. */
    Path directory(String archive) {
        BackupPlace place = new BackupPlace(archive);
        return !place.isNamedRemote() || Files.isDirectory(Path.of(archive)) ? Path.of(archive)
                : downloads.computeIfAbsent(archive, _ -> RemoteTarget.download(rclone(place), place));
    }

    /** Makes a message about downloaded files name the originals. */
    String original(String message) {
        String text = message;
        for (Map.Entry<String, Path> download : downloads.entrySet()) {
            text = text.replace(download.getValue().toString(), download.getKey());
        }
        return text;
    }

    /** A signal may have reached only this process, and rclone must not outlive it. */
    private static void delete(Path scratch) throws IOException {
        ProcessHandle.current().children().forEach(child -> {
            child.destroy();
            child.onExit().join();
        });
        try (Stream<Path> files = Files.walk(scratch)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() {
        if (teardown != null) {
            teardown.run();
        }
    }
}
