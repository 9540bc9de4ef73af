package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import dev.understudy.data.engine.TableSnapshot;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;

/** What all monitors see that ask for the same tables, columns, conditions and format. Thread-safe. */
final class SharedView {
    /** How many updates are remembered for other monitors that are behind by the same range. */
    private static final int RANGES_REMEMBERED = 8;
    /** What a view takes for each table, each extractor and each use of a key, with its subscriptions. */
    private static final int TABLE_BYTES = 256;
    private static final int EXTRACTOR_BYTES = 256;
    private static final int KEY_BYTES = 16;
    /** What each distinct key takes beside its value. */
    private static final int GROUP_BYTES = 96;

    private final SharedViewKey key;
    private final MonitorSpec spec;
    private final RowWriter[] writers;
    private final long[] interest;
    private final boolean ephemeral;
    private final Monitors monitors;
    private final MonitorStatistics statistics;
    private final Account rangesAccount;
    private final long heldBytes;
    private final ArrayDeque<Range> ranges = new ArrayDeque<>(0);

    /** The update for the commits after one up to another; null when it tells nothing. By number, so as to keep no commit in memory. */
    private record Range(long from, long to, Update update) {
        long sizeBytes() {
            return update == null ? 0 : update.sizeBytes();
        }
    }

    SharedView(SharedViewKey key, Monitors monitors) {
        this.key = key;
        this.spec = key.spec();
        this.monitors = monitors;
        this.statistics = monitors.statistics();
        this.rangesAccount = monitors.budget().open();
        this.heldBytes = measure(key);
        this.writers = new RowWriter[spec.size()];
        this.interest = new long[spec.size()];
        boolean anyEphemeral = spec.hasEphemeral();
        for (int i = 0; i < writers.length; i++) {
            writers[i] = new RowWriter(spec.get(i), key.format());
            interest[i] = spec.get(i).columnMask() | filter(i).columnMask();
            anyEphemeral |= filter(i).hasEphemeral();
        }
        this.ephemeral = anyEphemeral;
    }

    private static long measure(SharedViewKey key) {
        Set<Set<Datum>> keySets = Collections.newSetFromMap(new IdentityHashMap<>());
        long bytes = (long) key.spec().size() * TABLE_BYTES;
        for (RowFilter filter : key.filters()) {
            for (RowFilter.Lookup lookup : filter.lookups()) {
                bytes += EXTRACTOR_BYTES + lookup.extractor().argumentBytes() + (long) lookup.keys().size() * KEY_BYTES;
                bytes += keySets.add(lookup.keys()) ? lookup.keys().stream().mapToLong(value -> GROUP_BYTES + value.footprintBytes()).sum() : 0;
            }
        }
        return bytes;
    }

    /** The memory that its conditions take. */
    long heldBytes() {
        return heldBytes;
    }

    SharedViewKey key() {
        return key;
    }

    MonitorSpec spec() {
        return spec;
    }

    RowFilter filter(int position) {
        return key.filters().get(position);
    }

    RowWriter writer(int position) {
        return writers[position];
    }

    TableSnapshot table(HistorySnapshot moment, int position) {
        return moment.snapshot().tables().get(spec.get(position).table().index());
    }

    /** Whether it depends on columns whose contents end with the server. */
    boolean hasEphemeral() {
        return ephemeral;
    }

    /** The transaction id from which a client may continue that knows all up to a commit. */
    UuidAtom lastId(Commit commit) {
        return ephemeral ? commit.exactId() : commit.lastPersistentId();
    }

    /**
     * Whether the changes of a table may matter to the client. What is not told by itself may matter still when it is merged: a row that goes and comes again
     * has changed.
     */
    boolean concerns(int position, Commit.Touched touched) {
        return spec.get(position).tellsChanges() && (touched.membership() || (touched.columns() & interest[position]) != 0);
    }

    /**
     * What the commits after {@code from} up to {@code to} mean to a client; null when it is nothing.
     *
     * @param merge adds the changes of the range, unless another monitor has just had the same update
     */
    Update update(Commit from, Commit to, Consumer<MergedChanges> merge) {
        Range known = find(from, to);
        if (known != null) {
            statistics.countShared(known.update() == null ? 0 : 1);
            return known.update();
        }
        MergedChanges merged = new MergedChanges(spec);
        merge.accept(merged);
        Update update = encode(merged, lastId(to));
        remember(new Range(from.sequence(), to.sequence(), update));
        return update;
    }

    private synchronized Range find(Commit from, Commit to) {
        for (Range range : ranges) {
            if (range.from() == from.sequence() && range.to() == to.sequence()) {
                return range;
            }
        }
        return null;
    }

    private synchronized void remember(Range range) {
        if (ranges.size() == RANGES_REMEMBERED) {
            rangesAccount.add(Use.CACHES, -ranges.removeFirst().sizeBytes());
        }
        if (range.update() == null || range.update().isEncoded() && rangesAccount.tryCache(range.sizeBytes())) {
            ranges.addLast(range);
        }
    }

    synchronized void forgetUpdates() {
        ranges.clear();
        rangesAccount.set(Use.CACHES, 0);
    }

    void close() {
        rangesAccount.close();
    }

    /** What merged changes mean to a client, or null when it is nothing. */
    Update encode(MergedChanges merged, UuidAtom lastId) {
        Update update = merged.rowCount() == 0 ? null : Update.now(new Dump(monitors, this, dump -> dump.add(merged)), lastId);
        if (update != null) {
            statistics.countEncoded();
        }
        return update;
    }
}
