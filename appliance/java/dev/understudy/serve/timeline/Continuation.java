package dev.understudy.serve.timeline;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.HistoryCursor;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchiveWriter;
import dev.understudy.store.archive.NetDeltas;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowParser;
import dev.understudy.store.archive.Segment;
import dev.understudy.store.archive.TransactionId;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import dev.understudy.store.record.Position;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Decides how the transactions that a server has shown continue its archive. After a start the server shows transactions again that the archive has, so those
 * are skipped until one follows the archive's end. If none can any more, the archive gets a gap.
 *
 * @param contents the database after the steps; may be null if they are {@linkplain #isPlain plain}
 * @param lastChange the id of the last transaction before the steps that changed rows, as far as it is known
 */
record Continuation(ArchiveWriter writer, HistoryCursor.Steps steps, DatabaseSnapshot contents, UuidAtom lastChange, Pace pace, MemoryBudget budget) {
    /** How far back the archive is searched for the last transaction that the database has too. */
    private static final int SEARCH_LIMIT_TRANSACTIONS = 200_000;

    /** Whether the steps follow the archive's end one by one. */
    static boolean isPlain(ArchiveWriter writer, HistoryCursor.Steps steps) {
        return steps.start().equals(writer.end()) && steps.list().stream().allMatch(step -> step.provenance() != null);
    }

    /**
     * Returns the number of steps that it has dealt with. The others wait until the server is settled.
     *
     * @param isSettled whether the server has no more transactions to show again
     */
    int append(boolean isSettled) throws IOException {
        for (int done = 0; ; ) {
            int next = before(done).equals(writer.end()) ? done : link(done, isSettled);
            if (next < 0 || next == steps.list().size()) {
                return Math.max(done, next);
            }
            HistoryCursor.Step step = steps.list().get(next);
            if (step.provenance() != null) {
                writer.append(step.id(), id(isTaken(step) ? step.id() : archivedId(step), step.provenance()), step.provenance(), RowDelta.of(step.changes()));
            } else if (step.id().equals(step.parent()) && step.changes().isPersistent()) {
                // A fresh copy has corrected the contents.
                begin(next + 1, Segment.Start.GAP);
            }
            done = next + 1;
        }
    }

    /** Open vSwitch's compaction leaves a record that looks like a transaction on an empty database. The database was never empty then. */
    private static boolean mayBeSnapshot(HistoryCursor.Step step) {
        return step.provenance() != null && step.provenance().comment().startsWith("compact") && step.provenance().client().isEmpty();
    }

    /** A recorder's transactions keep the ids of its source. */
    static UuidAtom archivedId(HistoryCursor.Step step) {
        return step.provenance() == null || step.provenance().source() == null ? step.id() : step.provenance().source().id();
    }

    /** A source that was restored from an older file is at a transaction that the archive has. The net change that leads there keeps an id of its own. */
    private boolean isTaken(HistoryCursor.Step step) throws IOException {
        if (step.provenance().source() == null || !step.provenance().isNetChange()) {
            return false;
        }
        try {
            writer.read(Reservation.unlimited()).find(TransactionId.of(archivedId(step)));
            return true;
        } catch (ArchiveException unknown) {
            return false;
        }
    }

    /** A rollback leads to an earlier position, whose id is taken. */
    private String id(UuidAtom after, Provenance provenance) {
        return TransactionId.of(provenance.isRollback() ? UuidAtom.of(after.high() ^ writer.end().high(), 0) : after);
    }

    /** The id of the last transaction before a step that changed rows. A promotion's record changes none, and has no entry in the archive. */
    UuidAtom lastChange(int step) {
        return steps.list().subList(0, step).reversed().stream().filter(each -> !each.changes().isEmpty()).map(HistoryCursor.Step::id).findFirst()
                .orElse(lastChange);
    }

    private UuidAtom before(int step) {
        return step == 0 ? steps.start() : steps.list().get(step - 1).id();
    }

    /** Makes the archive end before this step or a later one, and returns that step. Returns -1 if it is too early to decide. */
    private int link(int from, boolean isSettled) throws IOException {
        List<HistoryCursor.Step> list = steps.list();
        OptionalInt following = IntStream.rangeClosed(from, list.size()).filter(each -> before(each).equals(writer.end())).findFirst();
        int step = from == 0 && !list.isEmpty() && mayBeSnapshot(list.getFirst()) ? 1 : from;
        if (following.isPresent()) {
            return following.getAsInt();
        } else if (writer.isEmpty()) {
            begin(step, Segment.Start.FIRST);
        } else if (step == 0 && isConversion()) {
            begin(step, Segment.Start.CONVERSION);
        } else if (!isSettled) {
            return -1;
        } else {
            step = firstUnknown(writer.read(Reservation.unlimited()), step);
            if (!rollBack(step)) {
                begin(step, Segment.Start.GAP);
            }
        }
        return step;
    }

    /** The step after the last one that the archive has, and after any full copies that follow that. */
    private int firstUnknown(Archive archive, int from) {
        List<HistoryCursor.Step> list = steps.list();
        Map<String, Integer> following = new HashMap<>();
        for (int step = from; step < list.size(); step++) {
            following.putIfAbsent(TransactionId.of(archivedId(list.get(step))), step + 1);
            following.put(TransactionId.of(list.get(step).id()), step + 1);
        }
        int[] first = {from};
        int[] searched = {0};
        archive.scan(archive.start(), archive.end(), true, null, Archive.tolerating(_ -> { }, (transaction, _) -> {
            first[0] = following.getOrDefault(transaction.id(), from);
            return first[0] == from && ++searched[0] < SEARCH_LIMIT_TRANSACTIONS;
        }));
        return IntStream.range(first[0], list.size()).filter(step -> list.get(step).provenance() != null).findFirst().orElse(list.size());
    }

    /**
     * The archive may be ahead of the database for good: after a forced promotion, a power failure, or a return to an older file. If it has the database's last
     * transaction, it takes back the later ones. Returns whether it has. Changes that do not fit into the memory become a gap instead.
     */
    private boolean rollBack(int step) throws IOException {
        if (writer.end() == null) {
            return false;
        }
        try (Reservation memory = budget.reserve("the rollback")) {
            Archive archive = writer.read(memory);
            NetDeltas back = Timeline.netChanges(archive, archive.end(), archive.find(TransactionId.of(lastChange(step))).after(),
                    new RowParser(contents.schema()), null);
            if (back != null) {
                Provenance provenance = new Provenance(dateBefore(step), "", Provenance.ROLLBACK);
                List<RowDelta> rows = back.rows().stream().sorted(Comparator.comparingInt(row -> row.table().index())).toList();
                memory.grow(rows.stream().mapToLong(RowDelta::footprintBytes).sum());
                writer.append(before(step), id(before(step), provenance), provenance, rows);
            }
            return back != null;
        } catch (ArchiveException | NoRoomException unknownOrTooLarge) {
            return false;
        }
    }

    /** Just before the next transaction, or now if there is none. */
    private long dateBefore(int step) {
        return steps.list().stream().skip(step).map(HistoryCursor.Step::provenance).filter(Objects::nonNull).mapToLong(Provenance::dateMs)
                .filter(ms -> ms > 0).map(ms -> ms - 1).findFirst().orElseGet(System::currentTimeMillis);
    }

    /** A conversion is a link of the hash chain, like a transaction. */
    private boolean isConversion() {
        byte[] schema = contents.schema().text();
        return writer.end() != null && new HashChain(new Position(UuidAtom.ZERO, 1, writer.end())).advance(schema, 0, schema.length).id().equals(steps.start());
    }

    private void begin(int step, Segment.Start start) throws IOException {
        List<Changes> newestFirst = steps.list().stream().skip(step).map(HistoryCursor.Step::changes).toList().reversed();
        writer.begin(start, before(step), dateBefore(step), contents.schema(), new PastRows(contents, newestFirst, pace), pace);
    }
}
