package dev.understudy.serve.timeline;

import dev.understudy.base.memory.Reservation;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import dev.understudy.store.archive.RowDelta;
import dev.understudy.store.archive.RowKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the rows to which a plan gives a name, an index value or an address that another row has taken meanwhile. */
record DuplicateCheck(Plan plan) {
    /** What a key, or an owner of a row, takes in the maps of one search. */
    private static final int ENTRY_BYTES = 250;

    /** @param isMutual whether both rows gain the key, as they do if they have always shared it */
    private record Duplicate(RowKey row, RowKey other, Object key, boolean isMutual) {}

    /** Leaves such rows out, and returns whether there were any. */
    boolean run() {
        Set<RowKey> refused = new HashSet<>();
        for (TableSchema table : changedTables()) {
            for (List<ColumnSchema> index : table.indexes()) {
                refuse(find(table, false, columns -> Set.of(values(index, columns))), index, refused);
            }
            plan.bookkeeping().keys(table, Bookkeeping.Kind.UNIQUE).forEach(key -> refuse(find(table, key).filter(each -> !each.isMutual), key, refused));
        }
        refused.forEach(plan::leaveOut);
        return !refused.isEmpty();
    }

    private List<TableSchema> changedTables() {
        return plan.deltas().stream().map(RowDelta::table).distinct().toList();
    }

    /** Any number of root rows may have no name. */
    private Stream<Duplicate> find(TableSchema table, List<ColumnSchema> key) {
        ColumnSchema first = key.getFirst();
        return find(table, !table.isRoot(), row -> table.isRoot() && row[first.index()].equals(first.defaultDatum()) ? Set.of() : Set.of(values(key, row)));
    }

    private static String sameAs(List<ColumnSchema> key) {
        return " have the same " + key.stream().map(ColumnSchema::name).collect(Collectors.joining(", ")) + " as";
    }

    static List<Datum> values(List<ColumnSchema> columns, Datum[] row) {
        return columns.stream().map(column -> row[column.index()]).toList();
    }

    private void refuse(Stream<Duplicate> duplicates, List<ColumnSchema> columns, Set<RowKey> refused) {
        for (Duplicate duplicate : duplicates.toList()) {
            boolean isBookkeeping = plan.bookkeeping().essence(plan.delta(duplicate.row)) == null;
            plan.remark(isBookkeeping ? Plan.Kind.CONSEQUENCE : Plan.Kind.CONFLICT, duplicate.row, null, "would" + sameAs(columns), duplicate.other);
            refused.add(duplicate.row);
        }
    }

    /** Warns of the duplicates that may be intended. */
    void warn() {
        for (TableSchema table : changedTables()) {
            plan.bookkeeping().keys(table, table.isRoot() ? Bookkeeping.Kind.UNIQUE : Bookkeeping.Kind.SIMILAR).forEach(key -> find(table, key)
                    .filter(each -> table.isRoot() || !each.isMutual).forEach(each -> warn(each, "will" + sameAs(key))));
            plan.bookkeeping().keys(table, Bookkeeping.Kind.ADDRESS).forEach(columns -> checkAddresses(table, columns));
        }
    }

    private void warn(Duplicate duplicate, String text) {
        plan.remark(Plan.Kind.WARNING, duplicate.row, null, text, duplicate.other);
    }

    /** A row does not get back a dynamic address that is taken, so the daemon assigns another. */
    private void checkAddresses(TableSchema table, List<ColumnSchema> columns) {
        List<ColumnSchema> dynamic = plan.bookkeeping().dynamicAddresses(table);
        for (Duplicate duplicate : find(table, true, row -> addresses(columns, row)).toList()) {
            RowKey row = duplicate.row;
            if (addresses(dynamic, plan.then(row)).contains(duplicate.key)) {
                dynamic.forEach(column -> plan.set(row, column, plan.now(row) == null ? column.defaultDatum() : plan.now(row)[column.index()]));
                warn(duplicate, "gets a new dynamic address, because " + duplicate.key + " now belongs to");
            }
            if (addresses(columns, plan.then(row)).contains(duplicate.key)) {
                warn(duplicate, "will have the same address " + duplicate.key + " as");
            }
        }
    }

    private static Set<Object> addresses(List<ColumnSchema> columns, Datum[] row) {
        Set<Object> addresses = new HashSet<>();
        values(columns, row).forEach(value -> value.forEachAtom(atom -> Stream.of(((StringAtom) atom).text().toLowerCase(Locale.ROOT).split("[ ,/]"))
                .filter(word -> word.contains(".") || word.contains(":")).forEach(addresses::add)));
        return addresses;
    }

    /** Pairs each row that gains a key with another one that will have it. */
    private Stream<Duplicate> find(TableSchema table, boolean isAmongSiblings, Function<Datum[], Set<Object>> keys) {
        Map<Object, Set<RowKey>> gaining = new HashMap<>();
        plan.rows().stream().filter(row -> row.table() == table && plan.then(row) != null).forEach(row -> keys.apply(plan.then(row)).stream()
                .filter(key -> plan.now(row) == null || !keys.apply(plan.now(row)).contains(key))
                .forEach(key -> gaining.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(row)));
        if (gaining.isEmpty()) {
            return Stream.empty();
        }
        try (Reservation memory = plan.memory().part()) {
            return pair(table, isAmongSiblings, keys, gaining, memory);
        }
    }

    private Stream<Duplicate> pair(TableSchema table, boolean isAmongSiblings, Function<Datum[], Set<Object>> keys, Map<Object, Set<RowKey>> gaining,
            Reservation memory) {
        memory.grow((long) gaining.size() * ENTRY_BYTES);
        Map<RowKey, List<RowKey>> owners = isAmongSiblings ? owners(table, keys, gaining, memory) : Map.of();
        Function<RowKey, List<?>> scopes = row -> isAmongSiblings ? owners.getOrDefault(row, List.of()) : List.of(table);
        Map<List<Object>, RowKey> holders = new HashMap<>();
        plan.forEachResult(each -> each == table, (row, columns) -> keys.apply(columns).stream()
                .filter(key -> gaining.containsKey(key) && !gaining.get(key).contains(row))
                .forEach(key -> scopes.apply(row).forEach(scope -> holders.put(List.of(scope, key), row))));
        List<Duplicate> duplicates = new ArrayList<>();
        gaining.forEach((key, rows) -> rows.forEach(row -> scopes.apply(row).stream().map(scope -> holders.putIfAbsent(List.of(scope, key), row))
                .filter(other -> other != null && !other.equals(row)).forEach(other -> duplicates.add(new Duplicate(row, other, key, rows.contains(other))))));
        return duplicates.stream();
    }

    /** The owners that the rows with a gained key share with a row that gains one. Other rows and owners cannot be part of a duplicate. */
    private Map<RowKey, List<RowKey>> owners(TableSchema table, Function<Datum[], Set<Object>> keys, Map<Object, Set<RowKey>> gaining, Reservation memory) {
        Set<RowKey> gainers = gaining.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        Set<RowKey> candidates = new HashSet<>();
        plan.forEachResult(each -> each == table, (row, columns) -> {
            if (keys.apply(columns).stream().anyMatch(gaining::containsKey)) {
                memory.grow(Reference.KEY_BYTES);
                candidates.add(row);
            }
        });
        DatabaseSchema schema = plan.present().schema();
        Map<RowKey, List<RowKey>> owners = new HashMap<>();
        plan.forEachResult(Reference.referrers(schema, Set.of(table))::contains, (owner, columns) -> {
            List<RowKey> owned = Reference.all(schema, owner.table(), columns).stream().filter(Reference::owns).map(Reference::target)
                    .filter(candidates::contains).toList();
            if (owned.stream().anyMatch(gainers::contains)) {
                memory.grow((long) owned.size() * ENTRY_BYTES);
                owned.forEach(row -> owners.computeIfAbsent(row, _ -> new ArrayList<>(1)).add(owner));
            }
        });
        return owners;
    }
}
