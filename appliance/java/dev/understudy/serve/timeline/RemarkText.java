package dev.understudy.serve.timeline;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.store.archive.Archive;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.RowConverter;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import dev.understudy.store.archive.RowParser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words the remarks of a plan: as the reasons for a refusal, or as notices beside the changes. */
record RemarkText(Archive archive, Request request, Plan plan, Names names) {
    /** How many rows in the way are named, and how many transactions for each. */
    private static final int NAMED_ROWS = 20;
    private static final int NAMED_TRANSACTIONS = 3;
    private static final int NOTICE_BYTES = 400;

    private static Stream<RowKey> rows(Plan.Remark remark) {
        return Stream.of(remark.row(), remark.other()).filter(Objects::nonNull);
    }

    private List<Plan.Remark> named(Collection<Plan.Remark> remarks, int limit) {
        List<Plan.Remark> named = remarks.stream().sorted(Comparator.comparing(Plan.Remark::kind)).limit(limit).toList();
        plan.memory().grow((long) named.size() * NOTICE_BYTES);
        named.stream().flatMap(RemarkText::rows).forEach(row -> names.want(row.table().name(), row.uuid()));
        names.resolve(plan::present, archive);
        return named;
    }

    private String line(Plan.Remark remark) {
        return name(remark.row()) + ": " + remark.text() + (remark.other() == null ? "" : " " + name(remark.other()));
    }

    private String name(RowKey row) {
        return ReportText.row(row.table().name(), row.uuid(), names);
    }

    List<Report.Notice> notices() {
        List<Report.Notice> notices = new ArrayList<>();
        named(plan.remarks(), request.limit()).forEach(remark -> notices.add(remark.kind() == Plan.Kind.WARNING
                ? new Report.Notice("warning", "warning: " + line(remark)) : new Report.Notice("omitted", "left out: " + line(remark))));
        if (notices.size() < plan.remarks().size()) {
            notices.add(new Report.Notice("limit", "and " + (plan.remarks().size() - notices.size()) + " more; raise --limit to see them"));
        }
        return notices;
    }

    /** The error that names the rows in the way, and the transactions that changed them last. */
    ArchiveException refusal(List<Plan.Remark> conflicts, Revision.Target target) {
        List<String> lines = new ArrayList<>(List.of("nothing was changed: the request conflicts with later transactions"));
        for (Plan.Remark conflict : named(conflicts, NAMED_ROWS)) {
            lines.add("  " + line(conflict));
            culprits(conflict, target).forEach(line -> lines.add("    " + line));
        }
        if (conflicts.size() > NAMED_ROWS) {
            lines.add("  and " + (conflicts.size() - NAMED_ROWS) + " more");
        }
        lines.add(request.kind() == Request.Kind.UNDO ? "Add --keep-later to leave out these parts, or add the later transactions' ids to undo them too."
                : "Select the related rows too with --table or --row, or add --keep-later to bring back only deleted rows.");
        return new ArchiveException(lines.stream().map(ClientIdentity::printable).collect(Collectors.joining("\n")));
    }

    private List<String> culprits(Plan.Remark conflict, Revision.Target target) {
        List<String> found = new ArrayList<>();
        RowConverter converter = new RowConverter(archive, new RowParser(plan.present().schema()));
        List<Archive.Clue> clues = rows(conflict).map(row -> Archive.Clue.ofRow(row.uuid())).toList();
        archive.scan(target.since(), archive.end(), true, clues, Archive.tolerating(_ -> { }, (transaction, _) -> {
            if (!target.isChosen(transaction) && converter.rows(transaction).anyMatch(row -> touches(row, conflict))) {
                found.add(ReportText.heading(transaction.id(), transaction.provenance(), request.times()));
            }
            return found.size() < NAMED_TRANSACTIONS;
        }));
        return found.isEmpty() ? List.of("no later transaction in this archive changed this row; look for changes to related rows with: understudy log")
                : found.reversed();
    }

    private boolean touches(RowDelta row, Plan.Remark conflict) {
        RowDelta essence = rows(conflict).anyMatch(row.key()::equals) ? plan.bookkeeping().essence(row) : null;
        if (essence == null || essence.isInsert() || essence.isDelete() || conflict.column() == null) {
            return essence != null;
        }
        return row.key().equals(conflict.row()) && conflict.column() != ColumnSchema.UUID && essence.concerns(conflict.column()) && (conflict.other() == null
                || Reference.all(plan.present().schema(), row.table(), row.added()).stream().anyMatch(each -> each.target().equals(conflict.other())));
    }
}
