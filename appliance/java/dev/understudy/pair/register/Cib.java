package dev.understudy.pair.register;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One node's access to the Pacemaker cluster information base (CIB), for one resource. An {@link IOException} means that the time is up. */
interface Cib {
    /**
     * One node's copy of the CIB.
     *
     * @param values the stored text of each database's register
     * @param nodes the size of the cluster
     * @param present the other nodes that are members now
     * @param isAnyGone whether another node was fenced or has shut down cleanly
     * @param hasMet whether this node has seen another one since it started
     */
    record View(Map<String, String> values, boolean hasQuorum, int nodes, List<String> present, boolean isAnyGone, boolean hasMet) {
        View with(Map<String, String> changes) {
            Map<String, String> changed = new HashMap<>(values);
            changed.putAll(changes);
            return new View(changed, hasQuorum, nodes, present, isAnyGone, hasMet);
        }
    }

    /** This node's copy, or null if Pacemaker does not respond. */
    View read() throws IOException;

    /** A copy that has reached another node, or null if that node does not respond. */
    View read(String node) throws IOException;

    /**
     * Stores all changes in one step.
     *
     * @param expected the texts that must be stored now; null where there must be none
     * @param raisesAdminEpoch whether the same step raises {@code admin_epoch}
     * @return whether it was done
     */
    boolean compareAndSet(Map<String, String> expected, Map<String, String> changes, boolean raisesAdminEpoch) throws IOException;

    /** Sets {@link View#hasMet} until Pacemaker restarts on this node. */
    void noteMeeting() throws IOException;
}
