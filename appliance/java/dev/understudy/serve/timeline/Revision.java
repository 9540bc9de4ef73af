package dev.understudy.serve.timeline;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.monitor.Commit;
import dev.understudy.data.monitor.HistoryCursor;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.value.Datum;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.NetDeltas;
import dev.understudy.store.archive.PastContents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowParser;
import dev.understudy.store.archive.TransactionId;
import dev.understudy.store.storage.RowDifference;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The commands undo and restore on a running database: plans the change, tries it, and commits it if that was asked for. */
final class Revision {
    /** How often an undo is planned again because one of its rows changed at that moment. */
    private static final int ATTEMPTS_LIMIT = 3;
    private static final int MOMENT_LIMIT_MS = 30_000;

    private final Archive archive;
    private final ServedDatabase database;
    private final Request request;
    private final Names names;
    private final String origin;

    Revision(Archive archive, ServedDatabase database, Request request, Names names) {
        this.archive = archive;
        this.database = database;
        this.request = request;
        this.names = names;
        this.origin = ClientIdentity.with("socket=control", "claimed-user", request.option("user"));
        if (database.model().service() instanceof ClientService.Backup) {
            throw new ArchiveException("nothing was changed: this server is a backup; run the command on the active server");
        }
    }

    static HistorySnapshot moment(ServedDatabase database) {
        HistorySnapshot moment = database.model().isAvailable() ? database.awaitMoment(MOMENT_LIMIT_MS) : null;
        if (moment == null) {
            throw new ArchiveException("database " + database.name() + " is not available; see \"understudy status\"");
        }
        return moment;
    }

    List<Report.Item> undo() {
        Undo undo = new Undo(archive, request, database.schema());
        for (int attempt = 1; ; attempt++) {
            Contents present = Contents.of(moment(database).snapshot());
            List<Undo.Obstacle> obstacles = new ArrayList<>();
            List<RowDifference> plan = undo.plan(present, obstacles);
            try {
                OperatorTransaction transaction = new OperatorTransaction(database, plan, true, undo.comment(), origin);
                List<RowDelta> effects = obstacles.isEmpty() ? RowDelta.of(transaction.rehearse()) : List.of();
                obstacles.addAll(undo.collateral(plan, effects));
                if (!obstacles.isEmpty()) {
                    throw undo.refusal("later transactions are in the way", obstacles, () -> present);
                }
                return finish(transaction, effects, undo.comment());
            } catch (OperatorTransaction.RefusedException e) {
                if (e.isReadOnly() || e.isOutdated() && attempt == ATTEMPTS_LIMIT) {
                    throw refusal(e);
                } else if (!e.isOutdated()) {
                    throw undo.refusal(e.getMessage(), undo.violators(e.getMessage()), () -> present);
                }
            }
        }
    }

    /** A restore overwrites, so it has no guards. What clients commit between its plan and its execution counts as coming after it. */
    List<Report.Item> restore() {
        Point point = new Moments(archive, request.times()).state(request.option("to"));
        RowParser parser = new RowParser(database.schema());
        Commit base = database.history().find(archive.segments().getLast().after());
        NetDeltas back = base == null ? null : Timeline.netChanges(archive, archive.end(), point, parser);
        if (back == null) {
            HistorySnapshot then = moment(database);
            base = then.commit();
            back = Contents.of(then.snapshot()).changesTo(new PastContents(archive, point, parser));
        }
        HistorySnapshot now = moment(database);
        NetDeltas all = new NetDeltas();
        new HistoryCursor(database.history(), base).peek(now.commit()).list().reversed().forEach(step -> all.takeBack(RowDelta.of(step.changes())));
        all.add(back.rows());
        String comment = "restore to " + (TransactionId.parse(request.option("to").replace("^", "")) != null ? request.option("to")
                : Instant.ofEpochMilli(request.times().parse(request.option("to"))));
        try {
            OperatorTransaction transaction = new OperatorTransaction(database, plan(all, Contents.of(now.snapshot())), false, comment, origin);
            return finish(transaction, RowDelta.of(transaction.rehearse()), comment);
        } catch (OperatorTransaction.RefusedException e) {
            throw refusal(e);
        }
    }

    private static List<RowDifference> plan(NetDeltas changes, Contents present) {
        Map<RowKey, Datum[]> now = present.find(changes.rows().stream().map(RowDelta::key).collect(Collectors.toSet()));
        List<RowDifference> plan = new ArrayList<>();
        for (RowDelta row : changes.rows()) {
            if (row.obstacle(now.get(row.key())) != null) {
                throw new ArchiveException("nothing was changed: row " + row.uuid() + " of " + row.table().name()
                        + " is not as the archive has it; run \"understudy verify\"");
            }
            plan.add(new RowDifference(row.table(), row.uuid(), now.get(row.key()), row.apply(now.get(row.key()))));
        }
        return plan;
    }

    private static ArchiveException refusal(OperatorTransaction.RefusedException e) {
        return new ArchiveException("nothing was changed: " + (e.isOutdated() ? "clients keep changing the same values" : ClientIdentity.printable(
                e.getMessage())) + (e.isReadOnly() ? "; see \"understudy status\" for the server that takes writes" : ""), e);
    }

    private List<Report.Item> finish(OperatorTransaction transaction, List<RowDelta> effects, String comment) throws OperatorTransaction.RefusedException {
        if (effects.isEmpty()) {
            return List.of(new Report.Notice("unchanged", Timeline.NOTHING_TO_CHANGE));
        }
        names.learn(effects);
        Report.Entry changes = Report.Entry.of(null, effects, request.limit());
        if (request.option("yes") == null) {
            return List.of(changes, new Report.Notice("plan", comment + " would change " + effects.size() + (effects.size() == 1 ? " row" : " rows")));
        }
        HistoryCursor cursor = new HistoryCursor(database.history(), database.history().head());
        transaction.commit();
        String id = cursor.peek(database.history().head()).list().stream().filter(step -> step.provenance() != null)
                .filter(step -> step.provenance().comment().equals(comment)).map(step -> " as " + TransactionId.of(step.id())).findFirst().orElse("");
        return List.of(changes, new Report.Notice("committed", comment + " is committed" + id));
    }
}
