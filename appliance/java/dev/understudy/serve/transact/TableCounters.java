package dev.understudy.serve.transact;

import dev.understudy.data.monitor.ChangeDigest;
import dev.understudy.data.monitor.TableVolume;
import dev.understudy.data.schema.DatabaseSchema;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/** Adds up what the commits of a database change in each table. Only the writer counts, so it needs no lock or fence. Any thread may read. */
final class TableCounters {
    private static final int FIGURES = 6;

    private final DatabaseSchema schema;
    /** For each table, the figures of {@link TableVolume} in their order. */
    private final AtomicLongArray sums;

    TableCounters(DatabaseSchema schema) {
        this.schema = schema;
        this.sums = new AtomicLongArray(FIGURES * schema.tables().size());
    }

    void count(ChangeDigest digest) {
        for (TableVolume volume : digest.volumes()) {
            int at = FIGURES * volume.table().index();
            add(at, volume.writes());
            add(at + 1, volume.inserted());
            add(at + 2, volume.updated());
            add(at + 3, volume.deleted());
            add(at + 4, volume.addedBytes());
            add(at + 5, volume.removedBytes());
        }
    }

    private void add(int at, long amount) {
        sums.setOpaque(at, sums.getPlain(at) + amount);
    }

    List<TableVolume> volumes() {
        return schema.tables().stream().map(table -> {
            int at = FIGURES * table.index();
            return new TableVolume(table, sums.get(at), sums.get(at + 1), sums.get(at + 2), sums.get(at + 3), sums.get(at + 4), sums.get(at + 5));
        }).toList();
    }
}
