package dev.understudy.pair.protocol;

/** What the options of a server say about its part; {@link Participant} makes of it, of what the server remembers and of what others say what it is. */
public enum InitialRole {
    /**
     * Nobody else can change the register, and somebody decides later who becomes active: it stays a backup until then. What was acknowledged without it
     * while it was not running it cannot know: without force it is promoted only once it has heard from an active server, or if it was the last itself.
     */
    BACKUP,
    /**
     * As {@link #BACKUP}, but told to follow a server, which it has never met. Once it has, it is as a {@link #PARTNER}; until then somebody else may be
     * about to decide.
     */
    FOLLOWER,
    /** To follow a server that it has met before. If it was active last, it goes on when its partners agree. */
    PARTNER,
    /** A backup, whatever it was before; the register that all ask says whether it may become active, and somebody else decides when. */
    EXTERNAL,
    /** A backup that becomes active anew when the register says that it is. */
    REGISTERED,
    /** As {@link #PARTNER}, but to begin the first epoch if there has never been one. */
    ACTIVE,
    /**
     * As {@link #ACTIVE}, on a server that is told of no other. When it has no partner, an older copy that was put in the place of its file was meant to
     * be served, as with any server that stands alone.
     */
    STANDALONE;

    /** For how long a server that is about to be active waits for the word of others. */
    public static final long ASKING_LIMIT_MS = 2_000;

    /** Whether each server keeps a register of its own. */
    public boolean isAlone() {
        return this != EXTERNAL && this != REGISTERED;
    }

    /** Whether the server begins the first epoch. */
    public boolean begins() {
        return this == ACTIVE || this == STANDALONE;
    }

    /** Whether the options say where the server is that this one would ask, so that it connects there anyway. */
    boolean isToldOfPartner() {
        return this == PARTNER || this == ACTIVE;
    }

    /** Whether a server that was active last asks its partners at once, and goes on when they agree. */
    public boolean isSureOfItself() {
        return begins() || this == PARTNER;
    }
}
