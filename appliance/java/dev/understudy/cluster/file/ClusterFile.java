package dev.understudy.cluster.file;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LogFile;
import dev.understudy.store.disk.Quarantine;
import dev.understudy.store.record.AppendBuffer;
import dev.understudy.store.record.FileKind;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of a running member, which holds all of its state. It is locked while this is open. This class knows who the member is, serializes all changes of
 * the {@link MemberLogFile}, and replaces that by a new one. Thread-safe; only the methods that change something wait for the disk.
 */
public final class ClusterFile implements AutoCloseable {
    /** Stands for the end of a log whose indexes cannot be compared with those that the member has synced. */
    private static final long NO_INDEX = -1;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final String name;
    private final Path path;
    private final Disk disk;
    private final FileLocks.Held lock;
    private final MemberHint hint;
    private volatile MemberIdentity identity;
    private volatile MemberSummary.Form form;
    private volatile Vote vote = Vote.NONE;
    /** Null until it has been opened, and while the member has no snapshot. */
    private volatile MemberLogFile log;
    /** The newest members that a joining server has been told of; or null. */
    private SortedMap<UuidAtom, String> namedServers;
    private boolean hasLeft;
    private boolean isClosed;

    /** A change of the log. */
    public interface Change {
        void apply(MemberLogFile log) throws IOException;
    }

    private ClusterFile(Path given, FileLocks locks, Disk disk) {
        this.disk = disk;
        this.name = given.toString();
        this.path = FilePaths.followLinks(given);
        this.lock = locks.lock(path, name);
        this.hint = new MemberHint(path, disk);
        try {
            identify();
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Locks the file of a member and finds out who that is.
     *
     * @throws OvsdbException when it is locked, when neither it nor its {@link MemberHint} names a member, or when the server has left its cluster
     */
    public static ClusterFile open(Path given, FileLocks locks, Disk disk) {
        return new ClusterFile(given, locks, disk);
    }

    private void identify() {
        MemberSummary summary;
        try {
            summary = MemberSummary.read(path);
        } catch (OvsdbException e) {
            if (hint.identity() == null || !mayBeDamaged(path)) {
                throw e;
            }
            summary = new MemberSummary(MemberSummary.Form.OWN, hint.identity(), false);
        }
        if (summary.hasLeft()) {
            throw left(name);
        }
        identity = summary.identity();
        form = summary.form();
        // The other forms have no hint: a joining server has promised nothing yet, and the rest come from programs that keep none.
        if (form != MemberSummary.Form.OWN || hint.vouchesFor(header())) {
            hint.setProven();
        }
    }

    /** Whether a file that cannot be used is missing or damaged. A wrong permission is neither. */
    static boolean mayBeDamaged(Path file) {
        return Files.notExists(file) || Files.isReadable(file) && Files.isWritable(file);
    }

    /** The error for the file of a server that has left. */
    public static OvsdbException left(String name) {
        return new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": server has left the cluster; it cannot be added back (use \"ovsdb-tool join-cluster\" to "
                + "add a new server)");
    }

    /** Who the member is. The origin is {@link ClusterHeader.Joining} or {@link ClusterHeader.Member}. */
    public ClusterHeader header() {
        return identity.header();
    }

    public MemberIdentity identity() {
        return identity;
    }

    public MemberSummary.Form form() {
        return form;
    }

    /** The election timer that the cluster began with, or that this member was told of last, in ms. */
    public long electionTimerMs() {
        return identity.electionTimerMs();
    }

    public Vote vote() {
        return vote;
    }

    /** Null while the member has no snapshot. */
    public MemberLogFile log() {
        return log;
    }

    public Disk disk() {
        return disk;
    }

    public Path path() {
        return path;
    }

    /** A hidden file beside this one, in which TLS settings from the database are remembered. */
    public Path keys() {
        return path.resolveSibling("." + path.getFileName() + ".keys");
    }

    /** Whether the file that is open still has its name. Waits for the disk, but not for a change. */
    public boolean isInPlace() {
        MemberLogFile open = log;
        return open == null || !open.isGone() || open != log;
    }

    /** Whether a path leads to the file. */
    public boolean isOf(Path other) {
        try {
            return path.equals(other) || Files.isSameFile(path, other);
        } catch (IOException missing) {
            return false;
        }
    }

    /**
     * Reads a file in Understudy's form again, and drops what a power cut has torn.
     *
     * @return false when Open vSwitch's server has added entries; nothing has been changed then
     * @throws DamagedFileException when the member may lack something that it has promised
     */
    public synchronized boolean reopen() throws IOException {
        closeLog();
        if (Files.notExists(path)) {
            throw new DamagedFileException(path, "is missing");
        } else if (!mayBeDamaged(path)) {
            throw new AccessDeniedException(path.toString());
        }
        MemberScan scan = new MemberScan(path);
        if (scan.isContinued) {
            return false;
        }
        long droppedBytes = Files.size(path) - scan.end;
        long synced = hint.index(header());
        // A disk may write the unsynced end in any order, so a few intact records may follow a tear.
        if (scan.tear != null && (lacksSynced(scan.lastIndex(), scan.vote) || scan.followers > (synced < 0 ? 0 : MemberLogFile.UNSYNCED_LIMIT_ENTRIES))) {
            throw new DamagedFileException(path, scan.tear);
        }
        requirePromises(scan.lastIndex(), scan.vote, droppedBytes > 0);
        log = MemberLogFile.resume(disk, path, scan);
        vote = scan.vote;
        if (droppedBytes > 0) {
            LOG.warn("{}: write torn at offset {} (crash or power failure); dropped {} bytes that were never acknowledged"
                    + "; no action is needed", path, scan.end, droppedBytes);
        }
        saveHint();
        return true;
    }

    private boolean lacksSynced(long lastIndex, Vote lastVote) {
        return lastIndex < hint.index(header()) || lastVote.term() < hint.term(header());
    }

    /** The check that every file passes before the member runs on it. Only a server that was alone may go back to an older copy. */
    private void requirePromises(long lastIndex, Vote lastVote, boolean isTorn) throws DamagedFileException {
        if (!lacksSynced(lastIndex, lastVote)) {
            return;
        }
        String loss = (lastIndex == NO_INDEX ? "is an older copy, or Open vSwitch has rewritten it without a majority"
                : "is incomplete or an older copy: it ends with entry " + lastIndex + " in term " + lastVote.term())
                + ", but this server had already synced entry " + hint.index(header()) + " in term " + hint.term(header());
        if (isTorn || !hint.identity().isAlone()) {
            throw new DamagedFileException(path, loss + " (if you restored older copies on all members on purpose, stop them all, and remove "
                    + hint.path() + " on each)");
        }
        LOG.warn("{}: {}; continuing, because this server is the only member"
                + "; recent writes may be missing, so check the data or restore a backup", path, loss);
    }

    /** False while the file may be an old copy, because its hint was missing or is a copy itself. */
    public boolean isProven() {
        return hint.isProven();
    }

    /** The log holds all that this member may have promised. */
    public synchronized void saveProven() {
        if (log != null) {
            hint.setProven();
            saveHint();
        }
    }

    /** Writes the hint again if it was deleted. Waits for a change only then. */
    public void restoreHint() {
        if (Files.notExists(hint.path())) {
            synchronized (this) {
                if (log != null && !log.isGone()) {
                    hint.close();
                    saveHint();
                }
            }
        }
    }

    /** Whether a server with this file's id is known to have stored entries. */
    public synchronized boolean wasUsed() {
        return hint.identity() != null && hint.identity().header().serverId().equals(header().serverId());
    }

    /** The file is damaged or old, so the hint knows better who the server and the other members are. */
    public synchronized void recallIdentity() {
        identity = hint.identityOr(identity);
    }

    /** Changes the log, durably. */
    public synchronized void change(Change change) throws IOException {
        if (log == null) {
            throw new IOException(path + ": cannot write to the Raft log: the file is closed or has no snapshot yet");
        }
        change.apply(log);
        log.sync();
        saveHint();
    }

    private void saveHint() {
        if (!hasLeft) {
            hint.save(identity, log.lastIndex(), vote.term());
        }
    }

    /** Notes that an entry is committed, so that a start can apply the log without a leader. It need not be durable, and a failure is only logged. */
    public synchronized void saveCommitted(long index) {
        try {
            if (log != null && !hasLeft) {
                log.appendCommitted(index);
            }
        } catch (IOException e) {
            LOG.debug("{}: cannot save the commit index: {}", path, IoErrors.reason(e));
            log.cleanQuietly();
        }
    }

    /** Drops the entries from an index on. That is durable with the next entry. */
    public synchronized void cut(long index) {
        hint.lower(index - 1);
        log.cut(index);
    }

    /** A server without a snapshot is in no majority yet, so its term is not saved before that arrives. */
    public synchronized void saveVote(Vote next) throws IOException {
        if (log != null) {
            log.append(next);
            log.sync();
        }
        vote = next;
        if (log != null) {
            saveHint();
        }
    }

    /** Makes an empty file with the permissions of this one, in which its replacement is prepared. */
    public Path prepare(String ending) throws IOException {
        Path next = unfinished(ending);
        disk.delete(next);
        Files.createFile(next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        if (Files.exists(path)) {
            Files.setPosixFilePermissions(next, Files.getPosixFilePermissions(path));
        }
        return next;
    }

    /** The name that {@link #prepare} uses. It is hidden, because start scripts run {@code chmod DIRECTORY/*}, which fails if a file goes away meanwhile. */
    public Path unfinished(String ending) {
        return path.resolveSibling("." + path.getFileName() + ending);
    }

    /**
     * Replaces the file by one that was converted from it.
     *
     * @param member who the member is by the new file
     * @param isRenumbered whether the indexes differ from Understudy's. Only a commit in a later term then shows that no promise is missing
     * @throws DamagedFileException when the member may lack something that it has promised
     */
    public synchronized void convert(MemberLogFile next, MemberIdentity member, Vote nextVote, boolean isRenumbered) throws IOException {
        MemberLogFile old = log;
        MemberIdentity before = identity;
        try {
            requirePromises(!isRenumbered ? next.lastIndex() : next.snapshot().term() > hint.term(header()) ? Long.MAX_VALUE : NO_INDEX, nextVote, false);
            if (isRenumbered) {
                hint.setProven();
            }
            identity = member;
            vote = nextVote;
            replace(old, next, false);
        } finally {
            try (MemberLogFile _ = log == old ? next : old) {
                identity = log == old ? before : member;
            }
        }
    }

    /**
     * Replaces the file, durably. There is always the old one or the new one. After a failure the old one is still in use, or every change fails.
     *
     * @param old the file that is open, or null. The caller closes it afterwards, since freeing its space may take long
     * @param keepsEntries whether the entries behind the new snapshot are copied
     */
    public synchronized void replace(MemberLogFile old, MemberLogFile next, boolean keepsEntries) throws IOException {
        if (isClosed || old != log) {
            throw new ClosedChannelException();
        }
        if (keepsEntries) {
            next.catchUpWith(old);
        }
        next.append(identity);
        next.append(vote);
        if (hasLeft) {
            next.appendLeft();
        }
        next.sync();
        hint.lower(next.lastIndex());
        if (old == null) {
            disk.rename(next.path(), path);
        } else {
            old.replaceWith(next.path());
        }
        log = next.renamed(path);
        form = MemberSummary.Form.OWN;
        try {
            disk.syncDirectory(FilePaths.directory(path));
        } catch (IOException e) {
            // A power cut may bring the old file back, so nothing may be written to the new one before the directory is synced.
            try (old) {
                log.close();
            }
            throw e;
        }
        saveHint();
    }

    /** The log names other members, though perhaps not committed. Call within a {@link #change}. */
    public synchronized void noteServers(SortedMap<UuidAtom, String> servers) throws IOException {
        if (servers.containsKey(header().serverId())) {
            namedServers = servers;
            if (header().origin() instanceof ClusterHeader.Member member && !member.servers().equals(servers)) {
                log.append(with(servers));
                identity = with(servers);
            }
        }
    }

    /**
     * A committed list of members names this server.
     *
     * @throws OvsdbException "I/O error" when that fails, as all methods that save the identity do
     */
    public synchronized void saveJoined(SortedMap<UuidAtom, String> servers) {
        if (header().origin() instanceof ClusterHeader.Joining) {
            save(with(Objects.requireNonNullElse(namedServers, servers)));
        }
    }

    private MemberIdentity with(SortedMap<UuidAtom, String> servers) {
        return new MemberIdentity(header().with(new ClusterHeader.Member(servers, null)), electionTimerMs(), identity.hasMoved());
    }

    /** A server that joins has found its cluster. That is saved with the first snapshot. */
    public synchronized void setClusterId(UuidAtom clusterId) {
        ClusterHeader header = header();
        identity = new MemberIdentity(new ClusterHeader(clusterId, header.serverId(), header.name(), header.localAddress(), header.origin()),
                electionTimerMs());
    }

    /** Does nothing for a server that has no snapshot yet. */
    public synchronized void saveElectionTimer(long timerMs) {
        if (log != null) {
            save(new MemberIdentity(header(), timerMs, identity.hasMoved()));
        }
    }

    /** See {@link MemberIdentity#hasMoved}. */
    public synchronized void saveMoved(boolean hasMoved) {
        save(new MemberIdentity(header(), electionTimerMs(), hasMoved));
    }

    private void save(MemberIdentity next) {
        if (!next.equals(identity)) {
            try {
                change(open -> open.append(next));
            } catch (IOException e) {
                throw IoErrors.of(name + ": write failed", e);
            }
            identity = next;
            saveHint();
        }
    }

    /** The server has left the cluster, for good. A file that could not be opened stays as it is, and so does the hint that exposes it. */
    public synchronized void saveLeft() {
        try {
            if (log != null) {
                change(MemberLogFile::appendLeft);
                hint.delete();
            }
        } catch (IOException e) {
            throw IoErrors.of(name + ": write failed", e);
        } finally {
            hasLeft = true;
        }
    }

    /**
     * Quarantines the damaged state, and names a new server from now on, which has the same address and is to join through the given addresses.
     *
     * @param dateMs the time, in ms since 1970
     * @param isLost whether the state holds committed entries that the cluster lacks
     * @return where the damaged state is now; null when it was missing
     */
    public synchronized Path rejoin(UuidAtom clusterId, UuidAtom serverId, List<String> remoteAddresses, long dateMs, boolean isLost) throws IOException {
        closeLog();
        ClusterHeader next = new ClusterHeader(clusterId, serverId, header().name(), header().localAddress(), new ClusterHeader.Joining(remoteAddresses));
        AppendBuffer record = new AppendBuffer(FileKind.CLUSTERED);
        record.add(MemberIdentity.writeHeader(new JsonWriter(), next).toByteArray());
        // A crash after this step leaves a member whose state is missing, which is repaired in the same way.
        Path kept = Quarantine.keep(form == MemberSummary.Form.DIRECTORY || form == MemberSummary.Form.JOINING ? MemberDirectory.of(path, header().serverId())
                : path, dateMs, isLost);
        replace(path, Arrays.copyOf(record.bytes(), record.length()), disk);
        identity = new MemberIdentity(next, electionTimerMs());
        form = MemberSummary.Form.JOINING;
        hint.setProven();
        namedServers = null;
        vote = Vote.NONE;
        return kept;
    }

    /** Replaces a file, durably; there is always the old one or the new one. */
    static void replace(Path file, byte[] contents, Disk disk) throws IOException {
        Path temporary = FilePaths.temporary(file);
        disk.delete(temporary);
        try (FileChannel channel = disk.open(temporary, EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-rw----")))) {
            new LogFile(disk, temporary, channel, 0, null).write(contents, contents.length);
            channel.force(true);
        }
        disk.rename(temporary, file);
        disk.syncDirectory(FilePaths.directory(file));
    }

    private void closeLog() throws IOException {
        try (MemberLogFile _ = log) {
            log = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        restoreHint();
        try (lock; hint) {
            closeLog();
        } catch (IOException e) {
            LOG.debug("{}: cannot close the file: {}", path, IoErrors.reason(e));
        }
    }
}
