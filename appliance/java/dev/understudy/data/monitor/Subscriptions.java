package dev.understudy.data.monitor;

import dev.understudy.data.engine.Row;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Atom;
import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The views of an {@link Audience} by their clauses: for a row, it finds the views that see it without looking at the others. Not thread safe. */
final class Subscriptions {
    /** A table is indexed from its first change on. Many of the tables that ovn-controller has conditions for never change. */
    private final Map<TableSchema, Map<KeyExtractor, Map<Datum, Group>>> tables = new HashMap<>();
    private final Map<SharedView, Subscriber> subscribers = new LinkedHashMap<>();

    /** A view and the monitors that have it. */
    static final class Subscriber {
        final SharedView view;
        /** Empty once it has left. */
        final Set<Monitor> monitors = LinkedHashSet.newLinkedHashSet(1);
        /** What the running {@link Broadcast} has for it, or null. */
        Broadcast.Draft draft;
        /** Which versions of the rows that the broadcast is encoding it sees. */
        int seen;

        Subscriber(SharedView view) {
            this.view = view;
        }
    }

    /** The subscribers of one clause. Those that have left are removed in bulk, because thousands may share a clause. */
    static final class Group {
        final List<Subscriber> subscribers = new ArrayList<>(1);
        private int left;

        /** Counts one that has left; returns whether none remains. */
        private boolean noteLeaving() {
            left++;
            if (2 * left > subscribers.size()) {
                subscribers.removeIf(subscriber -> subscriber.monitors.isEmpty());
                left = 0;
            }
            return subscribers.isEmpty();
        }
    }

    void add(Monitor monitor, SharedView view) {
        Subscriber subscriber = subscribers.computeIfAbsent(view, Subscriber::new);
        subscriber.monitors.add(monitor);
        if (subscriber.monitors.size() == 1) {
            tables.forEach((table, extractors) -> subscribe(subscriber, table, extractors));
        }
    }

    void remove(Monitor monitor, SharedView view) {
        Subscriber subscriber = subscribers.get(view);
        subscriber.monitors.remove(monitor);
        if (subscriber.monitors.isEmpty()) {
            subscribers.remove(view);
            tables.forEach((table, extractors) -> unsubscribe(subscriber, table, extractors));
        }
    }

    private static RowFilter.Lookup[] lookups(SharedView view, TableSchema table) {
        int position = view.spec().position(table);
        return position >= 0 && view.spec().get(position).tellsChanges() ? view.filter(position).lookups() : new RowFilter.Lookup[0];
    }

    private static void subscribe(Subscriber subscriber, TableSchema table, Map<KeyExtractor, Map<Datum, Group>> extractors) {
        for (RowFilter.Lookup lookup : lookups(subscriber.view, table)) {
            Map<Datum, Group> groups = extractors.computeIfAbsent(lookup.extractor(), any -> new HashMap<>());
            lookup.keys().forEach(key -> groups.computeIfAbsent(key, any -> new Group()).subscribers.add(subscriber));
        }
    }

    private static void unsubscribe(Subscriber subscriber, TableSchema table, Map<KeyExtractor, Map<Datum, Group>> extractors) {
        for (RowFilter.Lookup lookup : lookups(subscriber.view, table)) {
            Map<Datum, Group> groups = extractors.get(lookup.extractor());
            lookup.keys().forEach(key -> groups.compute(key, (same, group) -> group.noteLeaving() ? null : group));
            if (groups.isEmpty()) {
                extractors.remove(lookup.extractor());
            }
        }
    }

    boolean isEmpty() {
        return subscribers.isEmpty();
    }

    /** Call it before {@link #addGroups} of the table. */
    boolean isWatched(TableSchema table) {
        if (!tables.containsKey(table)) {
            tables.put(table, index(table));
        }
        return !tables.get(table).isEmpty();
    }

    private Map<KeyExtractor, Map<Datum, Group>> index(TableSchema table) {
        Map<KeyExtractor, Map<Datum, Group>> extractors = new LinkedHashMap<>();
        subscribers.values().forEach(subscriber -> subscribe(subscriber, table, extractors));
        return extractors;
    }

    /** Adds the groups whose clause holds for a row. Those without a condition count for a missing row too, which keeps their rows in one text. */
    void addGroups(TableSchema table, Row row, List<Group> found) {
        tables.get(table).forEach((extractor, groups) -> {
            if (extractor.keyCount(row) > groups.size()) {
                groups.forEach((key, group) -> {
                    if (AtomSet.contains(row.get(extractor.column()), (Atom) key)) {
                        found.add(group);
                    }
                });
            } else if (row != null || extractor == KeyExtractor.Test.EVERY_ROW) {
                extractor.forEachKey(row, key -> {
                    Group group = groups.get(key);
                    if (group != null) {
                        found.add(group);
                    }
                });
            }
        });
    }
}
