package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.MemberDirectory;
import dev.understudy.cluster.file.MemberIdentity;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.cluster.file.Vote;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.wire.DeserializationGuard;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.Pace;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;

/** Reads a member that is stored in format version 1, and writes it as one file of version 2. */
public final class DirectoryExport {
    private final MemberIdentity identity;
    private final MemberSettings settings;
    private final Path directory;

    /**
     * @param file the file that names the member
     * @param wasMember whether that says that the member has taken part
     * @throws DamagedFileException when the directory is missing
     */
    public DirectoryExport(Path file, MemberIdentity identity, boolean wasMember) throws IOException {
        DeserializationGuard.enforce();
        ClusterHeader header = identity.header();
        Path place = MemberDirectory.of(file, header.serverId());
        this.identity = identity;
        this.settings = new MemberSettings(header.clusterId(), header.serverId(), header.localAddress(), place, place, wasMember,
                header.origin() instanceof ClusterHeader.Member member && member.servers().size() == 1, identity.electionTimerMs(), null);
        this.directory = settings.groupDirectory();
        if (Files.notExists(directory)) {
            throw new DamagedFileException(Files.notExists(place) ? place : directory, "is missing; it held this server's Raft log and votes");
        } else if (!Files.isDirectory(directory)) {
            throw new AccessDeniedException(directory.toString());
        }
    }

    /** Whether a server has a snapshot in a directory, though its file does not say so yet. */
    public static boolean hasSnapshot(Path file, ClusterHeader header) throws IOException {
        return latest(MemberDirectory.of(file, header.serverId()).resolve(header.clusterId().toString())) != null;
    }

    /** Null when there is none. */
    private static MatchResult latest(Path directory) throws IOException {
        return MemberFiles.list(directory.resolve("sm")).stream().map(path -> SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(path.getFileName().toString()))
                .filter(Matcher::matches).max(Comparator.comparingLong(name -> Long.parseLong(name.group(2)))).orElse(null);
    }

    /** Checks everything, and mends what a power cut has left. */
    void mend() throws IOException {
        MemberFiles.open(directory, settings, new LogOutline()).close();
    }

    /**
     * Finds what would keep the member from starting.
     *
     * @throws IOException when something is damaged or missing; it names the file
     */
    public void verify() throws IOException {
        MemberFiles.verify(directory, settings);
    }

    /** Writes the snapshot and as much of the log as can be read into an empty file. */
    public MemberLogFile write(Path target) throws IOException {
        MatchResult name = latest(directory);
        if (name == null) {
            throw new DamagedFileException(directory, "has no snapshot");
        }
        long term = Long.parseLong(name.group(1));
        long index = Long.parseLong(name.group(2));
        try (OutputStream out = Files.newOutputStream(target)) {
            Files.copy(directory.resolve("sm").resolve(name.group()), out);
        }
        EntryCodec codec = new EntryCodec(new Address(settings.address()));
        LogEntryProto members = members(term, index);
        MemberLogFile log = MemberLogFile.create(new LocalDisk(), target, term, index, members.toByteArray(), codec.servers(members), identity, Pace.full());
        try {
            for (LogSegment segment : LogSegment.in(directory.resolve("current"))) {
                for (LogEntryProto entry : entries(segment)) {
                    if (entry.getIndex() == log.lastIndex() + 1) {
                        codec.append(log, entry);
                    }
                }
            }
            return log;
        } catch (IOException e) {
            log.close();
            throw e;
        }
    }

    private static List<LogEntryProto> entries(LogSegment segment) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        LogFormat.readAll(Files.readAllBytes(segment.file()), segment.first(), found -> entries.add(found.entry()));
        return entries;
    }

    /** The members that Ratis has saved, or else those that the file names. The log overrides both. */
    private LogEntryProto members(long term, long index) throws IOException {
        Path saved = directory.resolve("current").resolve("raft-meta.conf");
        LogEntryProto entry = Files.exists(saved) ? LogEntryProto.parseFrom(Files.readAllBytes(saved)) : LogEntryProto.getDefaultInstance();
        if (entry.hasConfigurationEntry()) {
            return entry;
        } else if (identity.header().origin() instanceof ClusterHeader.Member member) {
            return EntryCodec.members(term, index, member.servers());
        }
        throw new DamagedFileException(saved, "is missing");
    }

    /** No vote when its file is damaged or missing: the data of such a member can be saved without it. */
    public Vote vote() throws IOException {
        VoteFile file = new VoteFile(directory, LogKind.DATABASE);
        RaftStorageMetadata vote = Files.exists(file.path()) ? file.read() : null;
        return vote == null ? Vote.NONE : FileLog.vote(vote);
    }
}
