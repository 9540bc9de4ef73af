package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.IntegerAtom;
import dev.understudy.data.value.StringAtom;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.support.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class SlotIndexTest {
    @Test
    void equalAndConsecutiveKeysMakeNoLongRun() {
        List<IntFunction<Object>> keys = List.of(_ -> StringAtom.of("same"), i -> StringAtom.of("port-" + i / 1000), i -> StringAtom.of("port-" + i),
                IntegerAtom::of, i -> UuidAtom.of(0, i), i -> UuidAtom.of(i, 0));
        for (IntFunction<Object> key : keys) {
            SlotIndex index = new SlotIndex();
            for (int slot = 0; slot < 60_000; slot++) {
                index.add(key.apply(slot).hashCode(), slot);
            }
            assertTrue(index.longestRun() < 200, () -> "a run of " + index.longestRun() + " with keys like " + key.apply(1));
        }
    }

    @Test
    void offersTheSlotsOfAHashOldestFirst() {
        Random random = new Random(Seed.of(SlotIndexTest.class));
        SlotIndex index = new SlotIndex();
        Map<Integer, List<Integer>> model = new HashMap<>();
        for (int slot = 0; slot < 20_000; slot++) {
            int hash = random.nextInt(300);
            List<Integer> slots = model.computeIfAbsent(hash, _ -> new ArrayList<>());
            if (slots.isEmpty() || random.nextInt(5) < 2) {
                slots.add(slot);
                index.add(hash, slot);
            } else {
                index.remove(hash, slots.remove(/* index */ random.nextInt(slots.size())));
            }
            List<Integer> offered = new ArrayList<>();
            index.find(hash, candidate -> !offered.add(candidate));
            assertEquals(slots, offered);
        }
    }
}
