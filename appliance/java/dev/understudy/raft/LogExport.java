package dev.understudy.raft;

import dev.understudy.clusterfile.ClusterFile;
import dev.understudy.clusterfile.ClusterHeader;
import dev.understudy.clusterfile.ClusterLogWriter;
import dev.understudy.rpc.Address;
import dev.understudy.rpc.QuietGrpc;
import dev.understudy.schema.ErrorTag;
import dev.understudy.schema.OvsdbException;
import dev.understudy.value.UuidAtom;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/** Writes what a member has on its disk, committed or not, as a clustered file of Open vSwitch, for programs that look at such files. The member may run. */
public final class LogExport {
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    private final ClusterHeader member;
    private final Path directory;
    private final EntryChunks chunks = new EntryChunks();
    private ClusterLogWriter writer;

    private LogExport(ClusterHeader member, Path directory) {
        this.member = member;
        this.directory = directory;
    }

    /**
     * Writes the file.
     *
     * @param file the file that names the member's database
     * @param header what that says
     * @throws OvsdbException when there is nothing of the member, or it is damaged
     */
    public static void write(Path file, ClusterHeader header, Path target) throws IOException {
        QuietGrpc.settle();
        try {
            new LogExport(header, directory(file, header)).write(target);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static Path directory(Path file, ClusterHeader header) {
        Path directory = ClusterFile.directory(file).resolve(header.serverId().toString()).resolve(header.clusterId().toString());
        if (!Files.isDirectory(directory)) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, directory + ": is missing, and with it what the server has of the database");
        }
        return directory;
    }

    /**
     * Finds what would keep the member from starting; one that runs has looked by itself.
     *
     * @throws IOException when something is damaged or missing; it names the file
     */
    public static void verify(Path file, ClusterHeader header) throws IOException {
        Path directory = directory(file, header);
        if (header.origin() instanceof ClusterHeader.Beside beside && !isInUse(directory.resolve("in_use.lock"))) {
            boolean isAlone = beside.servers().size() == 1;
            try {
                MemberFiles.verify(directory, new MemberSettings(header.clusterId(), header.serverId(), header.localAddress(), directory, directory.getParent(),
                        true, isAlone, beside.electionTimerMs(), null));
            } catch (DamagedFileException e) {
                throw new IOException(e.withAdvice(), e);
            }
        }
    }

    /** An index that no entry of the member's log exceeds. The names of its files tell where each begins, and an entry takes more than a byte. */
    public static long indexBound(Path file, ClusterHeader header) throws IOException {
        Path directory = directory(file, header);
        long bound = 0;
        for (LogSegment segment : LogSegment.in(directory.resolve("current"))) {
            bound = Math.max(bound, segment.first() + Files.size(segment.file()));
        }
        for (Path snapshot : MemberFiles.list(directory.resolve("sm"))) {
            Matcher name = SNAPSHOT.matcher(snapshot.getFileName().toString());
            bound = name.matches() ? Math.max(bound, Long.parseLong(name.group(2))) : bound;
        }
        return bound;
    }

    private static boolean isInUse(Path lock) throws IOException {
        if (!Files.exists(lock)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE); FileLock held = channel.tryLock()) {
            return held == null;
        }
    }

    private void write(Path target) throws IOException {
        Path snapshot = latest(MemberFiles.list(directory.resolve("sm")));
        Matcher name = SNAPSHOT.matcher(snapshot.getFileName().toString());
        name.matches();
        long first = Long.parseLong(name.group(2)) + 1;
        try (ClusterLogWriter out = new ClusterLogWriter(target, member, servers(), snapshot, Math.max(1, Long.parseLong(name.group(1))))) {
            writer = out;
            for (LogSegment segment : LogSegment.in(directory.resolve("current"))) {
                // The end of the last one may be on its way to the disk.
                LogFormat.readAll(Files.readAllBytes(segment.file()), segment.first(), found -> add(found.entry(), first));
            }
            writeTerm();
            if (member.origin() instanceof ClusterHeader.Beside beside && beside.left()) {
                out.writeLeft();
            }
        }
    }

    /** Without it the log of a server that has just been compacted would look as if it had never been in a cluster. */
    private void writeTerm() throws IOException {
        RaftStorageMetadata vote = new VoteFile(directory, LogKind.DATABASE).read();
        // Whoever saves what is left of a damaged member can do without.
        if (vote != null) {
            writer.writeTerm(vote.getTerm(), UuidAtom.parse(vote.getVotedFor().toString()));
        }
    }

    private Path latest(List<Path> files) {
        return files.stream().filter(path -> SNAPSHOT.matcher(path.getFileName().toString()).matches())
                .max(Comparator.comparingLong(path -> Long.parseLong(path.getFileName().toString().replaceAll(".*_", ""))))
                .orElseThrow(() -> new OvsdbException(ErrorTag.OVSDB_ERROR, directory + ": the server has not got the database yet"));
    }

    /** The servers that the member knows to be in the cluster; of one that was removed, those before that. */
    private SortedMap<UuidAtom, String> servers() throws IOException {
        SortedMap<UuidAtom, String> servers = new TreeMap<>();
        if (member.origin() instanceof ClusterHeader.Beside beside) {
            servers.putAll(beside.servers());
        }
        Path file = directory.resolve("current").resolve("raft-meta.conf");
        if (Files.exists(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                SortedMap<UuidAtom, String> last = new TreeMap<>();
                for (RaftPeerProto peer : LogEntryProto.parseFrom(in).getConfigurationEntry().getPeersList()) {
                    last.put(UuidAtom.parse(peer.getId().toStringUtf8()), Address.text(member.localAddress().startsWith("ssl:"), peer.getAddress()));
                }
                if (last.containsKey(member.serverId())) {
                    return last;
                }
            }
        }
        return servers;
    }

    private void add(LogEntryProto proto, long first) {
        if (proto.getIndex() < first || !proto.hasStateMachineLogEntry()) {
            return;
        }
        byte[] text = chunks.add(proto.getTerm(), proto.getStateMachineLogEntry().getLogData());
        Entry entry = text == null ? null : Entry.decode(text);
        try {
            if (entry != null && entry.follows(proto.getTerm(), writer.id())) {
                switch (entry) {
                    case Entry.Transactions all -> writer.write(all.term(), all.text(), all.from(), all.to());
                    case Entry.Conversion conversion -> writer.writeConversion(conversion.term(), conversion.schema());
                    case Entry.ElectionTimer timer -> { }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
