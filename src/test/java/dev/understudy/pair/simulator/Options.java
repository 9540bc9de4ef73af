package dev.understudy.pair.simulator;

import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.ServerId;

/**
 * What the options of a server say where people decide who is active.
 *
 * @param source whom to follow: null when no server is named, {@link #NOBODY} when nobody is at the address
 * @param isActive whether it is to be active
 * @param isAppointed whether other software decides when it is
 */
record Options(ServerId source, boolean isActive, boolean isAppointed) {
    static final ServerId NOBODY = new ServerId("nobody");

    /** What the core is told of that, given what the server remembers. */
    InitialRole beginning(PersistentFacts facts) {
        if (isAppointed) {
            return InitialRole.BACKUP;
        } else if (source == null) {
            return InitialRole.STANDALONE;
        } else if (isActive) {
            return InitialRole.ACTIVE;
        }
        return facts.reached().contains(source.name()) ? InitialRole.PARTNER : InitialRole.FOLLOWER;
    }

    /** The same for a server that leaves being active to others. */
    Options passive() {
        return new Options(source == null ? NOBODY : source, false, isAppointed);
    }

    /** The same with another server to follow. */
    Options following(ServerId other) {
        return new Options(other, isActive, isAppointed);
    }
}
