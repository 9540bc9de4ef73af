package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's log, without a member. */
class MemberLogTest {
    private static final int STEPS = 600;

    @TempDir
    Path directory;

    private final List<String> failures = new ArrayList<>();
    /** What the log must have behind the snapshot, by index. */
    private final TreeMap<Long, LogEntryProto> expected = new TreeMap<>();
    private Path current;
    private MemberLog log;
    private TermIndex snapshot = SnapshotStore.BEGINNING;
    private long term = 1;

    @BeforeEach
    void begin() throws IOException {
        current = prepare(directory);
        open();
    }

    /** Makes a new member's files; returns where its log will be. */
    static Path prepare(Path directory) throws IOException {
        Path current = Files.createDirectory(directory.resolve("current"));
        Files.writeString(current.resolve("raft-meta"), "#\n#as Ratis writes it\nterm=0\nvotedFor=\n");
        return current;
    }

    @AfterEach
    void end() throws IOException {
        log.close();
    }

    private void open() throws IOException {
        log = open(current, snapshot, failures::add);
    }

    static MemberLog open(Path current, TermIndex snapshot, Consumer<String> onFailure) throws IOException {
        Path directory = current.getParent();
        LogOutline outline = new LogOutline();
        List<LogSegment> segments = new LogCheck(outline, SyncedMark.read(directory), true).read(current, snapshot);
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        MemberLog log = new MemberLog(RaftGroupMemberId.valueOf(RaftPeerId.valueOf("one"), RaftGroupId.randomId()), properties, outline,
                new LogFiles(current, segments, SyncedMark.open(directory)), new VoteFile(directory, LogKind.DATABASE), onFailure, onFailure);
        log.onProposed(entry -> { }, entry -> { });
        log.open(snapshot.getIndex(), entry -> { });
        return log;
    }

    /** What was not synced is gone. */
    private void restart() throws IOException {
        expected.tailMap(log.getFlushIndex(), false).clear();
        log.close();
        open();
    }

    private long next() {
        return expected.isEmpty() ? snapshot.getIndex() + 1 : expected.lastKey() + 1;
    }

    private LogEntryProto expect(LogEntryProto.Builder body) {
        LogEntryProto entry = body.setTerm(term).setIndex(next()).build();
        expected.put(entry.getIndex(), entry);
        return entry;
    }

    private LogEntryProto data(int bytes) {
        return expect(LogEntryProto.newBuilder().setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                .setLogData(ByteString.copyFromUtf8("x".repeat(bytes)))));
    }

    private LogEntryProto members(String name) {
        return expect(LogEntryProto.newBuilder().setConfigurationEntry(RaftConfigurationProto.newBuilder()
                .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(name)))));
    }

    private void receive(List<LogEntryProto> entries) {
        CompletableFuture<Long> answer = log.append(entries).getFirst();
        assertFalse(answer.isDone(), "confirmed before it is on the disk");
        log.syncReceived();
        assertEquals(next() - 1, answer.getNow(null));
    }

    private void compact(long index) {
        log.updateCommitIndex(index, term, false);
        snapshot = TermIndex.valueOf(expected.get(index));
        expected.headMap(index, true).clear();
        log.purge(index);
    }

    private void install(TermIndex last) {
        LogEntryProto here = expected.get(last.getIndex());
        if (here == null || here.getTerm() != last.getTerm()) {
            expected.clear();
        }
        expected.headMap(last.getIndex(), true).clear();
        snapshot = last;
        log.offered(last);
        log.onSnapshotInstalled(last.getIndex());
    }

    private void assertWhole() throws IOException {
        assertEquals(next(), log.getNextIndex());
        for (LogEntryProto entry : expected.values()) {
            assertEquals(TermIndex.valueOf(entry), log.getTermIndex(entry.getIndex()));
            assertTrue(entry.equals(log.entry(entry.getIndex())), "entry " + entry.getIndex());
        }
        assertNull(log.entry(next()));
        assertEquals(List.of(), failures);
    }

    /** Mostly short ones; the long ones fill files. */
    private List<LogEntryProto> some(Random random) {
        List<LogEntryProto> entries = new ArrayList<>();
        for (int left = 1 + random.nextInt(random.nextInt(5) == 0 ? 80 : 3); left > 0; left--) {
            entries.add(data(random.nextInt(random.nextInt(25) == 0 ? EntryChunks.LIMIT_BYTES : 300)));
        }
        return entries;
    }

    private void step(Random random) throws IOException {
        long open = log.getLastCommittedIndex() + 1;
        long anyOpen = open + random.nextLong(next() - open + 1);
        switch (random.nextInt(9)) {
            case 0 -> some(random).forEach(log::appendEntry);
            case 1 -> assertTrue(log.sync(anyOpen));
            case 2 -> {
                List<LogEntryProto> again = new ArrayList<>(expected.tailMap(anyOpen).values());
                again.addAll(some(random));
                receive(again);
            }
            case 3, 4 -> {
                term++;
                expected.tailMap(anyOpen).clear();
                receive(List.of(members("one")));
                receive(some(random));
            }
            case 5, 6 -> {
                if (anyOpen <= log.getFlushIndex()) {
                    compact(anyOpen);
                }
            }
            case 7 -> {
                log.sync(next());
                install(anyOpen < next() && random.nextBoolean() ? TermIndex.valueOf(expected.get(anyOpen))
                        : TermIndex.valueOf(++term, anyOpen + random.nextInt(3)));
            }
            default -> restart();
        }
    }

    @Test
    void itHasWhatItWasGivenWhateverIsDoneToIt() throws IOException {
        Random random = new Random(Seed.of(MemberLogTest.class));
        for (int step = 0; step < STEPS; step++) {
            step(random);
            assertWhole();
        }
    }

    @Test
    void ratisReadsItsFiles() throws IOException {
        for (; term < 4; term++) {
            receive(List.of(members("one"), data(10), data(EntryChunks.LIMIT_BYTES), data(EntryChunks.LIMIT_BYTES)));
        }
        List<LogSegmentPath> files = MemberFiles.list(current).stream().map(LogSegmentPath::matchLogSegment).filter(Objects::nonNull)
                .sorted(Comparator.comparing(LogSegmentPath::getStartEnd)).toList();
        assertEquals(2, files.size());
        List<LogEntryProto> read = new ArrayList<>();
        for (LogSegmentPath file : files) {
            org.apache.ratis.server.raftlog.segmented.LogSegment.readSegmentFile(file.getPath().toFile(), file.getStartEnd(), RatisSettings.APPEND_SIZE,
                    CorruptionPolicy.EXCEPTION, null, read::add);
        }
        assertTrue(List.copyOf(expected.values()).equals(read));
    }

    @Test
    void twoSnapshotsReplaceAFileHoweverShortItIs() throws IOException {
        receive(List.of(data(1), data(1)));
        compact(2);
        receive(List.of(data(1)));
        compact(4);
        assertEquals(List.of(current.resolve("raft-meta")), MemberFiles.list(current).stream().filter(file -> !file.endsWith("log_4-4")).toList());
        restart();
        assertWhole();
    }

    @Test
    void aCommittedEntryIsNeverReplaced() throws IOException {
        LogEntryProto entry = data(1);
        receive(List.of(entry));
        log.updateCommitIndex(entry.getIndex(), term, false);
        assertThrows(IllegalStateException.class, () -> log.append(List.of(entry.toBuilder().setTerm(term + 1).build())));
        assertEquals(List.of("entry 2 is committed, but was about to be overwritten"), failures);
        failures.clear();
        restart();
        assertWhole();
    }

    @Test
    void aTermThatGoesBackEndsTheLog() {
        term = 5;
        receive(List.of(data(1)));
        assertThrows(IllegalStateException.class, () -> log.append(List.of(data(1).toBuilder().setTerm(4).build())));
        assertEquals(List.of("the election term decreased from 5 to 4 at entry 3"), failures);
    }

    @Test
    void anEntryIsNotReleasedBeforeItIsCommitted() {
        LogEntryProto entry = data(1);
        receive(List.of(entry));
        assertThrows(IllegalStateException.class, () -> log.checkReleasable(entry, term));
        assertTrue(failures.getFirst().startsWith("entry 2 is being applied, but the log is committed up to"), failures::toString);
    }

    @Test
    void ratisSeesMembersOnlyWhenTheyAreOthers() {
        List<LogEntryProto> entries = List.of(members("one"), data(1), members("one"), members("two"), members("one"));
        receive(entries);
        assertEquals(List.of(true, false, false, true, true), entries.stream().map(entry -> log.get(entry.getIndex()).hasConfigurationEntry()).toList());
    }

    @Test
    void damageThatComesWhileItRunsIsToldOnceAndEndsIt() throws IOException {
        receive(List.of(data(100)));
        restart();
        Path file = current.resolve("log_inprogress_2");
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(50);
            bytes.write('y');
        }
        assertThrows(IOException.class, () -> log.entry(2));
        log.appendEntry(data(1));
        assertFalse(log.sync(3));
        assertEquals(2, log.getFlushIndex());
        assertEquals(1, failures.size());
        assertTrue(failures.getFirst().startsWith(file + ": damaged at offset 8"), failures::toString);
    }

    @Test
    void aShorterVoteLeavesNothingOfALongerOne() throws IOException {
        log.persistMetadata(RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf(UuidAtom.of(1, 1).toString())));
        RaftStorageMetadata none = RaftStorageMetadata.valueOf(8, null);
        log.persistMetadata(none);
        restart();
        assertEquals(none, log.loadMetadata());
    }

    @Test
    void theSavedTermNeverGoesBack() throws IOException {
        log.persistMetadata(RaftStorageMetadata.valueOf(8, null));
        log.persistMetadata(RaftStorageMetadata.valueOf(7, null));
        restart();
        assertEquals(8, log.loadMetadata().getTerm());
    }
}
