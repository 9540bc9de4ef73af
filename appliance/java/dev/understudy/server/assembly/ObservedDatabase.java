package dev.understudy.server.assembly;

import dev.understudy.base.vlog.Durations;
import dev.understudy.data.monitor.MonitorStatistics;
import dev.understudy.serve.transact.ObservedQueue;
import dev.understudy.serve.transact.Timings;
import java.nio.file.Path;
import java.util.List;

/**
 * A database as it is seen from outside, without its writer being asked.
 *
 * @param version of its schema
 * @param isConnected whether it is connected to its storage, or to what it is a copy of
 * @param cluster what this server is in its cluster, or null when it has none
 * @param commits how many transactions have changed something
 * @param monitors how many different views of it are watched
 * @param statistics what was done for monitors
 * @param timings how long what is done with it takes
 * @param queues what waits for it
 * @param file its file, or null when it is in memory alone
 */
public record ObservedDatabase(String name, String version, boolean isConnected, ClusterPart cluster, long commits, int monitors, MonitorStatistics statistics,
        Timings timings, List<ObservedQueue> queues, StoredFile file) {
    /**
     * The file of a database.
     *
     * @param sizeBytes how long it is
     * @param firstIndex the index before its oldest record
     * @param isCompacting whether it is being written anew
     * @param failure what is wrong with it, or null
     * @param discarded how many files beside it keep what this server had to put aside
     * @param syncs how long the disk takes to make it durable
     */
    public record StoredFile(Path path, long sizeBytes, long firstIndex, boolean isCompacting, String failure, int discarded, Durations syncs) {}

    /**
     * What this server is in the cluster of a database.
     *
     * @param leads whether writes are decided here
     * @param lagEntries how many entries of the log are committed, as far as known here, and not shown yet
     */
    public record ClusterPart(boolean leads, long lagEntries) {}
}
