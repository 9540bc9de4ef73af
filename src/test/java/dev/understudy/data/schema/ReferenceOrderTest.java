package dev.understudy.data.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Seed;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** In which order monitors tell of tables. */
class ReferenceOrderTest {
    private static List<String> order(Map<String, Set<String>> references) {
        Map<String, Integer> places = ReferenceOrder.of(references);
        return places.keySet().stream().sorted(Comparator.comparing(places::get)).toList();
    }

    @Test
    void whatIsReferredToComesFirst() {
        assertEquals(List.of("C", "B", "A"), order(Map.of("A", Set.of("B"), "B", Set.of("C"), "C", Set.of())));
        assertEquals(List.of("A", "B", "C"), order(Map.of("A", Set.of(), "B", Set.of("B"), "C", Set.of())), "a table may refer to itself");
    }

    @Test
    void tablesThatReferToEachOtherStandByName() {
        Map<String, Set<String>> references = Map.of("A", Set.of("D"), "B", Set.of("C", "A"), "C", Set.of("B"), "D", Set.of("A", "E"), "E", Set.of());
        assertEquals(List.of("E", "A", "D", "B", "C"), order(references));
    }

    @Test
    void everyReferenceOutOfACircleLeadsForward() {
        long first = Seed.of(ReferenceOrderTest.class);
        for (long seed = first; seed < first + 500; seed++) {
            Random random = new Random(seed);
            Map<String, Set<String>> references = new TreeMap<>();
            int tables = 1 + random.nextInt(12);
            for (int i = 0; i < tables; i++) {
                Set<String> others = new TreeSet<>();
                random.ints(random.nextInt(3), 0, tables).forEach(other -> others.add("t" + other));
                references.put("t" + i, others);
            }
            Map<String, Integer> places = ReferenceOrder.of(new HashMap<>(references));
            assertEquals(tables, Set.copyOf(places.values()).size());
            for (String table : references.keySet()) {
                for (String other : references.get(table)) {
                    assertTrue(places.get(other) < places.get(table) || reaches(references, other, table), table + " to " + other + ", seed " + seed);
                }
            }
        }
    }

    private static boolean reaches(Map<String, Set<String>> references, String from, String to) {
        Set<String> reached = new TreeSet<>(Set.of(from));
        while (reached.addAll(reached.stream().flatMap(table -> references.get(table).stream()).toList())) {
            // Goes on until nothing new is found.
        }
        return reached.contains(to);
    }
}
