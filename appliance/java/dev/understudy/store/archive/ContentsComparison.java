package dev.understudy.store.archive;

import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.data.engine.Row;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds what leads from some contents to others of the same schema. It holds only hashes of the rows that do not differ. */
public final class ContentsComparison {
    /** What the hash of a row takes in a map. */
    private static final int ENTRY_BYTES = 128;
    /** If those do not fit, groups of rows are compared first. Their sums take this fraction of the room, up to a limit. */
    private static final int GROUPS_DIVISOR = 8;
    private static final int GROUPS_LIMIT = 1 << 22;

    private final Contents first;
    private final Contents second;
    private final Reservation memory;
    private final RowHash hash = new RowHash();

    private ContentsComparison(Contents first, Contents second, Reservation memory) {
        this.first = first;
        this.second = second;
        this.memory = memory;
    }

    public static NetDeltas changes(Contents from, Contents to, Reservation memory) {
        ContentsComparison comparison = new ContentsComparison(from, to, memory);
        try (Reservation hashes = memory.part()) {
            return comparison.compare(_ -> true, hashes);
        } catch (NoRoomException tooMany) {
            return comparison.compareGroups();
        }
    }

    private NetDeltas compareGroups() {
        int count = Math.clamp(memory.roomBytes() / GROUPS_DIVISOR / Long.BYTES, 1, GROUPS_LIMIT);
        try (Reservation hashes = memory.part()) {
            hashes.grow((long) count * Long.BYTES);
            long[] differences = new long[count];
            first.forEachRow(_ -> true, (table, row) -> differences[group(row, count)] += hash.of(table, row));
            second.forEachRow(_ -> true, (table, row) -> differences[group(row, count)] -= hash.of(table, row));
            return compare(row -> differences[group(row, count)] != 0, hashes);
        }
    }

    private static int group(Row row, int count) {
        return Math.floorMod(RowHash.mix(SearchKeys.ofRow(row.uuid())), count);
    }

    private NetDeltas compare(Predicate<Row> mayDiffer, Reservation hashes) {
        Map<RowKey, Long> unmatched = new HashMap<>();
        first.forEachRow(_ -> true, (table, row) -> {
            if (mayDiffer.test(row)) {
                hashes.grow(ENTRY_BYTES);
                unmatched.put(new RowKey(table, row.uuid()), hash.of(table, row));
            }
        });
        return new NetDeltas(memory).fill(changes -> {
            Map<RowKey, RowDelta> came = new LinkedHashMap<>();
            second.forEachRow(_ -> true, (table, row) -> {
                if (mayDiffer.test(row) && !unmatched.remove(new RowKey(table, row.uuid()), hash.of(table, row))) {
                    RowDelta insert = new RowDelta(table, row.uuid(), null, row.copyColumns());
                    hashes.grow(insert.footprintBytes() + ENTRY_BYTES);
                    came.put(insert.key(), insert);
                }
            });
            first.forEachRow(unmatched.keySet().stream().map(RowKey::table).collect(Collectors.toSet())::contains, (table, row) -> {
                RowKey key = new RowKey(table, row.uuid());
                if (unmatched.containsKey(key)) {
                    changes.add(new RowDelta(table, row.uuid(), row.copyColumns(), null));
                    Optional.ofNullable(came.remove(key)).ifPresent(changes::add);
                }
            });
            changes.add(came.values());
        });
    }
}
