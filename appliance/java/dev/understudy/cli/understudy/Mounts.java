package dev.understudy.cli.understudy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Keeps scheduled backups off the host's own disk. A mount point without its file system is an ordinary directory there. */
final class Mounts {
    private Mounts() {
    }

    /** The mount point of the file system that has a path, or would get it. */
    static Path of(Path path) throws IOException {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        Path mount = existing.toRealPath();
        while (mount.getParent() != null && device(mount.getParent()).equals(device(mount))) {
            mount = mount.getParent();
        }
        return mount;
    }

    /** Whether a mount point is that of the system, of its temporary files or of an archive, or a second mount of the same file system. */
    static boolean isOwn(Path mount, Path archive) throws IOException {
        for (Path own : List.of(Path.of("/"), Path.of("/var"), Path.of("/tmp"), Path.of("/run"), Path.of("/dev/shm"), archive)) {
            if (device(of(own)).equals(device(mount))) {
                return true;
            }
        }
        return false;
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }
}
