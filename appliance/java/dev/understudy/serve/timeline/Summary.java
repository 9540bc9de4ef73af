package dev.understudy.serve.timeline;

import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.RowSize;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The answer to log --summary. Its lists are sorted, largest first.
 *
 * @param firstMs the earliest date of a transaction that was counted, in ms since 1970; 0 if none has a date
 * @param others the sum of the clients that are not listed
 */
public record Summary(long firstMs, long lastMs, Volume total, List<Part> tables, List<Part> clients, Volume others) implements Report.Item {
    /** A table, or a client with its tables. */
    record Part(String name, Volume volume, List<Part> tables) {}

    /**
     * How much was written.
     *
     * @param inserted in rows, like the next two
     * @param bytes the size of the old and the new values, as JSON
     * @param netBytes the size of the new values less that of the old ones
     * @param writes the number of transactions
     */
    record Volume(long inserted, long updated, long deleted, long bytes, long netBytes, long writes) {
        static final Volume NONE = new Volume(0, 0, 0, 0, 0, 0);

        static Volume of(RowSize row) {
            return new Volume(row.isInsert() ? 1 : 0, row.isInsert() || row.isDelete() ? 0 : 1, row.isDelete() ? 1 : 0, row.oldBytes() + row.newBytes(),
                    row.newBytes() - row.oldBytes(), 0);
        }

        Volume plus(Volume other) {
            return new Volume(inserted + other.inserted, updated + other.updated, deleted + other.deleted, bytes + other.bytes, netBytes + other.netBytes,
                    writes + other.writes);
        }

        Volume minus(Volume other) {
            return new Volume(inserted - other.inserted, updated - other.updated, deleted - other.deleted, bytes - other.bytes, netBytes - other.netBytes,
                    writes - other.writes);
        }

        Volume asOneWrite() {
            return new Volume(inserted, updated, deleted, bytes, netBytes, 1);
        }

        long net() {
            return inserted - deleted;
        }

        long rows() {
            return inserted + updated + deleted;
        }
    }

    /** The values of --sort. */
    enum Order {
        NET(volume -> Math.abs(volume.net())), ROWS(Volume::rows), BYTES(Volume::bytes), WRITES(Volume::writes);

        private final ToLongFunction<Volume> size;

        Order(ToLongFunction<Volume> size) {
            this.size = size;
        }

        /** @param word null for the default */
        static Order of(String word) {
            return word == null ? NET : Stream.of(values()).filter(order -> order.name().toLowerCase(Locale.ROOT).equals(word)).findFirst()
                    .orElseThrow(() -> new ArchiveException("--sort must be net, rows, bytes or writes"));
        }

        Comparator<Volume> largestFirst() {
            return Comparator.comparingLong(size).thenComparingLong(Volume::rows).thenComparingLong(Volume::bytes).reversed();
        }
    }
}
