package dev.understudy.store.archive;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The sum of consecutive changes, with at most one delta for each row. Its memory is reserved until it is closed. */
public final class NetDeltas implements AutoCloseable {
    /** From this many segments on, two threads each sum up one half. */
    private static final int PARALLEL_MIN_SEGMENTS = 4;
    /** What a row takes beside its delta. */
    private static final int ENTRY_BYTES = 104;
    /** A delta of up to this size absorbs the next one at once. */
    private static final int SMALL_BYTES = 2 << 10;
    /** The reservation changes in steps of this size, because threads share its lock. */
    private static final int STEP_BYTES = 16 << 10;
    /** A slice takes this share of the room that there is before the first one. */
    private static final int SLICE_PERCENT = 40;

    private final Map<RowKey, Sum> rows = new LinkedHashMap<>();
    private final Reservation memory;
    private final long limitBytes;
    /** The changes of other rows are ignored. */
    private RowRange range;
    private long usedBytes;
    private long reservedBytes;

    /**
     * The changes of one row. Adding to a delta copies it, so small changes to a large one are first summed up among themselves.
     *
     * @param bytes of this delta, without the earlier ones
     * @param earlier null if there are none
     */
    private record Sum(RowDelta delta, long bytes, Sum earlier) {}

    public NetDeltas(Reservation memory) {
        this(memory, RowRange.ALL, Long.MAX_VALUE);
    }

    /** @param limitBytes beyond this, it gives up the end of its range */
    private NetDeltas(Reservation memory, RowRange range, long limitBytes) {
        this.memory = memory.part();
        this.range = range;
        this.limitBytes = limitBytes;
    }

    /** What the transactions between two points add up to. If the first point is the later one, they are taken back. */
    public static NetDeltas between(Archive archive, Point from, Point to, RowParser parser) {
        try {
            return atOnce(archive, from, to, parser);
        } catch (NoRoomException tooMany) {
            // The sum may still fit, if later transactions cancel earlier ones.
            return between(archive, from, to, parser, _ -> true);
        }
    }

    /** The same for some rows only. */
    public static NetDeltas between(Archive archive, Point from, Point to, RowParser parser, Predicate<RowKey> isWanted) {
        return new NetDeltas(archive.memory()).fill(all -> forEachSlice(archive, from, to, parser, isWanted, slice -> all.add(slice.rows())));
    }

    /** The same in one pass, which needs room for each intermediate sum. */
    static NetDeltas atOnce(Archive archive, Point from, Point to, RowParser parser) {
        if (Math.abs(to.segment() - from.segment()) < PARALLEL_MIN_SEGMENTS || !archive.hasRoomToSpare()) {
            return new NetDeltas(archive.memory()).fill(changes -> changes.add(archive, from, to, parser, _ -> true));
        }
        Point middle = new Point((from.segment() + to.segment()) / 2, 0);
        // If the first half fails, the end of this reservation stops the other thread.
        try (Reservation restMemory = archive.memory().part()) {
            Archive copy = archive.copy(restMemory);
            CompletableFuture<NetDeltas> rest = CompletableFuture.supplyAsync(
                    () -> new NetDeltas(restMemory).fill(changes -> changes.add(copy, middle, to, new RowParser(parser.schema()), _ -> true)),
                    Thread.ofPlatform().daemon().name("archive-read")::start);
            return new NetDeltas(archive.memory()).fill(changes -> {
                changes.add(archive, from, middle, parser, _ -> true);
                changes.add(rest.join().rows());
            });
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Passes on the same sum in slices that fit into the memory, in the order of their {@link #range}s. Reads the transactions once for each. */
    static void forEachSlice(Archive archive, Point from, Point to, RowParser parser, Predicate<RowKey> isWanted, Consumer<NetDeltas> consumer) {
        long limitBytes = archive.memory().roomBytes() / 100 * SLICE_PERCENT;
        for (RowRange rest = RowRange.ALL; !rest.isEmpty(); ) {
            try (NetDeltas slice = new NetDeltas(archive.memory(), rest, limitBytes)) {
                slice.add(archive, from, to, parser, isWanted);
                consumer.accept(slice);
                rest = slice.range.following();
            }
        }
    }

    /** Releases the memory if the filling fails. */
    NetDeltas fill(Consumer<NetDeltas> filling) {
        try {
            filling.accept(this);
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void add(Archive archive, Point from, Point to, RowParser parser, Predicate<RowKey> isWanted) {
        boolean isBack = from.compareTo(to) > 0;
        archive.scan(isBack ? to : from, isBack ? from : to, isBack, null, (transaction, then) -> {
            transaction.rows(parser, row -> range.contains(row) && isWanted.test(row)).forEach(row -> add(isBack ? row.inverse() : row));
            return true;
        });
    }

    /** Adds the changes that follow all those so far. */
    public void add(Collection<RowDelta> next) {
        next.forEach(this::add);
    }

    void add(RowDelta next) {
        rows.compute(next.key(), (_, earlier) -> sum(earlier, next, false));
        if (usedBytes > limitBytes) {
            narrow();
        }
    }

    /** Returns null if all changes cancel out. */
    private Sum sum(Sum before, RowDelta next, boolean isFinal) {
        Sum earlier = before;
        RowDelta delta = next;
        long bytes = delta.footprintBytes() + ENTRY_BYTES;
        long freedBytes = 0;
        while (earlier != null && (isFinal || earlier.bytes() <= Math.max(SMALL_BYTES, 2 * bytes))) {
            delta = delta == null ? earlier.delta() : earlier.delta().then(delta);
            bytes = delta == null ? 0 : delta.footprintBytes() + ENTRY_BYTES;
            freedBytes += earlier.bytes();
            earlier = earlier.earlier();
        }
        charge(bytes - freedBytes);
        return delta == null ? earlier : new Sum(delta, bytes, earlier);
    }

    private void charge(long deltaBytes) {
        usedBytes += deltaBytes;
        if (usedBytes > reservedBytes || usedBytes < reservedBytes - 2 * STEP_BYTES) {
            reservedBytes = usedBytes + STEP_BYTES;
            memory.resize(reservedBytes);
        }
    }

    private Sum finish(Sum sum) {
        if (sum.earlier() == null) {
            return sum;
        }
        usedBytes -= sum.bytes();
        return sum(sum.earlier(), sum.delta(), true);
    }

    private void narrow() {
        range = range.withoutLastQuarter(rows.keySet());
        rows.entrySet().removeIf(row -> {
            boolean isOutside = !range.contains(row.getKey());
            for (Sum sum = row.getValue(); isOutside && sum != null; sum = sum.earlier()) {
                usedBytes -= sum.bytes();
            }
            return isOutside;
        });
    }

    /** Adds the changes that take back a transaction. */
    public void takeBack(Collection<RowDelta> transaction) {
        transaction.forEach(row -> add(row.inverse()));
    }

    /** The sum of these changes and later ones. It takes in only those that concern its own rows, so the others are not charged twice. */
    public List<RowDelta> followedBy(NetDeltas later) {
        Map<Boolean, List<RowDelta>> byOverlap = later.rows().stream().collect(Collectors.partitioningBy(row -> rows.containsKey(row.key())));
        add(byOverlap.get(true));
        return Stream.concat(rows().stream(), byOverlap.get(false).stream()).toList();
    }

    /** The rows whose changes it has. */
    RowRange range() {
        return range;
    }

    /** Null if the row is as it was. */
    RowDelta get(RowKey row) {
        Sum sum = rows.computeIfPresent(row, (_, parts) -> finish(parts));
        return sum == null ? null : sum.delta();
    }

    public List<RowDelta> rows() {
        rows.replaceAll((_, parts) -> finish(parts));
        rows.values().removeIf(Objects::isNull);
        return rows.values().stream().map(Sum::delta).toList();
    }

    @Override
    public void close() {
        rows.clear();
        memory.close();
    }
}
