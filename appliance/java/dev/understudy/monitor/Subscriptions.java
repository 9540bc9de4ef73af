package dev.understudy.monitor;

import dev.understudy.engine.Row;
import dev.understudy.schema.TableSchema;
import dev.understudy.value.Datum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** The views of an {@link Audience} by their clauses: for a row, it finds the views that see it without looking at the others. Not thread safe. */
final class Subscriptions {
    private final Map<TableSchema, Map<KeyExtractor, Map<Datum, Group>>> tables = new HashMap<>();
    private final Map<SharedView, Subscriber> subscribers = new HashMap<>();

    /** A view and the monitors that have it. */
    static final class Subscriber {
        final SharedView view;
        /** Empty once it has left. */
        final Set<Monitor> monitors = LinkedHashSet.newLinkedHashSet(1);
        /** What the running {@link Broadcast} has for it, or null. */
        Broadcast.Draft draft;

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
            forEachLookup(view, (extractors, lookup) -> {
                Map<Datum, Group> groups = extractors.computeIfAbsent(lookup.extractor(), any -> new HashMap<>());
                lookup.keys().forEach(key -> groups.computeIfAbsent(key, any -> new Group()).subscribers.add(subscriber));
            });
        }
    }

    void remove(Monitor monitor, SharedView view) {
        Subscriber subscriber = subscribers.get(view);
        subscriber.monitors.remove(monitor);
        if (subscriber.monitors.isEmpty()) {
            subscribers.remove(view);
            forEachLookup(view, (extractors, lookup) -> {
                Map<Datum, Group> groups = extractors.get(lookup.extractor());
                lookup.keys().forEach(key -> groups.compute(key, (same, group) -> group.noteLeaving() ? null : group));
                if (groups.isEmpty()) {
                    extractors.remove(lookup.extractor());
                }
            });
        }
    }

    private void forEachLookup(SharedView view, BiConsumer<Map<KeyExtractor, Map<Datum, Group>>, RowFilter.Lookup> consumer) {
        for (int position = 0; position < view.spec().size(); position++) {
            WatchedTable watched = view.spec().get(position);
            if (watched.tellsChanges()) {
                Map<KeyExtractor, Map<Datum, Group>> extractors = tables.computeIfAbsent(watched.table(), any -> new LinkedHashMap<>());
                for (RowFilter.Lookup lookup : view.filter(position).lookups()) {
                    consumer.accept(extractors, lookup);
                }
            }
        }
    }

    boolean isEmpty() {
        return subscribers.isEmpty();
    }

    boolean isWatched(TableSchema table) {
        return !tables.getOrDefault(table, Map.of()).isEmpty();
    }

    /** The groups whose clause holds for a row. Those without a condition are included for a missing row too, which keeps their rows in one text. */
    List<Group> groups(TableSchema table, Row row) {
        List<Group> found = new ArrayList<>(2);
        tables.get(table).forEach((extractor, groups) -> {
            if (row != null || extractor == KeyExtractor.EVERY_ROW) {
                extractor.forEachKey(row, key -> {
                    Group group = groups.get(key);
                    if (group != null) {
                        found.add(group);
                    }
                });
            }
        });
        return found;
    }
}
