package dev.understudy.pair.protocol;

/** What a promotion rests on (rule 5). */
enum Warrant {
    /** The server must find evidence that it has every acknowledged write. */
    EVIDENCE,
    /** A cluster manager says so. Only evidence that the server lacks writes stops it. */
    APPOINTMENT,
    /** An operator accepts any loss. */
    FORCE;

    static Warrant of(Event.Promote promote) {
        return promote.force() ? FORCE : EVIDENCE;
    }
}
