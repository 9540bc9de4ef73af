package dev.understudy.store.archive;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The sum of consecutive changes, with at most one delta for each row. */
public final class NetDeltas {
    private final Map<RowKey, RowDelta> rows = new LinkedHashMap<>();

    /** What the transactions between two points add up to. If the first point is the later one, they are taken back. */
    public static NetDeltas between(Archive archive, Point from, Point to, RowParser parser) {
        boolean isBack = from.compareTo(to) > 0;
        NetDeltas changes = new NetDeltas();
        Consumer<List<RowDelta>> sum = isBack ? changes::takeBack : changes::add;
        archive.scan(isBack ? to : from, isBack ? from : to, isBack, null, (transaction, then) -> {
            sum.accept(transaction.rows(parser));
            return true;
        });
        return changes;
    }

    /** Adds the changes that follow all those so far. */
    public void add(Collection<RowDelta> next) {
        next.forEach(delta -> rows.merge(delta.key(), delta, RowDelta::then));
    }

    /** Adds the changes that take back a transaction. */
    public void takeBack(Collection<RowDelta> transaction) {
        add(transaction.stream().map(RowDelta::inverse).toList());
    }

    /** Null if the row is as it was. */
    RowDelta get(RowKey row) {
        return rows.get(row);
    }

    public Collection<RowDelta> rows() {
        return rows.values();
    }
}
