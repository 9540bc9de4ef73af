package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;

/** What a server is at the moment. */
sealed interface Role permits FollowingRole, PromotingRole, ActiveRole {
    /** Takes an event that is not out of date; returns the role after it. */
    Role step(Event event, long nowMs);

    /** Whether a value of the register is one that this server has asked for, and so no reason to give way. */
    default boolean awaits(Register value) {
        return false;
    }

    /** Whether an epoch is one that this server has asked for: others may have heard of it before it was answered. */
    default boolean awaits(Epoch epoch) {
        return false;
    }
}
