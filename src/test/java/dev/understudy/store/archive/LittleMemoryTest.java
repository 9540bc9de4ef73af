package dev.understudy.store.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads an archive whose changes are several times the reader's memory. */
class LittleMemoryTest {
    private static final DatabaseSchema SCHEMA = SchemaReader.read("""
            {"name":"T","tables":{"a":{"columns":{"text":{"type":"string"}}},"b":{"columns":{"text":{"type":"string"}}},
            "c":{"columns":{"set":{"type":{"key":"integer","min":0,"max":"unlimited"}}}}}}
            """.getBytes(StandardCharsets.UTF_8));
    private static final int ROWS = 12_000;
    private static final int ROWS_AT_ONCE = 100;
    private static final ArchiveLimits SMALL_SEGMENTS = new ArchiveLimits(TimeUnit.SECONDS.toMillis(40), 1L << 30);

    @TempDir
    Path directory;

    private final MemoryBudget budget = new MemoryBudget(1 << 20);
    private final Reservation memory = budget.reserve("the test");
    private final List<String> ids = new ArrayList<>();
    private long clockMs;

    private static RowDelta insert(int number) {
        return new RowDelta(SCHEMA.table(number < ROWS / 2 ? "a" : "b"), UuidAtom.of(0, number), null, new Datum[] {StringAtom.of("row " + number)});
    }

    private ArchiveWriter begin() throws IOException {
        ArchiveWriter writer = new ArchiveWriter(directory, SMALL_SEGMENTS, () -> 1, () -> clockMs);
        writer.begin(Segment.Start.FIRST, UuidAtom.ZERO, 1, SCHEMA, new PastRows(new Database(SCHEMA, new RandomUuids()).snapshot(), List.of(), Pace.full()),
                Pace.full());
        return writer;
    }

    /** Inserts some rows, or deletes them. */
    private void append(ArchiveWriter writer, int from, int to, boolean deletes) throws IOException {
        for (int first = from; first < to; first += ROWS_AT_ONCE) {
            UuidAtom id = UuidAtom.of(RowHash.mix(ids.size() + 1), 0);
            ids.add(TransactionId.of(id));
            writer.append(id, ids.getLast(), new Provenance(1, "", ""),
                    IntStream.range(first, first + ROWS_AT_ONCE).mapToObj(number -> deletes ? insert(number).inverse() : insert(number)).toList());
            clockMs += 1_000;
            writer.flush();
        }
    }

    private static Set<Long> numbers(Stream<UuidAtom> rows) {
        return rows.map(UuidAtom::low).collect(Collectors.toSet());
    }

    @Test
    void contentsAreReadInSlicesAndOnlyTheirDifferenceHasToFit() throws IOException {
        try (ArchiveWriter writer = begin()) {
            append(writer, 0, ROWS, false);
        }
        Archive archive = Archive.open(directory, memory);
        RowParser parser = new RowParser(SCHEMA);
        assertThrows(NoRoomException.class, () -> NetDeltas.between(archive, archive.start(), archive.end(), parser));
        Contents last = PastContents.open(archive, archive.end(), parser);
        List<UuidAtom> rows = new ArrayList<>();
        List<String> tables = new ArrayList<>();
        last.forEachRow(_ -> true, (table, row) -> {
            rows.add(row.uuid());
            tables.add(table.name());
        });
        assertEquals(List.of(ROWS, ROWS), List.of(rows.size(), numbers(rows.stream()).size()));
        assertEquals(tables.stream().sorted().toList(), tables, "a file lists each table once");
        NetDeltas changes = ContentsComparison.changes(PastContents.open(archive, archive.find(ids.getLast()).before(), parser), last, memory);
        assertEquals(numbers(IntStream.range(ROWS - ROWS_AT_ONCE, ROWS).mapToObj(number -> insert(number).uuid())),
                numbers(changes.rows().stream().map(RowDelta::uuid)));
        memory.close();
        assertEquals(0, budget.usedBytes());
    }

    @Test
    void changesThatCancelOutNeedNoRoom() throws IOException {
        try (ArchiveWriter writer = begin()) {
            append(writer, 0, ROWS, false);
            append(writer, ROWS_AT_ONCE, ROWS, true);
        }
        Archive archive = Archive.open(directory, memory);
        assertEquals(ROWS_AT_ONCE, NetDeltas.between(archive, archive.end(), archive.start(), new RowParser(SCHEMA)).rows().size());
    }

    @Test
    void aReleasedSegmentIsFoundAgainAfterItWasClosed() throws IOException {
        try (ArchiveWriter writer = begin()) {
            append(writer, 0, ROWS_AT_ONCE, false);
            Archive archive = Archive.open(directory, memory);
            ArchivedTransaction first = archive.find(ids.getFirst());
            archive.releaseText();
            append(writer, ROWS_AT_ONCE, ROWS / 2, false);
            assertEquals(ROWS_AT_ONCE, first.rows(new RowParser(SCHEMA)).count());
            assertEquals(1, archive.transactions(0).count());
        }
    }

    /** The bytes that it takes to sum up transactions which each add one element to the same set. */
    private static long allocatedForSum(int count) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();
        NetDeltas sum = new NetDeltas(Reservation.unlimited());
        for (int element = 0; element < count; element++) {
            sum.add(new RowDelta(SCHEMA.table("c"), UuidAtom.ZERO, new Datum[] {AtomSet.ofSorted(new Atom[0], 0)}, new Datum[] {IntegerAtom.of(element)}));
        }
        assertEquals(count, sum.rows().getFirst().added()[0].size());
        return threads.getCurrentThreadAllocatedBytes() - beforeBytes;
    }

    @Test
    void manyChangesOfOneSetAreSummedInAboutLinearTime() {
        long smallBytes = allocatedForSum(2_000);
        long largeBytes = allocatedForSum(20_000);
        assertTrue(largeBytes < 25 * smallBytes, largeBytes + " against " + smallBytes);
    }
}
