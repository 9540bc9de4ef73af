package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member has on its disk, looked through before it takes part: all that it has told the others must be there. Ratis takes what it finds for all there
 * was, and a majority of such members would agree on less than was acknowledged. What an interrupted start, stop or power cut leaves is mended; and what Ratis
 * leaves on a full disk: then it puts an empty file in the place of one that it cannot write.
 */
final class MemberFiles {
    private static final String SNAPSHOTS = "sm";
    private static final int PROBE_BYTES = 64 << 10;
    /** More than the terms that may have passed since the last entry of the log was written. */
    private static final long TERMS_LEAP = 1_000;
    private static final TermIndex NOTHING = TermIndex.valueOf(0, -1);
    private static final String UNFINISHED = ".new";
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Path directory;
    private final MemberSettings settings;
    private final boolean mends;

    private MemberFiles(Path directory, MemberSettings settings, boolean mends) {
        this.directory = directory;
        this.settings = settings;
        this.mends = mends;
    }

    /**
     * Looks at everything, and mends what may be mended.
     *
     * @param directory that of the member's cluster; may be missing when the member is new
     * @param outline is given the entries of the log
     * @throws DamagedFileException when something is missing or damaged
     */
    static LogFiles open(Path directory, MemberSettings settings, LogOutline outline) throws IOException {
        Files.createDirectories(directory);
        List<LogSegment> segments = new MemberFiles(directory, settings, true).check(outline);
        return new LogFiles(directory.resolve("current"), segments, SyncedMark.open(directory));
    }

    /** Finds what would keep a member from beginning, and changes nothing. */
    static void verify(Path directory, MemberSettings settings) throws IOException {
        new MemberFiles(directory, settings, false).check(new LogOutline());
    }

    /** Replaces a small file; there is always the old one or the new one, whole. */
    static void replace(Path file, String text) throws IOException {
        Path next = unfinished(file);
        try (FileChannel channel = LocalDisk.channel(next, StandardOpenOption.WRITE, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        sync(file.getParent());
    }

    /** The name of a file while it is being written: one that Ratis does not look at. */
    static Path unfinished(Path file) {
        return file.resolveSibling(file.getFileName() + UNFINISHED);
    }

    /** Why nothing of use can be written to a directory, if that is so; else null. */
    static String obstacle(Path directory) {
        Path file = directory.resolve(".probe-" + ProcessHandle.current().pid());
        try {
            replace(file, "?".repeat(PROBE_BYTES));
            return null;
        } catch (IOException e) {
            return IoErrors.reason(e);
        } finally {
            FileUtils.deletePathQuietly(file);
            FileUtils.deletePathQuietly(unfinished(file));
        }
    }

    static void sync(Path fileOrDirectory) throws IOException {
        try (FileChannel channel = LocalDisk.channel(fileOrDirectory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private List<LogSegment> check(LogOutline outline) throws IOException {
        requireAccess();
        if (mends) {
            sweep();
        }
        long synced = SyncedMark.read(directory);
        List<Path> unusable = new ArrayList<>();
        TermIndex snapshot = newestSnapshot(directory.resolve(SNAPSHOTS), unusable);
        List<LogSegment> segments;
        try {
            segments = new LogCheck(outline, synced, mends).read(directory.resolve("current"), snapshot);
        } catch (DamagedFileException e) {
            throw unusable.isEmpty() ? e : new DamagedFileException(unusable.getFirst(), "is damaged, and its contents cannot be recovered from the Raft log");
        }
        for (Path file : unusable) {
            drop(file, "is damaged or incomplete");
        }
        TermIndex last = outline.termIndex(outline.next() - 1);
        checkVote(new VoteFile(directory, settings.kind()), Math.max(snapshot.getTerm(), last == null ? 0 : last.getTerm()));
        checkMembers(directory.resolve("current").resolve("raft-meta.conf"),
                outline.configurations().stream().collect(Collectors.toMap(LogEntryProto::getIndex, LogEntryProto::getConfigurationEntry)));
        return segments;
    }

    /** A file that this user may not read must not be taken for a damaged or missing one. */
    private void requireAccess() throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                if (!Files.isReadable(path)) {
                    throw new AccessDeniedException(path.toString());
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Does without a file, since the log has what is in it. */
    private void drop(Path file, String reason) throws IOException {
        if (mends) {
            Files.deleteIfExists(file);
            Files.deleteIfExists(MD5FileUtil.getDigestFileForFile(file.toFile()).toPath());
            LOG.warn("{}: {}; recovering its contents from the Raft log; if this repeats, check the disk", file, reason);
        }
    }

    /** Removes what attempts to write or receive a snapshot have left; and if one was just being put in place, the last one takes that again. */
    private void sweep() throws IOException {
        Path snapshots = directory.resolve(SNAPSHOTS);
        for (Path path : list(directory)) {
            String name = path.getFileName().toString();
            if (name.startsWith(SNAPSHOTS + ".tmp") && !Files.exists(snapshots)) {
                Files.move(path, snapshots, StandardCopyOption.ATOMIC_MOVE);
            } else if (name.equals("tmp") || name.startsWith(SNAPSHOTS + ".tmp")) {
                FileUtils.deleteFully(path);
            }
        }
        for (Path file : list(snapshots)) {
            if (file.toString().endsWith(UNFINISHED)) {
                Files.deleteIfExists(file);
            }
        }
    }

    static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** A snapshot, by its name. */
    private record Snapshot(Path file, TermIndex last) {
        static Snapshot of(Path file) {
            Matcher name = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(file.getFileName().toString());
            return name.matches() ? new Snapshot(file, TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))) : null;
        }

        boolean hasChecksum() {
            return MD5FileUtil.getDigestFileForFile(file.toFile()).exists();
        }

        long index() {
            return last.getIndex();
        }

        /**
         * Whether it may stay. One without a checksum was not finished, unless it is the first.
         *
         * @param isNeeded whether it must be what its checksum is about; else that must only be one
         */
        boolean isWhole(boolean isNeeded) {
            try {
                MD5Hash checksum = MD5FileUtil.readStoredMd5ForFile(file.toFile());
                return checksum == null || !isNeeded || checksum.equals(MD5FileUtil.computeMd5ForFile(file.toFile()));
            } catch (IOException damaged) {
                return false;
            }
        }
    }

    /**
     * Returns the last entry for which the snapshot stands that Ratis will choose.
     *
     * @param unusable gets those that it must not choose
     */
    private TermIndex newestSnapshot(Path snapshots, List<Path> unusable) throws IOException {
        List<Snapshot> all = list(snapshots).stream().map(Snapshot::of).filter(Objects::nonNull)
                .sorted(Comparator.comparing(Snapshot::hasChecksum).thenComparing(Snapshot::index).reversed()).toList();
        TermIndex chosen = null;
        for (Snapshot snapshot : all) {
            if (!snapshot.isWhole(chosen == null)) {
                unusable.add(snapshot.file);
            } else if (chosen == null) {
                chosen = snapshot.last;
            }
        }
        if (chosen == null && settings.wasMember() && settings.kind() == LogKind.DATABASE) {
            throw unusable.isEmpty() ? new DamagedFileException(snapshots, "has no snapshot") : new DamagedFileException(unusable.getFirst(), "is damaged");
        }
        return chosen == null ? NOTHING : chosen;
    }

    /** If nobody knows any more for whom the member has voted, it votes in none of the terms in which it may have. */
    private void checkVote(VoteFile file, long lastTerm) throws IOException {
        if (!Files.exists(file.path())) {
            if (settings.wasMember() || lastTerm > 0) {
                throw new DamagedFileException(file.path(), "is missing");
            }
            return;
        }
        RaftStorageMetadata vote = file.read();
        if (mends && (vote == null || vote.getTerm() < lastTerm)) {
            long term = lastTerm + TERMS_LEAP;
            replace(file.path(), VoteFile.text(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(settings.self()))));
            LOG.warn("{}: the saved vote was damaged or stale; repaired by skipping to election term {}; check the disk", file.path(), term);
        } else if (mends) {
            // The last sync of the vote may have failed.
            file.save(vote);
        }
    }

    /**
     * Who the members are. A founder knows that without the file.
     *
     * @param logged what the log says of that, by the indexes of the entries
     */
    private void checkMembers(Path file, Map<Long, RaftConfigurationProto> logged) throws IOException {
        boolean isMissing = !Files.exists(file);
        if (isMissing && (!settings.founders().isEmpty() || !settings.wasMember()) || !isMissing && isConfiguration(Files.readAllBytes(file), logged)) {
            return;
        }
        if (logged.isEmpty()) {
            throw new DamagedFileException(file, isMissing ? "is missing" : "is damaged");
        }
        drop(file, isMissing ? "is missing" : "is damaged");
    }

    private boolean isConfiguration(byte[] text, Map<Long, RaftConfigurationProto> logged) {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(text);
            RaftConfigurationProto configuration = entry.getConfigurationEntry();
            List<String> members = configuration.getPeersList().stream().map(peer -> peer.getId().toStringUtf8()).toList();
            return !members.isEmpty() && members.stream().allMatch(settings.kind()::isMemberId) && (!settings.isAlone() || members.contains(settings.self()))
                    && logged.getOrDefault(entry.getIndex(), configuration).equals(configuration);
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }
}
