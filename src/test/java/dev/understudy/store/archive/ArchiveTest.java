package dev.understudy.store.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.Row;
import dev.understudy.data.engine.Transaction;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import dev.understudy.support.Seed;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An archive of many segments and snapshots, written on a simulated clock. */
class ArchiveTest {
    private static final DatabaseSchema SCHEMA = SchemaReader.read("""
            {"name":"T","tables":{"t":{"isRoot":true,"indexes":[["name"]],"columns":{"name":{"type":"string"},"n":{"type":"integer"},
            "set":{"type":{"key":"integer","min":0,"max":"unlimited"}},"map":{"type":{"key":"integer","value":"integer","min":0,"max":"unlimited"}}}}}}
            """.getBytes(StandardCharsets.UTF_8));
    private static final TableSchema TABLE = SCHEMA.table("t");
    private static final int TRANSACTIONS = 300;
    private static final long STEP_MS = TimeUnit.MINUTES.toMillis(10);
    private static final ArchiveLimits AMPLE = new ArchiveLimits(TimeUnit.DAYS.toMillis(3), 1L << 30);
    private static final BackupPlace REMOTE = new BackupPlace("r:");

    @TempDir
    Path directory;

    private final Random random = new Random(Seed.of(ArchiveTest.class));
    private final Database database = new Database(SCHEMA, new RandomUuids());
    private final List<String> ids = new ArrayList<>();
    private final List<Map<UuidAtom, List<Datum>>> states = new ArrayList<>();
    private long nowMs = STEP_MS;
    private long jumpMs;

    private void write(ArchiveLimits limits) throws IOException {
        while (ids.size() < TRANSACTIONS) {
            try (ArchiveWriter writer = new ArchiveWriter(directory, limits, () -> nowMs + jumpMs, () -> nowMs)) {
                if (writer.isEmpty()) {
                    writer.begin(Segment.Start.FIRST, UuidAtom.ZERO, nowMs, SCHEMA, rows(), Pace.full());
                }
                for (int left = random.nextInt(40); left > 0; left--) {
                    append(writer);
                }
            }
        }
    }

    private PastRows rows() {
        return new PastRows(database.snapshot(), List.of(), Pace.full());
    }

    private void append(ArchiveWriter writer) throws IOException {
        Changes changes = change();
        nowMs += STEP_MS;
        if (!changes.isEmpty()) {
            UuidAtom id = UuidAtom.of(random.nextLong(), random.nextLong());
            ids.add(TransactionId.of(id));
            states.add(state(Contents.of(database.snapshot())));
            writer.append(id, ids.getLast(), new Provenance(nowMs, "", ""), RowDelta.of(changes));
            writer.flush();
        }
        if (writer.needsSnapshot(0)) {
            writer.beginSnapshot(rows()).write(Pace.full());
        }
    }

    /** Rows come back under their UUIDs, as after an undo. */
    private Changes change() {
        Transaction transaction = new Transaction(database);
        random.ints(0, 8).distinct().limit(2).mapToObj(number -> UuidAtom.of(7, number)).forEach(uuid -> {
            Row row = database.row(TABLE, uuid);
            Datum[] columns = row != null ? row.copyColumns() : TABLE.columns().stream().map(ColumnSchema::defaultDatum).toArray(Datum[]::new);
            Atom[] few = random.ints(random.nextInt(4), 0, 5).distinct().sorted().mapToObj(IntegerAtom::of).toArray(Atom[]::new);
            columns[TABLE.column("name").index()] = StringAtom.of("row" + uuid.low());
            switch (random.nextInt(3)) {
                case 0 -> columns[TABLE.column("n").index()] = IntegerAtom.of(random.nextInt(3));
                case 1 -> columns[TABLE.column("set").index()] = AtomSet.ofSorted(few, few.length);
                default -> columns[TABLE.column("map").index()] = AtomMap.ofSortedPairs(
                        Stream.of(few).flatMap(key -> Stream.of(key, IntegerAtom.of(random.nextInt(2)))).toArray(Atom[]::new));
            }
            if (row == null) {
                transaction.insert(TABLE, uuid, columns);
            } else if (random.nextInt(8) == 0) {
                transaction.delete(TABLE, uuid);
            } else {
                transaction.modify(TABLE, uuid, columns);
            }
        });
        return transaction.commit();
    }

    private static Map<UuidAtom, List<Datum>> state(Contents contents) {
        Map<UuidAtom, List<Datum>> rows = new HashMap<>();
        contents.forEachRow(table -> true, (table, row) -> assertNull(rows.put(row.uuid(), List.of(row.copyColumns()))));
        return rows;
    }

    private static Contents restore(Archive archive, String id) {
        return PastContents.open(archive, archive.find(id).after(), new RowParser(SCHEMA));
    }

    private static long hash(Contents contents) {
        AtomicLong sum = new AtomicLong();
        contents.forEachRow(table -> true, (table, row) -> sum.addAndGet(new RowHash().of(table, row)));
        return sum.get();
    }

    private List<Path> files(String ending) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
        }
    }

    @Test
    void everyPointIsRestoredAndAnyTwoAreCompared() throws IOException {
        write(AMPLE);
        Archive archive = Archive.open(directory);
        assertTrue(files(".snapshot.gz").size() > 2 && files(".segment").size() > 20, files("")::toString);
        assertEquals(Map.of(), archive.check());
        for (int i = 0; i < ids.size(); i++) {
            Contents contents = restore(archive, ids.get(i));
            assertEquals(states.get(i), state(contents), "after transaction " + i);
            String other = ids.get(random.nextInt(ids.size()));
            NetDeltas net = NetDeltas.between(archive, archive.find(ids.get(i)).after(), archive.find(other).after(), new RowParser(SCHEMA));
            assertEquals(hash(restore(archive, other)) - hash(contents), net.rows().stream().mapToLong(new RowHash()::of).sum());
            assertEquals(ContentsComparison.changes(contents, restore(archive, other), archive.memory()).rows().size(), net.rows().size());
        }
    }

    /** Only the transactions in a damaged segment are refused, with the file's name. Another snapshot stands in for a damaged one. */
    @ParameterizedTest
    @CsvSource({".segment,delete", ".segment,head", ".segment,body", ".segment,cut", ".segment,swap", ".snapshot.gz,body", ".snapshot.gz,cut", ".open,delete",
        ".open,head"})
    void damageIsReported(String ending, String damage) throws IOException {
        write(AMPLE);
        Path file = files(ending).get(files(ending).size() / 2);
        int lost = ending.endsWith(".gz") ? 0 : ending.equals(".open") ? OpenSegment.read(file).segment().count() : ClosedSegment.summary(file).count();
        byte[] bytes = Files.readAllBytes(file);
        switch (damage) {
            case "delete" -> Files.delete(file);
            case "cut" -> Files.write(file, Arrays.copyOf(bytes, bytes.length - 5));
            case "swap" -> Files.copy(files(ending).getFirst(), file, StandardCopyOption.REPLACE_EXISTING);
            default -> {
                bytes[damage.equals("head") ? 20 : bytes.length - 15] ^= 1;
                Files.write(file, bytes);
            }
        }
        Archive archive = Archive.open(directory);
        assertTrue(archive.check().toString().contains(file.toString()), archive.check()::toString);
        int refused = 0;
        for (int i = 0; i < ids.size(); i++) {
            try {
                assertEquals(states.get(i), PastContents.read(archive, archive.find(ids.get(i)).after(), new RowParser(SCHEMA), ArchiveTest::state));
            } catch (ArchiveException e) {
                assertTrue(e.getMessage().contains(file.toString()), e::getMessage);
                refused++;
            }
        }
        assertEquals(lost, refused);
    }

    @Test
    void aFullArchiveKeepsWhatCameJustBeforeItsLastSnapshotAndSaysSo() throws IOException {
        ArchiveLimits tiny = new ArchiveLimits(AMPLE.ageMs(), 1);
        write(tiny);
        try (ArchiveWriter writer = new ArchiveWriter(directory, tiny, () -> nowMs, () -> nowMs)) {
            writer.flush();
            assertEquals(states.getLast(), state(restore(writer.read(Reservation.unlimited()), ids.getLast())));
            assertTrue(writer.window().isCramped());
        }
    }

    @Test
    void aClockThatJumpsRemovesNothing() throws IOException {
        jumpMs = TimeUnit.DAYS.toMillis(3_650);
        write(AMPLE);
        assertEquals(states.getFirst(), state(restore(Archive.open(directory), ids.getFirst())));
    }

    @Test
    void aBackupFollowsTheArchiveAndLosesNothingUnasked(@TempDir Path copy, @TempDir Path pruned, @TempDir Path late) throws IOException {
        ArchiveLimits limits = new ArchiveLimits(TimeUnit.HOURS.toMillis(12), AMPLE.sizeBytes());
        write(limits);
        ArchiveBackup.run(directory, late, true);
        int first = ids.size() - 1;
        try (ArchiveWriter writer = new ArchiveWriter(directory, limits, () -> nowMs, () -> nowMs)) {
            while (ids.size() < first + TRANSACTIONS / 2) {
                for (int left = random.nextInt(20); left > 0; left--) {
                    append(writer);
                }
                for (Path target : List.of(copy, pruned)) {
                    assertEquals(List.of(), ArchiveBackup.run(directory, target, target.equals(pruned)).faults());
                    assertEquals(Map.of(), Archive.open(target).check());
                    assertEquals(states.getLast().size(), ArchiveReplay.run(Archive.open(target)));
                }
            }
        }
        assertEquals(Files.size(files(".open").getFirst()), ArchiveBackup.run(directory, copy, false).copiedBytes());
        assertEquals(states.get(first), state(restore(Archive.open(copy), ids.get(first))));
        assertEquals(Archive.open(copy).segments(), Archive.open(pruned).segments());
        for (File file : pruned.toFile().listFiles()) {
            Files.setLastModifiedTime(file.toPath(), FileTime.fromMillis(0));
        }
        flip(pruned.resolve(files(".snapshot.gz").getLast().getFileName()));
        assertEquals(List.of(), ArchiveBackup.run(directory, pruned, true).faults());
        assertEquals(Map.of(), Archive.open(pruned).check());
        assertEquals(Archive.open(directory).segments(), Archive.open(pruned).segments());
        Path earlier = Path.of(ArchiveBackup.run(directory, late, true).setAside().text());
        assertEquals(states.get(first), state(restore(Archive.open(earlier), ids.get(first))));
        assertTrue(assertThrows(ArchiveException.class, () -> ArchiveBackup.run(earlier, copy, true)).getMessage().contains("that this one lacks"));
    }

    /** The remote {@code r:} is a directory, so that a test can look into it. */
    private static Path configure(Path scratch, Path storage) throws IOException {
        return Files.writeString(scratch.resolve("rclone.conf"), "[r]\ntype = alias\nremote = " + storage + "\n");
    }

    private void assertRestores(Path backup, int transaction) {
        assertEquals(Map.of(), Archive.open(backup).check());
        assertEquals(states.get(transaction), state(restore(Archive.open(backup), ids.get(transaction))));
    }

    private void appendMore(ArchiveWriter writer, int count) throws IOException {
        for (int wanted = ids.size() + count; ids.size() < wanted;) {
            append(writer);
        }
    }

    /** One more transaction makes the backup overwrite the open segment, and eight make it add segments. */
    @ParameterizedTest
    @CsvSource({"1,0", "1,1", "8,0", "8,1", "8,2"})
    void anInterruptedUploadLeavesTheEarlierBackup(int added, int completedUploads, @TempDir Path storage, @TempDir Path scratch) throws IOException {
        Path configuration = configure(scratch, storage);
        Rclone rclone = new Rclone(configuration, scratch);
        try (ArchiveWriter writer = new ArchiveWriter(directory, AMPLE, () -> nowMs, () -> added == 1 ? 0 : nowMs)) {
            writer.begin(Segment.Start.FIRST, UuidAtom.ZERO, nowMs, SCHEMA, rows(), Pace.full());
            appendMore(writer, 2);
            ArchiveBackup.run(directory, storage, false);
            appendMore(writer, added);
        }
        assertThrows(ArchiveException.class,
                () -> ArchiveBackup.run(directory, new InterruptedRclone(configuration, scratch, storage, completedUploads), REMOTE, false));
        assertRestores(RemoteTarget.download(rclone, REMOTE), 1);
        assertEquals(List.of(), ArchiveBackup.run(directory, rclone, REMOTE, false).faults());
        assertRestores(storage, ids.size() - 1);
        assertEquals(Set.of(directory.toFile().list()), Set.of(storage.toFile().list()));
    }

    @Test
    void aRemoteBackupLosesNothingUnasked(@TempDir Path storage, @TempDir Path scratch) throws IOException {
        Path configuration = configure(scratch, storage);
        Rclone rclone = new Rclone(configuration, scratch);
        ArchiveLimits limits = new ArchiveLimits(TimeUnit.HOURS.toMillis(4), AMPLE.sizeBytes());
        try (ArchiveWriter writer = new ArchiveWriter(directory, limits, () -> nowMs, () -> nowMs)) {
            writer.begin(Segment.Start.FIRST, UuidAtom.ZERO, nowMs, SCHEMA, rows(), Pace.full());
            appendMore(writer, 30);
            assertThrows(ArchiveException.class, () -> ArchiveBackup.run(directory, new InterruptedRclone(configuration, scratch, storage, 1), REMOTE, true));
            assertTrue(assertThrows(ArchiveException.class, () -> RemoteTarget.download(rclone, REMOTE)).getMessage().contains("has not finished"));
            ArchiveBackup.run(directory, rclone, REMOTE, true);
            List<Segment> first = Archive.open(storage).segments();
            while (Archive.open(directory).segments().getFirst().equals(first.getFirst())) {
                append(writer);
            }
            ArchiveBackup.run(directory, rclone, REMOTE, true);
            assertEquals(first.getFirst(), Archive.open(storage).segments().getFirst());

            for (File file : storage.toFile().listFiles()) {
                Files.setLastModifiedTime(file.toPath(), FileTime.fromMillis(0));
            }
            Path vital = storage.resolve(files(".snapshot.gz").getLast().getFileName());
            flip(vital);
            assertEquals(1, ArchiveBackup.run(directory, rclone, REMOTE, true).faults().size());
            assertEquals(first.getFirst(), Archive.open(storage).segments().getFirst());
            Files.delete(vital);
            assertEquals(Files.size(directory.resolve(vital.getFileName())), ArchiveBackup.run(directory, rclone, REMOTE, true).copiedBytes());
            assertEquals(Archive.open(directory).segments(), Archive.open(storage).segments());

            int last = ids.size() - 1;
            appendMore(writer, 60);
            BackupPlace aside = ArchiveBackup.run(directory, rclone, REMOTE, true).setAside();
            Path earlier = RemoteTarget.download(rclone, aside);
            assertRestores(earlier, last);
            assertTrue(assertThrows(ArchiveException.class, () -> ArchiveBackup.run(earlier, rclone, REMOTE, true)).getMessage().contains("this one lacks"));
            assertRestores(storage, ids.size() - 1);
        }
    }

    @Test
    void damageToTheArchiveCostsTheRemoteNoGoodCopy(@TempDir Path storage, @TempDir Path scratch) throws IOException {
        Path open;
        try (ArchiveWriter writer = new ArchiveWriter(directory, AMPLE, () -> nowMs, () -> nowMs)) {
            writer.begin(Segment.Start.FIRST, UuidAtom.ZERO, nowMs, SCHEMA, rows(), Pace.full());
            appendMore(writer, 2);
            ArchiveBackup.run(directory, storage, false);
            open = files(".open").getLast().getFileName();
            appendMore(writer, 8);
        }
        byte[] goodCopy = Files.readAllBytes(storage.resolve(open));
        Path closed = directory.resolve(open.toString().replace(".open", ".segment"));
        Path snapshot = files(".snapshot.gz").getFirst();
        Files.move(closed, scratch.resolve("closed"));
        Files.copy(snapshot, scratch.resolve("snapshot"));
        Files.write(snapshot, new byte[1]);
        Rclone rclone = new Rclone(configure(scratch, storage), scratch);
        String faults = ArchiveBackup.run(directory, rclone, REMOTE, false).faults().toString();
        assertArrayEquals(goodCopy, Files.readAllBytes(storage.resolve(open)));
        assertFalse(faults.contains("remove it"), faults);

        Files.move(scratch.resolve("closed"), closed);
        Files.move(scratch.resolve("snapshot"), snapshot, StandardCopyOption.REPLACE_EXISTING);
        assertEquals(List.of(), ArchiveBackup.run(directory, rclone, REMOTE, false).faults());
        assertEquals(Set.of(directory.toFile().list()), Set.of(storage.toFile().list()));
        assertRestores(storage, ids.size() - 1);
    }

    /** The message goes into the status, which needs no token. */
    @Test
    void aFailureOfRcloneShowsNoCredentials(@TempDir Path scratch) throws IOException {
        Path configuration = Files.writeString(scratch.resolve("rclone.conf"), "[r]\ntype = webdav\nurl = none://SECRET:SECRET@127.0.0.1/dav?sig=SECRET\n");
        String message = assertThrows(ArchiveException.class, () -> RemoteTarget.download(new Rclone(configuration, scratch), new BackupPlace("r:x")))
                .getMessage();
        assertTrue(message.contains("none://127.0.0.1/dav") && !message.contains("SECRET"), message);
    }

    private static void flip(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 15] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void aBackupContinuesBehindDamage(@TempDir Path copy) throws IOException {
        try (ArchiveWriter writer = new ArchiveWriter(directory, AMPLE, () -> nowMs, () -> nowMs)) {
            writer.begin(Segment.Start.FIRST, UuidAtom.ZERO, nowMs, SCHEMA, rows(), Pace.full());
        }
        ArchiveBackup.run(directory, copy, false);
        write(AMPLE);
        flip(files(".segment").getFirst());
        assertEquals(1, ArchiveBackup.run(directory, copy, false).faults().size());
        assertEquals(states.getLast(), state(restore(Archive.open(copy), ids.getLast())));
    }

    @Test
    void eachDamageOfTheOpenSegmentIsSaved() throws IOException {
        for (int start = 0; start < 3; start++) {
            try (ArchiveWriter writer = new ArchiveWriter(directory, AMPLE, () -> nowMs, () -> 0)) {
                if (start == 0) {
                    writer.begin(Segment.Start.FIRST, UuidAtom.ZERO, nowMs, SCHEMA, rows(), Pace.full());
                }
                while (ids.size() == start) {
                    append(writer);
                }
            }
            Path open = files(".open").getFirst();
            Files.writeString(open, Files.readString(open).replace("\n[", "\n "));
            assertEquals(start, files(".damaged").size());
        }
    }

    @Test
    void aTornWriteIsDroppedAndClosedFilesStayAsTheyAre() throws IOException {
        write(AMPLE);
        Path closed = files(".segment").getLast();
        byte[] before = Files.readAllBytes(closed);
        Files.writeString(files(".open").getFirst(), "[\"0123456789ab\",1,", StandardOpenOption.APPEND);
        try (ArchiveWriter writer = new ArchiveWriter(directory, AMPLE, () -> nowMs + jumpMs, () -> nowMs)) {
            for (int i = 0; i < 10; i++) {
                append(writer);
            }
        }
        assertEquals(Map.of(), Archive.open(directory).check());
        assertEquals(states.getLast(), state(restore(Archive.open(directory), ids.getLast())));
        assertArrayEquals(before, Files.readAllBytes(closed));
    }

    @ParameterizedTest
    @CsvSource({"12,1073741824", "1000,20000"})
    void theOldestGoByAgeAndBySize(int hours, long sizeBytes) throws IOException {
        write(new ArchiveLimits(TimeUnit.HOURS.toMillis(hours), sizeBytes));
        Archive archive = Archive.open(directory);
        assertEquals(Map.of(), archive.check());
        assertThrows(ArchiveException.class, () -> archive.find(ids.getFirst()));
        long keptMs = nowMs - archive.segments().getFirst().startMs();
        assertTrue(hours > 12 || keptMs >= TimeUnit.HOURS.toMillis(hours) && keptMs < 2 * TimeUnit.HOURS.toMillis(hours), () -> keptMs + " ms are kept");
        assertTrue(files("").stream().filter(file -> !file.toString().endsWith(".open")).mapToLong(file -> file.toFile().length()).sum() <= sizeBytes);
        assertEquals(states.get(ids.size() - 20), state(restore(archive, ids.get(ids.size() - 20))));
    }
}
