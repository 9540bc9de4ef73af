package dev.understudy.serve.timeline;

import dev.understudy.data.value.Datum;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Narrows a plan by --table, --row and --exclude. A named row stands for the rows that it owns too. A selected row that comes or goes takes along
 * the references to it, and an owner without which it could not exist.
 *
 * @param names has those of the rows that were deleted later
 */
record Selection(Plan plan, Request request, Names names) {
    void apply() {
        Set<RowKey> excluded = matching(request.excluded());
        Set<RowKey> selected = request.selected().isEmpty() ? new HashSet<>(plan.rows()) : matching(request.selected());
        boolean onlyInserts = request.kind() == Request.Kind.RESTORE && request.keepsLater();
        Predicate<RowKey> isAllowed = row -> !excluded.contains(row) && (!onlyInserts || plan.inserts(row));
        selected.removeIf(isAllowed.negate());
        addOwned(selected, isAllowed);
        addOwners(selected, isAllowed);
        List<Plan.Remark> moot = plan.remarks().stream().filter(remark -> !selected.contains(remark.row())).toList();
        moot.forEach(plan.remarks()::remove);
        moot.forEach(remark -> plan.remark(Plan.Kind.UNSELECTED, remark.row(), null, remark.text(), null));
        for (RowKey row : plan.rows().stream().filter(each -> !selected.contains(each)).toList()) {
            Datum[] wanted = plan.then(row);
            if (excluded.contains(row)) {
                plan.leaveOut(row);
            } else {
                keepOnlyReferences(row, target -> selected.contains(target) && comesOrGoes(target));
            }
            RowDelta omitted = plan.bookkeeping().essence(RowDelta.between(row.table(), row.uuid(), plan.then(row), wanted));
            if (omitted != null) {
                plan.remark(Plan.Kind.UNSELECTED, row, null,
                        omitted.isInsert() ? "is not restored" : omitted.isDelete() ? "is not deleted" : "keeps its current values", null);
            }
        }
    }

    /** A misspelled name must not widen a change, so each has to match. */
    private Set<RowKey> matching(List<RowPattern> patterns) {
        Set<RowKey> rows = new HashSet<>();
        for (RowPattern pattern : patterns) {
            BiPredicate<RowKey, Datum[]> matcher = pattern.matcher();
            Set<RowKey> found = plan.rows().stream().filter(row -> matcher.test(row, plan.then(row))
                    || pattern.covers(row.table()) && pattern.label().equals(names.of(row.uuid()))).collect(Collectors.toCollection(HashSet::new));
            if (pattern.label() != null) {
                found.addAll(pattern.find(plan.present(), plan.memory()));
                if (found.isEmpty()) {
                    throw new ArchiveException("nothing was changed: there is no row called '" + pattern.label() + "', now or among the rows to bring back"
                            + "; check the table and the name with: understudy log");
                }
            }
            rows.addAll(pattern.label() == null ? found : Reference.withOwned(plan.present(), found, plan.memory()));
        }
        return rows;
    }

    private boolean comesOrGoes(RowKey row) {
        return plan.inserts(row) || plan.deletes(row) || plan.isSpared(row);
    }

    private List<Reference> references(RowDelta delta, Function<RowDelta, Datum[]> side) {
        return delta == null ? List.of() : Reference.all(plan.present().schema(), delta.table(), side.apply(delta));
    }

    private void addOwned(Set<RowKey> selected, Predicate<RowKey> isAllowed) {
        for (Deque<RowKey> open = new ArrayDeque<>(selected); !open.isEmpty(); ) {
            RowDelta delta = plan.delta(open.remove());
            Stream.concat(references(delta, RowDelta::removed).stream().filter(Reference::owns), references(delta, RowDelta::added).stream())
                    .filter(Reference::isStrong).map(Reference::target).filter(this::comesOrGoes).filter(isAllowed).filter(selected::add).forEach(open::add);
        }
    }

    private void addOwners(Set<RowKey> selected, Predicate<RowKey> isAllowed) {
        for (boolean hasGrown = true; hasGrown; ) {
            Set<RowKey> orphans = selected.stream().filter(plan::inserts).collect(Collectors.toCollection(HashSet::new));
            plan.rows().stream().filter(isAllowed).filter(row -> selected.contains(row) || !plan.inserts(row)).flatMap(this::gained).forEach(orphans::remove);
            hasGrown = selected.addAll(plan.rows().stream().filter(isAllowed).filter(row -> gained(row).anyMatch(orphans::contains)).toList());
        }
    }

    /** The rows that a row will own again. */
    private Stream<RowKey> gained(RowKey row) {
        return references(plan.delta(row), RowDelta::added).stream().filter(Reference::owns).map(Reference::target);
    }

    private void keepOnlyReferences(RowKey row, Predicate<RowKey> targets) {
        RowDelta delta = plan.delta(row);
        plan.deselect(row);
        if (delta == null || delta.isInsert()) {
            return;
        }
        Datum[] columns = plan.now(row).clone();
        references(delta, RowDelta::removed).stream().filter(each -> targets.test(each.target()))
                .forEach(each -> columns[each.column().index()] = RowDelta.minus(columns[each.column().index()], each.element()));
        references(delta, RowDelta::added).stream().filter(each -> targets.test(each.target()))
                .forEach(each -> columns[each.column().index()] = RowDelta.plus(columns[each.column().index()], each.element()));
        row.table().columns().stream().filter(column -> Plan.fits(column, columns[column.index()]))
                .forEach(column -> plan.set(row, column, columns[column.index()]));
    }
}
