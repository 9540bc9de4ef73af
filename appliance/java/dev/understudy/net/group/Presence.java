package dev.understudy.net.group;

/** What this server knows of another member's being there. */
public enum Presence {
    /** It was not heard of since this server started. */
    UNSEEN("unseen"),
    /** It is heard. */
    PRESENT("present"),
    /** It is not heard any more: it may have died, or be cut off. */
    SUSPECTED("suspected"),
    /** It said that it leaves. */
    LEFT("left");

    private final String word;

    Presence(String word) {
        this.word = word;
    }

    /** For tables and log lines. */
    public String word() {
        return word;
    }
}
