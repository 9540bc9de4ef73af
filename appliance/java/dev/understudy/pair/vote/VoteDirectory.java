package dev.understudy.pair.vote;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a voter's directory, and keeps it accessible. */
public final class VoteDirectory {
    /** Exists as long as the directory's voter takes part. It is created each time the voter joins. */
    static final String MEMBER_FILE = "member";

    private static final Logger LOG = LoggerFactory.getLogger("vote");
    private static final Set<PosixFilePermission> OWNER = EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE,
            PosixFilePermission.OWNER_EXECUTE);

    private VoteDirectory() {}

    /**
     * The default directory of a voter. An existing one is used, else a new one in the first parent. Of several, the one in which the voter joined last is
     * used: the others lack votes that it has given since.
     */
    public static Path choose(String voter, List<Path> parents) {
        List<Path> candidates = parents.stream().map(parent -> parent.resolve(voter + ".vote")).toList();
        return candidates.stream().filter(Files::isDirectory).max(Comparator.comparingLong(VoteDirectory::joinedMs)).orElse(candidates.getFirst());
    }

    /** 0 when the voter has not joined. A directory that cannot be searched changed last at about that time. */
    private static long joinedMs(Path directory) {
        return (Files.isExecutable(directory) ? directory.resolve(MEMBER_FILE) : directory).toFile().lastModified();
    }

    /**
     * Gives the owner back its access to the directory and those below it, which "chmod 600 *" beside a database takes away.
     *
     * @throws AccessDeniedException when access is still denied, as when another user owns the directory
     */
    static void restoreAccess(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        if (!Files.isExecutable(directory)) {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(directory);
            permissions.addAll(OWNER);
            try {
                Files.setPosixFilePermissions(directory, permissions);
            } catch (IOException notTheOwner) {
                throw new AccessDeniedException(directory.toString());
            }
            LOG.warn("{}: its owner could not search this directory; the permission is restored", directory);
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory, child -> Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS))) {
            for (Path child : children) {
                restoreAccess(child);
            }
        }
    }

    /** The command that gives this process access to a directory. */
    static String remedy(Path directory) {
        return "chown -R " + System.getProperty("user.name") + " " + directory + "; chmod -R u+rwX " + directory;
    }
}
