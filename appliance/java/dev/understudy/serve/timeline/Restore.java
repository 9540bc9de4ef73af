package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.monitor.Commit;
import dev.understudy.data.monitor.HistoryCursor;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.value.Datum;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.ContentsComparison;
import dev.understudy.store.archive.NetDeltas;
import dev.understudy.store.archive.PastContents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowParser;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The changes that lead from a running database back to a point of its archive. */
final class Restore implements Revision.Target, AutoCloseable {
    private final ServedDatabase database;
    private final String moment;
    /** 0 if the operator gave an id. */
    private final long dateMs;
    private final Point point;
    /** The commit from which the changes lead back. */
    private final Commit base;
    private final NetDeltas back;
    /** Whether the changes were summed up from the archive alone, without a look at the database. */
    private final boolean isUnchecked;

    /** @param isNarrow whether to leave out the changes that the request's selection cannot need, as far as the archive can tell them */
    Restore(Moments moments, Request request, ServedDatabase database, boolean isNarrow) {
        String to = request.option("to");
        Archive archive = moments.archive();
        this.database = database;
        this.point = moments.surviving(moments.after(to), to);
        this.dateMs = Moments.id(to) == null ? moments.times().parse(to) : 0;
        this.moment = dateMs == 0 ? to : Instant.ofEpochMilli(dateMs).toString();
        RowParser parser = new RowParser(database.schema());
        Commit archived = database.history().find(archive.segments().getLast().after());
        NetDeltas direct = archived == null ? null : Timeline.netChanges(archive, archive.end(), point, parser,
                isNarrow ? () -> new RelatedRows(archive, point, request, Contents.of(Revision.moment(database).snapshot()))::contains : null);
        HistorySnapshot present = direct == null ? Revision.moment(database) : null;
        isUnchecked = direct != null;
        base = direct == null ? present.commit() : archived;
        back = direct == null ? PastContents.read(archive, point, parser,
                past -> ContentsComparison.changes(Contents.of(present.snapshot()), past, archive.memory())) : direct;
    }

    @Override
    public void close() {
        back.close();
    }

    @Override
    public String comment() {
        return "restore to " + moment;
    }

    @Override
    public Point since() {
        return point;
    }

    @Override
    public boolean isChosen(ArchivedTransaction transaction) {
        return false;
    }

    @Override
    public List<Revision.Step> steps(HistorySnapshot now, Reservation memory) {
        NetDeltas all = new NetDeltas(memory);
        for (HistoryCursor.Step step : new HistoryCursor(database.history(), base).peek(now.commit()).list().reversed()) {
            if (dateMs != 0 && (step.provenance() == null || step.provenance().dateMs() <= dateMs && !step.changes().isEmpty())) {
                throw new ArchiveException("nothing was changed: this server had not yet received all transactions up to the --to time; try again");
            }
            all.takeBack(RowDelta.of(step.changes()));
        }
        List<RowDelta> rows = all.followedBy(back);
        if (isUnchecked) {
            requireMatch(rows, now, memory);
        }
        return List.of(new Revision.Step(moment, rows));
    }

    private static void requireMatch(List<RowDelta> rows, HistorySnapshot now, Reservation memory) {
        Map<RowKey, Datum[]> present = Contents.of(now.snapshot()).find(rows.stream().map(RowDelta::key).collect(Collectors.toSet()), memory::grow);
        for (RowDelta row : rows) {
            if (row.obstacle(present.get(row.key())) != null) {
                throw new ArchiveException("nothing was changed: row " + row.uuid() + " of " + row.table().name()
                        + " does not match the archive; run \"understudy verify\"");
            }
        }
    }
}
