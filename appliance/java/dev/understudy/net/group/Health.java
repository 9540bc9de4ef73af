package dev.understudy.net.group;

/** How well a server can do its part for a database, from good to bad; {@link DatabaseReport#state} says why. */
public enum Health {
    /** As it should be. */
    GOOD("ok"),
    /** It works, with less safety than was asked for: out of sync, without a backup, not connected. */
    DEGRADED("degraded"),
    /** It cannot do its part: the disk, a quarantined copy, another schema, nobody who can connect. */
    BROKEN("failed");

    private final String word;

    Health(String word) {
        this.word = word;
    }

    /** As commands and programs are told it. */
    public String word() {
        return word;
    }
}
