package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.ClusterLog;
import dev.understudy.cluster.file.ClusterReader;
import dev.understudy.cluster.file.ClusterRecord;
import dev.understudy.cluster.file.MemberDirectory;
import dev.understudy.cluster.file.MemberIdentity;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.cluster.file.StandaloneExtract;
import dev.understudy.cluster.file.Vote;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.wire.DeserializationGuard;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.storage.LoggedDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a member's file before each start, and converts it if it is not in Understudy's form: one from {@code create-cluster}, from Open vSwitch's server, or
 * of format version 1. The new file is written beside the old one and renamed, so a power cut leaves one or the other.
 */
public final class FileConversion {
    /** No cluster commits as many entries in a millisecond, so an index made of the date exceeds all that earlier clusters have reached. */
    private static final long INDEXES_PER_MS = 1_000;
    static final String ENDING = ".converted.tmp";
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterFile file;
    private final UuidSource uuids;
    private final long dateMs;

    /** @param dateMs the time, in ms since 1970 */
    public FileConversion(ClusterFile file, UuidSource uuids, long dateMs) {
        this.file = file;
        this.uuids = uuids;
        this.dateMs = dateMs;
    }

    /**
     * Afterwards {@link ClusterFile#log} is open, unless the server has still to get its first snapshot.
     *
     * @throws DamagedFileException when the member may lack something that it has promised
     */
    public void open() throws IOException {
        DeserializationGuard.enforce();
        MemberSummary.Form form = file.form();
        Path directory = MemberDirectory.of(file.path(), file.header().serverId());
        try {
            if (form == MemberSummary.Form.OWN && file.reopen()) {
                LOG.debug("{}: the file is already in the current format", file.path());
            } else if (form == MemberSummary.Form.DIRECTORY || form != MemberSummary.Form.OWN && DirectoryExport.hasSnapshot(file.path(), file.header())) {
                convertDirectory();
            } else if (form != MemberSummary.Form.JOINING) {
                convertLog(form == MemberSummary.Form.NEW);
            }
        } catch (DamagedFileException e) {
            file.recallIdentity();
            throw e;
        } catch (OvsdbException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            removeUnfinished();
        }
        removeDirectory(directory);
    }

    /** Also removes what a server that was killed has left. A compaction of this member's last start fails then, as it would anyway. */
    private void removeUnfinished() {
        Path converted = file.unfinished(ENDING);
        for (Path path : List.of(converted, FileLocks.lockFile(converted), FilePaths.temporary(file.path()),
                file.unfinished(FileSnapshots.COMPACTED))) {
            try {
                Files.deleteIfExists(path);
            } catch (IOException e) {
                LOG.warn("{}: cannot remove this temporary file: {}; you can delete it", path, IoErrors.reason(e));
            }
        }
    }

    /** Also after a power cut that came between the conversion and this step. Quarantined data, and that of other servers, stays. */
    private void removeDirectory(Path directory) {
        Path keys = directory.resolveSibling(directory.getFileName() + ".keys");
        try {
            if (Files.exists(keys)) {
                Files.move(keys, file.keys(), StandardCopyOption.REPLACE_EXISTING);
            }
            if (Files.isDirectory(directory)) {
                FileUtils.deleteFully(directory);
            }
            if (Files.isDirectory(directory.getParent()) && MemberFiles.list(directory.getParent()).isEmpty()) {
                Files.delete(directory.getParent());
            }
        } catch (IOException e) {
            LOG.warn("{}: cannot remove this obsolete Raft log directory: {}; you can delete it", directory, IoErrors.reason(e));
        }
    }

    private void convertDirectory() throws IOException {
        DirectoryExport export = new DirectoryExport(file.path(), file.identity(), file.form() == MemberSummary.Form.DIRECTORY);
        export.mend();
        file.convert(export.write(file.prepare(ENDING)), file.identity(), export.vote(), false);
        LOG.info("{}: converted to format version 2, which keeps all of this member's state in the database file", file.path());
    }

    /**
     * What the server knew to be committed becomes the snapshot, and each later entry an entry with the same term and index. So the members of a cluster of
     * Open vSwitch have matching logs, whichever lengths those had.
     *
     * <p>A new cluster starts its index far ahead instead. Clients reject a server whose index is below one that they have seen, and they may have seen any:
     * even an empty cluster may get the data of another one, by a restore or a migration.
     */
    private void convertLog(boolean isNew) throws IOException {
        try (RecordFile records = RecordFile.open(file.path(), EnumSet.of(FileKind.CLUSTERED))) {
            ClusterLog log = ClusterLog.read(records);
            MemberIdentity identity = MemberSummary.identity(log);
            ClusterLog.Line base = check(log, identity);
            Path path = writeSnapshot(records, log, base.index());
            // Term 0 makes sure that the first leader's entry counts as the beginning of a term.
            TermIndex last = isNew ? TermIndex.valueOf(0, Math.max(base.index(), dateMs * INDEXES_PER_MS)) : TermIndex.valueOf(base.term(), base.index());
            SortedMap<UuidAtom, String> servers = log.last(base.index(), ClusterLog.Line::servers);
            MemberLogFile next = MemberLogFile.create(file.disk(), path, last.getTerm(), last.getIndex(),
                    EntryCodec.members(last.getTerm(), last.getIndex(), servers).toByteArray(), servers, identity, Pace.full());
            if (!isNew) {
                copyUncommitted(records, log, next, new EntryCodec(new Address(identity.header().localAddress())));
                file.convert(next, identity, log.vote(), true);
                LOG.info("{}: taking over from Open vSwitch's server, at index {} in term {}", file.path(), next.lastIndex(), log.vote().term());
            } else {
                file.convert(next, identity, Vote.NONE, true);
            }
        }
    }

    /** Returns the last line that is known to be committed. */
    private ClusterLog.Line check(ClusterLog log, MemberIdentity identity) throws IOException {
        List<ClusterLog.Line> lines = log.lines();
        if (log.failure() != null && !log.isTorn()) {
            throw new DamagedFileException(file.path(), "is damaged: " + log.failure().getMessage());
        } else if (log.hasLeft()) {
            throw ClusterFile.left(file.path().toString());
        } else if (lines.isEmpty() || lines.getFirst().number() != 0 || lines.getLast().index() - lines.getFirst().index() != lines.size() - 1) {
            throw new DamagedFileException(file.path(), "is incomplete: its snapshot or some Raft log entries are missing");
        }
        ClusterLog.Line base = lines.get((int) Math.min(log.commitIndex() - lines.getFirst().index(), lines.size() - 1));
        // A member on which Open vSwitch never ran counts Understudy's entries in another way than this one will. They must not be compared.
        if (base.term() <= log.ownTerm() && !identity.isAlone()) {
            throw new DamagedFileException(file.path(), "was last written by Open vSwitch's server, which stopped before any of its entries was committed");
        }
        return base;
    }

    /** Writes a standalone file of two records, with a position that is the same on each member. */
    private Path writeSnapshot(RecordFile records, ClusterLog log, long index) throws IOException {
        Path path = file.unfinished(ENDING);
        Files.deleteIfExists(path);
        new StandaloneExtract(new FileLocks(), new LocalDisk(), uuids).write(file.path(), records, log, index, path, dateMs);
        LoggedDatabase database = LoggedDatabase.read(path, uuids, null);
        long lengthBytes = Files.size(path);
        Position position = new Position(log.header().clusterId(), 0, log.last(index, ClusterLog.Line::id));
        LoggedDatabase.write(file.prepare(ENDING), new LoggedDatabase.Past(database.database().snapshot(), List.of(), database.ephemeral(), position), dateMs,
                lengthBytes, Pace.full());
        return path;
    }

    private static void copyUncommitted(RecordFile records, ClusterLog log, MemberLogFile next, EntryCodec codec) throws IOException {
        records.rewind();
        long number = -1;
        for (ClusterLog.Line line : log.lines()) {
            if (line.index() > next.snapshot().index()) {
                for (; number < line.number(); number++) {
                    records.next();
                }
                codec.append(next, imported((ClusterRecord.Entry) ClusterReader.record(records.text())));
            }
        }
    }

    /** Open vSwitch's entries change the data, the servers or the timer, or nothing. */
    private static LogEntryProto imported(ClusterRecord.Entry entry) {
        if (entry.servers() != null && entry.data() == null) {
            return EntryCodec.members(entry.term(), entry.index(), entry.servers());
        }
        Entry own = entry.data() != null ? new Entry.Imported(entry.term(), entry.data().id(), entry.data().text())
                : entry.electionTimerMs() != 0 ? new Entry.ElectionTimer(entry.term(), entry.electionTimerMs()) : Entry.barrier();
        return EntryCodec.whole(entry.term(), entry.index(), own.encode());
    }
}
