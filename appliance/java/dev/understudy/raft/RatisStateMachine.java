package dev.understudy.raft;

import dev.understudy.record.Pace;
import dev.understudy.rpc.Address;
import dev.understudy.value.UuidAtom;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** Passes on to a {@link LogListener} what Ratis tells of a member, and lends Ratis the snapshots. */
final class RatisStateMachine extends BaseStateMachine {
    /** The log of a new cluster begins behind an entry that stands for the database with which it begins, as that of Open vSwitch does. */
    static final TermIndex BEGINNING = TermIndex.valueOf(1, 1);
    private static final int PIECE_BYTES = 32 << 10;

    private final LogListener listener;
    private final LogDelivery delivery;
    private final ElectionHistory elections;
    private final boolean isEncrypted;
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    /** A snapshot that is complete and that Ratis does not know of; or null. */
    private volatile SingleFileSnapshotInfo next;
    /** Where the member keeps all it has. */
    private volatile Path directory;
    private volatile RaftServer.Division division;

    RatisStateMachine(LogListener listener, LogDelivery delivery, ElectionHistory elections, boolean isEncrypted) {
        this.listener = listener;
        this.delivery = delivery;
        this.elections = elections;
        this.isEncrypted = isEncrypted;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage) throws IOException {
        // Ratis pauses a machine only when it runs.
        getLifeCycle().startAndTransition(() -> {
            super.initialize(server, groupId, raftStorage);
            division = server.getDivision(groupId);
            directory = raftStorage.getStorageDir().getRoot().toPath();
            storage.init(raftStorage);
            if (storage.getLatestSnapshot() == null) {
                begin(fileFor(BEGINNING));
            }
            restore(storage.getLatestSnapshot());
        }, IOException.class);
    }

    private void begin(Path file) throws IOException {
        if (listener.begin(MemberFiles.unfinished(file))) {
            storage.updateLatestSnapshot(finished(file, BEGINNING, Pace.full()));
        }
    }

    private Path fileFor(TermIndex last) {
        return storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
    }

    /** Gives a durable snapshot its name, durably: Ratis removes the log that it stands for. */
    private static SingleFileSnapshotInfo finished(Path file, TermIndex last, Pace pace) throws IOException {
        Files.move(MemberFiles.unfinished(file), file, StandardCopyOption.ATOMIC_MOVE);
        MD5Hash digest;
        try {
            digest = checksum(file, pace);
            MD5FileUtil.saveMD5File(file.toFile(), digest);
        } catch (IOException e) {
            // On a full disk that leaves an empty checksum, with which Ratis would use no snapshot at all.
            Files.delete(file);
            Files.deleteIfExists(MD5FileUtil.getDigestFileForFile(file.toFile()).toPath());
            throw new IOException(Member.rootMessage(e), e);
        }
        MemberFiles.sync(file.getParent());
        return new SingleFileSnapshotInfo(new FileInfo(file, digest), last);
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

    /**
     * Comes when a snapshot was received and before it is put in its place. Ratis leaves it to the kernel when that is on the disk, but counts this member at
     * once: after a power cut it would have a log that begins nowhere.
     */
    @Override
    public void pause() {
        try (Stream<Path> received = Files.walk(directory.resolve(RaftStorageDirectory.TMP_DIR_NAME))) {
            for (Path path : received.toList()) {
                MemberFiles.sync(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        next = null;
        try {
            restore(storage.loadLatestSnapshot());
        } catch (IOException | RuntimeException e) {
            // Ratis ends the member, and says so only in its own words.
            listener.failed("the database that it was sent cannot be used: " + e.getMessage());
            throw e;
        }
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    private void restore(SingleFileSnapshotInfo snapshot) throws IOException {
        if (snapshot == null) {
            return;
        }
        if (snapshot.hasMd5()) {
            MD5FileUtil.verifySavedMD5(snapshot.getFile().getPath().toFile(), snapshot.getFile().getFileDigest());
        }
        delivery.restore(snapshot.getFile().getPath(), snapshot.getTermIndex());
        setLastAppliedTermIndex(snapshot.getTermIndex());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    /** Comes for each entry that is committed, since Ratis sees none with data. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        delivery.pass(index);
        updateLastAppliedTermIndex(new LogPlace(term, index));
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        listener.leadsNoMore();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        elections.leaderChanged(leader, division);
        listener.leaderChanged();
    }

    @Override
    public void notifyConfigurationChanged(long entryTerm, long index, RaftConfigurationProto configuration) {
        SortedMap<UuidAtom, String> members = new TreeMap<>();
        for (RaftPeerProto peer : configuration.getPeersList()) {
            members.put(UuidAtom.parse(peer.getId().toStringUtf8()), Address.text(isEncrypted, peer.getAddress()));
        }
        for (RaftPeerProto peer : configuration.getListenersList()) {
            members.put(UuidAtom.parse(peer.getId().toStringUtf8()), Address.text(isEncrypted, peer.getAddress()));
        }
        listener.membersChanged(members);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean all) {
        if (!all) {
            listener.removed();
        }
    }

    /** Writes a snapshot that stands for the log up to an entry. Ratis hears of it when it asks the next time. */
    void write(TermIndex last, Pace pace, Member.SnapshotWriter writer) throws IOException {
        Path file = fileFor(last);
        try {
            writer.write(MemberFiles.unfinished(file));
            next = finished(file, last, pace);
        } finally {
            // It may be what fills the disk.
            Files.deleteIfExists(MemberFiles.unfinished(file));
        }
    }

    /** Ratis asks when it was told to, between two entries, and drops the log up to the answer. */
    @Override
    public long takeSnapshot() {
        SingleFileSnapshotInfo offered = next;
        next = null;
        if (offered != null) {
            storage.updateLatestSnapshot(offered);
        }
        SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        return latest == null ? -1 : latest.getIndex();
    }
}
