package dev.understudy.cluster.raft;

import dev.understudy.data.value.UuidAtom;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.LoggerFactory;

/**
 * The directory that Ratis insists on, though a member's state is in its file: {@code .NAME.ratis} beside that. It holds nothing of the database, and exists
 * only during the calls for which Ratis needs it: a start, and each part of a snapshot. Tools that change or copy everything beside the file do not meet it.
 */
final class RatisScratch {
    private final Path directory;
    private final Path current;

    RatisScratch(Path file, UuidAtom cluster) {
        this.directory = file.resolveSibling("." + file.getFileName() + ".ratis");
        this.current = directory.resolve(cluster.toString()).resolve("current");
    }

    Path directory() {
        return directory;
    }

    /** Makes it empty. Ratis would report a full disk as a failure to format, so the file that it would write is written here. */
    void create() throws IOException {
        remove();
        Files.createDirectories(current);
        Files.writeString(current.resolve("raft-meta"), VoteFile.text(RaftStorageMetadata.getDefault()));
    }

    void remove() {
        remove(directory.toFile());
    }

    /** A {@code chmod 600} may have closed a directory to its owner. */
    private static void remove(File file) {
        File[] children = Files.isDirectory(file.toPath(), LinkOption.NOFOLLOW_LINKS) && file.setExecutable(true) ? file.listFiles() : null;
        if (children != null) {
            Stream.of(children).forEach(RatisScratch::remove);
        }
        try {
            Files.deleteIfExists(file.toPath());
        } catch (IOException e) {
            LoggerFactory.getLogger("raft").debug("{}: cannot remove this temporary file, so it stays until the next start: {}", file, e.toString());
        }
    }
}
