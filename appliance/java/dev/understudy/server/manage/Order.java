package dev.understudy.server.manage;

import java.util.Objects;

/**
 * An operator's command, for the server that carries it out.
 *
 * @param target the server that a switchover makes active; null for the most up-to-date one
 */
record Order(Action action, String target, boolean forced) {
    enum Action { SWITCHOVER, DRAIN, CANCEL, REBALANCE }

    Order {
        Objects.requireNonNull(action, "no action");
    }

    /** The command line that does the same on that server, also in version 1.0.0. */
    String command(Topology topology) {
        return switch (action) {
            case SWITCHOVER -> topology.isCluster()
                    ? "understudy appctl -t INSTANCE cluster/transfer-leadership " + topology.database() + (target == null ? "" : " " + target)
                    : "understudy switchover " + topology.database() + (target == null ? "" : " " + target);
            case DRAIN -> "understudy drain" + (forced ? " --force" : "");
            case CANCEL -> "understudy drain --cancel";
            case REBALANCE -> "understudy rebalance";
        };
    }
}
