package dev.understudy.serve.forward;

import dev.understudy.serve.transact.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Actions that wait until a copy shows an index of the database's history. Used on the database's writer. */
public final class IndexWaits {
    private final TreeMap<Long, List<Runnable>> waiting = new TreeMap<>();
    private final LongSupplier shown;

    public IndexWaits(LongSupplier shown) {
        this.shown = shown;
    }

    public void whenAt(long index, Runnable action) {
        if (index <= shown.getAsLong()) {
            action.run();
        } else {
            waiting.computeIfAbsent(index, key -> new ArrayList<>()).add(action);
        }
    }

    /** Call after the copy has advanced. */
    public void runDue() {
        Map<Long, List<Runnable>> due = waiting.headMap(shown.getAsLong(), true);
        if (!due.isEmpty()) {
            List<Runnable> actions = due.values().stream().flatMap(List::stream).toList();
            due.clear();
            actions.forEach(Writer::guarded);
        }
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }
}
