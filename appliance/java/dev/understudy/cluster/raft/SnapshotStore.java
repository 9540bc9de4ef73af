package dev.understudy.cluster.raft;

import dev.understudy.store.disk.DiskWatch;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.Pace;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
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
final class SnapshotStore implements Snapshots {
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

    @Override
    public void open(RaftStorage files, LogListener listener) throws IOException {
        storage.init(files);
        Path first = fileFor(BEGINNING);
        if (reload() == null && listener.begin(MemberFiles.unfinished(first))) {
            publish(first, BEGINNING, Pace.full());
        }
    }

    @Override
    public SingleFileSnapshotInfo reload() throws IOException {
        latest.replace(() -> null, this::find);
        return latest.get();
    }

    /** Ratis keeps the first snapshot that it has seen of an index, so it does not know of one that was written again. */
    private SingleFileSnapshotInfo find() {
        SingleFileSnapshotInfo found = storage.loadLatestSnapshot();
        SingleFileSnapshotInfo known = latest.get();
        return found == null || known != null && known.getIndex() >= found.getIndex() ? known : found;
    }

    @Override
    public StateMachineStorage storage() {
        return storage;
    }

    @Override
    public SingleFileSnapshotInfo latest() {
        return latest.get();
    }

    @Override
    public boolean isWhole() {
        FileInfo file = latest.get().getFile();
        try {
            return checksum(file.getPath(), Pace.full()).equals(file.getFileDigest());
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** A file stays readable while it is open. */
    @Override
    public Source openLatest() throws IOException {
        SingleFileSnapshotInfo snapshot = latest.get();
        FileChannel channel = FileChannel.open(snapshot.getFile().getPath());
        return new Stored(snapshot.getTermIndex(), channel.size(), snapshot.getFile().getFileDigest(), channel);
    }

    private record Stored(TermIndex last, long lengthBytes, MD5Hash checksum, FileChannel channel) implements Source {
        @Override
        public LogEntryProto members() {
            return null;
        }

        @Override
        public byte[] read(long offset, int count) throws IOException {
            return LogFile.read(channel, offset, count);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /** An intact snapshot of the same entry stays: it may be on its way to another member. */
    @Override
    public boolean write(TermIndex last, Pace pace, Member.SnapshotWriter writer) throws IOException {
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

    /** Ratis stores the parts. */
    @Override
    public InstallSnapshotReplyProto receive(InstallSnapshotRequestProto part, long committed, RaftServerProtocol ratis) throws IOException {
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

    /** Ratis leaves the sync to the kernel: after a power cut the member would have a log that begins nowhere. */
    @Override
    public void accept() throws IOException {
        try (Stream<Path> received = Files.walk(incoming)) {
            for (Path path : received.toList()) {
                MemberFiles.sync(path);
            }
        }
    }
}
