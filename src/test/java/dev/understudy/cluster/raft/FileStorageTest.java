package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cluster.file.ClusterCreator;
import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.MemberHint;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Network;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.EphemeralColumns;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.SnapshotWriter;
import dev.understudy.support.Program;
import dev.understudy.support.Seed;
import dev.understudy.support.ServerKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's log in its database file, without a member. */
class FileStorageTest {
    private static final int STEPS = 300;
    private static final String SCHEMA = "{\"name\":\"D\",\"tables\":{\"T\":{\"isRoot\":true,\"columns\":{\"text\":{\"type\":\"string\"}}}}}";

    @TempDir
    Path directory;

    private final List<String> failures = new ArrayList<>();
    /** What the log must have behind the snapshot, by index. */
    private final TreeMap<Long, LogEntryProto> expected = new TreeMap<>();
    /** The position after each entry that is complete, and after the snapshot. */
    private final TreeMap<Long, Position> positions = new TreeMap<>();
    private final LogListener listener = (LogListener) Proxy.newProxyInstance(LogListener.class.getClassLoader(), new Class<?>[] {LogListener.class},
            (proxy, method, arguments) -> null);
    private Path path;
    private ClusterFile file;
    private FileStorage storage;
    private MemberLog log;
    private long snapshot;
    private long term = 1;
    private long rows;

    @BeforeEach
    void begin() throws IOException {
        path = directory.resolve("d.db");
        new ClusterCreator(new FileLocks(), new LocalDisk(), new RandomUuids())
                .create(path, SchemaReader.read(SCHEMA.getBytes(StandardCharsets.UTF_8)), EphemeralColumns.NONE, null, "unix:one", 0);
        open();
        positions.put(snapshot, file.log().snapshot().layout().position());
    }

    @AfterEach
    void end() throws IOException {
        log.close();
        file.close();
    }

    private void open() throws IOException {
        file = ClusterFile.open(path, new FileLocks(), new LocalDisk());
        new FileConversion(file, new RandomUuids(), 1).open();
        MemberSettings settings = new MemberSettings(LogKind.DATABASE, file.header().clusterId(), file.header().serverId().toString(), "unix:one", directory,
                directory, file, true, Map.of(), 1_000, null, Network.SOCKETS);
        storage = new FileStorage(settings, listener);
        storage.started();
        log = new MemberLog(RaftGroupMemberId.valueOf(RaftPeerId.valueOf(settings.self()), settings.group()), RatisSettings.properties(settings, directory),
                storage.outline(), storage.log(), storage.votes(), failures::add, failures::add);
        snapshot = storage.snapshots().latest().getIndex();
        log.open(snapshot, entry -> { });
    }

    private void restart() throws IOException {
        end();
        open();
    }

    private long next() {
        return expected.isEmpty() ? snapshot + 1 : expected.lastKey() + 1;
    }

    /** Appends an entry of some transactions, which counts only if it was made for the present term. */
    private void receive(long madeInTerm, int transactions, int textBytes) {
        Position before = positions.lastEntry().getValue();
        HashChain chain = new HashChain(before);
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        for (int i = 0; i < transactions; i++) {
            byte[] record = ("{\"T\":{\"" + UuidAtom.of(1, ++rows) + "\":{\"text\":\"" + "é]".repeat(textBytes / 3) + "\"}}}").getBytes(StandardCharsets.UTF_8);
            chain.advance(record, 0, record.length);
            records.writeBytes(record);
            records.write('\n');
        }
        List<Entry.Reply> replies = List.of(new Entry.Reply("origin", rows, "{\"id\":\"\\\"é\\n\"}".getBytes(StandardCharsets.UTF_8)));
        List<LogEntryProto> pieces = new ArrayList<>();
        for (ByteString piece : EntryChunks.split(
                new Entry.Transactions(madeInTerm, before.id(), chain.position().id(), replies, records.toByteArray(), 0, records.size()).encode())) {
            pieces.add(LogEntryProto.newBuilder().setTerm(term).setIndex(next()).setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                    .setLogData(piece)).build());
            expected.put(next(), pieces.getLast());
        }
        positions.put(next() - 1, madeInTerm == term ? chain.position() : before);
        append(pieces);
    }

    private void append(List<LogEntryProto> entries) {
        log.append(entries);
        log.syncReceived();
    }

    /** A new leader replaces the entries from an index on. */
    private void beginTerm(long index) throws IOException {
        log.persistMetadata(RaftStorageMetadata.valueOf(++term, null));
        expected.tailMap(index).clear();
        positions.tailMap(index).clear();
        expected.put(index, EntryCodec.members(term, index, ((ClusterHeader.Member) file.header().origin()).servers()));
        positions.put(index, positions.lastEntry().getValue());
        append(List.of(expected.get(index)));
    }

    /** The snapshot has the position, but not the rows, which no later entry touches. */
    private void compact(long index, Runnable meanwhile) throws IOException {
        log.updateCommitIndex(index, term, false);
        assertTrue(storage.snapshots().write(TermIndex.valueOf(expected.get(index)), Pace.full(), target -> {
            try (FileChannel out = FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
                new SnapshotWriter(out).write(SchemaReader.read(SCHEMA.getBytes(StandardCharsets.UTF_8)), (text, afterRow) -> { }, positions.get(index),
                        "x".repeat((int) (rows % 1_000)), 0, 1);
            }
            meanwhile.run();
        }));
        snapshot = index;
        expected.headMap(index, true).clear();
        log.purge(index);
    }

    private void assertWhole() throws IOException {
        assertEquals(next(), log.getNextIndex());
        for (LogEntryProto entry : expected.values()) {
            LogEntryProto stored = storage.log().read(entry.getIndex());
            assertEquals(TermIndex.valueOf(entry), TermIndex.valueOf(stored));
            assertEquals(entry.getConfigurationEntry(), stored.getConfigurationEntry());
            assertTrue(entry.getStateMachineLogEntry().getLogData().equals(stored.getStateMachineLogEntry().getLogData()), "entry " + entry.getIndex());
        }
        assertEquals(List.of(), failures);
    }

    private void step(Random random) throws IOException {
        long open = log.getLastCommittedIndex() + 1;
        long anyOpen = open + random.nextLong(next() - open + 1);
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> receive(term, random.nextInt(4), random.nextInt(random.nextInt(20) == 0 ? EntryChunks.LIMIT_BYTES : 300));
            case 3 -> receive(term - 1, 2, 10);
            case 4 -> beginTerm(anyOpen);
            case 5, 6 -> {
                Long index = positions.ceilingKey(anyOpen);
                if (index != null) {
                    compact(index, () -> receive(term, 2, 10));
                }
            }
            default -> restart();
        }
    }

    /** How many rows Open vSwitch's tool finds in the file, which must also pass its check. */
    private long rowsSeenByOpenVswitch() throws IOException {
        Path standalone = directory.resolve("standalone.db");
        Files.deleteIfExists(standalone);
        Program.of(ServerKind.PEER.tool(), "check-cluster", path.toString()).output();
        Program.of(ServerKind.PEER.tool(), "cluster-to-standalone", standalone.toString(), path.toString()).output();
        String found = Program.of(ServerKind.PEER.tool(), "query", standalone.toString(),
                "[\"D\",{\"op\":\"select\",\"table\":\"T\",\"where\":[],\"columns\":[\"_uuid\"]}]").output();
        return Pattern.compile("_uuid").matcher(found).results().count();
    }

    @Test
    void itHasWhatItWasGivenAndOpenVswitchReadsTheTransactionsThatCount() throws IOException {
        Random random = new Random(Seed.of(FileStorageTest.class));
        beginTerm(next());
        for (int step = 0; step < STEPS; step++) {
            step(random);
            assertWhole();
            if (step % 10 == 0 && !file.log().hasReplacedData()) {
                assertEquals(positions.lastEntry().getValue().index() - positions.get(snapshot).index(), rowsSeenByOpenVswitch());
            }
        }
    }

    /** The hint is of before the last entry, as it is when the power is cut during that write. */
    @Test
    void aPowerCutAtAnyByteOfAnEntryDropsThatEntryOnly() throws IOException {
        beginTerm(next());
        receive(term, 1, 10);
        byte[] hint = Files.readAllBytes(MemberHint.of(path));
        long synced = Files.size(path);
        receive(term, 2, 10);
        byte[] whole = Files.readAllBytes(path);
        expected.pollLastEntry();
        for (long length = synced; length < whole.length; length += 7) {
            end();
            Files.write(path, Arrays.copyOf(whole, (int) length));
            Files.write(MemberHint.of(path), hint);
            open();
            assertWhole();
            assertEquals(synced, Files.size(path));
        }
    }

    @Test
    void noChangedByteGoesUnnoticed() throws IOException {
        beginTerm(next());
        receive(term, 2, 10);
        log.persistMetadata(RaftStorageMetadata.valueOf(term + 1, RaftPeerId.valueOf(file.header().serverId().toString())));
        end();
        byte[] whole = Files.readAllBytes(path);
        for (int offset = 0; offset < whole.length; offset += 3) {
            byte[] damaged = whole.clone();
            damaged[offset] ^= 1;
            Files.write(path, damaged);
            assertThrows(DamagedFileException.class, this::open, "at offset " + offset);
            file.close();
            assertArrayEquals(damaged, Files.readAllBytes(path));
        }
    }

    @Test
    void theVoteAndTheCommitIndexOutliveACompactionAndARestart() throws IOException {
        beginTerm(next());
        RaftStorageMetadata vote = RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(UuidAtom.of(1, 1).toString()));
        log.persistMetadata(vote);
        log.persistMetadata(RaftStorageMetadata.valueOf(term - 1, null));
        compact(next() - 1, () -> receive(term, 3, 10));
        long committed = next() - 1;
        receive(term, 1, 10);
        log.updateCommitIndex(committed, term, false);
        restart();
        assertEquals(vote, log.loadMetadata());
        assertEquals(committed, log.getLastCommittedIndex());
    }
}
