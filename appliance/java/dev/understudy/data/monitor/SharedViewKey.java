package dev.understudy.data.monitor;

import java.util.List;

/**
 * By what monitors are told apart from those with which they share a {@link SharedView}.
 *
 * @param filters one for each table of the spec
 */
record SharedViewKey(MonitorSpec spec, List<RowFilter> filters, UpdateFormat format) {
    SharedViewKey {
        filters = List.copyOf(filters);
    }
}
