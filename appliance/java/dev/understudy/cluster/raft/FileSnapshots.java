package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.EmbeddedSnapshot;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.store.disk.DiskWatch;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.record.CompactFile;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.RecordFile;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;

/** The snapshot in a member's database file. A new one is written as a standalone file beside that, turned into a member's file, and renamed. */
final class FileSnapshots implements Snapshots {
    static final String COMPACTED = ".tmp";
    private static final String RECEIVED = ".received.tmp";
    /** How often a compaction copies and syncs the entries that came meanwhile, before writes have to wait for the rest. */
    private static final int CATCH_UP_ROUNDS = 2;

    private final ClusterFile file;
    private final EntryCodec codec;
    private final RatisScratch scratch;
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final LatestSnapshot latest = new LatestSnapshot();
    /** The transfer that is under way; or null. Guarded by this object, like what follows. */
    private String transfer;
    /** The file that its last part has completed; or null. */
    private MemberLogFile received;
    /** The file that this has replaced; or null. */
    private MemberLogFile replaced;

    FileSnapshots(ClusterFile file, EntryCodec codec, RatisScratch scratch) throws IOException {
        this.file = file;
        this.codec = codec;
        this.scratch = scratch;
        discardReceived();
        reload();
    }

    @Override
    public void open(RaftStorage files, LogListener listener) throws IOException {
        storage.init(files);
    }

    synchronized void removeScratch() {
        scratch.remove();
    }

    @Override
    public StateMachineStorage storage() {
        return storage;
    }

    @Override
    public SingleFileSnapshotInfo latest() {
        return latest.get();
    }

    private SingleFileSnapshotInfo find() {
        MemberLogFile log = file.log();
        return log == null ? null : new SingleFileSnapshotInfo(new FileInfo(file.path(), null), last(log));
    }

    private static TermIndex last(MemberLogFile log) {
        return TermIndex.valueOf(log.snapshot().term(), log.snapshot().index());
    }

    @Override
    public SingleFileSnapshotInfo reload() throws IOException {
        latest.replace(() -> null, this::find);
        return latest.get();
    }

    @Override
    public Source openLatest() throws IOException {
        MemberLogFile log = file.log();
        LogEntryProto members = log == null ? null : LogEntryProto.parseFrom(log.snapshot().members());
        FileChannel channel = FileChannel.open(file.path());
        if (log == null || !log.isInPlace()) {
            channel.close();
            throw new IOException(file.path() + ": cannot read the snapshot because the file has been replaced");
        }
        return new Embedded(last(log), members, log.snapshot().layout(), channel);
    }

    private record Embedded(TermIndex last, LogEntryProto members, CompactFile layout, FileChannel channel) implements Source {
        @Override
        public long lengthBytes() {
            return layout.lengthBytes();
        }

        @Override
        public byte[] read(long offset, int count) throws IOException {
            return layout.readStandalone(channel, offset, count);
        }

        @Override
        public MD5Hash checksum() {
            return null;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    @Override
    public boolean isWhole() {
        try (RecordFile records = RecordFile.open(file.path(), EnumSet.of(FileKind.CLUSTERED))) {
            records.next();
            records.verify();
            return file.isInPlace();
        } catch (OvsdbException damaged) {
            return false;
        }
    }

    @Override
    public boolean write(TermIndex last, Pace pace, Member.SnapshotWriter writer) throws IOException {
        MemberLogFile old = file.log();
        if (old == null || old.snapshot().index() > last.getIndex()) {
            return false;
        }
        MemberLogFile next = null;
        boolean isPublished = false;
        try {
            Path path = file.prepare(COMPACTED);
            writer.write(path);
            next = create(path, last, membersAt(old, last.getIndex()), pace);
            isPublished = publish(old, next);
            return isPublished;
        } catch (ClosedChannelException e) {
            if (file.log() == old) {
                throw e;
            }
            return false;
        } finally {
            try (MemberLogFile _ = isPublished ? old : next) {
                // It may be what fills the disk.
                Files.deleteIfExists(file.unfinished(COMPACTED));
            }
        }
    }

    private boolean publish(MemberLogFile old, MemberLogFile next) throws IOException {
        for (int round = 0; round < CATCH_UP_ROUNDS; round++) {
            next.catchUpWith(old);
            next.sync();
        }
        return latest.publish(next.snapshot().index(), () -> {
            file.replace(old, next, true);
            return find();
        });
    }

    private MemberLogFile create(Path path, TermIndex last, LogEntryProto members, Pace pace) throws IOException {
        return MemberLogFile.create(file.disk(), path, last.getTerm(), last.getIndex(), members.toByteArray(), codec.servers(members), file.identity(), pace);
    }

    /** The members as of an entry; or later ones, if the last snapshot came with those and the log names none up to that entry. */
    private static LogEntryProto membersAt(MemberLogFile log, long last) throws IOException {
        for (long index = last; index > log.snapshot().index(); index--) {
            byte[] members = log.stored(index).members();
            if (members != null) {
                return LogEntryProto.parseFrom(members);
            }
        }
        return LogEntryProto.parseFrom(log.snapshot().members());
    }

    /** Ratis decides whether the sender leads and whether the snapshot is needed, but gets none of its bytes. */
    @Override
    public synchronized InstallSnapshotReplyProto receive(InstallSnapshotRequestProto part, long committed, RaftServerProtocol ratis) throws IOException {
        InstallSnapshotRequestProto.SnapshotChunkProto chunk = part.getSnapshotChunk();
        boolean isUnderWay = false;
        try {
            if (chunk.getTermIndex().getIndex() > committed) {
                store(part);
            }
            scratch.create();
            InstallSnapshotReplyProto reply = DiskWatch.call("write", scratch.directory(),
                    () -> ratis.installSnapshot(part.toBuilder().setSnapshotChunk(chunk.toBuilder().clearFileChunks()).build()));
            isUnderWay = !chunk.getDone() && reply.getResult() == InstallSnapshotResult.SUCCESS;
            return reply;
        } finally {
            scratch.remove();
            if (!isUnderWay) {
                discardReceived();
            }
        }
    }

    private void store(InstallSnapshotRequestProto part) throws IOException {
        InstallSnapshotRequestProto.SnapshotChunkProto chunk = part.getSnapshotChunk();
        if (chunk.getRequestIndex() == 0) {
            file.prepare(RECEIVED);
            transfer = chunk.getRequestId();
        } else if (!chunk.getRequestId().equals(transfer)) {
            throw new IOException("received part of a snapshot whose transfer was canceled");
        }
        Path path = file.unfinished(RECEIVED);
        try (FileChannel channel = LocalDisk.channel(path, StandardOpenOption.WRITE)) {
            for (FileChunkProto piece : chunk.getFileChunksList()) {
                new LogFile(new LocalDisk(), path, channel, piece.getOffset(), null).write(piece.getData().toByteArray(), piece.getData().size());
            }
        }
        if (chunk.getDone()) {
            verify(path);
            received = create(path, TermIndex.valueOf(chunk.getTermIndex()), part.getLastRaftConfigurationLogEntryProto(), Pace.full());
            received.sync();
        }
    }

    private static void verify(Path standalone) throws IOException {
        try (RecordFile records = RecordFile.open(standalone, EnumSet.of(FileKind.STANDALONE))) {
            while (records.next()) {
                records.verify();
            }
        } catch (OvsdbException e) {
            throw new IOException("the received snapshot is damaged: " + e.getMessage());
        }
    }

    /** Called by Ratis within {@link #receive}. The entries stay if they continue the snapshot: this member may have acknowledged them. */
    @Override
    public synchronized void accept() throws IOException {
        latest.replace(() -> {
            MemberLogFile old = file.log();
            EmbeddedSnapshot next = received.snapshot();
            boolean isContinued = old != null && old.has(next.term(), next.index());
            file.replace(old, received, isContinued);
            received = null;
            replaced = old;
            if (!isContinued) {
                file.change(_ -> file.noteServers(codec.servers(LogEntryProto.parseFrom(next.members()))));
            }
            return null;
        }, this::find);
    }

    private synchronized void discardReceived() throws IOException {
        transfer = null;
        try (MemberLogFile _ = received; MemberLogFile _ = replaced) {
            received = null;
            replaced = null;
            Files.deleteIfExists(file.unfinished(RECEIVED));
        }
    }
}
