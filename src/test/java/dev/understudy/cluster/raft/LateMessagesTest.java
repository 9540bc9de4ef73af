package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cluster.file.ClusterCreator;
import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Caller;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.RefusedCallException;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.Pace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A delayed or repeated message never reverts the member list of a cluster's member or of a voter. The test plays the leader. */
class LateMessagesTest {
    private static final String SCHEMA = "{\"name\":\"D\",\"tables\":{\"T\":{\"columns\":{\"text\":{\"type\":\"string\"}}}}}";
    private static final String ADDRESS = "unix:follower";
    private static final UuidAtom LEADER = UuidAtom.of(1, 0);
    /** The follower never stands for election. */
    private static final long ELECTION_TIMER_MS = 3_600_000;
    private static final long TERM = 5;
    /** The index of the snapshot that the follower has received when a test begins. */
    private static final long START = 10_000;

    @TempDir
    Path directory;

    private final List<String> failures = new CopyOnWriteArrayList<>();
    private ClusterFile file;
    private MemberSettings settings;
    private Member follower;

    private final class Listener extends QuietListener {
        @Override
        public boolean begin(Path snapshot) throws IOException {
            Files.writeString(snapshot, "registers");
            return true;
        }

        @Override
        public void restored(Path snapshot, long term, long index) {}

        @Override
        public void committed(long term, long index, byte[] entry) {}

        @Override
        public void failed(String reason) {
            failures.add(reason);
        }
    }

    private void begin(LogKind kind) throws IOException {
        Path path = directory.resolve("d.db");
        new ClusterCreator(new FileLocks(), new LocalDisk(), new RandomUuids())
                .create(path, SchemaReader.read(SCHEMA.getBytes(StandardCharsets.UTF_8)), EphemeralColumns.NONE, null, ADDRESS, 0);
        file = ClusterFile.open(path, new FileLocks(), new LocalDisk());
        boolean isVoter = kind == LogKind.REGISTERS;
        settings = new MemberSettings(kind, file.header().clusterId(), file.header().serverId().toString(), ADDRESS, directory,
                isVoter ? directory.resolve("votes") : directory, isVoter ? null : file, false, Map.of(), ELECTION_TIMER_MS, null, Network.SOCKETS);
        start();
        assertEquals(InstallSnapshotResult.SUCCESS, send(snapshot(START)).getResult());
        assertMembersOf(START);
    }

    private void start() throws IOException {
        new FileConversion(file, new RandomUuids(), 1).open();
        follower = new Member(settings, new Listener(), Member.NOTHING_TOLD);
    }

    @AfterEach
    void end() throws IOException {
        follower.close();
        file.close();
        assertEquals(List.of(), failures);
    }

    /** An entry with a member list that no other index has. */
    private LogEntryProto members(long term, long index) {
        return EntryCodec.members(term, index,
                new TreeMap<>(Map.of(file.header().serverId(), ADDRESS, LEADER, "unix:leader", UuidAtom.of(2, index), "unix:third")));
    }

    /** Checks the list in memory and, by a restart, on the disk. */
    private void assertMembersOf(long index) throws IOException {
        Set<String> expected = Set.of(settings.self(), LEADER.toString(), UuidAtom.of(2, index).toString());
        assertEquals(expected, follower.members().voters().keySet());
        follower.close();
        start();
        assertEquals(expected, follower.members().voters().keySet(), "after a restart");
    }

    private RaftRpcRequestProto.Builder header() {
        return RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8(LEADER.toString())).setReplyId(ByteString.copyFromUtf8(settings.self()))
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(settings.group()));
    }

    /** The only part of a snapshot that ends at an index, sent in {@link #TERM}. */
    private InstallSnapshotRequestProto.Builder snapshot(long index) throws IOException {
        try (SnapshotParts parts = new SnapshotParts(follower.snapshots())) {
            InstallSnapshotRequestProto.Builder part = parts.next(InstallSnapshotRequestProto.getDefaultInstance()).toBuilder();
            part.getSnapshotChunkBuilder().setTermIndex(TermIndex.valueOf(TERM, index).toProto()).getFileChunksBuilder(0)
                    .setFilename("sm/snapshot." + TERM + "_" + index);
            return part.setServerRequest(header()).setLeaderTerm(TERM).setLastRaftConfigurationLogEntryProto(members(TERM, index));
        }
    }

    /** In an envelope that the gate admits in any term, so that the checks behind it are tested. */
    private byte[] seal(MessageLite request) throws IOException {
        return new Envelope("", "", 0, 0, new Envelope.Subject(settings.self(), Envelope.ANY_TERM, null)).seal(request);
    }

    private InstallSnapshotReplyProto send(InstallSnapshotRequestProto.Builder part) throws IOException {
        try (Caller caller = new Caller(new Address(ADDRESS), directory, null)) {
            return InstallSnapshotReplyProto.parseFrom(caller.call(Call.SNAPSHOT, seal(part.build())));
        }
    }

    /** Appends a member list after an entry of {@link #TERM}, without committing it. */
    private void append(long term, long index) throws IOException {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(term)
                .setPreviousLog(TermIndex.valueOf(TERM, index - 1).toProto()).addEntries(members(term, index)).setLeaderCommit(START).build();
        try (Caller caller = new Caller(new Address(ADDRESS), directory, null)) {
            AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(caller.call(Call.APPEND, seal(request)));
            assertEquals(AppendEntriesReplyProto.AppendResult.SUCCESS, reply.getResult());
            assertEquals(index, reply.getMatchIndex());
            assertEquals(index + 1, reply.getNextIndex());
            assertFalse(reply.getIsHearbeat());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotOfAnEarlierTermIsRefused(LogKind kind) throws IOException {
        begin(kind);
        append(TERM + 1, START + 1);
        for (long index : List.of(START, START + 2)) {
            InstallSnapshotReplyProto reply = send(snapshot(index));
            assertEquals(InstallSnapshotResult.NOT_LEADER, reply.getResult());
            assertEquals(TERM + 1, reply.getTerm());
            assertFalse(reply.getServerReply().getSuccess());
        }
        assertMembersOf(START + 1);
    }

    @ParameterizedTest
    @EnumSource
    void aRequestWithoutAnEnvelopeIsRefused(LogKind kind) throws IOException {
        begin(kind);
        byte[] bare = snapshot(START + 1).build().toByteArray();
        try (Caller caller = new Caller(new Address(ADDRESS), directory, null)) {
            String reason = assertThrows(RefusedCallException.class, () -> caller.call(Call.SNAPSHOT, bare)).getMessage();
            assertTrue(reason.contains("does not state its sender's run"), reason);
        }
        assertMembersOf(START);
    }

    @ParameterizedTest
    @EnumSource
    void anOlderSnapshotOfTheSameTermChangesNothing(LogKind kind) throws IOException {
        begin(kind);
        assertEquals(InstallSnapshotResult.ALREADY_INSTALLED, send(snapshot(START - 1)).getResult());
        assertMembersOf(START);
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotOfEntriesThatTheLogHasChangesNothing(LogKind kind) throws IOException {
        begin(kind);
        append(TERM, START + 1);
        append(TERM, START + 2);
        assertTrue(send(snapshot(START + 1)).getServerReply().getSuccess());
        assertMembersOf(START + 2);
    }

    /** A snapshot that a 0.1.0 build has stored can have a list that lies beyond it. */
    @Test
    void aCompactionKeepsTheLoggedListAndNotOneBeyondTheLog() throws IOException {
        begin(LogKind.DATABASE);
        send(snapshot(START + 1).setLastRaftConfigurationLogEntryProto(members(TERM, START + 100)));
        append(TERM, START + 2);
        try (Snapshots.Source old = follower.snapshots().openLatest()) {
            assertTrue(follower.snapshots().write(TermIndex.valueOf(TERM, START + 2), Pace.full(),
                    path -> Files.write(path, old.read(0, (int) old.lengthBytes()))));
        }
        assertMembersOf(START + 2);
    }

    @Test
    void aVoterThatSavedOnlyTheSnapshotTakesTheListFromTheNextAttempt() throws IOException {
        begin(LogKind.REGISTERS);
        send(snapshot(START + 1).clearLastRaftConfigurationLogEntryProto());
        assertMembersOf(START);
        send(snapshot(START + 1));
        assertMembersOf(START + 1);
    }

    @ParameterizedTest
    @EnumSource
    void aLatePartOfAFinishedTransferIsNoFault(LogKind kind) throws IOException {
        begin(kind);
        InstallSnapshotRequestProto.Builder part = snapshot(START).clearLastRaftConfigurationLogEntryProto();
        part.getSnapshotChunkBuilder().setRequestIndex(3).setDone(false);
        assertEquals(3, send(part).getRequestIndex());
        assertMembersOf(START);
    }

    @ParameterizedTest
    @EnumSource
    void aNotificationOrASnapshotOfAnotherClusterIsRefused(LogKind kind) throws IOException {
        begin(kind);
        InstallSnapshotRequestProto.Builder notification = snapshot(START - 1).setNotification(InstallSnapshotRequestProto.NotificationProto.newBuilder());
        assertThrows(IOException.class, () -> send(notification));
        InstallSnapshotRequestProto.Builder foreign = snapshot(START - 1);
        foreign.getServerRequestBuilder().getRaftGroupIdBuilder().setId(ByteString.copyFromUtf8("another cluster!"));
        assertThrows(IOException.class, () -> send(foreign));
        assertMembersOf(START);
    }

    @ParameterizedTest
    @EnumSource
    void repeatedEntriesKeepALaterListAndConflictingOnesReplaceIt(LogKind kind) throws IOException {
        begin(kind);
        append(TERM, START + 1);
        append(TERM, START + 2);
        append(TERM, START + 1);
        assertMembersOf(START + 2);
        append(TERM + 1, START + 1);
        assertMembersOf(START + 1);
    }
}
