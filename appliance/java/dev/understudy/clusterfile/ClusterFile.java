package dev.understudy.clusterfile;

import dev.understudy.disk.Disk;
import dev.understudy.disk.FileLocks;
import dev.understudy.disk.FilePaths;
import dev.understudy.disk.IoErrors;
import dev.understudy.disk.LogFile;
import dev.understudy.disk.PrivateDirectory;
import dev.understudy.engine.UuidSource;
import dev.understudy.json.JsonWriter;
import dev.understudy.record.AppendBuffer;
import dev.understudy.record.FileKind;
import dev.understudy.record.RecordFile;
import dev.understudy.schema.ErrorTag;
import dev.understudy.schema.OvsdbException;
import dev.understudy.value.UuidAtom;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;

/**
 * The file by which a member of a cluster is named. It begins as Open vSwitch's programs or ours make it to begin or join a cluster; once the member has
 * begun it only says who that is, and the log and the database are in a directory beside it, "NAME.raft". Open vSwitch's server refuses it then: it would
 * take what the file began with for the whole database. Locked while this is open. Thread-safe.
 */
public final class ClusterFile implements AutoCloseable {
    /** No file of a member lies deeper in its directory, and symbolic links may form a loop. */
    private static final int DEPTH_LIMIT_DIRECTORIES = 6;
    /** The member of the header with what only Understudy knows. */
    static final String EXTENSION = "understudy";
    static final String ELECTION_TIMER = "election_timer";
    static final String LEFT = "left";

    private static final String DIRECTORY_ENDING = ".raft";
    private static final String OTHER_DIRECTORY_ENDING = DIRECTORY_ENDING + ".d";
    private static final int ELECTION_TIMER_DEFAULT_MS = 1_000;
    /** No cluster commits as many entries in a millisecond, so an index made of the date exceeds all that earlier clusters have reached. */
    private static final long INDEXES_PER_MS = 1_000;

    private final String name;
    private final Path path;
    private final Disk disk;
    private final FileLocks.Held lock;
    private volatile ClusterHeader header;
    /** The index of the snapshot in a founder's file, as {@link ClusterCreator} or Open vSwitch has written it. */
    private long knownIndex;
    /** The election timer that the file was made with, in ms. */
    private volatile long electionTimerMs = ELECTION_TIMER_DEFAULT_MS;

    private ClusterFile(Path given, FileLocks locks, Disk disk) {
        this.name = given.toString();
        this.path = FilePaths.followLinks(given);
        this.disk = disk;
        this.lock = locks.lock(path, name);
        try {
            read();
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Opens the file of a member.
     *
     * @throws OvsdbException when it is locked, damaged or missing, when the server has left its cluster, or when it is the log of a server of Open vSwitch's
     */
    public static ClusterFile open(Path given, FileLocks locks, Disk disk) {
        return new ClusterFile(given, locks, disk);
    }

    private void read() {
        try (RecordFile file = RecordFile.open(path, EnumSet.of(FileKind.CLUSTERED))) {
            file.next();
            header = ClusterReader.header(file.text());
            if (header.origin() instanceof ClusterHeader.Member(var servers, ClusterHeader.Snapshot snapshot) && snapshot != null) {
                knownIndex = snapshot.index();
            }
            if (header.origin() instanceof ClusterHeader.Beside beside) {
                electionTimerMs = beside.electionTimerMs();
                if (beside.left()) {
                    throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": server has left the cluster; it cannot be added back (use \"ovsdb-tool "
                            + "join-cluster\" to add a new server)");
                }
                return;
            }
            while (file.next()) {
                if (!(ClusterReader.record(file.text()) instanceof ClusterRecord.Entry entry) || entry.data() != null || entry.electionTimerMs() == 0) {
                    throw new OvsdbException(ErrorTag.OVSDB_ERROR, name + ": is the log of a server of Open vSwitch's, which cannot be in one cluster with "
                            + "Understudy's (use \"ovsdb-tool create-cluster\" to begin another cluster with what it holds)");
                }
                electionTimerMs = entry.electionTimerMs();
            }
        }
    }

    /** What the file says of the member. */
    public ClusterHeader header() {
        return header;
    }

    /** The election timer that the cluster began with, or that this member was told of last, in ms. */
    public long electionTimerMs() {
        return electionTimerMs;
    }

    /**
     * The index at which a new cluster's log begins. Clients reject a server whose index is below one that they have seen, and they may have seen any:
     * even an empty cluster may get the data of another one, by a restore or a migration.
     *
     * @param dateMs the time, in ms since 1970
     */
    public long firstIndex(long dateMs) {
        return Math.max(knownIndex, dateMs * INDEXES_PER_MS);
    }

    /** Whether a path leads to the file. */
    public boolean isOf(Path other) {
        try {
            return path.equals(other) || Files.isSameFile(path, other);
        } catch (IOException missing) {
            return false;
        }
    }

    /** Where the log and the database of a member are; each server that the file named has a directory of its own there. */
    public static Path directory(Path file) {
        Path path = FilePaths.followLinks(file);
        Path other = path.resolveSibling(path.getFileName() + OTHER_DIRECTORY_ENDING);
        return Files.isDirectory(other) ? other : path.resolveSibling(path.getFileName() + DIRECTORY_ENDING);
    }

    /** Gives the usual name of the directory up to the member's own socket, if that is called so. */
    public void makeWayFor(Path socket) {
        Path usual = path.resolveSibling(path.getFileName() + DIRECTORY_ENDING);
        Path other = path.resolveSibling(path.getFileName() + OTHER_DIRECTORY_ENDING);
        try {
            if (socket.getFileName().equals(usual.getFileName()) && Files.isSameFile(FilePaths.directory(socket), FilePaths.directory(usual))
                    && !Files.isDirectory(other)) {
                if (Files.isDirectory(usual)) {
                    disk.rename(usual, other);
                } else {
                    PrivateDirectory.make(other);
                }
                disk.syncDirectory(FilePaths.directory(path));
            }
        } catch (IOException e) {
            throw IoErrors.of(other + ": cannot keep the log there, though " + usual + " is this server's socket", e);
        }
    }

    /** Where the log and the database of this member are. */
    public Path directory() {
        return directory(path).resolve(header.serverId().toString());
    }

    /** The file itself. */
    public Path path() {
        return path;
    }

    /** What the log and the database of this member take on the disk, as far as can be seen. Files may come and go meanwhile. */
    public long sizeBytes() {
        return sizeBytes(directory().toFile(), DEPTH_LIMIT_DIRECTORIES);
    }

    /** This runs each second, too seldom to be compiled soon. {@link Files#walk} would keep a processor for as long as several writes take. */
    private static long sizeBytes(File file, int depth) {
        File[] children = depth == 0 ? null : file.listFiles();
        if (children == null) {
            return file.length();
        }
        long bytes = 0;
        for (File child : children) {
            bytes += sizeBytes(child, depth - 1);
        }
        return bytes;
    }

    /**
     * Writes the database with which the cluster begins as a standalone file, durably.
     *
     * @return false when there is none, because the server has still to join a cluster
     */
    public boolean extract(Path standalone, UuidSource uuids, long dateMs) throws IOException {
        if (!(header.origin() instanceof ClusterHeader.Member)) {
            return false;
        }
        Files.deleteIfExists(standalone);
        new StandaloneExtract(new FileLocks(), disk, uuids).write(path, standalone, dateMs);
        // Only this process knows of the new file, so nobody will ever want its lock.
        Files.deleteIfExists(standalone.resolveSibling("." + standalone.getFileName() + ".~lock~"));
        return true;
    }

    /**
     * Says from now on that the member's log and database are in the directory beside the file.
     *
     * @param servers the servers of the cluster, their addresses by id
     * @throws OvsdbException "I/O error" when that fails, as all methods that save do
     */
    public synchronized void saveMembers(UuidAtom clusterId, SortedMap<UuidAtom, String> servers) {
        save(clusterId, header.serverId(), new ClusterHeader.Beside(servers, electionTimerMs, false));
    }

    /** Does nothing for a server that has not joined yet. */
    public synchronized void saveElectionTimer(long timerMs) {
        if (header.origin() instanceof ClusterHeader.Beside beside) {
            save(header.clusterId(), header.serverId(), new ClusterHeader.Beside(beside.servers(), timerMs, beside.left()));
            electionTimerMs = timerMs;
            saveIdentity();
        }
    }

    /** The server has left the cluster, for good. */
    public synchronized void saveLeft() {
        if (header.origin() instanceof ClusterHeader.Beside beside) {
            save(header.clusterId(), header.serverId(), new ClusterHeader.Beside(beside.servers(), electionTimerMs, true));
            saveIdentity();
        }
    }

    /** Names a new server from now on, which has the same address and is to join through the given addresses. */
    public synchronized void rejoin(UuidAtom clusterId, UuidAtom serverId, List<String> remoteAddresses) {
        save(clusterId, serverId, new ClusterHeader.Joining(remoteAddresses));
    }

    /** Keeps a member's {@link IdentityCopy} up to date. A failure is only logged, since the member runs without the copy. */
    public synchronized void saveIdentity() {
        if (header.origin() instanceof ClusterHeader.Beside) {
            IdentityCopy.save(directory(), record(header), disk);
        }
    }

    private void save(UuidAtom clusterId, UuidAtom serverId, ClusterHeader.Origin origin) {
        ClusterHeader next = new ClusterHeader(clusterId, serverId, header.name(), header.localAddress(), origin);
        if (next.equals(header)) {
            return;
        }
        try {
            replace(path, record(next), disk);
        } catch (IOException e) {
            throw IoErrors.of(name + ": write failed", e);
        }
        header = next;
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

    private static byte[] record(ClusterHeader header) {
        JsonWriter text = new JsonWriter().beginObject();
        text.name("cluster_id").value(header.clusterId().toString());
        text.name("local_address").value(header.localAddress());
        text.name("name").value(header.name());
        if (header.origin() instanceof ClusterHeader.Beside beside) {
            text.name("prev_servers").beginObject();
            beside.servers().forEach((id, address) -> text.uuidName(id.high(), id.low()).value(address));
            text.endObject();
            text.name("server_id").value(header.serverId().toString());
            text.name(EXTENSION).beginObject().name(ELECTION_TIMER).value(beside.electionTimerMs()).name(LEFT).value(beside.left()).endObject();
        } else {
            text.name("remote_addresses").beginArray();
            ((ClusterHeader.Joining) header.origin()).remoteAddresses().forEach(text::value);
            text.endArray().name("server_id").value(header.serverId().toString());
        }
        AppendBuffer record = new AppendBuffer(FileKind.CLUSTERED);
        record.add(text.endObject().toByteArray());
        return Arrays.copyOf(record.bytes(), record.length());
    }

    @Override
    public void close() {
        lock.close();
    }
}
