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
}
