package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.monitor.HistoryCursor;
import dev.understudy.data.monitor.HistorySnapshot;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchivedTransaction;
import dev.understudy.store.archive.Contents;
import dev.understudy.store.archive.Point;
import dev.understudy.store.archive.RowConverter;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowHash;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.TransactionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands undo and restore on a running database: plans the change, tries it, and commits it if that was asked for. */
final class Revision {
    /** The type of the last notice, if the database was changed. */
    static final String COMMITTED = "committed";

    /** How often a change is planned again because one of its rows changed at that moment. */
    private static final int ATTEMPTS_LIMIT = 10;
    private static final int MOMENT_LIMIT_MS = 30_000;
    /** A reservation lasts this long, plus twice the time that all attempts have taken, so that a large change or a slow link fits in. */
    private static final int RESERVE_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger("archive");

    private final Archive archive;
    private final ServedDatabase database;
    private final Leader leader;
    private final Request request;
    private final Names names;
    private final String origin;
    private final Bookkeeping bookkeeping;
    private long startNs;

    /** What is to be taken back. */
    interface Target {
        String comment();

        /** The point before the first transaction that it concerns. */
        Point since();

        /** Whether the operator has named a transaction, so that it is not in the way. */
        boolean isChosen(ArchivedTransaction transaction);

        /** The changes to make, in their order. The memory is that of one attempt. */
        List<Step> steps(HistorySnapshot now, Reservation memory);
    }

    /** @param id of the transaction that the changes take back */
    record Step(String id, Collection<RowDelta> changes) {}

    Revision(Archive archive, ServedDatabase database, Leader leader, Request request, Names names) {
        this.archive = archive;
        this.database = database;
        this.leader = leader;
        this.request = request;
        this.names = names;
        this.bookkeeping = new Bookkeeping(database.name());
        this.origin = ClientIdentity.with(PendingTransaction.OPERATOR_ORIGIN, "claimed-user", request.option("user"));
    }

    static HistorySnapshot moment(ServedDatabase database) {
        HistorySnapshot moment = database.model().isAvailable() ? database.awaitMoment(MOMENT_LIMIT_MS) : null;
        if (moment == null) {
            throw new ArchiveException("database " + database.name() + " is not available; see \"understudy status\"");
        }
        return moment;
    }

    List<Report.Item> run(Target target) {
        startNs = System.nanoTime();
        try {
            return repeat(target);
        } finally {
            leader.release();
        }
    }

    private List<Report.Item> repeat(Target target) {
        for (int attempt = 1; ; attempt++) {
            try (Reservation memory = archive.memory().part()) {
                return attempt(target, memory);
            } catch (OperatorTransaction.RefusedException e) {
                if (!e.isOutdated() || attempt == ATTEMPTS_LIMIT) {
                    throw refusal(e);
                } else if (isConfirmed()) {
                    reserve();
                }
            }
        }
    }

    private boolean isConfirmed() {
        return request.option("yes") != null;
    }

    /** Catches up with the leader, and has the database stay as it is then. */
    private void reserve() {
        leader.catchUp(RESERVE_MS + 2 * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
    }

    private List<Report.Item> attempt(Target target, Reservation memory) throws OperatorTransaction.RefusedException {
        HistorySnapshot now = moment(database);
        List<Step> steps = target.steps(now, memory);
        archive.releaseText();
        List<RowDelta> changes = steps.stream().flatMap(step -> step.changes.stream()).toList();
        Plan plan = new Plan(Contents.of(now.snapshot()), bookkeeping, changes.stream().map(RowDelta::key).toList(), memory);
        steps.forEach(step -> step.changes.forEach(change -> plan.apply(change, step.id)));
        SortedSet<String> kept = plan.keepStatus(changes);
        names.learn(changes);
        if (request.isPartial()) {
            plan.remarks().forEach(remark -> names.want(remark.row().table().name(), remark.row().uuid()));
            names.resolve(plan::present, archive);
            new Selection(plan, request, names).apply();
        }
        // A whole earlier state is consistent in itself.
        boolean isWhole = request.kind() == Request.Kind.RESTORE && !request.isPartial();
        if (!isWhole) {
            makeConsistent(plan);
        }
        RemarkText text = new RemarkText(archive, request, plan, names);
        requireNoConflict(plan, text, target);
        requireFit(plan);
        // The preview of such a state has no guards, which busy clients would keep failing.
        OperatorTransaction transaction = new OperatorTransaction(database, leader, plan, !isWhole || isConfirmed() ? now.snapshot() : null,
                target.comment(), origin);
        List<RowDelta> effects = RowDelta.of(transaction.rehearse());
        memory.grow(effects.stream().mapToLong(RowDelta::footprintBytes).sum());
        if (!isWhole) {
            noteDeviations(plan, effects);
            requireNoConflict(plan, text, target);
        }
        names.learn(effects);
        List<Report.Item> items = new ArrayList<>(effects.isEmpty() ? List.of() : List.of(Report.Entry.of(null, effects.stream(), request.limit(), memory)));
        List<Report.Notice> notices = text.notices();
        if (effects.isEmpty() && !notices.isEmpty()) {
            throw new ArchiveException(notices.stream().map(notice -> ClientIdentity.printable(notice.text()))
                    .collect(Collectors.joining("\n  ", "nothing was changed: every change was left out, for these reasons:\n  ", "")));
        }
        items.addAll(notices);
        if (!kept.isEmpty()) {
            items.add(new Report.Notice("omitted", "left out: these counters and status columns keep their current values: " + String.join(", ", kept)));
        }
        items.addAll(finish(transaction, plan, now, effects, target.comment()));
        return items;
    }

    private static void makeConsistent(Plan plan) {
        for (boolean hasChanged = true; hasChanged; ) {
            hasChanged = new DuplicateCheck(plan).run() || new ReferenceCheck(plan).run();
        }
        new DuplicateCheck(plan).warn();
    }

    /** A conversion may have narrowed a column since. */
    private static void requireFit(Plan plan) {
        for (RowKey row : plan.rows()) {
            for (ColumnSchema column : plan.then(row) == null ? List.<ColumnSchema>of() : row.table().columns()) {
                if (!Plan.fits(column, plan.then(row)[column.index()])) {
                    throw new ArchiveException("nothing was changed: " + RowConverter.misfit(row.table(), column).getMessage());
                }
            }
        }
    }

    private void requireNoConflict(Plan plan, RemarkText text, Target target) {
        List<Plan.Remark> conflicts = plan.remarks().stream().filter(remark -> remark.kind() == Plan.Kind.CONFLICT).toList();
        if (!conflicts.isEmpty() && !request.keepsLater()) {
            throw text.refusal(conflicts, target);
        }
    }

    /** Compares the plan with its trial, in which the database has collected the rows without an owner. */
    private void noteDeviations(Plan plan, List<RowDelta> effects) {
        Map<RowKey, RowDelta> actual = effects.stream().collect(Collectors.toMap(RowDelta::key, row -> row));
        Stream.concat(plan.rows().stream(), actual.keySet().stream()).filter(row -> hash(plan.delta(row)) != hash(actual.get(row))).forEach(row -> {
            RowDelta effect = actual.get(row);
            if (effect == null && plan.inserts(row)) {
                plan.remark(request.excluded().isEmpty() ? Plan.Kind.CONFLICT : Plan.Kind.CONSEQUENCE, row, null,
                        "cannot be restored without a parent row: no row has a strong reference to it", null);
            } else {
                plan.remark(Plan.Kind.WARNING, row, null, effect != null && effect.isDelete() ? "is deleted too, because no remaining row keeps it"
                        : "loses its references to rows that are deleted because nothing else keeps them", null);
            }
        });
    }

    /** A row that stays keeps its counters and states, so all of its change counts. */
    private long fingerprint(List<RowDelta> effects) {
        return effects.stream().mapToLong(row -> row.isInsert() || row.isDelete() || bookkeeping.isMaintained(row.table()) ? hash(row) : new RowHash().of(row))
                .sum();
    }

    /** Ignores bookkeeping. The change may be null. */
    private long hash(RowDelta change) {
        RowDelta essence = bookkeeping.essence(change);
        return essence == null ? 0 : new RowHash().of(essence);
    }

    private ArchiveException refusal(OperatorTransaction.RefusedException e) {
        if (e.isReadOnly() && database.model().service() instanceof ClientService.Refusing refusing) {
            return new ArchiveException("nothing was changed: this server refuses writes: " + refusing.reason() + "; see \"understudy status\"", e);
        }
        return new ArchiveException("nothing was changed: " + (e.isOutdated() ? "clients keep changing the same values; try again" : ClientIdentity.printable(
                e.getMessage())) + (e.isReadOnly() ? "; see \"understudy status\" for the server that accepts writes" : ""), e);
    }

    private List<Report.Notice> finish(OperatorTransaction transaction, Plan plan, HistorySnapshot planned, List<RowDelta> effects, String comment)
            throws OperatorTransaction.RefusedException {
        String fingerprint = HexFormat.of().toHexDigits(fingerprint(effects)
                + plan.remarks().stream().filter(remark -> remark.kind() == Plan.Kind.WARNING).mapToLong(remark -> remark.row().uuid().low()).sum());
        if (request.option("plan") != null && !request.option("plan").equals(fingerprint)) {
            throw new ArchiveException(Timeline.PLAN_CHANGED);
        } else if (effects.isEmpty()) {
            return List.of(new Report.Notice("unchanged", Timeline.NOTHING_TO_CHANGE));
        } else if (!isConfirmed()) {
            return List.of(new Report.Notice("fingerprint", Timeline.CONFIRMATION + fingerprint),
                    new Report.Notice("plan", comment + " would change " + effects.size() + (effects.size() == 1 ? " row" : " rows")));
        }
        reserve();
        if (database.history().head() != planned.commit() && fingerprint(RowDelta.of(transaction.rehearse())) != fingerprint(effects)) {
            throw OperatorTransaction.RefusedException.outdated();
        }
        HistoryCursor cursor = new HistoryCursor(database.history(), database.history().head());
        Predicate<HistoryCursor.Step> isOurs = step -> step.provenance().comment().equals(comment);
        if (leader.source() == null) {
            transaction.commit();
        } else {
            new SourceCommit(leader, plan, planned.snapshot(), effects).commit(transaction.request());
            awaitRecord();
            // Monitors carry no comments, and may merge transactions.
            Set<RowKey> rows = effects.stream().map(RowDelta::key).collect(Collectors.toSet());
            isOurs = step -> RowDelta.of(step.changes()).stream().map(RowDelta::key).collect(Collectors.toSet()).containsAll(rows);
        }
        String id = cursor.peek(database.history().head()).list().stream().filter(step -> step.provenance() != null).filter(isOurs)
                .map(step -> " as " + TransactionId.of(Continuation.archivedId(step)) + (fingerprint(RowDelta.of(step.changes())) == fingerprint(effects) ? ""
                        : "; warning: a client wrote at the same moment, so check the effects with \"understudy show\""))
                .findFirst().orElse("");
        return List.of(new Report.Notice(COMMITTED, comment + " is committed" + id));
    }

    /** The change is committed in any case. Without its record, the answer only lacks the id. */
    private void awaitRecord() {
        try {
            leader.catchUp(0);
        } catch (ArchiveException e) {
            LOG.debug("{}: the recorder has not seen its own change yet: {}", database.name(), e.getMessage());
        }
    }
}
