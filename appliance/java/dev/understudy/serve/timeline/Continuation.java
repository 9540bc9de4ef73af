package dev.understudy.serve.timeline;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.monitor.HistoryCursor;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.archive.ArchiveWriter;
import dev.understudy.store.archive.Segment;
import dev.understudy.store.archive.TransactionId;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.Pace;
import dev.understudy.store.record.PastRows;
import dev.understudy.store.record.Position;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * Decides how the transactions that a server has shown continue its archive. After a start the server shows transactions again that the archive has, so those
 * are skipped until one follows the archive's end. If none can any more, the archive gets a gap.
 *
 * @param contents the database after the steps; may be null if they are {@linkplain #isPlain plain}
 */
record Continuation(ArchiveWriter writer, HistoryCursor.Steps steps, DatabaseSnapshot contents, Pace pace) {
    /** Whether the steps follow the archive's end one by one. */
    static boolean isPlain(ArchiveWriter writer, HistoryCursor.Steps steps) {
        return steps.start().equals(writer.end()) && steps.list().stream().allMatch(step -> step.provenance() != null);
    }

    /** @param isSettled whether the server has no more transactions to show again */
    void append(boolean isSettled) throws IOException {
        List<HistoryCursor.Step> list = steps.list();
        for (int i = 0; i < list.size(); i++) {
            HistoryCursor.Step step = list.get(i);
            if (i == 0 && !before(0).equals(writer.end()) && mayBeSnapshot(step)) {
                continue;
            } else if (step.provenance() != null) {
                if (link(i, step.provenance().dateMs() > writer.endMs())) {
                    writer.append(step.id(), id(step), step.provenance(), step.changes());
                }
            } else if (step.id().equals(step.parent()) && step.changes().isPersistent()) {
                // A fresh copy has corrected the contents.
                begin(i + 1, Segment.Start.GAP);
            }
        }
        link(list.size(), isSettled && list.isEmpty());
    }

    /** Open vSwitch's compaction leaves a record that looks like a transaction on an empty database. The database was never empty then. */
    private static boolean mayBeSnapshot(HistoryCursor.Step step) {
        return step.provenance() != null && step.provenance().comment().startsWith("compact") && step.provenance().client().isEmpty();
    }

    /** A rollback leads to an earlier position, whose id is taken. */
    private static String id(HistoryCursor.Step step) {
        return TransactionId.of(step.provenance().isRollback() ? UuidAtom.of(step.id().high() ^ step.parent().high(), 0) : step.id());
    }

    private UuidAtom before(int step) {
        return step == 0 ? steps.start() : steps.list().get(step - 1).id();
    }

    /**
     * Makes the archive end before a step, if possible. Returns whether it does.
     *
     * @param isNew whether the archive cannot have what follows
     */
    private boolean link(int step, boolean isNew) throws IOException {
        if (before(step).equals(writer.end())) {
            return true;
        } else if (writer.isEmpty()) {
            begin(step, Segment.Start.FIRST);
        } else if (step == 0 && isConversion()) {
            begin(step, Segment.Start.CONVERSION);
        } else if (isNew) {
            begin(step, Segment.Start.GAP);
        }
        return before(step).equals(writer.end());
    }

    /** A conversion is a link of the hash chain, like a transaction. */
    private boolean isConversion() {
        byte[] schema = contents.schema().text();
        return writer.end() != null && new HashChain(new Position(UuidAtom.ZERO, 1, writer.end())).advance(schema, 0, schema.length).id().equals(steps.start());
    }

    private void begin(int step, Segment.Start start) throws IOException {
        List<HistoryCursor.Step> later = steps.list().subList(step, steps.list().size());
        long startMs = later.stream().map(HistoryCursor.Step::provenance).filter(Objects::nonNull).mapToLong(Provenance::dateMs).filter(ms -> ms > 0)
                .map(ms -> ms - 1).findFirst().orElseGet(System::currentTimeMillis);
        List<Changes> newestFirst = later.reversed().stream().map(HistoryCursor.Step::changes).toList();
        writer.begin(start, before(step), startMs, contents.schema(), new PastRows(contents, newestFirst, pace), pace);
    }
}
