package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.cluster.file.StoredEntry;
import dev.understudy.cluster.file.Vote;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/** The entries and the vote of a member, in its database file. */
final class FileLog implements LogStore, Votes {
    private final ClusterFile file;
    private final EntryCodec codec;
    private final Runnable compaction;
    /** The file for which a compaction was requested last. */
    private MemberLogFile compacted;
    private volatile long savedAtMs;

    /** @param compaction requests a compaction; must not block */
    FileLog(ClusterFile file, EntryCodec codec, Runnable compaction) {
        this.file = file;
        this.codec = codec;
        this.compaction = compaction;
    }

    @Override
    public void open(long snapshot) {
        // The file is open already.
    }

    @Override
    public void append(List<LogEntryProto> entries) throws IOException {
        file.change(log -> {
            for (LogEntryProto entry : entries) {
                if (entry.hasConfigurationEntry()) {
                    file.noteServers(codec.servers(entry));
                }
                codec.append(log, entry);
            }
            if (log.hasReplacedData() && log != compacted) {
                compacted = log;
                compaction.run();
            }
        });
    }

    @Override
    public void cut(long index) {
        file.cut(index);
    }

    @Override
    public LogEntryProto read(long index) throws IOException {
        MemberLogFile log = file.log();
        try {
            return log == null ? null : codec.read(log, index);
        } catch (ClosedChannelException e) {
            if (log == file.log()) {
                throw e;
            }
            return read(index);
        }
    }

    @Override
    public long start(long snapshot) {
        return snapshot + 1;
    }

    /** The entries went with the file that the snapshot replaced. */
    @Override
    public boolean removeReplaced(long snapshot) {
        return false;
    }

    @Override
    public void installed(boolean isContinued) {
        // The file with the snapshot has the right entries already.
    }

    @Override
    public long committed() {
        MemberLogFile log = file.log();
        return log == null ? RaftLog.INVALID_LOG_INDEX : log.committed();
    }

    @Override
    public void reserve() {
        Optional.ofNullable(file.log()).ifPresent(MemberLogFile::reserve);
    }

    @Override
    public void saveCommitted(long index) {
        file.saveCommitted(index);
    }

    @Override
    public boolean savesMembers() {
        return true;
    }

    @Override
    public LogEntryProto firstMembers() throws IOException {
        MemberLogFile log = file.log();
        if (log == null) {
            return null;
        }
        // A snapshot may have come with the leader's newest members. If those were never committed, the log has another entry in their place.
        LogEntryProto members = LogEntryProto.parseFrom(log.snapshot().members());
        StoredEntry logged = log.stored(members.getIndex());
        return logged == null ? members : members.toBuilder().setIndex(log.snapshot().index()).build();
    }

    @Override
    public RaftStorageMetadata get() {
        Vote vote = file.vote();
        return RaftStorageMetadata.valueOf(vote.term(), vote.server() == null ? null : RaftPeerId.valueOf(vote.server().toString()));
    }

    @Override
    public synchronized void save(RaftStorageMetadata next) throws IOException {
        Vote vote = vote(next);
        if (vote.term() > file.vote().term() || vote.term() == file.vote().term() && vote.server() != null && file.vote().server() == null) {
            file.saveVote(vote);
            savedAtMs = System.currentTimeMillis();
        }
    }

    static Vote vote(RaftStorageMetadata vote) {
        return new Vote(vote.getTerm(), UuidAtom.parse(vote.getVotedFor().toString()));
    }

    @Override
    public long savedAtMs() {
        return savedAtMs;
    }

    /** The file stays open, for the next start of the member. */
    @Override
    public void close() {
        compacted = null;
    }
}
