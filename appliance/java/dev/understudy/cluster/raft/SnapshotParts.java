package dev.understudy.cluster.raft;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.MD5FileUtil;

/** Cuts a member's latest snapshot into the requests that carry it to another member. A failure to read it is an {@link UncheckedIOException}. */
final class SnapshotParts implements Closeable {
    /** Ratis spends as much on each part as on writing 256 kB of it. */
    private static final int PART_BYTES = 1 << 20;

    private final Snapshots.Source source;
    private final String transfer = UUID.randomUUID().toString();
    private final MessageDigest digest = MD5FileUtil.newMD5();
    private long offset;
    private int count;

    SnapshotParts(Snapshots snapshots) {
        try {
            this.source = snapshots.openLatest();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    TermIndex last() {
        return source.last();
    }

    LogEntryProto savedMembers() {
        return source.members();
    }

    boolean hasNext() {
        return count == 0 || offset < source.lengthBytes();
    }

    /** Puts the next part into a request. Only the first and the last name the members, since the receiver syncs a file each time that it gets those. */
    InstallSnapshotRequestProto next(InstallSnapshotRequestProto request) {
        byte[] bytes = read((int) Math.min(PART_BYTES, source.lengthBytes() - offset));
        boolean isLast = offset + bytes.length == source.lengthBytes();
        FileChunkProto.Builder piece = FileChunkProto.newBuilder().setFilename("sm/snapshot." + last().getTerm() + "_" + last().getIndex()).setOffset(offset)
                .setChunkIndex(count).setDone(isLast).setData(UnsafeByteOperations.unsafeWrap(bytes));
        digest.update(bytes);
        if (isLast) {
            piece.setFileDigest(source.checksum() == null ? ByteString.copyFrom(digest.digest()) : ByteString.copyFrom(source.checksum().getDigest()));
        }
        InstallSnapshotRequestProto.Builder part = request.toBuilder().setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                .setRequestId(transfer).setRequestIndex(count).setTermIndex(last().toProto()).addFileChunks(piece).setTotalSize(source.lengthBytes())
                .setDone(isLast));
        if (count > 0 && !isLast) {
            part.clearLastRaftConfigurationLogEntryProto();
        }
        offset += bytes.length;
        count++;
        return part.build();
    }

    private byte[] read(int length) {
        try {
            return source.read(offset, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
