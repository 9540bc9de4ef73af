package dev.understudy.serve.timeline;

import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.AtomMap;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.StringAtom;
import dev.understudy.store.archive.RowDelta;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The rules of bookkeeping.txt for one database: which values daemons maintain, and which should be unique. Used by one thread. */
final class Bookkeeping {
    private static final String ANY = "*";
    private static final Map<String, List<Rule>> RULES = read();

    private final List<Rule> rules;
    private final Map<ColumnSchema, Mask> maintained = new HashMap<>();
    private final Map<ColumnSchema, Mask> statuses = new HashMap<>();
    private final Map<TableSchema, List<ColumnSchema>> shown = new HashMap<>();

    enum Kind { STATUS, DERIVED, UNIQUE, SIMILAR, ADDRESS, SHOWN }

    private record Rule(Kind kind, String table, List<String> columns) {}

    /** A whole column, or some keys of a map. */
    private record Mask(boolean isWhole, Datum keys) {
        /** Null if it covers the whole column. */
        Datum rest(Datum value) {
            return isWhole ? null : value instanceof AtomMap map && !keys.isEmpty() ? map.minusKeys(keys) : value;
        }
    }

    Bookkeeping(String database) {
        rules = RULES.getOrDefault(database, List.of());
    }

    private static Map<String, List<Rule>> read() {
        Map<String, List<Rule>> all = new HashMap<>();
        try (InputStream file = Bookkeeping.class.getResourceAsStream("bookkeeping.txt")) {
            List<Rule> section = null;
            for (String line : new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().filter(each -> !each.matches("#.*|")).toList()) {
                List<String> words = List.of(line.split(" +"));
                if (line.startsWith("[")) {
                    section = all.computeIfAbsent(line.substring(1, line.length() - 1), _ -> new ArrayList<>());
                } else {
                    section.add(new Rule(Kind.valueOf(words.getFirst().toUpperCase(Locale.ROOT)), words.get(1), words.subList(2, words.size())));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }

    private Stream<String> words(TableSchema table, Kind... kinds) {
        return rules.stream().filter(rule -> List.of(kinds).contains(rule.kind) && (rule.table.equals(ANY) || rule.table.equals(table.name())))
                .flatMap(rule -> rule.columns.stream());
    }

    /** The columns of each rule. */
    List<List<ColumnSchema>> keys(TableSchema table, Kind kind) {
        return rules.stream().filter(rule -> rule.kind == kind && rule.table.equals(table.name()))
                .map(rule -> rule.columns.stream().map(table::column).filter(Objects::nonNull).toList()).filter(key -> !key.isEmpty()).toList();
    }

    /** The columns in which a daemon assigns addresses. */
    List<ColumnSchema> dynamicAddresses(TableSchema table) {
        return keys(table, Kind.ADDRESS).stream().flatMap(List::stream).filter(column -> isMaintained(table, column)).toList();
    }

    boolean isMaintained(TableSchema table, ColumnSchema column) {
        return essence(table, column, column.defaultDatum()) == null;
    }

    boolean isMaintained(TableSchema table) {
        return table.columns().stream().allMatch(column -> isMaintained(table, column));
    }

    private Mask mask(TableSchema table, ColumnSchema column, Kind... kinds) {
        String prefix = column.name() + ":";
        return new Mask(words(table, kinds).anyMatch(word -> word.equals(ANY) || word.equals(column.name())), words(table, kinds)
                .filter(word -> word.startsWith(prefix)).<Datum>map(word -> StringAtom.of(word.substring(prefix.length())))
                .reduce(AtomSet.EMPTY, AtomSet::union));
    }

    /** The part of a value that no daemon maintains; or null. */
    Datum essence(TableSchema table, ColumnSchema column, Datum value) {
        return maintained.computeIfAbsent(column, _ -> mask(table, column, Kind.STATUS, Kind.DERIVED)).rest(value);
    }

    /** The same for a row, which may be null. Returns null if daemons maintain the whole table. */
    Datum[] essence(TableSchema table, Datum[] row) {
        return row == null || isMaintained(table) ? null
                : table.columns().stream().map(column -> essence(table, column, row[column.index()])).toArray(Datum[]::new);
    }

    /** Null if the change is only bookkeeping, or is null. */
    RowDelta essence(RowDelta row) {
        return row == null ? null : RowDelta.between(row.table(), row.uuid(), essence(row.table(), row.removed()), essence(row.table(), row.added()));
    }

    /** Whether a change is to a state that operators follow, such as the binding of a port. */
    boolean changesState(RowDelta row) {
        return shown.computeIfAbsent(row.table(), table -> keys(table, Kind.SHOWN).stream().flatMap(List::stream).toList()).stream().anyMatch(row::concerns);
    }

    boolean changesOnlyStatus(RowDelta row) {
        return !row.isInsert() && !row.isDelete() && row.table().columns().stream().filter(row::concerns).allMatch(column ->
                Stream.of(row.removed(), row.added()).map(side -> status(row.table(), column).rest(side[column.index()]))
                        .allMatch(rest -> rest == null || rest.isEmpty()));
    }

    private Mask status(TableSchema table, ColumnSchema column) {
        return statuses.computeIfAbsent(column, _ -> mask(table, column, Kind.STATUS));
    }

    boolean isStatus(TableSchema table, ColumnSchema column) {
        return status(table, column).isWhole;
    }

    /** A value with the present counters and states in place of its own. */
    Datum withStatus(TableSchema table, ColumnSchema column, Datum value, Datum present) {
        Mask mask = status(table, column);
        return mask.isWhole ? present
                : present instanceof AtomMap map && !mask.keys.isEmpty() ? map.minusPairs((AtomMap) mask.rest(map)).plusMissing((AtomMap) value) : value;
    }
}
