package dev.understudy.cluster.raft;

import dev.understudy.store.record.Pace;
import java.io.Closeable;
import java.io.IOException;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;

/** The latest snapshot of a member, and how it is replaced, sent and received. Thread-safe. */
interface Snapshots {
    /** A snapshot as a standalone file. It stays readable while it is being replaced. */
    interface Source extends Closeable {
        TermIndex last();

        /** The member list that is saved with it; null when the store saves none. */
        LogEntryProto members();

        long lengthBytes();

        byte[] read(long offset, int count) throws IOException;

        /** The checksum that it had when it was written; null when the receiver checks the hashes of its records. */
        MD5Hash checksum();
    }

    /** Called when Ratis has its directory. A new log may get its first snapshot from the listener. */
    void open(RaftStorage files, LogListener listener) throws IOException;

    StateMachineStorage storage();

    /** Null when there is none. */
    SingleFileSnapshotInfo latest();

    Source openLatest() throws IOException;

    /** Whether the latest snapshot still matches its checksum. Reads all of it. */
    boolean isWhole();

    /**
     * Writes a snapshot that stands for the log up to an entry.
     *
     * @return whether it is the latest now
     */
    boolean write(TermIndex last, Pace pace, Member.SnapshotWriter writer) throws IOException;

    /**
     * Stores a part of a snapshot from the leader, and tells Ratis. One part at a time. Leaves nothing behind of a transfer that fails or is superseded.
     *
     * @param committed the commit index of this member
     */
    InstallSnapshotReplyProto receive(InstallSnapshotRequestProto part, long committed, RaftServerProtocol ratis) throws IOException;

    /** Ratis has accepted the last part. It counts this member at once, so the snapshot is durable when this returns. */
    void accept() throws IOException;

    /** The latest snapshot, once no other thread is replacing it. */
    SingleFileSnapshotInfo reload() throws IOException;
}
