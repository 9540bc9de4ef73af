package dev.understudy.serve.timeline;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reduces a plan until it neither adds a reference to a missing row nor deletes a row that another refers to. The database would drop weak ones silently. */
record ReferenceCheck(Plan plan) {
    /** Returns whether the plan has changed, and has to be checked again. */
    boolean run() {
        return keepReferencesToSpared() || dropDangling() || spareReferenced();
    }

    private List<Reference> references(RowKey row, Datum[] columns) {
        return Reference.all(plan.present().schema(), row.table(), columns);
    }

    private boolean keepReferencesToSpared() {
        boolean hasChanged = false;
        for (RowDelta delta : plan.deltas()) {
            RowKey row = delta.key();
            for (Reference lost : references(row, delta.removed())) {
                if (!plan.isSpared(lost.target()) || delta.isDelete() && !lost.owns()) {
                    continue;
                }
                hasChanged = true;
                plan.remark(Plan.Kind.CONSEQUENCE, row, lost.column(), lost.column().name() + " still refers to", lost.target());
                if (delta.isDelete()) {
                    plan.leaveOut(row);
                } else {
                    replace(row, lost, RowDelta::plus);
                }
            }
        }
        return hasChanged;
    }

    private boolean dropDangling() {
        Map<RowKey, List<Reference>> added = new LinkedHashMap<>();
        plan.deltas().forEach(delta -> added.put(delta.key(), references(delta.key(), delta.added())));
        Set<RowKey> missing = added.values().stream().flatMap(List::stream).map(Reference::target).filter(target -> plan.then(target) == null)
                .collect(Collectors.toCollection(HashSet::new));
        plan.forEachResult(missing.stream().map(RowKey::table).collect(Collectors.toSet())::contains, (row, _) -> missing.remove(row));
        Predicate<Reference> isLost = reference -> missing.contains(reference.target()) || reference.owns() && plan.hasMoved(reference.target());
        added.forEach((row, all) -> all.stream().filter(isLost).forEach(reference -> {
            boolean isExpected = plan.isReduced(reference.target()) || isBookkeeping(row, reference);
            plan.remark(isExpected ? Plan.Kind.CONSEQUENCE : Plan.Kind.CONFLICT, row, reference.column(),
                    reference.column().name() + " cannot refer to the " + (missing.contains(reference.target()) ? "missing" : "moved"), reference.target());
            if (plan.then(row) != null) {
                replace(row, reference, RowDelta::minus);
            }
        }));
        return added.values().stream().flatMap(List::stream).anyMatch(isLost);
    }

    /** Adds or removes one reference. If the column cannot change by just that, it keeps its present value. */
    private void replace(RowKey row, Reference reference, BinaryOperator<Datum> operation) {
        ColumnSchema column = reference.column();
        Datum planned = plan.then(row)[column.index()];
        Datum value = operation.apply(planned, reference.element());
        if (Plan.fits(column, value) && (plan.now(row) == null || column.type().max() > 1 && value.size() != planned.size())) {
            plan.set(row, column, value);
        } else if (plan.now(row) != null) {
            plan.set(row, column, plan.now(row)[column.index()]);
        } else {
            plan.leaveOut(row);
        }
    }

    private boolean spareReferenced() {
        Set<TableSchema> shrinking = plan.rows().stream().filter(plan::deletes).map(RowKey::table).collect(Collectors.toSet());
        Set<RowKey> needed = new HashSet<>();
        plan.forEachResult(Reference.referrers(plan.present().schema(), shrinking)::contains, (row, columns) -> {
            for (Reference reference : references(row, columns)) {
                if (plan.deletes(reference.target()) && (reference.isStrong() || !isBookkeeping(row, reference))) {
                    needed.add(reference.target());
                    plan.remark(plan.isReduced(row) ? Plan.Kind.CONSEQUENCE : Plan.Kind.CONFLICT, row, reference.column(),
                            reference.column().name() + " refers to a row that would be deleted:", reference.target());
                }
            }
        });
        needed.forEach(plan::leaveOut);
        return !needed.isEmpty();
    }

    private boolean isBookkeeping(RowKey row, Reference reference) {
        return plan.bookkeeping().isMaintained(row.table(), reference.column());
    }
}
