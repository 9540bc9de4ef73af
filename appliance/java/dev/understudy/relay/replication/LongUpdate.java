package dev.understudy.relay.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Collects the parts of one update, which must be applied together. Beyond a limit it only counts them. Not thread-safe. */
final class LongUpdate {
    private final LongSupplier limitBytes;
    private final List<TableUpdates> parts = new ArrayList<>();
    private long bytes;
    private boolean isTooLong;

    LongUpdate(LongSupplier limitBytes) {
        this.limitBytes = limitBytes;
    }

    void add(TableUpdates part) {
        bytes += part.sizeBytes();
        isTooLong |= bytes > limitBytes.getAsLong();
        if (isTooLong) {
            parts.clear();
        } else {
            parts.add(part);
        }
    }

    boolean hasBegun() {
        return bytes > 0;
    }

    long heldBytes() {
        return isTooLong ? 0 : bytes;
    }

    /** Returns all parts, or null if they were too long. An update of one part only is if the limit is 0. */
    List<TableUpdates> finish(TableUpdates last) {
        if (!hasBegun() && limitBytes.getAsLong() > 0) {
            return List.of(last);
        }
        add(last);
        List<TableUpdates> all = isTooLong ? null : List.copyOf(parts);
        clear();
        return all;
    }

    void clear() {
        parts.clear();
        bytes = 0;
        isTooLong = false;
    }
}
