package dev.understudy.store.archive;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** The sum of consecutive changes, with at most one delta for each row. */
public final class NetDeltas {
    /** From this many segments on, two threads each sum up one half. */
    private static final int PARALLEL_MIN_SEGMENTS = 4;

    private final Map<RowKey, RowDelta> rows = new LinkedHashMap<>();

    /** What the transactions between two points add up to. If the first point is the later one, they are taken back. */
    public static NetDeltas between(Archive archive, Point from, Point to, RowParser parser) {
        if (Math.abs(to.segment() - from.segment()) < PARALLEL_MIN_SEGMENTS) {
            return sum(archive, from, to, parser);
        }
        Point middle = new Point((from.segment() + to.segment()) / 2, 0);
        Archive copy = archive.copy();
        CompletableFuture<NetDeltas> rest = CompletableFuture.supplyAsync(() -> sum(copy, middle, to, new RowParser(parser.schema())),
                Thread.ofPlatform().daemon().name("archive-read")::start);
        NetDeltas changes = sum(archive, from, middle, parser);
        try {
            changes.add(rest.join().rows());
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        return changes;
    }

    private static NetDeltas sum(Archive archive, Point from, Point to, RowParser parser) {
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
