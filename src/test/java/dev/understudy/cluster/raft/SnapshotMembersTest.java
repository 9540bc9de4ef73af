package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.cluster.file.ClusterCreator;
import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Caller;
import dev.understudy.net.rpc.Network;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.Pace;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The member list that a real leader sends with its snapshot. The other servers are listeners, so no test depends on who wins an election. */
class SnapshotMembersTest {
    private static final String SCHEMA = "{\"name\":\"D\",\"tables\":{\"T\":{\"columns\":{\"text\":{\"type\":\"string\"}}}}}";
    private static final long ELECTION_TIMER_MS = 3_600_000;

    @TempDir
    Path directory;

    private final List<Server> servers = new ArrayList<>();
    private Server leader;

    private final class Server extends QuietListener {
        final List<Set<String>> lists = new CopyOnWriteArrayList<>();
        final ClusterFile file;
        final MemberSettings settings;
        final String id;
        volatile Member member;
        volatile boolean isLeading;
        volatile CompletableFuture<Void> started;
        /** The leader is cut off as soon as this server has installed this snapshot. The field is then cleared. */
        volatile TermIndex awaitedSnapshot;

        /** The first server founds the cluster. A null id stands for a new one. */
        Server(LogKind kind, String name, UuidAtom serverId) throws IOException {
            Path path = directory.resolve(name + ".db");
            String address = "unix:" + name;
            ClusterCreator creator = new ClusterCreator(new FileLocks(), new LocalDisk(), new RandomUuids());
            if (leader == null) {
                creator.create(path, SchemaReader.read(SCHEMA.getBytes(StandardCharsets.UTF_8)), EphemeralColumns.NONE, null, address, 0);
            } else {
                creator.join(path, "D", address, List.of(leader.settings.address()), leader.settings.cluster(), serverId);
            }
            file = ClusterFile.open(path, new FileLocks(), new LocalDisk());
            id = file.header().serverId().toString();
            boolean isVoter = kind == LogKind.REGISTERS;
            settings = new MemberSettings(kind, file.header().clusterId(), id, address, directory, isVoter ? directory.resolve(name + ".votes") : directory,
                    isVoter ? null : file, false, leader == null ? Map.of(id, address) : Map.of(), ELECTION_TIMER_MS, null, Network.SOCKETS);
            start();
            servers.add(this);
        }

        void start() throws IOException {
            isLeading = false;
            started = new CompletableFuture<>();
            new FileConversion(file, new RandomUuids(), 1).open();
            member = new Member(settings, this, Member.NOTHING_TOLD);
            Waiting.until("the founder leads", () -> isLeading || !settings.isAlone());
            started.complete(null);
        }

        void restart() throws IOException {
            member.close();
            start();
        }

        @Override
        public boolean begin(Path snapshot) throws IOException {
            if (settings.isAlone()) {
                Files.writeString(snapshot, "registers");
            }
            return settings.isAlone();
        }

        @Override
        public void leads(long term) {
            isLeading = true;
        }

        @Override
        public void membersChanged(SortedMap<String, String> members) {
            if (awaitedSnapshot != null && member.log().getSnapshotIndex() == awaitedSnapshot.getIndex()) {
                leader.started.join();
                leader.member.disconnect();
                awaitedSnapshot = null;
            }
            lists.add(members.keySet());
        }

        @Override
        public void restored(Path snapshot, long term, long index) {}

        @Override
        public void committed(long term, long index, byte[] entry) {}

        @Override
        public void failed(String reason) {}
    }

    @AfterEach
    void end() throws IOException {
        for (Server server : servers) {
            server.member.close();
            server.file.close();
        }
    }

    private Server join(String name, UuidAtom id) throws IOException {
        Server joiner = new Server(leader.settings.kind(), name, id);
        leader.member.change(leader.member.members().with(joiner.id, joiner.settings.address(), false));
        Waiting.until(name + " is a member", () -> joiner.member.newestMembers() == leader.member.newestMembers());
        return joiner;
    }

    private void remove(Server server) throws IOException {
        server.member.close();
        leader.member.change(leader.member.members().without(server.id));
    }

    private LogEntryProto write() throws IOException {
        long index = leader.member.propose(leader.member.term(), Entry.barrier().encode());
        Waiting.until("the entry is applied", () -> leader.member.delivery().delivered() >= index);
        return leader.member.log().entry(index);
    }

    private TermIndex compact() throws IOException {
        TermIndex last = TermIndex.valueOf(write());
        try (Snapshots.Source old = leader.member.snapshots().openLatest()) {
            leader.member.compact(last.getTerm(), last.getIndex(), Pace.full(), path -> Files.write(path, old.read(0, (int) old.lengthBytes())));
        }
        return last;
    }

    /** Sends an entry in the leader's name. */
    private void append(Server server, TermIndex previous, LogEntryProto entry) throws IOException {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(server.member.term()).setPreviousLog(previous.toProto())
                .addEntries(entry).setServerRequest(RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8(leader.id))
                        .setReplyId(ByteString.copyFromUtf8(server.id)).setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(server.settings.group()))).build();
        byte[] sealed = new Envelope("", "", 0, 0, new Envelope.Subject(server.settings.self(), Envelope.ANY_TERM, null)).seal(request);
        try (Caller caller = new Caller(new Address(server.settings.address()), server.settings.runDirectory(), null)) {
            // A member refuses entries until the installation of its snapshot has ended.
            Waiting.until("the entry is accepted",
                    () -> AppendEntriesReplyProto.parseFrom(caller.call(Call.APPEND, sealed)).getMatchIndex() == entry.getIndex());
        }
    }

    @ParameterizedTest
    @CsvSource({"DATABASE,false", "DATABASE,true", "REGISTERS,false", "REGISTERS,true"})
    void anInterruptedCatchUpLeavesTheListInForceAtTheSnapshot(LogKind kind, boolean changesLater) throws IOException {
        leader = new Server(kind, "a", null);
        Server lagging = join("b", null);
        lagging.member.close();
        Server added = join("c", null);
        MemberSet expected = leader.member.members();
        TermIndex snapshot = compact();
        LogEntryProto first = write();
        LogEntryProto second = write();
        if (changesLater) {
            remove(added);
        }
        leader.member.close();
        lagging.start();
        lagging.awaitedSnapshot = snapshot;
        leader.start();
        Waiting.until("the snapshot has arrived", () -> lagging.awaitedSnapshot == null);

        append(lagging, snapshot, first);
        assertEquals(expected, lagging.member.members());
        lagging.restart();
        append(lagging, TermIndex.valueOf(first), second);
        assertEquals(expected, lagging.member.members(), "after a restart");
    }

    @ParameterizedTest
    @EnumSource
    void aServerThatReturnsWithItsOldIdIsNotToldThatItIsAMemberAlready(LogKind kind) throws IOException {
        leader = new Server(kind, "a", null);
        Server removed = join("b", null);
        compact();
        remove(removed);
        leader.restart();
        assertFalse(join("c", UuidAtom.parse(removed.id)).lists.getFirst().contains(removed.id));
    }

    /** Each letter is a voter. */
    private static LogEntryProto list(long term, long index, String old, String current) {
        RaftConfigurationProto.Builder members = RaftConfigurationProto.newBuilder();
        old.chars().forEach(id -> members.addOldPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(Character.toString(id)))));
        current.chars().forEach(id -> members.addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(Character.toString(id)))));
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index).setConfigurationEntry(members).build();
    }

    @Test
    void aChangeCountsOnlyIfItBeganWithinTheSnapshot() {
        TermIndex snapshot = TermIndex.valueOf(2, 10);
        assertEquals(list(2, 10, "", "ab"), SnapshotMembers.inForce(snapshot, list(2, 12, "", "abc"), list(2, 11, "ab", "abc")));
        assertEquals(list(2, 10, "ab", "abc"), SnapshotMembers.inForce(snapshot, null, list(3, 11, "ab", "abc")));
        assertEquals(list(2, 10, "", "abc"), SnapshotMembers.inForce(snapshot, null, list(2, 11, "", "abc")));
        assertEquals(list(2, 9, "ab", "abc"), SnapshotMembers.inForce(snapshot, list(2, 9, "ab", "abc"), list(2, 11, "", "abc")));
    }
}
