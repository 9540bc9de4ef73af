package dev.understudy.cluster.raft;

import dev.understudy.base.memory.KeptBuffers;
import dev.understudy.cluster.file.MemberLogFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.function.CheckedRunnable;

/**
 * The log of a member, in the place of Ratis' own. Ratis decides what is in it and what is committed, and sees only its {@link LogOutline}. Entries are added
 * in memory first, and written by whoever needs them on the disk. Any thread may call.
 *
 * <p>The lock {@link #disk} is held while the files change, and is taken before this object's, which guards what is in memory.
 */
final class MemberLog extends RaftLogBase {
    /** How much stays in memory of what is on the disk. Young collections copy it, and the rest is read again at little cost. */
    private static final int RECENT_LIMIT_BYTES = KeptBuffers.limitBytes(2 << 20);
    private static final int RECENT_LIMIT_ENTRIES = 64;
    private static final RaftLogMetrics NO_METRICS = committed -> { };

    private final Object disk = new Object();
    private final LogOutline outline;
    private final LogStore files;
    private final Votes vote;
    private final Consumer<String> onFailure;
    private final Consumer<String> onViolation;
    /** The highest commit index that was seen. */
    private final AtomicLong committed = new AtomicLong(INVALID_LOG_INDEX);
    private volatile Consumer<LogEntryProto> beforeProposed;
    private volatile Consumer<LogEntryProto> afterProposed;
    private volatile Consumer<LogEntryProto> onMembers;
    /** The last entries, with all that are not on the disk yet. */
    private final List<LogEntryProto> recent = new ArrayList<>();
    private long recentBytes;
    /** The first entry that the disk still has. Earlier ones are in the log while they are recent, for members that lag by a moment. */
    private long storedFrom;
    private volatile long flushed;
    private volatile long savedCommit = INVALID_LOG_INDEX;
    private final AtomicBoolean isMaintaining = new AtomicBoolean();
    /** The members that Ratis has in its file; null when that is not known. */
    private RaftConfigurationProto saved;
    /** Ratis waits for this before it answers the leader; or null. One thread at a time brings entries. */
    private CompletableFuture<Long> received;
    /** The last entry of the snapshot that is being received. */
    private volatile TermIndex offered;
    /** Why the files are not touched any more; or null. */
    private volatile IOException end;

    /**
     * @param onFailure told the reason when the files cannot be used
     * @param onViolation told which invariant is violated
     */
    MemberLog(RaftGroupMemberId member, RaftProperties properties, LogOutline outline, LogStore files, Votes vote, Consumer<String> onFailure,
            Consumer<String> onViolation) {
        super(member, () -> INVALID_LOG_INDEX, properties);
        this.outline = outline;
        this.files = files;
        this.vote = vote;
        this.onFailure = onFailure;
        this.onViolation = onViolation;
    }

    @Override
    protected void openImpl(long snapshot, Consumer<LogEntryProto> configurations) throws IOException {
        updateSnapshotIndex(snapshot);
        files.open(snapshot);
        Optional.ofNullable(files.firstMembers()).map(Demotions::complete).ifPresent(configurations);
        outline.configurations().stream().map(Demotions::complete).forEach(configurations);
        // Before a snapshot that was received, the files may have entries that were never committed.
        outline.dropBefore(snapshot + 1);
        flushed = outline.next() - 1;
        updateCommitIndex(files.committed(), 0, false);
        files.reserve();
    }

    /** Sets what runs before and after this member adds an entry as a leader. Other threads can sync or send it in between. Call before the member starts. */
    void onProposed(Consumer<LogEntryProto> before, Consumer<LogEntryProto> after) {
        beforeProposed = before;
        afterProposed = after;
    }

    /** Sets who is told of a committed change of members, if the store saves them and Ratis therefore does not see it. Before the member starts. */
    void onMembers(Consumer<LogEntryProto> action) {
        onMembers = action;
    }

    // ---- reading ----

    @Override
    public synchronized long getStartIndex() {
        return outline.start() == outline.next() ? INVALID_LOG_INDEX : outline.start();
    }

    @Override
    public synchronized long getNextIndex() {
        return outline.next();
    }

    @Override
    public long getFlushIndex() {
        return flushed;
    }

    @Override
    public synchronized TermIndex getTermIndex(long index) {
        return outline.termIndex(index);
    }

    @Override
    public synchronized TermIndex getLastEntryTermIndex() {
        return outline.termIndex(outline.next() - 1);
    }

    /**
     * Only Ratis' updater asks, for each committed entry in turn. It gets a blank one, and {@link LogDelivery} reads the data. The exception is an entry that
     * names other members than the one before: Ratis saves those to a file. Each term begins with the same members, and writers would wait for that file.
     */
    @Override
    public synchronized LogEntryProto get(long index) {
        LogEntryProto configuration = outline.configuration(index);
        if (configuration != null && changesMembers(configuration)) {
            saved = configuration.getConfigurationEntry();
            if (!files.savesMembers()) {
                return configuration;
            }
            onMembers.accept(configuration);
        }
        // Once the log has ended, the updater must get past a gap too, or Ratis would never close.
        TermIndex place = end != null && outline.termIndex(index) == null ? new LogPlace(Long.MAX_VALUE, index) : outline.termIndex(index);
        return place == null ? null
                : LogEntryProto.newBuilder().setTerm(place.getTerm()).setIndex(index).setMetadataEntry(MetadataProto.getDefaultInstance()).build();
    }

    /**
     * The first member list after a snapshot.
     *
     * @throws IOException when a later snapshot has replaced entries that follow this one
     */
    synchronized Optional<LogEntryProto> membersAfter(long snapshot) throws IOException {
        if (outline.start() > snapshot + 1) {
            throw new IOException("entry " + (snapshot + 1) + " is no longer in the Raft log, which has just been compacted");
        }
        return outline.configurations().stream().filter(entry -> entry.getIndex() > snapshot).findFirst();
    }

    /** Whether the snapshot or a later entry names a server as a member. */
    synchronized boolean hasListed(RaftPeerId server) throws IOException {
        return Stream.concat(Stream.ofNullable(files.firstMembers()), outline.configurations().stream()).map(LogEntryProto::getConfigurationEntry)
                .flatMap(members -> Stream.of(members.getPeersList(), members.getListenersList(), members.getOldPeersList(), members.getOldListenersList()))
                .flatMap(List::stream).anyMatch(peer -> peer.getId().equals(server.toByteString()));
    }

    /** The newest list of members, if it is not committed yet; else null. */
    synchronized RaftConfigurationProto pendingMembers() {
        LogEntryProto newest = outline.lastConfiguration();
        return newest == null || newest.getIndex() <= getLastCommittedIndex() ? null : newest.getConfigurationEntry();
    }

    /** Whether an entry names other members than Ratis has in its file. */
    synchronized boolean changesMembers(LogEntryProto entry) {
        return entry.hasConfigurationEntry() && !entry.getConfigurationEntry().equals(saved);
    }

    @Override
    public synchronized LogEntryHeader[] getEntries(long from, long to) {
        LogEntryHeader[] headers = new LogEntryHeader[(int) Math.max(0, Math.min(to, outline.next()) - from)];
        Arrays.setAll(headers, i -> outline.header(from + i));
        return headers;
    }

    @Override
    public EntryWithData getEntryWithData(long index) {
        throw new UnsupportedOperationException("internal error: this Raft log does not support getEntryWithData");
    }

    /** An entry if it is in memory; else null. */
    synchronized LogEntryProto recent(long index) {
        long place = index - outline.next() + recent.size();
        return place < 0 || place >= recent.size() ? null : recent.get((int) place);
    }

    /** An entry with its data; null when the log does not have it. */
    LogEntryProto entry(long index) throws IOException {
        LogEntryProto entry = recent(index);
        try {
            entry = entry == null ? files.read(index) : entry;
        } catch (IOException e) {
            throw fail(e);
        }
        return entry != null && has(entry) ? entry : null;
    }

    private boolean has(LogEntryProto entry) {
        TermIndex here = getTermIndex(entry.getIndex());
        return here != null && here.getTerm() == entry.getTerm();
    }

    // ---- adding ----

    private synchronized void add(LogEntryProto offeredEntry) {
        LogEntryProto entry = Demotions.complete(offeredEntry);
        TermIndex last = getLastEntryTermIndex();
        if (entry.getIndex() != outline.next()) {
            throw violation("entry " + entry.getIndex() + " does not follow entry " + (outline.next() - 1));
        } else if (last != null && entry.getTerm() < last.getTerm()) {
            throw violation("the election term decreased from " + last.getTerm() + " to " + entry.getTerm() + " at entry " + entry.getIndex());
        }
        outline.add(entry);
        recent.add(entry);
        recentBytes += entry.getSerializedSize();
    }

    /** A leader's. {@link #sync} must follow: Ratis commits nothing beyond {@link #getFlushIndex}. */
    @Override
    protected CompletableFuture<Long> appendEntryImpl(LogEntryProto entry, TransactionContext context) {
        checkLogState();
        beforeProposed.accept(entry);
        add(entry);
        afterProposed.accept(entry);
        return CompletableFuture.completedFuture(entry.getIndex());
    }

    /** A follower's. They replace those from the first one on that has another term here. {@link #syncReceived} must follow. */
    @Override
    protected List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> entries) {
        checkLogState();
        for (LogEntryProto entry : entries) {
            if (!has(entry)) {
                truncateImpl(entry.getIndex());
                add(entry);
            }
        }
        received = new CompletableFuture<>();
        return List.of(received);
    }

    /** Writes what the calling thread has had Ratis append, and lets that answer. */
    void syncReceived() {
        CompletableFuture<Long> waiting = received;
        received = null;
        if (waiting != null && sync(getNextIndex() - 1)) {
            waiting.complete(flushed);
        } else if (waiting != null) {
            waiting.completeExceptionally(end);
        }
    }

    /** Returns when the log is on the disk up to an entry, or all of it; false when it has failed instead. */
    boolean sync(long index) {
        try {
            while (flushed < Math.min(index, getNextIndex() - 1)) {
                syncSome(index);
            }
            return true;
        } catch (IOException told) {
            return false;
        }
    }

    private void syncSome(long needed) throws IOException {
        synchronized (disk) {
            List<LogEntryProto> entries = flushed < needed ? unwritten() : List.of();
            if (!entries.isEmpty()) {
                change(() -> files.append(entries));
                written(entries.getLast().getIndex());
            }
        }
    }

    private synchronized List<LogEntryProto> unwritten() {
        int from = (int) (flushed + 1 - outline.next() + recent.size());
        return new ArrayList<>(recent.subList(from, Math.min(recent.size(), from + MemberLogFile.UNSYNCED_LIMIT_ENTRIES)));
    }

    private synchronized void written(long index) {
        flushed = index;
        while ((recent.size() > RECENT_LIMIT_ENTRIES || recentBytes > RECENT_LIMIT_BYTES) && recent.getFirst().getIndex() <= index) {
            recentBytes -= recent.removeFirst().getSerializedSize();
        }
        keepFrom(storedFrom);
    }

    private synchronized void keepFrom(long firstStored) {
        storedFrom = firstStored;
        long first = Math.min(firstStored, outline.next() - recent.size());
        if (first > outline.start()) {
            outline.dropBefore(first);
        }
    }

    // ---- removing ----

    @Override
    protected CompletableFuture<Long> truncateImpl(long index) {
        if (index < getNextIndex()) {
            if (index <= getLastCommittedIndex()) {
                throw violation("entry " + index + " is committed, but was about to be overwritten");
            }
            remove(() -> {
                boolean isWritten = index <= flushed;
                forgetFrom(index);
                if (isWritten) {
                    files.cut(index);
                }
            });
        }
        return CompletableFuture.completedFuture(index);
    }

    private synchronized void forgetFrom(long index) {
        while (!recent.isEmpty() && recent.getLast().getIndex() >= index) {
            recentBytes -= recent.removeLast().getSerializedSize();
        }
        outline.cut(index);
        flushed = Math.min(flushed, index - 1);
    }

    /** Forgets all entries. {@link #flushed} never drops below what is committed meanwhile. */
    private synchronized void restartAfter(long snapshot) {
        recent.clear();
        recentBytes = 0;
        outline.cut(0);
        outline.dropBefore(snapshot + 1);
        flushed = snapshot;
    }

    @Override
    protected CompletableFuture<Long> purgeImpl(long snapshot) {
        updateSnapshotIndex(snapshot);
        savedCommit = INVALID_LOG_INDEX;
        // The file that came with the snapshot has no spare space yet.
        files.reserve();
        // A file at a time, since writes wait meanwhile.
        AtomicBoolean hasMore = new AtomicBoolean(true);
        while (hasMore.get()) {
            remove(() -> {
                hasMore.set(files.removeReplaced(snapshot));
                keepFrom(files.start(snapshot));
            });
        }
        return CompletableFuture.completedFuture(snapshot);
    }

    /** A snapshot that ends with an entry is on its way. Ratis will name only the index. */
    synchronized void offered(TermIndex last) {
        offered = last;
        saved = null;
    }

    /** The log stays only if it has the snapshot's last entry: then this member may have acknowledged what follows. */
    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long snapshot) {
        remove(() -> {
            boolean isContinued = contains(offered) && flushed >= snapshot;
            if (!isContinued) {
                restartAfter(snapshot);
            }
            files.installed(isContinued);
        });
        return purgeImpl(snapshot);
    }

    private void remove(CheckedRunnable<IOException> removal) {
        synchronized (disk) {
            try {
                change(removal);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    // ---- invariants, which are always checked ----

    /**
     * Checks an entry that is about to be applied.
     *
     * @param appliedTerm the term of the entry before it
     */
    void checkReleasable(LogEntryProto entry, long appliedTerm) {
        long before = committed.get();
        long now = getLastCommittedIndex();
        committed.accumulateAndGet(now, Math::max);
        if (now < before) {
            throw violation("the commit index decreased from " + before + " to " + now);
        } else if (entry.getIndex() > now || entry.getIndex() > flushed) {
            throw violation("entry " + entry.getIndex() + " is being applied, but the log is committed up to " + now + " and durable up to " + flushed);
        } else if (entry.getTerm() < appliedTerm) {
            throw violation("the election term decreased from " + appliedTerm + " to " + entry.getTerm() + " at entry " + entry.getIndex());
        }
    }

    private IllegalStateException violation(String invariant) {
        end = new IOException(invariant);
        onViolation.accept(invariant);
        return new IllegalStateException(invariant);
    }

    // ---- the rest ----

    private void change(CheckedRunnable<IOException> change) throws IOException {
        if (end != null) {
            throw end;
        }
        try {
            change.run();
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /** After a sync has failed nobody knows what the disk has, so the first failure is final. */
    private IOException fail(IOException cause) {
        if (end == null) {
            end = new IOException(Member.rootMessage(cause), cause);
            onFailure.accept(end.getMessage());
        }
        return end;
    }

    /** Has the store remember the commit index and renew its spare space, on another thread. Does not block. */
    void maintain(Executor background) {
        long index = getLastCommittedIndex();
        if (index > savedCommit && end == null && isMaintaining.compareAndSet(false, true)) {
            background.execute(() -> {
                savedCommit = index;
                files.saveCommitted(index);
                files.reserve();
                isMaintaining.set(false);
            });
        }
    }

    @Override
    public void persistMetadata(RaftStorageMetadata next) throws IOException {
        change(() -> vote.save(next));
    }

    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        return vote.get();
    }

    @Override
    public RaftLogMetrics getRaftLogMetrics() {
        return NO_METRICS;
    }

    /** Refuses all further changes. Does not block. */
    void end() {
        if (end == null) {
            end = new IOException("the Raft log is closed");
        }
    }

    @Override
    public void close() throws IOException {
        end();
        synchronized (disk) {
            try (files) {
                if (isOpened()) {
                    files.saveCommitted(getLastCommittedIndex());
                    super.close();
                }
            }
        }
    }
}
