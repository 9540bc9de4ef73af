package dev.understudy.serve.transact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who holds a lock and who is told, as with the peer (its quirks included). */
class LockTableTest {
    private final LockTable table = new LockTable();
    private final List<String> told = new ArrayList<>();
    private final LockTable.Client anna = client("anna");
    private final LockTable.Client bert = client("bert");
    private final LockTable.Client carl = client("carl");

    private LockTable.Client client(String name) {
        return new LockTable.Client() {
            @Override
            public void locked(String lock) {
                told.add(name + " locked " + lock);
            }

            @Override
            public void stolen(String lock) {
                told.add(name + " stolen " + lock);
            }
        };
    }

    private List<String> takeTold() {
        List<String> taken = List.copyOf(told);
        told.clear();
        return taken;
    }

    @Test
    void theLineMovesUp() {
        assertTrue(table.lock(anna, "l", false));
        assertFalse(table.lock(bert, "l", false));
        assertFalse(table.lock(carl, "l", false));
        assertTrue(table.isHeldBy(anna, "l"));
        table.unlock(anna, "l");
        assertEquals(List.of("bert locked l"), takeTold());
        table.unlock(bert, "l");
        assertEquals(List.of("carl locked l"), takeTold());
        table.unlock(carl, "l");
        assertEquals(List.of(), takeTold());
        assertFalse(table.isHeldBy(carl, "l"));
        assertTrue(table.lock(bert, "l", false));
    }

    @Test
    void aLongLineKeepsItsOrderWhenClientsLeaveIt() {
        List<LockTable.Client> line = IntStream.range(0, 5_000).mapToObj(i -> client("c" + i)).toList();
        line.forEach(client -> table.lock(client, "l", false));
        for (int i = line.size() - 1; i > 0; i -= 2) {
            table.unlock(line.get(i), "l");
        }
        takeTold();
        for (int i = 2; i < line.size(); i += 2) {
            table.unlock(line.get(i - 2), "l");
            assertEquals(List.of("c" + i + " locked l"), takeTold());
        }
    }

    @Test
    void locksDoNotKnowOfEachOther() {
        assertTrue(table.lock(anna, "l", false));
        assertTrue(table.lock(bert, "m", false));
        assertFalse(table.isHeldBy(anna, "m"));
        assertFalse(table.isHeldBy(carl, "neverSeen"));
    }

    @Test
    void whoLockedStaysInLineWhenRobbed() {
        table.lock(anna, "l", false);
        table.lock(bert, "l", false);
        assertTrue(table.lock(carl, "l", true));
        assertEquals(List.of("anna stolen l"), takeTold());
        assertTrue(table.isHeldBy(carl, "l"));
        table.unlock(carl, "l");
        assertEquals(List.of("anna locked l"), takeTold());
    }

    @Test
    void whoStoleLeavesTheLineWhenRobbed() {
        table.lock(anna, "l", true);
        table.lock(bert, "l", false);
        table.lock(carl, "l", true);
        assertEquals(List.of("anna stolen l"), takeTold());
        table.unlock(anna, "l");
        assertEquals(List.of(), takeTold());
        table.unlock(carl, "l");
        assertEquals(List.of("bert locked l"), takeTold());
    }

    @Test
    void whenAWaiterLeavesTheOwnerIsToldAgain() {
        table.lock(anna, "l", false);
        table.lock(bert, "l", false);
        table.unlock(bert, "l");
        assertEquals(List.of("anna locked l"), takeTold());
        assertTrue(table.isHeldBy(anna, "l"));
    }

    @Test
    void aDecisionAppliesDespiteLaterRequestsExceptASteal() {
        table.setDecidedElsewhere(true);
        table.lock(anna, "l", false);
        long version = table.lines().version();
        Set<Long> holders = Set.of(table.lines().claims().getFirst().number());
        table.lock(bert, "l", false);
        table.decided(version, holders, Set.of());
        assertEquals(List.of("anna locked l"), takeTold());
        table.lock(carl, "l", true);
        table.decided(version, holders, Set.of());
        assertEquals(List.of("anna stolen l"), takeTold());
        assertFalse(table.isDecided(carl, "l"));
    }

    @Test
    void stealingAFreeLockRobsNobody() {
        assertTrue(table.lock(anna, "l", true));
        assertEquals(List.of(), takeTold());
    }
}
