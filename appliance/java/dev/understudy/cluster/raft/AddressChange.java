package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.ClusterAddress;
import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.EmbeddedSnapshot;
import dev.understudy.cluster.file.MemberIdentity;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Address;
import dev.understudy.store.record.CompactFile;
import dev.understudy.store.record.Pace;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/** Rewrites a stopped member's file with other addresses. The ids, the log and the vote stay as they are. */
public final class AddressChange {

    private static final int COPY_BYTES = 1 << 20;

    private final ClusterFile file;
    private final Map<UuidAtom, String> addresses;
    /** If only this member moves, its log must stay equal to the others', and the leader records the new address. */
    private final boolean rewritesLists;

    /**
     * @param file opened by {@link FileConversion}
     * @param addresses the new ones, by server id
     */
    public AddressChange(ClusterFile file, Map<UuidAtom, String> addresses) {
        this.file = file;
        this.addresses = addresses;
        this.rewritesLists = file.identity().isAlone() || !addresses.keySet().equals(Set.of(file.header().serverId()));
    }

    /**
     * Returns the identity that a member has with new addresses.
     *
     * @throws OvsdbException when the members could not work with them
     */
    public static MemberIdentity check(MemberIdentity member, Map<UuidAtom, String> addresses) {
        addresses.values().forEach(ClusterAddress::check);
        ClusterHeader header = member.header();
        SortedMap<UuidAtom, String> servers = new TreeMap<>(((ClusterHeader.Member) header.origin()).servers());
        servers.put(header.serverId(), header.localAddress());
        Map<UuidAtom, String> before = Map.copyOf(servers);
        servers.putAll(addresses);
        String own = servers.get(header.serverId());
        // A list that an earlier release has written names no methods, so a member assumes its own for all the others.
        boolean keepsMethods = before.keySet().stream().allMatch(id -> new Address(before.get(id)).method().equals(new Address(servers.get(id)).method()));
        Set<String> targets = new HashSet<>();
        for (String address : servers.values()) {
            if (!keepsMethods && !address.startsWith(new Address(own).method())) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, own + " and " + address + " use different connection methods; stop all members and "
                        + "name every member's new address in one \"ovsdb-tool change-cluster-address\" command on each file"
                        + ", or have each member leave and join again");
            } else if (!targets.add(new Address(address).target())) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, "two members would have the address " + address + "; give each member its own");
            }
        }
        return new MemberIdentity(new ClusterHeader(header.clusterId(), header.serverId(), header.name(), own, new ClusterHeader.Member(servers, null)),
                member.electionTimerMs(), member.hasMoved() || !own.equals(header.localAddress()));
    }

    /** Replaces the file in one step. */
    public void write() throws IOException {
        MemberIdentity identity = check(file.identity(), addresses);
        EntryCodec codec = new EntryCodec(new Address(identity.header().localAddress()));
        MemberLogFile old = file.log();
        EmbeddedSnapshot snapshot = old.snapshot();
        LogEntryProto members = moved(LogEntryProto.parseFrom(snapshot.members()));
        try {
            MemberLogFile next = MemberLogFile.create(file.disk(), copy(snapshot.layout()), snapshot.term(), snapshot.index(), members.toByteArray(),
                    codec.servers(members), identity, Pace.full());
            copyEntries(codec, old, next);
            file.convert(next, identity, file.vote(), false);
            file.saveCommitted(old.committed());
        } finally {
            Files.deleteIfExists(file.unfinished(FileConversion.ENDING));
        }
    }

    private Path copy(CompactFile snapshot) throws IOException {
        Path path = file.prepare(FileConversion.ENDING);
        try (FileChannel in = FileChannel.open(file.path()); OutputStream out = Files.newOutputStream(path)) {
            for (long offset = 0; offset < snapshot.lengthBytes(); offset += COPY_BYTES) {
                out.write(snapshot.readStandalone(in, offset, (int) Math.min(COPY_BYTES, snapshot.lengthBytes() - offset)));
            }
        }
        return path;
    }

    private void copyEntries(EntryCodec codec, MemberLogFile old, MemberLogFile next) throws IOException {
        try {
            while (next.lastIndex() < old.lastIndex()) {
                codec.append(next, moved(codec.read(old, next.lastIndex() + 1)));
            }
        } catch (IOException e) {
            next.close();
            throw e;
        }
    }

    private LogEntryProto moved(LogEntryProto entry) {
        if (!rewritesLists || !entry.hasConfigurationEntry()) {
            return entry;
        }
        RaftConfigurationProto.Builder members = entry.getConfigurationEntry().toBuilder();
        Stream.of(members.getPeersBuilderList(), members.getListenersBuilderList(), members.getOldPeersBuilderList(), members.getOldListenersBuilderList())
                .flatMap(List::stream).forEach(peer -> Optional.ofNullable(addresses.get(UuidAtom.parse(peer.getId().toStringUtf8())))
                        .ifPresent(address -> MemberSet.setAddress(peer, new Address(address))));
        return entry.toBuilder().setConfigurationEntry(members).build();
    }
}
