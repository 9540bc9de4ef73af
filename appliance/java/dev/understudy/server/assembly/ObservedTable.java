package dev.understudy.server.assembly;

import dev.understudy.data.monitor.TableVolume;

/**
 * A table as it is seen from outside, without its writer being asked.
 *
 * @param volume what has changed since the start, or since the last schema conversion
 */
public record ObservedTable(int rows, TableVolume volume) {
    public String name() {
        return volume.table().name();
    }
}
