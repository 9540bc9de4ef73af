package dev.understudy.raft;

import dev.understudy.disk.DiskWatch;
import dev.understudy.record.Pace;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;

/** The snapshots of a member, each a file with a checksum beside it. Thread-safe. */
final class SnapshotStore {
    /** The log of a new cluster begins behind an entry that stands for the database with which it begins, as that of Open vSwitch does. */
    static final TermIndex BEGINNING = TermIndex.valueOf(1, 1);

    private static final int KEPT_SNAPSHOTS = 2;
    private static final int PIECE_BYTES = 32 << 10;

    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final LatestSnapshot latest = new LatestSnapshot();
    /** Where Ratis collects the parts of a snapshot that it receives. */
    private final Path incoming;

    /** @param directory that of the member's cluster */
    SnapshotStore(Path directory) {
        this.incoming = directory.resolve(RaftStorageDirectory.TMP_DIR_NAME);
    }

    /** The position of the snapshot with which a log begins. Term 0 makes sure that the first leader's entry counts as the beginning of a term. */
    static TermIndex beginning(long index) {
        return index == BEGINNING.getIndex() ? BEGINNING : TermIndex.valueOf(0, index);
    }

    void open(RaftStorage files) throws IOException {
        storage.init(files);
        reload();
    }

    /** Finds the latest snapshot in the directory, once no other thread changes that. */
    SingleFileSnapshotInfo reload() throws IOException {
        latest.replace(() -> null, this::find);
        return latest.get();
    }

    /** Ratis keeps the first snapshot that it has seen of an index, so it does not know of one that was written again. */
    private SingleFileSnapshotInfo find() {
        SingleFileSnapshotInfo found = storage.loadLatestSnapshot();
        SingleFileSnapshotInfo known = latest.get();
        return found == null || known != null && known.getIndex() >= found.getIndex() ? known : found;
    }

    StateMachineStorage storage() {
        return storage;
    }

    /** Null when there is none. */
    SingleFileSnapshotInfo latest() {
        return latest.get();
    }

    /** Whether the latest snapshot still matches its checksum. Reads all of it. */
    boolean isWhole() {
        FileInfo file = latest.get().getFile();
        try {
            return checksum(file.getPath(), Pace.full()).equals(file.getFileDigest());
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Writes the snapshot with which the log begins, if the listener has one. */
    void begin(TermIndex last, LogListener listener) throws IOException {
        Path file = fileFor(last);
        if (listener.begin(MemberFiles.unfinished(file))) {
            publish(file, last, Pace.full());
        }
    }

    /**
     * Writes a snapshot that stands for the log up to an entry. An intact snapshot of the same entry stays: it may be on its way to another member.
     *
     * @return whether it is the latest now
     */
    boolean write(TermIndex last, Pace pace, Member.SnapshotWriter writer) throws IOException {
        SingleFileSnapshotInfo present = latest.get();
        if (present != null && (present.getIndex() > last.getIndex() || present.getIndex() == last.getIndex() && isWhole())) {
            return false;
        }
        Path file = fileFor(last);
        try {
            writer.write(MemberFiles.unfinished(file));
            return publish(file, last, pace);
        } finally {
            // It may be what fills the disk.
            Files.deleteIfExists(MemberFiles.unfinished(file));
        }
    }

    private Path fileFor(TermIndex last) {
        return storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
    }

    private boolean publish(Path file, TermIndex last, Pace pace) throws IOException {
        MD5Hash digest = checksum(MemberFiles.unfinished(file), pace);
        return latest.publish(last.getIndex(), () -> {
            DiskWatch.run("fsync", file, () -> name(file, digest));
            storage.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
                @Override
                public int getNumSnapshotsRetained() {
                    return KEPT_SNAPSHOTS;
                }
            });
            return new SingleFileSnapshotInfo(new FileInfo(file, digest), last);
        });
    }

    /** Gives a durable snapshot its name, durably: the log that it stands for is removed next. */
    private static void name(Path file, MD5Hash digest) throws IOException {
        Files.move(MemberFiles.unfinished(file), file, StandardCopyOption.ATOMIC_MOVE);
        try {
            MD5FileUtil.saveMD5File(file.toFile(), digest);
        } catch (IOException e) {
            // On a full disk that leaves an empty checksum, with which Ratis would use no snapshot at all.
            Files.delete(file);
            Files.deleteIfExists(MD5FileUtil.getDigestFileForFile(file.toFile()).toPath());
            throw new IOException(Member.rootMessage(e), e);
        }
        MemberFiles.sync(file.getParent());
    }

    private static MD5Hash checksum(Path file, Pace pace) throws IOException {
        MessageDigest digest = MD5FileUtil.newMD5();
        byte[] piece = new byte[PIECE_BYTES];
        try (InputStream in = new FileInputStream(file.toFile())) {
            for (int count = in.read(piece); count > 0; count = in.read(piece)) {
                digest.update(piece, 0, count);
                pace.step();
            }
        }
        return MD5Hash.newInstance(digest.digest());
    }

    /** Has Ratis store a part of a snapshot from the leader. One part at a time. Leaves nothing behind of a transfer that fails or is superseded. */
    InstallSnapshotReplyProto receive(InstallSnapshotRequestProto part, RaftServerProtocol ratis) throws IOException {
        if (part.getSnapshotChunk().getRequestIndex() == 0) {
            removeIncoming();
        }
        DiskWatch.Io<InstallSnapshotReplyProto> store = () -> DiskWatch.call("write", incoming, () -> ratis.installSnapshot(part));
        try {
            return part.getSnapshotChunk().getDone() ? latest.replace(store, this::find) : store.call();
        } catch (IOException | RuntimeException e) {
            removeIncoming();
            throw e;
        }
    }

    private void removeIncoming() throws IOException {
        for (Path transfer : MemberFiles.list(incoming)) {
            FileUtils.deleteFully(transfer);
        }
    }

    /**
     * Syncs a snapshot that was received, before it is put in its place. Ratis leaves that to the kernel, but counts this member at once: after a power cut it
     * would have a log that begins nowhere.
     */
    void syncIncoming() throws IOException {
        try (Stream<Path> received = Files.walk(incoming)) {
            for (Path path : received.toList()) {
                MemberFiles.sync(path);
            }
        }
    }
}
