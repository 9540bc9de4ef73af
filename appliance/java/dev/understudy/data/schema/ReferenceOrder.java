package dev.understudy.data.schema;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * An order of tables in which those that are referred to stand before those that refer to them. Tables that refer to each other, directly or by way of
 * others, stand in the order of their names.
 */
final class ReferenceOrder {
    private ReferenceOrder() {
    }

    /**
     * The place of each table, from 0.
     *
     * @param references for each table those that it refers to
     */
    static Map<String, Integer> of(Map<String, Set<String>> references) {
        // A table reaches all that the tables reach to which it refers, and itself: more than they, unless they reach it too.
        Map<String, Integer> reached = new HashMap<>();
        references.keySet().forEach(table -> reached.put(table, reachedFrom(table, references)));
        Comparator<String> byReached = Comparator.comparingInt(reached::get);
        List<String> order = references.keySet().stream().sorted(byReached.thenComparing(Comparator.naturalOrder())).toList();
        Map<String, Integer> places = new HashMap<>();
        IntStream.range(0, order.size()).forEach(place -> places.put(order.get(place), place));
        return places;
    }

    private static int reachedFrom(String table, Map<String, Set<String>> references) {
        Set<String> reached = new HashSet<>(Set.of(table));
        ArrayDeque<String> next = new ArrayDeque<>(reached);
        while (!next.isEmpty()) {
            references.get(next.remove()).stream().filter(reached::add).forEach(next::add);
        }
        return reached.size();
    }
}
