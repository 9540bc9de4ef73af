package dev.understudy.pair.vote;

import dev.understudy.net.group.MemberAddress;
import dev.understudy.serve.role.Remedy;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.PrivateDirectory;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a voter's default directory, and keeps it accessible.
 *
 * <p>It is {@code NAME.vote}, unless a voter of the same name in another group owns that. Then it is {@code NAME@PORT.vote}. A voter recognizes its directory
 * by its port, by any member's address, or by the file name of a database, so each of them can change.
 *
 * @param databases the directory is beside one of them; empty for a witness
 * @param fallback the default directory of databases, where witnesses and earlier releases keep it
 */
public record VoteDirectory(MemberAddress voter, List<MemberAddress> members, List<Path> databases, Path fallback) {
    private static final String OWNER_FILE = "owner";
    private static final String SUFFIX = ".vote";

    /** Exists as long as the directory's voter takes part. It is created each time the voter joins. */
    static final String MEMBER_FILE = "member";

    private static final Logger LOG = LoggerFactory.getLogger("vote");
    private static final Set<PosixFilePermission> OWNER = EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE,
            PosixFilePermission.OWNER_EXECUTE);

    /** The directory, which need not exist. Of several, the one in which the voter joined last: the others lack votes that it has given since. */
    public Path find() {
        List<Path> candidates = Stream.concat(databases.stream().map(file -> FilePaths.directory(FilePaths.followLinks(file.toAbsolutePath()))),
                Stream.of(fallback.toAbsolutePath())).map(this::findIn).toList();
        return candidates.stream().filter(Files::isDirectory).max(Comparator.comparingLong(VoteDirectory::joinedMs)).orElse(candidates.getFirst());
    }

    private Path findIn(Path parent) {
        Path plain = parent.resolve(voter.name() + SUFFIX);
        Path numbered = numbered(parent);
        return Stream.of(Objects.requireNonNullElse(parent.toFile().list(), new String[0]))
                .filter(name -> name.startsWith(voter.name() + "@") && name.endsWith(SUFFIX)).map(parent::resolve)
                .filter(directory -> joinedMs(directory) > 0 && isOwn(directory, directory.equals(numbered))).findFirst()
                .orElse(isOwn(plain, true) ? plain : numbered);
    }

    private Path numbered(Path parent) {
        return parent.resolve(voter.name() + "@" + voter.port() + SUFFIX);
    }

    private List<String> marks() {
        return Stream.of(Stream.of("port " + voter.port()), members.stream().map(member -> "member " + member.place()),
                databases.stream().map(file -> "database " + file.getFileName())).flatMap(marks -> marks).toList();
    }

    /** @param otherwise the answer if the directory names no owner, as with earlier releases */
    private boolean isOwn(Path directory, boolean otherwise) {
        try {
            return isOwner(Files.readString(directory.resolve(OWNER_FILE)), otherwise);
        } catch (IOException e) {
            return otherwise;
        }
    }

    private boolean isOwner(String owner, boolean otherwise) {
        return owner.startsWith("port ") ? owner.lines().anyMatch(marks()::contains) : otherwise;
    }

    /** Finds the directory, creates it if need be, and marks it as this voter's. */
    public Path claim() {
        Path directory = find();
        try {
            if (!claim(directory)) {
                directory = numbered(directory.getParent());
                claim(directory);
            }
        } catch (IOException e) {
            LOG.debug("{}: cannot write the owner file of the vote directory: {}", directory, e.toString());
        }
        return directory;
    }

    /** Returns false if another voter came first. */
    private boolean claim(Path directory) throws IOException {
        PrivateDirectory.make(directory);
        restoreAccess(directory);
        try (FileChannel file = FileChannel.open(directory.resolve(OWNER_FILE), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
                FileLock _ = file.lock()) {
            String owner = new String(Channels.newInputStream(file).readAllBytes(), StandardCharsets.UTF_8);
            String wanted = String.join("\n", marks()) + "\n";
            boolean isOwn = isOwner(owner, !isInUse(directory));
            if (isOwn && !owner.equals(wanted)) {
                file.truncate(0).write(StandardCharsets.UTF_8.encode(wanted));
                file.force(true);
            }
            return isOwn;
        }
    }

    /** Whether another process votes with a directory. Call only before this one does, since it would release Ratis' lock. */
    static boolean isInUse(Path directory) {
        try (FileChannel lock = FileChannel.open(directory.resolve(VoteSettings.REGISTERS.toString(), "in_use.lock"), StandardOpenOption.WRITE)) {
            return lock.tryLock() == null;
        } catch (IOException | OverlappingFileLockException e) {
            return false;
        }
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
            LOG.warn("{}: the directory lacked its owner's execute permission, which has been restored; no action is needed", directory);
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory, child -> Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS))) {
            for (Path child : children) {
                restoreAccess(child);
            }
        }
    }

    /** The commands that give this process access to a directory. */
    static Remedy remedy(Path directory) {
        return Remedy.of("", "chown", "-R", System.getProperty("user.name"), directory.toString()).thenRun("chmod", "-R", "u+rwX", directory.toString());
    }
}
