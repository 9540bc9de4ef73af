package dev.understudy.net.group;

/** Hears what becomes of the group, one call at a time, in order, on a thread of the group's: a call must not wait. */
public interface GroupListener {
    /** A member came, went, published something new, or misses other members than before; also this server itself. */
    default void changed(Member member) {
    }

    /** A member is suspected from now on; {@link #changed} follows. Called again if a silent member turns out to have ended. */
    default void suspected(Suspicion suspicion) {
    }

    /** Another server is the active one of a database, or can be reached elsewhere. */
    default void activeChanged(String database, ActiveServer active) {
    }
}
